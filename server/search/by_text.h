/*
 * by_text.h - how well the notes of a view match a text
 *
 * A hit is a note that has a word, variant, phrase, tag or date of the text; any other has the score 0. The best one
 * has 1 before its bonus for phrases, so that a vector weighs the same against words with and without phrases.
 */
#ifndef SERVER_SEARCH_BY_TEXT_H
#define SERVER_SEARCH_BY_TEXT_H

#include "server/search/best.h"
#include "server/search/phrases.h"

/* Answers for any note of the view, which it borrows, as it does the phrases. */
struct text_ranking;

/* Fills `best`, which is empty, with the best hits. The ranking is NULL if there is none. */
int rank_by_text(const struct view *view, struct splitter *splitter, const struct query *query, struct phrases *phrases,
                 struct best *best, struct text_ranking **ranking, struct problem *problem);
/* Does nothing for NULL. */
void text_ranking_free(struct text_ranking *ranking);

const struct phrases *text_phrases(const struct text_ranking *ranking);
bool text_is_hit(const struct text_ranking *ranking, uint32_t position);
/* At least the note's score, and seldom much more; 0 unless it is a hit or a candidate. It is only looked up. */
float text_bound(const struct text_ranking *ranking, uint32_t position);
/* The scores of the notes at these positions, which ascend. */
void text_scores(struct text_ranking *ranking, const uint32_t *positions, size_t count, float *scores);

/* Through the hits whose score without a bonus may be `floor` or more, by ascending position. */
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
