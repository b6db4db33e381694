/*
 * history.c - the store's past, and the changes since a point of it, see rows.h and store.h
 *
 * The store keeps only the last change of each note. A follower that has not read to the end therefore lacks the notes
 * of its revision that were changed later, and its revision alone does not say what it has. The history in its
 * checkpoint then reads NAME.BEGAN.SEEN, with two more revisions of the store:
 *
 *   BEGAN  when the follower started at revision 0. It never got a note that was deleted by then, so it does not matter
 *          to it whether these deletions are forgotten.
 *   SEEN   when it read last. If a restored backup has undone this revision, the notes that it lacks will never come.
 */
#include "server/store/rows.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "common/base/hex.h"

#define NAME_RANDOM_BYTES 8
#define HISTORIES_KEPT ((int64_t)1000)

struct point {
    char name[HISTORY_BYTES];
    int64_t revision, began, seen;
};

static struct point read_point(const struct checkpoint *checkpoint)
{
    struct point point = { .revision = checkpoint->revision };
    snprintf(point.name, sizeof point.name, "%s", checkpoint->history);
    char *mark = strchr(point.name, '.'), *end;
    if (mark) {
        *mark = '\0';
        point.began = strtoll(mark + 1, &end, 10);
        point.seen = *end == '.' ? strtoll(end + 1, NULL, 10) : INT64_MAX;
    }
    point.seen = MAX(point.seen, MAX(point.began, point.revision));
    return point;
}

static struct checkpoint write_point(const struct point *point)
{
    struct checkpoint checkpoint = { .revision = point->revision };
    if (point->revision >= point->seen || snprintf(checkpoint.history, HISTORY_BYTES, "%s.%" PRId64 ".%" PRId64,
                                                   point->name, point->began, point->seen) >= HISTORY_BYTES)
        memcpy(checkpoint.history, point->name, HISTORY_BYTES);
    return checkpoint;
}

bool checkpoint_is_partial(const struct checkpoint *checkpoint)
{
    return strchr(checkpoint->history, '.');
}

/* ---- Remembering ---- */

static void end_history(struct database *database, const struct point *end)
{
    if (!*end->name)
        return;
    database_run(database,
                 "INSERT INTO history(name, revision) VALUES(?1, ?2) ON CONFLICT(name) DO UPDATE SET revision = ?2",
                 "ti", end->name, end->revision);
    /* The first one stays, as the lineage. */
    database_run(database,
                 "DELETE FROM history WHERE number > (SELECT min(number) FROM history)"
                 " AND number <= (SELECT max(number) FROM history) - ?",
                 "i", HISTORIES_KEPT);
}

void history_read_lineage(struct database *database, struct state *state)
{
    struct point present = read_point(&state->checkpoint);
    sqlite3_stmt *row = database_query(database, "SELECT name FROM history ORDER BY number LIMIT 1", "");
    const char *first = database_step(database, row) ? database_text(database, row, 0) : NULL;
    snprintf(state->lineage, HISTORY_BYTES, "%s", first ? first : present.name);
    sqlite3_reset(row);
}

void history_adopt_lineage(struct database *database, struct state *state, const char *lineage)
{
    database_run(database,
                 "INSERT OR REPLACE INTO history"
                 " VALUES(0, ?1, coalesce((SELECT revision FROM history WHERE name = ?1), 0))",
                 "t", lineage);
    history_read_lineage(database, state);
}

void history_make_whole(struct database *database, struct state *state)
{
    if (!checkpoint_is_partial(&state->checkpoint))
        return;
    history_begin(database, state);
    state_write(database, state);
}

void history_begin(struct database *database, struct state *state)
{
    struct point end = read_point(&state->checkpoint);
    end_history(database, &end);
    unsigned char name[NAME_RANDOM_BYTES];
    if (getentropy(name, sizeof name))
        database_fail(database, SQLITE_INTERNAL);
    else
        hex_write(name, sizeof name, state->checkpoint.history);
}

void history_follow(struct database *database, struct state *state, const struct checkpoint *reached)
{
    struct point from = read_point(&state->checkpoint), to = read_point(reached);
    if (strcmp(from.name, to.name))
        end_history(database, &from);
    if (from.revision == 0) /* The log may have forgotten what was deleted before this copy began. */
        state->forgotten = to.seen;
    state->checkpoint = *reached;
    if (!*state->lineage)
        memcpy(state->lineage, to.name, HISTORY_BYTES);
}

void history_forget(struct database *database, struct state *state, int64_t kept)
{
    if (state->deletions <= kept + kept / 64)
        return;
    int64_t last = database_run(database, "SELECT revision FROM deletion ORDER BY revision LIMIT 1 OFFSET ?", "i",
                                state->deletions - kept - 1);
    database_run(database, "DELETE FROM deletion WHERE revision <= ?", "i", last);
    state->deletions -= sqlite3_changes(database->sqlite);
    state->forgotten = MAX(state->forgotten, last);
}

/* ---- Telling ---- */

static int check_point(struct reader *reader, const struct point *present, const struct point *asked,
                       struct problem *problem)
{
    bool is_past = asked->revision > 0 && asked->revision <= present->revision;
    if (*asked->name && strcmp(asked->name, present->name))
        is_past &= asked->seen <=
                   database_run(&reader->database, "SELECT revision FROM history WHERE name = ?", "t", asked->name);
    else
        is_past &= asked->seen <= present->seen;
    if (database_problem(&reader->database, problem))
        return problem->status;
    if (!is_past)
        return problem_set(problem, 410, "unknown_history",
                           "revision %" PRId64 " is not among the server's recorded changes, for example because the "
                           "server was restored from a backup; to read all changes, start again at revision 0",
                           asked->revision);
    if (MAX(asked->revision, asked->began) < reader->state.forgotten)
        return problem_set(problem, 410, "changes_forgotten",
                           "the deletions up to revision %" PRId64
                           " are no longer recorded; start again at revision 0, and send the field \"history\" of each "
                           "response with the next request",
                           reader->state.forgotten);
    return 0;
}

/* SQLite merges the parts by their indexes. A space of NULL stands for all. An embedding has its note's number negated.
 */
#define NOTES_AND_DELETIONS                                                                               \
    "SELECT revision, position, number, NULL, NULL FROM note INDEXED BY note_by_revision"                 \
    " WHERE revision > ?1 AND (?2 IS NULL OR space = ?3)"                                                 \
    " UNION ALL SELECT revision, position, 0, (SELECT name FROM space WHERE number = deletion.space), id" \
    " FROM deletion INDEXED BY deletion_by_revision WHERE revision > ?1 AND (?2 IS NULL OR space = ?3)"

static const char changes_sql[] = NOTES_AND_DELETIONS " ORDER BY 1, 2";
static const char changes_and_embeddings_sql[] = NOTES_AND_DELETIONS
    " UNION ALL SELECT revision, position, -number, NULL, NULL FROM embedding INDEXED BY embedding_by_revision"
    " WHERE revision > ?1 AND (?2 IS NULL OR (SELECT space FROM note WHERE number = embedding.number) = ?3)"
    " ORDER BY 1, 2";

static bool read_change(struct database *database, sqlite3_stmt *row, struct arena *arena, struct change *change)
{
    int64_t number = sqlite3_column_int64(row, 2);
    *change = (struct change){ .is_deletion = !number, .expected = EXPECT_ANYTHING };
    if (number > 0)
        return rows_read_indexed_note(database, number, true, arena, &change->note);
    if (number < 0) {
        if (!embeddings_read(database, -number, arena, change))
            database_fail(database, SQLITE_CORRUPT);
        return !database->failure;
    }
    change->note = (struct note){ .revision = sqlite3_column_int64(row, 0),
                                  .position = (uint32_t)sqlite3_column_int64(row, 1),
                                  .space = database_text(database, row, 3),
                                  .id = database_text(database, row, 4) };
    if (!change->note.space || !change->note.id)
        database_fail(database, SQLITE_CORRUPT);
    return !database->failure;
}

static int tell_changes(struct store *store, const char *sql, const char *space, const struct checkpoint *after,
                        size_t limit, change_taker *take, void *context, struct checkpoint *reached,
                        struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    struct database *database = &reader->database;
    struct point asked = read_point(after), end = read_point(&reader->state.checkpoint);
    if (asked.revision && check_point(reader, &end, &asked, problem))
        return problem->status;
    end.began = asked.revision ? asked.began : MAX(end.revision, end.began);

    sqlite3_stmt *rows = database_query(database, sql, "iti", asked.revision, space,
                                        space ? rows_find_space(database, space) : (int64_t)0);
    int64_t last = 0;
    for (size_t count = 0, bytes = 0; database_step(database, rows); count++) {
        int64_t revision = sqlite3_column_int64(rows, 0);
        if (count && revision != last && (count >= limit || bytes >= PAGE_BYTES)) {
            end.revision = last;
            break;
        }
        AUTO_ARENA struct arena arena = { 0 };
        struct change change;
        if (!read_change(database, rows, &arena, &change))
            break;
        int status = take(&change, context, problem);
        if (status)
            return status;
        last = revision;
        bytes += rows_note_bytes(&change.note);
    }
    if (!database->failure)
        *reached = write_point(&end);
    return database_problem(database, problem);
}

int store_changes(struct store *store, const char *space, const struct checkpoint *after, size_t limit,
                  change_taker *take, void *context, struct checkpoint *reached, struct problem *problem)
{
    return tell_changes(store, changes_sql, space, after, limit, take, context, reached, problem);
}

int store_changes_and_embeddings(struct store *store, const char *space, const struct checkpoint *after, size_t limit,
                                 change_taker *take, void *context, struct checkpoint *reached, struct problem *problem)
{
    return tell_changes(store, changes_and_embeddings_sql, space, after, limit, take, context, reached, problem);
}
