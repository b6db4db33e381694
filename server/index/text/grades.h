/*
 * grades.h - the postings of a frequent key once more, as bitmaps, so that 64 notes are dealt with at once
 *
 * A note has the grade 0 if it lacks the key, and otherwise 1, 2 or 3, by what the key is worth in it.
 */
#ifndef SERVER_INDEX_GRADES_H
#define SERVER_INDEX_GRADES_H

#include "server/index/segment/columns.h"
#include "server/index/segment/sink.h"

/* ---- A note's entry in six bits: a class of lengths, and two flags ----
 *
 * The payload of a word's posting is its spelling, and below that its note's shape. So a score can be bounded from the
 * postings alone, which are read in a row, while each entry would be a cache miss. */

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

/* ---- grades.c ---- */

/* BM25's parameters, and the most that a grade is worth. They are part of the segments' format. */
#define SATURATION 0.9f    /* k1 */
#define LENGTH_WEIGHT 0.3f /* b */
#define GRADE_1_WORTH 0.56f
#define GRADE_2_WORTH 0.72f

#define STRETCH_SLOTS 128

/* A word that a note of so many terms has n times is worth n / (n + this). */
static inline float damping_of(uint32_t terms, float mean_terms)
{
    return SATURATION * (1 - LENGTH_WEIGHT) + SATURATION * LENGTH_WEIGHT / mean_terms * (float)terms;
}

enum plane {
    PLANE_LOW, /* the two bits of the grade */
    PLANE_HIGH,
    PLANE_ASKS, /* the note has the key, and is a question */
    PLANES
};

struct grades_summary {
    uint32_t slots, postings;
    float mean_terms; /* that worths were computed with */
    float greatest_worth;
    uint16_t kinds, capitals; /* a bit for each kind of shape, and for each `enum capitals`, that occurs */
};

/* In a file these follow each other, from a multiple of 8 bytes on. */
struct grades {
    const uint64_t *planes; /* PLANES bitmaps by slot; NULL: there are no grades */
    const uint32_t *starts; /* for each stretch of slots that has the key, the index of its first posting */
    struct grades_summary summary;
};

/* Those that end with the section. */
struct grades grades_read(const struct section *section);

/* Makes the grades of one list after the other. */
struct grader {
    uint64_t *planes;
    uint32_t *starts;
    struct grades_summary summary;
    float dampings[SHAPES];
    uint32_t slot, occurrences; /* of the last note */
};

/* False if memory runs out. All zero can be cleared too. */
bool grader_init(struct grader *grader, uint32_t slots, float mean_terms);
void grader_clear(struct grader *grader);

void grader_begin(struct grader *grader);
void grader_add(struct grader *grader, const uint32_t *postings, size_t count);
void grader_write(const struct grader *grader, struct sink *sink);

#endif
