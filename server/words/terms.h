/*
 * terms.h - splits a text into the terms by which it is found
 *
 * Each word has one stem that does not depend on the text around it: folded, and without its English ending. So a word
 * always finds itself. Where the text may be in other languages, the word has their stems too. In scripts that put no
 * spaces between words, each character is a term, and so is each pair of characters. A word that may be a compound is
 * also known by each of its tails, since the index can only find what a key begins with.
 *
 * The index stores the terms of notes: a change of them needs a new SEGMENT_FORMAT.
 */
#ifndef SERVER_WORDS_TERMS_H
#define SERVER_WORDS_TERMS_H

#include "common/service/support/problem.h"
#include "server/words/languages.h"
#include "server/words/spelling.h"

/* Many threads may use it at once. */
struct splitter;

int splitter_open(struct splitter **splitter, struct problem *problem);
void splitter_close(struct splitter *splitter);

enum split {
    SPLIT_NOTE,
    SPLIT_QUERY, /* no single characters where there are pairs, and no parts of words; more languages are tried */
    SPLIT_PARTS, /* only what a query's words may consist of: single characters, and the two sides of a compound */
    SPLIT_NAME,  /* as a query, but without the stems of other languages, and with the parts of words */
    SPLIT_PLAIN, /* as a name, but words are neither joined nor parted */
};

enum role {
    ROLE_KEYWORD,
    ROLE_SHORT_NAME, /* its capitals may tell it from another word: Go, US, Swift */
    ROLE_STOP_NAME,  /* only they tell it from a stop word: IT, vitamin A */
    ROLE_STOP_WORD,  /* of English */
    ROLE_FOREIGN_STOP_WORD,
    ROLE_CHARACTER, /* of a longer run, by SPLIT_PARTS */
    ROLE_PIECE,     /* of what may be a compound, by SPLIT_PARTS */
};

#define OWN_STEMS_MAX 4

struct term {
    struct key stems[LANGUAGES + 1]; /* all different; those of other languages begin with "~" */
    size_t stem_count;
    size_t own_stem_count; /* the first ones, which are of the word itself and of its folded forms */
    struct key root;       /* its stem in a language with compounds, without the "~"; or empty */
    struct spelling spelling;
    enum role role;
    float share;             /* of a whole keyword's weight, in a query */
    uint64_t stop_bit;       /* stands for an English stop word, or for two; 0 for other words */
    const struct word *word; /* that it is, or is a part of; NULL for joined words and for tails */
    bool is_derived;         /* a part of a word, or joined digits: it does not make a text longer */
    bool has_parts;          /* SPLIT_PARTS may give some */
};

/* Notes have a derived stem under this key, so that it is told from the word itself. */
struct key derived_key(struct key stem, struct letters *room);

/* Notes have the tail of a compound, in plain letters, under this key. */
struct key tail_key(struct key tail, struct letters *room);

/* Borrows the term. False ends the splitting. */
typedef bool term_taker(const struct term *term, void *context);

/* Gives the terms of valid UTF-8 in their order. False if `take` says so, or memory runs out. */
bool splitter_split(struct splitter *splitter, const char *text, enum split split, term_taker *take, void *context);

/* Whether it has only a few words besides stop words. */
bool text_is_brief(const char *text);

/* Differs between releases of the libraries that stem and fold, whose terms must not meet in one index. */
uint32_t terms_edition(void);

#endif
