/*
 * context.h - what a note borrows from those around it
 *
 * Notes that were written in a row may belong together, as a question and its answer do; or they are separate facts.
 */
#ifndef SERVER_SEARCH_CONTEXT_H
#define SERVER_SEARCH_CONTEXT_H

#include "server/search/view.h"

#define CONTEXT_NOTES 2 /* on each side */
#define CONTEXT_MINUTES 60
#define ANSWER_SHARE 0.9f /* of a question's words, for the next note */

/* Sets the view's `cohesion`, from a sample of its notes. */
void context_measure(struct view *view);

static inline bool entries_are_near(const struct entry *a, const struct entry *b)
{
    int64_t minutes = (int64_t)a->minute - b->minute;
    return minutes >= -CONTEXT_MINUTES && minutes <= CONTEXT_MINUTES;
}

/* What a note means for a near one that is `offset` behind it, up to CONTEXT_NOTES either way; from 0 to 1. */
static inline float context_share(const struct view *view, const struct entry *lender, ptrdiff_t offset)
{
    static const float shares[2 * CONTEXT_NOTES + 1] = { 0.3f, 0.4f, 0, 0.5f, 0.45f }; /* more for what follows */
    const struct cohesion *cohesion = &view->cohesion[lender->has_clock_time];
    return offset == 1 && lender->is_question ? ANSWER_SHARE * cohesion->of_answers
                                              : shares[CONTEXT_NOTES + offset] * cohesion->of_all;
}

#endif
