/* by_vector.h - the notes of a view that are nearest to a vector */
#ifndef SERVER_SEARCH_BY_VECTOR_H
#define SERVER_SEARCH_BY_VECTOR_H

#include "server/search/best.h"
#include "server/search/comparison.h"

/* The score is the true cosine, also in an approximate search. */
int rank_by_vector(struct comparison *comparison, struct best *best, struct problem *problem);

#endif
