/* json.h - common/base/json.h, and what only in-tree plugins need beside it */
#ifndef PLUGINS_COMMON_JSON_H
#define PLUGINS_COMMON_JSON_H

#include <string.h>

#include "common/base/json.h"

/* Borrowed; NULL behind the end. */
static inline json_object *json_at(json_object *array, size_t index)
{
    return index < json_count(array) ? json_object_array_get_idx(array, index) : NULL;
}

/* As json_set_new_object, for a new last element. */
static inline json_object *json_add_new_object(json_object *array)
{
    json_object *value = json_object_new_object();
    return !value || json_add(array, value) ? NULL : value;
}

/* Adds a reference to each element of `others`. 0, or MEMORIES_NO_MEMORY. */
static inline int json_add_all(json_object *array, json_object *others)
{
    int failed = 0;
    for (size_t i = 0; i < json_count(others); i++)
        failed |= json_add(array, json_ref(json_at(others, i)));
    return failed;
}

/* Whether an array of strings has this one. */
static inline bool json_has_string(json_object *array, const char *text)
{
    for (size_t i = 0; i < json_count(array); i++) {
        const char *element = json_object_get_string(json_at(array, i));
        if (element && !strcmp(element, text))
            return true;
    }
    return false;
}

#endif
