/* create.h - creates and updates what the record wants */
#ifndef OPERATIONS_REALIZE_CREATE_H
#define OPERATIONS_REALIZE_CREATE_H

#include "operations/session/session.h"

/* Runs the engine on all recorded resources. What finds no capacity goes to another zone, if the provider has one. */
int create_all(struct session *session, memories_error **error);
/* nodes: {name: true} of nodes that the deployment can work without changing, or NULL. */
int create_all_except(struct session *session, json_object *nodes, memories_error **error);
/* The same only for the nodes that are on record as off, or in the middle of a change. */
int create_interrupted(struct session *session, memories_error **error);
/* If running nodes have yet to get a revocation list: creates the missing nodes first, while those stay as they are. */
int create_before_revoking(struct session *session, memories_error **error);
/* Whether there are such nodes. They restart in turns, which needs waiting for the topology. */
int create_is_in_turns(struct session *session, bool *is_in_turns, memories_error **error);

/* ---- reservation.c: the step that reserves the nodes' public addresses (operations/session/addresses.h) ---- */

/* Reserves the addresses that the record wants and that do not exist, and puts them into the certificates. */
int reservation_make(struct session *session, memories_error **error);
/* The same, but only if a node with a static address is yet to be created: it needs a certificate even if it is to be
 * switched off. The other nodes get theirs when they start. */
int reservation_make_for_new_nodes(struct session *session, memories_error **error);

#endif
