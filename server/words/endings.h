/* endings.h - how much of a word its English stem keeps, in a small part of the stemmer's time */
#ifndef SERVER_WORDS_ENDINGS_H
#define SERVER_WORDS_ENDINGS_H

#include "server/words/key.h"

/* A stem is the begin of its word, or that with one of these letters, and perhaps an e behind it. */
#define STEM_TAILS "eil"

/* The first stem of a word in folded letters begins with at least so many of its bytes, unless the word is among the
 * irregular_words. 0: nothing is known of it. */
size_t stem_keeps_bytes(struct key word);

#endif
