/*
 * index.h - the terms, vectors and facets of one space's notes, in memory
 *
 * Each version of a note gets the next slot, so slots are in the order of writing: by revision and position, which
 * are the same on all replicas. A version that is replaced or deleted keeps its slot for the readers that still see it,
 * until the index is compacted.
 */
#ifndef SERVER_SEARCH_INDEX_H
#define SERVER_SEARCH_INDEX_H

#include "server/search/facets.h"
#include "server/search/vectors.h"
#include "server/words/dates.h"
#include "server/words/terms.h"

#define NOT_REMOVED INT64_MAX
#define NO_TIME INT32_MIN

struct entry {
    int64_t number;          /* in the store */
    int64_t removed;         /* the store's first generation without it, or NOT_REMOVED */
    uint64_t stop_words;     /* the `stop_bit` of all its terms */
    uint32_t terms : 30;     /* the length of its text */
    bool is_question : 1;    /* its last sentence is one */
    bool has_clock_time : 1; /* not only a day, or no time at all */
    int32_t minute;          /* since 1970, in which its time begins; or NO_TIME */
};

#define KEYWORD_BITS 128

/* What ranking needs less often than an entry. */
struct traits {
    uint64_t keywords[KEYWORD_BITS / 64]; /* a Bloom filter of its first ones */
    struct day_range days;                /* of its time as it is written, or else of its first writing */
};

/* For x86-64's baseline, __builtin_popcountll is a call. */
static inline int count_bits(uint64_t bits)
{
    bits -= bits >> 1 & 0x5555555555555555;
    bits = (bits & 0x3333333333333333) + (bits >> 2 & 0x3333333333333333);
    return (int)(((bits + (bits >> 4)) & 0x0F0F0F0F0F0F0F0F) * 0x0101010101010101 >> 56);
}

/* All zero is an empty one. */
struct index {
    struct entry *entries;  /* by slot */
    struct traits *traits;  /* by slot */
    uint32_t *by_number;    /* the slots, by ascending number */
    uint32_t *fingerprints; /* by slot: note_fingerprint */
    size_t count, entries_capacity, traits_capacity, by_number_capacity, fingerprints_capacity;
    uint64_t terms;        /* of all entries */
    int64_t last_revision; /* of the last note that was added */
    uint32_t last_position;
    size_t removals, dropped_vectors;    /* since the last compaction */
    struct postings postings, tag_words; /* the stems of texts, and of tags' values */
    struct vectors vectors;
    struct facets facets;
};

void index_clear(struct index *index);

/* Whether this note was written after all that were added. */
bool index_is_before(const struct index *index, const struct note *note);
/* Adds such a note. False if memory runs out: the index can only be cleared then. */
bool index_add(struct index *index, struct splitter *splitter, int64_t number, const struct note *note);
/* Has to follow additions whose numbers have not ascended. */
void index_sort_numbers(struct index *index);
void index_remove(struct index *index, int64_t number, int64_t generation);

/* These two change a note in its slot, for all readers. The first is for one without a vector, and fails as index_add.
 */
bool index_add_vector(struct index *index, int64_t number, const struct note *embedding);
void index_drop_vector(struct index *index, int64_t number);

/* The slot of the note with this number, or NO_SLOT. */
uint32_t index_find(const struct index *index, int64_t number);

/* Whether so much was removed that a compaction costs only a constant for each removal. */
bool index_is_wasteful(const struct index *index);
/* Drops all that was removed. False as for index_add. */
bool index_compact(struct index *index);

#endif
