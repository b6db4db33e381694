/*
 * memories/kit/json.h - reads, builds and compares json-c's documents
 *
 * NULL is taken for any container: reading finds nothing in it, and building fails, as after a failed allocation.
 */
#ifndef MEMORIES_KIT_JSON_H
#define MEMORIES_KIT_JSON_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/kit/cleanup.h>
#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* ---- Reading. Results are borrowed. ---- */

/* A member of an object; NULL (or `otherwise`) if there is no such member, or it has another type. */
json_object *memories_kit_json_get(json_object *object, const char *key);
json_object *memories_kit_json_get_object(json_object *object, const char *key);
json_object *memories_kit_json_get_array(json_object *object, const char *key);
const char *memories_kit_json_get_string(json_object *object, const char *key);
int64_t memories_kit_json_get_int(json_object *object, const char *key, int64_t otherwise);
bool memories_kit_json_get_bool(json_object *object, const char *key, bool otherwise);
/* Whether the member is this string. Never if `text` is NULL. */
bool memories_kit_json_says(json_object *object, const char *key, const char *text);

/* 0 for anything that is not an array. */
size_t memories_kit_json_count(json_object *array);
/* NULL behind the end. */
json_object *memories_kit_json_at(json_object *array, size_t index);
/* The element as text, whatever its type; NULL for null too. */
const char *memories_kit_json_string_at(json_object *array, size_t index);
/* The first element of which memories_kit_json_says this; NULL if there is none. */
json_object *memories_kit_json_find(json_object *array, const char *key, const char *text);
/* Whether an array of strings has this one. */
bool memories_kit_json_has_string(json_object *array, const char *string);

/* ---- Building. A value is taken over, also after a failure. The result is 0 or MEMORIES_NO_MEMORY, so that a document
 * can be built with `failed |= memories_kit_json_set(…)` for each member, and `failed` is checked once. ---- */

/* value: NULL for JSON's null. */
int memories_kit_json_set(json_object *object, const char *key, json_object *value);
int memories_kit_json_set_string(json_object *object, const char *key, const char *value);
/* value: NULL if its allocation has failed. */
int memories_kit_json_set_new(json_object *object, const char *key, json_object *value);
int memories_kit_json_set_int(json_object *object, const char *key, int64_t value);
int memories_kit_json_set_bool(json_object *object, const char *key, bool value);
/* Gives `target` references to those of these members that `source` has. names: the last one is NULL. */
int memories_kit_json_take_members(json_object *target, json_object *source, const char *const *names);

int memories_kit_json_add(json_object *array, json_object *value);
int memories_kit_json_add_string(json_object *array, const char *value);
/* Adds a reference to each element of another array. */
int memories_kit_json_add_all(json_object *array, json_object *elements);

/* A new empty container as a member or last element, borrowed; NULL on failure, which the next call then reports. */
json_object *memories_kit_json_set_new_object(json_object *object, const char *key);
json_object *memories_kit_json_set_new_array(json_object *object, const char *key);
json_object *memories_kit_json_add_new_object(json_object *array);
/* The same, unless the member is such a container already. */
json_object *memories_kit_json_ensure_object(json_object *object, const char *key);
json_object *memories_kit_json_ensure_array(json_object *object, const char *key);

/* ---- New references. NULL without memory. ---- */

/* Another reference, and a deep copy. NULL for NULL. */
json_object *memories_kit_json_ref(json_object *json);
json_object *memories_kit_json_copy(json_object *json);
/* {value: element} of an array of objects, by the text that each has as `member`; without those that have none. */
json_object *memories_kit_json_index(json_object *array, const char *member);

/* ---- Comparing ---- */

/* Whether both mean the same: the order of keys does not matter, and 1 equals 1.0. */
bool memories_kit_json_equal(json_object *a, json_object *b);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(json_get);
MEMORIES_KIT_SHORT_NAME(json_get_object);
MEMORIES_KIT_SHORT_NAME(json_get_array);
MEMORIES_KIT_SHORT_NAME(json_get_string);
MEMORIES_KIT_SHORT_NAME(json_get_int);
MEMORIES_KIT_SHORT_NAME(json_get_bool);
MEMORIES_KIT_SHORT_NAME(json_says);
MEMORIES_KIT_SHORT_NAME(json_count);
MEMORIES_KIT_SHORT_NAME(json_at);
MEMORIES_KIT_SHORT_NAME(json_string_at);
MEMORIES_KIT_SHORT_NAME(json_find);
MEMORIES_KIT_SHORT_NAME(json_has_string);
MEMORIES_KIT_SHORT_NAME(json_set);
MEMORIES_KIT_SHORT_NAME(json_set_string);
MEMORIES_KIT_SHORT_NAME(json_set_new);
MEMORIES_KIT_SHORT_NAME(json_set_int);
MEMORIES_KIT_SHORT_NAME(json_set_bool);
MEMORIES_KIT_SHORT_NAME(json_take_members);
MEMORIES_KIT_SHORT_NAME(json_add);
MEMORIES_KIT_SHORT_NAME(json_add_string);
MEMORIES_KIT_SHORT_NAME(json_add_all);
MEMORIES_KIT_SHORT_NAME(json_set_new_object);
MEMORIES_KIT_SHORT_NAME(json_set_new_array);
MEMORIES_KIT_SHORT_NAME(json_add_new_object);
MEMORIES_KIT_SHORT_NAME(json_ensure_object);
MEMORIES_KIT_SHORT_NAME(json_ensure_array);
MEMORIES_KIT_SHORT_NAME(json_ref);
MEMORIES_KIT_SHORT_NAME(json_copy);
MEMORIES_KIT_SHORT_NAME(json_index);
MEMORIES_KIT_SHORT_NAME(json_equal);
#endif

MEMORIES_END_DECLS

#endif
