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

/* For a design that changes only the settings of shipped gateways. It does not wait for the workload, which may be
 * down, and gives the deployment this status again. */
int session_realize_shipments(struct session *session, const char *status, memories_error **error);

/* ---- renew.c: brings new certificates to the nodes, where one run of the engine does not do ---- */

/* Brings all nodes that stay up to date, and with that the certificates on them. *all: no node was left out. */
int renew_staying(struct session *session, bool *all, memories_error **error);
/* If the nodes' certificates have ended, no node can be reached, not even to release another one. This gives new
 * certificates to all nodes that stay. */
int renew_if_expired(struct session *session, memories_error **error);
/* A new certificate authority takes the old one's place in rounds. All nodes have one before the next begins. */
int renew_finish_rotation(struct session *session, memories_error **error);

/* ---- unseen.c: an update that does not need the nodes goes on while the state of one is unknown ---- */

/* Such an update may be what a heal needs first, as when it adds a spare machine. This changes the resources that
 * belong to no node; the members that were healthy have to stay so. If all nodes are seen, or one has to change, it
 * does nothing, and session->command.passes_unseen is false. former: the record before the update. *seen: gets the
 * topology's status before the changes, if that is available; a new reference, also after an error. */
int unseen_pass_by(struct session *session, json_object *former, json_object **seen, memories_error **error);

#endif
