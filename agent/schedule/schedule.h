/* schedule.h - follows the records, and begins the visits that are due */
#ifndef AGENT_SCHEDULE_SCHEDULE_H
#define AGENT_SCHEDULE_SCHEDULE_H

#include <stdbool.h>

#include "agent/base/settings.h"

/* Goes on until `end_fd` can be read; then it cancels the visits that run, and waits for them. context: to read the
 * records with. false: the log says why it could not begin. */
bool schedule_run(const struct settings *settings, memories_context *context, int end_fd);

#endif
