/* shipping.h - brings the nodes their shipments (operations/bootstrap/shipment.h), one after the other */
#ifndef OPERATIONS_CONVERGE_SHIPPING_H
#define OPERATIONS_CONVERGE_SHIPPING_H

#include "operations/session/session.h"

struct shipping {
    bool is_optional;     /* a node that can't get its shipment is a warning, and the next one has its turn */
    bool takes_turns;     /* after programs have restarted, the topology has to work before the next node is changed */
    bool hands_over;      /* the nodes take turns, and the topology is told before each */
    bool side_by_side;    /* nothing serves yet, so that the nodes need not wait for each other */
    bool only_builds;     /* the programs stay as they are, and a node that does not answer is given up soon */
    json_object *only;    /* {node: true} of those that get their shipments now; NULL: all */
    json_object *reached; /* gets {node: true} of those that have their shipments; or NULL */
    json_object *overlapped; /* gets {node: "overlapped"} where a version has started beside its old one; or NULL */
};

/* Offers each node its shipment, even if the record says that the node has it. */
int shipping_run(struct session *session, const struct shipping *shipping, memories_error **error);
/* Whether the record says that all nodes have their current shipments. */
bool shipping_is_done(struct session *session, json_object *resources);

/* The shipment of the first node, which represents all of them; or NULL. */
json_object *first_shipment(json_object *record);
/* For an optional shipment: turns `problem` into a warning, unless all work has to end. Takes ownership of it. */
int shipping_warn(struct session *session, const char *node, memories_error *problem, memories_error **error);

/* Whenever the topology has to work before all nodes are created or updated: brings the files that services wait for
 * (`only_files`) to the nodes that are. */
int ship_early(struct session *session, memories_error **error);

#endif
