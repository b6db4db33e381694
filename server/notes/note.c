/* note.c - a note as JSON, see note.h */
#include "server/notes/note.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "common/base/hex.h"
#include "server/notes/filter.h"
#include "server/notes/members.h"
#include "server/notes/place.h"

#define UUID_BYTES sizeof "01234567-89ab-cdef-0123-456789abcdef"

/* ---- Reading ---- */

/* Those from REVISION to FOUND_BY are what the server adds to a note. They are ignored, so that an answer can be sent
 * again. Only note_read_with_space knows the last one. */
enum { ID, TEXT, PLACE, TIME, TAGS, VECTOR, MODEL, CREATED, UPDATED, REVISION, SCORE, FOUND_BY, SPACE, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "id",     "text",     "place",   "time",    "tags",
                                                        "vector", "model",    "created", "updated", "revision",
                                                        "score",  "found_by", "space" };

static int read_member(size_t member, struct json_reader *reader, struct arena *arena, struct note *note,
                       struct problem *problem)
{
    if (json_reader_null(reader))
        return 0;
    switch (member) {
    case ID:
        return member_read_id(reader, arena, &note->id, problem);
    case TEXT:
        return member_read_text(reader, arena, &note->text, problem);
    case PLACE:
        return geometry_read(reader, arena, &note->place, problem);
    case TIME:
        return member_read_time(reader, arena, &note->time, &note->period, problem);
    case TAGS:
        return member_read_tags(reader, arena, &note->tags, &note->tag_count, problem);
    case VECTOR:
        return vector_read(reader, arena, &note->vector, &note->dimensions, problem);
    case MODEL:
        return member_read_model(reader, arena, &note->model, problem);
    case CREATED:
        return member_read_writing_time(reader, arena, &note->created_us, problem);
    case UPDATED:
        return member_read_writing_time(reader, arena, &note->updated_us, problem);
    case SPACE:
        return member_read_text(reader, arena, &note->space, problem);
    default:
        json_reader_skip(reader, NULL);
        return 0;
    }
}

static int unknown_member(struct json_span name, struct problem *problem)
{
    const char *advice = "Put custom values into the field `tags`";
    if (json_span_is(name, "type") || json_span_is(name, "geometry") || json_span_is(name, "features"))
        advice = "Send GeoJSON to POST /v1/memories as application/geo+json";
    else if (json_span_is(name, "space"))
        advice = "Import an export of all spaces with space=*";

    return problem_invalid(problem, NULL,
                           "a note has no field \"%.*s\"; its fields are id, text, place, time, tags, vector and "
                           "model. %s",
                           SPAN_SHOWN(name), advice);
}

/* known: how many of the members it may have. */
static int read_note(struct json_reader *reader, size_t known, struct arena *arena, struct note *note,
                     struct problem *problem)
{
    uint32_t seen = 0;
    size_t member;
    *note = (struct note){ .model = "" };
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "a note, such as {\"text\": \"Hail\"},", problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (member_find(name, member_names, known, &seen, &member, problem) ||
            (member == known ? unknown_member(name, problem) : read_member(member, reader, arena, note, problem)))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (reader->error)
        return json_reader_finish(reader, 0, problem);
    if (!note->text)
        return problem_invalid(problem, "text", "a note needs a text");
    if (!note->vector)
        note->model = "";
    return note_check_size(note, problem);
}

int note_read(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem)
{
    return read_note(reader, SPACE, arena, note, problem);
}

int note_read_with_space(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem)
{
    return read_note(reader, MEMBER_COUNT, arena, note, problem);
}

int note_parse(const char *json, size_t length, struct arena *arena, struct note *note, struct problem *problem)
{
    struct json_reader reader = json_reader_of(json, length);
    return json_reader_finish(&reader, note_read(&reader, arena, note, problem), problem);
}

int note_check_id(const char *id, struct problem *problem)
{
    return name_check(id, "an id", NOTE_ID_BYTES_MAX, problem) ? problem_within(problem, "id") : 0;
}

int note_check_size(const struct note *note, struct problem *problem)
{
    size_t place_bytes = note->place ? strlen(note->place) : 0, bytes = strlen(note->text) + place_bytes;
    for (size_t i = 0; i < note->tag_count; i++)
        bytes += strlen(note->tags[i].name) + strlen(note->tags[i].value);
    if (bytes <= NOTE_BYTES_MAX)
        return 0;
    return problem_set(problem, 413, "too_large",
                       "the note's text, place and tags have %zu bytes in total, but the limit is %zu; %s", bytes,
                       NOTE_BYTES_MAX,
                       place_bytes > bytes / 2 ? "simplify the shape, for example with ogr2ogr -simplify 0.01 -lco "
                                                 "COORDINATE_PRECISION=5"
                                               : "split the note into several smaller notes");
}

/* A UUID of version 7 (RFC 9562, with the finer clock of its section 6.2): notes are listed as they were written, and
 * the index of ids grows at its end. */
int note_ensure_id(struct note *note, struct arena *arena, struct problem *problem)
{
    if (note->id)
        return 0;
    unsigned char random[8];
    if (getrandom(random, sizeof random, 0) != sizeof random)
        return problem_set(problem, 500, "no_randomness", "the server can't generate an id (%s); give the note an id",
                           strerror(errno));
    random[0] = 0x80 | (random[0] & 0x3F); /* the variant */
    char digits[2 * sizeof random + 1], *id = arena_take(arena, UUID_BYTES, 1);
    if (!id)
        return problem_no_memory(problem);
    hex_write(random, sizeof random, digits);
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    uint64_t ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    uint64_t fraction = (uint64_t)now.tv_nsec % 1000000 * 0x1000 / 1000000;
    snprintf(id, UUID_BYTES, "%08x-%04x-7%03x-%.4s-%.12s", (unsigned)(ms >> 16), (unsigned)(ms & 0xFFFF),
             (unsigned)(fraction & 0xFFF), digits, digits + 4);
    note->id = id;
    return 0;
}

/* ---- Tags ---- */

size_t tags_run(const struct tag *tags, size_t count)
{
    size_t run = 1;
    while (run < count && tags[run].is_listed && !strcmp(tags[run].name, tags->name))
        run++;
    return run;
}

void tags_write_value(struct buffer *buffer, const struct tag *tags, size_t count)
{
    if (!tags->is_listed) {
        buffer_add_string(buffer, tags->value);
        return;
    }
    for (size_t i = 0, run = tags_run(tags, count); i < run; i++)
        buffer_add_member(buffer, i ? "," : "[", tags[i].value);
    buffer_add(buffer, "]");
}

void tags_write(struct buffer *buffer, const struct tag *tags, size_t count)
{
    for (size_t i = 0; i < count; i += tags_run(tags + i, count - i)) {
        buffer_add_member(buffer, i ? "," : "{", tags[i].name);
        buffer_add(buffer, ":");
        tags_write_value(buffer, tags + i, count - i);
    }
    buffer_add(buffer, count ? "}" : "{}");
}

bool note_has_lists(const struct note *note)
{
    for (size_t i = 0; i < note->tag_count; i++)
        if (note->tags[i].is_listed)
            return true;
    return false;
}

struct note note_without_lists(const struct note *note, struct tag firsts[NOTE_TAG_NAMES_MAX])
{
    struct note plain = *note;
    plain.tags = firsts;
    plain.tag_count = 0;
    for (size_t i = 0; i < note->tag_count && plain.tag_count < NOTE_TAG_NAMES_MAX;
         i += tags_run(note->tags + i, note->tag_count - i))
        firsts[plain.tag_count++] = (struct tag){ .name = note->tags[i].name, .value = note->tags[i].value };
    return plain;
}

/* ---- Writing ---- */

static const char vector_label[] = ",\"vector\":";

static void write_tags(struct buffer *buffer, const struct note *note)
{
    if (note->tag_count) {
        buffer_add(buffer, ",\"tags\":");
        tags_write(buffer, note->tags, note->tag_count);
    }
}

/* An instant needs no escapes. */
static void write_time(struct buffer *buffer, const char *opening, const char *instant)
{
    buffer_add(buffer, opening);
    buffer_add(buffer, instant);
    buffer_add(buffer, "\"");
}

void note_write_times(struct buffer *buffer, const struct note *note)
{
    char text[INSTANT_BYTES];
    bool is_known = note->created_us && instant_write(note->created_us, text);
    if (is_known)
        write_time(buffer, ",\"created\":\"", text);
    if (note->updated_us != note->created_us)
        is_known = note->updated_us && instant_write(note->updated_us, text);
    if (is_known)
        write_time(buffer, ",\"updated\":\"", text);
}

static void write_model(struct buffer *buffer, const struct note *note)
{
    if (note->model && *note->model)
        buffer_add_member(buffer, ",\"model\":", note->model);
}

void note_write_members(struct buffer *buffer, const struct note *note, enum note_vector vector)
{
    if (note->id) {
        buffer_add_member(buffer, "\"id\":", note->id);
        buffer_add(buffer, ",");
    }
    buffer_add_member(buffer, "\"text\":", note->text);
    if (note->place) {
        buffer_add(buffer, ",\"place\":");
        buffer_add(buffer, note->place);
    }
    if (note->time)
        buffer_add_member(buffer, ",\"time\":", note->time);
    write_tags(buffer, note);
    note_write_times(buffer, note);
    if (!note->vector || vector == VECTOR_LEFT_OUT)
        return;
    write_model(buffer, note);
    buffer_add(buffer, vector_label);
    if (vector == VECTOR_AS_BASE64)
        vector_write_base64(buffer, note->vector, note->dimensions);
    else
        vector_write_numbers(buffer, note->vector, note->dimensions);
}

size_t note_written_bytes(const struct note *note, struct buffer *scratch)
{
    scratch->length = 0;
    note_write_members(scratch, note, VECTOR_LEFT_OUT);
    if (note_has_lists(note)) {
        struct tag firsts[NOTE_TAG_NAMES_MAX];
        struct note plain = note_without_lists(note, firsts);
        write_tags(scratch, &plain);
    }
    if (!note->vector)
        return scratch->length;
    write_model(scratch, note);
    return scratch->length + strlen(vector_label) + vector_base64_bytes(note->dimensions);
}

bool note_has_tag(const struct note *note, const struct tag *tag)
{
    for (size_t i = 0; i < note->tag_count; i++)
        if (!strcmp(note->tags[i].name, tag->name) && !strcmp(note->tags[i].value, tag->value))
            return true;
    return false;
}
