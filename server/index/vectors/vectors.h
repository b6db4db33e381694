/*
 * vectors.h - the codes of a segment's vectors, in a set for each model and length
 *
 * A set has a row for each of its notes, by ascending slot.
 */
#ifndef SERVER_INDEX_VECTORS_H
#define SERVER_INDEX_VECTORS_H

#include "common/base/arena.h"
#include "server/index/segment/sink.h"
#include "server/index/vectors/codes.h"

#define NO_ROW UINT32_MAX

/* ---- Writing SECTION_VECTORS ---- */

/* All zero is an empty one. */
struct vectors_builder {
    struct added_vector *vectors;
    size_t count, capacity;
    struct arena arena;
};

void vectors_builder_clear(struct vectors_builder *builder);
/* Slots come in any order, each once. False if memory runs out. */
bool vectors_add(struct vectors_builder *builder, const char *model, const float *vector, size_t dimensions,
                 uint32_t slot);
void vectors_write(struct vectors_builder *builder, struct sink *sink);

/* The new slots of the sources may interleave. */
void vectors_merge(const struct source *sources, size_t count, struct sink *sink);

/* ---- Reading. All of it points into the segment. ---- */

struct vector_set {
    const char *model;
    size_t dimensions;
    uint32_t number;     /* among the segment's sets */
    uint32_t count;      /* of its rows; never 0 */
    uint32_t slot_count; /* of the segment */
    struct section slots, codings, codes;
};

uint32_t vectors_count_sets(const struct segment *segment);
/* The sets have the numbers 0, 1, 2, …, by length and model. Both give false if there is no such set. */
bool vectors_open(const struct segment *segment, uint32_t number, struct vector_set *set);
bool vectors_find(const struct segment *segment, const char *model, size_t dimensions, struct vector_set *set);

/* Whether it has one of the slots of this bitmap. NULL has all. */
bool vector_set_meets(const struct vector_set *set, const uint64_t *slots);

/* Whether each note of the segment is in it, so that rows are slots. */
static inline bool vector_set_is_full(const struct vector_set *set)
{
    return set->count == set->slot_count;
}

/* NO_SLOT behind the last row, and after damage. */
static inline uint32_t vector_slot(const struct vector_set *set, uint32_t row)
{
    if (row >= set->count)
        return NO_SLOT;
    const uint32_t *slot = vector_set_is_full(set) ? &row : SECTION_ITEMS(&set->slots, uint32_t, row, 1);
    return slot && *slot < set->slot_count ? *slot : NO_SLOT;
}

/* NO_ROW if that note is not in the set. */
uint32_t vector_row(const struct vector_set *set, uint32_t slot);

/* Lists the next rows from `*next` on whose slots are in the bitmap, and moves `*next` behind them. Returns how many
 * they are: 0 at the end. */
size_t vector_rows_within(const struct vector_set *set, const uint64_t *slots, uint32_t *next, uint32_t *rows,
                          size_t capacity);

/* What a damaged row reads as: zeros. */
extern const struct coded_vector no_vector;

static inline struct coded_vector vector_at(const struct vector_set *set, uint32_t row)
{
    size_t row_bytes = codes_bytes(set->dimensions);
    struct coded_vector vector = {
        .codes = section_read(&set->codes, row * row_bytes, row_bytes),
        .coding = SECTION_ITEMS(&set->codings, struct coding, row, 1),
    };
    return vector.codes && vector.coding ? vector : no_vector;
}

/* The same for many rows, in any order. */
void vectors_at(const struct vector_set *set, const uint32_t *rows, size_t count, struct coded_vector *vectors);

#endif
