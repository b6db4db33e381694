/*
 * codes.h - a vector's direction in 8 bits a number, and how far a cosine of such codes can be from the true one
 *
 * Let u be a vector of length 1, c its codes and s their scale: u = s c + e. Let the query be v = t d + f likewise.
 * Then
 *
 *     u·v - s t c·d  =  e·v + (u - e)·f
 *
 * and by the Cauchy-Schwarz inequality this is at most |e| + (1 + |e|) |f| in size. c·d is a sum of integers, and
 * exact.
 */
#ifndef SERVER_INDEX_CODES_H
#define SERVER_INDEX_CODES_H

#include "server/index/vectors/kernels.h"

/* Covers the rounding of `residue`, which is below 1, and of the few operations on floats here: each is below 2^-23. */
#define COSINE_ROUNDING 1e-5f

struct coding {
    float scale;   /* s */
    float residue; /* |e| */
};

static inline size_t codes_bytes(size_t dimensions)
{
    return (dimensions + CODE_STEP_BYTES - 1) / CODE_STEP_BYTES * CODE_STEP_BYTES;
}

/* Of a multiple of CODE_STEP_BYTES numbers. */
float largest_magnitude(const float *numbers, size_t count);

/* Writes codes_bytes(dimensions) codes. The numbers are finite, and not all zero. */
struct coding codes_make(const float *vector, size_t dimensions, int8_t *codes);

struct coded_vector {
    const int8_t *codes;
    const struct coding *coding;
};

/* Adds the direction that the codes stand for to codes_bytes(dimensions) numbers. */
void codes_add_to(float *sum, struct coded_vector vector, size_t dimensions);

/* The true cosine is within `error` of `cosine`. */
struct estimate {
    float cosine, error;
};

static inline struct estimate codes_estimate(struct coding note, struct coding query, int32_t product)
{
    return (struct estimate){
        .cosine = note.scale * query.scale * (float)product,
        .error = note.residue + (1 + note.residue) * query.residue + COSINE_ROUNDING,
    };
}

/* The true one. Products of floats are exact in a double and are added in a fixed order, so all processors agree. */
double exact_cosine(const float *a, const float *b, size_t dimensions);

#endif
