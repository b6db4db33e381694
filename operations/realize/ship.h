/* ship.h - the step that brings the nodes their shipments (operations/bootstrap/shipment.h), and switches them to these
 */
#ifndef OPERATIONS_REALIZE_SHIP_H
#define OPERATIONS_REALIZE_SHIP_H

#include "operations/session/session.h"

/* Each node is asked what it lacks, so the step can be repeated. That they have all is noted as PENDING_SHIPPED: a
 * start then works from a machine that the receivers' firewall does not let in. */
int ship_all(struct session *session, memories_error **error);

struct shipping {
    int64_t reach_within_ms; /* a receiver that has not answered by then is given up; 0: the usual time */
    /* Takes over the problem of one node. Unless it fails, the next node has its turn. NULL: a problem ends the work.
     */
    int (*excuse)(struct session *session, const char *node, memories_error *problem, memories_error **error);
    json_object *reached;    /* gets {node: true} of those that have their shipments; or NULL */
    json_object *overlapped; /* gets {node: "overlapped"} where a version has started beside its old one; or NULL */
    bool takes_turns;  /* after programs have restarted, the topology has to work before the next node is changed */
    bool hands_over;   /* the nodes take turns, and the topology is told before each */
    bool side_by_side; /* nothing serves yet, so that the nodes need not wait for each other */
};

/* Brings each node its shipment, whatever is noted. */
int ship_nodes(struct session *session, const struct shipping *shipping, memories_error **error);

#endif
