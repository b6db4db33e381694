/*
 * snapshot.h - the index of one space at one moment: its segments, and which of their notes are still there
 *
 * Only a draft is changed, which one thread has made by snapshot_copy. Once it is sealed, many may read it.
 */
#ifndef SERVER_INDEX_SNAPSHOT_H
#define SERVER_INDEX_SNAPSHOT_H

#include "server/index/segment/bits.h"
#include "server/index/segment/segment.h"

#define LAYERS_MAX 8

/* Some of a segment's slots; NULL stands for all. Snapshots share it, and copy it before they change it. */
struct subset {
    atomic_uint references;
    uint32_t count;
    bool is_ranked;  /* as the live notes of a sealed snapshot are */
    uint32_t *ranks; /* see bits_rank */
    uint64_t bits[];
};

/* A copy of these bits; NULL has all. NULL if memory runs out. */
struct subset *subset_new(const uint64_t *bits, uint32_t slots);

static inline const uint64_t *subset_bits(const struct subset *subset)
{
    return subset ? subset->bits : NULL;
}

static inline bool subset_has(const struct subset *subset, uint32_t slot)
{
    return !subset || bits_has(subset->bits, slot);
}

struct layer {
    struct segment *segment;
    struct subset *current; /* the slots whose vector, or lack of one, this layer tells */
};

/* The first layer has the notes. The others are patches: segments of the same slots, with nothing but embeddings that
 * have come later. */
struct part {
    struct layer layers[LAYERS_MAX];
    size_t layer_count;
    struct subset *live;
    uint64_t terms;         /* of the live notes */
    int64_t stale_since_ms; /* since 1970: when a note or a vector of it has first gone; 0: none has */
};

/* With all notes of the segment, whose reference it takes. */
struct part part_of(struct segment *segment);
void part_clear(struct part *part);

static inline struct segment *part_segment(const struct part *part)
{
    return part->layers[0].segment;
}

static inline uint32_t part_slots(const struct part *part)
{
    return part_segment(part)->summary.count;
}

static inline uint32_t part_notes(const struct part *part)
{
    return part->live ? part->live->count : part_slots(part);
}

size_t part_bytes(const struct part *part);
bool part_has_file(const struct part *part);
bool part_is_in_files(const struct part *part);
/* As segment_scrub. */
bool part_scrub(const struct part *part);
/* As stamps_find. */
int64_t part_stamp(const struct part *part, uint32_t slot);

/* These change a draft. False if memory runs out: it can only be released then. */
bool part_remove(struct part *part, uint32_t slot);
/* Takes the patch, which supersedes the other layers for these slots. There is room for it once the patches that have
 * no other slots are dropped. */
bool part_patch(struct part *part, struct segment *patch, const uint64_t *slots);

struct snapshot {
    atomic_uint references;
    struct part *parts; /* in the order of writing */
    size_t count, capacity;
    void *_Atomic memo; /* see view.h */
};

/* A draft with the same parts; an empty one for NULL. NULL if memory runs out. */
struct snapshot *snapshot_copy(const struct snapshot *snapshot);
/* Puts a part, which it takes also if memory runs out, before the one with this index. */
bool snapshot_insert(struct snapshot *draft, size_t at, struct part part);
void snapshot_drop(struct snapshot *draft, size_t first, size_t count);
void snapshot_seal(struct snapshot *draft);

/* These two do nothing for NULL. */
struct snapshot *snapshot_hold(struct snapshot *snapshot);
void snapshot_unref(struct snapshot **snapshot);
#define AUTO_SNAPSHOT __attribute__((cleanup(snapshot_unref), unused))

#define FOR_EACH_LAYER(layer, snapshot)                                         \
    for (size_t part_ = 0; part_ < (snapshot)->count; part_++)                  \
        for (struct layer *layer = (snapshot)->parts[part_].layers,             \
                          *end_ = layer + (snapshot)->parts[part_].layer_count; \
             layer < end_; layer++)

/* What an index takes while it is open. */
struct footprint {
    size_t bytes; /* of the heap, and of the kernel's tables for its mappings */
    size_t files;
};

/* Nothing for NULL. */
struct footprint snapshot_footprint(const struct snapshot *snapshot);
size_t snapshot_notes(const struct snapshot *snapshot);
bool snapshot_is_in_files(const struct snapshot *snapshot);
bool snapshot_is_damaged(const struct snapshot *snapshot);
/* The part in which the note with this number is live, or NULL. */
struct part *snapshot_find(const struct snapshot *snapshot, int64_t number, uint32_t *slot);

#endif
