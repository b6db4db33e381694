/* follower.c - the thread that keeps a replica's store up with a log elsewhere, see follower.h */
#include "server/log/follower.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"

#define PAUSE_MIN_MS 50
#define PAUSE_MAX_MS 1000
#define HELD_MAX 128 /* half of the service's places: the others are for reads and checks */

/* With the mutex. Returns false if the time is over, or the server stops. */
static bool wait_for_change(struct follower *follower, int64_t until_ms)
{
    int64_t left_ms = until_ms - clock_monotonic_ms();
    if (left_ms <= 0 || follower->is_stopping)
        return false;
    condition_wait(&follower->changed, &follower->mutex, left_ms);
    return true;
}

/* With the mutex. Between two pages the store has no revision. */
static void return_to_store(struct follower *follower)
{
    follower->reached = store_checkpoint(follower->log.store);
    if (checkpoint_is_partial(&follower->reached))
        follower->reached.revision = 0;
    follower->keeps_notes = false;
}

static bool has_notes(struct store *store)
{
    return *store_checkpoint(store).history && store_figures(store).notes;
}

/* With the mutex. */
static void order_load(struct follower *follower, bool keeps_notes, const struct problem *why)
{
    fprintf(stderr, "memories-server: loading all notes from %s again: %s\n", follower->name, why->message);
    follower->reached = (struct checkpoint){ 0 };
    follower->latest = follower->failing_since_ms = 0;
    follower->keeps_notes = keeps_notes;
    follower->is_detached = false;
}

/* With the mutex. */
static void note_failure(struct follower *follower, const struct problem *problem)
{
    if (follower->keeps_notes) /* until the next try, the store answers with what it has */
        return_to_store(follower);
    if (follower->is_detached && problem->status != 410) /* a log that is away has not become the right one */
        return;
    if (!follower->failing_since_ms || strcmp(problem->message, follower->failure.message))
        fprintf(stderr, "memories-server: can't replicate from %s: %s\n", follower->name, problem->message);
    if (!follower->failing_since_ms)
        follower->failing_since_ms = clock_monotonic_ms();
    follower->failure = *problem;
    follower->is_detached = problem->status == 410;
}

/* With the mutex. */
static void take_failure(struct follower *follower, const struct problem *problem)
{
    bool is_gone = problem->status == 410;
    if (is_gone && (!strcmp(problem->code, LOG_REPLACED) || !has_notes(follower->log.store)))
        order_load(follower, false, problem);
    else if (is_gone && !strcmp(problem->code, LOG_FORGOTTEN) && !follower->keeps_notes)
        order_load(follower, true, problem);
    else if (is_gone && follower->keeps_notes) /* the next try tells what the log is to the store's checkpoint */
        return_to_store(follower);
    else
        note_failure(follower, problem);
    follower->is_in_touch = false;
    pthread_cond_broadcast(&follower->changed);
}

static void *run(void *argument)
{
    struct follower *follower = argument;
    int64_t pause_ms = PAUSE_MIN_MS;
    pthread_mutex_lock(&follower->mutex);
    while (!follower->is_stopping) {
        struct problem problem;
        pthread_mutex_unlock(&follower->mutex);
        int64_t began_ms = clock_monotonic_ms();
        int status = follower->follow(follower, &problem);
        pthread_mutex_lock(&follower->mutex);
        if (!status || clock_monotonic_ms() - began_ms > PAUSE_MAX_MS)
            pause_ms = PAUSE_MIN_MS;
        if (!status || follower->is_stopping)
            continue;
        take_failure(follower, &problem);
        for (int64_t until_ms = clock_monotonic_ms() + pause_ms; wait_for_change(follower, until_ms);)
            continue;
        pause_ms = pause_ms < PAUSE_MAX_MS / 2 ? 2 * pause_ms : PAUSE_MAX_MS;
    }
    pthread_mutex_unlock(&follower->mutex);
    return NULL;
}

static void release(struct follower *follower)
{
    client_close(follower->client);
    pthread_cond_destroy(&follower->changed);
    pthread_mutex_destroy(&follower->mutex);
}

int follower_start(struct follower *follower, const char *address, const char *headers, struct problem *problem)
{
    if (client_open(follower->name, address, headers, &follower->client, problem))
        return problem->status;
    return_to_store(follower);
    store_refuse_reads_while_loading(follower->log.store);
    pthread_mutex_init(&follower->mutex, NULL);
    condition_init(&follower->changed);
    int error = pthread_create(&follower->thread, NULL, run, follower);
    if (!error)
        return 0;
    release(follower);
    return problem_set(problem, 503, "unavailable", "can't start replicating from %s: %s", follower->name,
                       strerror(error));
}

void follower_interrupt(struct log *log)
{
    struct follower *follower = (struct follower *)log;
    pthread_mutex_lock(&follower->mutex);
    follower->is_stopping = true;
    pthread_cond_broadcast(&follower->changed);
    pthread_mutex_unlock(&follower->mutex);
    client_interrupt(follower->client);
    store_interrupt(log->store);
}

void follower_stop(struct follower *follower)
{
    follower_interrupt(&follower->log);
    pthread_join(follower->thread, NULL);
    release(follower);
}

struct checkpoint follower_reached(struct follower *follower)
{
    LOCK_SCOPE(&follower->mutex);
    return follower->reached;
}

void follower_advance(struct follower *follower, const struct checkpoint *reached)
{
    LOCK_SCOPE(&follower->mutex);
    follower->reached = *reached;
    pthread_cond_broadcast(&follower->changed);
}

int follower_check_copy(struct follower *follower, struct problem *problem)
{
    if (!*follower_reached(follower).history || !store_lacks_supplements(follower->log.store))
        return 0;
    return problem_set(problem, 410, LOG_FORGOTTEN,
                       "this server's copy of the notes was made by an earlier release, and lacks the notes' "
                       "`created` and `updated` times");
}

int follower_begin_load(struct follower *follower, struct problem *problem)
{
    follower->mark = store_mark(follower->log.store);
    return follower->keeps_notes ? 0 : store_reset(follower->log.store, problem);
}

int follower_end_load(struct follower *follower, const struct checkpoint *reached, struct problem *problem)
{
    struct store *store = follower->log.store;
    if (follower->keeps_notes ? store_end_reload(store, follower->mark, reached, problem)
                              : store_apply(store, NULL, 0, reached, problem))
        return problem->status;
    follower->keeps_notes = false;
    return 0;
}

void follower_is_in_touch(struct follower *follower, int64_t latest)
{
    LOCK_SCOPE(&follower->mutex);
    if (follower->failing_since_ms)
        fprintf(stderr, "memories-server: following %s again\n", follower->name);
    follower->is_in_touch = true;
    follower->is_detached = false;
    follower->failing_since_ms = 0;
    follower->latest = latest;
    pthread_cond_broadcast(&follower->changed);
}

/* With the mutex. Returns 0 if nothing is amiss. */
static int explain(const struct follower *follower, struct problem *problem)
{
    bool is_whole = *follower->reached.history;
    if (follower->is_stopping)
        return problem_set(problem, 503, "unavailable", "this server is stopping");
    if (follower->is_detached)
        return problem_set(problem, 503, "detached",
                           "%s. This server keeps its copy of the notes and serves reads and exports from it, but "
                           "rejects writes; save the notes, and then restore a backup",
                           follower->failure.message);
    if (follower->failing_since_ms)
        return problem_set(problem, 503, "unavailable", "this server %s: %s",
                           is_whole ? "is not receiving changes" : "has not loaded the notes yet",
                           follower->failure.message);
    if (!is_whole)
        return problem_set(problem, 503, "loading", "this server is loading the notes from %s; try again soon",
                           follower->name);
    if (!follower->is_in_touch)
        return problem_set(problem, 503, "unavailable", "%s has not responded yet", follower->name);
    return 0;
}

int follower_check_attached(struct follower *follower, struct problem *problem)
{
    LOCK_SCOPE(&follower->mutex);
    return follower->is_detached ? explain(follower, problem) : 0;
}

struct log_figures follower_figures(struct log *log)
{
    struct follower *follower = (struct follower *)log;
    struct problem problem = { 0 };
    pthread_mutex_lock(&follower->mutex);
    int64_t lag = follower->latest - follower->reached.revision;
    struct log_figures figures = { .lag = lag > 0 ? lag : 0, .is_in_touch = !explain(follower, &problem) };
    figures.is_detached = follower->is_detached;
    figures.can_read = follower->reads_need_touch ? figures.is_in_touch : *follower->reached.history;
    pthread_mutex_unlock(&follower->mutex);
    snprintf(figures.why, sizeof figures.why, "%s", problem.message);
    return figures;
}

/* Requests wait through an election or a restart, but don't pile up during an outage. With the mutex. */
static int64_t patient_until_ms(const struct follower *follower, int64_t deadline_ms)
{
    int64_t until_ms = follower->failing_since_ms + CATCH_UP_TIMEOUT_MS;
    return follower->failing_since_ms && until_ms < deadline_ms ? until_ms : deadline_ms;
}

static bool has_met(const struct follower *follower, const struct goal *goal)
{
    const struct checkpoint *reached = &follower->reached, *wanted = &goal->checkpoint;
    return *reached->history && (!*wanted->history || !strcmp(reached->history, wanted->history)) &&
           reached->revision >= wanted->revision && (follower->is_in_touch || !goal->needs_touch);
}

int follower_await(struct follower *follower, const struct goal *goal, int64_t deadline_ms, struct problem *problem)
{
    LOCK_SCOPE(&follower->mutex);
    while (!has_met(follower, goal) && wait_for_change(follower, patient_until_ms(follower, deadline_ms)))
        continue;
    if (has_met(follower, goal))
        return 0;
    return FIRST_FAILURE(explain(follower, problem),
                         log_is_behind(goal->checkpoint.revision, follower->reached.revision, problem));
}

bool follower_pause(struct follower *follower, int64_t deadline_ms)
{
    LOCK_SCOPE(&follower->mutex);
    int64_t until_ms = clock_monotonic_ms() + 2 * PAUSE_MIN_MS;
    return until_ms < patient_until_ms(follower, deadline_ms) && wait_for_change(follower, until_ms);
}

/* Once the log has been away for the whole time of holding, no request waits any more. */
bool follower_hold(struct log *log, int64_t began_ms)
{
    struct follower *follower = (struct follower *)log;
    LOCK_SCOPE(&follower->mutex);
    int64_t failing_ms = follower->failing_since_ms, now_ms = clock_monotonic_ms();
    int64_t since_ms = failing_ms && failing_ms < began_ms ? failing_ms : began_ms;
    bool goes_on = now_ms - since_ms < log->hold_ms && follower->held < HELD_MAX;
    follower->held++;
    goes_on = goes_on && wait_for_change(follower, now_ms + 2 * PAUSE_MIN_MS);
    follower->held--;
    return goes_on;
}
