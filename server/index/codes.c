/* codes.c - vectors in 8 bits a number, see codes.h. All sums are doubles, in which no square of a float overflows. */
#include "server/index/codes.h"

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
