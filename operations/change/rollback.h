/* rollback.h - goes back to a configuration that has worked (releases.h), after a failed update or on request */
#ifndef OPERATIONS_CHANGE_ROLLBACK_H
#define OPERATIONS_CHANGE_ROLLBACK_H

#include "operations/session/session.h"

/* To be called when the work on the recorded configuration has failed with *error. If its update has asked for it,
 * brings the deployment back to what it was when it last worked, unless that loses data. *error stays the update's
 * error; what became of the return is added to it. wants_nodes_on: the caller has asked for running nodes rather than
 * for the change, so a node that a refused change has left off gets back what it had, whatever the update has asked
 * for. */
void rollback_if_due(struct session *session, bool wants_nodes_on, memories_error **error);

/* Goes back because the caller asks for it. The session must be locked. release: from way_back.h; flags: as of
 * memories_roll_back. */
int rollback_run(struct session *session, json_object *release, uint32_t flags, memories_error **error);
/* What that would do, as the answer of memories_plan_update. */
char *rollback_plan_text(struct session *session, json_object *release, memories_error **error);

#endif
