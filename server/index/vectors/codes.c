/* codes.c - vectors in 8 bits a number, see codes.h. Squares are doubles, in which that of no float overflows. */
#include "server/index/vectors/codes.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "server/notes/note.h"

#define RUN 32 /* loops of a fixed length, with a sum for each place, are vectorized */
#define EXACT_RUN 4

/* To the nearest code. Moving the value above zero spares a branch on its sign, which can't be predicted. */
static int round_to_code(double value)
{
    return (int)(value + (CODE_MAX + 0.5)) - CODE_MAX;
}

ALSO_WITH_AVX2 float largest_magnitude(const float *numbers, size_t count)
{
    float largest[RUN] = { 0 };
    for (size_t at = 0; at < count; at += RUN)
        for (size_t i = 0; i < RUN; i++)
            largest[i] = MAX(fabsf(numbers[at + i]), largest[i]);
    for (size_t i = 1; i < RUN; i++)
        largest[0] = MAX(largest[i], largest[0]);
    return largest[0];
}

ALSO_WITH_AVX2 struct coding codes_make(const float *vector, size_t dimensions, int8_t *restrict codes)
{
    size_t count = codes_bytes(dimensions);
    float padded[NOTE_DIMENSIONS_MAX];
    memset(mempcpy(padded, vector, dimensions * sizeof *vector), 0, (count - dimensions) * sizeof *vector);

    double stretch = (double)CODE_MAX / largest_magnitude(padded, count), squares[RUN] = { 0 },
           lost_squares[RUN] = { 0 };
    for (size_t at = 0; at < count; at += RUN) {
        for (size_t i = 0; i < RUN; i++) {
            double stretched = padded[at + i] * stretch;
            int code = round_to_code(stretched);
            codes[at + i] = (int8_t)code;
            squares[i] += stretched * stretched;
            lost_squares[i] += (stretched - code) * (stretched - code);
        }
    }
    for (size_t i = 1; i < RUN; i++) {
        squares[0] += squares[i];
        lost_squares[0] += lost_squares[i];
    }
    double scale = 1 / sqrt(squares[0]);
    return (struct coding){ .scale = (float)scale, .residue = (float)(scale * sqrt(lost_squares[0])) };
}

static void add_step(float *restrict sum, const int8_t *restrict codes, float scale)
{
    for (size_t i = 0; i < CODE_STEP_BYTES; i++)
        sum[i] += scale * codes[i];
}

ALSO_WITH_AVX2 void codes_add_to(float *sum, struct coded_vector vector, size_t dimensions)
{
    for (size_t at = 0; at < dimensions; at += CODE_STEP_BYTES)
        add_step(sum + at, vector.codes + at, vector.coding->scale);
}

ALSO_WITH_AVX2 double exact_cosine(const float *a, const float *b, size_t dimensions)
{
    double products[EXACT_RUN] = { 0 }, a_squares[EXACT_RUN] = { 0 }, b_squares[EXACT_RUN] = { 0 };
    size_t at = 0;
    for (; at + EXACT_RUN <= dimensions; at += EXACT_RUN) {
        for (size_t i = 0; i < EXACT_RUN; i++) {
            products[i] += (double)a[at + i] * b[at + i];
            a_squares[i] += (double)a[at + i] * a[at + i];
            b_squares[i] += (double)b[at + i] * b[at + i];
        }
    }
    for (; at < dimensions; at++) {
        products[0] += (double)a[at] * b[at];
        a_squares[0] += (double)a[at] * a[at];
        b_squares[0] += (double)b[at] * b[at];
    }

    for (size_t i = 1; i < EXACT_RUN; i++) {
        products[0] += products[i];
        a_squares[0] += a_squares[i];
        b_squares[0] += b_squares[i];
    }
    return fmax(-1, fmin(1, products[0] / sqrt(a_squares[0] * b_squares[0])));
}
