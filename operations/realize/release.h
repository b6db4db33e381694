/* release.h - nodes that leave: the topology releases them before the engine deletes them */
#ifndef OPERATIONS_REALIZE_RELEASE_H
#define OPERATIONS_REALIZE_RELEASE_H

#include "operations/session/session.h"

/* Lets the topology release the nodes that leave or are replaced, and deletes them. */
int session_release(struct session *session, memories_error **error);
/* Whether nodes leave or are replaced. */
int session_has_leaving(struct session *session, bool *has, memories_error **error);
/* Asks the topology whether the recorded nodes that are not in `spec`, and those in `replaced` (array of
 * names, or NULL), can leave. force_new_cluster: as in memories_heal, or NULL; keep_data: they may only leave if no
 * data are lost with them. losses (may be NULL) gets {"node", "reason"} for what is lost. Changes nothing. */
int session_release_check(struct session *session, json_object *spec, json_object *replaced,
                          const char *force_new_cluster, bool keep_data, json_object *losses, memories_error **error);
/* Sets whether that check retries while the cluster has no majority, because nodes were just switched on. */
void release_expect_reunion(struct session *session, bool is_expected);
/* For an error that advises to replace lost nodes: if the topology can never release them, its advice takes the place
 * of that. */
void session_advise_on_lost(struct session *session, memories_error **error);

/* ---- old_keys.c: ends the keys of nodes that leave ----
 *
 * The disk of a node that was removed or replaced still has its private key. If the other nodes read a revocation list,
 * the node's certificates get onto it. The list has changed then, so the engine updates the others, in turns. */

/* Whether a revocation list can be signed here, and can reach the existing nodes without replacing them. */
bool old_keys_can_be_revoked(const struct session *session);
/* Whether the nodes on record read such a list, and it can be signed here. */
bool old_keys_are_revoked(const struct session *session);

/* To be called before `nodes` ({name: …}) are deleted, because the record forgets them then. Does nothing if no node
 * reads a list. */
int old_keys_revoke(struct session *session, json_object *nodes, memories_error **error);

/* To be called after the nodes in `left` ({name: …}) are deleted: warns, and records that others need the new list. */
int old_keys_settle(struct session *session, json_object *left, memories_error **error);

/* {name: true} of the running nodes that have yet to get the present list. New reference; NULL with an error. */
json_object *old_keys_unaware_nodes(struct session *session, memories_error **error);

#endif
