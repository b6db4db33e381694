/* renew.h - brings new certificates to the nodes, where one run of the engine does not do */
#ifndef OPERATIONS_REALIZE_RENEW_H
#define OPERATIONS_REALIZE_RENEW_H

#include "operations/session/session.h"

/* Brings all nodes that stay up to date, and with that the certificates on them. *all: no node was left out. */
int renew_staying(struct session *session, bool *all, memories_error **error);
/* If the nodes' certificates have ended, no node can be reached, not even to release another one. This gives new
 * certificates to all nodes that stay. */
int renew_if_expired(struct session *session, memories_error **error);
/* A new certificate authority takes the old one's place in rounds. All nodes have one before the next begins. */
int renew_finish_rotation(struct session *session, memories_error **error);

#endif
