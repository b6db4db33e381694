/*
 * index.h - the terms and vectors of one space's notes, in memory
 *
 * Each version of a note gets the next slot, so slots are in the order of writing. A version that is replaced or
 * deleted keeps its slot for the readers that still see it, until the index is compacted.
 */
#ifndef SERVER_SEARCH_INDEX_H
#define SERVER_SEARCH_INDEX_H

#include "server/notes/note.h"
#include "server/search/vectors.h"
#include "server/search/words.h"

#define NOT_REMOVED INT64_MAX
#define NO_TIME INT32_MIN

struct entry {
    int64_t number;  /* in the store; they ascend with the slots */
    int64_t removed; /* the store's first generation without it, or NOT_REMOVED */
    uint32_t terms;  /* the length of its text */
    int32_t minute;  /* since 1970, in which its time begins; or NO_TIME */
};

/* All zero is an empty one. */
struct index {
    struct entry *entries; /* by slot */
    size_t count, capacity;
    size_t removals; /* since the last compaction */
    struct postings postings;
    struct vectors vectors;
};

void index_clear(struct index *index);

/* Takes the note's text, time and vector. False if memory runs out: the index can only be cleared then. */
bool index_add(struct index *index, const struct splitter *splitter, int64_t number, const struct note *note);
void index_remove(struct index *index, int64_t number, int64_t generation);

/* The first slot from `begin` on whose number is not lower than this one; or the count. */
size_t index_seek(const struct index *index, size_t begin, int64_t number);

/* Whether so much was removed that a compaction costs only a constant for each removal. */
bool index_is_wasteful(const struct index *index);
/* Drops all that was removed. False as for index_add. */
bool index_compact(struct index *index);

#endif
