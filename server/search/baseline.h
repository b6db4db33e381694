/*
 * baseline.h - what is usual among a view's vectors: the direction that they share, and their cosines with a query
 *
 * It is taken from up to a thousand notes, evenly spread over those that have a vector, so all replicas agree.
 */
#ifndef SERVER_SEARCH_BASELINE_H
#define SERVER_SEARCH_BASELINE_H

#include "server/search/comparison.h"

struct baseline {
    double mean, deviation; /* the deviation is positive */
};

/* Takes out of the query what all notes have in common, as BM25 discounts the words that all have. The comparison goes
 * on with that vector, which is written to `centred`; the baseline is that of its cosines. False if memory runs out. */
bool baseline_measure(struct comparison *comparison, float *centred, struct baseline *baseline);

#endif
