/* rows.c - notes, deletions and the state as rows of the tables, see rows.h */
#include "server/store/rows.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/notes/members.h"
#include "server/store/select.h"

#define NO_CELL ((int64_t)-1)

void state_read(struct database *database, struct state *state)
{
    sqlite3_stmt *row = database_query(
        database,
        "SELECT history, revision, generation, last_number, forgotten, notes, deletions, embeddable FROM state", "");
    const char *history = database_step(database, row) ? database_text(database, row, 0) : NULL;
    if (!history) {
        database_fail(database, SQLITE_CORRUPT);
        return;
    }
    *state = (struct state){
        .checkpoint.revision = sqlite3_column_int64(row, 1),
        .generation = sqlite3_column_int64(row, 2),
        .last_number = sqlite3_column_int64(row, 3),
        .forgotten = sqlite3_column_int64(row, 4),
        .notes = sqlite3_column_int64(row, 5),
        .deletions = sqlite3_column_int64(row, 6),
        .embeddable = sqlite3_column_int64(row, 7),
    };
    snprintf(state->checkpoint.history, HISTORY_BYTES, "%s", history);
    sqlite3_reset(row);
}

void state_write(struct database *database, const struct state *state)
{
    database_run(database,
                 "UPDATE state SET history = ?, revision = ?, generation = ?, last_number = ?, forgotten = ?,"
                 " notes = ?, deletions = ?, embeddable = ? WHERE rowid = 1",
                 "tiiiiiii", state->checkpoint.history, state->checkpoint.revision, state->generation,
                 state->last_number, state->forgotten, state->notes, state->deletions, state->embeddable);
}

int64_t rows_find_space(struct database *database, const char *name)
{
    return database_run(database, "SELECT number FROM space WHERE name = ?", "t", name);
}

int64_t rows_find_note(struct database *database, int64_t space, const char *id)
{
    return database_run(database, "SELECT number FROM note WHERE space = ? AND id = ?", "it", space, id);
}

bool rows_lack_supplements(struct database *database, const struct state *state)
{
    return database_run(database, "SELECT count(*) FROM supplement", "") < state->notes && !database->failure;
}

size_t rows_note_bytes(const struct note *note)
{
    size_t bytes = strlen(note->id) + (note->text ? strlen(note->text) : 0) + (note->place ? strlen(note->place) : 0);
    for (size_t i = 0; i < note->tag_count; i++)
        bytes += strlen(note->tags[i].name) + strlen(note->tags[i].value);
    return bytes + note->dimensions * sizeof(float);
}

/* ---- Reading ---- */

void *rows_copy_column(struct database *database, sqlite3_stmt *row, int column, struct arena *arena)
{
    if (sqlite3_column_type(row, column) == SQLITE_NULL)
        return NULL;
    const void *bytes = sqlite3_column_blob(row, column);
    size_t count = (size_t)sqlite3_column_bytes(row, column);
    void *copy = bytes || !count ? arena_copy(arena, bytes, count) : NULL;
    if (!copy)
        database_fail(database, SQLITE_NOMEM);
    return copy;
}

static void read_tags_with_lists(struct database *database, const char *json, struct arena *arena, struct note *note)
{
    struct json_reader reader = json_reader_of(json, strlen(json));
    struct problem problem;
    int status = json_reader_finish(&reader, member_read_tags(&reader, arena, &note->tags, &note->tag_count, &problem),
                                    &problem);
    if (status)
        database_fail(database, status >= 500 ? SQLITE_NOMEM : SQLITE_CORRUPT);
}

/* schema.c has the form. */
static void read_supplement(struct database *database, const char *text, struct arena *arena, struct note *note)
{
    char *rest;
    note->created_us = strtoll(text, &rest, 10);
    note->updated_us = strtoll(rest, &rest, 10);
    if (*rest)
        read_tags_with_lists(database, rest, arena, note);
}

static void read_tags_and_supplement(struct database *database, sqlite3_stmt *row, int column, struct arena *arena,
                                     struct note *note)
{
    const char *texts = rows_copy_column(database, row, column, arena);
    if (!texts)
        return;
    size_t ends = 0;
    const char *end = texts + sqlite3_column_bytes(row, column);
    for (const char *at = strchr(texts, '\0'); at != end; at = strchr(at + 1, '\0'))
        ends++;
    struct tag *tags = arena_take(arena, ends / 2, sizeof *tags);
    if (!tags) {
        database_fail(database, SQLITE_NOMEM);
        return;
    }
    for (note->tags = tags; note->tag_count < ends / 2; note->tag_count++) {
        const char *value = strchr(texts, '\0') + 1;
        tags[note->tag_count] = (struct tag){ .name = texts, .value = value };
        texts = strchr(value, '\0') + 1;
    }
    read_supplement(database, texts, arena, note);
}

struct zones rows_zones(const char *time)
{
    struct period period;
    struct problem ignored;
    if (!time || (strchr(time, 'Z') && !strchr(time, '/'))) /* the usual case */
        return (struct zones){ 0 };
    return period_parse(time, &period, &ignored) ? (struct zones){ 0 } : period.zones;
}

void rows_read_vector(struct database *database, int64_t number, struct arena *arena, struct note *note)
{
    sqlite3_stmt *row = database_query(database, "SELECT floats FROM vector WHERE number = ?", "i", number);
    float *vector = database_step(database, row) ? rows_copy_column(database, row, 0, arena) : NULL;
    if (vector) {
        note->vector = vector;
        note->dimensions = (size_t)sqlite3_column_bytes(row, 0) / sizeof *vector;
        vector_swap_bytes(vector, note->dimensions);
    }
    sqlite3_reset(row);
}

bool rows_read_note(struct database *database, int64_t number, bool with_vector, struct arena *arena, struct note *note)
{
    sqlite3_stmt *row =
        database_query(database,
                       "SELECT name, id, text, model, place, time, begins, ends, revision, position, tags"
                       " FROM note JOIN space ON space.number = note.space WHERE note.number = ?",
                       "i", number);
    if (!database_step(database, row))
        return false;
    *note = (struct note){
        .space = rows_copy_column(database, row, 0, arena),
        .id = rows_copy_column(database, row, 1, arena),
        .text = rows_copy_column(database, row, 2, arena),
        .model = rows_copy_column(database, row, 3, arena),
        .place = rows_copy_column(database, row, 4, arena),
        .time = rows_copy_column(database, row, 5, arena),
        .period = { .begins_us = sqlite3_column_int64(row, 6), .ends_us = sqlite3_column_int64(row, 7) },
        .revision = sqlite3_column_int64(row, 8),
        .position = (uint32_t)sqlite3_column_int64(row, 9),
    };
    note->period.zones = rows_zones(note->time);
    read_tags_and_supplement(database, row, 10, arena, note);
    sqlite3_reset(row);
    if (!note->space || !note->id || !note->text || !note->model)
        database_fail(database, SQLITE_CORRUPT);
    if (with_vector && !database_run(database, "SELECT 1 FROM embedding WHERE number = ?", "i", number))
        rows_read_vector(database, number, arena, note);
    return !database->failure;
}

bool rows_read_indexed_note(struct database *database, int64_t number, bool with_vector, struct arena *arena,
                            struct note *note)
{
    if (!rows_read_note(database, number, with_vector, arena, note))
        database_fail(database, SQLITE_CORRUPT);
    return !database->failure;
}

/* ---- Writing ---- */

static void add_place(struct database *database, int64_t space, int64_t number, const char *place, int64_t cells[2])
{
    struct box bounds[2];
    size_t count = place_bounds(place, bounds);
    for (size_t i = 0; i < count; i++) {
        const struct box *box = &bounds[i];
        int64_t part = count == 1 ? 0 : (int64_t)i + 1;
        cells[i] = grid_cell(box, number);
        database_run(database, "INSERT INTO place VALUES(0, ?1, ?2, ?3, ?4, ?5, ?6, nullif(?7, ?5), nullif(?8, ?6))",
                     "iiiiffff", space, cells[i], number, part, box->west, box->south, box->east, box->north);
    }
}

static void add_period(struct database *database, int64_t space, int64_t number, const struct period *period)
{
    int64_t level = period_level(period);
    if (!level && (level = INSTANT_STRIPE(number)))
        schema_allow_stripes(database);
    database_run(database, "INSERT INTO period VALUES(?, ?, ?, ?, ?)", "iiiii", space, level, period->begins_us, number,
                 period->ends_us);
}

void rows_add_vector(struct database *database, int64_t number, const struct note *note)
{
    AUTO_ARENA struct arena arena = { 0 };
    size_t bytes = note->dimensions * sizeof(float);
    void *floats = arena_copy(&arena, note->vector, bytes);
    if (!floats) {
        database_fail(database, SQLITE_NOMEM);
        return;
    }
    vector_swap_bytes(floats, note->dimensions);
    database_run(database, "INSERT INTO vector VALUES(?, ?)", "ib", number, floats, bytes);
}

static void add_tags(struct database *database, int64_t space, int64_t number, const struct note *note,
                     struct buffer *packed)
{
    for (const struct tag *tag = note->tags; tag != note->tags + note->tag_count; tag++) {
        if (tag->is_listed)
            database_run(database, "INSERT INTO listed_tag VALUES(?, ?, ?, ?)", "itti", space, tag->name, tag->value,
                         number);
        if (tag != note->tags && !strcmp(tag->name, tag[-1].name))
            continue;
        buffer_add_bytes(packed, tag->name, strlen(tag->name) + 1);
        buffer_add_bytes(packed, tag->value, strlen(tag->value) + 1);
        database_run(database, "INSERT INTO tag VALUES(?, ?, ?, ?)", "itti", space, tag->name, tag->value, number);
    }
}

static void add_supplement(struct database *database, int64_t space, int64_t number, const struct note *note,
                           struct buffer *packed)
{
    buffer_printf(packed, "%" PRId64 " %" PRId64, note->created_us, note->updated_us);
    if (note_has_lists(note))
        tags_write(packed, note->tags, note->tag_count);
    database_run(database, "INSERT INTO supplement VALUES(?, ?, ?, ?)", "iiii", number, space, note->created_us,
                 note->updated_us);
}

static void add_note(struct database *database, int64_t space, int64_t number, const struct note *note)
{
    AUTO_BUFFER struct buffer tags = { 0 };
    int64_t cells[2] = { NO_CELL, NO_CELL };
    struct period period = note->time ? note->period : (struct period){ 0 };
    if (note->tag_count)
        add_tags(database, space, number, note, &tags);
    add_supplement(database, space, number, note, &tags);
    if (tags.failed)
        database_fail(database, SQLITE_NOMEM);
    if (note->place)
        add_place(database, space, number, note->place, cells);
    if (note->time)
        add_period(database, space, number, &period);
    if (note->vector)
        rows_add_vector(database, number, note);
    database_run(database, "INSERT INTO note VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", "iitiittiiiibtt",
                 number, space, note->id, note->revision, (int64_t)note->position, note->model ? note->model : "",
                 note->time, period.begins_us, period.ends_us, cells[0], cells[1], tags.data, tags.length, note->place,
                 note->text);
}

static void remove_place(struct database *database, int64_t space, int64_t number)
{
    int64_t cells[] = { database_run(database, "SELECT cell FROM note WHERE number = ?", "i", number),
                        database_run(database, "SELECT second_cell FROM note WHERE number = ?", "i", number) };
    for (size_t i = 0; i < 2 && cells[i] != NO_CELL; i++)
        database_run(database, "DELETE FROM place WHERE is_recent IN (0, 1) AND space = ? AND cell = ? AND number = ?",
                     "iii", space, cells[i], number);
}

static void remove_note(struct database *database, struct state *state, int64_t space, int64_t number)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    if (!rows_read_indexed_note(database, number, false, &arena, &note))
        return;
    for (size_t i = 0; i < note.tag_count; i += tags_run(note.tags + i, note.tag_count - i))
        database_run(database, "DELETE FROM tag WHERE space = ? AND name = ? AND value = ? AND number = ?", "itti",
                     space, note.tags[i].name, note.tags[i].value, number);
    if (note.place)
        remove_place(database, space, number);
    if (note.time) /* from a stripe, the trigger of schema_allow_stripes deletes it */
        database_run(database, "DELETE FROM period WHERE space = ? AND level = ? AND begins = ? AND number = ?", "iiii",
                     space, (int64_t)period_level(&note.period), note.period.begins_us, number);
    embeddings_remove(database, number);
    database_run(database, "DELETE FROM vector WHERE number = ?", "i", number);
    state->embeddable -= *note.text && !sqlite3_changes(database->sqlite);
    database_run(database, "DELETE FROM note WHERE number = ?", "i", number);
}

static int64_t ensure_space(struct database *database, const char *name)
{
    int64_t space = rows_find_space(database, name);
    if (space)
        return space;
    database_run(database, "INSERT INTO space(name, notes) VALUES(?, 0)", "t", name);
    return sqlite3_last_insert_rowid(database->sqlite);
}

void rows_end_run(struct database *database, const struct change_run *run)
{
    if (run->growth)
        database_run(database, "UPDATE space SET notes = notes + ? WHERE number = ?", "ii", run->growth, run->space);
}

struct effect rows_write_change(struct database *database, struct state *state, struct change_run *run,
                                struct change *change)
{
    const struct note *note = &change->note;
    if (!run->name || strcmp(run->name, note->space)) {
        rows_end_run(database, run);
        *run = (struct change_run){ run->now_us, note->space, .space = ensure_space(database, note->space) };
    }
    struct effect effect = { .space = run->space };
    effect.removed = rows_find_note(database, effect.space, note->id);
    if (run->now_us && !change->is_deletion) {
        const char *sql = "SELECT created FROM supplement WHERE number = ?";
        store_stamp(change, effect.removed, effect.removed ? database_run(database, sql, "i", effect.removed) : 0,
                    run->now_us);
    }
    if (effect.removed) {
        remove_note(database, state, effect.space, effect.removed);
    } else if (state->deletions) {
        database_run(database, "DELETE FROM deletion WHERE space = ? AND id = ?", "it", effect.space, note->id);
        state->deletions -= sqlite3_changes(database->sqlite);
    }
    if (change->is_deletion) {
        database_run(database, "INSERT INTO deletion VALUES(?, ?, ?, ?)", "itii", effect.space, note->id,
                     note->revision, (int64_t)note->position);
        state->deletions++;
    } else {
        effect.added = ++state->last_number;
        effect.note = note;
        add_note(database, effect.space, effect.added, note);
        state->embeddable += *note->text && !note->vector;
    }
    int64_t growth = (effect.added != 0) - (effect.removed != 0);
    run->growth += growth;
    state->notes += growth;
    return effect;
}
