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

/* All kernels give the same numbers. No level is negative or overflows. */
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
    /* A bit for each of 64 levels that is above this one, which may be -1. */
    uint64_t (*find_above)(const int16_t *levels, int16_t level);
};

/* The fastest comes first. The last one runs everywhere. */
extern const struct text_kernel text_kernels[];
extern const size_t text_kernel_count;

const struct text_kernel *text_kernel_best(void);

#endif
