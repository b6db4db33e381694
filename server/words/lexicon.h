/* lexicon.h - looks up the words that languages.c lists */
#ifndef SERVER_WORDS_LEXICON_H
#define SERVER_WORDS_LEXICON_H

#include "server/words/languages.h"

struct lexeme {
    struct key word;
    struct key regular;   /* "go" for "went"; or empty */
    language_set stop_in; /* where it is a stop word */
    uint8_t stop_number;  /* among the English ones */
    uint8_t month;        /* from 1; or 0 */
};

/* For a word in folded case. All zero if it is not listed. */
const struct lexeme *lexicon_find(struct key word);

#endif
