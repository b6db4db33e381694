/*
 * signs.h - a vector in one bit a number, given a centre near it (after RaBitQ: Gao and Long, SIGMOD 2024)
 *
 * The vector u, the centre c and the query v have the length 1, and are rotated so that their numbers look random.
 * Let u = a c + r and v = s c + w, with r and w at right angles to c. Let b be the signs of r, as 1 and -1. Then
 *
 *     u·v  =  a s + r·w  ≈  a s + f b·w  =  (a - f b·c) s + f b·v,     where f = r·r / b·r.
 *
 * So a note needs b and two factors, and the same tables give b·v for all centres. The error has no bias, and its
 * standard deviation is f |w| sqrt(1 - 2/π).
 */
#ifndef SERVER_INDEX_SIGNS_H
#define SERVER_INDEX_SIGNS_H

#include "server/index/vectors/codes.h"
#include "server/notes/note.h"

/* Notes with the same centre, each in a lane. */
struct sign_block {
    float of_centre[LOOKUP_LANES]; /* a - f b·c */
    float of_signs[LOOKUP_LANES];  /* f */
    uint8_t signs[];               /* for each 8 numbers, a byte of each lane; a set bit stands for 1 */
};

static inline size_t sign_block_bytes(size_t dimensions)
{
    return sizeof(struct sign_block) + codes_bytes(dimensions) / 8 * LOOKUP_LANES;
}

/* Of blocks in a row, the one that has this vector. */
static inline const struct sign_block *sign_block_of(const uint8_t *blocks, size_t vector, size_t dimensions)
{
    return (const void *)(blocks + vector / LOOKUP_LANES * sign_block_bytes(dimensions));
}

static inline size_t sign_blocks_for(size_t vectors)
{
    return (vectors + LOOKUP_LANES - 1) / LOOKUP_LANES;
}

/* Fills one block with up to LOOKUP_LANES vectors. */
void signs_make(const struct coded_vector *vectors, size_t count, struct coded_vector centre, size_t dimensions,
                void *block);

/* The numbers of v, as whole steps. A table adds up the sizes of those whose signs agree with b. */
struct sign_query {
    const struct kernel *kernel;
    struct coded_vector vector;
    struct nibble_table tables[NOTE_DIMENSIONS_MAX / 8];
    size_t table_count;
    float step, sum_of_sizes;
    float rounding_variance; /* of b·v */
};

void sign_query_init(struct sign_query *query, struct coded_vector vector, size_t dimensions);

/* For each lane, the estimated cosine plus `margin` standard deviations. `centre_cosine` is s. The later block, which
 * may be the same, is fetched into the cache. */
void signs_estimate(const struct sign_query *query, const struct sign_block *block, const struct sign_block *later,
                    float centre_cosine, float margin, float *restrict cosines);

/* ---- The same for notes that are read one by one ---- */

struct sign_row {
    float of_centre, of_signs;
    uint64_t signs[]; /* the bytes of a lane */
};

/* Rounded up, so that fewer lie across two cache lines. */
static inline size_t sign_row_bytes(size_t dimensions)
{
    return (sizeof(struct sign_row) + codes_bytes(dimensions) / 8 + 31) / 32 * 32;
}

void sign_row_copy(const struct sign_block *block, size_t lane, size_t dimensions, struct sign_row *row);

#define SIZE_DIGITS 4

/* A query's steps as bitmaps: their signs, and each binary digit of their sizes. */
struct sign_planes {
    const struct sign_query *query;
    struct sign_word {
        uint64_t negative, digits[SIZE_DIGITS];
    } words[NOTE_DIMENSIONS_MAX / 64];
};

void sign_planes_init(struct sign_planes *planes, const struct sign_query *query);

/* As signs_estimate, for the rows with these numbers. */
void sign_rows_estimate(const struct sign_planes *planes, const uint8_t *rows, const uint32_t *numbers, size_t count,
                        float centre_cosine, float margin, float *cosines);

/* ---- Lanes ---- */

/* A bit for each of LOOKUP_LANES cosines that is `floor` or more. */
uint32_t lanes_reaching(const float *cosines, float floor);
/* The lane with the highest of them, to five digits. */
uint32_t best_lane(const float *cosines);

#endif
