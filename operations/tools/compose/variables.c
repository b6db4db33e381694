/* variables.c - ${VARIABLE} in the values of a Compose file, and the files that set variables, see compose.h */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "core/base/file.h"
#include "operations/config/config.h"
#include "operations/config/dotenv.h"
#include "operations/config/notation.h"
#include "operations/tools/compose/compose.h"

/* ---- Interpolation ---- */

struct expansion {
    struct import *import;
    const char *key;      /* for notes and errors */
    json_object *earlier; /* variables of the lines before, in a file of variables; or NULL */
};

const char *variables_get(struct import *import, const char *name)
{
    const char *value = secure_getenv(name);
    if (value && utf8_valid_bytes(value, strlen(value)) != strlen(value))
        import_fail(import, "", "set the variable to UTF-8 text", "the value of the variable %s is not UTF-8", name);
    if (!value)
        value = json_get_string(import->dotenv, name);
    return value && import_spend(import, "", strlen(value)) ? value : NULL;
}

static const char *look_up(void *context, const char *name)
{
    struct expansion *expansion = context;
    if (expansion->import->error)
        return NULL;

    const char *value = variables_get(expansion->import, name);
    if (value)
        return value;
    value = json_get_string(expansion->earlier, name);
    return value && import_spend(expansion->import, expansion->key, strlen(value)) ? value : NULL;
}

/* A password that is not known here gets a text in its place, by which passwords.c finds where it is used. */
static void put_missing(void *context, const char *name, bool is_required, struct buffer *result)
{
    struct expansion *expansion = context;
    const char *hint = "set the variable in the environment or in .env, and import again";
    if (passwords_is_name(name))
        buffer_printf(result, "${%s}", name);
    else if (is_required)
        import_fail(expansion->import, expansion->key, hint, "the variable %s needs a value", name);
    else
        import_note(expansion->import, expansion->key, hint, "the variable %s is not set, and counts as empty", name);
}

static void remember_password(void *context, const char *name, const char *text)
{
    struct expansion *expansion = context;
    passwords_remember(expansion->import, name, text);
}

static void refuse(void *context, const char *name, enum notation_flaw flaw, struct buffer *result)
{
    struct expansion *expansion = context;
    switch (flaw) {
    case NOTATION_UNKNOWN_FORM:
        import_fail(expansion->import, expansion->key,
                    "write ${NAME}, ${NAME:-default}, ${NAME:+other} or ${NAME:?error}, and $$ for a dollar sign",
                    "the text after ${%s is not valid Compose variable syntax", name);
        break;
    case NOTATION_UNCLOSED:
        import_fail(expansion->import, expansion->key, "add the closing brace, or write $$ for a dollar sign",
                    "a ${ is not closed");
        break;
    case NOTATION_TOO_DEEP:
        import_fail(expansion->import, expansion->key, "write the value literally, without nested variables",
                    "variables are nested more than %d deep", NOTATION_NESTING_MAX);
        break;
    }
}

static const char *expanded(struct import *import, const char *text, const char *key, json_object *earlier)
{
    struct expansion expansion = { .import = import, .key = key, .earlier = earlier };
    struct notation_source source = { &expansion, look_up, put_missing, remember_password, refuse };
    struct buffer result = { 0 };
    if (!import->error)
        notation_interpolate(&source, text, &result);
    return import_finish(import, &result);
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

static const char *read_value(struct import *import, const struct dotenv_value *written, const char *key, bool is_raw,
                              json_object *earlier)
{
    if (!written->is_closed)
        import_fail(import, key, "add the closing quotation mark", "a quotation mark is not closed");

    struct buffer text = { 0 };
    dotenv_unescape(written, &text);
    const char *value = import_finish(import, &text);
    return is_raw || written->quote == '\'' ? value : expanded(import, value, key, earlier);
}

/* NAME alone has the value that it has here. *at goes to the entry's last line. */
static void scan_line(struct import *import, const char **at, const char *path, bool is_raw, json_object *variables)
{
    const struct dotenv_entry entry = dotenv_scan_entry(*at, is_raw ? DOTENV_COMPOSE_RAW : DOTENV_COMPOSE);
    const char *name = import_format(import, "%.*s", entry.name_length, entry.name), *value = NULL;
    *at = entry.value.rest;
    if (*name && entry.separator)
        value =
            read_value(import, &entry.value, import_format(import, "%.200s: %.200s", path, name), is_raw, variables);
    else if (*name && (!**at || **at == '\n'))
        value = variables_get(import, name);
    else
        import_fail(import, path, "write NAME=VALUE on each line, and # before comments",
                    "a line is not a variable assignment");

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
        import_fail(import, path, "save the file as UTF-8", "the file is not UTF-8 text");
    for (const char *at = text; at && *at && !import->error; at += strcspn(at, "\n")) {
        at += strspn(at, " \t\n");
        if (*at && *at != '#')
            scan_line(import, &at, path, is_raw, variables);
    }
    return true;
}
