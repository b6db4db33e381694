/*
 * jobs.h - runs visits, each in a thread of its own
 *
 * Most visits take milliseconds, and follow each other with one context. Only when one takes longer does the next begin
 * beside it: so a slow deployment holds nobody up, and many quick ones need little memory. One thread calls all these
 * functions.
 */
#ifndef AGENT_SCHEDULE_JOBS_H
#define AGENT_SCHEDULE_JOBS_H

#include <pthread.h>

#include "agent/base/settings.h"
#include "agent/schedule/lanes.h"

/* The visits of one lane to one deployment. */
struct job {
    enum lane lane;
    const char *id;
    struct lane_memory memory; /* the thread's, while it runs */
    size_t deployment_count;   /* in all, when it began */
    bool is_running;
    int64_t began_ms;         /* clock_monotonic_ms() of the last visit */
    int64_t pause_ms;         /* that the last visit has asked for, by the agent's clock */
    _Atomic int64_t stuck_ms; /* see struct visit */

    struct jobs *jobs;
    struct job *next; /* of those that run */
    pthread_t thread;
    memories_context *context;
    size_t slot; /* of that context in the pool, or of the last one */
    json_object *record;
    const char *why_ending;
    atomic_bool is_ending;
    atomic_bool has_ended;
};

/* wake_fd: an eventfd that is written to when a visit has ended. */
struct jobs *jobs_new(const struct settings *settings, int wake_fd);
/* Cancels the visits that run, and waits for them. false: some hang on a disk of backups, and nothing may be freed. */
bool jobs_end(struct jobs *jobs);
void jobs_free(struct jobs *jobs);

/* Each lane has its own limit, so visits that hang in one take nothing from the others. */
bool jobs_have_room(const struct jobs *jobs, enum lane lane);
/* For how many milliseconds no further visit should begin, unless one ends. */
int64_t jobs_busy_ms(const struct jobs *jobs);
/* record: its entry of memories_records, which is copied. false: the log says why it can't begin. */
bool jobs_begin(struct jobs *jobs, struct job *job, json_object *record);
/* Asks its visit to end, if one runs. why: a text that stays. */
void job_call_off(struct job *job, const char *why);
/* Takes back the jobs whose visits have ended, and puts what they have seen on the board. */
void jobs_collect(struct jobs *jobs);

/* ---- pool.c: the contexts that visits take turns with ----
 *
 * A context keeps its connections open, and the TLS handshakes with a cluster's members cost more than the rest of
 * a visit. So a visit gets the context of the one before it, also after a slow visit has brought a second into use.
 * One thread calls all these functions. */

/* Visits return only to the first slots. The others fall idle after a rush, and give their memory back. */
#define POOL_STICKY_SLOTS 3
#define POOL_SLOTS 192

/* All zero is an empty one. */
struct pool {
    struct pool_slot {
        memories_context *context; /* or NULL */
        bool is_taken;
        int64_t idle_since_ms;
    } slots[POOL_SLOTS];
};

/* *slot: the one that the caller had last, or 0; it becomes the one that is taken. At least one has to be free. */
memories_context *pool_take(struct pool *pool, const struct settings *settings, size_t *slot, memories_error **error);
void pool_give_back(struct pool *pool, size_t slot, int64_t now_ms);
/* Frees the contexts that have been idle since before this time. Returns how many. */
size_t pool_trim(struct pool *pool, int64_t before_ms);

#endif
