/* signs.c - vectors in one bit a number, see signs.h. Inner loops have a fixed length, so that they are vectorized. */
#include "server/index/vectors/signs.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "server/index/segment/bits.h"

#define RUN 32
#define STEP 8 /* floats in a register */
#define ROTATION_ROUNDS 2
#define QUERY_STEPS_MAX 15 /* four of them fit into an entry of a table, and those of all numbers into 16 bits */
#define ROWS_AHEAD 24      /* are fetched into the cache */

static_assert(QUERY_STEPS_MAX < 1 << SIZE_DIGITS, "SIZE_DIGITS bits must be able to represent QUERY_STEPS_MAX");

/* SSE2 can't shift each number by another count. */
#define FOUR_BITS(first) 1u << (first), 2u << (first), 4u << (first), 8u << (first)
static const uint32_t single_bits[32] = { FOUR_BITS(0),  FOUR_BITS(4),  FOUR_BITS(8),  FOUR_BITS(12),
                                          FOUR_BITS(16), FOUR_BITS(20), FOUR_BITS(24), FOUR_BITS(28) };

static float dot(const float *a, const float *b, size_t count)
{
    float sums[STEP] = { 0 };
    for (size_t at = 0; at < count; at += STEP)
        for (size_t i = 0; i < STEP; i++)
            sums[i] += a[at + i] * b[at + i];
    return sums[0] + sums[1] + sums[2] + sums[3] + sums[4] + sums[5] + sums[6] + sums[7];
}

/* ---- The rotation: random signs, then sums and differences as in a Hadamard transform, but of any even length ---- */

static void flip_signs(float *numbers, size_t count, uint64_t *state)
{
    for (size_t at = 0; at < count; at += RUN) {
        *state = *state * 6364136223846793005u + 1442695040888963407u; /* Knuth's generator for MMIX */
        uint32_t bits = (uint32_t)(*state >> (64 - RUN));
        for (size_t i = 0; i < RUN; i++)
            numbers[at + i] = bits & single_bits[i] ? -numbers[at + i] : numbers[at + i];
    }
}

static void mix_halves(const float *restrict from, float *restrict to, size_t count)
{
    const float *front = from, *back = from + count / 2;
    for (; back < from + count; front += STEP, back += STEP, to += 2 * STEP) {
        for (size_t i = 0; i < STEP; i++) {
            to[2 * i] = front[i] + back[i];
            to[2 * i + 1] = front[i] - back[i];
        }
    }
}

/* Writes codes_bytes(dimensions) numbers, whose squares add up to 1. The rotation is a part of the format. */
static void rotate(struct coded_vector vector, size_t dimensions, float *rotated)
{
    size_t count = codes_bytes(dimensions);
    float buffers[2][NOTE_DIMENSIONS_MAX];
    memset(buffers[0], 0, count * sizeof(float));
    codes_add_to(buffers[0], vector, dimensions);

    uint64_t state = 1;
    int present = 0;
    for (int round = 0; round < ROTATION_ROUNDS; round++) {
        flip_signs(buffers[present], count, &state);
        for (size_t reach = 1; reach < count; reach *= 2, present = !present)
            mix_halves(buffers[present], buffers[!present], count);
    }
    float squares = dot(buffers[present], buffers[present], count), scale = squares > 0 ? 1 / sqrtf(squares) : 0;
    for (size_t at = 0; at < count; at += RUN)
        for (size_t i = 0; i < RUN; i++)
            rotated[at + i] = scale * buffers[present][at + i];
}

/* ---- Notes ---- */

static void fill_lane(struct coded_vector vector, const float *rotated_centre, size_t dimensions,
                      struct sign_block *block, size_t lane)
{
    size_t count = codes_bytes(dimensions);
    float rest[NOTE_DIMENSIONS_MAX], signs[NOTE_DIMENSIONS_MAX];
    rotate(vector, dimensions, rest);
    float along = dot(rest, rotated_centre, count);
    for (size_t at = 0; at < count; at += 8) {
        for (size_t i = 0; i < 8; i++) {
            rest[at + i] -= along * rotated_centre[at + i];
            signs[at + i] = copysignf(1, rest[at + i]);
        }
        unsigned byte = 0;
        for (size_t i = 0; i < 8; i++)
            byte |= single_bits[i] & -(uint32_t)(signs[at + i] > 0);
        block->signs[at / 8 * LOOKUP_LANES + lane] = (uint8_t)byte;
    }
    float sizes = dot(signs, rest, count), factor = sizes > 0 ? dot(rest, rest, count) / sizes : 0;
    block->of_signs[lane] = factor;
    block->of_centre[lane] = along - factor * dot(signs, rotated_centre, count);
}

ALSO_WITH_AVX2 void signs_make(const struct coded_vector *vectors, size_t count, struct coded_vector centre,
                               size_t dimensions, void *block)
{
    float rotated_centre[NOTE_DIMENSIONS_MAX];
    rotate(centre, dimensions, rotated_centre);
    memset(block, 0, sign_block_bytes(dimensions));
    for (size_t lane = 0; lane < count; lane++)
        fill_lane(vectors[lane], rotated_centre, dimensions, block, lane);
}

/* ---- Queries ---- */

/* For four numbers. Returns the sum of their sizes. */
static int fill_table(uint8_t *restrict table, const int *restrict steps)
{
    /* All ones for the entries that have this bit. */
    static const int8_t with_bit[4][16] = {
        { 0, -1, 0, -1, 0, -1, 0, -1, 0, -1, 0, -1, 0, -1, 0, -1 },
        { 0, 0, -1, -1, 0, 0, -1, -1, 0, 0, -1, -1, 0, 0, -1, -1 },
        { 0, 0, 0, 0, -1, -1, -1, -1, 0, 0, 0, 0, -1, -1, -1, -1 },
        { 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, -1, -1, -1, -1, -1, -1 },
    };
    int sizes = abs(steps[0]) + abs(steps[1]) + abs(steps[2]) + abs(steps[3]);
    int of_negative = (sizes - steps[0] - steps[1] - steps[2] - steps[3]) / 2;
    for (size_t i = 0; i < 16; i++)
        table[i] = (uint8_t)(of_negative + (steps[0] & with_bit[0][i]) + (steps[1] & with_bit[1][i]) +
                             (steps[2] & with_bit[2][i]) + (steps[3] & with_bit[3][i]));
    return sizes;
}

ALSO_WITH_AVX2 void sign_query_init(struct sign_query *query, struct coded_vector vector, size_t dimensions)
{
    size_t count = codes_bytes(dimensions);
    float rotated[NOTE_DIMENSIONS_MAX];
    rotate(vector, dimensions, rotated);
    float largest = fmaxf(largest_magnitude(rotated, count), FLT_EPSILON);

    query->kernel = kernel_best();
    query->vector = vector;
    query->table_count = count / 8;
    query->step = largest / QUERY_STEPS_MAX;
    query->rounding_variance = (float)count * query->step * query->step / 12;
    int sizes = 0;
    for (size_t i = 0; i < query->table_count; i++) {
        int steps[8];
        for (size_t at = 0; at < 8; at++)
            steps[at] = (int)(rotated[8 * i + at] / query->step + (QUERY_STEPS_MAX + 0.5f)) - QUERY_STEPS_MAX;
        sizes += fill_table(query->tables[i].low, steps) + fill_table(query->tables[i].high, steps + 4);
    }
    query->sum_of_sizes = (float)sizes * query->step;
}

/* With the margin, b·v is this more than twice the sizes that agree. */
static float offset_for(const struct sign_query *query, float centre_cosine, float margin)
{
    float variance = (float)(1 - M_2_PI) * fabsf(1 - centre_cosine * centre_cosine) + query->rounding_variance;
    return margin * sqrtf(variance) - query->sum_of_sizes;
}

ALSO_WITH_AVX2 void signs_estimate(const struct sign_query *query, const struct sign_block *block,
                                   const struct sign_block *later, float centre_cosine, float margin,
                                   float *restrict cosines)
{
    float scale = 2 * query->step, offset = offset_for(query, centre_cosine, margin);
    uint16_t agreeing[LOOKUP_LANES];
    prefetch_bytes(later, sizeof *later);
    query->kernel->look_up(query->tables, query->table_count, block->signs, later->signs, agreeing);
    for (size_t i = 0; i < LOOKUP_LANES; i++)
        cosines[i] = block->of_centre[i] * centre_cosine + block->of_signs[i] * (scale * agreeing[i] + offset);
}

/* ---- Rows ---- */

void sign_row_copy(const struct sign_block *block, size_t lane, size_t dimensions, struct sign_row *row)
{
    memset(row, 0, sign_row_bytes(dimensions));
    row->of_centre = block->of_centre[lane];
    row->of_signs = block->of_signs[lane];
    for (size_t i = 0; i < codes_bytes(dimensions) / 8; i++)
        row->signs[i / 8] |= (uint64_t)block->signs[i * LOOKUP_LANES + lane] << 8 * (i % 8);
}

void sign_planes_init(struct sign_planes *planes, const struct sign_query *query)
{
    planes->query = query;
    memset(planes->words, 0, query->table_count / 8 * sizeof *planes->words);
    for (size_t at = 0; at < 8 * query->table_count; at++) {
        const uint8_t *table = at % 8 < 4 ? query->tables[at / 8].low : query->tables[at / 8].high;
        int steps = table[1 << at % 4] - table[0];
        struct sign_word *word = &planes->words[at / 64];
        word->negative |= (uint64_t)(steps < 0) << at % 64;
        for (int digit = 0; digit < SIZE_DIGITS; digit++)
            word->digits[digit] |= (uint64_t)(abs(steps) >> digit & 1) << at % 64;
    }
}

static int sizes_agreeing(const struct sign_word *word, uint64_t signs)
{
    uint64_t agreeing = signs ^ word->negative;
    return count_bits(agreeing & word->digits[0]) + 2 * count_bits(agreeing & word->digits[1]) +
           4 * count_bits(agreeing & word->digits[2]) + 8 * count_bits(agreeing & word->digits[3]);
}

ALSO_WITH_AVX2 void sign_rows_estimate(const struct sign_planes *planes, const uint8_t *rows, const uint32_t *numbers,
                                       size_t count, float centre_cosine, float margin, float *cosines)
{
    const struct sign_query *query = planes->query;
    size_t words = query->table_count / 8, row_bytes = sign_row_bytes(64 * words);
    float scale = 2 * query->step, offset = offset_for(query, centre_cosine, margin);
    for (size_t i = 0, fetched = 0; i < count; i++) {
        for (; fetched < count && fetched < i + ROWS_AHEAD; fetched++)
            prefetch_bytes(rows + numbers[fetched] * row_bytes, row_bytes);

        const struct sign_row *row = (const void *)(rows + numbers[i] * row_bytes);
        int agreeing = 0;
        for (size_t word = 0; word < words; word++)
            agreeing += sizes_agreeing(&planes->words[word], row->signs[word]);
        cosines[i] = row->of_centre * centre_cosine + row->of_signs * (scale * (float)agreeing + offset);
    }
}

/* ---- Lanes ---- */

ALSO_WITH_AVX2 uint32_t lanes_reaching(const float *cosines, float floor)
{
    uint32_t lanes = 0;
    for (size_t i = 0; i < LOOKUP_LANES; i++)
        lanes |= single_bits[i] & -(uint32_t)(cosines[i] >= floor);
    return lanes;
}

/* Floats of one sign are ordered as their bits are, and a maximum of integers is vectorized. */
ALSO_WITH_AVX2 uint32_t best_lane(const float *cosines)
{
    int32_t best = INT32_MIN;
    for (int32_t i = 0; i < LOOKUP_LANES; i++) {
        int32_t key;
        memcpy(&key, &(float){ cosines[i] + 2 }, sizeof key);
        key = (key & -LOOKUP_LANES) | i;
        best = key > best ? key : best;
    }
    return (uint32_t)best % LOOKUP_LANES;
}
