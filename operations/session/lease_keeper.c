/* lease_keeper.c - a thread that renews the lease of a deployment, see lease_keeper.h */
#include "operations/session/lease_keeper.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>

#include "common/base/clock.h"
#include "common/base/condition.h"
#include "core/base/error.h"

/* The pause between two looks for a request to stop (memories_interrupt). */
#define LOOK_MS 250

struct lease_keeper {
    struct store *store;
    const struct lease *lease;
    int64_t ttl_ms;
    lease_end_fn *on_end;
    void *user_data;
    pthread_t thread;
    pthread_mutex_t lock; /* protects `stopping` */
    pthread_cond_t wake;
    bool stopping;
};

/* Waits. Returns false when the keeper has to end. */
static bool pause_for(struct lease_keeper *keeper, int64_t ms)
{
    struct timespec until = condition_deadline(ms);
    pthread_mutex_lock(&keeper->lock);
    int woken = 0;
    while (!keeper->stopping && woken != ETIMEDOUT)
        woken = pthread_cond_timedwait(&keeper->wake, &keeper->lock, &until);
    bool goes_on = !keeper->stopping;
    pthread_mutex_unlock(&keeper->lock);
    return goes_on;
}

/* Renews the lease when a third of its time is over. Interrupted work keeps its lease until it has ended. */
static void *keep(void *argument)
{
    struct lease_keeper *keeper = argument;
    int64_t renewed_ms = clock_boot_ms();
    bool interrupted = false;
    while (pause_for(keeper, LOOK_MS)) {
        int failed = store_refresh(keeper->store, NULL);
        if (!interrupted && store_lease_is_interrupted(keeper->store, keeper->lease)) {
            interrupted = true;
            keeper->on_end(LEASE_INTERRUPTED, keeper->user_data);
        }
        if (!failed && clock_boot_ms() - renewed_ms >= keeper->ttl_ms / 3) {
            renewed_ms = clock_boot_ms();
            failed = store_lease_renew(keeper->store, keeper->lease, keeper->ttl_ms, NULL);
        }
        if (failed == MEMORIES_BUSY) {
            keeper->on_end(LEASE_LOST, keeper->user_data);
            break;
        }
    }
    return NULL;
}

static void clear(struct lease_keeper *keeper)
{
    pthread_cond_destroy(&keeper->wake);
    pthread_mutex_destroy(&keeper->lock);
    free(keeper);
}

struct lease_keeper *lease_keeper_new(struct store *store, const struct lease *lease, int64_t ttl_ms,
                                      lease_end_fn *on_end, void *user_data, memories_error **error)
{
    struct lease_keeper *keeper = calloc(1, sizeof *keeper);
    if (!keeper)
        return error_null(error);
    keeper->store = store;
    keeper->lease = lease;
    keeper->ttl_ms = ttl_ms;
    keeper->on_end = on_end;
    keeper->user_data = user_data;
    pthread_mutex_init(&keeper->lock, NULL);
    condition_init(&keeper->wake);
    if (!pthread_create(&keeper->thread, NULL, keep, keeper))
        return keeper;
    clear(keeper);
    return error_null(error);
}

void lease_keeper_free(struct lease_keeper *keeper)
{
    if (!keeper)
        return;
    pthread_mutex_lock(&keeper->lock);
    keeper->stopping = true;
    pthread_cond_signal(&keeper->wake);
    pthread_mutex_unlock(&keeper->lock);
    pthread_join(keeper->thread, NULL);
    clear(keeper);
}
