/* fuzz_notes.c - any bytes as a note, a file of notes, a search, a box or a time: what is taken also comes back */
#include <stdlib.h>
#include <string.h>

#include "common/base/utf8.h"
#include "server/bulk/bulk.h"
#include "server/notes/feature.h"
#include "server/notes/filter.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool condition)
{
    if (!condition)
        abort();
}

static bool is_taken(int status, const struct problem *problem)
{
    if (status)
        require((status == 400 || status == 413) && status == problem->status && *problem->message &&
                utf8_is_valid(problem->message, strlen(problem->message)));
    return !status;
}

static void check_place(const char *place)
{
    struct box bounds[2];
    size_t count = place_bounds(place, bounds);
    require(count && place_meets(place, &(struct box){ -180, -90, 180, 90 }));
    while (count--)
        require(bounds[count].west >= -180 && bounds[count].west <= bounds[count].east && bounds[count].east <= 180);
    require(place_vertices(place, NULL) > 0);
    place_meets(place, &(struct box){ 179, 1, -179, 2 });
}

static void require_same(const struct note *one, const struct note *other)
{
    AUTO_BUFFER struct buffer first = { 0 }, second = { 0 };
    note_write_members(&first, one, VECTOR_AS_BASE64);
    note_write_members(&second, other, VECTOR_AS_BASE64);
    require(!strcmp(first.data, second.data) && utf8_is_valid(first.data, first.length));
}

static void check_row(struct note note, struct arena *arena)
{
    const char *name = note.tag_count ? note.tags[note.tag_count / 2].name : "other";
    struct tag_columns columns = { &name, 1 };
    AUTO_BUFFER struct buffer table = { 0 };
    table_write_header(&table, &columns);
    table_write_row(&table, &columns, &note);
    AUTO_BULK struct bulk bulk = { .format = BULK_CSV, .input.window.source = { table.data, -1, table.length } };
    struct note again;
    require(!bulk_next(&bulk, arena, &again, &(struct problem){ 0 }) && again.text);
    note.vector = NULL;
    require_same(&note, &again);
}

static void check_note(const struct note *note, struct arena *arena)
{
    struct problem problem;
    struct note again;
    if (note->place)
        check_place(note->place);
    check_row(*note, arena);
    for (int as_feature = 0; as_feature < 2; as_feature++) {
        AUTO_BUFFER struct buffer json = { 0 };
        buffer_add(&json, "{");
        if (as_feature)
            feature_write_members(&json, note);
        else
            note_write_members(&json, note, VECTOR_AS_BASE64);
        buffer_add(&json, "}");
        struct json_reader reader = json_reader_of(json.data, json.length);
        int status = (as_feature ? feature_read : note_read)(&reader, arena, &again, &problem);
        require(!json_reader_finish(&reader, status, &problem));
        require_same(note, &again);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *bytes = (const char *)data;
    AUTO_ARENA struct arena arena = { 0 };
    struct problem problem;
    struct note note;
    struct query query;
    struct period period;
    struct box box;
    if (is_taken(note_parse(bytes, size, &arena, &note, &problem), &problem))
        check_note(&note, &arena);
    for (enum bulk_format format = BULK_JSON_LINES; format <= BULK_CSV; format++) {
        AUTO_BULK struct bulk bulk = { .format = format, .input.window.source = { bytes, -1, size } };
        while (is_taken(bulk_next(&bulk, &arena, &note, &problem), &problem) && note.text)
            check_note(&note, &arena);
    }
    if (is_taken(query_parse(bytes, size, &arena, &query, &problem), &problem))
        require(query.limit >= 1 && query.limit <= LIMIT_MAX &&
                (!query.text || utf8_is_valid(query.text, strlen(query.text))));
    const char *text = arena_copy(&arena, bytes, size);
    if (is_taken(period_parse(text, &period, &problem), &problem))
        require(period.begins_us <= period.ends_us);
    if (is_taken(box_parse(text, &box, &problem), &problem))
        require(box.south >= -90 && box.south <= box.north && box.north <= 90);
    return 0;
}
