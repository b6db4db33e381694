/* journal.h - the notes of a space that have changed since its snapshot was made */
#ifndef SERVER_INDEX_JOURNAL_H
#define SERVER_INDEX_JOURNAL_H

#include "server/index/refresh.h"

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

#endif
