/* text_bounds.h - an upper bound for the text score of each note of a view, from the query's matches alone */
#ifndef SERVER_SEARCH_TEXT_BOUNDS_H
#define SERVER_SEARCH_TEXT_BOUNDS_H

#include "server/search/text_query.h"

/* A hit's score is at most `slack` plus its level times `unit`. */
struct text_bounds {
    int16_t *levels;           /* by position */
    int16_t *peaks;            /* the highest level of each block of positions; zeros up to a multiple of 64 */
    uint64_t *hits, *complete; /* bitmaps by position; the second of the hits that have all terms */
    uint32_t count;            /* of positions */
    int peak;                  /* of all */
    float unit, slack;
};

/* False if memory runs out; the bounds have to be cleared also then. */
bool text_bounds_init(struct text_bounds *bounds, const struct text_query *query);
void text_bounds_clear(struct text_bounds *bounds);

#endif
