/*
 * text_score.h - scores notes by BM25 (Robertson and Zaragoza, 2009), see docs/server/search.md
 *
 * A score is a sum over the query's words and dates, times factors for named tags and for age. For each word that a
 * note lacks, it borrows from the notes around it. A note that has nothing of its own is no hit.
 * Whatever can raise a score has its counterpart in text_bounds.c.
 */
#ifndef SERVER_SEARCH_TEXT_SCORE_H
#define SERVER_SEARCH_TEXT_SCORE_H

#include "server/index/segment/facets.h"
#include "server/search/context.h"
#include "server/search/phrases.h"
#include "server/search/text_kernels.h"

/* ---- text_query.c: the words and dates of a query, each with its weight and the notes that have it ---- */

#define PASSAGE_NOTES 8 /* on each side */

struct weight {
    float rarity;
    uint32_t reach; /* to how many notes on each side the word is lent; at most PASSAGE_NOTES */
};

/* Some note has it or a variant, in its text or in a tag. */
struct query_word {
    struct matches in_texts, in_tags;
    struct weight weights[2]; /* by whether a match HAS_CAPITALS */
    float tag_rarity;
    float similar_worth;      /* of a MATCH_SIMILAR; at most its usual one */
    float repetition;         /* what each occurrence counts behind the first; at most 1 */
    struct note_set variants; /* may also have notes with the word itself */
    float variant_score;
    bool is_known;   /* some note has more than a variant */
    bool is_certain; /* some note has more than a stem of another language */
    bool is_term;    /* a note without it lacks something of the query; unlike a stop word, or a guessed piece */
    bool is_part;    /* of another word of the query */
};

/* Some note is near it. */
struct query_date {
    uint64_t *within, *beside; /* padded bitmaps of the notes of its days, and of those around them */
    float rarity;
    bool is_year; /* or just a number */
};

struct text_query {
    const struct view *view;
    struct query_word *words;
    size_t word_count, word_capacity;
    struct query_date dates[DATES_MAX];
    size_t date_count;
    uint32_t terms;      /* the dates, and the terms that are in a text */
    uint64_t stop_words; /* as in an entry */
    bool hits_all;       /* a word is in the tags of all notes */
    float faint_score;   /* makes a hit, but is less than any word of a note's own gives */
    float rarest;        /* the rarity of a word of one note */
    int64_t present_us;  /* from which ages count */
};

/* A word that the text repeats counts once. False if memory runs out; the query has to be cleared also then. */
bool text_query_init(struct text_query *query, const struct view *view, struct splitter *splitter,
                     const struct query *asked, const struct phrases *phrases);
void text_query_clear(struct text_query *query);

static inline const struct weight *weight_by_likeness(const struct query_word *word, unsigned likeness)
{
    return &word->weights[(likeness & HAS_CAPITALS) != 0];
}

static inline int64_t spot_time_us(struct spot spot)
{
    return facets_time_us(spot.part->segment, spot.slot);
}

static inline float word_rarity(const struct query_word *word)
{
    return MAX(word->weights[false].rarity, word->weights[true].rarity);
}

static inline uint32_t word_reach(const struct query_word *word)
{
    return word->weights[word->weights[true].reach > word->weights[false].reach].reach;
}

/* ---- text_score.c ---- */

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

static inline float worth_by_likeness(const struct query_word *word, unsigned likeness)
{
    enum closeness closeness = closeness_in(likeness);
    return closeness == MATCH_SIMILAR ? word->similar_worth : worth_of(closeness);
}

/* Whether the match stands for the word. Where no note has a closer one, a weak match does. */
static inline bool match_is_certain(const struct query_word *word, struct match match)
{
    return closeness_in(match_likeness(match)) >= MATCH_CERTAIN || !word->is_certain;
}

/* What a word adds to the sum of a note with so many terms: less than its rarity. */
static inline float match_score(const struct view *view, const struct query_word *word, struct match match,
                                uint32_t terms)
{
    unsigned likeness = match_likeness(match);
    /* A similar word may be another one, so repeating it gains nothing. */
    float repetition = closeness_in(likeness) > MATCH_SIMILAR ? word->repetition : 0;
    float times = 1 + repetition * (float)(match_occurrences(match) - 1), damping = damping_in(view, terms);
    return weight_by_likeness(word, likeness)->rarity * (worth_by_likeness(word, likeness) * times / (times + damping));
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

/* The least score of a statement that has all terms itself, or else INFINITY. Weak matches, borrowed words and
 * tags lift no note over it. Many notes may have all terms, so they are only looked through until the score that is
 * asked for is certain. */
struct ceiling {
    const uint64_t *complete; /* the hits that have a match for each term, by position */
    uint32_t next;            /* the first position that was not looked at */
    float score;              /* by those before it */
};

/* For up to SCORED_AT_ONCE positions, which ascend. A score below `floor` may be given as 0. */
void text_score_batch(const struct text_query *query, struct ceiling *ceiling, const uint32_t *positions, size_t count,
                      double floor, float *scores);

/* ---- text_bounds.c: an upper bound for the text score of each note of a view, from the query's matches alone ---- */

#define WINDOW_NOTES (64 * WINDOW_WORDS)
#define WINDOW_BLOCKS (WINDOW_NOTES / BLOCK_NOTES)
static_assert(WINDOW_BLOCKS == 64, "a window's peaks are searched at once");

/* A hit's score is at most `slack` plus its level times `unit`. Writing the levels out of the cache takes longer than
 * adding them up, so only their ratings are kept. */
struct text_bounds {
    uint8_t *ratings;   /* by position; 0 for a note that is no hit */
    uint8_t *peaks;     /* for each block of positions, at least its highest rating; zeros up to a whole window */
    uint8_t *shifts;    /* of the ratings, by window */
    uint64_t *complete; /* the hits that have a match for each term, by position */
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
