/* consoles.h - after a failure, tells what the nodes that did not come up have written to their consoles */
#ifndef CORE_LOGS_CONSOLES_H
#define CORE_LOGS_CONSOLES_H

#include "core/session/session.h"

/* Sends the lines of a few nodes as warnings with the operation "console", if `failure` may be the fault of a node. It
 * takes some seconds at most, also after the caller's time limit. */
void consoles_tell(struct session *session, const memories_error *failure);

#endif
