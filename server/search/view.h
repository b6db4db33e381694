/*
 * view.h - the notes that one search is about: those that its reader sees and that pass its filter
 *
 * They have the positions 0, 1, 2, … in the order of writing. All scores are computed from the view alone, so they
 * depend neither on other notes nor on what an index has not dropped yet, and all replicas agree.
 */
#ifndef SERVER_SEARCH_VIEW_H
#define SERVER_SEARCH_VIEW_H

#include "server/search/index.h"
#include "server/store/inside.h"

/* How much context counts, from 0 to 1. */
struct cohesion {
    float of_all, of_answers;
};

struct view {
    const struct index *index;
    struct slots slots; /* by position */
    /* Only in a search with a text */
    double mean_terms;
    struct cohesion cohesion[2]; /* by has_clock_time; see context.h */
};

/* The view has to be cleared also after a failure. */
int view_init(struct view *view, const struct index *index, struct reader *reader, const struct filter *filter,
              struct problem *problem);
void view_clear(struct view *view);
#define AUTO_VIEW __attribute__((cleanup(view_clear)))

/* The mean length of its notes' texts; never 0. */
double view_mean_terms(const struct view *view);

static inline bool entry_is_seen(const struct entry *entry, const struct state *state)
{
    return entry->number <= state->last_number && entry->removed > state->generation;
}

static inline const struct entry *view_entry(const struct view *view, size_t position)
{
    return &view->index->entries[view->slots.items[position]];
}

static inline const struct traits *view_traits(const struct view *view, size_t position)
{
    return &view->index->traits[view->slots.items[position]];
}

#endif
