/*
 * old_keys.h - ends the keys of nodes that leave
 *
 * The disk of a node that was removed or replaced still has its private key. If the other nodes read a revocation list,
 * the node's certificates get onto it. The list has changed then, so the engine updates the others, in turns.
 */
#ifndef OPERATIONS_REALIZE_OLD_KEYS_H
#define OPERATIONS_REALIZE_OLD_KEYS_H

#include "operations/session/session.h"

/* Whether a revocation list can be signed here, and can reach the existing nodes without replacing them. */
bool old_keys_can_be_revoked(const struct session *session);
/* Whether the nodes on record read such a list, and it can be signed here. */
bool old_keys_are_revoked(const struct session *session);

/* To be called before `nodes` ({name: …}) are deleted, because the record forgets them then. Does nothing if no node
 * reads a list. */
int old_keys_revoke(struct session *session, json_object *nodes, memories_error **error);

/* To be called after the nodes in `left` ({name: …}) are deleted: records that the others need the new list, and warns
 * of keys that are still valid. replaced: the names of those that are replaced, or NULL. */
int old_keys_settle(struct session *session, json_object *left, json_object *replaced, memories_error **error);

/* {name: true} of the running nodes that have yet to get the present list. New reference; NULL with an error. */
json_object *old_keys_unaware_nodes(struct session *session, memories_error **error);

#endif
