/*
 * phrases.h - the runs of a query's words whose order counts, and how closely a note has them
 *
 * The index has no positions. It names the candidates, which have all words of a phrase, and a candidate is read from
 * the store only if the phrase would bring it among the best hits.
 */
#ifndef SERVER_SEARCH_PHRASES_H
#define SERVER_SEARCH_PHRASES_H

#include "server/search/variants.h"

#define PHRASES_MAX 16

/* A text as phrases are compared. */
struct transcript {
    struct buffer letters; /* of all words, folded, with nothing between them */
    struct buffer gaps;    /* what stands before each of these bytes, and behind the last */
};

enum phrase_kind {
    PHRASE_QUOTED,
    PHRASE_WHOLE_QUERY,
    PHRASE_IDENTIFIER, /* 1.2.3, ann.lee@example.org, /etc/hosts */
    PHRASE_COMPOUND,   /* self-care, and/or */
};

struct phrase {
    enum phrase_kind kind;
    struct transcript transcript;
    size_t words;
    struct note_set candidates;
    float bonus; /* for a note with its very characters */
};

/* All zero has none. */
struct phrases {
    const struct view *view;
    struct splitter *splitter;
    struct reader *reader; /* its database records a failure to read a note */
    struct phrase items[PHRASES_MAX];
    size_t count;
    bool are_required;    /* a note without all quoted ones is no hit */
    uint64_t *candidates; /* by position: the notes that may get a bonus; or NULL */
};

/* The phrases have to be cleared also after a failure. */
int phrases_init(struct phrases *phrases, const struct view *view, struct splitter *splitter, struct reader *reader,
                 const struct query *query, struct problem *problem);
void phrases_clear(struct phrases *phrases);

/* Whether the word stands in quotes. */
bool phrases_quote(const struct phrases *phrases, const struct word *word);
/* Sets the bonuses, by the score of a word that only one note has, and by one that no note reaches. */
void phrases_weigh(struct phrases *phrases, float rarest_word, float unreached);

static inline bool phrases_concern(const struct phrases *phrases, uint32_t position)
{
    return phrases->candidates && bits_has(phrases->candidates, position);
}

/* At least the note's bonus. It is only looked up. */
float phrases_bound(const struct phrases *phrases, uint32_t position);
/* The score with the note's bonus; 0 if it lacks a required phrase. */
float phrases_add_bonus(const struct phrases *phrases, uint32_t position, float score);

#endif
