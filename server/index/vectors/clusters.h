/* clusters.h - the large sets of a segment's vectors once more, for approximate search: as signs, cluster by cluster */
#ifndef SERVER_INDEX_CLUSTERS_H
#define SERVER_INDEX_CLUSTERS_H

#include <math.h>

#include "server/index/vectors/centres.h"

#define CLUSTERED_ROWS_MIN 2048
#define CLUSTERS_READ_MIN 16 /* by each search, whatever their reach */

/* Whether it has a large set, and no clusters yet. */
bool clusters_are_wanted(const struct segment *segment);
/* Writes SECTION_CLUSTERS for the segment's SECTION_VECTORS. It takes seconds for a large one. */
void clusters_write(const struct segment *segment, struct sink *sink);

struct cluster_header {
    uint32_t offset, count;
    float tightness; /* the mean cosine of its vectors with the centre */
    float spread;    /* the sine that goes with it, times a share that trial queries have shown to be enough */
};

static inline float sine_for(float cosine)
{
    return sqrtf(fabsf(1 - cosine * cosine));
}

/* A cosine with the query that hardly any note of the cluster exceeds: in the terms of signs.h, a s and a share of
 * |r| |w|. It rises with s, the centre's cosine. */
static inline float cluster_reach(const struct cluster_header *header, float cosine)
{
    return header->tightness * cosine +
           header->spread * sine_for(cosine < header->tightness ? cosine : header->tightness);
}

/* Replaces the cosines of LOOKUP_LANES centres by the reaches of their clusters, or by a little more. */
void clusters_reach(const struct cluster_header *headers, float *cosines);

/* Those of one set. It points into the segment. */
struct clusters {
    struct centres centres;
    const struct cluster_header *headers;
    const struct section *section;
    struct section rows; /* a `struct sign_row` for each of the set's, around the centres' mean; none before format 3 */
};

/* False if the set has none. */
bool clusters_open(const struct segment *segment, const struct vector_set *set, struct clusters *clusters);

struct cluster {
    uint32_t count;
    const uint32_t *slots;
    const uint8_t *blocks; /* a `struct sign_block` for each LOOKUP_LANES of the slots */
};

/* A damaged one is empty. */
struct cluster clusters_at(const struct clusters *clusters, uint32_t number);

#endif
