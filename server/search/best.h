/* best.h - keeps the best few of many notes. Of equal scores, the newer note is better, then the later written. */
#ifndef SERVER_SEARCH_BEST_H
#define SERVER_SEARCH_BEST_H

#include <math.h>
#include <stddef.h>
#include <stdint.h>

#include "server/notes/filter.h"

struct scored {
    double score;
    uint32_t position; /* in the view */
    bool by_text, by_vector;
    int64_t time_us; /* only in a search by text */
};

/* An empty one has a limit, from 1 to LIMIT_MAX, and the count 0. */
struct best {
    size_t limit, count;
    struct scored notes[LIMIT_MAX]; /* a heap with the worst in front, until it is sorted */
};

/* A note with a lower score would not be kept. */
static inline double best_threshold(const struct best *best)
{
    return best->count < best->limit ? -INFINITY : best->notes[0].score;
}

/* Unlike an initializer, it does not fill all of `notes`, which would displace the processor's nearest cache. */
static inline void best_init(struct best *best, size_t limit)
{
    best->limit = limit;
    best->count = 0;
}

bool best_would_keep(const struct best *best, struct scored note);
void best_offer(struct best *best, struct scored note);

/* Puts the best first. */
void scored_sort(struct scored *notes, size_t count);

#endif
