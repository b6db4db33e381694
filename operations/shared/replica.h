/*
 * replica.h - keeps the store of a shared deployment in step with its log
 *
 * A transaction counts when it has become the log's next entry. The lease is a part of the rows, so taking it is such
 * an entry too, and the former holder's next entry is refused. replica.c reads a log, and writer.c writes it.
 *
 * The stores belong to the state. Any thread may use a store under its lease; everything else is for the context's.
 */
#ifndef OPERATIONS_SHARED_REPLICA_H
#define OPERATIONS_SHARED_REPLICA_H

#include "core/store/replica.h"
#include "operations/shared/state.h"

/* The first byte of each payload. A new table or column needs a new one. */
#define REPLICA_FORMAT 1

/* store_replica gives that of a store. Times are those of clock_boot_ms. */
struct replica {
    struct replica *next;
    struct state *state;
    struct store *store;
    struct log log;
    _Atomic int64_t clock_offset_ms; /* to the clock of the place */
    atomic_int arriving;             /* threads that wait to begin a transaction */
    bool may_have_unused_files;      /* a configuration with bundles was replaced */

    /* Protected by rows_lock. */
    pthread_cond_t arrived;
    struct log_position position; /* of the confirmed rows */
    bool is_new;                  /* its first transaction will begin the log */
    bool has_ended;
    bool has_sound_lock;     /* the place has passed the test of operations/log/lock.c, in the last read or since */
    memories_error *trouble; /* why the rows are those of the cache; NULL: the log could be used */
    uint64_t told_call;      /* 1 + context->calls at the last warning of that; 0 since the log could be used */
    enum log_end ending;     /* what it means when the record is removed */
    int64_t asked_ms;        /* when the last request began that has shown the log's head */
    uint64_t refreshes;      /* of the state, at that time */
    int64_t compacted_ms;
    unsigned overtaken; /* how many transactions in a row were */
    bool writes_notes;  /* see shared_mark_notes */
    int64_t polled_ms;  /* when idle_is_at_head was asked for the present transaction, if that is a note; or 0 */
    bool is_holder;
    int lock; /* a holder's state_lock, or -1 */
    int64_t fence;
    _Atomic int64_t trusted_until_ms; /* 0 without the lease; may be read without the lock */
    memories_error *loss;             /* why the holder may not write any more */

    /* See draft.c. */
    uint64_t offline_call;    /* context->calls of the last call that gave the log up */
    bool holds_draft;         /* the lease is one of the draft */
    struct buffer draft;      /* the file that the rows show; empty if they show none */
    struct buffer draft_base; /* during a transaction: the image that the draft begins with */
};

/* The replica of a log in the catalog, as this context or the cache has it. Sends no request. */
struct replica *replica_of(struct state *state, const struct log *log, memories_error **error);
/* An empty one. Its first transaction has to add the record; MEMORIES_CONFLICT if the id or the name is in use. */
struct replica *replica_new(struct state *state, const char *id, const char *name, memories_error **error);
/* Closes those that the catalog does not have any more; or all. */
void replicas_prune(struct state *state);
void replicas_close(struct state *state);

/* Brings them up to date together, after a state_refresh. problems: an error for each that can't use its log. */
int replicas_read(struct state *state, struct replica *const *replicas, size_t count, memories_error **problems,
                  memories_error **error);
/* Whether it has seen the head of its log within STATE_FRESH_MS. */
bool replica_is_fresh(const struct replica *replica);
/* For a replica that can't use its log. If the cache serves, it warns and returns 0; otherwise the error is a copy of
 * `problem`. */
int replica_fall_back(struct replica *replica, const memories_error *problem, memories_error **error);
/* Whether its transactions go to a draft (draft.c). */
bool replica_is_offline(const struct replica *replica);

/* *rows: the payload of an entry without the byte of its format, which has to be known. */
int replica_rows_of(const struct replica *replica, const struct log_entry *entry, struct log_payload *rows,
                    memories_error **error);

/* The number of the last confirmed entry: `at` for operations/log/files.c. */
int64_t replica_number(struct replica *replica);
/* Writes a snapshot. The lease has to be this replica's or nobody's. */
int replica_compact(struct replica *replica, memories_error **error);
/* Makes the rows, with the changes of a draft, the content of the log, whatever that has. fence: the highest there. */
int replica_replace_log(struct replica *replica, int64_t fence, memories_error **error);
/* store_deployment_delete for a deployment that goes on in a store of its own. */
int replica_move_out(struct replica *replica, int64_t fence, memories_error **error);

/* ---- Between the files of this folder, with rows_lock ---- */

extern const struct replica_ops writer_ops;

/* Applies the entries of a read that has no error, and brings the cache up to date. */
int replica_apply(struct replica *replica, const struct log_read *read, memories_error **error);
/* Reads what is new in the log; replica_look also in the catalog, which may have a new key.
 * will_write: it tests the lock on the way. */
int replica_catch_up(struct replica *replica, struct place_limits limits, memories_error **error);
int replica_look(struct replica *replica, bool will_write, memories_error **error);
/* The next use has to read the log. */
void replica_outdate(struct replica *replica);
void replica_note_trouble(struct replica *replica, const memories_error *problem);
/* Warns why the rows are those of the cache, and how old they are; once in a call. */
void replica_tell_trouble(struct replica *replica);
/* Sends the pending changes without the lease. May return COMMIT_OVERTAKEN. */
int replica_send(struct replica *replica, memories_error **error);

/* ---- draft.c: what this machine has recorded of a shared deployment while its log could not be used ----
 *
 * A call with MEMORIES_FROM_CACHE commits its transactions to a file in place of the log. That draft has the rows that
 * it began with, and all changes since. A replica that shows a draft has these changes pending. The lease is among
 * them, so it keeps the processes of this machine apart, and no others.
 *
 * The first call that reads the log again sends the draft as one entry, unless that would undo the work of others.
 * All functions need rows_lock. */

bool draft_exists(const struct replica *replica);
/* Makes the rows those of the draft as it is on disk now. Without one, as draft_hide. */
void draft_show(struct replica *replica);
/* Makes the rows the latest that this machine has seen of the log, with nothing pending. */
void draft_hide(struct replica *replica);

/* Before and after a transaction. COMMIT_OVERTAKEN: another process has changed the draft meanwhile. */
int draft_begin(struct replica *replica, memories_error **error);
int draft_commit(struct replica *replica, memories_error **error);

/* For a replica that has just read its log. Without a draft it does nothing.
 * MEMORIES_BUSY: somebody has the lease of the log or of the draft. MEMORIES_CONFLICT: both have changed it. */
int draft_send(struct replica *replica, memories_error **error);

/* ---- idle.c: lets a process that looks after deployments for months (operations/context/care_lock.h) follow them
 * cheaply ----
 *
 * Clouds bill each request, and a listing as a dozen reads. So the contexts of such a process share what any of them
 * has seen, and ask by GET whether that still holds. Anything else leads to an ordinary read: an error, more than one
 * new entry, or the work of a command on this machine. A call that changes something always reads in that way. */

/* After an ordinary read. In other processes these do nothing. */
void idle_saw_catalog(const struct state *state, bool is_read);
void idle_saw_log(const struct replica *replica, bool is_read);

/* Whether the present call can do without one, for the log with this id or name; NULL: for all. The replicas then count
 * as up to date. */
bool idle_is_current(struct state *state, const char *wanted);

/* Whether the replica has the head of its log at this moment, and nobody is at work on it. Needs rows_lock. */
bool idle_is_at_head(struct replica *replica);
/* After it has added an entry to that. */
void idle_wrote(const struct replica *replica);

#endif
