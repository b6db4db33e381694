/*
 * shortlist.h - the best notes by a score that rises with the cosine
 *
 * An estimate gives each note a range in which its score lies. Only the notes whose range reaches the best ones are
 * read from the store, and scored with their floats.
 */
#ifndef SERVER_SEARCH_SHORTLIST_H
#define SERVER_SEARCH_SHORTLIST_H

#include "server/search/best.h"
#include "server/search/comparison.h"

/* A note's score is offset + weight * cosine. */
struct formula {
    double offset, weight; /* the weight is positive, or 0 for a note without a vector */
};

/* An empty one is all zero but for a limit, which is at least that of the search. */
struct shortlist {
    struct best certain; /* by the least score that each can have */
    struct candidate *candidates;
    size_t count, capacity;
    bool failed; /* memory ran out */
};

void shortlist_clear(struct shortlist *shortlist);

/* A note with a lower score is not among the best. */
static inline double shortlist_threshold(const struct shortlist *shortlist)
{
    return best_threshold(&shortlist->certain);
}

void shortlist_offer(struct shortlist *shortlist, const struct sample *sample, struct formula formula);

/* Offers to `best`, with their true scores, all notes that can be among the best. */
int shortlist_check(struct shortlist *shortlist, const struct comparison *comparison, struct best *best,
                    struct problem *problem);

#endif
