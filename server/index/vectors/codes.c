/* codes.c - vectors in 8 bits a number, see codes.h. Squares are doubles, in which that of no float overflows. */
#include "server/index/vectors/codes.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "server/notes/note.h"

#define RUN 32 /* loops of a fixed length, with a sum for each place, are vectorized */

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

double exact_cosine(const float *a, const float *b, size_t dimensions)
{
    double product = 0, a_squares = 0, b_squares = 0;
    for (size_t i = 0; i < dimensions; i++) {
        product += (double)a[i] * b[i];
        a_squares += (double)a[i] * a[i];
        b_squares += (double)b[i] * b[i];
    }
    return fmax(-1, fmin(1, product / sqrt(a_squares * b_squares)));
}
