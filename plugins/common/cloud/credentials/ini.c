/* ini.c - the format of the configuration of clouds' own tools, see setting.h */
#include "plugins/common/cloud/credentials/setting.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/names.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

struct parser {
    json_object *sections;
    json_object *section; /* borrowed; NULL before the first one */
    char *key;            /* of the value that a line further in goes on with */
    size_t indent;        /* of the line with that key, or of the section's */
    size_t blank_lines;   /* since the value's last line; they belong to it when another one follows */
    bool no_memory;
};

/* A copy without white space at both ends. */
static char *trimmed(const char *text, size_t length)
{
    while (length && isspace((unsigned char)text[length - 1]))
        length--;
    while (length && isspace((unsigned char)*text)) {
        text++;
        length--;
    }
    return strndup(text, length);
}

/* "key = value": NULL in *key when there is no delimiter or no key. */
static void split(const char *line, size_t length, const char *delimiters, char **key, char **value)
{
    size_t at = 0;
    while (at < length && !strchr(delimiters, line[at]))
        at++;
    *key = *value = NULL;
    if (at == length)
        return;
    *key = trimmed(line, at);
    *value = trimmed(line + at + 1, length - at - 1);
    if (*key && !**key)
        free(STEAL(*key));
}

static bool set(struct parser *parser, json_object *object, const char *key, const char *value)
{
    if (!value || json_set_string(object, key, value))
        parser->no_memory = true;
    return !parser->no_memory;
}

/* What stands behind the last bracket does not count. */
static bool begin_section(struct parser *parser, const char *line, size_t length)
{
    const char *end = memrchr(line, ']', length);
    AUTO_FREE char *name = end && end > line + 1 ? strndup(line + 1, (size_t)(end - line) - 1) : NULL;
    if (!name)
        return false;
    parser->section = json_ensure_object(parser->sections, name);
    parser->no_memory |= !parser->section;
    free(STEAL(parser->key));
    return parser->section;
}

static bool add_line(struct parser *parser, const char *before, const char *line, size_t length)
{
    AUTO_BUFFER struct buffer longer = { 0 };
    buffer_add(&longer, before);
    for (; parser->blank_lines; parser->blank_lines--)
        buffer_add(&longer, "\n");
    buffer_printf(&longer, "\n%.*s", (int)length, line);
    return set(parser, parser->section, parser->key, buffer_text(&longer));
}

/* A value that is empty so far becomes a nested section; one that is not gets another line. */
static bool go_on(struct parser *parser, const char *line, size_t length)
{
    json_object *present = json_get(parser->section, parser->key);
    const char *before = json_get_string(parser->section, parser->key);
    if (before && *before)
        return add_line(parser, before, line, length);
    AUTO_FREE char *key = NULL;
    AUTO_FREE char *value = NULL;
    split(line, length, "=", &key, &value);
    if (!key || !value)
        return false;
    if (before)
        present = json_set_new_object(parser->section, parser->key);
    return set(parser, present, key, value);
}

static bool parse_line(struct parser *parser, const char *line, size_t length)
{
    size_t indent = 0;
    while (indent < length && isspace((unsigned char)line[indent]))
        indent++;
    while (length > indent && isspace((unsigned char)line[length - 1]))
        length--;
    parser->blank_lines += indent == length;
    if (indent == length || line[indent] == '#' || line[indent] == ';')
        return true;
    line += indent;
    length -= indent;
    if (parser->key && indent > parser->indent)
        return go_on(parser, line, length);
    parser->indent = indent;
    parser->blank_lines = 0;
    if (*line == '[' && begin_section(parser, line, length))
        return true;
    AUTO_FREE char *value = NULL;
    free(parser->key);
    split(line, length, "=:", &parser->key, &value);
    if (!parser->section || !parser->key)
        return false;
    name_in_lower_case(parser->key);
    return set(parser, parser->section, parser->key, value);
}

/* Takes [DEFAULT] away, and gives the others what they don't have of it. */
static int spread_defaults(json_object *sections)
{
    AUTO_JSON json_object *defaults = json_ref(json_get_object(sections, "DEFAULT"));
    int failed = 0;
    if (!defaults)
        return 0;
    json_object_object_del(sections, "DEFAULT");
    json_each_member(sections, name, section) {
        json_each_member(defaults, key, value)
            if (!json_get(section, key))
                failed |= json_set(section, key, json_ref(value));
    }
    return failed;
}

json_object *ini_parse(const char *text, size_t *line)
{
    AUTO_JSON json_object *sections = json_object_new_object();
    struct parser parser = { .sections = sections, .no_memory = !sections };
    bool failed = parser.no_memory;
    *line = 0;
    text += strncmp(text, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) ? 0 : strlen(BYTE_ORDER_MARK);
    while (!failed && *text) {
        size_t length = strcspn(text, "\r\n");
        ++*line;
        failed = !parse_line(&parser, text, length);
        text += length;
        text += text[0] == '\r' && text[1] == '\n' ? 2 : *text != '\0';
    }
    free(parser.key);
    parser.no_memory |= !failed && spread_defaults(sections);
    if (parser.no_memory)
        *line = 0;
    return failed || parser.no_memory ? NULL : STEAL(sections);
}
