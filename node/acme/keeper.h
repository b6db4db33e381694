/* keeper.h - the thread that looks after one certificate, so that no site waits for another */
#ifndef NODE_ACME_KEEPER_H
#define NODE_ACME_KEEPER_H

#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>

#include "node/acme/shelf.h"

/* Settings that last until the last thread is done with them. */
struct snapshot {
    struct arena arena;
    struct acme_settings settings;
    atomic_uint users;
};

/* It may be NULL. */
void snapshot_release(struct snapshot *snapshot);

/* What the keepers share with the gateway. A wanted record is changed only by its keeper, which holds the lock for
 * that. Nobody holds it while waiting for the network, or while writing a file. */
struct commons {
    pthread_mutex_t lock;
    pthread_cond_t has_news;
    struct snapshot *snapshot; /* the latest; NULL without the member "acme" */
    struct shelf shelf;
    sem_t free_clients; /* limits how many of lego run at once */
    atomic_bool is_draining;
    int64_t self; /* see struct offer */
};

struct keeper {
    struct commons *commons;
    struct record *record;
    pthread_t thread;
    atomic_int cancel;
    struct keeper *next;

    /* With the lock */
    const struct wanted_certificate *wanted; /* of the latest snapshot; NULL if that does not want it */
    bool has_asked_peers;
    struct outlook {
        int64_t next_try; /* or 0 */
        unsigned failures;
        struct trouble trouble;
    } outlook;
};

/* The thread's function. It ends when `wanted` is NULL, and `cancel` makes that quick. */
void *keeper_run(void *keeper);

#endif
