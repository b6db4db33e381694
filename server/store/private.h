/* private.h - an open store, as its readers and its writer share it */
#ifndef SERVER_STORE_PRIVATE_H
#define SERVER_STORE_PRIVATE_H

#include <pthread.h>
#include <stdatomic.h>

#include "server/store/files.h"
#include "server/store/inside.h"

/* ---- checker.c: checks a large store in the background, so that opening it takes no time for each note ----
 *
 * It only raises a suspicion, which lasts over restarts. The next store_open then checks the file before anything else,
 * and deals with damage as for a small store. */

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

/* ---- room.c: the store's room on the disk: keeps the write-ahead log short, and a reserve for deleting on a full
 * disk ----
 *
 * Deleting writes to the log, and emptying the log makes the database grow. So a primary holds a file of zeros, which
 * it gives up bit by bit when the disk is full. Until it has that back, notes may only go to free pages of the
 * database. */

struct room {
    struct database *database; /* the writer's; it has no transaction open in any of these calls */
    struct files *files;
    int64_t reserve_bytes;
    bool needs_reserve, is_growth_barred;
    int wal_pages, wal_pages_max; /* at the maximum the log is copied to the database */
    int wal_pages_to_wait;        /* at this length the writer waits for readers that keep it from that */
    _Atomic bool has_long_reader; /* the checker, for which no write waits; its thread sets this */
};

void room_open(struct room *room, struct database *database, struct files *files, enum store_role role);
/* Comes before the database is closed. */
void room_close(struct room *room);

/* Takes what is missing of the reserve, if the disk has room. */
void room_fill_reserve(struct room *room);
void room_before_transaction(struct room *room, bool adds_notes);
void room_after_commit(struct room *room);
/* After a transaction has found the disk full. Returns whether it has given up some of the reserve. */
bool room_make(struct room *room, bool adds_notes);
/* Tries to leave nothing of deleted notes in the log. Returns whether it has. */
bool room_wipe_log(struct room *room);
/* Whether the database has all that was committed, and the next transaction begins the log again. */
bool room_empty_log(struct room *room);
/* How many bytes have to become free on the disk before the database may grow again. */
int64_t room_shortfall(struct room *room);

/* ---- shrink.c: gives the disk space of deleted notes back ---- */

#define WIPE_DELAY_MS 2000 /* from a deletion to the wiping of the log, and to shrinking */

struct shrinking {
    bool is_cutting, is_reported;
    bool has_turn;          /* a replica has drawn the time of its next rewrite */
    int64_t notes;          /* at the last step */
    int64_t removals;       /* of all time, when the pages were last sampled */
    double misjudged_waste; /* the share of the file that the last rewrite was expected to gain, and has not */
    int64_t unhindered_ms;  /* in a rewrite: when no write has last been waiting */
    int64_t backoff_ms, rest_until_ms;
};

/* For the writer, between transactions. Returns in how many milliseconds to come again; 0: after the next deletion. */
int64_t shrink_step(struct store *store);

/* ---- pages.c: the database file, mapped once for all readers ---- */

struct pages {
    int file;                /* or -1 */
    struct mapping *mapping; /* or NULL */
    atomic_bool has_failed;  /* a page has read as zeros; the mapping is not used again */
};

void pages_map(struct pages *pages, const struct files *files);
/* Only after all connections are closed: closing any descriptor of a file drops the process's locks on it. */
void pages_unmap(struct pages *pages);

/* ---- The store and its readers ---- */

struct reader_slot {
    struct reader reader;       /* its database is opened when it is first lent */
    sqlite3_io_methods methods; /* of its file, see pages.c */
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
    struct shrinking shrinking;
    int64_t shrink_at_ms; /* or 0 */
};

struct store {
    enum store_role role;
    struct files files;
    struct pages pages;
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

/* ---- writer.c: the thread that changes the database. Jobs that wait together share a transaction, and its
 * sync. ---- */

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
