/*
 * membership.h - which nodes a deployment has had, and has after an update: "membership" of its record
 *
 *     "founders": [names]          the nodes of the first deployment
 *     "joined": {name: [names]}    nodes that came later: each with the nodes that there were then, itself last
 *     "going": {name: choice}      nodes that are not wanted any more, with what the provider chose for them
 *
 * Its other members are the pending work (operations/record/pending.h).
 */
#ifndef OPERATIONS_CHANGE_MEMBERSHIP_H
#define OPERATIONS_CHANGE_MEMBERSHIP_H

#include <json-c/json.h>

#include "operations/change/update.h"
#include "operations/session/session.h"

/* The recorded choices, also those for nodes that are leaving and still exist: when one is wanted again, it stays as it
 * is. New reference; NULL with an error. */
json_object *membership_choices(struct session *session, memories_error **error);

/* The record's membership after the update. earlier: from membership_choices; wanted: an object whose keys are the
 * names of the nodes that there are to be. listed: as of member_list_ask, or NULL. New reference; NULL without memory.
 */
json_object *membership_after(struct session *session, const struct update *update, json_object *earlier,
                              json_object *wanted, json_object *listed);

/* Whether the same nodes have joined, each beside the same others. */
bool membership_has_same_joined(json_object *membership, json_object *other);

/* ---- Which nodes a cluster counts as its members: after an unfinished change, not all that are on
 * record ---- */

/* Asks the topology if nodes join on the way to `spec`, and fails if none can now. Changes nothing. *listed: the names,
 * as a new reference; NULL: no node joins, or the topology does not tell. */
int member_list_ask(struct session *session, const struct update *update, json_object *spec, json_object **listed,
                    memories_error **error);

#endif
