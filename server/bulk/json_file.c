/*
 * json_file.c - reads notes from a file of JSON values, see json_file.h
 *
 * The window is moved to each record before that is read, so the reader of JSON always has a whole one before it.
 */
#include "server/bulk/json_file.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/service/json/json_value.h"
#include "server/bulk/table.h"
#include "server/notes/feature.h"
#include "server/notes/place.h"

#define RECORD_SEPARATOR '\x1E'
#define TOKEN_BYTES_MAX 6 /* an error so near to the window's end may be one of a token that is cut: \uXXXX */

/* ---- The window ---- */

/* Moves the window to where the reader is. */
static int follow(struct json_reader *reader, struct input *input, struct problem *problem)
{
    struct text_window *window = &input->window;
    int status = text_window_move(window, window->at ? (size_t)(reader->at - window->at) : 0, problem);
    reader->start = reader->at = window->at;
    reader->end = window->end;
    input->line = window->line;
    return status;
}

/* Files that were joined have a byte order mark before each part. */
static size_t gap_bytes(const struct json_reader *reader)
{
    size_t left = (size_t)(reader->end - reader->at), mark = strlen(ENCODING_MARK);
    if (left && *reader->at && strchr(" \t\r\n", *reader->at))
        return 1;
    if (left && !reader->depth && *reader->at == RECORD_SEPARATOR)
        return 1;
    return left >= mark && !reader->depth && !memcmp(reader->at, ENCODING_MARK, mark) ? mark : 0;
}

/* Moves the window to the next value. */
static int pass_gap(struct json_reader *reader, struct input *input, struct problem *problem)
{
    int status = follow(reader, input, problem);
    while (!status && gap_bytes(reader)) {
        for (size_t bytes; (bytes = gap_bytes(reader));)
            reader->at += bytes;
        status = follow(reader, input, problem);
    }
    return status;
}

/* The result of reading what begins at the window: an error of syntax goes first, and each problem gets its line. */
static int conclude(const struct json_file *file, const struct input *input, int status, struct problem *problem)
{
    const struct text_window *window = &input->window;
    const struct json_reader *reader = &file->reader;
    if (!status && !reader->error)
        return 0;
    if (reader->error && !window->is_last && reader->end - reader->at < TOKEN_BYTES_MAX)
        problem_set(problem, 413, "too_large", "the JSON of one note is limited to %zu bytes", TEXT_WINDOW_BYTES);
    else if (reader->error)
        json_reader_problem(reader, window->line, window->column, problem);
    if (file->list && file->items)
        problem_within(problem, "%s[%zu]", file->list, file->items - 1);
    return input_locate(input, problem);
}

/* ---- What an object is ---- */

/* Those from SHAPE_PAGE on are envelopes. */
enum shape {
    SHAPE_NOTE,
    SHAPE_FEATURE,
    SHAPE_MEM0,
    SHAPE_ENTITY,
    SHAPE_RELATION,
    SHAPE_PAGE,
    SHAPE_COLLECTION,
    SHAPE_EXPORT
};

static const struct telltale {
    const char *name;
    const char *value; /* NULL: any */
    enum shape shape;
} telltales[] = {
    { "text", NULL, SHAPE_NOTE },
    { "type", "Feature", SHAPE_FEATURE },
    { "memory", NULL, SHAPE_MEM0 },
    { "type", "entity", SHAPE_ENTITY },
    { "entityType", NULL, SHAPE_ENTITY },
    { "type", "relation", SHAPE_RELATION },
    { "relationType", NULL, SHAPE_RELATION },
    { "relationship", NULL, SHAPE_RELATION },
    { "memories", NULL, SHAPE_PAGE },
    { "type", "FeatureCollection", SHAPE_COLLECTION },
    { "features", NULL, SHAPE_COLLECTION },
    { "results", NULL, SHAPE_EXPORT },
    { "entities", NULL, SHAPE_EXPORT },
    { "relations", NULL, SHAPE_EXPORT },
};

/* Of a member, with the reader before its value. In GeoJSON any other name may be that of a foreign member. */
static const struct telltale *find_telltale(struct json_span name, struct json_reader reader, bool is_geojson)
{
    struct json_span value;
    bool is_string = json_reader_string(&reader, &value);
    for (const struct telltale *each = telltales; each < telltales + ARRAY_COUNT(telltales); each++)
        if (json_span_is(name, each->name) && (!each->value || (is_string && json_span_is(value, each->value))))
            return !is_geojson || each->shape == SHAPE_FEATURE || each->shape == SHAPE_COLLECTION ? each : NULL;
    return NULL;
}

/* Members come in any order, and an envelope's arrays may reach beyond the window. What has a text is never taken for
 * an entity or a relation, which would lose it. */
static enum shape shape_of(struct json_reader reader, enum shape usual)
{
    enum shape shape = usual;
    bool is_outermost = !reader.depth;
    if (!json_reader_enter(&reader, JSON_KIND_OBJECT))
        return shape;
    for (struct json_span name; json_reader_member(&reader, &name); json_reader_skip(&reader, NULL)) {
        const struct telltale *telltale = find_telltale(name, reader, usual == SHAPE_FEATURE);
        if (!telltale || (telltale->shape >= SHAPE_PAGE && !is_outermost))
            continue;
        shape = telltale->shape;
        if (shape != SHAPE_ENTITY && shape != SHAPE_RELATION)
            break;
        is_outermost = false;
    }
    return shape;
}

bool json_file_is_foreign(struct text_source source)
{
    AUTO_INPUT struct input input = { .window.source = source };
    struct json_reader reader = { 0 };
    if (pass_gap(&reader, &input, &(struct problem){ 0 }))
        return false;
    enum shape shape = shape_of(reader, SHAPE_NOTE);
    return json_reader_peek(&reader) == JSON_KIND_ARRAY || (shape != SHAPE_NOTE && shape != SHAPE_PAGE);
}

/* ---- Records ---- */

/* Takes the text from a property such as "description", which also stays a tag. */
static void borrow_text(struct input *input, struct note *note)
{
    const struct tag *best = NULL;
    size_t rank = SIZE_MAX;
    for (size_t i = 0; i < note->tag_count; i++) {
        struct column_meaning meaning = column_meaning(note->tags[i].name, &input->options);
        if (meaning.role == COLUMN_TEXT && meaning.rank < rank && *note->tags[i].value && !note->tags[i].is_listed) {
            best = &note->tags[i];
            rank = meaning.rank;
        }
    }
    if (!best)
        return;
    note->text = best->value;
    if (note_check_size(note, &(struct problem){ 0 }))
        note->text = "";
    else if (rank)
        input_warn(input, WARNING_TEXT_NAME, "the property \"%s\" is used as the text of the note", best->name);
}

static struct json_span property_of(struct json_span feature, const char *name)
{
    return json_value_member(json_value_member(feature, "properties"), name);
}

/* For a feature whose time was refused: reads a copy in which that is converted. */
static int read_with_loose_time(struct json_span feature, struct input *input, struct arena *arena, struct note *note,
                                struct problem *problem)
{
    AUTO_BUFFER struct buffer time = { 0 }, copy = { 0 };
    struct json_span old = property_of(feature, "time");
    const char *text = json_member_text(&(struct json_member){ .value = old }, arena);
    if (!text)
        return problem->status;
    if (date_convert(text, input, &time, problem))
        return problem_within(problem, "properties.time");
    size_t before = (size_t)(old.bytes - feature.bytes);
    buffer_add_bytes(&copy, feature.bytes, before);
    buffer_add_string(&copy, time.data);
    buffer_add_bytes(&copy, old.bytes + old.length, feature.length - before - old.length);
    struct json_reader reader = json_value_reader(json_value_in(&copy));
    return time.failed || copy.failed ? problem_no_memory(problem) : feature_read(&reader, arena, note, problem);
}

static int read_feature(struct json_reader *reader, struct input *input, struct arena *arena, struct note *note,
                        struct problem *problem)
{
    struct json_reader again = *reader;
    int status = feature_read(reader, arena, note, problem);
    struct json_span feature = { again.at, (size_t)(reader->at - again.at) };
    if (status && !strcmp(problem->where, "properties.time") && json_reader_skip(&again, &feature)) {
        *reader = again;
        status = read_with_loose_time(feature, input, arena, note, problem);
    }
    input->is_exported = !status && note->updated_us && property_of(feature, "revision").length;
    if (status || *note->text)
        return status;
    /* A text that is empty on purpose, as in our own export, stays so. */
    if (input->options.text_name || json_value_kind(property_of(feature, "text")) != JSON_KIND_STRING)
        borrow_text(input, note);
    if (!*note->text)
        input_warn(input, WARNING_NO_TEXT, "a feature has no text, so a text search will not find it");
    return 0;
}

/* The strict way is tried first, since it is the faster one. */
static int read_note(struct json_reader *reader, struct input *input, struct arena *arena, struct note *note,
                     struct problem *problem)
{
    if (input->options.has_spaces)
        return note_read_with_space(reader, arena, note, problem);

    struct json_reader again = *reader;
    struct json_span record;
    int status = note_read(reader, arena, note, problem);
    if (status != 400 || json_reader_peek(&again) != JSON_KIND_OBJECT)
        return status;
    *reader = again;
    return json_reader_skip(reader, &record) ? loose_note_read(record, input, arena, note, problem) : status;
}

/* A second reading of the file, which runs ahead: an envelope may have its relations before its memories. */
struct scout {
    struct json_file file;
    struct input input;
    struct arena arena;
    struct tag_list owners; /* of the memories in the last envelope that it has read */
};

static int step(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                struct problem *problem);

/* An error in the file only stops the scout. The first reading reports it when it gets there. */
static int scout_envelope(struct json_file *file, const struct input *input, struct problem *problem)
{
    if (!file->scout && (file->scout = malloc(sizeof *file->scout)))
        *file->scout = (struct scout){ { .is_scout = true },
                                       .input = { .window.source = input->window.source, .options = input->options } };
    struct scout *scout = file->scout;
    if (!scout)
        return problem_no_memory(problem);
    int status = 0;
    while (!scout->file.has_ended && (scout->file.envelopes < file->envelopes || scout->file.list)) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note = { 0 };
        if (scout->file.envelopes < file->envelopes) {
            arena_clear(&scout->arena);
            scout->owners.count = 0;
        }
        status = FIRST_FAILURE(step(&scout->file, &scout->input, &arena, &note, problem),
                               mem0_add_owners(&note, &scout->owners, &scout->arena, problem));
        scout->file.has_ended |= status != 0;
    }
    return status < 500 ? 0 : status;
}

void json_file_clear(struct json_file *file)
{
    if (!file->scout)
        return;
    input_clear(&file->scout->input);
    arena_clear(&file->scout->arena);
    free(STEAL(file->scout));
}

static int read_foreign(struct json_file *file, enum shape shape, struct input *input, struct arena *arena,
                        struct note *note, struct problem *problem)
{
    struct json_span record;
    if (!json_reader_skip(&file->reader, &record))
        return json_reader_finish(&file->reader, 0, problem);
    if (shape == SHAPE_ENTITY)
        return entity_read(&file->entity, record, arena, note, problem);
    if (shape == SHAPE_RELATION && (file->is_scout || !text_equals(file->list, "relations")))
        return relation_read(record, NULL, input, arena, note, problem);
    if (shape == SHAPE_RELATION)
        return FIRST_FAILURE(scout_envelope(file, input, problem),
                             relation_read(record, &file->scout->owners, input, arena, note, problem));
    int status = mem0_read(record, input, arena, note, problem);
    if (!status && !*note->text)
        input_warn(input, WARNING_EMPTY_MEMORY, "a memory has no text, so a text search will not find it");
    return status;
}

/* ---- Envelopes ---- */

static int enter_list(struct json_file *file, const char *name, struct problem *problem)
{
    if (!json_reader_enter(&file->reader, JSON_KIND_ARRAY)) {
        member_mismatch(&file->reader, "an array", problem);
        return problem_within(problem, "%s", name);
    }
    file->list = name;
    file->items = 0;
    return 0;
}

/* Reads members of an envelope until it ends, or an array of records begins. */
static int read_envelope(struct json_file *file, struct input *input, struct problem *problem)
{
    struct json_reader *reader = &file->reader;
    for (struct json_span name; json_reader_member(reader, &name);) {
        if (json_reader_null(reader))
            continue;
        const struct telltale *telltale = find_telltale(name, *reader, file->is_geojson);
        if (telltale && !telltale->value && telltale->shape >= SHAPE_PAGE)
            return enter_list(file, telltale->name, problem);
        if (telltale && !telltale->value)
            return problem_invalid(problem, telltale->name, "an object can't be both a note and a list of notes");
        if (json_span_is(name, "next") && !file->is_geojson)
            input_warn(input, WARNING_MORE_PAGES,
                       "this file is only part of an export, which continues on another page; import that page too");
        if (!json_span_is(name, "crs"))
            json_reader_skip(reader, NULL);
        else if (geometry_check_crs(reader, problem))
            return problem_within(problem, "crs");
    }
    return 0;
}

static int begin_envelope(struct json_file *file, enum shape shape, struct input *input, struct problem *problem)
{
    json_reader_enter(&file->reader, JSON_KIND_OBJECT);
    file->envelopes++;
    int status = read_envelope(file, input, problem);
    if (status || file->list)
        return status;
    if (shape == SHAPE_COLLECTION)
        return problem_invalid(problem, "features", "a FeatureCollection requires this field");
    return problem_invalid(problem, NULL, "an array of notes is expected, not null");
}

static enum shape usual_shape(const struct json_file *file)
{
    if (file->is_geojson || text_equals(file->list, "features"))
        return SHAPE_FEATURE;
    return text_equals(file->list, "results") ? SHAPE_MEM0 : SHAPE_NOTE;
}

/* Reads a record, or only the beginning of an array or envelope. */
static int read_value(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                      struct problem *problem)
{
    if (!file->list && json_reader_peek(&file->reader) == JSON_KIND_ARRAY)
        return enter_list(file, "", problem);
    enum shape shape = shape_of(file->reader, usual_shape(file));
    struct json_span rest = { file->reader.at, (size_t)(file->reader.end - file->reader.at) };
    input->is_exported = false;
    input->is_row = shape == SHAPE_FEATURE || (shape == SHAPE_NOTE && input->options.text_name) ||
                    (file->list && strcmp(file->list, "memories") &&
                     json_value_kind(json_value_member(rest, "id")) == JSON_KIND_NUMBER);
    if (shape == SHAPE_NOTE)
        return read_note(&file->reader, input, arena, note, problem);
    if (shape == SHAPE_FEATURE)
        return read_feature(&file->reader, input, arena, note, problem);
    return shape < SHAPE_PAGE ? read_foreign(file, shape, input, arena, note, problem)
                              : begin_envelope(file, shape, input, problem);
}

static int step_in_list(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                        struct problem *problem)
{
    if (!json_reader_item(&file->reader)) {
        bool is_in_envelope = *file->list;
        file->list = NULL;
        return is_in_envelope ? read_envelope(file, input, problem) : 0;
    }
    file->items++;
    return FIRST_FAILURE(pass_gap(&file->reader, input, problem), read_value(file, input, arena, note, problem));
}

/* Gives at most one note. */
static int step(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                struct problem *problem)
{
    int status = 0;
    if (file->entity.has_more)
        status = entity_next(&file->entity, arena, note, problem);
    else if (pass_gap(&file->reader, input, problem))
        return problem->status;
    else if (file->list)
        status = step_in_list(file, input, arena, note, problem);
    else if (file->reader.at < file->reader.end)
        status = read_value(file, input, arena, note, problem);
    else
        file->has_ended = true;
    return conclude(file, input, status, problem);
}

int json_file_next(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                   struct problem *problem)
{
    int status = 0;
    while (!status && !note->text && !file->has_ended)
        status = step(file, input, arena, note, problem);
    return status;
}
