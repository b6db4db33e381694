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
/* The scores of the notes at these positions, which ascend. */
void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores);

/* Through the hits whose score may be `floor` or more, by ascending position. */
struct text_walk {
    const struct text_bounds *bounds;
    const struct text_kernel *kernel;
    int level;                      /* the least; it may be raised on the way */
    uint32_t next_block, next_word; /* behind those that the two bitmaps stand for */
    uint64_t blocks, hits;          /* that are still to be visited */
};

struct text_walk text_walk_above(const struct text_ranking *ranking, float floor);
/* A position; at the end, the view's count. */
uint32_t text_walk_next(struct text_walk *walk);

#endif
