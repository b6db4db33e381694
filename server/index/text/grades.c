/* grades.c - makes and reads the bitmaps of a frequent key, see grades.h */
#include "server/index/text/grades.h"

#include <stdlib.h>

#include "server/index/segment/bits.h"
#include "server/index/text/postings.h"
#include "server/words/terms.h"

/* Of planes and starts. */
static size_t bytes_for(size_t slots)
{
    return PLANES * bits_words(slots) * sizeof(uint64_t) + (slots / STRETCH_SLOTS + 1) * sizeof(uint32_t);
}

static bool is_plausible(const struct grades_summary *summary, const uint64_t *planes)
{
    for (size_t plane = 1; summary->slots % 64 && plane <= PLANES; plane++)
        if (planes[plane * bits_words(summary->slots) - 1] >> summary->slots % 64)
            return false;
    return summary->mean_terms > 0 && summary->greatest_worth > 0 && summary->greatest_worth <= 1;
}

struct grades grades_read(const struct section *section)
{
    const struct grades_summary *summary = section_read_end(section, sizeof *summary);
    const void *bytes = summary ? section_read_end(section, bytes_for(summary->slots) + sizeof *summary) : NULL;
    if (!bytes || (uintptr_t)bytes % sizeof(uint64_t) || !is_plausible(summary, bytes)) {
        section_condemn(section);
        return (struct grades){ 0 };
    }
    const uint64_t *planes = bytes;
    return (struct grades){ planes, (const uint32_t *)(planes + PLANES * bits_words(summary->slots)), *summary };
}

bool grader_init(struct grader *grader, uint32_t slots, float mean_terms)
{
    *grader = (struct grader){ malloc(bytes_for(slots)), .summary = { .slots = slots, .mean_terms = mean_terms } };
    if (!grader->planes)
        return false;
    grader->starts = (uint32_t *)(grader->planes + PLANES * bits_words(slots));
    for (unsigned shape = 0; shape < SHAPES; shape++)
        grader->dampings[shape] = damping_of(shape_terms_min(shape), mean_terms);
    return true;
}

void grader_clear(struct grader *grader)
{
    free(grader->planes);
}

void grader_begin(struct grader *grader)
{
    struct grades_summary *summary = &grader->summary;
    memset(grader->planes, 0, bytes_for(summary->slots));
    *summary = (struct grades_summary){ .slots = summary->slots, .mean_terms = summary->mean_terms };
    grader->slot = NO_SLOT;
}

void grader_add(struct grader *grader, const uint32_t *postings, size_t count)
{
    struct grades_summary summary = grader->summary;
    size_t words = bits_words(summary.slots);
    for (size_t i = 0; i < count && posting_slot(postings[i]) < summary.slots; i++, summary.postings++) {
        uint32_t slot = posting_slot(postings[i]), shape = postings[i] % SHAPES;
        if (slot / STRETCH_SLOTS != grader->slot / STRETCH_SLOTS)
            grader->starts[slot / STRETCH_SLOTS] = summary.postings;
        grader->occurrences = grader->occurrences * (slot == grader->slot) + 1;
        grader->slot = slot;

        float times = (float)grader->occurrences, worth = times / (times + grader->dampings[shape]);
        unsigned grade = 1 + (worth > GRADE_1_WORTH) + (worth > GRADE_2_WORTH);
        uint64_t *word = grader->planes + slot / 64, bit = (uint64_t)1 << slot % 64;
        word[PLANE_LOW * words] = (word[PLANE_LOW * words] & ~bit) | bit * (grade % 2);
        word[PLANE_HIGH * words] |= bit * (grade / 2);
        word[PLANE_ASKS * words] |= bit * (shape & SHAPE_IS_QUESTION);

        summary.greatest_worth = worth > summary.greatest_worth ? worth : summary.greatest_worth;
        summary.kinds |= 1u << shape % SHAPE_KINDS;
        summary.capitals |= 1u << (postings[i] / SHAPES & SPELLING_CAPITALS);
    }
    grader->summary = summary;
}

void grader_write(const struct grader *grader, struct sink *sink)
{
    sink_align(sink, sizeof(uint64_t));
    sink_write(sink, grader->planes, bytes_for(grader->summary.slots));
    sink_write(sink, &grader->summary, sizeof grader->summary);
}
