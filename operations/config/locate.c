/* locate.c - finds the line of a key in the file */
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"

/* Follows one step of a path (".key", "[3]", "[\"odd key\"]") and moves *at after it. NULL if there is no such value.
 */
static json_object *follow(json_object *value, const char **at)
{
    bool in_brackets = **at == '[', is_index = in_brackets && (*at)[1] != '"';
    const char *begin = *at + (in_brackets && !is_index ? 2 : 1);
    size_t length = strcspn(begin, is_index ? "]" : in_brackets ? "\"" : ".[");
    *at = begin + length;
    if (in_brackets)
        *at += strspn(*at, "\"]");
    if (is_index)
        return json_object_is_type(value, json_type_array) ? json_at(value, strtoul(begin, NULL, 10)) : NULL;
    AUTO_FREE char *key = strndup(begin, length);
    return json_get(value, key);
}

/* A null has no line of its own. Then it is the line of the mapping or list that contains it. */
static unsigned line_of_path(json_object *root, const char *path)
{
    unsigned line = config_line(root);
    json_object *value = root;
    const char *at = path + strcspn(path, ".[");
    while (*at) {
        value = follow(value, &at);
        if (!value)
            return line;
        line = config_line(value);
    }
    return line;
}

void config_name_file(const memories_config *config, memories_error **error)
{
    if (config->file && *config->file)
        error_where(error, "%s", config->file);
}

char *config_location(const memories_config *config, const char *where)
{
    bool is_path = where && !strncmp(where, "config", 6) && strchr(".[", where[6]);
    unsigned line = is_path && config->file && *config->file ? line_of_path(config->config, where) : 0;
    return line ? text_format("%s:%u", config->file, line) : NULL;
}

void config_locate(const memories_config *config, memories_error *error)
{
    for (; error; error = error->next) {
        AUTO_FREE char *location = config_location(config, error->where);
        char *where = location ? text_format("%s: %s", location, error->where) : NULL;
        if (!where)
            continue;
        free(error->where);
        error->where = where;
    }
}
