/* rows.h - notes, deletions and the state as rows of the tables. Failures are recorded in the database. */
#ifndef SERVER_STORE_ROWS_H
#define SERVER_STORE_ROWS_H

#include "server/budget/budget.h"
#include "server/store/database.h"
#include "server/store/inside.h"

void state_read(struct database *database, struct state *state);
void state_write(struct database *database, const struct state *state);

/* Each gives a number, or 0 if there is no such thing. */
int64_t rows_find_space(struct database *database, const char *name);
int64_t rows_find_note(struct database *database, int64_t space, const char *id);

/* Whether there is a note with this number. Its parts lie in the arena. */
bool rows_read_note(struct database *database, int64_t number, bool with_vector, struct arena *arena,
                    struct note *note);
/* The same for a number that an index has: without its note the store is damaged. */
bool rows_read_indexed_note(struct database *database, int64_t number, bool with_vector, struct arena *arena,
                            struct note *note);

/* The zones of a stored time, which may be NULL. */
struct zones rows_zones(const char *time);

/* Sets only the vector and its length, if the note with this number has one: its own, or that of its embedding. */
void rows_read_vector(struct database *database, int64_t number, struct arena *arena, struct note *note);
void rows_add_vector(struct database *database, int64_t number, const struct note *note);

/* A copy of the value's bytes, with a NUL behind them; NULL for SQL's NULL, and after a failure. */
void *rows_copy_column(struct database *database, sqlite3_stmt *row, int column, struct arena *arena);

/* Changes that follow each other in one space look it up once, and count its notes once. */
struct change_run {
    int64_t now_us;   /* for store_stamp; 0: the notes have their times of writing */
    const char *name; /* borrowed from a change; NULL at first */
    int64_t space, growth;
};

/* Writes the note, or the deletion, in place of what the store has for its id, and counts it in the state. */
struct effect rows_write_change(struct database *database, struct state *state, struct change_run *run,
                                struct change *change);
void rows_end_run(struct database *database, const struct change_run *run);

#define PAGE_BYTES budget_of(SHARE_LISTING) /* a page of notes or changes ends when their sizes have reached this */
size_t rows_note_bytes(const struct note *note);

/* See store_lacks_supplements. It takes time for each note. */
bool rows_lack_supplements(struct database *database, const struct state *state);

/* ---- embeddings.c: the embeddings of notes as rows of the tables. Failures are recorded in the database. ---- */

/* Carries out a change that is an embedding. It has no effect unless the note is the one that it was made for. */
struct effect embeddings_write(struct database *database, const struct change *change);

/* Whether the note with this number had an embedding. */
bool embeddings_remove(struct database *database, int64_t number);

/* Whether the note with this number has an embedding. The parts of the change lie in the arena. */
bool embeddings_read(struct database *database, int64_t number, struct arena *arena, struct change *change);

/* ---- schema.c: the tables of the store, and the number of their format ---- */

#define STORE_APPLICATION_ID 0x4d656d4e /* "MemN" */
#define STORE_FORMAT 2

/* The condition of an index, which a query has to repeat to the letter. */
#define TIME_HAS_OFFSET "time GLOB '*[+-]??:??*'"

/* Creates the tables in an empty database. */
void schema_create(struct database *database);
bool schema_is_outdated(struct database *database);
/* Adds what an outdated one lacks, within the open transaction. */
void schema_upgrade(struct database *database);
/* Before an instant is written to a stripe (select.h): sees to it that the row goes with its note. */
void schema_allow_stripes(struct database *database);
/* Fails with SQLITE_ERROR if a table or an index is missing. */
void schema_check(struct database *database);
/* Deletes all notes, and all that is known about them, within the open transaction. */
void schema_empty(struct database *database);

/* ---- history.c: what the store remembers of its past, so that followers can go on. Failures are recorded in the
 * database. ---- */

#define DELETIONS_KEPT 100000

/* For a primary: ends the present history, and begins one with a random name. */
void history_begin(struct database *database, struct state *state);
/* For a replica: moves to a checkpoint of its log. */
void history_follow(struct database *database, struct state *state, const struct checkpoint *reached);
/* Forgets the oldest deletions if there are clearly more than `kept`. */
void history_forget(struct database *database, struct state *state, int64_t kept);

/* Sets state->lineage. */
void history_read_lineage(struct database *database, struct state *state);
void history_adopt_lineage(struct database *database, struct state *state, const char *lineage);

/* For a primary, whose store may be the copy of a replica that was between two pages. */
void history_make_whole(struct database *database, struct state *state);

#endif
