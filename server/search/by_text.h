/*
 * by_text.h - how well the notes of a view match a text
 *
 * A hit is a note that has a word, tag or date of the text. The best one has the score 1; a note that is no hit has 0.
 */
#ifndef SERVER_SEARCH_BY_TEXT_H
#define SERVER_SEARCH_BY_TEXT_H

#include "server/search/best.h"
#include "server/search/view.h"
#include "server/words/terms.h"

/* Answers for any note of the view, which it borrows. */
struct text_ranking;

/* Fills `best`, which is empty, with the best hits. The ranking is NULL if there is none. */
int rank_by_text(const struct view *view, struct splitter *splitter, const char *text, struct best *best,
                 struct text_ranking **ranking, struct problem *problem);
/* Does nothing for NULL. */
void text_ranking_free(struct text_ranking *ranking);

bool text_is_hit(const struct text_ranking *ranking, uint32_t position);
/* At least the note's score, and seldom much more; at most 1, and 0 unless it is a hit. It is only looked up. */
float text_bound(const struct text_ranking *ranking, uint32_t position);
/* The first hit from `position` on whose score may be `floor` or more; or else the view's count. */
uint32_t text_next_above(const struct text_ranking *ranking, uint32_t position, float floor);
/* The scores of the notes at these positions, which ascend. */
void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores);

#endif
