/* lease_renewer.c - a thread that renews the lease of a deployment, see lease_renewer.h */
#include "operations/session/lease_renewer.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>

#include "common/base/clock.h"
#include "common/base/condition.h"
#include "core/base/error.h"

/* The pause between two looks for a request to stop (memories_interrupt). */
#define LOOK_MS 250

struct lease_renewer {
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

/* Waits. Returns false when the renewer has to end. */
static bool pause_for(struct lease_renewer *renewer, int64_t ms)
{
    struct timespec until = condition_deadline(ms);
    LOCK_SCOPE(&renewer->lock);
    int woken = 0;
    while (!renewer->stopping && woken != ETIMEDOUT)
        woken = pthread_cond_timedwait(&renewer->wake, &renewer->lock, &until);
    return !renewer->stopping;
}

/* Renews the lease when a third of its time is over. Interrupted work keeps its lease until it has ended. */
static void *keep(void *argument)
{
    struct lease_renewer *renewer = argument;
    int64_t renewed_ms = clock_boot_ms();
    bool interrupted = false;
    while (pause_for(renewer, LOOK_MS)) {
        int failed = store_refresh(renewer->store, NULL);
        if (!interrupted && store_lease_is_interrupted(renewer->store, renewer->lease)) {
            interrupted = true;
            renewer->on_end(LEASE_INTERRUPTED, renewer->user_data);
        }
        if (!failed && clock_boot_ms() - renewed_ms >= renewer->ttl_ms / 3) {
            renewed_ms = clock_boot_ms();
            failed = store_lease_renew(renewer->store, renewer->lease, renewer->ttl_ms, NULL);
        }
        if (failed == MEMORIES_BUSY) {
            renewer->on_end(LEASE_LOST, renewer->user_data);
            break;
        }
    }
    return NULL;
}

static void clear(struct lease_renewer *renewer)
{
    pthread_cond_destroy(&renewer->wake);
    pthread_mutex_destroy(&renewer->lock);
    free(renewer);
}

struct lease_renewer *lease_renewer_new(struct store *store, const struct lease *lease, int64_t ttl_ms,
                                        lease_end_fn *on_end, void *user_data, memories_error **error)
{
    struct lease_renewer *renewer = calloc(1, sizeof *renewer);
    if (!renewer)
        return error_null(error);
    *renewer = (struct lease_renewer){
        .store = store, .lease = lease, .ttl_ms = ttl_ms, .on_end = on_end, .user_data = user_data
    };
    pthread_mutex_init(&renewer->lock, NULL);
    condition_init(&renewer->wake);
    if (!pthread_create(&renewer->thread, NULL, keep, renewer))
        return renewer;
    clear(renewer);
    return error_null(error);
}

void lease_renewer_free(struct lease_renewer *renewer)
{
    if (!renewer)
        return;
    pthread_mutex_lock(&renewer->lock);
    renewer->stopping = true;
    pthread_cond_signal(&renewer->wake);
    pthread_mutex_unlock(&renewer->lock);
    pthread_join(renewer->thread, NULL);
    clear(renewer);
}
