/* switching.h - the steps that switch nodes on and off, with what follows for a cluster */
#ifndef OPERATIONS_REALIZE_SWITCHING_H
#define OPERATIONS_REALIZE_SWITCHING_H

#include "operations/session/session.h"

/* The nodes may have been switched off since it was decided that some leave. All have to run to release them. */
int switch_on_members(struct session *session, memories_error **error);
/* What has failed with *error does not keep the other nodes off. If one is lost, heal needs them to release it. */
void switch_on_others(struct session *session, memories_error **error);
/* A stop is done when all machines are off. What else has failed, such as the rest of an update, waits for the next
 * start. */
int switch_off_all(struct session *session, memories_error **error);

#endif
