/* json.c - reads, builds, compares and writes json-c's documents, see json.h */
#include "common/base/json.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "common/base/variadic.h"

/* ---- Reading ---- */

json_object *json_get(json_object *object, const char *key)
{
    json_object *value = NULL;
    if (!key || !json_object_is_type(object, json_type_object) || !json_object_object_get_ex(object, key, &value))
        return NULL;
    return value;
}

static json_object *json_get_of_type(json_object *object, const char *key, enum json_type type)
{
    json_object *value = json_get(object, key);
    return value && json_object_is_type(value, type) ? value : NULL;
}

json_object *json_get_object(json_object *object, const char *key)
{
    return json_get_of_type(object, key, json_type_object);
}

json_object *json_get_array(json_object *object, const char *key)
{
    return json_get_of_type(object, key, json_type_array);
}

const char *json_get_string(json_object *object, const char *key)
{
    json_object *value = json_get_of_type(object, key, json_type_string);
    return value ? json_object_get_string(value) : NULL;
}

int64_t json_get_int(json_object *object, const char *key, int64_t otherwise)
{
    json_object *value = json_get(object, key);
    if (!value || !(json_object_is_type(value, json_type_int) || json_object_is_type(value, json_type_double)))
        return otherwise;
    return json_object_get_int64(value);
}

bool json_get_bool(json_object *object, const char *key, bool otherwise)
{
    json_object *value = json_get_of_type(object, key, json_type_boolean);
    return value ? json_object_get_boolean(value) : otherwise;
}

bool json_says(json_object *object, const char *key, const char *text)
{
    return text_equals(json_get_string(object, key), text);
}

const char *json_get_string_or(json_object *object, const char *key, const char *otherwise)
{
    const char *text = json_get_string(object, key);
    return text ? text : otherwise;
}

double json_get_double(json_object *object, const char *key)
{
    return json_object_get_double(json_get(object, key));
}

size_t json_count(json_object *array)
{
    return array && json_object_is_type(array, json_type_array) ? json_object_array_length(array) : 0;
}

json_object *json_at(json_object *array, size_t index)
{
    return index < json_count(array) ? json_object_array_get_idx(array, index) : NULL;
}

const char *json_string_at(json_object *array, size_t index)
{
    return json_object_get_string(json_at(array, index));
}

json_object *json_find(json_object *array, const char *key, const char *text)
{
    json_each(array, element)
        if (json_says(element, key, text))
            return element;
    return NULL;
}

bool json_has(json_object *array, json_object *value)
{
    json_each(array, element)
        if (json_equal(element, value))
            return true;
    return false;
}

bool json_has_string(json_object *array, const char *string)
{
    json_each_string(array, element)
        if (text_equals(element, string))
            return true;
    return false;
}

bool json_has_strings(json_object *array, json_object *strings)
{
    json_each_string(strings, string)
        if (!json_has_string(array, string))
            return false;
    return true;
}

struct lh_entry *json_first_entry(json_object *object)
{
    return json_object_is_type(object, json_type_object) ? lh_table_head(json_object_get_object(object)) : NULL;
}

/* ---- Building ---- */

int json_set(json_object *object, const char *key, json_object *value)
{
    if (object && json_object_object_add(object, key, value) == 0)
        return 0;
    json_object_put(value);
    return MEMORIES_NO_MEMORY;
}

int json_set_new(json_object *object, const char *key, json_object *value)
{
    return value ? json_set(object, key, value) : MEMORIES_NO_MEMORY;
}

int json_set_string(json_object *object, const char *key, const char *value)
{
    return value ? json_set_new(object, key, json_object_new_string(value)) : json_set(object, key, NULL);
}

int json_set_optional_string(json_object *object, const char *key, const char *value)
{
    return value ? json_set_string(object, key, value) : 0;
}

int json_set_optional_ref(json_object *object, const char *key, json_object *value)
{
    return value ? json_set(object, key, json_ref(value)) : 0;
}

int json_set_int(json_object *object, const char *key, int64_t value)
{
    return json_set_new(object, key, json_object_new_int64(value));
}

int json_set_bool(json_object *object, const char *key, bool value)
{
    return json_set_new(object, key, json_object_new_boolean(value));
}

int json_take_members(json_object *target, json_object *source, const char *const *names)
{
    int failed = target ? 0 : MEMORIES_NO_MEMORY;
    for (; !failed && *names; names++)
        if (json_get(source, *names))
            failed = json_set(target, *names, json_ref(json_get(source, *names)));
    return failed;
}

int json_add(json_object *array, json_object *value)
{
    if (array && json_object_array_add(array, value) == 0)
        return 0;
    json_object_put(value);
    return MEMORIES_NO_MEMORY;
}

int json_add_string(json_object *array, const char *value)
{
    json_object *string = value ? json_object_new_string(value) : NULL;
    return string ? json_add(array, string) : MEMORIES_NO_MEMORY;
}

int json_set_format(json_object *object, const char *key, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    return text ? json_set_string(object, key, text) : MEMORIES_NO_MEMORY;
}

int json_add_format(json_object *array, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    return json_add_string(array, text);
}

int json_add_all(json_object *array, json_object *elements)
{
    int failed = 0;
    json_each_while(elements, element, !failed)
        failed = json_add(array, json_ref(element));
    return failed;
}

void json_replace(json_object **kept, json_object *value)
{
    json_object_put(*kept);
    *kept = value;
}

int json_set_all(json_object *target, json_object *source)
{
    json_each_member(source, key, value) {
        if (json_set(target, key, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

json_object *json_set_new_object(json_object *object, const char *key)
{
    json_object *value = json_object_new_object();
    return json_set_new(object, key, value) ? NULL : value;
}

json_object *json_set_new_array(json_object *object, const char *key)
{
    json_object *value = json_object_new_array();
    return json_set_new(object, key, value) ? NULL : value;
}

json_object *json_add_new_object(json_object *array)
{
    json_object *value = json_object_new_object();
    return !value || json_add(array, value) ? NULL : value;
}

json_object *json_ensure_object(json_object *object, const char *key)
{
    json_object *value = json_get_object(object, key);
    return value ? value : json_set_new_object(object, key);
}

json_object *json_ensure_array(json_object *object, const char *key)
{
    json_object *value = json_get_array(object, key);
    return value ? value : json_set_new_array(object, key);
}

/* ---- New references ---- */

json_object *json_ref(json_object *json)
{
    return json ? json_object_get(json) : NULL;
}

/* Called by json-c to print a number: the locale of the host program may have a decimal comma. */
static int print_double(json_object *number, struct printbuf *out, int level, int flags)
{
    char text[40];
    double value = json_object_get_double(number);
    snprintf(text, sizeof text, "%.15g", value);
    if (strtod(text, NULL) != value)
        snprintf(text, sizeof text, "%.17g", value);
    char *comma = strchr(text, ',');
    if (comma)
        *comma = '.';
    if (!strpbrk(text, ".e"))
        strcat(text, ".0");
    return printbuf_memappend(out, text, (int)strlen(text));
}

/* Copies a value without the user data that is attached to it, and without the parser's text of a number. */
static int copy_plain(json_object *source, json_object *parent, const char *key, size_t index, json_object **copy)
{
    int result = json_c_shallow_copy_default(source, parent, key, index, copy);
    if (result >= 0 && json_object_is_type(*copy, json_type_double))
        json_object_set_serializer(*copy, print_double, NULL, NULL);
    return result < 0 ? result : 2; /* 2 tells json-c that the user data is done */
}

json_object *json_copy(json_object *json)
{
    json_object *copy = NULL;
    return json && json_object_deep_copy(json, &copy, copy_plain) == 0 ? copy : NULL;
}

json_object *json_new_double(double number)
{
    json_object *json = json_object_new_double(number);
    if (json)
        json_object_set_serializer(json, print_double, NULL, NULL);
    return json;
}

json_object *json_keys(json_object *object)
{
    AUTO_JSON json_object *keys = json_object_new_array();
    json_each_member(object, key, value) {
        if (json_add_string(keys, key))
            return NULL;
    }
    return STEAL(keys);
}

json_object *json_index(json_object *array, const char *member)
{
    AUTO_JSON json_object *index = json_object_new_object();
    json_each(array, element) {
        const char *value = json_get_string(element, member);
        if (value && json_set(index, value, json_ref(element)))
            return NULL;
    }
    return STEAL(index);
}

/* ---- Comparing ---- */

static bool is_number(json_object *json)
{
    return json_object_is_type(json, json_type_int) || json_object_is_type(json, json_type_double);
}

static bool numbers_equal(json_object *a, json_object *b)
{
    if (json_object_is_type(a, json_type_int) && json_object_is_type(b, json_type_int))
        return json_object_equal(a, b);
    return json_object_get_double(a) == json_object_get_double(b);
}

bool json_equal(json_object *a, json_object *b)
{
    if (a == b)
        return true;
    if (!a || !b)
        return false;
    if (is_number(a) && is_number(b))
        return numbers_equal(a, b);
    if (json_object_get_type(a) != json_object_get_type(b))
        return false;
    if (json_object_is_type(a, json_type_array)) {
        size_t count = json_object_array_length(a);
        if (count != json_object_array_length(b))
            return false;
        for (size_t i = 0; i < count; i++)
            if (!json_equal(json_object_array_get_idx(a, i), json_object_array_get_idx(b, i)))
                return false;
        return true;
    }
    if (json_object_is_type(a, json_type_object)) {
        if (json_object_object_length(a) != json_object_object_length(b))
            return false;
        json_each_member(a, key, value) {
            json_object *other = NULL;
            if (!json_object_object_get_ex(b, key, &other) || !json_equal(value, other))
                return false;
        }
        return true;
    }
    return json_object_equal(a, b);
}

bool json_same_members(json_object *a, json_object *b)
{
    bool is_empty = !a || !json_object_object_length(a);
    return is_empty ? !b || !json_object_object_length(b) : json_equal(a, b);
}

/* ---- Writing ---- */

char *json_write(json_object *json, int flags)
{
    return utf8_repair(json_object_to_json_string_ext(json, flags | JSON_C_TO_STRING_NOSLASHESCAPE));
}

char *json_text(json_object *json)
{
    return json_write(json, JSON_C_TO_STRING_PLAIN);
}

char *json_pretty(json_object *json)
{
    return json_write(json, JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_SPACED);
}
