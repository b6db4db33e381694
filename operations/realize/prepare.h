/*
 * prepare.h - what an update does while the previous version still serves, if it has to restart nodes
 *
 * Nothing of this is on record, and the later steps do not depend on it. A node that can't be reached is skipped,
 * since the update may be what repairs it.
 */
#ifndef OPERATIONS_REALIZE_PREPARE_H
#define OPERATIONS_REALIZE_PREPARE_H

#include "operations/session/session.h"

/* Builds the new version on these nodes, unless the build may need the change: further packages, or another machine or
 * network. A build that fails ends the update before any node has restarted. */
int prepare_builds(struct session *session, memories_error **error);

/* No other node can take over from the only one, so this waits for a moment in which it has no open request. */
int prepare_only_node(struct session *session, memories_error **error);

#endif
