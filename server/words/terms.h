/*
 * terms.h - splits a text into the terms by which it is found
 *
 * Each word has one stem that does not depend on the text around it: folded, and without its English ending. So a word
 * always finds itself. Where the text may be in other languages, the word has their stems too. In scripts that put no
 * spaces between words, each character is a term, and so is each pair of characters.
 *
 * The index stores the terms of notes: a change of them needs a new SEGMENT_FORMAT.
 */
#ifndef SERVER_WORDS_TERMS_H
#define SERVER_WORDS_TERMS_H

#include "common/service/support/problem.h"
#include "server/words/languages.h"
#include "server/words/scanner.h"

/* Many threads may use it at once. */
struct splitter;

int splitter_open(struct splitter **splitter, struct problem *problem);
void splitter_close(struct splitter *splitter);

enum split {
    SPLIT_NOTE,
    SPLIT_QUERY, /* no single characters where there are pairs, and no parts of words; more languages are tried */
    SPLIT_NAME,  /* as a query, but with one stem for each word, and with its parts */
    SPLIT_PLAIN, /* as a name, but words are neither joined nor parted */
};

/* How a word was typed, in a byte: its `enum capitals`, and above them a fingerprint of its accents, ending and sign.
 */
#define SPELLING_CAPITALS 3u

enum role {
    ROLE_KEYWORD,
    ROLE_SHORT_NAME, /* its capitals may tell it from another word: Go, US, Swift */
    ROLE_STOP_NAME,  /* only they tell it from a stop word: IT, vitamin A */
    ROLE_STOP_WORD,  /* of English */
    ROLE_FOREIGN_STOP_WORD,
};

struct term {
    struct key stems[LANGUAGES + 1]; /* all different; those of other languages begin with "~" */
    size_t stem_count;
    uint8_t spelling;
    enum role role;
    uint64_t stop_bit;       /* stands for an English stop word, or for two; 0 for other words */
    const struct word *word; /* NULL unless it is one word of a script with spaces, or derived */
    bool is_derived;         /* a part of a word, or joined digits: it does not make a text longer */
};

/* Notes have a derived stem under this key, so that it is told from the word itself. */
struct key derived_key(struct key stem, struct letters *room);

/* Borrows the term. False ends the splitting. */
typedef bool term_taker(const struct term *term, void *context);

/* Gives the terms of valid UTF-8 in their order. False if `take` says so, or memory runs out. */
bool splitter_split(struct splitter *splitter, const char *text, enum split split, term_taker *take, void *context);

/* Whether it has only a few words besides stop words. */
bool text_is_brief(const char *text);

/* Differs between releases of the libraries that stem and fold, whose terms must not meet in one index. */
uint32_t terms_edition(void);

#endif
