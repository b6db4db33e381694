/* readers.c - lends connections for reading, see inside.h */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "server/store/private.h"
#include "server/store/rows.h"

/* With the lock. A connection that is opened after the files were replaced would read the wrong ones. */
static bool is_available(struct store *store, size_t i)
{
    const struct reader_slot *slot = &store->readers[i];
    return !slot->is_lent && (!i || slot->reader.database.sqlite || files_are_in_place(&store->files));
}

/* The first that is free, so that no more are opened than are needed at once. */
static struct reader_slot *take_slot(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    size_t i = 0;
    while (!is_available(store, i)) {
        if (++i == READERS_MAX) {
            pthread_cond_wait(&store->reader_returned, &store->lock);
            i = 0;
        }
    }
    store->readers[i].is_lent = true;
    pthread_mutex_unlock(&store->lock);
    return &store->readers[i];
}

static void give_back(struct reader *reader)
{
    struct store *store = reader->store;
    LOCK_SCOPE(&store->lock);
    ((struct reader_slot *)reader)->is_lent = false;
    pthread_cond_signal(&store->reader_returned);
}

/* SQLite shows a commit a moment before the observer is told of it. */
static void await_observer(struct store *store, int64_t generation)
{
    LOCK_SCOPE(&store->lock);
    while (store->is_committing && store->state.generation < generation)
        pthread_cond_wait(&store->committed, &store->lock);
}

void store_refuse_reads_while_loading(struct store *store)
{
    store->refuses_reads_while_loading = true;
}

int reader_borrow(struct store *store, struct reader **borrowed, struct problem *problem)
{
    AUTO_READER struct reader *reader = &take_slot(store)->reader;
    struct database *database = &reader->database;
    reader->store = store;
    reader->uses_mapping = false;
    if (!database->sqlite && store_check_files(store, problem)) {
        give_back(STEAL(reader));
        return problem->status;
    }
    if (!database->sqlite) {
        database_open(database, store->files.database_path, SQLITE_OPEN_READONLY);
        database_script(database, "PRAGMA cache_size = -512; PRAGMA temp_store = MEMORY");
    }
    database_run(database, "BEGIN", "");
    state_read(database, &reader->state);
    if (database_problem(database, problem))
        return problem->status;
    if (store->refuses_reads_while_loading && !*reader->state.checkpoint.history)
        return problem_set(problem, 503, "loading", "this server is loading the notes; try again soon");
    await_observer(store, reader->state.generation);
    *borrowed = STEAL(reader);
    return 0;
}

void reader_return(struct reader **borrowed)
{
    struct reader *reader = STEAL(*borrowed);
    if (!reader)
        return;
    database_reset(&reader->database);
    database_run(&reader->database, "COMMIT", "");
    if (reader->database.failure)
        database_close(&reader->database);
    give_back(reader);
}

int reader_note(struct reader *reader, int64_t number, bool with_vector, struct arena *arena, struct note *note,
                struct problem *problem)
{
    bool is_found = rows_read_note(&reader->database, number, with_vector, arena, note);
    if (reader->uses_mapping && reader->store->pages.has_failed)
        database_fail(&reader->database, SQLITE_IOERR);
    if (!is_found && !reader->database.failure)
        return problem_set(problem, 404, "not_found", "there is no memory with the number %" PRId64, number);
    return database_problem(&reader->database, problem);
}
