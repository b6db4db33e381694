/* private.h - an open store, as its readers and its writer share it */
#ifndef SERVER_STORE_PRIVATE_H
#define SERVER_STORE_PRIVATE_H

#include <pthread.h>

#include "server/store/checker.h"
#include "server/store/room.h"

struct reader_slot {
    struct reader reader; /* its database is opened when it is first lent */
    bool is_lent;
};

/* The one thread that changes the database, and what only it uses. */
struct writer {
    pthread_t thread;
    struct database database;
    struct room room;
    bool has_own_history; /* a primary has begun one since its start */
    int64_t deletions_kept;
    int64_t wipe_at_ms; /* when to rid the log of deleted notes; 0: it has none */
};

struct store {
    enum store_role role;
    struct files files;
    struct writer writer;
    struct checker checker;
    _Atomic bool refuses_reads_while_loading, is_forked;
    _Atomic bool lacks_supplements;
    int64_t stamped_revision;

    pthread_mutex_t lock;     /* for all below */
    struct state state;       /* as of the last commit that the observer has been told of; only the writer changes it */
    bool is_committing;       /* the database may be ahead of `state` */
    int64_t writing_since_ms; /* when the writer took its present work; 0: it waits for some */
    bool is_interrupted, is_closing;
    pthread_cond_t committed;
    commit_observer *observe;
    void *observer;

    struct job *first_job, *last_job; /* that wait for the writer */
    pthread_cond_t job_added, job_done;

    struct reader_slot readers[READERS_MAX];
    pthread_cond_t reader_returned;
};

#endif
