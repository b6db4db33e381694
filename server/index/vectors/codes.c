/* codes.c - vectors in 8 bits a number, see codes.h. Squares are doubles, in which that of no float overflows. */
#include "server/index/vectors/codes.h"

#include <math.h>
#include <string.h>

/* To the nearest code. Moving the value above zero spares a branch on its sign, which can't be predicted. */
static int round_to_code(double value)
{
    return (int)(value + (CODE_MAX + 0.5)) - CODE_MAX;
}

struct coding codes_make(const float *vector, size_t dimensions, int8_t *codes)
{
    double largest = 0, squares = 0;
    for (size_t i = 0; i < dimensions; i++) {
        double size = fabs(vector[i]);
        largest = size > largest ? size : largest;
        squares += size * size;
    }

    double stretch = CODE_MAX / largest, lost_squares = 0;
    for (size_t i = 0; i < dimensions; i++) {
        double stretched = vector[i] * stretch;
        int code = round_to_code(stretched);
        codes[i] = (int8_t)code;
        lost_squares += (stretched - code) * (stretched - code);
    }
    memset(codes + dimensions, 0, codes_bytes(dimensions) - dimensions);

    double scale = 1 / (stretch * sqrt(squares));
    return (struct coding){ .scale = (float)scale, .residue = (float)(scale * sqrt(lost_squares)) };
}

/* A loop of fixed length, for which compilers use vector instructions. */
static void add_step(float *restrict sum, const int8_t *restrict codes, float scale)
{
    for (size_t i = 0; i < CODE_STEP_BYTES; i++)
        sum[i] += scale * codes[i];
}

void codes_add_to(float *sum, struct coded_vector vector, size_t dimensions)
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
