/*
 * bulk.c - reads a file of notes, see bulk.h
 *
 * The window is moved to each note before that is read, so the reader of JSON always has a whole one before it.
 */
#include "server/notes/bulk.h"

#include <string.h>

#include "common/base/encoding.h"
#include "server/notes/feature.h"
#include "server/notes/geometry.h"
#include "server/notes/members.h"

#define RECORD_SEPARATOR '\x1E'
#define TOKEN_BYTES_MAX 6 /* an error so near to the window's end may be one of a token that is cut: \uXXXX */

/* Moves the window to where the reader is. */
static int follow(struct bulk *bulk, struct problem *problem)
{
    struct text_window *window = &bulk->window;
    int status = text_window_move(window, window->at ? (size_t)(bulk->reader.at - window->at) : 0, problem);
    bulk->reader.start = bulk->reader.at = window->at;
    bulk->reader.end = window->end;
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
static int pass_gap(struct bulk *bulk, struct problem *problem)
{
    int status = follow(bulk, problem);
    while (!status && gap_bytes(&bulk->reader)) {
        for (size_t bytes; (bytes = gap_bytes(&bulk->reader));)
            bulk->reader.at += bytes;
        status = follow(bulk, problem);
    }
    return status;
}

/* The result of reading what begins at the window: an error of syntax goes first, and each problem gets its line. */
static int conclude(const struct bulk *bulk, int status, struct problem *problem)
{
    const struct text_window *window = &bulk->window;
    const struct json_reader *reader = &bulk->reader;
    if (!status && !reader->error)
        return 0;
    if (reader->error && !window->is_last && reader->end - reader->at < TOKEN_BYTES_MAX)
        problem_set(problem, 413, "too_large", "the JSON of one note may have %zu bytes", TEXT_WINDOW_BYTES);
    else if (reader->error)
        json_reader_problem(reader, window->line, window->column, problem);
    if (bulk->is_in_features)
        problem_within(problem, "features[%zu]", bulk->feature);
    struct problem inner = *problem;
    problem_set(problem, inner.status, inner.code, "line %zu%s%s: %s", window->line, *inner.where ? ", " : "",
                inner.where, inner.message);
    return problem_within(problem, "%s", inner.where);
}

/* ---- GeoJSON ---- */

/* Members come in any order, and the features may reach beyond the window. */
static bool is_collection(struct json_reader reader)
{
    struct json_span name, type;
    if (!json_reader_enter(&reader, JSON_KIND_OBJECT))
        return false;
    for (; json_reader_member(&reader, &name); json_reader_skip(&reader, NULL)) {
        if (json_span_is(name, "features"))
            return true;
        if (json_span_is(name, "type"))
            return json_reader_string(&reader, &type) && json_span_is(type, "FeatureCollection");
    }
    return false;
}

/* Reads members of a collection until it ends, or its features begin. */
static int read_collection(struct bulk *bulk, struct problem *problem)
{
    struct json_reader *reader = &bulk->reader;
    for (struct json_span name; json_reader_member(reader, &name);) {
        if (json_span_is(name, "features")) {
            bulk->feature = 0;
            bulk->is_in_features = json_reader_enter(reader, JSON_KIND_ARRAY);
            if (bulk->is_in_features)
                return 0;
            member_mismatch(reader, "an array", problem);
            return problem_within(problem, "features");
        }
        if (!json_span_is(name, "crs"))
            json_reader_skip(reader, NULL);
        else if (geometry_check_crs(reader, problem))
            return problem_within(problem, "crs");
    }
    return 0;
}

static int begin_collection(struct bulk *bulk, struct problem *problem)
{
    json_reader_enter(&bulk->reader, JSON_KIND_OBJECT);
    int status = read_collection(bulk, problem);
    if (!status && !bulk->is_in_features)
        return problem_invalid(problem, "features", "a FeatureCollection needs this member");
    return status;
}

static int step_in_features(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem)
{
    if (!json_reader_item(&bulk->reader)) {
        bulk->is_in_features = false;
        return conclude(bulk, read_collection(bulk, problem), problem);
    }
    int status = pass_gap(bulk, problem);
    if (!status)
        status = conclude(bulk, feature_read(&bulk->reader, arena, note, problem), problem);
    bulk->feature++;
    return status;
}

/* ---- Both formats ---- */

/* Reads a value that is not within another one, or only the beginning of a collection. */
static int read_outermost(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem)
{
    struct json_reader *reader = &bulk->reader;
    if (bulk->format == BULK_GEOJSON)
        return is_collection(*reader) ? begin_collection(bulk, problem) : feature_read(reader, arena, note, problem);
    if (json_reader_peek(reader) == JSON_KIND_ARRAY)
        return problem_invalid(problem, NULL, "JSON Lines has a note on each line, and no array; jq -c '.[]' makes it");
    return note_read(reader, arena, note, problem);
}

int bulk_next(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem)
{
    *note = (struct note){ 0 };
    int status = 0;
    while (!status && !note->text) {
        if ((status = pass_gap(bulk, problem)))
            break;
        if (bulk->is_in_features)
            status = step_in_features(bulk, arena, note, problem);
        else if (bulk->reader.at < bulk->reader.end)
            status = conclude(bulk, read_outermost(bulk, arena, note, problem), problem);
        else
            break;
    }
    return status;
}

void bulk_clear(struct bulk *bulk)
{
    text_window_clear(&bulk->window);
}
