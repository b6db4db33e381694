/* by_both.h - the best notes of a view by a text and a vector together */
#ifndef SERVER_SEARCH_BY_BOTH_H
#define SERVER_SEARCH_BY_BOTH_H

#include "server/search/by_text.h"
#include "server/search/by_vector.h"

/* `text` and `best` are those of rank_by_text; the notes in `best` are replaced. A note without a vector to compare
 * keeps its text score. Afterwards the comparison only tells whether it was approximate. */
int rank_by_both(struct comparison *comparison, struct text_ranking *text, struct best *best, struct problem *problem);

#endif
