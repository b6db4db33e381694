/* dotenv.c - splits the text of a dotenv file into entries, see dotenv.h */
#include "operations/config/dotenv.h"

#include <string.h>

#include "common/base/cleanup.h"

#define BLANKS " \t"

static bool is_blank(char character)
{
    return character == ' ' || character == '\t';
}

static struct dotenv_value scan_quoted(const char *at)
{
    const char *begin = at + 1;
    const char *end = begin;
    while (*end && *end != *at)
        end += *end == '\\' && end[1] ? 2 : 1;

    bool is_closed = *end == *at;
    return (struct dotenv_value){ begin, (int)(end - begin), *at, is_closed, end + is_closed };
}

/* The lines of a pasted key can look like assignments. */
static struct dotenv_value scan_pem_block(const char *at, const char *last_line)
{
    const char *end = strchrnul(last_line ?: at, last_line ? '\n' : '\0');
    return (struct dotenv_value){ .text = at, .length = (int)(end - at), .is_closed = last_line, .rest = end };
}

static bool begins_comment(const char *at, enum dotenv_dialect dialect)
{
    bool is_separator = at[0] == ' ' || (at[0] == '\t' && dialect == DOTENV_GENERAL);
    return is_separator && at[1] == '#';
}

/* at: before the spaces that precede the value, since a comment may follow them. */
static struct dotenv_value scan_unquoted(const char *at, enum dotenv_dialect dialect)
{
    const char *end = at;
    while (*end && *end != '\n' && !begins_comment(end, dialect))
        end++;
    while (end > at && is_blank(end[-1]))
        end--;
    while (at < end && is_blank(*at))
        at++;
    return (struct dotenv_value){ .text = at, .length = (int)(end - at), .is_closed = true, .rest = end };
}

struct dotenv_value dotenv_scan_value(const char *at, enum dotenv_dialect dialect)
{
    const char *line_end = strchrnul(at, '\n');
    if (dialect == DOTENV_COMPOSE_RAW)
        return (struct dotenv_value){ .text = at, .length = (int)(line_end - at), .is_closed = true, .rest = line_end };

    const char *first = at + strspn(at, BLANKS);
    if (*first && strchr(dialect == DOTENV_GENERAL ? "\"'`" : "\"'", *first))
        return scan_quoted(first);

    if (dialect == DOTENV_GENERAL && text_begins_with(first, "-----BEGIN")) {
        const char *last_line = strstr(first, "-----END");
        if (!last_line || last_line > line_end)
            return scan_pem_block(first, last_line);
    }
    return scan_unquoted(at, dialect);
}

static const char *skip_export(const char *at)
{
    const char *rest = text_after(at, "export");
    return rest && is_blank(*rest) ? rest + strspn(rest, BLANKS) : at;
}

struct dotenv_entry dotenv_scan_entry(const char *at, enum dotenv_dialect dialect)
{
    struct dotenv_entry entry = { .name = skip_export(at) };
    entry.name_length = (int)strcspn(entry.name, "=:\n" BLANKS);

    const char *next = entry.name + entry.name_length;
    next += strspn(next, BLANKS);
    if (*next != '=' && *next != ':') {
        entry.value.rest = next;
        return entry;
    }

    entry.separator = *next;
    entry.value = dotenv_scan_value(next + 1, dialect);
    return entry;
}

/* What a backslash and this character stand for. NULL: they stand for themselves. */
static const char *find_meaning(char quote, char escaped)
{
    static const char *const in_double_quotes[][2] = {
        { "n", "\n" }, { "r", "\r" }, { "t", "\t" }, { "\\", "\\" }, { "\"", "\"" }, { "$", "$$" },
    };
    if (quote == '\'' && escaped == '\'')
        return "'";

    for (size_t i = 0; quote == '"' && i < ARRAY_COUNT(in_double_quotes); i++)
        if (*in_double_quotes[i][0] == escaped)
            return in_double_quotes[i][1];
    return NULL;
}

void dotenv_unescape(const struct dotenv_value *value, struct buffer *result)
{
    const char *end = value->text + value->length;
    for (const char *at = value->text; at < end;) {
        bool is_escape = *at == '\\' && at + 1 < end;
        const char *meaning = is_escape ? find_meaning(value->quote, at[1]) : NULL;
        size_t length = is_escape ? 2 : 1;
        if (meaning)
            buffer_add(result, meaning);
        else
            buffer_add_bytes(result, at, length);
        at += length;
    }
}
