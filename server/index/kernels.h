/* kernels.h - dot products of 8-bit codes, with the widest instructions that the processor has */
#ifndef SERVER_INDEX_KERNELS_H
#define SERVER_INDEX_KERNELS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CODE_MAX 127        /* codes lie between its negative and it */
#define CODE_STEP_BYTES 64u /* a row of codes is filled up with zeros to a multiple of this */

struct kernel {
    const char *name;
    bool (*is_supported)(void);
    /* The product of the query with each row. All kernels give the same numbers. */
    void (*multiply)(const int8_t *query, const int8_t *const *rows, size_t count, size_t row_bytes, int32_t *products);
};

/* The fastest comes first. The last one runs everywhere. */
extern const struct kernel kernels[];
extern const size_t kernel_count;

const struct kernel *kernel_best(void);

#endif
