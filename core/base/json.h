/* json.h - helpers for json-c that only the core needs: parsing with limits, copies, comparison */
#ifndef CORE_BASE_JSON_H
#define CORE_BASE_JSON_H

#include <memories/memories.h>

#include "common/base/json.h"

/* Documents that are nested deeper than this are refused everywhere. */
#define JSON_DEPTH_MAX 64

/* Like json_object_object_foreach, but `object` may be NULL, and neither variable has to be used. */
#define json_each_member(object, key, value)                   \
    __attribute__((unused)) const char *key = NULL;            \
    __attribute__((unused)) json_object *value = NULL;         \
    for (struct lh_entry *at_##key = json_first_entry(object); \
         at_##key &&                                           \
         (key = lh_entry_k(at_##key), value = lh_entry_v(at_##key), at_##key = lh_entry_next(at_##key), true);)

static inline struct lh_entry *json_first_entry(json_object *object)
{
    return json_object_is_type(object, json_type_object) ? lh_table_head(json_object_get_object(object)) : NULL;
}

/* Parses a whole document. name: what it is, for errors ("the spec of topology consensus"). */
json_object *json_parse(const char *text, const char *name, memories_error **error);

bool json_has_string(json_object *array, const char *string); /* whether an array of strings contains this one */

bool json_has_strings(json_object *array, json_object *strings); /* or all of another array */
json_object *json_copy(json_object *json);                       /* a deep copy */

/* Appends the elements of another array, which may be NULL. 0 or MEMORIES_NO_MEMORY. */
int json_add_all(json_object *array, json_object *elements);
/* Gives `target` those of these members that `source` has. names: the last one is NULL. 0 or MEMORIES_NO_MEMORY. */
int json_take_members(json_object *target, json_object *source, const char *const *names);
/* An array of the keys of an object, which may be NULL. New reference; NULL: no memory. */
json_object *json_keys(json_object *object);
/* {value: element} of an array of objects, by the text that each has as `member`; without those that have none. New
 * reference; NULL: no memory. */
json_object *json_index(json_object *array, const char *member);

/* A number with as few digits as needed to read the same value again: 0.1, not 0.10000000000000001. */
json_object *json_new_double(double number);

/* Whether both mean the same: the order of keys does not matter, and 1 equals 1.0. */
bool json_equal(json_object *a, json_object *b);
/* The same for two objects, where NULL counts as an empty one. */
bool json_same_members(json_object *a, json_object *b);

/* The document as text: without spaces, or with spaces and indentation. New strings, always UTF-8. */
char *json_text(json_object *json);
char *json_pretty(json_object *json);
/* json_text as the result of a public call. `json` is NULL if the error is set already. */
char *json_result(json_object *json, memories_error **error);

#endif
