/* arguments.c - brings the arguments of a tool into the form that its description asks for, see tools.h */
#include "server/mcp/tools.h"

#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/notes/note.h"

#define ARGUMENTS_MAX 32  /* no tool takes as many */
#define LABELS_TAG "tags" /* holds the items of a list of tags that have no name */

struct conversion {
    struct buffer *normal;
    struct arena *arena;
    const struct tool *tool;
};

static struct json_span span_of(const char *text)
{
    return (struct json_span){ text, strlen(text) };
}

static void add(struct conversion *conversion, struct json_span value)
{
    buffer_add_bytes(conversion->normal, value.bytes, value.length);
}

static bool has_type(struct json_span schema, const char *type)
{
    return json_member_is(&(struct json_member){ .value = json_value_member(schema, "type") }, type);
}

/* NULL unless the value is a string that can be kept as it is. */
static char *text_of(struct conversion *conversion, struct json_span value)
{
    struct json_reader reader = json_value_reader(value);
    bool is_mended = false;
    if (!json_reader_string(&reader, &value))
        return NULL;
    char *text = json_span_text(value, conversion->arena, &is_mended);
    conversion->normal->failed |= !text;
    return is_mended ? NULL : text;
}

/* The JSON that a string holds, with Python's constants; otherwise the value itself. */
static struct json_span unquote(struct conversion *conversion, struct json_span value)
{
    static const char *const constants[][2] = { { "True", "true" }, { "False", "false" }, { "None", "null" } };
    const char *text = text_of(conversion, value);
    if (!text)
        return value;
    for (size_t i = 0; i < ARRAY_COUNT(constants); i++)
        if (!strcmp(text, constants[i][0]))
            return span_of(constants[i][1]);
    struct json_reader reader = json_value_reader(span_of(text));
    struct json_span inner = { 0 };
    reader.depth = JSON_READER_DEPTH_MAX / 2; /* it has to fit into the arguments */
    json_reader_skip(&reader, &inner);
    return json_reader_finish(&reader, 0, &(struct problem){ 0 }) ? value : inner;
}

static bool is_nothing(struct json_span value)
{
    enum json_kind kind = json_value_kind(value);
    if (kind == JSON_KIND_STRING)
        return value.length == strlen("\"\"");
    return kind != JSON_KIND_BOOLEAN && kind != JSON_KIND_NUMBER && !json_value_count(value);
}

/* The first of these members that the object has. The last name is NULL. */
static struct json_span any_member(struct json_span object, const char *const *names)
{
    struct json_span value = { 0 };
    while (*names && !value.length)
        value = json_value_member(object, *names++);
    return value;
}

/* ---- Places ---- */

/* Adds {"lon": 15.1, "lat": 48.66} as [15.1, 48.66] between two texts. False for any other value. */
static bool add_named_position(struct conversion *conversion, struct json_span value, const char *before,
                               const char *after)
{
    struct json_span x = unquote(conversion, any_member(value, (const char *[]){ "lon", "lng", "longitude", NULL }));
    struct json_span y = unquote(conversion, any_member(value, (const char *[]){ "lat", "latitude", NULL }));
    if (!x.length || !y.length || json_value_count(value) != 2)
        return false;
    buffer_printf(conversion->normal, "%s[%.*s,%.*s]%s", before, SPAN_WHOLE(x), SPAN_WHOLE(y), after);
    return true;
}

/* The same for {"west": 15, "south": 48, "east": 16, "north": 49}. */
static bool add_named_box(struct conversion *conversion, struct json_span value)
{
    static const char *const names[][3] = {
        { "west", "min_lon" }, { "south", "min_lat" }, { "east", "max_lon" }, { "north", "max_lat" }
    };
    struct json_span sides[ARRAY_COUNT(names)];
    if (json_value_count(value) != ARRAY_COUNT(sides))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(sides); i++)
        if (!(sides[i] = unquote(conversion, any_member(value, names[i]))).length)
            return false;
    for (size_t i = 0; i < ARRAY_COUNT(sides); i++)
        buffer_printf(conversion->normal, "%c%.*s", i ? ',' : '[', SPAN_WHOLE(sides[i]));
    buffer_add(conversion->normal, "]");
    return true;
}

static void add_place(struct conversion *conversion, struct json_span value)
{
    struct json_span geometry = json_value_member(value, "geometry");
    if (has_type(value, "Feature") && !is_nothing(geometry))
        add(conversion, geometry);
    else if (!add_named_position(conversion, value, "{\"type\":\"Point\",\"coordinates\":", "}"))
        add(conversion, value);
}

/* ---- Tags as a list ---- */

/* Their texts keep the escapes of JSON, and have no quotes. */
struct pairs {
    struct json_span names[NOTE_TAGS_MAX], values[NOTE_TAGS_MAX];
    size_t count;
};

static bool read_scalar(struct json_span value, struct json_span *text)
{
    struct json_reader reader = json_value_reader(value);
    enum json_kind kind = json_reader_peek(&reader);
    *text = value;
    return json_reader_string(&reader, text) || kind == JSON_KIND_NUMBER || kind == JSON_KIND_BOOLEAN;
}

/* "user=ann" and "user: ann" have a name; "12:30" and a URL have none. */
static void split_label(struct json_span *name, struct json_span *label)
{
    const char *begin = label->bytes, *end = begin + label->length, *mark = begin;
    while (mark < end && (isalpha((unsigned char)*mark) || (mark > begin && strchr("0123456789_-.", *mark))))
        mark++;
    *name = span_of(LABELS_TAG);
    if (mark == begin || end - mark < 2 || !strchr("=:", *mark) || strchr("/:", mark[1]))
        return;
    *name = (struct json_span){ begin, (size_t)(mark - begin) };
    mark += mark[1] == ' ' ? 2 : 1;
    *label = (struct json_span){ mark, (size_t)(end - mark) };
}

static bool read_pair(struct pairs *pairs, struct json_span item)
{
    if (pairs->count == NOTE_TAGS_MAX)
        return false;
    struct json_span *name = &pairs->names[pairs->count], *value = &pairs->values[pairs->count++];
    if (read_scalar(item, value)) {
        split_label(name, value);
        return true;
    }
    struct json_reader reader = json_value_reader(item);
    if (json_value_count(item) == 1 && json_reader_enter(&reader, JSON_KIND_OBJECT))
        return json_reader_member(&reader, name) && json_reader_skip(&reader, &item) && read_scalar(item, value);
    return json_value_count(item) == 2 &&
           read_scalar(any_member(item, (const char *[]){ "name", "key", NULL }), name) &&
           read_scalar(json_value_member(item, "value"), value);
}

static bool has_name(const struct pairs *pairs, size_t index, struct json_span name)
{
    return pairs->names[index].length == name.length && !memcmp(pairs->names[index].bytes, name.bytes, name.length);
}

/* Adds all values of this pair's name, if it is the first with that. */
static void add_tag(struct buffer *normal, const struct pairs *pairs, size_t first)
{
    struct json_span name = pairs->names[first];
    bool is_list = json_span_is(name, LABELS_TAG);
    for (size_t i = 0; i < pairs->count; i++) {
        if (i < first && has_name(pairs, i, name))
            return;
        is_list |= i > first && has_name(pairs, i, name);
    }
    buffer_printf(normal, "\"%.*s\":%s", SPAN_WHOLE(name), is_list ? "[" : "");
    for (size_t i = first; i < pairs->count; i++)
        if (has_name(pairs, i, name))
            buffer_printf(normal, "%s\"%.*s\"", i > first ? "," : "", SPAN_WHOLE(pairs->values[i]));
    buffer_add(normal, is_list ? "]," : ",");
}

static void add_tags(struct conversion *conversion, struct json_span value)
{
    struct json_reader reader = json_value_reader(value);
    struct pairs pairs = { 0 };
    bool is_list = json_reader_enter(&reader, JSON_KIND_ARRAY);
    for (struct json_span item; is_list && json_reader_item(&reader) && json_reader_skip(&reader, &item);)
        is_list = read_pair(&pairs, item);
    /* Any other string may be several tags, or broken JSON. */
    const char *label = text_of(conversion, value);
    if (label && !strpbrk(label, " ,;&{["))
        is_list = read_pair(&pairs, value);
    if (!is_list) {
        add(conversion, value);
        return;
    }
    buffer_add(conversion->normal, "{");
    for (size_t i = 0; i < pairs.count; i++)
        add_tag(conversion->normal, &pairs, i);
    json_members_end(conversion->normal);
}

/* ---- By type ---- */

static void add_items(struct conversion *conversion, struct json_span array, bool are_strings)
{
    struct json_reader reader = json_value_reader(array);
    struct json_span item;
    json_reader_enter(&reader, JSON_KIND_ARRAY);
    buffer_add(conversion->normal, "[");
    for (size_t i = 0; json_reader_item(&reader) && json_reader_skip(&reader, &item); i++) {
        buffer_add(conversion->normal, i ? "," : "");
        add(conversion, are_strings ? item : unquote(conversion, item));
    }
    buffer_add(conversion->normal, "]");
}

/* "15.1, 48.66" */
static void add_joined_numbers(struct conversion *conversion, struct json_span string)
{
    AUTO_BUFFER struct buffer bracketed = { 0 };
    buffer_printf(&bracketed, "\"[%.*s]\"", (int)string.length - 2, string.bytes + 1);
    conversion->normal->failed |= bracketed.failed;
    struct json_span array = unquote(conversion, json_value_in(&bracketed));
    add(conversion, json_value_kind(array) == JSON_KIND_ARRAY ? array : string);
}

static void add_array(struct conversion *conversion, struct json_span value, struct json_span schema)
{
    bool are_strings = has_type(json_value_member(schema, "items"), "string");
    struct json_span coordinates = json_value_member(value, "coordinates");
    if (json_value_kind(value) == JSON_KIND_ARRAY)
        add_items(conversion, value, are_strings);
    else if (are_strings)
        buffer_printf(conversion->normal, "[%.*s]", SPAN_WHOLE(value));
    else if (json_value_kind(value) == JSON_KIND_STRING)
        add_joined_numbers(conversion, value);
    else if (!add_named_position(conversion, value, "", "") && !add_named_box(conversion, value))
        add(conversion, has_type(value, "Point") && coordinates.length ? coordinates : value);
}

/* The string in a list of one; otherwise the value itself. */
static struct json_span unlist(struct json_span value)
{
    struct json_reader reader = json_value_reader(value);
    if (json_value_count(value) == 1 && json_reader_enter(&reader, JSON_KIND_ARRAY) && json_reader_item(&reader) &&
        json_reader_peek(&reader) == JSON_KIND_STRING)
        json_reader_skip(&reader, &value);
    return value;
}

/* A number as an id is left to the tool, for which 17.0 is 17. */
static void add_string(struct conversion *conversion, struct json_span value, bool is_id)
{
    const char *quote = json_value_kind(value) == JSON_KIND_NUMBER && !is_id ? "\"" : "";
    buffer_printf(conversion->normal, "%s%.*s%s", quote, SPAN_WHOLE(value), quote);
}

/* Adds {"start": A, "end": B} as "A/B"; one of them may be missing. */
static void add_time(struct conversion *conversion, struct json_span value)
{
    struct json_span start, end, open = span_of("..");
    bool has_start =
        read_scalar(any_member(value, (const char *[]){ "start", "from", "gte", NULL }), &start) && start.length;
    bool has_end = read_scalar(any_member(value, (const char *[]){ "end", "to", "lte", NULL }), &end) && end.length;
    start = has_start ? start : open;
    end = has_end ? end : open;
    if ((has_start || has_end) && json_value_count(value) == (size_t)has_start + has_end)
        buffer_printf(conversion->normal, "\"%.*s/%.*s\"", SPAN_WHOLE(start), SPAN_WHOLE(end));
    else
        add_string(conversion, value, false);
}

/* "null" is a good text or id, but no time. */
static bool is_time(const char *name)
{
    return text_is_listed(name, (const char *[]){ "time", "datetime", "created", "updated", NULL });
}

/* The schema is empty for an argument that the description lacks. */
static void add_argument(struct conversion *conversion, const char *name, struct json_span value,
                         struct json_span schema)
{
    bool is_null = json_value_kind(value) == JSON_KIND_NULL; /* a model in strict mode leaves an argument out so */
    if (schema.length && (!has_type(schema, "string") || is_time(name)))
        value = unquote(conversion, value);
    value = has_type(schema, "string") ? unlist(value) : value;
    bool is_empty = schema.length && is_nothing(value);
    bool is_of_filter = conversion->tool->has_filter && filter_has_member(name);
    if (is_empty && !is_of_filter && (!conversion->tool->sees_empty_arguments || is_null))
        return;
    buffer_add_string(conversion->normal, name);
    buffer_add(conversion->normal, ":");
    if (is_empty)
        add(conversion, span_of(is_null ? "null" : "\"\""));
    else if (is_time(name))
        add_time(conversion, value);
    else if (has_type(schema, "string"))
        add_string(conversion, value, !strcmp(name, "id"));
    else if (has_type(schema, "array"))
        add_array(conversion, value, schema);
    else if (!strcmp(name, "tags"))
        add_tags(conversion, value);
    else if (!strcmp(name, "place"))
        add_place(conversion, value);
    else
        add(conversion, value);
    buffer_add(conversion->normal, ",");
}

void arguments_normalize(struct buffer *normal, struct json_span arguments, const struct tool *tool)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct conversion conversion = { normal, &arena, tool };
    struct json_span schemas =
        json_value_member(json_value_member(span_of(tool->description), "inputSchema"), "properties");
    arguments = unquote(&conversion, arguments);
    struct json_reader reader = json_value_reader(is_nothing(arguments) ? span_of("{}") : arguments);
    if (json_value_count(arguments) > ARGUMENTS_MAX || !json_reader_enter(&reader, JSON_KIND_OBJECT)) {
        add(&conversion, arguments);
        return;
    }
    buffer_add(normal, "{");
    for (struct json_span key, value; json_reader_member(&reader, &key) && json_reader_skip(&reader, &value);) {
        const char *name = json_span_text(key, &arena, NULL);
        normal->failed |= !name;
        if (name)
            add_argument(&conversion, name, value, json_value_member(schemas, name));
    }
    json_members_end(normal);
}
