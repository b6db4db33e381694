/* kernels.h - the inner loops of a search by vector, with the widest instructions that the processor has */
#ifndef SERVER_INDEX_KERNELS_H
#define SERVER_INDEX_KERNELS_H

#include <stdint.h>

#include "server/index/segment/processor.h"

#define CODE_MAX 127        /* codes lie between its negative and it */
#define CODE_STEP_BYTES 64u /* a row of codes is filled up with zeros to a multiple of this */
#define LOOKUP_LANES 32
#define PREFETCH_BYTES 4096 /* `multiply` asks for the rows so far ahead */

/* What each half of a byte stands for: at most 63, so that four add up within a byte. */
struct nibble_table {
    uint8_t low[16], high[16];
};

/* All kernels give the same numbers. */
struct kernel {
    const char *name;
    bool (*is_supported)(void);
    /* The product of the query with each row. */
    void (*multiply)(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes, int32_t *products);
    /* For each of an even number of tables there are LOOKUP_LANES bytes. Adds up what they stand for, lane by lane,
     * modulo 2^16. As many bytes at `later` are fetched into the cache meanwhile. */
    void (*look_up)(const struct nibble_table *tables, size_t count, const uint8_t *bytes, const uint8_t *later,
                    uint16_t *sums);
};

/* The fastest comes first. The last one runs everywhere. */
extern const struct kernel kernels[];
extern const size_t kernel_count;

const struct kernel *kernel_best(void);

#endif
