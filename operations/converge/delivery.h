/* delivery.h - brings a shipment to one node */
#ifndef OPERATIONS_CONVERGE_DELIVERY_H
#define OPERATIONS_CONVERGE_DELIVERY_H

#include "operations/converge/port_watch.h"
#include "operations/node/own_programs.h"
#include "operations/node/receiver.h"

/* What is taken to be left of a build whose length nobody knows; and for the start of the programs after it. */
#define BUILD_LEFT_MS 30000
#define AFTER_BUILD_MS 2000

struct delivery {
    /* Set by the caller for all nodes. The receiver needs its session and its shipper. */
    struct receiver receiver;
    const struct own_programs *programs;
    json_object *resources;
    json_object *entrances; /* the addresses of the load balancer, or NULL */
    json_object
        *overlapped;  /* gets {node: "overlapped"} where a version has started beside the previous one; or NULL */
    bool is_optional; /* a node that does not answer is given up soon */

    /* The current node. */
    struct early_offer **early;
    json_object *settings;
    int64_t began_ms;
    int64_t answered_ms;
    int64_t transfers;
    struct port_watch port;
    bool has_restarted; /* the shipment has restarted programs */
};

/* Must be called before a node runs any program of this installation. */
int delivery_note_version(const struct delivery *delivery, memories_error **error);

/* Begins the first offer in the background. NULL if that fails; delivery_run then makes the offer, or reports why it
 * can't. node: as topologies get it. */
struct early_offer *delivery_begin_early(const struct delivery *delivery, json_object *node, json_object *shipment);

/* Sends what the node lacks, and restarts the programs that need it. early: NULL, or the place of the result of
 * delivery_begin_early, which is cleared when the offer is used. */
int delivery_run(struct delivery *delivery, json_object *node, json_object *shipment, struct early_offer **early,
                 memories_error **error);

#endif
