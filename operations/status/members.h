/*
 * members.h - what the core adds to the members of a status, so that a program can tell why one is not healthy
 *
 * docs/documents.md has the meaning of each field. The functions return 0 or MEMORIES_NO_MEMORY.
 */
#ifndef OPERATIONS_STATUS_MEMBERS_H
#define OPERATIONS_STATUS_MEMBERS_H

#include "operations/session/session.h"

/* For members that are not healthy: "reached", and "program" or "starting", by what their nodes have told of
 * `programs`. */
int members_add_programs(json_object *status, json_object *programs);

/* What is not known to be well is not healthy: the nodes in `silent` (names, as the slot `programs` tells them), and
 * those whose state the provider can't tell, unless the topology has heard from them itself. */
int members_doubt(const struct session *session, json_object *resources, json_object *silent, json_object *status);

/* Adds the nodes that are wanted and have no machine, of which the topology knows nothing: their creation was refused,
 * or has not begun. With them the status is not "running". */
int members_add_missing(const struct session *session, json_object *resources, json_object *status);

/* For a status that is complete otherwise: each member's "state", and what provider and load balancer know of those
 * that are not healthy. The keys of what belongs to no node go to "stopped_resources" if it is off, or to "hung". */
int members_add_states(const struct session *session, json_object *resources, json_object *status);

/* Of a resource that belongs to no node: why it does not work although it is on, by its provider; or NULL. */
const char *resource_hang(json_object *resource);

#endif
