/* by_vector.h - the notes of a view that are nearest to a vector */
#ifndef SERVER_SEARCH_BY_VECTOR_H
#define SERVER_SEARCH_BY_VECTOR_H

#include "server/search/best.h"
#include "server/search/comparison.h"

/* The score is the true cosine, also in an approximate search. */
int rank_by_vector(struct comparison *comparison, struct best *best, struct problem *problem);

/* ---- probe.c: chooses the notes that are compared with a query: all, or those of the nearest clusters ---- */

/* How many notes a collector has to keep for so many hits. Clusters are calibrated for the tenth. */
static inline size_t probe_limit(const struct comparison *comparison, size_t limit)
{
    return comparison->may_approximate && limit < 10 ? 10 : limit;
}

/* Offers no note twice, and each one unless it sets `is_approximate`. */
int probe_view(struct comparison *comparison, struct collector *collector, struct problem *problem);

#endif
