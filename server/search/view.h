/*
 * view.h - the notes that one search is about: those that its reader sees and that pass its filter
 *
 * They have the positions 0, 1, 2, … in the order of writing. All scores are computed from the view alone, so they
 * depend neither on other notes nor on how they are divided into segments, and all replicas agree.
 */
#ifndef SERVER_SEARCH_VIEW_H
#define SERVER_SEARCH_VIEW_H

#include "server/index/segment/bits.h"
#include "server/index/segment/columns.h"
#include "server/store/inside.h"

struct snapshot;

#define PROBED_SHARE_MIN                                                                        \
    0.05 /* under a narrower filter, an approximate search would read too many clusters in vain \
          */

/* How much context counts, from 0 to 1. */
struct cohesion {
    float of_all, of_answers;
};

/* The notes of one segment that are in the view: at least one. */
struct view_part {
    const struct segment *segment;
    const uint64_t *passing;           /* by slot; NULL: all */
    const uint32_t *ranks;             /* for each word of `passing`, how many pass before it */
    uint32_t first, count;             /* of their positions */
    const struct facet_test *deferred; /* or NULL: see view_init */
};

/* Vectors of a part's notes, by the part's slots: those of its own segment, or of a patch with later embeddings. No
 * note has a vector that passes in two layers. */
struct view_layer {
    const struct view_part *part;
    const struct segment *segment; /* that has the sections of the vectors */
    const uint64_t *passing;       /* in the view, and not superseded; NULL: all */
    uint32_t count;                /* of these slots, which need not have a vector */
};

struct view {
    struct view_part *parts;   /* in the order of writing */
    struct view_layer *layers; /* in the order of their parts */
    size_t part_count, layer_count;
    uint32_t count;
    /* One block from malloc that searches of the same notes may share: it is set once, by compare-and-swap, and freed
     * with the snapshot. NULL under a filter. */
    void *_Atomic *memo;
    /* Only in a search with a text */
    double mean_terms;
    uint32_t short_terms;        /* a shorter note counts as so long */
    struct cohesion cohesion[2]; /* by has_clock_time; see context.h */

    const struct snapshot *snapshot;
    struct arena arena;
};

/* The view has to be cleared also after a failure. Without a box in the filter, the reader may be NULL.
 * A search that looks at few notes, and needs no statistics of the others, may defer a box and a period that many notes
 * pass. A note of the view is then a hit only if view_admits it. */
int view_init(struct view *view, struct snapshot *snapshot, struct reader *reader, const struct filter *filter,
              bool may_defer, struct problem *problem);
/* A failure is recorded in the reader's database. */
bool view_admits(const struct view_part *part, struct reader *reader, uint32_t slot);
void view_clear(struct view *view);
#define AUTO_VIEW __attribute__((cleanup(view_clear)))

/* The mean length of its notes' texts; never 0. */
double view_mean_terms(const struct view *view);

/* Where a note of the view lies. */
struct spot {
    const struct view_part *part;
    uint32_t slot;
};

static inline bool view_passes(const struct view_part *part, uint32_t slot)
{
    return !part->passing || bits_has(part->passing, slot);
}

/* Of a slot that passes. */
static inline uint32_t view_position(const struct view_part *part, uint32_t slot)
{
    if (!part->passing)
        return part->first + slot;
    uint64_t before = part->passing[slot / 64] & (((uint64_t)1 << slot % 64) - 1);
    return part->first + part->ranks[slot / 64] + (uint32_t)count_bits(before);
}

/* By two binary searches: for a neighbour, a step costs less. */
struct spot view_spot(const struct view *view, size_t position);

/* Each steps to the neighbour in the view. False if there is none: the spot stays then. */
bool view_next(const struct view *view, struct spot *spot);
bool view_previous(const struct view *view, struct spot *spot);

static inline const struct entry *spot_entry(struct spot spot)
{
    return segment_entry(spot.part->segment, spot.slot);
}

static inline const struct entry *view_entry(const struct view *view, size_t position)
{
    return spot_entry(view_spot(view, position));
}

static inline const struct traits *view_traits(const struct view *view, size_t position)
{
    struct spot spot = view_spot(view, position);
    return segment_traits(spot.part->segment, spot.slot);
}

static inline int64_t view_number(const struct view *view, size_t position)
{
    struct spot spot = view_spot(view, position);
    return segment_number(spot.part->segment, spot.slot);
}

#endif
