/*
 * members.h - what the core adds to the members of a status, so that a program can tell why one is not healthy
 *
 * docs/documents.md has the meaning of each field. The functions return 0 or MEMORIES_NO_MEMORY.
 */
#ifndef CORE_STATUS_MEMBERS_H
#define CORE_STATUS_MEMBERS_H

#include "core/session/session.h"

/* For members that are not healthy: "reached", and "program" or "starting", by what their nodes have told of
 * `programs`. */
int members_add_programs(json_object *status, json_object *programs);

/* Adds the nodes that are wanted and have no machine, of which the topology knows nothing: their creation was refused,
 * or has not begun. With them the status is not "running". */
int members_add_missing(const struct session *session, json_object *resources, json_object *status);

/* For a status that is complete otherwise: each member's "state", and what provider and load balancer know of those
 * that are not healthy. The keys of what is off and belongs to no node go to "stopped_resources". */
int members_add_states(const struct session *session, json_object *resources, json_object *status);

#endif
