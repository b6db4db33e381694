/*
 * text_score.h - scores notes by BM25 (Robertson and Zaragoza, 2009), see docs/server/search.md
 *
 * A score is a sum over the query's words and dates, times factors for named tags and for age. For each word that a
 * note lacks, it borrows from the notes around it. A note that has nothing of its own is no hit.
 * Whatever can raise a score has its counterpart in text_bounds.c.
 */
#ifndef SERVER_SEARCH_TEXT_SCORE_H
#define SERVER_SEARCH_TEXT_SCORE_H

#include "server/search/context.h"
#include "server/search/text_kernels.h"
#include "server/search/text_query.h"

/* What a word counts that is not as it was typed in the query. */
#define OTHER_SPELLING 0.9f
#define FOREIGN_STEM 0.8f

#define STOP_WORD_GAIN 0.02f  /* for each English one that note and query share */
#define QUESTION_FACTOR 0.85f /* a note that asks is seldom the answer */
#define PASSAGE_SHARE 0.2f

/* A worth is multiplied by a rarity; a word that a note of mean length has once is worth about 0.5. */
#define WORD_WORTH 0.5f
#define TAG_WORTH 0.5f
#define TAG_GAIN 0.4f
#define DATE_WORTH 1.0f
#define NEAR_DATE_WORTH 0.7f

#define SCORED_AT_ONCE 128

static inline float worth_of(unsigned likeness)
{
    return likeness & BY_FOREIGN_STEM ? FOREIGN_STEM : likeness & HAS_SPELLING ? 1 : OTHER_SPELLING;
}

/* What a word adds to the sum of a note with so many terms: less than its rarity. */
static inline float match_score(const struct view *view, const struct query_word *word, struct match match,
                                uint32_t terms)
{
    unsigned likeness = match_likeness(match);
    float times = (float)match_occurrences(match), damping = damping_in(view, terms);
    return weight_by_likeness(word, likeness)->rarity * (worth_of(likeness) * times / (times + damping));
}

/* How much of that is offered to the note that is `offset` behind the lender, within the word's reach. */
static inline float lent_share(const struct view *view, const struct entry *lender, ptrdiff_t offset)
{
    if (offset >= -CONTEXT_NOTES && offset <= CONTEXT_NOTES)
        return context_share(view, lender, offset);
    return PASSAGE_SHARE * view->cohesion[lender->has_clock_time].of_all;
}

static inline float stop_word_factor(uint64_t shared)
{
    return 1 + STOP_WORD_GAIN * (float)count_bits(shared);
}

/* The least score of a statement that has all terms itself, or else INFINITY. Borrowed words and tags lift no note over
 * it. Many notes may have all terms, so they are only looked through until the score that is asked for is certain. */
struct ceiling {
    const uint64_t *complete; /* the hits that have all terms, by position */
    uint32_t next;            /* the first position that was not looked at */
    float score;              /* by those before it */
};

/* For up to SCORED_AT_ONCE positions, which ascend. A score below `floor` may be given as 0. */
void text_score_batch(const struct text_query *query, struct ceiling *ceiling, const uint32_t *positions, size_t count,
                      double floor, float *scores);

/* ---- text_bounds.c: an upper bound for the text score of each note of a view, from the query's matches alone ---- */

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
    float unreached; /* a score above all; unlike the levels, it does not depend on the segments */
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
