/* variables.c - ${VARIABLE} in the values of a Compose file, and the files that set variables, see compose.h */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "core/base/file.h"
#include "operations/config/config.h"
#include "operations/tools/compose/compose.h"

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789"
#define NESTING_MAX 32

/* ---- Interpolation ---- */

struct expansion {
    struct import *import;
    const char *key;      /* for notes and errors */
    json_object *earlier; /* variables of the lines before, in a file of variables; or NULL */
    struct buffer text;
    unsigned depth;
};

const char *variables_get(struct import *import, const char *name)
{
    const char *value = secure_getenv(name);
    if (value && utf8_valid_bytes(value, strlen(value)) != strlen(value))
        import_fail(import, "", "set it to UTF-8 text", "the value of the variable %s is not UTF-8", name);
    if (!value)
        value = json_get_string(import->dotenv, name);
    return value && import_spend(import, "", strlen(value)) ? value : NULL;
}

static const char *look_up(struct expansion *expansion, const char *name)
{
    const char *value = variables_get(expansion->import, name);
    if (value)
        return value;
    value = json_get_string(expansion->earlier, name);
    return value && import_spend(expansion->import, expansion->key, strlen(value)) ? value : NULL;
}

/* A password that is not known here gets a text in its place, by which passwords.c finds where it is used. */
static void put_missing(struct expansion *expansion, const char *name, bool is_required)
{
    const char *hint = "set it in the environment or in .env, and import again";
    if (passwords_is_name(name))
        buffer_printf(&expansion->text, "${%s}", name);
    else if (is_required)
        import_fail(expansion->import, expansion->key, hint, "the variable %s needs a value", name);
    else
        import_note(expansion->import, expansion->key, hint, "the variable %s is not set, and counts as empty", name);
}

static void expand(struct expansion *expansion, const char *at, const char *end);

/* `at` to `end` is what follows the name inside the braces, such as ":-default"; it may be empty. */
static void substitute(struct expansion *expansion, const char *name, const char *at, const char *end)
{
    const char *value = look_up(expansion, name);
    size_t start = expansion->text.length;
    bool has_colon = at < end && *at == ':';
    char sign = at + has_colon < end ? at[has_colon] : '\0';
    bool is_set = value && (*value || !has_colon);
    if (!*name || (at < end && (!sign || !strchr("-+?", sign))))
        import_fail(expansion->import, expansion->key,
                    "write ${NAME}, ${NAME:-default}, ${NAME:+other} or ${NAME:?error}, and $$ for a dollar sign",
                    "what follows ${%s is not a variable as Compose has them", name);
    else if (sign == '+' ? is_set : sign == '-' && !is_set)
        expand(expansion, at + has_colon + 1, end);
    else if (sign != '+' && is_set)
        buffer_add(&expansion->text, value);
    else if (sign != '+')
        put_missing(expansion, name, sign == '?');
    if (sign != '+' && !expansion->text.failed && expansion->text.length > start)
        passwords_remember(expansion->import, name, expansion->text.data + start);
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

/* `at` follows a dollar sign. Returns where the text goes on. */
static const char *expand_dollar(struct expansion *expansion, const char *at, const char *end)
{
    bool is_braced = at < end && *at == '{';
    const char *name = at + is_braced;
    size_t length = name < end && (*name < '0' || *name > '9') ? strspn(name, NAME_CHARACTERS) : 0;
    if (!is_braced && !length) {
        buffer_add(&expansion->text, "$");
        return at + (at < end && *at == '$');
    }
    const char *last = is_braced ? closing_brace(name, end) : name + length;
    if (!last) {
        import_fail(expansion->import, expansion->key, "close it, or write $$ for a dollar sign", "a ${ is not closed");
        return end;
    }
    substitute(expansion, import_format(expansion->import, "%.*s", (int)length, name), name + length, last);
    return last + is_braced;
}

static void expand(struct expansion *expansion, const char *at, const char *end)
{
    if (++expansion->depth > NESTING_MAX)
        import_fail(expansion->import, expansion->key, "write the value out", "variables are nested more than %d deep",
                    NESTING_MAX);
    while (at < end && !expansion->import->error) {
        const char *dollar = memchr(at, '$', (size_t)(end - at));
        buffer_add_bytes(&expansion->text, at, (size_t)((dollar ? dollar : end) - at));
        at = dollar ? expand_dollar(expansion, dollar + 1, end) : end;
    }
    expansion->depth--;
}

static const char *expanded(struct import *import, const char *text, const char *key, json_object *earlier)
{
    struct expansion expansion = { .import = import, .key = key, .earlier = earlier };
    expand(&expansion, text, text + strlen(text));
    return import_finish(import, &expansion.text);
}

/* The key of a value is only made for as long as it is needed, because a tree may have many long ones. */
void variables_interpolate(struct import *import, json_object *value, const char *key)
{
    const char *text = compose_text(value);
    if (text && strchr(text, '$'))
        import_check(import, !json_object_set_string(value, expanded(import, text, key, NULL)));
    for (size_t i = 0; i < json_count(value); i++) {
        AUTO_FREE char *below = text_format("%.200s[%zu]", key, i);
        variables_interpolate(import, json_object_array_get_idx(value, i), below ? below : key);
    }
    json_each_member(value, name, member) {
        AUTO_FREE char *below = text_format("%.200s%s%.200s", key, *key ? "." : "", name);
        variables_interpolate(import, member, below ? below : key);
    }
}

/* ---- Files ---- */

/* Appends what stands between the quote at *at and its partner, and goes past that. false: there is none. */
static bool scan_quoted(const char **at, struct buffer *value)
{
    static const char letters[] = "nrt\\\"", meanings[] = "\n\r\t\\\"";
    const char quote = **at, *next = *at + 1;
    for (; *next && *next != quote; next++) {
        char escaped = *next == '\\' ? next[1] : '\0';
        const char *letter = escaped && quote == '"' ? strchr(letters, escaped) : NULL;
        if (letter)
            buffer_add_bytes(value, meanings + (letter - letters), 1);
        else if (escaped == '$' && quote == '"')
            buffer_add(value, "$$");
        else if (escaped == quote)
            buffer_add_bytes(value, &quote, 1);
        else
            buffer_add_bytes(value, next, escaped ? 2 : 1);
        next += escaped != '\0';
    }
    *at = next + (*next == quote);
    return *next == quote;
}

/* Up to the line's end or a comment, without the spaces before these. */
static size_t unquoted_length(const char *at)
{
    size_t length = strcspn(at, "\n");
    const char *comment = memmem(at - 1, length + 1, " #", 2);
    if (comment)
        length = comment < at ? 0 : (size_t)(comment - at);
    while (length && (at[length - 1] == ' ' || at[length - 1] == '\t'))
        length--;
    return length;
}

/* *at follows the equals sign, and goes to the value's last line. */
static const char *scan_value(struct import *import, const char **at, const char *key, json_object *earlier)
{
    struct buffer text = { 0 };
    *at += strspn(*at, " \t");
    char first = **at;
    if (first != '"' && first != '\'')
        buffer_add_bytes(&text, *at, unquoted_length(*at));
    else if (!scan_quoted(at, &text))
        import_fail(import, key, "close it", "a quotation mark is not closed");
    const char *value = import_finish(import, &text);
    return first == '\'' ? value : expanded(import, value, key, earlier);
}

/* NAME=VALUE or NAME: VALUE, also behind "export "; NAME alone has the value that it has here. */
static void scan_line(struct import *import, const char **at, const char *path, bool is_raw, json_object *variables)
{
    *at += strncmp(*at, "export ", strlen("export ")) ? 0 : strlen("export ");
    size_t length = strcspn(*at, "=: \t\n");
    const char *name = import_format(import, "%.*s", (int)length, *at), *value = NULL;
    *at += length + strspn(*at + length, " \t");
    if (length && (**at == '=' || **at == ':')) {
        *at += 1;
        value = is_raw ? import_format(import, "%.*s", (int)strcspn(*at, "\n"), *at)
                       : scan_value(import, at, import_format(import, "%.200s: %.200s", path, name), variables);
    } else if (length && (!**at || **at == '\n')) {
        value = variables_get(import, name);
    } else {
        import_fail(import, path, "write NAME=VALUE on each line, and # before comments", "a line sets no variable");
    }
    if (value) {
        import_check(import, json_set_string(variables, name, value));
        passwords_remember(import, name, value);
    }
}

bool variables_read_file(struct import *import, const char *path, bool is_raw, json_object *variables)
{
    struct stat status;
    size_t count = 0;
    if (stat(import_locate(import, path), &status) != 0 || !S_ISREG(status.st_mode))
        return false;
    const char *name = strcmp(path, "-") ? path : "./-";
    AUTO_FREE char *bytes =
        import->error ? NULL : file_read(import_locate(import, name), CONFIG_BYTES_MAX, &count, &import->error);
    AUTO_FREE char *text = bytes && import_spend(import, path, count) ? encoding_read_lines(bytes, &count) : NULL;
    import_check(import, !text);
    if (text && (strlen(text) != count || utf8_valid_bytes(text, count) != count))
        import_fail(import, path, "save it as UTF-8", "this is not UTF-8 text");
    for (const char *at = text; at && *at && !import->error; at += strcspn(at, "\n")) {
        at += strspn(at, " \t\n");
        if (*at && *at != '#')
            scan_line(import, &at, path, is_raw, variables);
    }
    return true;
}
