/* json.h - json-c's documents: what the installed header leaves out */
#ifndef COMMON_BASE_JSON_H
#define COMMON_BASE_JSON_H

#include <memories/kit/json.h>
#include <memories/kit/text.h>

/* As json_get_string, with `otherwise` in place of NULL. */
const char *json_get_string_or(json_object *object, const char *key, const char *otherwise);
/* A member as json-c converts it to a number, also from a string; 0 if there is none. */
double json_get_double(json_object *object, const char *key);

/* json_equal for two objects, where NULL counts as an empty one. */
bool json_same_members(json_object *a, json_object *b);
/* Whether an element equals the value, as by json_equal. */
bool json_has(json_object *array, json_object *value);
/* Whether an array of strings has all of another array. */
bool json_has_strings(json_object *array, json_object *strings);
bool json_has_int(json_object *array, int64_t number);
bool json_has_int_below(json_object *array, int64_t limit);
/* The first element that has this member, or in which it is true; NULL if there is none. Borrowed. */
json_object *json_find_having(json_object *array, const char *key);
json_object *json_find_true(json_object *array, const char *key);
/* As json_find, for a member that is a number. */
json_object *json_find_int(json_object *array, const char *key, int64_t number);

/* As json_set_string, and as json_set with another reference; but for NULL they leave the object as it is. */
int json_set_optional_string(json_object *object, const char *key, const char *value);
int json_set_optional_ref(json_object *object, const char *key, json_object *value);
/* As json_set_string and json_add_string, with a text as from printf. */
int json_set_format(json_object *object, const char *key, const char *format, ...) MEMORIES_PRINTF(3, 4);
int json_add_format(json_object *array, const char *format, ...) MEMORIES_PRINTF(2, 3);
/* Gives `target` a reference to each member of `source`, which may be NULL. 0 or MEMORIES_NO_MEMORY. */
int json_set_all(json_object *target, json_object *source);
/* As json_add_all, for the elements that the array does not have yet. */
int json_add_missing(json_object *array, json_object *elements);
/* Releases *kept, which may be NULL, and stores `value` there. Takes `value` over. */
void json_replace(json_object **kept, json_object *value);
/* Sorts an array of strings by their bytes. */
void json_sort_strings(json_object *array);

/* Like json_object_object_foreach, but `object` may be NULL, and neither variable has to be used. */
#define json_each_member(object, key, value)                   \
    [[maybe_unused]] const char *key = NULL;                   \
    [[maybe_unused]] json_object *value = NULL;                \
    for (struct lh_entry *at_##key = json_first_entry(object); \
         at_##key &&                                           \
         (key = lh_entry_k(at_##key), value = lh_entry_v(at_##key), at_##key = lh_entry_next(at_##key), true);)
struct lh_entry *json_first_entry(json_object *object);

/* Loops over an array, with each element as from json_at or json_string_at in a variable of the loop. `array` is
 * evaluated once, and may be NULL or grow meanwhile. `condition` is tested before each element. */
#define json_each(array, element) json_each_while(array, element, true)
#define json_each_string(array, text) json_each_string_while(array, text, true)
#define json_each_while(array, element, condition) JSON_LOOP(array, json_object *, element, json_at, condition)
#define json_each_string_while(array, text, condition) JSON_LOOP(array, const char *, text, json_string_at, condition)

struct json_loop {
    json_object *elements;
    size_t next;
};

/* A `for` declares variables of one type only. The outer one runs at most once, so `break` works as usual. */
#define JSON_LOOP(array, type, name, read, condition)                                                \
    for (struct json_loop at_##name = { (array), 0 }; at_##name.elements; at_##name.elements = NULL) \
        for (type name; (condition) && at_##name.next < json_count(at_##name.elements) &&            \
                        (name = read(at_##name.elements, at_##name.next++), true);)

/* ---- Objects from lists of members, in their order:
 *
 *     json_build(JSON_TEXT("name", name), JSON_OBJECT("check", JSON_INT("port", 80), JSON_BOOL("tls", false)))
 *
 * All values are evaluated first, in no certain order. ---- */

/* A new reference; NULL without memory. */
#define json_build(...) json_build_pairs(JSON_PAIRS(__VA_ARGS__))
/* Set them in an object, or in a new last element of an array. 0 or MEMORIES_NO_MEMORY, also for NULL. */
#define json_fill(object, ...) json_fill_pairs(object, JSON_PAIRS(__VA_ARGS__))
#define json_add_object(array, ...) json_fill(json_add_new_object(array), __VA_ARGS__)

/* NULL gives null, or no member if it is optional. JSON_REF takes another reference. */
#define JSON_TEXT(key, value) JSON_PAIR(JSON_PAIR_TEXT, key, .text = (value))
#define JSON_REF(key, value) JSON_PAIR(JSON_PAIR_REF, key, .json = (value))
#define JSON_OPTIONAL_TEXT(key, value) JSON_PAIR(JSON_PAIR_TEXT, key, .text = (value), .is_optional = true)
#define JSON_OPTIONAL_REF(key, value) JSON_PAIR(JSON_PAIR_REF, key, .json = (value), .is_optional = true)
#define JSON_INT(key, value) JSON_PAIR(JSON_PAIR_INT, key, .number = (value))
#define JSON_BOOL(key, value) JSON_PAIR(JSON_PAIR_BOOL, key, .flag = (value))
/* As json_set_new: the value is taken over, also after a failure, and NULL is a failure. */
#define JSON_NEW(key, value) JSON_PAIR(JSON_PAIR_NEW, key, .json = (value))
#define JSON_OBJECT(key, ...) JSON_NEW(key, json_build(__VA_ARGS__))

struct json_pair {
    enum { JSON_PAIRS_END, JSON_PAIR_TEXT, JSON_PAIR_INT, JSON_PAIR_BOOL, JSON_PAIR_REF, JSON_PAIR_NEW } kind;
    bool is_optional;
    const char *key;
    union {
        const char *text;
        int64_t number;
        bool flag;
        json_object *json;
    };
};
#define JSON_PAIR(type, name, ...) ((struct json_pair){ .kind = (type), .key = (name), __VA_ARGS__ })
#define JSON_PAIRS(...) ((const struct json_pair[]){ __VA_ARGS__, { .kind = JSON_PAIRS_END } })
int json_fill_pairs(json_object *object, const struct json_pair *pairs);
json_object *json_build_pairs(const struct json_pair *pairs);

/* ---- New references. NULL without memory. ---- */

/* A number with as few digits as needed to read the same value again: 0.1, not 0.10000000000000001. */
json_object *json_new_double(double number);
/* An array of the keys of an object. */
json_object *json_keys(json_object *object);

/* ---- By the names of an array's elements. An element's name is the text of its member `key`, if it has one; without
 * a key it is the element itself. A set has names as its keys. The caller owns the result; NULL without memory. ---- */

/* The names as an array, and as the set {name: true}. */
json_object *json_names(json_object *array, const char *key);
json_object *json_name_set(json_object *array, const char *key);
/* The elements whose names are in the set, and all the others. */
json_object *json_only(json_object *array, const char *key, json_object *set);
json_object *json_except(json_object *array, const char *key, json_object *set);
/* "a, b and 3 more", with `most` of the names, or all of them for SIZE_MAX. */
char *json_join(json_object *array, const char *key, const char *separator, size_t most);

/* ---- Writing. The text is UTF-8 whatever the strings hold. The caller frees it; NULL without memory. ---- */

/* flags: json-c's. */
char *json_write(json_object *json, int flags);
/* Without spaces, and with spaces and indentation. */
char *json_text(json_object *json);
char *json_pretty(json_object *json);

#endif
