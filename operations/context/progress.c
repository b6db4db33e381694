/* progress.c - how far a call has got, see progress.h */
#include "operations/context/progress.h"

#include <sys/param.h>

#include "common/base/clock.h"

/* The share of the progress that the plans get. The rest is for what comes after them, whose length nobody knows:
 * further plans, and the time until the whole works. */
#define PLAN_SHARE 0.9

static void begin_plan(struct progress *progress, uint32_t run)
{
    progress->run = run;
    progress->done_before += progress->done;
    progress->total_before += progress->total;
    progress->done = progress->total = 0;
    progress->counted_before = progress->counted;
}

void progress_count(struct progress *progress, uint32_t run, struct memories_event *event)
{
    if (run && run != progress->run)
        begin_plan(progress, run);
    if (run && event->total) {
        /* events come from several threads, so an older number may arrive after a newer one */
        if (event->done > progress->done)
            progress->done = event->done;
        progress->total = event->total;
        double left = 1 - progress->counted_before;
        progress->counted = progress->counted_before + PLAN_SHARE * left * progress->done / progress->total;
    }
    event->elapsed_ms = progress->began_ms ? clock_monotonic_ms() - progress->began_ms : 0;
    double spent_ms = (double)event->elapsed_ms, ahead_ms = (double)progress->ahead_ms;
    double estimate = progress->ahead_ms ? spent_ms / (spent_ms + ahead_ms) : progress->counted;
    progress->fraction = MAX(progress->fraction, estimate);
    event->done = progress->done_before + progress->done;
    event->total = progress->total_before + progress->total;
    event->progress = progress->fraction;
}
