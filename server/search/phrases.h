/*
 * phrases.h - the runs of a query's words whose order counts, and how closely a note has them
 *
 * The index has no positions. It names the candidates, which have all words of a phrase, and a candidate is read from
 * the store only if the phrase would bring it among the best hits.
 */
#ifndef SERVER_SEARCH_PHRASES_H
#define SERVER_SEARCH_PHRASES_H

#include "server/search/matches.h"

#define PHRASES_MAX 16

/* A text as phrases are compared. */
struct transcript {
    struct buffer letters; /* of all words, folded, with nothing between them */
    struct buffer details; /* for each of these bytes, and behind the last: what folding has left out */
    struct buffer literal; /* the folded words with the signs around them, and single spaces */
};

enum phrase_kind {
    PHRASE_QUOTED,
    PHRASE_SOLE,       /* joined words or an identifier that are the whole query */
    PHRASE_IDENTIFIER, /* 1.2.3, ann.lee@example.org, --force */
    PHRASE_PLAIN,      /* self-care, or the whole of any other query */
};

struct phrase {
    enum phrase_kind kind;
    struct transcript transcript;
    size_t words;
    struct note_set candidates;
    float bonus, gain; /* for a note with its very characters: a score, and a share of the note's own */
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
    size_t cost;          /* of the notes that were read */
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

/* At least the score with the note's bonus. The note is not read. */
float phrases_bound(const struct phrases *phrases, uint32_t position, float score);
/* The score with the note's bonus; 0 if it lacks a required phrase. */
float phrases_add_bonus(struct phrases *phrases, uint32_t position, float score);
/* After ranking: fails if a note could not be read, or if required phrases needed too many notes. */
int phrases_problem(const struct phrases *phrases, struct problem *problem);

#endif
