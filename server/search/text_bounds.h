/* text_bounds.h - an upper bound for the text score of each note of a view, from the query's matches alone */
#ifndef SERVER_SEARCH_TEXT_BOUNDS_H
#define SERVER_SEARCH_TEXT_BOUNDS_H

#include "server/search/text_kernels.h"
#include "server/search/text_query.h"

#define WINDOW_NOTES (64 * WINDOW_WORDS)
#define WINDOW_BLOCKS (WINDOW_NOTES / BLOCK_NOTES)
_Static_assert(WINDOW_BLOCKS == 64, "a window's peaks are searched at once");

/* A hit's score is at most `slack` plus its level times `unit`. Writing the levels out of the cache takes longer than
 * adding them up, so only their ratings are kept. */
struct text_bounds {
    uint8_t *ratings;   /* by position; 0 for a note that is no hit */
    uint8_t *peaks;     /* for each block of positions, at least its highest rating; zeros up to a whole window */
    uint8_t *shifts;    /* of the ratings, by window */
    uint64_t *complete; /* the hits that have all terms, by position */
    uint32_t count;     /* of positions */
    int peak;           /* no level is higher */
    float unit, slack;
};

/* The highest level with that rating; -1 for none. */
static inline int level_of_rating(int rating, unsigned shift)
{
    return (rating << shift) - 1;
}

static inline int text_level_at(const struct text_bounds *bounds, uint32_t position)
{
    return level_of_rating(bounds->ratings[position], bounds->shifts[position / WINDOW_NOTES]);
}

/* False if memory runs out; the bounds have to be cleared also then. */
bool text_bounds_init(struct text_bounds *bounds, const struct text_query *query);
void text_bounds_clear(struct text_bounds *bounds);

#endif
