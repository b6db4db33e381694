/*
 * test_kernels.c - each kernel that this processor can run gives the true products and sums
 *
 * It needs nothing but the C library, so that kernels_arm64.sh can build it for the other architecture.
 */
#include <stdio.h>
#include <stdlib.h>

#include "server/index/vectors/kernels.h"
#include "tests/unit/support/skip.h"

#define ROWS_MAX 25

/* With the first two, a sum would overflow first. */
enum filling { ALL_HIGHEST, ALL_LOWEST, RANDOM };

/* From the heap, where a sanitizer sees a kernel go beyond them. */
static void *new_bytes(size_t count, int lowest, int highest, enum filling filling)
{
    uint8_t *bytes = malloc(count);
    for (size_t i = 0; i < count; i++) {
        long any = lowest + random() % (highest - lowest + 1);
        bytes[i] = (uint8_t)(filling == ALL_HIGHEST ? highest : filling == ALL_LOWEST ? lowest : any);
    }
    return bytes;
}

static bool multiplies(const struct kernel *kernel, size_t count, size_t row_bytes, enum filling filling)
{
    int8_t *query = new_bytes(row_bytes, -CODE_MAX, CODE_MAX, filling), *rows[ROWS_MAX];
    for (size_t row = 0; row < count; row++)
        rows[row] = new_bytes(row_bytes, -CODE_MAX, CODE_MAX, row < RANDOM ? (enum filling)row : RANDOM);
    int32_t products[ROWS_MAX + 1] = { 0 };
    kernel->multiply(query, (const int8_t *const *)rows, count, row_bytes, products);
    bool is_right = products[count] == 0;
    for (size_t row = 0; row < count; row++) {
        int64_t expected = 0;
        for (size_t i = 0; i < row_bytes; i++)
            expected += query[i] * rows[row][i];
        is_right &= products[row] == expected;
        free(rows[row]);
    }
    free(query);
    return is_right;
}

static bool looks_up(const struct kernel *kernel, size_t count, enum filling filling)
{
    struct nibble_table *tables = new_bytes(count * sizeof *tables, 0, 63, filling);
    uint8_t *bytes = new_bytes(count * LOOKUP_LANES, 0, UINT8_MAX, RANDOM);
    uint16_t sums[LOOKUP_LANES];
    kernel->look_up(tables, count, bytes, bytes, sums);
    bool is_right = true;
    for (size_t lane = 0; lane < LOOKUP_LANES; lane++) {
        uint16_t expected = 0;
        for (size_t i = 0; i < count; i++) {
            uint8_t byte = bytes[i * LOOKUP_LANES + lane];
            expected += tables[i].low[byte % 16] + tables[i].high[byte / 16];
        }
        is_right &= sums[lane] == expected;
    }
    free(tables);
    free(bytes);
    return is_right;
}

static bool check(const struct kernel *kernel)
{
    static const size_t lengths[] = { 64, 128, 192, 384, 1024, 4096 };
    for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
        for (enum filling filling = ALL_HIGHEST; filling <= RANDOM; filling++) {
            size_t row_bytes = lengths[i], count = 1 + (size_t)random() % ROWS_MAX;
            if (!multiplies(kernel, count, row_bytes, filling) || !looks_up(kernel, row_bytes / 8, filling)) {
                printf("%s: wrong for %zu numbers\n", kernel->name, row_bytes);
                return false;
            }
        }
    }
    printf("%s: right\n", kernel->name);
    return true;
}

int main(void)
{
    bool are_right = true;
    for (const struct kernel *kernel = kernels; kernel < kernels + kernel_count; kernel++) {
        if (!skip_part_if(!kernel->is_supported(), "this CPU lacks the instructions of a kernel"))
            are_right &= check(kernel);
        else
            printf("%s: not supported\n", kernel->name);
    }
    return are_right ? EXIT_SUCCESS : EXIT_FAILURE;
}
