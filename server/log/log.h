/*
 * log.h - the log of changes, which decides their order. Each server reads from its own store, which follows the log.
 *
 * All functions may be called by many threads at once.
 */
#ifndef SERVER_LOG_LOG_H
#define SERVER_LOG_LOG_H

#include "server/store/store.h"

#define CHANGES_MAX 100 /* in one transaction */

struct log;

/* The store, a primary, is the log itself. */
int log_open_own(struct store *store, struct log **log, struct problem *problem);
/* Another server has the log. The store is a replica, and a moment behind. `address` is HOST:PORT, or the path of a
 * socket; it is reached by plain HTTP. */
int log_open_primary(struct store *store, const char *address, const char *token, struct log **log,
                     struct problem *problem);
/* etcd has the log. The store is a replica, and reads are linearizable. `node` names this server among those of the
 * cluster; or NULL. */
int log_open_etcd(struct store *store, const char *address, int64_t quota_bytes, const char *node, struct log **log,
                  struct problem *problem);
/* Before the first request: changes and reads wait this long for a log that is away, in place of a few seconds. */
void log_hold_requests(struct log *log, int64_t hold_ms);
/* Ends all waits, the store's too, and those to come: the server is stopping. Each takes NULL. */
void log_interrupt(struct log *log);
void log_close(struct log *log);

/* As store_change. 503 if the log can't be reached and nothing has changed, 504 if that is unknown. Embeddings come
 * in transactions of their own, and get no `existed`. */
int log_change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem);

/* As log_change for each of them in turn, up to the first that fails. `done` tells how many were made. The lists are
 * as store_change_all wants them. */
int log_change_each(struct log *log, const struct change_list *lists, size_t count, size_t *done, int64_t *revision,
                    struct problem *problem);

/* The size to which each of a long series of transactions should keep; at most `most_bytes`. */
size_t log_bulk_bytes(const struct log *log, size_t most_bytes);

/* In place of a revision: all that any server has acknowledged by now. Only a primary's replica has to ask for that. */
#define REVISION_LATEST ((int64_t)-1)

/* Comes before each read: waits until the store is as new as this log promises, and has at least this revision. 503 if
 * it does not get there in time. */
int log_catch_up(struct log *log, int64_t revision, struct problem *problem);

/* ---- One server at a time makes the embeddings: a primary, or one of those on etcd ---- */

#define TURN_S 30

/* Whether it is this server's turn, for the next TURN_S at least. 507 if the log has no room for embeddings. */
int log_take_turn(struct log *log, bool *is_mine, struct problem *problem);
/* Lets another server have it at once. */
void log_end_turn(struct log *log);

/* ---- Figures ---- */

struct log_figures {
    int64_t lag;      /* revisions that the store is known to be behind */
    bool is_in_touch; /* the log has answered lately */
    char why[400];    /* it is not in touch */
    bool is_detached; /* the log is not the one that the store has followed, so the store keeps what it has */
    bool can_read;    /* a read would be answered now */
};

struct log_figures log_figures(struct log *log);

/* Estimates, for notes like the present ones. */
struct log_room {
    int64_t note_bytes;  /* what one takes in the log */
    int64_t quota_notes; /* how many more its quota takes */
    int64_t disk_notes;  /* and the disk, which the log is taken to share with the store */
};

/* False if the log has no quota, or is not in touch. `directory` is on the store's disk. It does not wait. */
bool log_room(struct log *log, const char *directory, struct log_room *room);

#endif
