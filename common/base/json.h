/*
 * json.h - reads and sets members of json-c's objects
 *
 * The functions are static inline. So a plugin has them without a library that it would share with the core, and there
 * are no two functions of one name in a program that contains both core and plugins (--enable-static-plugins, unit
 * tests).
 */
#ifndef COMMON_BASE_JSON_H
#define COMMON_BASE_JSON_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stdint.h>

#include <memories/plugin.h>

#include "common/base/utf8.h"

/* Return a member of an object, or NULL (or `otherwise`) if the object is NULL, has no such member, or it has another
 * type. Borrowed. */
static inline json_object *json_get(json_object *object, const char *key)
{
    json_object *value = NULL;
    if (!object || !json_object_is_type(object, json_type_object) || !json_object_object_get_ex(object, key, &value))
        return NULL;
    return value;
}

static inline json_object *json_get_of_type(json_object *object, const char *key, enum json_type type)
{
    json_object *value = json_get(object, key);
    return value && json_object_is_type(value, type) ? value : NULL;
}

static inline json_object *json_get_object(json_object *object, const char *key)
{
    return json_get_of_type(object, key, json_type_object);
}

static inline json_object *json_get_array(json_object *object, const char *key)
{
    return json_get_of_type(object, key, json_type_array);
}

/* Not inline: otherwise gcc sees that the result can be NULL, and warns at each %s that prints it. */
static __attribute__((noinline, unused)) const char *json_get_string(json_object *object, const char *key)
{
    json_object *value = json_get_of_type(object, key, json_type_string);
    return value ? json_object_get_string(value) : NULL;
}

static inline int64_t json_get_int(json_object *object, const char *key, int64_t otherwise)
{
    json_object *value = json_get(object, key);
    if (!value || !(json_object_is_type(value, json_type_int) || json_object_is_type(value, json_type_double)))
        return otherwise;
    return json_object_get_int64(value);
}

static inline bool json_get_bool(json_object *object, const char *key, bool otherwise)
{
    json_object *value = json_get_of_type(object, key, json_type_boolean);
    return value ? json_object_get_boolean(value) : otherwise;
}

/* 0 for NULL and for anything that is not an array. */
static inline size_t json_count(json_object *array)
{
    return array && json_object_is_type(array, json_type_array) ? json_object_array_length(array) : 0;
}

/* A new reference; NULL for NULL. */
static inline json_object *json_ref(json_object *json)
{
    return json ? json_object_get(json) : NULL;
}

/* Set a member, or add an element. The value is taken over, also after a failure. They return 0 or MEMORIES_NO_MEMORY,
 * so that a document can be built with `failed |= json_set(…)` for each member, and `failed` is checked once. If the
 * container is NULL, they fail: it comes from an allocation that has failed. */
static inline int json_set(json_object *object, const char *key, json_object *value)
{
    if (object && json_object_object_add(object, key, value) == 0)
        return 0;
    json_object_put(value);
    return MEMORIES_NO_MEMORY;
}

static inline int json_set_new(json_object *object, const char *key, json_object *value)
{
    return value ? json_set(object, key, value) : MEMORIES_NO_MEMORY;
}

/* A new empty object or array as a member, borrowed; NULL on failure, which the setters then report. */
static inline json_object *json_set_new_object(json_object *object, const char *key)
{
    json_object *value = json_object_new_object();
    return json_set_new(object, key, value) ? NULL : value;
}

static inline json_object *json_set_new_array(json_object *object, const char *key)
{
    json_object *value = json_object_new_array();
    return json_set_new(object, key, value) ? NULL : value;
}

/* As json_set_new_object, unless the member is an object already. */
static inline json_object *json_ensure_object(json_object *object, const char *key)
{
    json_object *value = json_get_object(object, key);
    return value ? value : json_set_new_object(object, key);
}

static inline json_object *json_ensure_array(json_object *object, const char *key)
{
    json_object *value = json_get_array(object, key);
    return value ? value : json_set_new_array(object, key);
}

/* value: NULL for JSON's null. */
static inline int json_set_string(json_object *object, const char *key, const char *value)
{
    return value ? json_set_new(object, key, json_object_new_string(value)) : json_set(object, key, NULL);
}

static inline int json_set_int(json_object *object, const char *key, int64_t value)
{
    return json_set_new(object, key, json_object_new_int64(value));
}

static inline int json_set_bool(json_object *object, const char *key, bool value)
{
    return json_set_new(object, key, json_object_new_boolean(value));
}

static inline int json_add(json_object *array, json_object *value)
{
    if (array && json_object_array_add(array, value) == 0)
        return 0;
    json_object_put(value);
    return MEMORIES_NO_MEMORY;
}

static inline int json_add_string(json_object *array, const char *value)
{
    json_object *string = value ? json_object_new_string(value) : NULL;
    return string ? json_add(array, string) : MEMORIES_NO_MEMORY;
}

/* The document as text, which is UTF-8 whatever its strings hold. flags: json-c's. The caller frees it; NULL without
 * memory. */
static inline char *json_write(json_object *json, int flags)
{
    return utf8_repair(json_object_to_json_string_ext(json, flags | JSON_C_TO_STRING_NOSLASHESCAPE));
}

#endif
