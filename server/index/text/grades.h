/*
 * grades.h - the postings of a frequent key once more, as bitmaps, so that 64 notes are dealt with at once
 *
 * A note has the grade 0 if it lacks the key, and otherwise 1, 2 or 3, by what the key is worth in it.
 */
#ifndef SERVER_INDEX_GRADES_H
#define SERVER_INDEX_GRADES_H

#include "server/index/segment/sink.h"
#include "server/index/text/shape.h"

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
