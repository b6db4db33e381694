/*
 * post.h - the thread that delivers the notices of incidents
 *
 * On each route they go one by one, in their order; a route that fails is tried again with growing pauses, and holds up
 * no other.
 */
#ifndef AGENT_NOTICES_POST_H
#define AGENT_NOTICES_POST_H

#include <stdbool.h>

#include "agent/base/settings.h"

/* Opens the incidents too. false: the log says why it can't. */
bool post_start(const struct settings *settings);
/* Whether the thread itself hangs. A recipient that does is no such case. */
bool post_is_stuck(void);
/* Goes on for a moment with what is due. The rest is left to the next agent. */
void post_stop(void);

#endif
