/*
 * matches.h - the notes of a view that have a word, by position, whatever the segments and the filter are
 *
 * Those of a rare word are listed. Those of a frequent one are dense: bitmaps, with the details looked up on demand.
 */
#ifndef SERVER_SEARCH_MATCHES_H
#define SERVER_SEARCH_MATCHES_H

#include <sys/param.h>

#include "server/index/text/postings.h"
#include "server/search/corrections.h"
#include "server/words/terms.h"

/* How a note's word is like that of the query. It has a bit for each step of closeness above MATCH_SIMILAR, so the
 * union of two likenesses has the closer one. */
enum likeness {
    HAS_CAPITALS = 1, /* those of a short name; any other word has them */
    LIKENESSES = 2 << (MATCH_EXACT - MATCH_SIMILAR),
};

static inline unsigned likeness_of(enum closeness closeness)
{
    return (2u << (closeness - MATCH_SIMILAR)) - 2;
}

static inline enum closeness closeness_in(unsigned likeness)
{
    return MATCH_SIMILAR + (unsigned)(31 - __builtin_clz(likeness | HAS_CAPITALS));
}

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

/* The length with which BM25 compares that of a note. */
static inline float usual_terms(const struct view *view)
{
    return (float)MAX(view->mean_terms, view->short_terms);
}

static inline float damping_in(const struct view *view, uint32_t terms)
{
    return damping_of(MAX(terms, view->short_terms), usual_terms(view));
}

#define DENSE_ONE_IN 33  /* matches are dense only if more than one note in so many has the word, with its capitals */
#define WINDOW_WORDS 128 /* of a bitmap are worked on at once */

/* Of a bitmap by position: whole windows, and what a kernel touches beyond. */
static inline size_t padded_words(const struct view *view)
{
    return (bits_words(view->count) + WINDOW_WORDS - 1) / WINDOW_WORDS * WINDOW_WORDS + 1;
}

struct dense_matches {
    uint64_t *planes[PLANES]; /* padded, and with an empty word before each */
    float worths[4];          /* the most in this view, by grade */
    unsigned capitals;        /* as in a grades_summary */
    uint64_t bits[];
};

/* All zero is an empty one. */
struct matches {
    size_t count;
    size_t own_count;            /* without those by a stem of another language */
    unsigned kinds;              /* a bit for each kind of shape that may occur */
    struct match *items;         /* by ascending position; NULL if they are dense */
    struct dense_matches *dense; /* or NULL */
    struct lookup *lookup;       /* where the details of dense ones are */
};

/* In SECTION_WORDS or SECTION_TAG_WORDS. `stems` has a bit for each of the term's that is looked up; the first that a
 * note has counts. False if memory runs out; the matches have to be cleared also then. */
bool matches_find(struct matches *matches, const struct view *view, enum section_kind kind, const struct term *term,
                  uint32_t stems);
void matches_clear(struct matches *matches);

static inline bool dense_has(const struct dense_matches *dense, uint32_t position)
{
    return (dense->planes[PLANE_LOW][position / 64] | dense->planes[PLANE_HIGH][position / 64]) >> position % 64 & 1;
}

/* A list that has, for each of these ascending positions, its match, or else those within `reach`. It borrows the
 * matches, or if they are dense, `room` for 2 * reach + 1 for each position. */
struct matches matches_around(const struct matches *matches, const uint32_t *positions, size_t count, uint32_t reach,
                              struct match *room);

/* ---- In a list ---- */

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

/* ---- variants.c: the notes with a MATCH_PART of a word: within a longer one, with a typo, or in parts ---- */

/* Some notes of a view. All zero is an empty set. */
struct note_set {
    uint64_t *bits; /* a padded bitmap by position, from malloc; or NULL */
    size_t count;
};

static inline bool note_set_has(const struct note_set *set, uint32_t position)
{
    return set->count && bits_has(set->bits, position);
}

/* Adds the notes that may have all words of the text by MATCH_REQUIRED, in their own text or their tags. False if
 * memory runs out. */
bool note_set_add_having(struct note_set *set, const struct view *view, struct splitter *splitter, const char *text);

/* Each includes those before it. */
enum leniency {
    WITH_PREFIXES, /* and parts */
    WITH_TYPOS,
    WITH_SHORT_NAMES, /* of three letters, as prefixes */
};

/* Adds the notes of the corrector's view with a variant of the term's word. False if memory runs out. */
bool note_set_add_variants(struct note_set *set, struct corrector *corrector, struct splitter *splitter,
                           const struct term *term, enum leniency leniency);

#endif
