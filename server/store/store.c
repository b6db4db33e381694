/* store.c - opens and closes a store, and tells how far it is, see store.h */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "server/store/private.h"
#include "server/store/rows.h"

#define SYNCED_BYTES_PER_MS 32768 /* by a slow disk */
#define SYNC_MS_MAX 120000

static void free_store(struct store *store)
{
    checker_stop(store);
    for (size_t i = 0; i < READERS_MAX; i++)
        database_close(&store->readers[i].reader.database);
    database_close(&store->writer.database); /* the last connection empties the log */
    pages_unmap(&store->pages);
    files_close(&store->files);
    pthread_cond_destroy(&store->checker.changed);
    pthread_cond_destroy(&store->reader_returned);
    pthread_cond_destroy(&store->job_done);
    pthread_cond_destroy(&store->job_added);
    pthread_cond_destroy(&store->committed);
    pthread_mutex_destroy(&store->lock);
    free(store);
}

/* From now on one reader has the files open, whatever becomes of their names. */
static int watch_files(struct store *store, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    files_note_places(&store->files);
    files_note_size(&store->files, &store->writer.database);
    return reader_borrow(store, &reader, problem);
}

/* What an earlier release has written is the newest, so in a large store the last notes tell. The checker counts all.
 */
static void read_supplements(struct store *store)
{
    struct database *database = &store->writer.database;
    if (store->role == STORE_PRIMARY)
        store->stamped_revision =
            database_run(database,
                         "SELECT revision FROM note WHERE number = (SELECT number FROM"
                         " (SELECT number, updated FROM supplement ORDER BY number DESC LIMIT 10000) WHERE updated)",
                         "");
    else if (store->files.is_checked)
        store->lacks_supplements = rows_lack_supplements(database, &store->state);
    else
        store->lacks_supplements = database_run(
            database, "SELECT (SELECT max(number) FROM note) IS NOT (SELECT max(number) FROM supplement)", "");
}

static int start(struct store *store, const char *directory, struct problem *problem)
{
    struct writer *writer = &store->writer;
    if (files_lock(&store->files, directory, problem))
        return problem->status;
    writer->has_own_history = !files_bytes(&store->files, DATABASE_FILE); /* it is created with one */
    if (files_open_database(&store->files, store->role, &writer->database, &store->state, problem))
        return problem->status;
    pages_map(&store->pages, &store->files);
    if (store->role == STORE_PRIMARY)
        history_make_whole(&writer->database, &store->state);
    store->is_forked = !faccessat(store->files.directory, FORKED_FILE, F_OK, 0);
    read_supplements(store);
    history_read_lineage(&writer->database, &store->state);
    room_open(&writer->room, &writer->database, &store->files, store->role);
    if (files_database_problem(&writer->database, "open", store->files.database_path, problem))
        return problem->status;
    if (store->role == STORE_PRIMARY && watch_files(store, problem))
        return problem->status;
    errno = store->files.is_checked ? 0 : checker_start(store);
    if (!errno)
        errno = writer_start(store);
    return errno ? files_problem(problem, "start a thread for the store in", directory) : 0;
}

int store_open(const char *directory, enum store_role role, struct store **opened, struct problem *problem)
{
    struct store *store = calloc(1, sizeof *store);
    if (!store)
        return problem_no_memory(problem);
    store->role = role;
    store->pages.file = -1;
    pthread_mutex_init(&store->lock, NULL);
    condition_init(&store->committed);
    condition_init(&store->job_added);
    condition_init(&store->job_done);
    condition_init(&store->reader_returned);
    condition_init(&store->checker.changed);
    if (start(store, directory, problem)) {
        free_store(store);
        return problem->status;
    }
    *opened = store;
    return 0;
}

void store_close(struct store *store)
{
    if (!store)
        return;
    writer_stop(store);
    room_close(&store->writer.room);
    free_store(store);
}

struct checkpoint store_checkpoint(struct store *store)
{
    LOCK_SCOPE(&store->lock);
    return store->state.checkpoint;
}

const char *store_lineage(struct store *store, char lineage[HISTORY_BYTES])
{
    LOCK_SCOPE(&store->lock);
    memcpy(lineage, store->state.lineage, HISTORY_BYTES);
    return lineage;
}

bool store_lacks_supplements(struct store *store)
{
    return store->lacks_supplements;
}

int64_t store_stamped_revision(struct store *store)
{
    return store->stamped_revision;
}

int store_compare_stamps(struct store *store, int64_t stamped_revision, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    if (database_run(&reader->database,
                     "SELECT min(updated = 0) FROM note CROSS JOIN supplement USING (number) WHERE revision = ?", "i",
                     stamped_revision))
        store->lacks_supplements = true;
    return database_problem(&reader->database, problem);
}

int64_t store_mark(struct store *store)
{
    LOCK_SCOPE(&store->lock);
    return store->state.last_number;
}

void store_set_forked(struct store *store, bool is_forked)
{
    if (atomic_exchange(&store->is_forked, is_forked) == is_forked)
        return;
    int directory = store->files.directory;
    int failed = is_forked ? mknodat(directory, FORKED_FILE, S_IFREG | 0600, 0) : unlinkat(directory, FORKED_FILE, 0);
    if (failed || fsync(directory))
        fprintf(stderr, "memories-server: can't change the file " FORKED_FILE " beside %s: %m\n",
                store->files.database_path);
}

bool store_is_forked(struct store *store)
{
    return store->is_forked;
}

int store_check_files(struct store *store, struct problem *problem)
{
    if (files_are_in_place(&store->files))
        return 0;
    store_interrupt(store); /* no more changes will come */
    return problem_set(problem, 503, "store_displaced",
                       "the files of the notes were removed or replaced while the server was running, so it rejects "
                       "writes; make a backup or an export, and then restart the server");
}

int store_check_progress(struct store *store, int64_t limit_ms, struct problem *problem)
{
    pthread_mutex_lock(&store->lock);
    int64_t lasted_ms = store->writing_since_ms ? clock_monotonic_ms() - store->writing_since_ms : 0;
    pthread_mutex_unlock(&store->lock);
    if (lasted_ms <= limit_ms)
        return 0;

    /* SQLite reports no progress while it copies a rewritten file to the log, or the log to the database. The files'
     * times show that, but not the sync after either, which has at most the bytes of the log to write. */
    int64_t idle_ms = MIN(files_idle_ms(&store->files, WAL_FILE), files_idle_ms(&store->files, DATABASE_FILE));
    int64_t sync_ms = MIN(files_bytes(&store->files, WAL_FILE) / SYNCED_BYTES_PER_MS, SYNC_MS_MAX);
    if (MIN(lasted_ms, idle_ms) - sync_ms <= limit_ms)
        return 0;
    return problem_set(problem, 503, "store_stalled",
                       "a write to the notes has not finished after %d s; check the server's disk",
                       (int)(lasted_ms / 1000));
}

bool store_await(struct store *store, int64_t revision, int64_t timeout_ms)
{
    struct timespec deadline = condition_deadline(timeout_ms > 0 ? timeout_ms : 0);
    LOCK_SCOPE(&store->lock);
    while (store->state.checkpoint.revision < revision && !store->is_interrupted)
        if (pthread_cond_timedwait(&store->committed, &store->lock, &deadline))
            break;
    return store->state.checkpoint.revision >= revision;
}

void store_interrupt(struct store *store)
{
    LOCK_SCOPE(&store->lock);
    store->is_interrupted = true;
    pthread_cond_broadcast(&store->committed);
}

void store_observe(struct store *store, commit_observer *observe, void *context)
{
    LOCK_SCOPE(&store->lock);
    while (store->is_committing)
        pthread_cond_wait(&store->committed, &store->lock);
    store->observe = observe;
    store->observer = context;
}

struct store_figures store_figures(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    int64_t notes = store->state.notes;
    pthread_mutex_unlock(&store->lock);
    return (struct store_figures){ notes,
                                   files_bytes(&store->files, DATABASE_FILE) + files_bytes(&store->files, WAL_FILE),
                                   store->checker.is_pending };
}
