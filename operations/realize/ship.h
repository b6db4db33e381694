/*
 * ship.h - the steps that bring the nodes their shipments (operations/bootstrap/shipment.h), and switch them to these
 *
 * A node with a stand-in works without its shipment. So a failure to bring that is a warning, unless an update or a
 * roll-back has to replace programs that have arrived: nobody must believe a token revoked that is not. Behind a load
 * balancer it is always an error, since the node's gateway comes with it.
 */
#ifndef OPERATIONS_REALIZE_SHIP_H
#define OPERATIONS_REALIZE_SHIP_H

#include "operations/session/session.h"

/* At the beginning: if the nodes may have to build, the progress leaves room for that. */
int ship_foresee(struct session *session, memories_error **error);

/* Before the topology converges. Each node is asked what it lacks, so the step can be repeated. That they have all is
 * noted as PENDING_SHIPPED: a start then works from a machine that the receivers' firewall does not let in. With a
 * stand-in it only replaces programs that have arrived, which may keep the topology from converging. */
int ship_all(struct session *session, memories_error **error);

/* When it has converged, and the nodes are known to be up: brings what has a stand-in, and lets it converge again. */
int ship_late(struct session *session, memories_error **error);

/* Lets these steps ship again in the same pass. */
void ship_mark_outdated(struct session *session);

#endif
