/* vectors.h - the codes of one space's vectors, in a set for each model and length */
#ifndef SERVER_SEARCH_VECTORS_H
#define SERVER_SEARCH_VECTORS_H

#include "server/search/codes.h"
#include "server/search/postings.h"

struct vector_row {
    uint32_t slot; /* of its note */
    struct coding coding;
};

struct vector_set {
    char *model;
    size_t dimensions;
    struct vector_row *rows; /* by ascending slot */
    int8_t *codes;           /* codes_bytes(dimensions) for each row */
    size_t count, rows_capacity, codes_capacity;
};

/* All zero is an empty one. */
struct vectors {
    struct dictionary names; /* of the sets: length and model */
    struct vector_set *sets;
    size_t count, capacity;
};

void vectors_clear(struct vectors *vectors);

/* Slots come in ascending order. False if memory runs out: the vectors can only be cleared then. */
bool vectors_add(struct vectors *vectors, const char *model, const float *vector, size_t dimensions, uint32_t slot);

/* As postings_renumber. */
bool vectors_renumber(struct vectors *vectors, const uint32_t *new_slots);

/* NULL if there is none. */
const struct vector_set *vectors_find(const struct vectors *vectors, const char *model, size_t dimensions);

static inline int8_t *vector_codes(const struct vector_set *set, size_t row)
{
    return set->codes + row * codes_bytes(set->dimensions);
}

#endif
