/*
 * shape.h - a note's entry in six bits: a class of lengths, and two flags
 *
 * The payload of a word's posting is its spelling, and below that its note's shape. So a score can be bounded from the
 * postings alone, which are read in a row, while each entry would be a cache miss.
 */
#ifndef SERVER_INDEX_SHAPE_H
#define SERVER_INDEX_SHAPE_H

#include "server/index/segment/columns.h"

#define SHAPE_BITS 6
#define SHAPES (1u << SHAPE_BITS)
#define SHAPE_IS_QUESTION 1u
#define SHAPE_HAS_CLOCK_TIME 2u
#define SHAPE_KINDS 4u /* the combinations of these */
#define QUESTION_KINDS (1u << SHAPE_IS_QUESTION | 1u << (SHAPE_IS_QUESTION | SHAPE_HAS_CLOCK_TIME))

/* The least length of such a note. */
static inline uint32_t shape_terms_min(unsigned shape)
{
    static const uint16_t terms[SHAPES / SHAPE_KINDS] = {
        0, 5, 8, 12, 16, 20, 25, 31, 39, 49, 62, 80, 110, 160, 256, 512,
    };
    return terms[shape / SHAPE_KINDS];
}

static inline uint32_t shape_terms_max(unsigned shape)
{
    return shape + SHAPE_KINDS < SHAPES ? shape_terms_min(shape + SHAPE_KINDS) - 1 : UINT32_MAX;
}

static inline unsigned shape_of(const struct entry *entry)
{
    unsigned shape = entry->is_question * SHAPE_IS_QUESTION | entry->has_clock_time * SHAPE_HAS_CLOCK_TIME;
    while (entry->terms > shape_terms_max(shape))
        shape += SHAPE_KINDS;
    return shape;
}

#endif
