/* realize.h - makes a deployment what its record says: all work on a deployment ends here */
#ifndef OPERATIONS_REALIZE_REALIZE_H
#define OPERATIONS_REALIZE_REALIZE_H

#include "operations/session/session.h"

/* Makes the deployment what the record's goal says: running, stopped or deleted. After a deletion the record exists
 * only in session->record. wait: false returns before the topology has converged. */
int session_realize(struct session *session, bool wait, memories_error **error);

/* The same for an update that gives the nodes nothing new to run. If the state of a node is unknown and no machine has
 * to change, it changes only the other resources, and the deployment keeps the status of `former`, its record before.
 */
int session_realize_beside_nodes(struct session *session, json_object *former, bool wait, memories_error **error);

#endif
