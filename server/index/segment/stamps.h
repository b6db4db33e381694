/* stamps.h - which embedding a segment has of each note, so that a later one is noticed */
#ifndef SERVER_INDEX_STAMPS_H
#define SERVER_INDEX_STAMPS_H

#include "server/index/segment/sink.h"

/* SECTION_STAMPS has one for each note with an embedding, by ascending slot. */
struct stamp {
    uint64_t slot;
    int64_t revision; /* of the embedding */
};

/* The revision of this note's embedding; 0 if it has none. */
int64_t stamps_find(const struct segment *segment, uint32_t slot);

/* The sources' new slots may interleave. */
void stamps_merge(const struct source *sources, size_t count, struct sink *sink);

#endif
