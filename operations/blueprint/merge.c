/* merge.c - three-way merge of JSON documents, see merge.h */
#include "operations/blueprint/merge.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

struct versions {
    json_object *kept, *before, *after;
};

struct merge {
    json_object *conflicts;
    int failed; /* for lack of memory */
};

/* The functions that merge return a new reference. NULL is JSON's null, unless the merge has failed. */
static json_object *merge_value(struct merge *merge, struct versions value, const char *path);

static json_object *copy(struct merge *merge, json_object *value)
{
    json_object *result = json_copy(value);
    merge->failed |= value && !result;
    return result;
}

static void add_conflict(struct merge *merge, const char *path)
{
    if (merge->conflicts)
        merge->failed |= json_add_string(merge->conflicts, path + (*path == '.'));
}

/* ---- Objects ---- */

static bool has_field(json_object *object, const char *name)
{
    return json_object_object_get_ex(object, name, NULL);
}

/* is_element: the object is the index of an array. */
static void merge_field(struct merge *merge, struct versions object, const char *name, const char *parent,
                        bool is_element, json_object *result)
{
    const struct versions value = { json_get(object.kept, name), json_get(object.before, name),
                                    json_get(object.after, name) };
    AUTO_FREE char *path = text_format(is_element ? "%s[%s]" : "%s.%s", parent, name);
    merge->failed |= !path;
    if (merge->failed)
        return;

    bool existed = has_field(object.before, name);
    if (existed && !has_field(object.after, name))
        return;
    if (existed && !has_field(object.kept, name)) {
        if (!json_equal(value.before, value.after))
            add_conflict(merge, path);
        return;
    }

    json_object *merged = merge_value(merge, value, path);
    merge->failed |= json_set(result, name, merged);
}

static json_object *merge_objects(struct merge *merge, struct versions object, const char *path, bool is_index)
{
    json_object *result = json_object_new_object();
    merge->failed |= !result;

    json_each_member(object.kept, name, value)
        merge_field(merge, object, name, path, is_index, result);
    json_each_member(object.after, new_name, new_value)
        if (!has_field(object.kept, new_name))
            merge_field(merge, object, new_name, path, is_index, result);
    return result;
}

/* ---- Arrays whose elements have names ---- */

/* {name: element}; NULL unless each element has a name of its own in this field. New reference. */
static json_object *index_by(struct merge *merge, json_object *array, const char *field)
{
    AUTO_JSON json_object *index = json_index(array, field);
    merge->failed |= !index;
    return index && (size_t)json_object_object_length(index) == json_count(array) ? STEAL(index) : NULL;
}

/* Appends the elements of `after` that are new, from this position up to the next one that `kept` has too. */
static void add_new_elements(struct merge *merge, struct lh_entry *position, json_object *kept, json_object *merged,
                             json_object *result)
{
    for (; position && !has_field(kept, lh_entry_k(position)); position = lh_entry_next(position)) {
        json_object *element = json_get(merged, lh_entry_k(position));
        if (element)
            merge->failed |= json_add(result, json_ref(element));
    }
}

/* The elements keep their order, and a new one follows the same element as in `after`. */
static json_object *merge_indexes(struct merge *merge, struct versions index, const char *path)
{
    AUTO_JSON json_object *merged = merge_objects(merge, index, path, true);
    json_object *result = json_object_new_array();
    merge->failed |= !result;

    add_new_elements(merge, json_first_entry(index.after), index.kept, merged, result);
    json_each_member(index.kept, name, unused) {
        if (has_field(merged, name))
            merge->failed |= json_add(result, json_ref(json_get(merged, name)));

        struct lh_entry *position = lh_table_lookup_entry(json_object_get_object(index.after), name);
        if (position)
            add_new_elements(merge, lh_entry_next(position), index.kept, merged, result);
    }
    return result;
}

/* NULL if the elements have no names. */
static json_object *merge_by_name(struct merge *merge, struct versions array, const char *path)
{
    static const char *const fields[] = { "key", "name", "path" };
    for (size_t i = 0; i < ARRAY_COUNT(fields); i++) {
        AUTO_JSON json_object *kept = index_by(merge, array.kept, fields[i]);
        AUTO_JSON json_object *before = index_by(merge, array.before, fields[i]);
        AUTO_JSON json_object *after = index_by(merge, array.after, fields[i]);
        if (kept && before && after)
            return merge_indexes(merge, (struct versions){ kept, before, after }, path);
    }
    return NULL;
}

/* ---- Sequences: the words of a command, or the lines of a text ---- */

/* The table for two sequences has at most this many cells. Longer sequences are not merged. */
#define ALIGNMENT_CELLS_MAX (1u << 22)
#define UNMATCHED SIZE_MAX

/* For each element of `before`, its position in `other` within a longest common subsequence, or UNMATCHED. One more
 * entry matches the two ends. The caller frees the result; NULL if the sequences are too long, or without memory. */
static size_t *align(struct merge *merge, json_object *before, json_object *other)
{
    size_t rows = json_count(before), columns = json_count(other), width = columns + 1;
    if (rows + 1 > ALIGNMENT_CELLS_MAX / width)
        return NULL;

    AUTO_FREE uint32_t *lengths = calloc((rows + 1) * width, sizeof *lengths);
    size_t *matches = lengths ? calloc(rows + 1, sizeof *matches) : NULL;
    merge->failed |= !matches;
    if (!matches)
        return NULL;

    for (size_t row = rows; row-- > 0;) {
        for (size_t column = columns; column-- > 0;) {
            uint32_t *cell = &lengths[row * width + column];
            bool is_match = json_equal(json_at(before, row), json_at(other, column));
            *cell = is_match ? cell[width + 1] + 1 : MAX(cell[width], cell[1]);
        }
    }

    for (size_t row = 0, column = 0; row < rows;) {
        const uint32_t *cell = &lengths[row * width + column];
        if (column < columns && json_equal(json_at(before, row), json_at(other, column)))
            matches[row++] = column++;
        else if (column < columns && cell[1] > cell[width])
            column++;
        else
            matches[row++] = UNMATCHED;
    }
    matches[rows] = columns;
    return matches;
}

static json_object *slice(struct merge *merge, json_object *array, size_t from, size_t to)
{
    json_object *part = json_object_new_array();
    merge->failed |= !part;
    for (size_t i = from; i < to; i++)
        merge->failed |= json_add(part, copy(merge, json_at(array, i)));
    return part;
}

/* Appends what lies between two elements that all three versions share. */
static void merge_part(struct merge *merge, struct versions part, const char *path, json_object *result)
{
    size_t count = json_count(part.before);
    if (json_equal(part.before, part.after) || json_equal(part.kept, part.after)) {
        merge->failed |= json_add_all(result, part.kept);
    } else if (json_equal(part.before, part.kept)) {
        merge->failed |= json_add_all(result, part.after);
    } else if (json_count(part.kept) == count && json_count(part.after) == count) {
        for (size_t i = 0; i < count; i++) {
            const struct versions element = { json_at(part.kept, i), json_at(part.before, i), json_at(part.after, i) };
            json_object *merged = merge_value(merge, element, path);
            merge->failed |= json_add(result, merged);
        }
    } else {
        add_conflict(merge, path);
        merge->failed |= json_add_all(result, part.after);
    }
}

/* The algorithm of diff3. NULL if the sequences are too long. */
static json_object *merge_by_position(struct merge *merge, struct versions array, const char *path)
{
    AUTO_FREE size_t *in_kept = align(merge, array.before, array.kept);
    AUTO_FREE size_t *in_after = align(merge, array.before, array.after);
    if (!in_kept || !in_after)
        return NULL;

    json_object *result = json_object_new_array();
    merge->failed |= !result;

    size_t count = json_count(array.before), kept_at = 0, before_at = 0, after_at = 0;
    for (size_t shared = 0; shared <= count; shared++) {
        if (in_kept[shared] == UNMATCHED || in_after[shared] == UNMATCHED)
            continue;

        AUTO_JSON json_object *kept = slice(merge, array.kept, kept_at, in_kept[shared]);
        AUTO_JSON json_object *before = slice(merge, array.before, before_at, shared);
        AUTO_JSON json_object *after = slice(merge, array.after, after_at, in_after[shared]);
        merge_part(merge, (struct versions){ kept, before, after }, path, result);
        if (shared < count)
            merge->failed |= json_add(result, copy(merge, json_at(array.before, shared)));

        kept_at = in_kept[shared] + 1;
        before_at = shared + 1;
        after_at = in_after[shared] + 1;
    }
    return result;
}

static json_object *lines_of(struct merge *merge, json_object *text)
{
    json_object *lines = json_object_new_array();
    for (const char *line = json_object_get_string(text);;) {
        int length = (int)strcspn(line, "\n");
        merge->failed |= json_add_format(lines, "%.*s", length, line);
        if (!line[length])
            return lines;
        line += length + 1;
    }
}

/* NULL for a single line, which is not divided further. */
static json_object *merge_by_line(struct merge *merge, struct versions text, const char *path)
{
    if (!strchr(json_object_get_string(text.before), '\n'))
        return NULL;

    AUTO_JSON json_object *kept = lines_of(merge, text.kept);
    AUTO_JSON json_object *before = lines_of(merge, text.before);
    AUTO_JSON json_object *after = lines_of(merge, text.after);
    AUTO_JSON json_object *lines = merge_by_position(merge, (struct versions){ kept, before, after }, path);
    if (!lines)
        return NULL;

    struct buffer buffer = { 0 };
    for (size_t i = 0; i < json_count(lines); i++)
        buffer_printf(&buffer, "%s%s", i ? "\n" : "", json_string_at(lines, i));
    AUTO_FREE char *joined = buffer_take(&buffer);
    json_object *result = joined ? json_object_new_string(joined) : NULL;
    merge->failed |= !result;
    return result;
}

/* ---- Any value ---- */

/* NULL if the value has no parts that can be merged. */
static json_object *merge_parts(struct merge *merge, struct versions value, const char *path)
{
    json_type type = json_object_get_type(value.before);
    if (!json_object_is_type(value.kept, type) || !json_object_is_type(value.after, type))
        return NULL;
    if (type == json_type_object)
        return merge_objects(merge, value, path, false);
    if (type == json_type_string)
        return merge_by_line(merge, value, path);
    if (type != json_type_array)
        return NULL;

    json_object *by_name = merge_by_name(merge, value, path);
    return by_name ? by_name : merge_by_position(merge, value, path);
}

static json_object *merge_value(struct merge *merge, struct versions value, const char *path)
{
    if (json_equal(value.before, value.after) || json_equal(value.kept, value.after))
        return copy(merge, value.kept);
    if (json_equal(value.before, value.kept))
        return copy(merge, value.after);

    json_object *merged = merge_parts(merge, value, path);
    if (merged)
        return merged;

    add_conflict(merge, path);
    return copy(merge, value.after);
}

json_object *merge_changes(json_object *kept, json_object *before, json_object *after, json_object *conflicts)
{
    struct merge merge = { .conflicts = conflicts };
    AUTO_JSON json_object *result = merge_value(&merge, (struct versions){ kept, before, after }, "");
    return merge.failed ? NULL : STEAL(result);
}
