/* postings.h - for each term, the notes in which it occurs. A note is known by its slot, see index.h. */
#ifndef SERVER_SEARCH_POSTINGS_H
#define SERVER_SEARCH_POSTINGS_H

#include <stdbool.h>

#include "server/search/dictionary.h"

#define NO_SLOT UINT32_MAX
#define POSTING_MORE_BIT 0x80u

/* All zero is an empty one. */
struct postings {
    struct dictionary terms;
    struct posting_list *lists; /* by the term's number */
    size_t capacity;
    bool is_spelled;
};

void postings_clear(struct postings *postings);

/* Records one occurrence. Slots come in ascending order. False if memory runs out. */
bool postings_add(struct postings *postings, struct key term, uint32_t slot);
/* The same with a byte that tells how it is spelled. Either all occurrences have one, or none. */
bool postings_add_spelled(struct postings *postings, struct key term, uint32_t slot, uint8_t spelling);

/* Moves each note to new_slots[slot], which keeps their order, or drops it for NO_SLOT. False if memory runs out: the
 * postings can only be cleared then. */
bool postings_renumber(struct postings *postings, const uint32_t *new_slots);

struct posting_cursor {
    const uint8_t *at, *end;
    uint32_t slot, occurrences; /* of the present note */
};

/* It stands before the first note of the term with this number. */
struct posting_cursor postings_of(const struct postings *postings, uint32_t term);

static inline bool posting_advance(struct posting_cursor *cursor, bool is_spelled)
{
    if (cursor->at == cursor->end)
        return false;
    uint32_t byte = *cursor->at++;
    cursor->slot += byte & ~POSTING_MORE_BIT;
    for (int shift = 7; byte & POSTING_MORE_BIT; shift += 7) {
        byte = *cursor->at++;
        cursor->slot += (byte & ~POSTING_MORE_BIT) << shift;
    }
    cursor->at += is_spelled;
    for (cursor->occurrences = 1; cursor->at < cursor->end && *cursor->at == 0; cursor->at += 1 + is_spelled)
        cursor->occurrences++;
    return true;
}

/* Whether there is another note. */
static inline bool posting_next(struct posting_cursor *cursor)
{
    return posting_advance(cursor, false);
}

static inline bool posting_next_spelled(struct posting_cursor *cursor)
{
    return posting_advance(cursor, true);
}

/* Quickly passes over some or all of the next notes that have NO_SLOT in this table by slot. */
static inline void posting_skip_spelled(struct posting_cursor *cursor, const uint32_t *table)
{
    const uint8_t *at = cursor->at;
    uint32_t slot = cursor->slot;
    for (; at != cursor->end && *at < POSTING_MORE_BIT && table[slot + *at] == NO_SLOT; at += 2)
        slot += *at;
    cursor->at = at;
    cursor->slot = slot;
}

/* Of one of the present note's occurrences. */
static inline uint8_t posting_spelling(const struct posting_cursor *cursor, uint32_t occurrence)
{
    return *(cursor->at + 1 - 2 * (size_t)(cursor->occurrences - occurrence));
}

#endif
