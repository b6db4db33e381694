/*
 * checker.h - checks a large store in the background, so that opening it takes no time for each note
 *
 * It only raises a suspicion, which lasts over restarts. The next store_open then checks the file before anything else,
 * and deals with damage as for a small store.
 */
#ifndef SERVER_STORE_CHECKER_H
#define SERVER_STORE_CHECKER_H

#include <pthread.h>

#include "server/store/inside.h"

struct checker {
    pthread_t thread;
    bool is_started;
    _Atomic bool is_pending, suspects_damage;

    /* With the store's lock: */
    sqlite3 *reading; /* the connection that it is using, or NULL */
    bool must_stop, is_interrupted;
    pthread_cond_t changed;
};

/* Returns 0 or an errno. */
int checker_start(struct store *store);
/* Breaks off a check that is running, so that the log can be emptied. It begins again later. */
void checker_postpone(struct store *store);
/* Breaks it off for good. Does nothing if none was started. */
void checker_stop(struct store *store);

#endif
