/*
 * replacement.h - the data that a plan loses with the nodes that it replaces
 *
 * The spec says which nodes hold data (nodes[].data), or that all nodes have to keep theirs (rollout.replace). Such a
 * node may be replaced in two ways: by heal, which lets the topology release it first, or by any change if the caller
 * has allowed the loss of data for it (MEMORIES_ALLOW_DATA_LOSS). What is allowed is recorded as PENDING_REPLACING,
 * so that resume goes on with it. A node that keeps its data disk loses nothing with its machine.
 */
#ifndef OPERATIONS_CONVERGE_REPLACEMENT_H
#define OPERATIONS_CONVERGE_REPLACEMENT_H

#include "operations/session/session.h"

/* The data that are lost when `plan` is run: [{"node", "key", "paths": [where the data are, as far as known], "reason",
 * "gone": true if the node is lost or broken already, "shrinks": true if the reason is a smaller disk}]. spec: the
 * wanted one; the recorded one counts too. New reference. */
json_object *replacement_losses(struct session *session, json_object *spec, const struct plan *plan,
                                memories_error **error);
/* The same for a plan that leads from `recorded` to `resources`. */
json_object *replacement_losses_of(struct session *session, json_object *spec, json_object *resources,
                                   json_object *recorded, memories_error **error);
/* The same from the present states to the recorded resources. */
json_object *replacement_losses_now(struct session *session, memories_error **error);

/* The same for nodes that are not wanted any more: data that only they have are deleted with them. */
json_object *replacement_deletions(struct session *session, const struct plan *plan, memories_error **error);

/* Removes "shrinks", which only replacement_refuse reads, from losses that go into a result. losses: may be NULL. */
void replacement_make_public(json_object *losses);

/* 0 if nothing is lost, or else an error that says what would be lost, and what to do. */
int replacement_refuse(struct session *session, json_object *losses, memories_error **error);

/* Tells each of `losses` (may be NULL) as a warning. */
void replacement_say(struct session *session, json_object *losses);

/* Those of these nodes that hold data, by the recorded spec. New reference; NULL without memory. */
json_object *replacement_holders(struct session *session, json_object *names);

/* For a start or resume that may lose data: records that lost and broken nodes are replaced. If the topology can
 * release nodes, this is left to heal, because the other nodes then keep the data. */
int replacement_allow(struct session *session, memories_error **error);

/* The engine's `approve`: refuses a plan that loses data. */
int replacement_approve(struct session *session, const struct plan *plan, const struct engine_exceptions *except,
                        memories_error **error);

#endif
