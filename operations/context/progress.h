/* progress.h - how far a call has got, in numbers that never get smaller */
#ifndef OPERATIONS_CONTEXT_PROGRESS_H
#define OPERATIONS_CONTEXT_PROGRESS_H

#include <memories/memories.h>

/* A call may run several plans, one after the other. Each plan counts its own operations. */
struct progress {
    uint32_t run; /* the plan that is running, as in engine_event; 0: none yet */
    uint32_t done, total;
    uint32_t done_before, total_before; /* of the earlier plans */
    double counted, counted_before;     /* the fraction by the operations alone */
    double fraction;
    int64_t began_ms;
    int64_t ahead_ms; /* see context_expect; 0: the operations count */
};

/* Replaces the event's numbers, which belong to one plan, by those and the time of the whole call. run 0: the event has
 * none. */
void progress_count(struct progress *progress, uint32_t run, struct memories_event *event);

#endif
