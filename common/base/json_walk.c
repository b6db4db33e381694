/* json_walk.c - goes through a whole document of json-c, see json_walk.h */
#include "common/base/json_walk.h"

#include "common/base/cleanup.h"

int json_each_text(json_object *value, struct buffer *path, json_text_fn *visit, void *user_data)
{
    if (json_object_is_type(value, json_type_string))
        return path && path->failed ? MEMORIES_NO_MEMORY : visit(value, user_data);
    size_t length = path ? path->length : 0;
    struct lh_entry *member = json_first_entry(value);
    int result = 0;
    for (size_t i = 0; !result && (member || i < json_count(value)); i++) {
        if (path && member)
            buffer_printf(path, ".%s", (const char *)lh_entry_k(member));
        else if (path)
            buffer_printf(path, "[%zu]", i);
        result = json_each_text(member ? lh_entry_v(member) : json_at(value, i), path, visit, user_data);
        member = member ? lh_entry_next(member) : NULL;
        if (path)
            buffer_truncate(path, length);
    }
    return result;
}

json_object *json_map(json_object *container, json_map_fn *map, const void *user_data)
{
    bool is_array = json_object_is_type(container, json_type_array);
    if (!is_array && !json_object_is_type(container, json_type_object))
        return json_ref(container);
    AUTO_JSON json_object *copy = is_array ? json_object_new_array() : json_object_new_object();
    for (size_t i = 0; i < json_count(container); i++) {
        json_object *value = json_at(container, i), *mapped = value ? map(value, NULL, i, user_data) : NULL;
        if ((value && !mapped) || json_add(copy, mapped))
            return NULL;
    }
    json_each_member(container, name, value) {
        json_object *mapped = value ? map(value, name, 0, user_data) : NULL;
        if ((value && !mapped) || json_set(copy, name, mapped))
            return NULL;
    }
    return STEAL(copy);
}
