/* embeddings.c - the embeddings of notes, and the notes that lack one; see rows.h and store.h */
#include "server/store/rows.h"

#define SWEEP_NOTES_MAX ((int64_t)4096) /* that are looked at with one reader */

static int64_t find_model(struct database *database, const char *name)
{
    return database_run(database, "SELECT number FROM model WHERE name = ?", "t", name);
}

static int64_t ensure_model(struct database *database, const char *name)
{
    int64_t model = find_model(database, name);
    if (model)
        return model;
    database_run(database, "INSERT INTO model(name, embeddings, refusals) VALUES(?, 0, 0)", "t", name);
    return sqlite3_last_insert_rowid(database->sqlite);
}

static void count_embeddings(struct database *database, int64_t model, int64_t growth, bool is_refusal)
{
    database_run(database, "UPDATE model SET embeddings = embeddings + ?, refusals = refusals + ? WHERE number = ?",
                 "iii", growth, is_refusal ? growth : 0, model);
}

/* The number of the model that has embedded this note, or 0. */
static int64_t model_of(struct database *database, int64_t number)
{
    return database_run(database, "SELECT model FROM embedding WHERE number = ?", "i", number);
}

bool embeddings_remove(struct database *database, int64_t number)
{
    int64_t model = model_of(database, number);
    if (!model)
        return false;
    database_run(database, "DELETE FROM vector WHERE number = ?", "i", number);
    count_embeddings(database, model, -1, !sqlite3_changes(database->sqlite));
    database_run(database, "DELETE FROM embedding WHERE number = ?", "i", number);
    return true;
}

/* Whether the note has a text, and no vector of its client's. */
static bool is_embeddable(struct database *database, int64_t number)
{
    return model_of(database, number) ||
           database_run(database,
                        "SELECT text != '' AND NOT EXISTS (SELECT 1 FROM vector WHERE number = ?1)"
                        " FROM note WHERE number = ?1",
                        "i", number);
}

struct effect embeddings_write(struct database *database, const struct change *change)
{
    const struct note *note = &change->note;
    int64_t space = rows_find_space(database, note->space), number = rows_find_note(database, space, note->id);
    if (change->is_deletion)
        return embeddings_remove(database, number) ? (struct effect){ .space = space, .embedded = number }
                                                   : (struct effect){ 0 };
    if (database_run(database, "SELECT revision FROM note WHERE number = ?", "i", number) != change->expected ||
        !is_embeddable(database, number))
        return (struct effect){ 0 };

    embeddings_remove(database, number);
    int64_t model = ensure_model(database, note->model);
    database_run(database, "INSERT INTO embedding VALUES(?, ?, ?, ?)", "iiii", number, note->revision,
                 (int64_t)note->position, model);
    count_embeddings(database, model, 1, !note->vector);
    if (note->vector)
        rows_add_vector(database, number, note);
    return (struct effect){ .space = space, .embedded = number, .note = note };
}

bool embeddings_read(struct database *database, int64_t number, struct arena *arena, struct change *change)
{
    sqlite3_stmt *row =
        database_query(database,
                       "SELECT space.name, id, model.name, embedding.revision, embedding.position, note.revision"
                       " FROM embedding JOIN note USING (number) JOIN space ON space.number = note.space"
                       " JOIN model ON model.number = embedding.model WHERE embedding.number = ?",
                       "i", number);
    if (!database_step(database, row))
        return false;
    *change = (struct change){
        .note = { .space = rows_copy_column(database, row, 0, arena),
                  .id = rows_copy_column(database, row, 1, arena),
                  .model = rows_copy_column(database, row, 2, arena),
                  .revision = sqlite3_column_int64(row, 3),
                  .position = (uint32_t)sqlite3_column_int64(row, 4) },
        .is_embedding = true,
        .expected = sqlite3_column_int64(row, 5),
    };
    sqlite3_reset(row);
    if (!change->note.space || !change->note.id || !change->note.model)
        database_fail(database, SQLITE_CORRUPT);
    rows_read_vector(database, number, arena, &change->note);
    return !database->failure;
}

/* ---- The notes that lack one ---- */

static struct embedding_figures read_figures(struct reader *reader, int64_t model)
{
    struct database *database = &reader->database;
    int64_t embeddings = database_run(database, "SELECT embeddings FROM model WHERE number = ?", "i", model);
    return (struct embedding_figures){
        .waiting = reader->state.embeddable - embeddings,
        .refused = database_run(database, "SELECT refusals FROM model WHERE number = ?", "i", model),
    };
}

int store_embedding_figures(struct store *store, const char *model, struct embedding_figures *figures,
                            struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    *figures = read_figures(reader, find_model(&reader->database, model));
    return database_problem(&reader->database, problem);
}

/* Returns how many notes it has looked at. */
static int64_t sweep_on(struct database *database, int64_t model, struct sweep *sweep, struct arena *arena)
{
    sqlite3_stmt *rows =
        database_query(database,
                       "SELECT number, revision, position FROM note INDEXED BY note_by_revision"
                       " WHERE (revision, position) > (?, ?) ORDER BY revision, position LIMIT ?",
                       "iii", sweep->behind.revision, (int64_t)sweep->behind.position, SWEEP_NOTES_MAX);
    int64_t seen = 0;
    for (; sweep->count < sweep->limit && database_step(database, rows); seen++) {
        int64_t number = sqlite3_column_int64(rows, 0);
        if ((!model || model_of(database, number) != model) && is_embeddable(database, number))
            sweep->count += rows_read_indexed_note(database, number, false, arena, &sweep->notes[sweep->count]);
        else if (!sweep->count)
            sweep->behind =
                (struct log_place){ sqlite3_column_int64(rows, 1), (uint32_t)sqlite3_column_int64(rows, 2) };
    }
    return seen;
}

int store_sweep(struct store *store, const char *model, struct sweep *sweep, struct arena *arena,
                struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    int64_t number = find_model(&reader->database, model);
    sweep->count = 0;
    sweep->is_done = read_figures(reader, number).waiting <= 0;
    if (sweep->is_done)
        sweep->behind = (struct log_place){ reader->state.checkpoint.revision, UINT32_MAX };
    else if (!sweep_on(&reader->database, number, sweep, arena))
        sweep->behind = (struct log_place){ 0 }; /* they lie before, as after a restore */
    return database_problem(&reader->database, problem);
}
