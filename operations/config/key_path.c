/* key_path.c - the path of a value in a configuration, see config.h */
#include "operations/config/config.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define INDEX_DIGITS_MAX 6

/* The closing quote of ["key"], or NULL. Nothing is escaped in the key, so it ends where the path can go on. */
static const char *closing_quote(const char *at)
{
    if (at[0] != '[' || (at[1] != '"' && at[1] != '\''))
        return NULL;
    for (const char *end = strchr(at + 2, at[1]); end; end = strchr(end + 1, at[1]))
        if (end[1] == ']' && strchr(".[=", end[2]))
            return end;
    return NULL;
}

size_t key_path_length(const char *assignment)
{
    const char *at = assignment;
    while (*at && *at != '=') {
        const char *quote = closing_quote(at);
        at = (quote ? quote : at) + 1;
    }
    return (size_t)(at - assignment);
}

/* The readers of steps return the length that they have read, or 0. *step: NULL without memory. */

static size_t read_key(const char *at, json_object **step)
{
    struct buffer key = { 0 };
    size_t length = 0;
    for (; !strchr(".[]", at[length]); length++) {
        length += at[length] == '\\' && at[length + 1] == '.';
        buffer_add_bytes(&key, at + length, 1);
    }
    AUTO_FREE char *text = buffer_take(&key);
    *step = text ? json_object_new_string(text) : NULL;
    return length;
}

static size_t read_brackets(const char *at, json_object **step)
{
    const char *quote = closing_quote(at);
    size_t length = strcspn(at + 1, "[]"), digits = strspn(at + 1, "0123456789");
    if (quote) {
        *step = json_object_new_string_len(at + 2, (int)(quote - at - 2));
        return (size_t)(quote - at) + 2;
    }
    if (!length || at[1 + length] != ']' || (digits == length && digits > INDEX_DIGITS_MAX))
        return 0;
    *step = digits == length ? json_object_new_int64(strtol(at + 1, NULL, 10))
                             : json_object_new_string_len(at + 1, (int)length);
    return length + 2;
}

static size_t read_step(const char *at, bool is_first, json_object **step)
{
    if (*at == '[')
        return read_brackets(at, step);
    if (is_first)
        return read_key(at, step);
    size_t length = *at == '.' ? read_key(at + 1, step) : 0;
    return length ? length + 1 : 0;
}

int key_path_parse(const char *text, json_object **steps, memories_error **error)
{
    AUTO_JSON json_object *read = json_object_new_array();
    const char *at = text + (!strncmp(text, "config.", 7) ? 7 : !strncmp(text, "config[", 7) ? 6 : 0);
    if (!read)
        return error_no_memory(error);
    do {
        AUTO_JSON json_object *step = NULL;
        size_t length = read_step(at, !json_count(read), &step);
        if (!length || json_count(read) == JSON_DEPTH_MAX)
            return error_with_hint(error, MEMORIES_INVALID,
                                   "write network.cidr=10.0.0.0/16, node_specs[0].zone=us-west1-a or "
                                   "workload.environment[log.level]=info",
                                   "\"%s\" is not a valid key path", text);
        if (!step || json_add(read, STEAL(step)))
            return error_no_memory(error);
        at += length;
    } while (*at);
    *steps = STEAL(read);
    return 0;
}

bool key_path_overlaps(json_object *one, json_object *other)
{
    for (size_t i = 0; i < json_count(one) && i < json_count(other); i++)
        if (!json_equal(json_object_array_get_idx(one, i), json_object_array_get_idx(other, i)))
            return false;
    return true;
}

bool key_path_leads_to(const char *outer, const char *inner)
{
    AUTO_JSON json_object *first = NULL, *second = NULL;
    if (key_path_parse(outer, &first, NULL) || key_path_parse(inner, &second, NULL))
        return false;
    return json_count(first) <= json_count(second) && key_path_overlaps(first, second);
}

json_object *key_path_child(json_object *container, json_object *step)
{
    if (json_object_is_type(step, json_type_string))
        return json_get(container, json_object_get_string(step));
    return json_at(container, (size_t)json_object_get_int(step));
}

json_object *key_path_find(json_object *tree, const char *path)
{
    AUTO_JSON json_object *steps = NULL;
    if (key_path_parse(path, &steps, NULL))
        return NULL;

    json_each(steps, step)
        tree = key_path_child(tree, step);
    return tree;
}
