/* by_both.h - the best notes of a view by a text and a vector together */
#ifndef SERVER_SEARCH_BY_BOTH_H
#define SERVER_SEARCH_BY_BOTH_H

#include "server/search/by_vector.h"

/* `text_scores` are those of score_by_text. A note without a vector of the set keeps its text score. */
int rank_by_both(const struct comparison *comparison, const float *text_scores, struct best *best,
                 struct problem *problem);

#endif
