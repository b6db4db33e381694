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

struct view {
    const struct index *index;
    struct slots slots; /* by position */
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

/* ---- Context: notes that were written in a row often belong together, as a question and its answer do ---- */

#define CONTEXT_NOTES 2 /* on each side */
#define CONTEXT_MINUTES 60

/* What the note at `from` means for the one at `to`, from 0 to 1. They are at most CONTEXT_NOTES apart. */
static inline float view_context(const struct view *view, size_t from, size_t to)
{
    static const float shares[2 * CONTEXT_NOTES + 1] = { 0.3f, 0.5f, 0, 0.7f, 0.5f }; /* more for what follows */
    int64_t minutes = (int64_t)view_entry(view, from)->minute - view_entry(view, to)->minute;
    return minutes >= -CONTEXT_MINUTES && minutes <= CONTEXT_MINUTES ? shares[to + CONTEXT_NOTES - from] : 0;
}

static inline size_t context_begin(size_t position)
{
    return position > CONTEXT_NOTES ? position - CONTEXT_NOTES : 0;
}

static inline size_t context_end(const struct view *view, size_t position)
{
    return position + CONTEXT_NOTES < view->slots.count ? position + CONTEXT_NOTES + 1 : view->slots.count;
}

#endif
