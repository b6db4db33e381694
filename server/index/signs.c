/* signs.c - vectors in one bit a number, see signs.h. Inner loops have a fixed length, so that they are vectorized. */
#include "server/index/signs.h"

#include <math.h>
#include <string.h>

#define RUN 16
#define ROTATION_ROUNDS 2
#define QUERY_STEPS_MAX 31     /* four of them fit into an entry of a table */
#define MARGIN_DEVIATIONS 2.7f /* of notes that only just reach the floor, one in 300 is lost */

static float dot(const float *a, const float *b, size_t count)
{
    float sums[4] = { 0 };
    for (size_t at = 0; at < count; at += 4)
        for (size_t i = 0; i < 4; i++)
            sums[i] += a[at + i] * b[at + i];
    return sums[0] + sums[1] + sums[2] + sums[3];
}

/* ---- The rotation: random signs, then sums and differences as in a Hadamard transform, but of any even length ---- */

static void flip_signs(float *numbers, size_t count, uint64_t *state)
{
    static const uint32_t masks[RUN] = { 0x1,   0x2,   0x4,   0x8,   0x10,   0x20,   0x40,   0x80,
                                         0x100, 0x200, 0x400, 0x800, 0x1000, 0x2000, 0x4000, 0x8000 };
    for (size_t at = 0; at < count; at += RUN) {
        *state = *state * 6364136223846793005u + 1442695040888963407u; /* Knuth's generator for MMIX */
        uint32_t bits = (uint32_t)(*state >> (64 - RUN));
        for (size_t i = 0; i < RUN; i++)
            numbers[at + i] = bits & masks[i] ? -numbers[at + i] : numbers[at + i];
    }
}

static void mix_halves(const float *restrict from, float *restrict to, size_t count)
{
    const float *front = from, *back = from + count / 2;
    for (; back < from + count; front += 4, back += 4, to += 8) {
        for (size_t i = 0; i < 4; i++) {
            to[2 * i] = front[i] + back[i];
            to[2 * i + 1] = front[i] - back[i];
        }
    }
}

void signs_rotate(struct coded_vector vector, size_t dimensions, float *rotated)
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

void signs_make(struct coded_vector vector, const float *rotated_centre, size_t dimensions, struct sign_block *block,
                size_t lane)
{
    size_t count = codes_bytes(dimensions);
    float rest[NOTE_DIMENSIONS_MAX], signs[NOTE_DIMENSIONS_MAX];
    signs_rotate(vector, dimensions, rest);
    float along = dot(rest, rotated_centre, count);
    for (size_t at = 0; at < count; at += 8) {
        for (size_t i = 0; i < 8; i++) {
            rest[at + i] -= along * rotated_centre[at + i];
            signs[at + i] = copysignf(1, rest[at + i]);
        }
        unsigned byte = 0;
        for (size_t i = 8; i--;)
            byte = 2 * byte + (signs[at + i] > 0);
        block->signs[at / 8 * LOOKUP_LANES + lane] = (uint8_t)byte;
    }
    float sizes = dot(signs, rest, count), factor = sizes > 0 ? dot(rest, rest, count) / sizes : 0;
    block->of_signs[lane] = factor;
    block->of_centre[lane] = along - factor * dot(signs, rotated_centre, count);
}

/* ---- Queries ---- */

/* For four numbers. Returns the sum of their sizes. */
static int fill_table(uint8_t table[16], const float *numbers, float step)
{
    int steps[4];
    table[0] = 0;
    for (int i = 0; i < 4; i++) {
        steps[i] = (int)lrintf(numbers[i] / step);
        table[0] += steps[i] < 0 ? -steps[i] : 0;
    }
    for (unsigned bits = 1; bits < 16; bits++)
        table[bits] = (uint8_t)(table[bits & (bits - 1)] + steps[__builtin_ctz(bits)]);
    return table[0] + table[15];
}

void sign_query_init(struct sign_query *query, struct coded_vector vector, size_t dimensions)
{
    size_t count = codes_bytes(dimensions);
    float rotated[NOTE_DIMENSIONS_MAX], largest = 0;
    signs_rotate(vector, dimensions, rotated);
    for (size_t i = 0; i < count; i++)
        largest = fabsf(rotated[i]) > largest ? fabsf(rotated[i]) : largest;

    query->kernel = kernel_best();
    query->table_count = count / 8;
    query->step = largest / fminf(QUERY_STEPS_MAX, (float)(UINT16_MAX / count));
    query->rounding_variance = (float)count * query->step * query->step / 12;
    int sizes = 0;
    for (size_t i = 0; i < query->table_count; i++) {
        sizes += fill_table(query->tables[i].low, rotated + 8 * i, query->step);
        sizes += fill_table(query->tables[i].high, rotated + 8 * i + 4, query->step);
    }
    query->sum_of_sizes = (float)sizes * query->step;
}

uint32_t signs_select(const struct sign_query *query, const struct sign_block *block, float centre_cosine, float floor)
{
    uint16_t agreeing[LOOKUP_LANES];
    query->kernel->look_up(query->tables, query->table_count, block->signs, agreeing);

    float variance = (float)(1 - M_2_PI) * fabsf(1 - centre_cosine * centre_cosine) + query->rounding_variance;
    float offset = MARGIN_DEVIATIONS * sqrtf(variance) - query->sum_of_sizes;
    uint32_t reaches[LOOKUP_LANES], any = 0, lanes = 0;
    for (size_t i = 0; i < LOOKUP_LANES; i++) {
        float product = 2 * query->step * agreeing[i] + offset;
        reaches[i] = block->of_centre[i] * centre_cosine + block->of_signs[i] * product >= floor;
        any |= reaches[i];
    }
    for (size_t i = LOOKUP_LANES; any && i--;)
        lanes = 2 * lanes + reaches[i];
    return lanes;
}
