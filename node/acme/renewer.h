/* renewer.h - the thread that orders and renews one certificate, so that no site waits for another */
#ifndef NODE_ACME_RENEWER_H
#define NODE_ACME_RENEWER_H

#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>

#include "node/acme/certificate_store.h"
#include "node/acme/preflight.h"

/* Settings that last until the last thread is done with them. */
struct snapshot {
    struct arena arena;
    struct acme_settings settings;
    atomic_uint users;
};

/* Drops one user. `snapshot` may be NULL. */
void snapshot_release(struct snapshot *snapshot);

/* What the renewers share with the gateway's loop. A wanted record is changed only by its renewer, which holds the lock
 * for that. Nobody holds the lock while waiting for the network, or while writing a file. */
struct renewer_context {
    pthread_mutex_t lock;
    pthread_cond_t has_news;
    struct snapshot *snapshot; /* the latest; NULL without the member "acme" */
    unsigned advice_count;     /* how often a time for a renewal has come in */
    struct certificate_store store;
    sem_t lego_slots; /* limits how many lego processes run at once */
    atomic_bool is_draining;
    int64_t sender_id; /* see struct peer_report */
};

struct renewer {
    struct renewer_context *context;
    struct record *record;
    pthread_t thread;
    atomic_int cancel;
    struct renewer *next;

    /* Guarded by the context's lock */
    const struct wanted_certificate *wanted; /* of the latest snapshot; NULL if the certificate is no longer in there */
    bool has_asked_peers;
    struct renewal_status {
        int64_t next_try; /* or 0 */
        unsigned failures;
    } status;
    struct name_state {
        struct diagnosis diagnosis;
        /* Only the renewer's thread knows the rest */
        struct preflight check;
        int64_t found_ms;          /* since when the check is doubtful or finds another server */
        bool is_due;               /* the record's own chain lacks the name, or has to be renewed */
        bool is_valid, is_settled; /* what serves it has not ended; is a former one that needs no renewal yet */
        bool is_chosen;            /* for the next order */
    } names[];                     /* as the record's */
};

/* The thread's function. It ends when `wanted` is NULL, and `cancel` makes that quick. */
void *renewer_run(void *renewer);

#endif
