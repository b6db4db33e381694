/*
 * context.c - whether a view's notes belong to their neighbours, see context.h
 *
 * They do if they have more words in common with them than with notes far away, by a paired t-test. Where there are too
 * few to tell, a time of day speaks for a conversation or a log, and what follows a question is taken for its answer.
 */
#include "server/search/context.h"

#include <math.h>

#define SAMPLES_MAX 128
#define SAMPLES_IN_ROW 8 /* they share the notes that have to be read */
#define SAMPLES_MIN 16
#define SAMPLES_TO_REFUTE 96
#define COHESION_MIN 0.02f /* enough to break a tie */
#define COHESION_BY_CLOCK 0.5f
#define T_MIN 2.5 /* context begins to count here, and counts fully from one more on */

struct differences {
    int count, sum, squares;
};

/* The words that a note has in common with those behind `before`: with two, since speakers take turns. */
static inline int common_with_next(const struct view *view, size_t position, size_t before)
{
    const struct traits *note = view_traits(view, position);
    const struct traits *first = view_traits(view, before + 1), *second = view_traits(view, before + 2);
    int count = 0;
    for (size_t i = 0; i < KEYWORD_BITS / 64; i++)
        count += count_bits(note->keywords[i] & (first->keywords[i] | second->keywords[i]));
    return count;
}

static struct cohesion cohesion_of(struct differences sample, float presumed)
{
    double t = 0;
    if (sample.count >= SAMPLES_MIN)
        t = sample.sum / sqrt(1 + sample.squares - (double)sample.sum * sample.sum / sample.count);
    float shown = (float)fmin(1, fmax(COHESION_MIN, t - T_MIN));
    if (sample.count < SAMPLES_TO_REFUTE)
        return (struct cohesion){ .of_all = fmaxf(shown, presumed), .of_answers = 1 };
    return (struct cohesion){ shown, shown };
}

void context_measure(struct view *view)
{
    struct differences samples[2] = { 0 }; /* by has_clock_time */
    size_t half = view->count > 2 ? view->count / 2 - 1 : 0;
    size_t count = half < SAMPLES_MAX ? half : SAMPLES_MAX;
    for (size_t i = 0; i < count; i++) {
        /* Two notes swap their neighbours, so that their lengths cancel out. */
        size_t a = (i - i % SAMPLES_IN_ROW) * half / count + i % SAMPLES_IN_ROW, b = a + half;
        const struct entry *first = view_entry(view, a), *second = view_entry(view, b);
        if (!entries_are_near(first, view_entry(view, a + 1)) && !entries_are_near(second, view_entry(view, b + 1)))
            continue;
        int difference = common_with_next(view, a, a) + common_with_next(view, b, b) - common_with_next(view, a, b) -
                         common_with_next(view, b, a);
        /* A conversation must not vouch for the facts beside it. */
        struct differences *sample = &samples[first->has_clock_time || second->has_clock_time];
        sample->count++;
        sample->sum += difference;
        sample->squares += difference * difference;
    }
    view->cohesion[false] = cohesion_of(samples[false], 0);
    view->cohesion[true] = cohesion_of(samples[true], COHESION_BY_CLOCK);
}
