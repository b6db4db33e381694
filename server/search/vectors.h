/* vectors.h - the codes of one space's vectors, in a set for each model and length */
#ifndef SERVER_SEARCH_VECTORS_H
#define SERVER_SEARCH_VECTORS_H

#include "server/search/codes.h"
#include "server/search/postings.h"

#define BLOCK_ROWS ((size_t)1 << 14)

struct vector_row {
    uint32_t slot; /* of its note */
    struct coding coding;
    uint32_t place : 31;     /* of its codes in the blocks, which are filled in the order in which rows come */
    uint32_t is_dropped : 1; /* the note has lost this vector */
};

struct vector_set {
    char *model;
    size_t dimensions;
    struct vector_row *rows; /* by ascending slot */
    size_t count, rows_capacity;
    int8_t **blocks; /* each with the codes of BLOCK_ROWS rows; the first one grows to that size */
    size_t block_count, blocks_capacity, first_block_rows;
};

/* All zero is an empty one. */
struct vectors {
    struct dictionary names; /* of the sets: length and model */
    struct vector_set *sets;
    size_t count, capacity;
};

void vectors_clear(struct vectors *vectors);

/* For a slot without a vector. Slots in ascending order cost least. False if memory runs out: the vectors can only be
 * cleared then. */
bool vectors_add(struct vectors *vectors, const char *model, const float *vector, size_t dimensions, uint32_t slot);
/* Takes the slot's vector away, if it has one. It keeps its room until vectors_renumber. */
void vectors_drop(struct vectors *vectors, uint32_t slot);

/* As postings_renumber. */
bool vectors_renumber(struct vectors *vectors, const uint32_t *new_slots);

/* NULL if there is none. */
const struct vector_set *vectors_find(const struct vectors *vectors, const char *model, size_t dimensions);

static inline int8_t *vector_codes(const struct vector_set *set, size_t row)
{
    size_t place = set->rows[row].place;
    return set->blocks[place / BLOCK_ROWS] + place % BLOCK_ROWS * codes_bytes(set->dimensions);
}

/* The first row from `begin` on whose slot is not lower than this one; or the count. */
static inline size_t vector_seek(const struct vector_set *set, size_t begin, uint32_t slot)
{
    if (begin == set->count || set->rows[begin].slot >= slot)
        return begin;
    /* It is there if all notes in between are in the set, and otherwise before. */
    size_t end = begin + (slot - set->rows[begin].slot);
    if (end < set->count && set->rows[end].slot == slot)
        return end;
    for (end = end < set->count ? end : set->count; begin < end;) {
        size_t middle = begin + (end - begin) / 2;
        if (set->rows[middle].slot < slot)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

#endif
