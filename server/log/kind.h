/* kind.h - what each kind of log provides, for the functions of log.h */
#ifndef SERVER_LOG_KIND_H
#define SERVER_LOG_KIND_H

#include "server/log/log.h"

/* How long a read waits for the log and the store, in all. */
#define CATCH_UP_TIMEOUT_MS 5000

struct log_kind {
    int (*change)(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem);
    int (*catch_up)(struct log *log, int64_t revision, struct problem *problem);
    struct log_figures (*figures)(struct log *log);
    void (*interrupt)(struct log *log);
    void (*close)(struct log *log);
    /* Pauses before a request that began then is tried again; false if it has to fail. NULL if the log is never away.
     */
    bool (*hold)(struct log *log, int64_t began_ms);
    /* NULL where the turn never moves */
    int (*take_turn)(struct log *log, bool *is_mine, struct problem *problem);
    void (*end_turn)(struct log *log);
    /* NULL and 0 where the log has no such limits */
    bool (*room)(struct log *log, const char *directory, struct log_room *room);
    size_t bulk_bytes;
};

/* The first member of each kind's own struct. */
struct log {
    const struct log_kind *kind;
    struct store *store;
    bool is_own; /* the store is the log */
    int64_t hold_ms;
};

/* 503: the store has not got to the revision that a read needs. */
int log_is_behind(int64_t needed, int64_t reached, struct problem *problem);

/* 504, for the reason that is in the problem. */
int log_outcome_is_unknown(struct problem *problem);

#endif
