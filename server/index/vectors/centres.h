/* centres.h - divides a set's vectors into clusters around centres, by spherical k-means on their codes */
#ifndef SERVER_INDEX_CENTRES_H
#define SERVER_INDEX_CENTRES_H

#include "server/index/segment/bits.h"
#include "server/index/vectors/signs.h"
#include "server/index/vectors/vectors.h"

#define CENTRES_MAX 2048

/* They have signs themselves, around their mean, which is behind the last one in `codes` and `codings`. */
struct centres {
    size_t count, dimensions; /* the count is a multiple of LOOKUP_LANES */
    const int8_t *codes;
    const struct coding *codings;
    const uint8_t *blocks;
};

static inline struct coded_vector centre_at(const struct centres *centres, size_t number)
{
    return (struct coded_vector){ centres->codes + number * codes_bytes(centres->dimensions),
                                  &centres->codings[number] };
}

/* By their codes. */
float centre_cosine(const struct centres *centres, size_t number, struct coded_vector vector);

struct near_centre {
    uint32_t number;
    float cosine;
};

/* Seldom it is only nearly the nearest. `ceilings` gets for each centre a cosine that it is unlikely to exceed. */
struct near_centre centres_nearest(const struct centres *centres, const struct sign_query *query, float *ceilings);

struct partition {
    struct centres centres;
    uint16_t *cluster_of;             /* by row */
    uint32_t *rows;                   /* cluster by cluster */
    uint32_t firsts[CENTRES_MAX + 1]; /* where each cluster begins in `rows`, and the last one ends */
    float tightness[CENTRES_MAX];     /* the mean cosine of a cluster's vectors with its centre */
};

/* For a set of a thousand rows or more. The result lies in the arena. NULL if the sink has failed, which gets no bytes.
 */
struct partition *partition_make(const struct vector_set *set, struct arena *arena, struct sink *sink);

#endif
