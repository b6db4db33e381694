/* clusters.h - the large sets of a segment's vectors once more, for approximate search: as signs, cluster by cluster */
#ifndef SERVER_INDEX_CLUSTERS_H
#define SERVER_INDEX_CLUSTERS_H

#include "server/index/centres.h"
#include "server/index/signs.h"

#define CLUSTERED_ROWS_MIN 2048

/* Whether it has a large set, and no clusters yet. */
bool clusters_are_wanted(const struct segment *segment);
/* Writes SECTION_CLUSTERS for the segment's SECTION_VECTORS. It takes seconds for a large one. */
void clusters_write(const struct segment *segment, struct sink *sink);

/* Those of one set. It points into the segment. */
struct clusters {
    struct centres centres;
    uint32_t depth; /* so many notes of the nearest clusters have held nearly all neighbours of trial queries */
    struct section extents, members;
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
