/* matches.h - the notes of a view that have a word. From here on, ranking knows neither segments nor filters. */
#ifndef SERVER_SEARCH_MATCHES_H
#define SERVER_SEARCH_MATCHES_H

#include "server/index/shape.h"
#include "server/search/view.h"
#include "server/words/terms.h"

/* How a note's word is like that of the query, as flags. */
enum likeness {
    HAS_SPELLING = 1,
    HAS_CAPITALS = 2, /* those of a short name; any other word has them */
    BY_FOREIGN_STEM = 4,
    LIKENESSES = 8,
};

#define ONE_OCCURRENCE (SHAPES * LIKENESSES)

struct match {
    uint32_t position;
    uint32_t facts; /* from the lowest bit: the note's shape, the likeness, the number of occurrences */
};

static inline unsigned match_shape(struct match match)
{
    return match.facts % SHAPES;
}

static inline unsigned match_likeness(struct match match)
{
    return match.facts / SHAPES % LIKENESSES;
}

static inline uint32_t match_occurrences(struct match match)
{
    return match.facts / ONE_OCCURRENCE;
}

/* By ascending position. All zero is an empty one; the owner frees `items`. */
struct matches {
    struct match *items;
    size_t count;
};

/* Adds the notes that have this stem of the term, in SECTION_WORDS or SECTION_TAG_WORDS. One that is there already
 * stays as it is. False if memory runs out. */
bool matches_add(struct matches *matches, const struct view *view, enum section_kind kind, const struct term *term,
                 size_t stem);

/* The index of the first match from `at` on with at least this position, or else the count. The nearer, the faster. */
static inline size_t matches_seek(const struct matches *matches, size_t at, uint32_t position)
{
    size_t step = 1;
    for (; at + step <= matches->count && matches->items[at + step - 1].position < position; step *= 2)
        at += step;
    while (step /= 2)
        if (at + step <= matches->count)
            at += step * (matches->items[at + step - 1].position < position);
    return at;
}

/* Seeks, and tells whether `at` has come to that very position. */
static inline bool matches_reach(const struct matches *matches, size_t *at, uint32_t position)
{
    *at = matches_seek(matches, *at, position);
    return *at < matches->count && matches->items[*at].position == position;
}

#endif
