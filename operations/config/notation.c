/* notation.c - variables and words as Compose files write them, see notation.h */
#include "operations/config/notation.h"

#include <string.h>

#include "common/base/cleanup.h"

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789"
#define SPACES " \t\r\n"

/* ---- Variables ---- */

struct expansion {
    const struct notation_source *source;
    struct buffer *result;
    unsigned depth;
};

static void expand(struct expansion *expansion, const char *at, const char *end);

static void note_flaw(const struct expansion *expansion, const char *name, enum notation_flaw flaw)
{
    expansion->source->note_flaw(expansion->source->context, name, flaw, expansion->result);
}

/* `at` to `end` is what follows the name inside the braces, such as ":-default"; it may be empty. */
static void substitute(struct expansion *expansion, const char *name, const char *at, const char *end)
{
    const struct notation_source *source = expansion->source;
    struct buffer *result = expansion->result;
    const char *value = source->look_up(source->context, name);
    bool has_colon = at < end && *at == ':';
    char sign = at + has_colon < end ? at[has_colon] : '\0';
    bool is_set = value && (*value || !has_colon);
    size_t start = result->length;

    if (!*name || (at < end && (!sign || !strchr("-+?", sign))))
        note_flaw(expansion, name, NOTATION_UNKNOWN_FORM);
    else if (sign == '+' ? is_set : sign == '-' && !is_set)
        expand(expansion, at + has_colon + 1, end);
    else if (sign != '+' && is_set)
        buffer_add(result, value);
    else if (sign != '+')
        source->note_missing(source->context, name, sign == '?', result);

    if (source->note_result && sign != '+' && !result->failed && result->length > start)
        source->note_result(source->context, name, result->data + start);
}

/* The brace that closes the one before `at`; NULL if there is none. */
static const char *closing_brace(const char *at, const char *end)
{
    for (size_t open = 1; at < end; at++) {
        open += *at == '{';
        if (*at == '}' && !--open)
            return at;
    }
    return NULL;
}

/* `at` follows a dollar sign. Returns where the text continues. */
static const char *expand_dollar(struct expansion *expansion, const char *at, const char *end)
{
    bool is_braced = at < end && *at == '{';
    const char *start = at + is_braced;
    size_t length = start < end && (*start < '0' || *start > '9') ? strspn(start, NAME_CHARACTERS) : 0;
    if (!is_braced && !length) {
        buffer_add(expansion->result, "$");
        return at + (at < end && *at == '$');
    }

    const char *last = is_braced ? closing_brace(start, end) : start + length;
    if (!last) {
        note_flaw(expansion, "", NOTATION_UNCLOSED);
        return end;
    }

    AUTO_FREE char *name = strndup(start, length);
    if (name)
        substitute(expansion, name, start + length, last);
    else
        expansion->result->failed = true;
    return last + is_braced;
}

static void expand(struct expansion *expansion, const char *at, const char *end)
{
    if (expansion->depth == NOTATION_NESTING_MAX) {
        note_flaw(expansion, "", NOTATION_TOO_DEEP);
        return;
    }

    expansion->depth++;
    while (at < end && !expansion->result->failed) {
        const char *dollar = memchr(at, '$', (size_t)(end - at));
        buffer_add_bytes(expansion->result, at, (size_t)((dollar ? dollar : end) - at));
        at = dollar ? expand_dollar(expansion, dollar + 1, end) : end;
    }
    expansion->depth--;
}

void notation_interpolate(const struct notation_source *source, const char *text, struct buffer *result)
{
    struct expansion expansion = { .source = source, .result = result };
    expand(&expansion, text, text + strlen(text));
}

/* ---- Words ---- */

const char *notation_skip_spaces(const char *text)
{
    return text + strspn(text, SPACES);
}

bool notation_scan_word(const char **at, struct buffer *word)
{
    char quote = 0;
    const char *next = *at;
    for (; *next && (quote || !strchr(SPACES, *next)); next++) {
        if (*next == quote) {
            quote = 0;
        } else if (!quote && (*next == '"' || *next == '\'')) {
            quote = *next;
        } else {
            next += *next == '\\' && quote != '\'' && next[1];
            buffer_add_bytes(word, next, 1);
        }
    }
    *at = notation_skip_spaces(next);
    return !quote;
}
