/*
 * by_vector.h - the notes of a view that are nearest to a vector
 *
 * A scan of the codes gives each note a range in which its score lies. Only the notes whose range reaches the best ones
 * are read from the store, and scored with their floats.
 */
#ifndef SERVER_SEARCH_BY_VECTOR_H
#define SERVER_SEARCH_BY_VECTOR_H

#include "server/search/best.h"
#include "server/search/view.h"

struct comparison {
    struct reader *reader;
    const struct view *view;
    const struct vector_set *set;
    const float *vector; /* of the set's length */
};

/* By the cosine. */
int rank_by_vector(const struct comparison *comparison, struct best *best, struct problem *problem);

/* ---- Its steps, for other scores that rise with the cosine ---- */

/* Walks through the notes of the view that are in the set. All zero stands before the first. */
struct walk {
    uint32_t position, next_position;
    size_t row;
};

static inline bool walk_on(const struct comparison *comparison, struct walk *walk)
{
    const struct vector_set *set = comparison->set;
    while (walk->next_position < comparison->view->slots.count) {
        walk->position = walk->next_position++;
        uint32_t slot = comparison->view->slots.items[walk->position];
        walk->row = vector_seek(set, walk->row, slot);
        if (walk->row < set->count && set->rows[walk->row].slot == slot && !set->rows[walk->row].is_dropped)
            return true;
    }
    return false;
}

struct sample {
    uint32_t position;
    struct estimate estimate;
};

typedef void sample_taker(const struct sample *samples, size_t count, void *context);

/* Estimates the cosine of each note of the view that is in the set, in the order of their positions. */
void comparison_scan(const struct comparison *comparison, sample_taker *take, void *context);

/* A note's score is offset + weight * cosine. */
struct formula {
    double offset, weight; /* the weight is not negative */
};

struct shortlist {
    struct best certain; /* by the least score that each can have; it has the limit of the search */
    struct candidate *candidates;
    size_t count, capacity;
    bool failed; /* memory ran out */
};

void shortlist_clear(struct shortlist *shortlist);
#define AUTO_SHORTLIST __attribute__((cleanup(shortlist_clear)))

void shortlist_offer(struct shortlist *shortlist, struct sample sample, struct formula formula);

/* Offers to `best`, with their true scores, all notes that can be among the best. */
int shortlist_check(struct shortlist *shortlist, const struct comparison *comparison, struct best *best,
                    struct problem *problem);

#endif
