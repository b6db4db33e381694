/*
 * spelling.h - how a word was typed, in the byte that the index has for each occurrence
 *
 * From the lowest bit: its `enum capitals`; five bits of a fingerprint of its letters and sign; and whether it has
 * marks that are folded. With marks, the fingerprint's highest bit tells instead whether the ending's length is odd.
 */
#ifndef SERVER_WORDS_SPELLING_H
#define SERVER_WORDS_SPELLING_H

#include "server/words/closeness.h"
#include "server/words/scanner.h"

#define SPELLINGS 256
#define SPELLING_CAPITALS 3u

struct spelling {
    uint8_t typed;
    uint8_t folded[2]; /* without marks, and with umlauts spelled out */
    bool has_odd_ending, has_sign;
};

/* Of a word with this English stem. */
struct spelling spelling_of(const struct word *word, struct key stem);

/* How close each spelling of the same stem is to the one that is asked for. `has_older` is for postings of the index's
 * formats 1 and 2, whose six upper bits are all fingerprint. */
void spelling_judge(const struct spelling *asked, bool has_older, uint8_t closeness[SPELLINGS]);

#endif
