/* progress.c - how far a call has got, see progress.h */
#include "operations/context/progress.h"

/* The share of the progress that the plans get. The rest is for what comes after them, whose length nobody knows:
 * further plans, and the time until the whole works. */
#define PLAN_SHARE 0.9

static void begin_plan(struct progress *progress, uint32_t run)
{
    progress->run = run;
    progress->done_before += progress->done;
    progress->total_before += progress->total;
    progress->done = progress->total = 0;
    progress->fraction_before = progress->fraction;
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
        double left = 1 - progress->fraction_before;
        progress->fraction = progress->fraction_before + PLAN_SHARE * left * progress->done / progress->total;
    }
    event->done = progress->done_before + progress->done;
    event->total = progress->total_before + progress->total;
    event->progress = progress->fraction;
}
