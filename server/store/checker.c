/* checker.c - checks a large store in the background, see private.h */
#include "server/store/private.h"

#include <signal.h>
#include <stdio.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/condition.h"
#include "server/store/rows.h"

#define DELAY_MS 1000 /* the requests that have waited for the start come first */
#define RETRY_MS_MAX 600000
#define INTERRUPT_PAUSE_MS 1

/* False if the store is being closed. */
static bool pause_for(struct store *store, int64_t ms)
{
    struct checker *checker = &store->checker;
    struct timespec deadline = condition_deadline(ms);
    LOCK_SCOPE(&store->lock);
    while (!checker->must_stop && !pthread_cond_timedwait(&checker->changed, &store->lock, &deadline))
        continue;
    return !checker->must_stop;
}

/* False if the check must not begin, or was broken off. */
static bool set_reading(struct store *store, sqlite3 *connection)
{
    struct checker *checker = &store->checker;
    LOCK_SCOPE(&store->lock);
    bool goes_on = !checker->must_stop && !checker->is_interrupted;
    checker->is_interrupted = false;
    checker->reading = goes_on ? connection : NULL;
    store->writer.room.has_long_reader = checker->reading;
    pthread_cond_broadcast(&checker->changed);
    return goes_on;
}

/* Returns whether it has come to a result. It keeps the usual priority, since the log grows while it reads. */
static bool check(struct store *store)
{
    AUTO_READER struct reader *reader = NULL;
    bool was_complete = store->role == STORE_REPLICA && !store->lacks_supplements;
    if (reader_borrow(store, &reader, &(struct problem){ 0 }) || !set_reading(store, reader->database.sqlite))
        return false;
    struct database *database = &reader->database;
    if (was_complete && rows_lack_supplements(database, &reader->state))
        store->lacks_supplements = true;
    files_check_pages(database);
    if (!set_reading(store, NULL) || database->failure == SQLITE_NOMEM) {
        database->failure = SQLITE_OK; /* an interrupted check may report anything, but the connection is sound */
        return false;
    }
    if (database->failure && files_are_in_place(&store->files)) {
        fprintf(stderr, "memories-server: %s has failed its integrity check\n", store->files.database_path);
        files_suspect(&store->files);
        store->checker.suspects_damage = true;
    }
    return true;
}

static void *run(void *context)
{
    struct store *store = context;
    for (int64_t pause_ms = DELAY_MS; pause_for(store, pause_ms) && !check(store);)
        pause_ms = MIN(4 * pause_ms, RETRY_MS_MAX);
    store->checker.is_pending = false;
    return NULL;
}

int checker_start(struct store *store)
{
    struct checker *checker = &store->checker;
    sigset_t all, before;
    checker->is_pending = true;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int error = pthread_create(&checker->thread, NULL, run, store);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    checker->is_started = !error;
    return error;
}

void checker_postpone(struct store *store)
{
    struct checker *checker = &store->checker;
    LOCK_SCOPE(&store->lock);
    while (checker->reading) { /* SQLite forgets an interruption that comes between two statements */
        checker->is_interrupted = true;
        sqlite3_interrupt(checker->reading);
        condition_wait(&checker->changed, &store->lock, INTERRUPT_PAUSE_MS);
    }
}

void checker_stop(struct store *store)
{
    struct checker *checker = &store->checker;
    if (!checker->is_started)
        return;
    pthread_mutex_lock(&store->lock);
    checker->must_stop = true;
    pthread_cond_broadcast(&checker->changed);
    pthread_mutex_unlock(&store->lock);
    checker_postpone(store);
    pthread_join(checker->thread, NULL);
}

bool store_is_suspect(struct store *store)
{
    return store->checker.suspects_damage;
}
