/* consoles.h - after a failure, tells what the nodes that did not come up have written to their consoles */
#ifndef OPERATIONS_LOGS_CONSOLES_H
#define OPERATIONS_LOGS_CONSOLES_H

#include "operations/session/session.h"

/* Sends the lines of a few nodes as warnings with the operation "console", if `failure` may be the fault of a node. It
 * takes some seconds at most, also after the caller's time limit. */
void consoles_tell(struct session *session, const memories_error *failure);
/* The same for the only node of a deployment whose address takes no connection, unless the node has answered. */
void consoles_tell_unreached(struct session *session);

/* Whether the provider can read consoles. */
bool consoles_are_provided(const struct session *session);
/* For a hint: the commands that show the nodes' logs. New string; NULL without memory. */
char *consoles_log_commands(const struct session *session);

#endif
