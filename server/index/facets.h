/* facets.h - what filters ask about: the tags, times and places of one space's notes */
#ifndef SERVER_INDEX_FACETS_H
#define SERVER_INDEX_FACETS_H

#include "server/notes/filter.h"
#include "server/search/postings.h"

struct interval {
    int64_t begins_us, ends_us;
};

/* All zero is an empty one. */
struct facets {
    struct postings tags;
    /* By slot */
    struct interval *periods;
    struct zones *zones;       /* of the periods; few searches need them */
    struct interval *writings; /* from the first to the last; 0: unknown */
    struct bounds *bounds;
    size_t count, periods_capacity, zones_capacity, writings_capacity, bounds_capacity;
    int offset_minutes; /* no zone is further from UTC */
};

void facets_clear(struct facets *facets);

/* Takes the note for the next slot. False if memory runs out: the facets can only be cleared then. */
bool facets_add(struct facets *facets, const struct note *note);

/* As postings_renumber. */
bool facets_renumber(struct facets *facets, const uint32_t *new_slots);

/* That of a note without a time begins behind its end. */
static inline struct period facets_period(const struct facets *facets, uint32_t slot)
{
    return (struct period){ facets->periods[slot].begins_us, facets->periods[slot].ends_us, facets->zones[slot] };
}

/* Ascending. */
struct slots {
    uint32_t *items;
    size_t count;
};

/* Each keeps the slots whose notes pass. The first gives false if memory runs out. */
bool facets_keep_tag(const struct facets *facets, const struct tag *tag, struct slots *slots);
void facets_keep_period(const struct facets *facets, const struct period *period, struct slots *slots);
void facets_keep_written(const struct facets *facets, const struct filter *filter, struct slots *slots);
/* Keeps those that may pass: only a place's bounds are here. */
void facets_keep_near(const struct facets *facets, const struct box *box, struct slots *slots);

/* Whether the bounds alone show that the place meets the box. */
bool facets_is_within(const struct facets *facets, const struct box *box, uint32_t slot);

#endif
