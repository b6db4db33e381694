/* facets.h - what filters ask about: the tags, times and places of one space's notes */
#ifndef SERVER_SEARCH_FACETS_H
#define SERVER_SEARCH_FACETS_H

#include "server/notes/filter.h"
#include "server/search/postings.h"

/* All zero is an empty one. */
struct facets {
    struct postings tags;
    struct period *periods; /* by slot */
    struct bounds *bounds;  /* by slot */
    size_t count, periods_capacity, bounds_capacity;
};

void facets_clear(struct facets *facets);

/* Takes the note for the next slot. False if memory runs out: the facets can only be cleared then. */
bool facets_add(struct facets *facets, const struct note *note);

/* As postings_renumber. */
bool facets_renumber(struct facets *facets, const uint32_t *new_slots);

/* Ascending. */
struct slots {
    uint32_t *items;
    size_t count;
};

/* Each keeps the slots whose notes pass. The first gives false if memory runs out. */
bool facets_keep_tag(const struct facets *facets, const struct tag *tag, struct slots *slots);
void facets_keep_period(const struct facets *facets, const struct period *period, struct slots *slots);
/* Keeps those that may pass: only a place's bounds are here. */
void facets_keep_near(const struct facets *facets, const struct box *box, struct slots *slots);

/* Whether the bounds alone show that the place meets the box. */
bool facets_is_within(const struct facets *facets, const struct box *box, uint32_t slot);

#endif
