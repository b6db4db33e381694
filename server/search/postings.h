/* postings.h - for each term, the notes in which it occurs. A note is known by its slot, see index.h. */
#ifndef SERVER_SEARCH_POSTINGS_H
#define SERVER_SEARCH_POSTINGS_H

#include <stdbool.h>

#include "server/search/dictionary.h"

#define NO_SLOT UINT32_MAX

/* All zero is an empty one. */
struct postings {
    struct dictionary terms;
    struct posting_list *lists; /* by the term's number */
    size_t capacity;
};

void postings_clear(struct postings *postings);

/* Records one occurrence. Slots come in ascending order. False if memory runs out. */
bool postings_add(struct postings *postings, struct key term, uint32_t slot);

/* Moves each note to new_slots[slot], which keeps their order, or drops it for NO_SLOT. False if memory runs out: the
 * postings can only be cleared then. */
bool postings_renumber(struct postings *postings, const uint32_t *new_slots);

struct posting_cursor {
    const uint8_t *at, *end;
    uint32_t slot, occurrences; /* of the present note */
};

/* It stands before the first note of the term with this number. */
struct posting_cursor postings_of(const struct postings *postings, uint32_t term);
/* Whether there is another note. */
bool posting_next(struct posting_cursor *cursor);

#endif
