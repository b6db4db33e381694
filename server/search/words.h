/*
 * words.h - splits a text into the terms by which it is found
 *
 * A term is a word in lower case, without accents, and cut to its English stem. In scripts that put no spaces between
 * words, each character is a term, and so is each pair of characters.
 */
#ifndef SERVER_SEARCH_WORDS_H
#define SERVER_SEARCH_WORDS_H

#include <stdbool.h>

#include "common/service/support/problem.h"
#include "server/search/dictionary.h"

/* Many threads may use it at once. */
struct splitter;

int splitter_open(struct splitter **splitter, struct problem *problem);
void splitter_close(struct splitter *splitter);

enum split {
    SPLIT_NOTE,     /* all terms */
    SPLIT_QUERY,    /* no single characters where there are pairs */
    SPLIT_KEYWORDS, /* the same, and no stop words */
};

/* Borrows the term. False ends the splitting. */
typedef bool term_taker(struct key term, void *context);

/* Gives the terms of valid UTF-8, each as often as it occurs. False if `take` says so, or memory runs out. */
bool splitter_split(struct splitter *splitter, const char *text, enum split split, term_taker *take, void *context);

#endif
