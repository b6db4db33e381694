/* by_text.h - how well each note of a view matches a text */
#ifndef SERVER_SEARCH_BY_TEXT_H
#define SERVER_SEARCH_BY_TEXT_H

#include "server/search/view.h"

/* The scores by position, which the caller frees: 1 for the best note, 0 for those that have no word, tag or date of
 * the text. NULL if no note has one. A word that the text repeats is looked at once. */
int score_by_text(const struct view *view, struct splitter *splitter, const char *text, float **scores,
                  struct problem *problem);

#endif
