/*
 * json.h - reads, builds, compares and writes json-c's documents
 *
 * NULL is taken for any container: reading finds nothing in it, and building fails, as after a failed allocation.
 */
#ifndef COMMON_BASE_JSON_H
#define COMMON_BASE_JSON_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stdint.h>

#include <memories/plugin.h>

/* ---- Reading. Results are borrowed. ---- */

/* A member of an object; NULL (or `otherwise`) if there is no such member, or it has another type. */
json_object *json_get(json_object *object, const char *key);
json_object *json_get_object(json_object *object, const char *key);
json_object *json_get_array(json_object *object, const char *key);
const char *json_get_string(json_object *object, const char *key);
int64_t json_get_int(json_object *object, const char *key, int64_t otherwise);
bool json_get_bool(json_object *object, const char *key, bool otherwise);
/* Whether the member is this string. Never if `text` is NULL. */
bool json_says(json_object *object, const char *key, const char *text);

/* 0 for anything that is not an array. */
size_t json_count(json_object *array);
/* NULL behind the end. */
json_object *json_at(json_object *array, size_t index);
/* The element as text, whatever its type; NULL for null too. */
const char *json_string_at(json_object *array, size_t index);
/* The first element of which json_says this; NULL if there is none. */
json_object *json_find(json_object *array, const char *key, const char *text);
/* Whether an element equals the value, as by json_equal. */
bool json_has(json_object *array, json_object *value);
/* Whether an array of strings has this one, or all of another array. */
bool json_has_string(json_object *array, const char *string);
bool json_has_strings(json_object *array, json_object *strings);

/* Like json_object_object_foreach, but `object` may be NULL, and neither variable has to be used. */
#define json_each_member(object, key, value)                   \
    __attribute__((unused)) const char *key = NULL;            \
    __attribute__((unused)) json_object *value = NULL;         \
    for (struct lh_entry *at_##key = json_first_entry(object); \
         at_##key &&                                           \
         (key = lh_entry_k(at_##key), value = lh_entry_v(at_##key), at_##key = lh_entry_next(at_##key), true);)
struct lh_entry *json_first_entry(json_object *object);

/* ---- Building. A value is taken over, also after a failure. The result is 0 or MEMORIES_NO_MEMORY, so that a document
 * can be built with `failed |= json_set(…)` for each member, and `failed` is checked once. ---- */

/* value: NULL for JSON's null. */
int json_set(json_object *object, const char *key, json_object *value);
int json_set_string(json_object *object, const char *key, const char *value);
/* value: NULL if its allocation has failed. */
int json_set_new(json_object *object, const char *key, json_object *value);
int json_set_int(json_object *object, const char *key, int64_t value);
int json_set_bool(json_object *object, const char *key, bool value);
/* Gives `target` references to those of these members that `source` has. names: the last one is NULL. */
int json_take_members(json_object *target, json_object *source, const char *const *names);

int json_add(json_object *array, json_object *value);
int json_add_string(json_object *array, const char *value);
/* Adds a reference to each element of another array. */
int json_add_all(json_object *array, json_object *elements);

/* A new empty container as a member or last element, borrowed; NULL on failure, which the next call then reports. */
json_object *json_set_new_object(json_object *object, const char *key);
json_object *json_set_new_array(json_object *object, const char *key);
json_object *json_add_new_object(json_object *array);
/* The same, unless the member is such a container already. */
json_object *json_ensure_object(json_object *object, const char *key);
json_object *json_ensure_array(json_object *object, const char *key);

/* ---- New references. NULL without memory. ---- */

/* Another reference, and a deep copy. NULL for NULL. */
json_object *json_ref(json_object *json);
json_object *json_copy(json_object *json);
/* A number with as few digits as needed to read the same value again: 0.1, not 0.10000000000000001. */
json_object *json_new_double(double number);
/* An array of the keys of an object. */
json_object *json_keys(json_object *object);
/* {value: element} of an array of objects, by the text that each has as `member`; without those that have none. */
json_object *json_index(json_object *array, const char *member);

/* ---- Comparing ---- */

/* Whether both mean the same: the order of keys does not matter, and 1 equals 1.0. */
bool json_equal(json_object *a, json_object *b);
/* The same for two objects, where NULL counts as an empty one. */
bool json_same_members(json_object *a, json_object *b);

/* ---- Writing. The text is UTF-8 whatever the strings hold. The caller frees it; NULL without memory. ---- */

/* flags: json-c's. */
char *json_write(json_object *json, int flags);
/* Without spaces, and with spaces and indentation. */
char *json_text(json_object *json);
char *json_pretty(json_object *json);

#endif
