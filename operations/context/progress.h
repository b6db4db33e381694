/* progress.h - how far a call has got, in numbers that never get smaller */
#ifndef OPERATIONS_CONTEXT_PROGRESS_H
#define OPERATIONS_CONTEXT_PROGRESS_H

#include <memories/memories.h>

/* A call may run several plans, one after the other. Each plan counts its own operations. */
struct progress {
    uint32_t run; /* the plan that is running, as in engine_event; 0: none yet */
    uint32_t done, total;
    uint32_t done_before, total_before; /* of the earlier plans */
    double fraction, fraction_before;
};

/* Replaces the event's numbers, which belong to one plan, by those of the whole call. run 0: the event has none. */
void progress_count(struct progress *progress, uint32_t run, struct memories_event *event);

#endif
