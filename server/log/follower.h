/*
 * follower.h - the thread that keeps a replica's store up with a log elsewhere, and the waits for it
 *
 * While the notes are first loaded the store has no history. So one that has a history is whole, also after a restart.
 *
 * The store may be the last copy. It is emptied only if somebody has ordered the log to be replaced. If the log is
 * another one without that, or has gone back, the follower is *detached*: it keeps the notes, and refuses writes. If
 * the same log has forgotten what the store has missed, all notes are loaded over those that it has.
 */
#ifndef SERVER_LOG_FOLLOWER_H
#define SERVER_LOG_FOLLOWER_H

#include <pthread.h>

#include "server/client/client.h"
#include "server/log/kind.h"

/* The codes of a 410 that does not detach. */
#define LOG_FORGOTTEN "changes_forgotten"
#define LOG_REPLACED "replaced"

/* The first member of the struct of each log that lies elsewhere. */
struct follower {
    struct log log;
    const char *name; /* of the log: "etcd" */
    struct client *client;
    bool reads_need_touch;
    /* Follows for a while. It is called again at once after 0, and after a pause otherwise. 410: the store can't go on
     * from where it is. Without a history in `reached`, all notes are to be loaded. */
    int (*follow)(struct follower *follower, struct problem *problem);

    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    bool is_stopping;
    struct checkpoint reached; /* the store has all changes up to here; without a history it is not whole */
    int64_t latest;            /* the newest revision that the log has told of */
    bool is_in_touch, is_detached;
    bool keeps_notes;         /* only for its own thread: the next load goes over the store's notes */
    int64_t mark;             /* likewise: the store's, from before that load */
    int64_t failing_since_ms; /* 0: it is not failing */
    struct problem failure;
    unsigned held; /* requests in follower_hold */
};

/* The members up to `follow` are set, but for the client. After a failure there is nothing to stop. */
int follower_start(struct follower *follower, const char *address, const char *headers, struct problem *problem);
void follower_stop(struct follower *follower);

/* For struct log_kind. */
struct log_figures follower_figures(struct log *log);
void follower_interrupt(struct log *log);
bool follower_hold(struct log *log, int64_t began_ms);

/* ---- For `follow` ---- */

struct checkpoint follower_reached(struct follower *follower);
void follower_advance(struct follower *follower, const struct checkpoint *reached);
/* Once the log is known to be the store's own: the 410 that has all notes loaded again, if an earlier release has
 * copied some of them. */
int follower_check_copy(struct follower *follower, struct problem *problem);
/* A load, in which each page is applied with the store's own checkpoint. */
int follower_begin_load(struct follower *follower, struct problem *problem);
int follower_end_load(struct follower *follower, const struct checkpoint *reached, struct problem *problem);
/* The log has answered as it should. */
void follower_is_in_touch(struct follower *follower, int64_t latest);

/* ---- For requests ---- */

/* 503 while it is detached. */
int follower_check_attached(struct follower *follower, struct problem *problem);

/* What a request waits for. The store has to be whole in any case. */
struct goal {
    struct checkpoint checkpoint; /* without a history: of any */
    bool needs_touch;
};

/* 503 with the reason at the deadline, and sooner if the log has been failing for long. */
int follower_await(struct follower *follower, const struct goal *goal, int64_t deadline_ms, struct problem *problem);
/* Pauses before a request asks the log again. Returns false if it should give up, as follower_await would. */
bool follower_pause(struct follower *follower, int64_t deadline_ms);

#endif
