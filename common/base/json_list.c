/* json_list.c - searches, selects from and joins json-c's arrays, see json.h */
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

static int compare_strings(const void *one, const void *other)
{
    return strcmp(json_object_get_string(*(json_object *const *)one),
                  json_object_get_string(*(json_object *const *)other));
}

void json_sort_strings(json_object *array)
{
    json_object_array_sort(array, compare_strings);
}

bool json_has_int(json_object *array, int64_t number)
{
    json_each(array, element)
        if (json_object_get_int64(element) == number)
            return true;
    return false;
}

bool json_has_int_below(json_object *array, int64_t limit)
{
    json_each(array, element)
        if (json_object_get_int64(element) < limit)
            return true;
    return false;
}

json_object *json_find_true(json_object *array, const char *key)
{
    json_each(array, element)
        if (json_get_bool(element, key, false))
            return element;
    return NULL;
}

json_object *json_find_having(json_object *array, const char *key)
{
    json_each(array, element)
        if (json_get(element, key))
            return element;
    return NULL;
}

json_object *json_find_int(json_object *array, const char *key, int64_t number)
{
    json_each(array, element)
        if (json_get(element, key) && json_get_int(element, key, 0) == number)
            return element;
    return NULL;
}

int json_add_missing(json_object *array, json_object *elements)
{
    json_each(elements, element)
        if (!json_has(array, element) && json_add(array, json_ref(element)))
            return MEMORIES_NO_MEMORY;
    return array ? 0 : MEMORIES_NO_MEMORY;
}

static const char *name_at(json_object *array, size_t index, const char *key)
{
    return key ? json_get_string(json_at(array, index), key) : json_string_at(array, index);
}

json_object *json_names(json_object *array, const char *key)
{
    AUTO_JSON json_object *names = json_object_new_array();
    for (size_t i = 0; i < json_count(array); i++)
        if (name_at(array, i, key) && json_add_string(names, name_at(array, i, key)))
            return NULL;
    return STEAL(names);
}

json_object *json_name_set(json_object *array, const char *key)
{
    AUTO_JSON json_object *set = json_object_new_object();
    for (size_t i = 0; i < json_count(array); i++)
        if (name_at(array, i, key) && json_set_bool(set, name_at(array, i, key), true))
            return NULL;
    return STEAL(set);
}

static json_object *select_named(json_object *array, const char *key, json_object *set, bool is_in_set)
{
    AUTO_JSON json_object *selected = json_object_new_array();
    for (size_t i = 0; i < json_count(array); i++) {
        const char *name = name_at(array, i, key);
        bool is_selected = (name && json_object_object_get_ex(set, name, NULL)) == is_in_set;
        if (is_selected && json_add(selected, json_ref(json_at(array, i))))
            return NULL;
    }
    return STEAL(selected);
}

json_object *json_only(json_object *array, const char *key, json_object *set)
{
    return select_named(array, key, set, true);
}

json_object *json_except(json_object *array, const char *key, json_object *set)
{
    return select_named(array, key, set, false);
}

char *json_join(json_object *array, const char *key, const char *separator, size_t most)
{
    struct buffer text = { 0 };
    size_t count = 0;
    for (size_t i = 0; i < json_count(array); i++)
        if (name_at(array, i, key) && count++ < most)
            buffer_printf(&text, "%s%s", count > 1 ? separator : "", name_at(array, i, key));
    if (count > most)
        buffer_printf(&text, " and %zu more", count - most);
    return buffer_take(&text);
}
