/*
 * segment.h - a run of one space's notes, as sections of bytes that never change; on the heap, or a mapped file
 *
 * Its notes have the slots 0, 1, 2, … in the order of writing: by revision and position, as on all replicas.
 */
#ifndef SERVER_INDEX_SEGMENT_H
#define SERVER_INDEX_SEGMENT_H

#include "server/index/segment/section.h"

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
    SECTION_LENGTHS,
    SECTION_BY_NUMBER,
    SECTION_BY_FINGERPRINT,
    /* columns.h */
    SECTION_STAMPS,
    /* postings.h */
    SECTION_WORDS,
    SECTION_TAG_WORDS,
    SECTION_TAGS,
    SECTION_DAYS,
    /* vectors.h */
    SECTION_VECTORS,
    SECTION_CLUSTERS,
    SECTION_KINDS
};

/* A note's place in the order of writing. */
struct order {
    int64_t revision, position, number;
};

/* For qsort, too. */
int order_compare(const void *left, const void *right);

struct segment_summary {
    uint32_t count;         /* of its slots */
    int32_t offset_minutes; /* no zone is further from UTC */
    uint64_t terms;         /* of all texts */
    int64_t least_number, greatest_number;
    struct order first, last; /* its notes lie between them */
};

struct segment {
    struct segment_summary summary;
    struct section sections[SECTION_KINDS]; /* one that was not written is empty */
    uint32_t format;
    struct checks checks;
    atomic_uint references;
    struct irregular_tags *_Atomic irregular_tags; /* NULL until text/tags.c needs them; then one block from malloc */
    /* Only of a file */
    struct mapping *mapping;
    uint64_t name;
    int directory;       /* of the store; borrowed */
    atomic_bool is_kept; /* the file outlasts the last reference */
};

/* Where a section lies in a segment's bytes. */
struct section_place {
    uint64_t offset, length;
};

/* Takes bytes from malloc, unless memory runs out. The segment has one reference. */
struct segment *segment_new(const uint8_t *bytes, size_t length, const struct section_place places[SECTION_KINDS],
                            const struct segment_summary *summary);

/* Raise it with each change of a section, or of the terms that server/words gives. A file of an earlier format is
 * searched until upkeep has rewritten it; the notes of one before the oldest are indexed again at once. */
#define SEGMENT_FORMAT 3u
#define SEGMENT_FORMAT_OLDEST 1u

static inline bool segment_format_is_readable(uint32_t format)
{
    return format >= SEGMENT_FORMAT_OLDEST && format <= SEGMENT_FORMAT;
}

/* A file has the sections, filled up to whole blocks; a checksum for each block; and this. */
struct segment_footer {
    struct segment_summary summary;
    struct section_place places[SECTION_KINDS];
    uint64_t name, blocks;
    uint32_t format;
    uint32_t checksum; /* of the footer up to here */
};

/* Maps a file of folder.h, and reads only its footer. NULL with errno; EBADMSG: it is damaged, or of another format. */
struct segment *segment_open(int directory, uint64_t name);

struct segment *segment_hold(struct segment *segment);
/* Does nothing for NULL. */
void segment_release(struct segment *segment);

/* Holds all of a file against its checksums, also what was read before. Returns whether it is sound. */
bool segment_scrub(struct segment *segment);

/* One input of a merge. */
struct source {
    const struct segment *segment;
    const uint32_t *new_slots; /* by slot: ascending, or NO_SLOT for what is dropped */
};

#endif
