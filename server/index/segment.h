/*
 * segment.h - a run of one space's notes, as sections of bytes that never change; on the heap, or a mapped file
 *
 * Its notes have the slots 0, 1, 2, … in the order of writing: by revision and position, as on all replicas.
 */
#ifndef SERVER_INDEX_SEGMENT_H
#define SERVER_INDEX_SEGMENT_H

#include "server/index/section.h"

#define SEGMENT_NOTES_MAX ((uint32_t)1 << 18)
#define NO_SLOT UINT32_MAX

enum section_kind {
    /* columns.h */
    SECTION_ENTRIES,
    SECTION_TRAITS,
    SECTION_NUMBERS,
    SECTION_PERIODS,
    SECTION_ZONES,
    SECTION_WRITINGS,
    SECTION_BOUNDS,
    SECTION_EXTENTS,
    SECTION_BY_NUMBER,
    SECTION_BY_FINGERPRINT,
    /* postings.h */
    SECTION_WORDS,
    SECTION_TAG_WORDS,
    SECTION_TAGS,
    /* vectors.h */
    SECTION_VECTORS,
    SECTION_CLUSTERS,
    SECTION_KINDS
};

struct segment_summary {
    uint32_t count;         /* of its slots */
    int32_t offset_minutes; /* no zone is further from UTC */
    uint64_t terms;         /* of all texts */
    int64_t least_number, greatest_number;
};

struct segment {
    struct segment_summary summary;
    struct section sections[SECTION_KINDS]; /* one that was not written is empty */
    struct checks checks;
    atomic_uint references;
};

struct segment *segment_hold(struct segment *segment);
/* Does nothing for NULL. */
void segment_release(struct segment *segment);

/* One input of a merge. */
struct source {
    const struct segment *segment;
    const uint32_t *new_slots; /* by slot: ascending, or NO_SLOT for what is dropped */
};

#endif
