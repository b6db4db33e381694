/* feature.c - a note as a GeoJSON Feature, see feature.h */
#include "server/notes/feature.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "server/notes/filter.h"
#include "server/notes/members.h"
#include "server/notes/place.h"

#define TAG_PREFIX "tag."
/* In OpenAPI's way: GDAL knows no list of types. */
#define STRING_OR_NULL "\"type\":\"string\",\"nullable\":true"
#define STRINGS_OR_NULL "\"type\":\"array\",\"items\":{\"type\":\"string\"},\"nullable\":true"

enum { ID, TEXT, TIME, TAGS, VECTOR, MODEL, REVISION, CREATED, UPDATED, PROPERTY_COUNT };
static const char *const property_names[PROPERTY_COUNT] = { "id",    "text",     "time",    "tags",   "vector",
                                                            "model", "revision", "created", "updated" };

enum { TYPE, FEATURE_ID, GEOMETRY, PROPERTIES, CRS, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "type", "id", "geometry", "properties", "crs" };

/* ---- Reading ---- */

struct reading {
    struct json_reader *reader;
    struct arena *arena;
    struct note *note;
    struct problem *problem;
    bool has_type;
    const char *feature_id; /* often only the number of a row, so a property "id" goes before it */
    struct tag_list tags;
};

/* Tables have an empty string where a cell is empty. */
static bool take_empty_string(struct json_reader *reader)
{
    struct json_reader ahead = *reader;
    struct json_span string;
    if (!json_reader_string(&ahead, &string) || string.length)
        return false;
    *reader = ahead;
    return true;
}

static int read_tag(struct reading *reading, struct json_span name)
{
    enum json_kind kind = json_reader_peek(reading->reader);
    if (kind == JSON_KIND_OBJECT)
        return problem_invalid(reading->problem, NULL,
                               "%s can't become a tag; remove the property, for example with ogr2ogr -select",
                               json_kind_name(kind));
    size_t prefix = strlen(TAG_PREFIX);
    if (name.length > prefix && !memcmp(name.bytes, TAG_PREFIX, prefix))
        name = (struct json_span){ name.bytes + prefix, name.length - prefix };
    return tag_list_read_one(&reading->tags, name, reading->reader, reading->arena, reading->problem);
}

/* Other people's tables have columns of these names too, with a year or a person in them. */
static int read_writing_time(struct reading *reading, struct json_span name, int64_t *instant_us)
{
    struct json_reader ahead = *reading->reader;
    if (member_read_writing_time(&ahead, reading->arena, instant_us, &(struct problem){ 0 }))
        return read_tag(reading, name);
    *reading->reader = ahead;
    return 0;
}

static int read_property(struct reading *reading, size_t property, struct json_span name)
{
    struct json_reader *reader = reading->reader;
    struct note *note = reading->note;
    if (json_reader_null(reader) || (property < PROPERTY_COUNT && take_empty_string(reader)))
        return 0;
    switch (property) {
    case ID:
        return member_read_id(reader, reading->arena, &note->id, reading->problem);
    case TEXT:
        return member_read_scalar(reader, reading->arena, &note->text, reading->problem);
    case TIME:
        return member_read_time(reader, reading->arena, &note->time, &note->period, reading->problem);
    case TAGS:
        return json_reader_peek(reader) == JSON_KIND_OBJECT
                   ? tag_list_read(&reading->tags, reader, reading->arena, reading->problem)
                   : read_tag(reading, name);
    case VECTOR:
        return vector_read(reader, reading->arena, &note->vector, &note->dimensions, reading->problem);
    case MODEL:
        return member_read_scalar(reader, reading->arena, &note->model, reading->problem);
    case CREATED:
        return read_writing_time(reading, name, &note->created_us);
    case UPDATED:
        return read_writing_time(reading, name, &note->updated_us);
    case REVISION:
        json_reader_skip(reader, NULL);
        return 0;
    default:
        return read_tag(reading, name);
    }
}

/* Without a vector, "model" is a property like any other: that of a pump, perhaps. */
static int settle_model(struct reading *reading)
{
    const char *model = reading->note->model;
    if (!*model)
        return 0;
    if (reading->note->vector)
        return name_check(model, "a model's name", NOTE_NAME_BYTES_MAX, reading->problem);
    reading->note->model = "";
    return tag_list_add(&reading->tags, property_names[MODEL], model, reading->problem);
}

static int read_properties(struct reading *reading)
{
    uint32_t seen = 0;
    size_t property;
    if (!json_reader_enter(reading->reader, JSON_KIND_OBJECT))
        return member_mismatch(reading->reader, "an object", reading->problem);
    for (struct json_span name; json_reader_member(reading->reader, &name);)
        if (member_find(name, property_names, PROPERTY_COUNT, &seen, &property, reading->problem) ||
            read_property(reading, property, name))
            return problem_within(reading->problem, "%.*s", SPAN_SHOWN(name));
    return settle_model(reading) ? problem_within(reading->problem, "model") : 0;
}

static int not_a_feature(struct problem *problem)
{
    return problem_invalid(problem, NULL, "a GeoJSON object of the type \"Feature\" is expected");
}

static int read_member(struct reading *reading, size_t member)
{
    struct json_reader *reader = reading->reader;
    struct json_span type;
    if (json_reader_null(reader))
        return 0;
    switch (member) {
    case TYPE:
        reading->has_type = json_reader_string(reader, &type) && json_span_is(type, "Feature");
        return reading->has_type ? 0 : not_a_feature(reading->problem);
    case FEATURE_ID:
        return member_read_id(reader, reading->arena, &reading->feature_id, reading->problem);
    case GEOMETRY:
        return geometry_read(reader, reading->arena, &reading->note->place, reading->problem);
    case PROPERTIES:
        return read_properties(reading);
    case CRS:
        return geometry_check_crs(reader, reading->problem);
    default: /* "bbox", and foreign members: RFC 7946, section 6.1 */
        json_reader_skip(reader, NULL);
        return 0;
    }
}

int feature_read(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem)
{
    struct reading reading = { .reader = reader, .arena = arena, .note = note, .problem = problem };
    uint32_t seen = 0;
    size_t member;
    *note = (struct note){ .text = "", .model = "" };
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return not_a_feature(problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (member_find(name, member_names, MEMBER_COUNT, &seen, &member, problem) || read_member(&reading, member))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (reader->error)
        return json_reader_finish(reader, 0, problem);
    if (!reading.has_type)
        return not_a_feature(problem);
    if (!note->id)
        note->id = reading.feature_id;
    int status = tag_list_keep(&reading.tags, arena, &note->tags, &note->tag_count, problem);
    return status ? status : note_check_size(note, problem);
}

/* ---- Writing ---- */

/* Up to the first property. */
static void write_head(struct buffer *buffer, const struct note *note)
{
    buffer_add_member(buffer, "\"type\":\"Feature\",\"id\":", note->id);
    buffer_add(buffer, ",\"geometry\":");
    buffer_add(buffer, note->place ? note->place : "null");
    buffer_add(buffer, ",\"properties\":{");
}

void feature_write_members(struct buffer *buffer, const struct note *note)
{
    struct note properties = *note;
    properties.place = NULL;
    write_head(buffer, note);
    note_write_members(buffer, &properties, VECTOR_AS_NUMBERS);
    buffer_printf(buffer, ",\"revision\":%" PRId64 "}", note->revision);
}

/* A GIS does not tell "Time" from "time". */
static bool needs_prefix(const char *name)
{
    for (size_t i = 0; i < PROPERTY_COUNT; i++)
        if (!strcasecmp(name, property_names[i]))
            return true;
    return !strncmp(name, TAG_PREFIX, strlen(TAG_PREFIX));
}

static void write_field_name(struct buffer *buffer, const char *name)
{
    AUTO_BUFFER struct buffer prefixed = { 0 };
    if (needs_prefix(name))
        buffer_printf(&prefixed, TAG_PREFIX "%s", name);
    buffer->failed |= prefixed.failed;
    buffer_add_member(buffer, ",", prefixed.length ? prefixed.data : name);
    buffer_add(buffer, ":");
}

static void write_time_field(struct buffer *buffer, size_t property, int64_t instant_us)
{
    char text[INSTANT_BYTES];
    buffer_printf(buffer, ",\"%s\":", property_names[property]);
    buffer_add_string(buffer, instant_us && instant_write(instant_us, text) ? text : NULL);
}

static void write_tag_field(struct buffer *buffer, const struct tag *tags, size_t count, bool is_array)
{
    if (is_array && !tags->is_listed)
        tags_write_value(buffer, &(struct tag){ tags->name, tags->value, .is_listed = true }, 1);
    else
        tags_write_value(buffer, tags, count);
}

void feature_write_flat_members(struct buffer *buffer, const struct note *note, const struct tag_fields *fields)
{
    write_head(buffer, note);
    note_write_members(buffer, &(struct note){ .id = note->id, .text = note->text }, VECTOR_LEFT_OUT);
    buffer_add_member(buffer, ",\"time\":", note->time);
    buffer_printf(buffer, ",\"revision\":%" PRId64, note->revision);
    write_time_field(buffer, CREATED, note->created_us);
    write_time_field(buffer, UPDATED, note->updated_us);
    for (size_t i = 0, own = 0; i < fields->count; i++) {
        while (own < note->tag_count && strcmp(note->tags[own].name, fields->names[i]) < 0)
            own++;
        bool has_it = own < note->tag_count && !strcmp(note->tags[own].name, fields->names[i]);
        write_field_name(buffer, fields->names[i]);
        if (has_it)
            write_tag_field(buffer, note->tags + own, note->tag_count - own, fields->are_arrays[i]);
        else
            buffer_add(buffer, "null");
    }
    buffer_add(buffer, "}");
}

/* For GDAL's sake "id" and names with a slash are left out. It would have the one twice, and take the others for paths;
 * it finds both in the features. */
void feature_write_flat_schema(struct buffer *buffer, const struct tag_fields *fields, bool has_only_instants)
{
    buffer_printf(buffer, "\"text\":{\"type\":\"string\"},\"time\":{" STRING_OR_NULL "%s},",
                  has_only_instants ? ",\"format\":\"date-time\"" : "");
    buffer_add(buffer, "\"revision\":{\"type\":\"integer\"}");
    for (size_t property = CREATED; property <= UPDATED; property++)
        buffer_printf(buffer, ",\"%s\":{" STRING_OR_NULL ",\"format\":\"date-time\"}", property_names[property]);
    for (size_t i = 0; i < fields->count; i++) {
        if (strchr(fields->names[i], '/'))
            continue;
        write_field_name(buffer, fields->names[i]);
        buffer_add(buffer, fields->are_arrays[i] ? "{" STRINGS_OR_NULL "}" : "{" STRING_OR_NULL "}");
    }
}
