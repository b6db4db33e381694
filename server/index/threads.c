/* threads.c - the index's threads, see private.h. They are three so that a space's changes wait neither for a long
 * merge nor for the build of another space. */
#include <signal.h>
#include <sys/resource.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "server/index/private.h"

#define UPKEEP_NICENESS 5 /* beside a busy thread it gets a quarter of the time */
#define RETRY_MS 3000

void threads_schedule(struct index *index, struct space *space, enum duty duty, int64_t at_ms)
{
    if (!space->is_tended) {
        space->is_tended = true;
        space->next_tended = index->first_tended;
        index->first_tended = space;
    }
    if (at_ms >= space->due_ms[duty])
        return;
    space->due_ms[duty] = at_ms;
    pthread_cond_signal(&index->threads[duty].called);
}

/* Returns when to come again. A failure is left to the searches, which have a client to tell. */
static int64_t catch_up(struct index *index, struct space *space, enum duty duty)
{
    pthread_mutex_lock(&index->lock);
    int64_t orderly_ms = space->disordered_until_ms;
    pthread_mutex_unlock(&index->lock);
    if (clock_monotonic_ms() < orderly_ms) /* each batch would undo the segments of the one before */
        return orderly_ms;
    if (duty == DUTY_CATCH_UP)
        return space_catch_up_briefly(index, space);
    struct problem problem;
    return space_catch_up(index, space, NULL, &problem) ? clock_monotonic_ms() + RETRY_MS : NEVER;
}

/* With the lock. Spaces take turns: it is the first one behind `last` that is due, or else the one that will be next.
 * So while many are due, as after a start, one walk through the list serves them all. */
static struct space *find_next(const struct index *index, enum duty duty, const struct space *last)
{
    int64_t now_ms = clock_monotonic_ms(), earliest_ms = NEVER;
    struct space *begin = last && last->next_tended ? last->next_tended : index->first_tended, *earliest = NULL;
    for (struct space *space = begin; space && earliest_ms > now_ms;) {
        if (space->due_ms[duty] < earliest_ms) {
            earliest = space;
            earliest_ms = space->due_ms[duty];
        }
        if ((space = space->next_tended ?: index->first_tended) == begin)
            break;
    }
    return earliest;
}

/* With the lock. Waits for a space that is due; NULL at the end. */
static struct space *await_space(struct index_thread *worker, const struct space *last)
{
    struct index *index = worker->index;
    while (!index->is_stopping) {
        struct space *first = find_next(index, worker->duty, last);
        if (!first) {
            pthread_cond_wait(&worker->called, &index->lock);
            continue;
        }
        int64_t wait_ms = first->due_ms[worker->duty] - clock_monotonic_ms();
        if (wait_ms <= 0)
            return first;
        condition_wait(&worker->called, &index->lock, wait_ms);
    }
    return NULL;
}

static void *keep(void *context)
{
    static const char *const names[DUTIES] = { "index-catch-up", "index-build", "index-upkeep" };
    struct index_thread *worker = context;
    struct index *index = worker->index;
    pthread_setname_np(pthread_self(), names[worker->duty]);
    if (worker->duty == DUTY_UPKEEP) /* on Linux this concerns only the calling thread */
        setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + UPKEEP_NICENESS);
    pthread_mutex_lock(&index->lock);
    for (struct space *space = NULL; (space = worker->present = await_space(worker, space));) {
        space->due_ms[worker->duty] = NEVER;
        pthread_mutex_unlock(&index->lock);
        int64_t again_ms =
            worker->duty == DUTY_UPKEEP ? upkeep_step(index, space) : catch_up(index, space, worker->duty);
        pthread_mutex_lock(&index->lock);
        threads_schedule(index, space, worker->duty, again_ms);
        worker->present = NULL; /* it may have been saved just now, and so can go */
        cache_trim(index);
    }
    pthread_mutex_unlock(&index->lock);
    return NULL;
}

int threads_start(struct index *index)
{
    sigset_t blocked, before; /* signals are for other threads, but see folder.h */
    sigfillset(&blocked);
    sigdelset(&blocked, SIGBUS);
    pthread_sigmask(SIG_SETMASK, &blocked, &before);
    int error = 0;
    for (struct index_thread *worker = index->threads; !error && worker < index->threads + DUTIES; worker++)
        worker->is_started = !(error = pthread_create(&worker->id, NULL, keep, worker));
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return error;
}

void threads_stop(struct index *index)
{
    pthread_mutex_lock(&index->lock);
    index->is_stopping = true;
    for (size_t duty = 0; duty < DUTIES; duty++)
        pthread_cond_signal(&index->threads[duty].called);
    pthread_mutex_unlock(&index->lock);
    for (size_t duty = 0; duty < DUTIES; duty++) {
        /* A round that is cancelled loses its journal, which costs the next start a comparison. A brief one may end. */
        index->factory.is_cancelled = duty > DUTY_CATCH_UP;
        if (index->threads[duty].is_started)
            pthread_join(index->threads[duty].id, NULL);
    }
    index->factory.is_cancelled = false;
}

static bool awaits(const struct index *index, const struct space *space, enum duty duty)
{
    return space->due_ms[duty] != NEVER || index->threads[duty].present == space;
}

size_t index_pending(struct index *index)
{
    size_t count = 0;
    LOCK_SCOPE(&index->lock);
    for (const struct space *space = index->first_tended; space; space = space->next_tended)
        count += space->is_unsettled || awaits(index, space, DUTY_CATCH_UP) || awaits(index, space, DUTY_BUILD);
    return count;
}
