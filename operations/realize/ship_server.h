/*
 * ship_server.h - the steps that bring the Memories Server to nodes (operations/bootstrap/server.h)
 *
 * A deployment works without it, as far as /healthz and /v1/info go. So a node that can't get it is a warning, unless
 * an update or a roll-back has to replace a server that runs: nobody must believe a token revoked that is not. Behind
 * a load balancer it is always an error, since the node's gateway comes with it.
 */
#ifndef OPERATIONS_REALIZE_SHIP_SERVER_H
#define OPERATIONS_REALIZE_SHIP_SERVER_H

#include "operations/session/session.h"

/* Before the topology converges, which the server that runs may prevent: does such an update. */
int ship_server_update(struct session *session, memories_error **error);

/* When it has converged, and the nodes are known to be up: does all else, and lets it converge again. */
int ship_server(struct session *session, memories_error **error);

#endif
