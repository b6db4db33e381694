/*
 * shipment.h - what of a bootstrap reaches its node by way of the receiver, and not of the provider
 * (docs/internals/shipping.md)
 *
 * A topology asks for that with "shipment" in a bootstrap. The files, the commands, and the services' commands and
 * variables then move into this member, which providers never get: so a new version changes no resource.
 */
#ifndef OPERATIONS_BOOTSTRAP_SHIPMENT_H
#define OPERATIONS_BOOTSTRAP_SHIPMENT_H

#include <json-c/json.h>

#include <memories/memories.h>

#define RECEIVER_SERVICE "memories-receiver"
/* The files that are for the receiver alone. */
#define SHIPMENT_PRIVATE "%c/shipping/private/"
/* A line for `sh -c` on the node. It runs its arguments, and if it has a launcher's variables, with those of the
 * service. */
#define WITH_SHIPPED_VARIABLES                                                                                        \
    "[ -z \"${MEMORIES_SERVICE-}\" ] || set -- python3 -I -S \"$MEMORIES_CONFIGURATION/shipping/receiver.py\" enter " \
    "\"$MEMORIES_CONFIGURATION\" \"$MEMORIES_SERVICE\" \"$@\"; exec \"$@\""

/* The shipment of a node of a spec; NULL: it has none. Borrowed. */
json_object *shipment_of(json_object *node);

/* {"for", "where", "lack"} if the node works without it, and so gets it after the topology has converged; or NULL.
 * shipment: may be NULL. */
json_object *shipment_stand_in(json_object *shipment);
/* Whether the topology ships just the `files` that it lists there, and the services of the bootstrap wait for these. */
bool shipment_has_only_files(json_object *shipment);
/* Whether the node only builds and runs jobs, for programs that a container engine runs. Its own services stay. */
bool shipment_has_engine(json_object *shipment);
/* Whether one of its services runs in a container. */
bool shipment_has_containers(json_object *shipment);
/* Whether the node builds the version, or fetches images for it. */
bool shipment_builds(json_object *shipment);
/* Whether the node keeps something for each version: among the data, or in the version's tree. */
bool shipment_prepares_versions(json_object *shipment);
/* Whether one of its services is the gateway of a load balancer (gateway.c). */
bool shipment_has_gateway(json_object *shipment);

/* The parts of a node whose shipment is put together outside of shipments_split. */

/* The node's shipment. If it has none, it gets an empty one, and the receiver at this port. NULL without memory. */
json_object *shipment_ensure(json_object *node, int64_t port);
/* Makes a service a launcher that runs its present command until the shipment's program for it has arrived. 0 or
 * MEMORIES_NO_MEMORY, as for the next. */
int shipment_add_stand_in(json_object *service);
/* Takes a further service: its program joins the shipment, and its launcher the bootstrap. */
int shipment_add_service(json_object *node, json_object *service);
/* The same for a service that is not shipped, on any node. A receiver stays the last one. */
int shipment_insert_service(json_object *node, json_object *service);

/* For a spec as the topology has planned it: fills the shipments, and puts launchers and the receiver in their place.
 */
int shipments_split(json_object *spec, memories_error **error);
/* Places the shipments with `stand_in`, which shipments_split leaves out: they depend on the provider's choices. */
int shipments_place_stand_ins(json_object *spec, json_object *choices);
/* Lets the receiver listen on all addresses of those nodes whose address the choices do not tell. */
int shipments_settle_addresses(json_object *spec, json_object *choices);
/* When the accounts are settled: tells each receiver which of them may get the settings of which service. */
int shipments_name_users(json_object *spec);
/* After that: tells a node's receiver, if it has one, of another account of a service. */
int shipment_rename_user(json_object *node, const char *service, const char *user);
/* Takes the shipments out of the copy of a spec that a provider gets. */
void shipments_strip(json_object *spec);

/* ---- gateway.c: how the gateway of a load balancer gets to a node (docs/operating/load-balancer.md) ----
 *
 * A topology names the gateway's files in "memories_gateway" of a bootstrap. The service is made here, since its
 * options depend on the provider's choices. It is always shipped, so that new routes and certificates restart no node.
 */

/* Whether a node of a spec asks for a gateway that it has not got yet. */
bool gateway_is_wanted(json_object *node);

/* For errors: the key of the configuration that asks for a gateway, such as "config.network.domain". */
const char *gateway_config_key(json_object *config);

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
