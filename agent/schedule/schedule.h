/* schedule.h - follows the records, and begins the visits that are due */
#ifndef AGENT_SCHEDULE_SCHEDULE_H
#define AGENT_SCHEDULE_SCHEDULE_H

#include "agent/base/settings.h"

/* How the visits go, the worst first. */
enum progress {
    PROGRESS_NONE,     /* a visit of the watch lane is stuck, so trouble is not told */
    PROGRESS_WATCHING, /* another one is, or the store can't be read; that is an incident */
    PROGRESS_ALL,
};

/* Is called whenever the loop goes round. Returns within how many milliseconds it wants that again. */
typedef int64_t progress_fn(enum progress progress, void *user_data);

enum schedule_end {
    SCHEDULE_ENDED,
    SCHEDULE_FAILED,    /* the log says why it could not begin */
    SCHEDULE_ABANDONED, /* threads are left that hang: the process has to end without freeing anything of theirs */
};

/* Goes on until `end_fd` can be read; then it cancels the visits that run, and waits for them. context: to read the
 * records with. */
enum schedule_end schedule_run(const struct settings *settings, memories_context *context, int end_fd,
                               progress_fn *on_progress, void *user_data);

#endif
