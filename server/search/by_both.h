/* by_both.h - the best notes of a view by a text and a vector together */
#ifndef SERVER_SEARCH_BY_BOTH_H
#define SERVER_SEARCH_BY_BOTH_H

#include "server/search/by_text.h"
#include "server/search/by_vector.h"

/* `text` and `best` are those of rank_by_text; the notes in `best` are replaced. A note without a vector to compare
 * keeps its text score. Afterwards the comparison only tells whether it was approximate. */
int rank_by_both(struct comparison *comparison, struct text_ranking *text, struct best *best, struct problem *problem);

/* ---- baseline.c: what is usual among a view's vectors: the direction that they share, and their cosines with a
 * query ----
 *
 * It is taken from up to a thousand notes, evenly spread over those that have a vector, so all replicas agree. */

struct baseline {
    double mean, deviation; /* the deviation is positive */
};

/* Takes out of the query what all notes have in common, as BM25 discounts the words that all have. The comparison goes
 * on with that vector, which is written to `centred`; the baseline is that of its cosines. False if memory runs out. */
bool baseline_measure(struct comparison *comparison, float *centred, struct baseline *baseline);

#endif
