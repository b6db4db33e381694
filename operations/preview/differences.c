/* differences.c - what differs between two documents, with old and new values, for people to see, see differences.h */
#include "operations/preview/differences.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/base/utf8.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/bundle/bundle.h"

/* Longer texts, such as a node's user data, are cut: nobody reads them in a plan. */
#define SHOWN_BYTES_MAX 1000
#define LINE_BYTES_MAX 80
/* How many bytes before the first difference of two long texts are shown. */
#define CONTEXT_BYTES 20

/* ---- One line ---- */

/* At most this many bytes of a text, without half a character at the end. */
static char *cut(const char *text, size_t bytes_max)
{
    if (strlen(text) <= bytes_max)
        return strdup(text);
    return text_format("%.*s...", (int)utf8_uncut_bytes(text, bytes_max), text);
}

/* A value as people may see it. New reference; NULL: there is none. */
static json_object *visible(struct version version)
{
    if (!version.real)
        return NULL;
    if (!version.shown)
        return json_object_new_string(SCHEMA_SECRET);
    if (!json_object_is_type(version.shown, json_type_string))
        return json_ref(version.shown);
    AUTO_FREE char *text = cut(json_object_get_string(version.shown), SHOWN_BYTES_MAX);
    return text ? json_object_new_string(text) : NULL;
}

static const char *text_of(json_object *value)
{
    return !value ? "(none)"
           : json_object_is_type(value, json_type_string)
               ? json_object_get_string(value)
               : json_object_to_json_string_ext(value, JSON_C_TO_STRING_NOSLASHESCAPE);
}

/* Where to begin two long texts so that their first difference is visible. */
static size_t find_beginning(const char *old_text, const char *new_text)
{
    size_t same = 0;
    if (strlen(old_text) <= LINE_BYTES_MAX && strlen(new_text) <= LINE_BYTES_MAX)
        return 0;
    while (old_text[same] && old_text[same] == new_text[same])
        same++;
    if (same + CONTEXT_BYTES <= LINE_BYTES_MAX)
        return 0;
    size_t beginning = same - CONTEXT_BYTES;
    while (beginning && ((unsigned char)old_text[beginning] & 0xC0) == 0x80)
        beginning--;
    return beginning;
}

static char *shorten(const char *text)
{
    return bundle_digest(text) ? text_format(BUNDLE_PREFIX "%.12s", bundle_digest(text)) : cut(text, LINE_BYTES_MAX);
}

/* "OLD -> NEW" */
static char *describe_change(json_object *old_value, json_object *new_value)
{
    const char *old_text = text_of(old_value), *new_text = text_of(new_value);
    size_t beginning = find_beginning(old_text, new_text);
    AUTO_FREE char *before = shorten(old_text + beginning);
    AUTO_FREE char *after = shorten(new_text + beginning);
    const char *left_out = beginning ? "..." : "";
    return before && after ? text_format("%s%s -> %s%s", left_out, before, left_out, after) : NULL;
}

static int add_line(json_object *lines, const char *input, struct version before, struct version after)
{
    AUTO_JSON json_object *old_value = visible(before);
    AUTO_JSON json_object *new_value = visible(after);
    AUTO_FREE char *change = describe_change(old_value, new_value);
    bool looks_alike = json_equal(old_value, new_value);
    bool is_secret = !json_equal(before.real, before.shown) || !json_equal(after.real, after.shown);
    AUTO_FREE char *text =
        !change        ? NULL
        : !looks_alike ? text_format("%s: %s", input, change)
        : is_secret    ? text_format("%s: (secret, changed)", input)
                    : text_format("%s: the value changed, but its first %d bytes are the same", input, SHOWN_BYTES_MAX);
    json_object *line = text ? json_add_new_object(lines) : NULL;
    return FIRST_FAILURE(json_fill(line, JSON_TEXT("input", input), JSON_OPTIONAL_REF("before", old_value),
                                   JSON_OPTIONAL_REF("after", new_value)),
                         is_secret ? json_set_bool(line, "secret", true) : 0, json_set_string(line, "text", text));
}

/* ---- Lists of things with names ---- */

/* The member that names the things of a list, such as "name"; NULL: they have no names. */
static const char *naming_member(json_object *list)
{
    static const char *const members[] = { "name", "path", "key" };
    for (size_t m = 0; m < ARRAY_COUNT(members); m++) {
        size_t named = 0;
        json_each(list, element)
            named += json_get_string(element, members[m]) != NULL;
        if (named && named == json_count(list))
            return members[m];
    }
    return NULL;
}

/* {name: thing}. New reference; NULL without memory, and if two things have the same name. */
static json_object *by_name(json_object *list, const char *member)
{
    AUTO_JSON json_object *index = json_object_new_object();
    json_each(list, thing) {
        const char *name = json_get_string(thing, member);
        if (!name || json_get(index, name) || json_set(index, name, json_ref(thing)))
            return NULL;
    }
    return STEAL(index);
}

/* ---- Comparing ---- */

struct comparison {
    json_object *lines;
    bool names_all_keys; /* what is added or removed as a whole gets a line for each of its keys */
};

static int compare(const struct comparison *comparison, const char *path, struct version before, struct version after);

static struct version member_of(struct version version, const char *name)
{
    return (struct version){ json_get(version.real, name), json_get(version.shown, name) };
}

/* Compares the members of two objects, or the things in two lists by their names. Paths are "ports" and
 * "services[web]". */
static int compare_member(const struct comparison *comparison, const char *path, bool in_list, const char *name,
                          struct version before, struct version after)
{
    AUTO_FREE char *inner =
        in_list ? text_format("%s[%s]", path, name) : text_format("%s%s%s", path, *path ? "." : "", name);
    return inner ? compare(comparison, inner, member_of(before, name), member_of(after, name)) : MEMORIES_NO_MEMORY;
}

static int compare_members(const struct comparison *comparison, const char *path, bool in_list, struct version before,
                           struct version after)
{
    int failed = 0;
    json_each_member(before.real, name, value) {
        if (!failed)
            failed = compare_member(comparison, path, in_list, name, before, after);
    }
    json_each_member(after.real, other, unused) {
        if (!failed && !json_object_object_get_ex(before.real, other, NULL))
            failed = compare_member(comparison, path, in_list, other, before, after);
    }
    return failed;
}

/* Whether the things of both lists have names, so that they could be compared. *failed: 0, or the code of an error. */
static bool compare_named(const struct comparison *comparison, const char *path, struct version before,
                          struct version after, int *failed)
{
    const char *member = naming_member(json_count(after.real) ? after.real : before.real);
    if (!member)
        return false;
    AUTO_JSON json_object *old_real = by_name(before.real, member);
    AUTO_JSON json_object *new_real = by_name(after.real, member);
    AUTO_JSON json_object *old_shown = by_name(before.shown, member);
    AUTO_JSON json_object *new_shown = by_name(after.shown, member);
    if (!old_real || !new_real)
        return false;
    *failed = compare_members(comparison, path, true, (struct version){ old_real, old_shown },
                              (struct version){ new_real, new_shown });
    return true;
}

static struct version item_of(struct version version, size_t index)
{
    return (struct version){ json_at(version.real, index), json_at(version.shown, index) };
}

static int compare_lists(const struct comparison *comparison, const char *path, struct version before,
                         struct version after)
{
    int failed = 0;
    if (compare_named(comparison, path, before, after, &failed))
        return failed;
    if (json_count(before.real) != json_count(after.real))
        return add_line(comparison->lines, path, before, after);
    for (size_t i = 0; !failed && i < json_count(after.real); i++) {
        AUTO_FREE char *inner = text_format("%s[%zu]", path, i);
        failed = inner ? compare(comparison, inner, item_of(before, i), item_of(after, i)) : MEMORIES_NO_MEMORY;
    }
    return failed;
}

static int compare(const struct comparison *comparison, const char *path, struct version before, struct version after)
{
    if (json_equal(before.real, after.real))
        return 0;
    json_object *only = !before.real ? after.real : !after.real ? before.real : NULL;
    if (comparison->names_all_keys && json_first_entry(only))
        return compare_members(comparison, path, false, before, after);
    if (comparison->names_all_keys && json_count(only))
        return compare_lists(comparison, path, before, after);
    if (json_object_is_type(before.real, json_type_object) && json_object_is_type(after.real, json_type_object))
        return compare_members(comparison, path, false, before, after);
    if (json_object_is_type(before.real, json_type_array) && json_object_is_type(after.real, json_type_array))
        return compare_lists(comparison, path, before, after);
    return add_line(comparison->lines, path, before, after);
}

int differences_add(json_object *lines, const char *root, struct version before, struct version after)
{
    return compare(&(struct comparison){ lines, false }, root, before, after);
}

int differences_add_keys(json_object *lines, struct version before, struct version after)
{
    return compare(&(struct comparison){ lines, true }, "", before, after);
}
