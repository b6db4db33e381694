/*
 * private.h - an open index, as its searches and its threads share it
 *
 * The order of taking is: a space's `drafting`, a reader, the index's `lock`. The store's writer takes only the last,
 * which nobody holds while reading or writing notes or files.
 */
#ifndef SERVER_INDEX_PRIVATE_H
#define SERVER_INDEX_PRIVATE_H

#include <pthread.h>
#include <sys/queue.h>

#include "common/base/buffer.h"
#include "server/index/index.h"
#include "server/index/refresh.h"
#include "server/index/snapshot.h"

/* ---- journal.c: the notes of a space that have changed since its snapshot was made ---- */

/* All zero is one that is not kept: it only counts, and the snapshot has to be compared with the store. */
struct journal {
    bool is_kept;
    struct touch *touches;
    size_t count, capacity;
    size_t bytes;              /* about what its notes will take in a segment; its owner adds them up */
    int64_t oldest_generation; /* of its touches, if it has any */
    int64_t since_ms;          /* since 1970: when the first of them came */
};

/* It is no longer kept if it grows too long, or memory runs out. */
void journal_add(struct journal *journal, int64_t number, int64_t generation);
void journal_give_up(struct journal *journal);

/* Whether nothing is known or feared to have changed up to this generation. */
static inline bool journal_is_clean(const struct journal *journal, int64_t generation)
{
    return journal->is_kept && (!journal->count || journal->oldest_generation > generation);
}

/* Moves what has changed up to this generation to the list. False if memory runs out. */
bool journal_take(struct journal *journal, int64_t generation, struct numbers *numbers);

/* ---- The index and its spaces ---- */

#define NEVER INT64_MAX
#define BRIEF_BATCHES_MAX 8 /* more would hold up other spaces, or a stop */

enum duty { DUTY_CATCH_UP, DUTY_BUILD, DUTY_UPKEEP, DUTIES };

/* Its times are monotonic. */
struct space {
    int64_t number;
    pthread_mutex_t drafting; /* is held from copying the snapshot to replacing it, and for `manifest` */
    struct buffer manifest;   /* from the start or an eviction, until it is opened */
    atomic_bool was_reset;    /* the store, and the snapshot does not know yet */

    /* With the index's lock */
    struct snapshot *snapshot; /* NULL until it is needed, and after an eviction */
    int64_t generation;        /* older readers can't use it; NEVER while it lacks changes that the journal has had */
    struct journal journal;
    _Atomic bool is_building;     /* the round that is running may have many notes */
    int64_t last_revision;        /* of the note that has come last */
    int64_t quiet_at_ms;          /* unless another change comes */
    int64_t loading_until_ms;     /* unless another batch comes */
    int64_t disordered_until_ms;  /* unless another note comes that was written before the last one */
    bool is_tended, is_unsettled; /* it is in the threads' list; upkeep has work to do */
    struct space *next_tended;
    int64_t due_ms[DUTIES];
    unsigned visitors; /* that are looking for its snapshot, or making one */
    struct footprint footprint;
    TAILQ_ENTRY(space) by_use;
    bool is_listed; /* there */

    /* Upkeep's own, once there is a snapshot */
    struct snapshot *saved;   /* its files are kept; or NULL */
    int64_t saved_generation; /* of its manifest */
    bool is_saved_whole;
    int64_t save_by_ms, rest_until_ms, scrub_at_ms;
};

/* A thread that does one duty for all spaces. */
struct index_thread {
    struct index *index;
    enum duty duty;
    pthread_t id;
    bool is_started;
    pthread_cond_t called;
    struct space *present; /* that it works on */
};

struct index {
    struct segment_factory factory;
    pthread_mutex_t lock;  /* for all below */
    struct space **spaces; /* by number; NULL where none is needed. One that is tended stays until the end. */
    size_t count, capacity;
    struct space *first_tended;
    TAILQ_HEAD(, space) by_use; /* those that have something to evict; the longest unused first */
    struct footprint footprint; /* of all spaces */
    uint64_t evictions;
    int64_t generation; /* the journals have all changes up to it */
    struct index_thread threads[DUTIES];
    bool is_stopping; /* they begin nothing more */
};

/* ---- index.c ---- */

/* Does nothing for NULL. */
void space_free(struct space *space);

/* ---- cache.c, with the lock ---- */

void cache_note_use(struct index *index, struct space *space);
/* After a change of its snapshot. */
void cache_measure(struct index *index, struct space *space);
/* Evicts the longest unused spaces while all take too much. It may free any that is not tended and has no visitor. */
void cache_trim(struct index *index);

/* ---- threads.c ---- */

/* Returns 0, or an errno. They have to be stopped also after a failure. */
int threads_start(struct index *index);
void threads_stop(struct index *index);
/* With the lock: the duty is done for this space at that time, or earlier. */
void threads_schedule(struct index *index, struct space *space, enum duty duty, int64_t at_ms);

/* ---- space.c ---- */

/* Its snapshot, if that has just what the reader sees; or NULL. */
struct snapshot *space_snapshot_for(struct index *index, struct space *space, const struct reader *reader);
/* For a thread without a reader: indexes what has changed. With a visit, it goes on until it can begin that. */
int space_catch_up(struct index *index, struct space *space, struct visit *visit, struct problem *problem);
/* The same without a visit, if it takes little time; or else it calls for DUTY_BUILD. Returns when to come again. */
int64_t space_catch_up_briefly(struct index *index, struct space *space);
/* Takes `drafting`, but does not wait for a whole build: then it is false, with EBUSY. */
bool space_lock_drafting(const struct index *index, struct space *space);
/* With `drafting`: the draft takes the snapshot's place. It has the same notes, but may lack the last embeddings of
 * those that are `outdated`. */
void space_replace(struct index *index, struct space *space, struct snapshot *draft, const struct numbers *outdated);

/* ---- upkeep.c ---- */

/* Does the most urgent task. Returns when to come again. */
int64_t upkeep_step(struct index *index, struct space *space);

/* ---- saving.c. Those that work are false, with errno, if they have not done all. ---- */

bool saving_is_worthwhile(const struct index *index, const struct snapshot *snapshot);
bool saving_is_needed(const struct index *index, const struct space *space, const struct snapshot *snapshot);
/* Moves what is on the heap to files. */
bool saving_flush(struct index *index, struct space *space);
/* Flushes, names the files in the store, and lets those go that it has named before. */
bool saving_save(struct index *index, struct space *space);
/* When the threads have stopped. */
void saving_save_all(struct index *index);

/* ---- manifest.c: a snapshot as bytes for the store: the names of its files, and which of their slots count ---- */

/* Parts that are not in files are left out. Returns whether it has all. The buffer is empty before. */
bool manifest_write(const struct snapshot *snapshot, struct buffer *manifest);

/* Adds the uint64_t names of its files. A manifest that is damaged, or of another format, has none. */
void manifest_list(const struct buffer *manifest, struct buffer *names);

/* Adds its parts to an empty draft, and removes the files of those that can't be used. Returns whether it has all. */
bool manifest_open(const struct buffer *manifest, int directory, struct snapshot *draft);

#endif
