/*
 * gateway.h - how the gateway of a load balancer gets to a node (docs/load-balancer.md)
 *
 * A topology names the gateway's files in "memories_gateway" of a bootstrap. The service is made here, since its
 * options depend on the provider's choices. It is always shipped, so that new routes and certificates restart no node.
 */
#ifndef OPERATIONS_BOOTSTRAP_GATEWAY_H
#define OPERATIONS_BOOTSTRAP_GATEWAY_H

#include <json-c/json.h>
#include <stdbool.h>

/* Whether a node of a spec asks for a gateway that it has not got yet. */
bool gateway_is_wanted(json_object *node);

/* After shipments_place_stand_ins: adds the gateways to the nodes' shipments. 0 or MEMORIES_NO_MEMORY. */
int gateways_place(json_object *spec, json_object *choices);

/* Adds the command that installs HAProxy, once, unless the node has this machine's programs. 0 or non-zero. */
int gateway_install_haproxy(json_object *shipment, json_object *choices);

/* In a shipment that is about to be sent: tells a gateway that orders certificates where to keep them, and where their
 * names have to point. 0 or MEMORIES_NO_MEMORY. */
int gateway_complete_acme(json_object *shipment, json_object *addresses);

/* How long the balancer needs to follow a gateway's health check. */
int64_t gateway_drain_s(json_object *spec, json_object *choices);

#endif
