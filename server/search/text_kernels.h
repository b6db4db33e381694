/* text_kernels.h - the loops of a search by text that pass over all notes, with the processor's widest instructions */
#ifndef SERVER_SEARCH_TEXT_KERNELS_H
#define SERVER_SEARCH_TEXT_KERNELS_H

#include <stdint.h>

#include "server/index/segment/processor.h"

#define ADDENDS 3
#define BLOCK_NOTES 128
#define SHARE_BITS 16 /* of a fraction below 1 */

/* For each of the bitmaps that a note is in, it gets the level. */
struct addends {
    const uint64_t *bits[ADDENDS];
    int16_t levels[ADDENDS];
};

/* A level without its lowest bits, rounded up, so that a byte holds it. */
static inline int rating_of(int level, unsigned shift)
{
    return (level >> shift) + 1;
}

/* All kernels give the same numbers. No level is negative, and no level or rating overflows. */
struct text_kernel {
    const char *name;
    bool (*is_supported)(void);
    /* Packs those bits of one or more words that `passing` has (NULL: all), and adds them to `packed` from the bit
     * `first` on. It touches one word beyond. */
    void (*pack)(const uint64_t *bits, const uint64_t *passing, size_t words, uint64_t *packed, size_t first);
    /* The bits that are in either. */
    size_t (*count)(const uint64_t *some, const uint64_t *others, size_t words);
    /* To the levels of 64 notes for each word. */
    void (*add)(int16_t *levels, size_t words, const struct addends *addends);
    /* Raises the levels of the notes in `bits` by a share, and by 1. */
    void (*raise)(int16_t *levels, size_t words, const uint64_t *bits, uint16_t share);
    /* The highest level of each block. */
    void (*find_peaks)(const int16_t *levels, size_t blocks, int16_t *peaks);
    /* Writes the ratings of the notes in `bits`, and 0 for the others. */
    void (*rate)(const int16_t *levels, size_t words, const uint64_t *bits, unsigned shift, uint8_t *ratings);
    /* A bit for each of 64 ratings that is at least this one. */
    uint64_t (*find_reaching)(const uint8_t *ratings, uint8_t rating);
};

/* The fastest comes first. The last one runs everywhere. */
extern const struct text_kernel text_kernels[];
extern const size_t text_kernel_count;

const struct text_kernel *text_kernel_best(void);

#endif
