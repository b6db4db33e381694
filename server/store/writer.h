/* writer.h - the thread that changes the database. Jobs that wait together share a transaction, and its sync. */
#ifndef SERVER_STORE_WRITER_H
#define SERVER_STORE_WRITER_H

#include "server/store/private.h"

struct transaction {
    struct database *database;
    struct state state;
    struct effect *effects; /* with room for the changes of all its jobs */
    size_t effect_count;
    bool is_changed, is_reset, has_own_history;
};

struct job {
    /* Returns 0, or a status for which it refuses before it has written anything. It may be run again, if the
     * transaction fails. */
    int (*run)(struct transaction *transaction, const struct job *job);
    void *context;
    struct change *changes; /* NULL if the context has them; they add notes then */
    size_t count;
    bool stands_alone; /* it has a transaction of its own */
    struct problem *problem;
    /* The writer's */
    struct job *next;
    int status;
    bool is_done;
};

/* Returns 0, or an errno. */
int writer_start(struct store *store);
void writer_stop(struct store *store);

/* Returns when the job is committed, or has failed. */
int writer_submit(struct store *store, struct job *job);

#endif
