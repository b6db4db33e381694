/* writer.c - the thread that changes the database, see private.h */
#include "server/store/private.h"

#include <signal.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "server/store/rows.h"

#define GROUP_CHANGES_MAX 500    /* in one transaction, unless a single job has more */
#define CHECKED_LOG_GROWTH_MAX 8 /* times its usual limit, while the checker keeps it from being emptied */

static bool adds_notes(const struct job *group)
{
    for (const struct job *job = group; job; job = job->next)
        for (size_t i = 0; i < job->count; i++)
            if (!job->changes || !job->changes[i].is_deletion)
                return true;
    return false;
}

static size_t count_changes(const struct job *group)
{
    size_t count = 0;
    for (const struct job *job = group; job; job = job->next)
        count += job->count;
    return count;
}

static bool removes_notes(const struct transaction *transaction)
{
    for (size_t i = 0; i < transaction->effect_count; i++)
        if (transaction->effects[i].removed)
            return true;
    return transaction->is_reset;
}

/* Of two times; 0 is none. */
static int64_t earlier(int64_t one_ms, int64_t other_ms)
{
    return one_ms && (!other_ms || one_ms < other_ms) ? one_ms : other_ms;
}

static void commit(struct store *store, struct transaction *transaction)
{
    struct writer *writer = &store->writer;
    history_forget(&writer->database, &transaction->state, writer->deletions_kept);
    transaction->state.generation++;
    state_write(&writer->database, &transaction->state);

    pthread_mutex_lock(&store->lock);
    store->is_committing = true; /* the observer stays the same meanwhile */
    pthread_mutex_unlock(&store->lock);

    database_run(&writer->database, "COMMIT", "");
    bool is_committed = !writer->database.failure;
    if (is_committed) {
        writer->has_own_history = transaction->has_own_history;
        if (removes_notes(transaction)) {
            int64_t soon_ms = clock_monotonic_ms() + WIPE_DELAY_MS;
            writer->wipe_at_ms = earlier(writer->wipe_at_ms, soon_ms);
            writer->shrink_at_ms = earlier(writer->shrink_at_ms, soon_ms);
        }
        if (store->observe)
            store->observe(&(struct commit){ transaction->state.generation, transaction->is_reset, transaction->effects,
                                             transaction->effect_count },
                           store->observer);
    }

    pthread_mutex_lock(&store->lock);
    if (is_committed)
        store->state = transaction->state;
    store->is_committing = false;
    pthread_cond_broadcast(&store->committed);
    pthread_mutex_unlock(&store->lock);
}

/* Runs the jobs in one transaction, and gives each its status. Returns SQLite's code. */
static int transact(struct store *store, struct job *group)
{
    struct writer *writer = &store->writer;
    struct database *database = &writer->database;
    AUTO_FREE struct effect *effects = calloc(count_changes(group) + 1, sizeof *effects);
    struct transaction transaction = {
        .database = database, .state = store->state, .effects = effects, .has_own_history = writer->has_own_history
    };
    if (!effects)
        database_fail(database, SQLITE_NOMEM);
    room_before_transaction(&writer->room, adds_notes(group));
    database_run(database, "BEGIN IMMEDIATE", "");
    for (struct job *job = group; job && !database->failure; job = job->next)
        job->status = job->run(&transaction, job);
    if (transaction.is_changed)
        commit(store, &transaction);

    /* A refusal does not stand either: it may rest on the changes of the jobs before it. */
    int failure = database->failure;
    for (struct job *job = group; job && failure; job = job->next)
        job->status = database_problem(database, job->problem);
    database_roll_back(database);
    return failure;
}

static void retry_alone(struct store *store, struct job *job)
{
    struct job alone = *job;
    alone.next = NULL;
    bool may_try_again;
    do
        may_try_again = room_make(&store->writer.room, adds_notes(&alone));
    while (transact(store, &alone) == SQLITE_FULL && may_try_again);
    job->status = alone.status;
}

static void transact_all(struct store *store, struct job *group)
{
    room_fill_reserve(&store->writer.room);
    if (transact(store, group) != SQLITE_FULL)
        return;
    checker_postpone(store);
    /* There may be room for some of the jobs, above all for deletions. */
    for (struct job *job = group; job; job = job->next)
        retry_alone(store, job);
}

/* A change is acknowledged only if it lies in files that the next server will find. */
static void run_group(struct store *store, struct job *group)
{
    struct problem problem;
    if (!store_check_files(store, &problem)) {
        transact_all(store, group);
        if (!store_check_files(store, &problem))
            return;
        problem_set(&problem, 504, "outcome_unknown", "the change may or may not have been saved: %s", problem.message);
    }
    for (struct job *job = group; job; job = job->next) {
        *job->problem = problem;
        job->status = problem.status;
    }
}

/* These four are called with the lock. */

static struct job *take_group(struct store *store)
{
    struct job *first = store->first_job, *last = first;
    size_t count = first->count;
    while (!first->stands_alone && last->next && !last->next->stands_alone &&
           (count += last->next->count) <= GROUP_CHANGES_MAX)
        last = last->next;
    store->first_job = STEAL(last->next);
    return first;
}

static void serve_group(struct store *store)
{
    struct job *group = take_group(store);
    pthread_mutex_unlock(&store->lock);
    run_group(store, group);

    pthread_mutex_lock(&store->lock);
    for (struct job *job = group; job; job = job->next)
        job->is_done = true;
    pthread_cond_broadcast(&store->job_done);
    pthread_mutex_unlock(&store->lock);

    struct room *room = &store->writer.room;
    if (room->wal_pages > CHECKED_LOG_GROWTH_MAX * room->wal_pages_max)
        checker_postpone(store);
    room_after_commit(room);
    pthread_mutex_lock(&store->lock);
}

static void wipe_log(struct store *store)
{
    pthread_mutex_unlock(&store->lock);
    store->writer.wipe_at_ms = room_wipe_log(&store->writer.room) ? 0 : clock_monotonic_ms() + WIPE_DELAY_MS;
    pthread_mutex_lock(&store->lock);
}

static void shrink(struct store *store)
{
    pthread_mutex_unlock(&store->lock);
    int64_t pause_ms = shrink_step(store);
    store->writer.shrink_at_ms = pause_ms ? clock_monotonic_ms() + pause_ms : 0;
    pthread_mutex_lock(&store->lock);
}

static void *serve(void *context)
{
    struct store *store = context;
    const struct writer *writer = &store->writer;
    LOCK_SCOPE(&store->lock);
    while (store->first_job || !store->is_closing) {
        int64_t now_ms = clock_monotonic_ms(), due_ms = earlier(writer->wipe_at_ms, writer->shrink_at_ms);
        bool is_due = due_ms && due_ms <= now_ms;
        store->writing_since_ms = is_due || store->first_job ? now_ms : 0;
        if (is_due && due_ms == writer->wipe_at_ms) {
            wipe_log(store);
        } else if (is_due) {
            shrink(store);
        } else if (store->first_job) {
            serve_group(store);
        } else if (due_ms) {
            condition_wait(&store->job_added, &store->lock, due_ms - now_ms);
        } else {
            pthread_cond_wait(&store->job_added, &store->lock);
        }
    }
    return NULL;
}

int writer_start(struct store *store)
{
    struct writer *writer = &store->writer;
    writer->deletions_kept = DELETIONS_KEPT;
    if (files_bytes(&store->files, WAL_FILE)) /* a server that was killed may have left deleted notes there */
        writer->wipe_at_ms = clock_monotonic_ms() + WIPE_DELAY_MS;
    writer->shrink_at_ms = clock_monotonic_ms() + WIPE_DELAY_MS;

    /* Signals are for other threads. With SIGXFSZ blocked, a file that grows too large is an error like a full disk. */
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int error = pthread_create(&writer->thread, NULL, serve, store);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return error;
}

void writer_stop(struct store *store)
{
    pthread_mutex_lock(&store->lock);
    store->is_closing = true;
    pthread_cond_signal(&store->job_added);
    pthread_mutex_unlock(&store->lock);
    pthread_join(store->writer.thread, NULL);
}

int writer_submit(struct store *store, struct job *job)
{
    LOCK_SCOPE(&store->lock);
    *(store->first_job ? &store->last_job->next : &store->first_job) = job;
    store->last_job = job;
    pthread_cond_signal(&store->job_added);
    while (!job->is_done)
        pthread_cond_wait(&store->job_done, &store->lock);
    return job->status;
}
