/*
 * inside.h - what the search needs of the store beyond store.h. The tables are in schema.c.
 *
 * Each version of a note has a number: a note that is written gets a higher one than all before it, also when it
 * replaces another, and no number is used twice. So what a number stands for never changes, but numbers have gaps.
 * A generation counts the commits of the store. Unlike the revision it never goes back, not even by store_reset.
 */
#ifndef SERVER_STORE_INSIDE_H
#define SERVER_STORE_INSIDE_H

#include "server/store/database.h"
#include "server/store/store.h"

/* The row of the table `state`. */
struct state {
    struct checkpoint checkpoint;
    char lineage[HISTORY_BYTES]; /* only in the writer's: it follows from the table `history` */
    int64_t generation;
    int64_t last_number; /* no note has a higher one */
    int64_t forgotten;   /* deletions up to this revision may be missing in the table `deletion` */
    int64_t notes, deletions;
    int64_t embeddable; /* notes with a text, and without a vector of their own */
};

/* ---- Reading ---- */

/* A connection within one read transaction. */
struct reader {
    struct database database;
    struct state state; /* that it sees */
    struct store *store;
    bool uses_mapping;
};

/* Waits for a free reader. A thread borrows one at a time, and not for long. The observer has been told of all that the
 * reader sees, and maybe of more. */
int reader_borrow(struct store *store, struct reader **reader, struct problem *problem);
/* Does nothing for NULL. */
void reader_return(struct reader **reader);
#define AUTO_READER __attribute__((cleanup(reader_return)))

/* Until it is returned, the reader takes pages from a mapping, which is faster. Only reader_note notices an I/O error
 * then, also an earlier one. */
void reader_use_mapping(struct reader *reader);

/* The note with this number, with its parts in the arena. 404 if the reader sees none. */
int reader_note(struct reader *reader, int64_t number, bool with_vector, struct arena *arena, struct note *note,
                struct problem *problem);

/* The notes that pass a filter. All zero is an empty one. */
struct selection {
    int64_t space;       /* its number; 0 if it never had a note */
    bool is_whole_space; /* the filter has no other condition; `numbers` is NULL then */
    int64_t *numbers;    /* ascending */
    size_t count;
};

int reader_select(struct reader *reader, const struct filter *filter, struct selection *selection,
                  struct problem *problem);
void selection_clear(struct selection *selection);
#define AUTO_SELECTION __attribute__((cleanup(selection_clear)))

/* ---- Observing ---- */

/* What one change has done. */
struct effect {
    int64_t space;           /* its number */
    int64_t removed, added;  /* the numbers of the note before and after; 0: there is none */
    int64_t embedded;        /* or the number of a note that stays, and gets or loses an embedding */
    const struct note *note; /* the added one, or the new embedding; or NULL */
};

struct commit {
    int64_t generation;
    bool is_reset; /* all notes are gone */
    const struct effect *effects;
    size_t count;
};

/* Is told of each commit, in their order, by one thread, before the change is acknowledged and before any reader that
 * sees it is lent. It borrows the commit, and must not borrow a reader or change the store. */
typedef void commit_observer(const struct commit *commit, void *context);

/* Sets the one observer, or none, between two commits. It has been or will be told of all that readers which are
 * borrowed afterwards don't see. */
void store_observe(struct store *store, commit_observer *observe, void *context);

/* ---- manifests.c: what the index has saved of each space ----
 *
 * A manifest lies in the database, and is committed after the notes that it tells of. So whichever copy of the database
 * has it, after a restore or a power failure, has given these notes the same numbers. */

#define NO_GENERATION ((int64_t)-1)

struct manifest {
    int64_t space;
    int64_t generation; /* at which the space had just these notes; or NO_GENERATION */
    const void *bytes;
    size_t length;
};

/* The store's directory, open for as long as the store is. */
int store_directory(const struct store *store);

/* In one transaction, which is no new generation. One without bytes keeps those that it has. */
int store_save_manifests(struct store *store, const struct manifest *manifests, size_t count, struct problem *problem);

/* Borrows the manifest. False if memory runs out. */
typedef bool manifest_taker(const struct manifest *manifest, void *context);

int reader_manifests(struct reader *reader, manifest_taker *take, void *context, struct problem *problem);

#endif
