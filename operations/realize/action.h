/*
 * action.h - carries out an action of the topology
 *
 * A pending action leaves the recorded status alone. So it needs no converge, and its failure is not the deployment's.
 */
#ifndef OPERATIONS_REALIZE_ACTION_H
#define OPERATIONS_REALIZE_ACTION_H

#include "operations/session/session.h"

/* order: see action_order.h. If the session has the lease, it goes on record first. Returns the topology's result:
 * a new reference. */
json_object *action_begin(struct session *session, json_object *order, memories_error **error);
/* Finishes the pending action before other work, if a node runs. Settles the status if there is no other work. */
int action_resume(struct session *session, memories_error **error);
/* A step: finishes it after other work, which does not fail with it. */
int action_catch_up(struct session *session, memories_error **error);
/* A step: gives it up if the deployment is stopped or deleted, or gets other data. */
int action_drop_if_moot(struct session *session, memories_error **error);

#endif
