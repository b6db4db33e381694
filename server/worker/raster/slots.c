/* slots.c - a semaphore with a queue, see slots.h */
#include "server/worker/raster/slots.h"

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"

/* It lies on the stack of the thread that waits. */
struct waiter {
    struct waiter *next;
    pthread_cond_t condition;
    bool has_slot;
};

/* What points to this waiter; for NULL, the end of the queue. */
static struct waiter **link_to(struct slots *slots, const struct waiter *waiter)
{
    struct waiter **link = &slots->waiters;
    while (*link != waiter)
        link = &(*link)->next;
    return link;
}

static bool wait_in_queue(struct slots *slots, int64_t deadline_ms)
{
    int64_t left_ms = deadline_ms - clock_monotonic_ms();
    if (left_ms <= 0)
        return false;
    struct timespec deadline = condition_deadline(left_ms);
    struct waiter waiter = { 0 };
    condition_init(&waiter.condition);
    *link_to(slots, NULL) = &waiter;
    while (!waiter.has_slot && pthread_cond_timedwait(&waiter.condition, &slots->mutex, &deadline) == 0)
        continue;
    if (!waiter.has_slot)
        *link_to(slots, &waiter) = waiter.next;
    pthread_cond_destroy(&waiter.condition);
    return waiter.has_slot;
}

int slots_take(struct slots *slots, int64_t deadline_ms, struct problem *problem)
{
    pthread_mutex_lock(&slots->mutex);
    bool has_slot = slots->free_count > 0;
    if (has_slot)
        slots->free_count--;
    else
        has_slot = wait_in_queue(slots, deadline_ms);
    pthread_mutex_unlock(&slots->mutex);
    return has_slot ? 0
                    : problem_set(problem, 503, "busy",
                                  "the worker is busy with other requests for satellite scenes; try again");
}

void slots_give_back(struct slots *slots)
{
    LOCK_SCOPE(&slots->mutex);
    struct waiter *first = slots->waiters;
    if (first) {
        slots->waiters = first->next;
        first->has_slot = true;
        pthread_cond_signal(&first->condition);
    } else {
        slots->free_count++;
    }
}
