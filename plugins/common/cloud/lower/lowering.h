/*
 * lowering.h - the slot `lower` of a cloud's provider: from a spec, and what was chosen for it, to resources
 *
 * A provider gives a table of steps, each of which adds the resources of one field. They send no requests.
 */
#ifndef PLUGINS_COMMON_CLOUD_LOWERING_H
#define PLUGINS_COMMON_CLOUD_LOWERING_H

#include <json-c/json.h>
#include <stdint.h>

#include "plugins/common/cloud/lower/resources.h"
#include "plugins/common/cloud/nodes/user_data.h"
#include "plugins/common/cloud/objects/objects.h"

/* A node with what the preflight has chosen for it. All of it is borrowed from the request. */
struct placed_node {
    const char *name;
    json_object *spec;           /* its part of the spec */
    json_object *choice;         /* its part of the choices */
    json_object *subnet, *image; /* those among the choices that it gets */
};

struct lowering {
    struct memories_call *call;
    const char *deployment;
    json_object *config, *spec, *choices; /* borrowed, as are the next three */
    json_object *network;                 /* of the spec */
    json_object *balancer;                /* of the spec; NULL: it has none */
    json_object *subnets;                 /* of the choices */
    struct placed_node *nodes;            /* in the spec's order */
    size_t node_count;
    struct resources resources; /* the steps note in its `failed` that memory ran out */
};

/* The slot. It takes the steps one after the other, and then checks that the cloud takes the nodes' user data. */
typedef void lowering_step(struct lowering *lowering);
int32_t lowering_run(void *instance, struct memories_call *call, const char *request);

/* For a preflight that counts resources: what steps give that need neither nodes nor the configuration. A new array;
 * NULL: no memory. */
json_object *lowering_preview(struct memories_call *call, json_object *spec, json_object *choices,
                              lowering_step *const *steps);

/* Whether the nodes are put into a network that the deployment has not created. */
bool lowering_has_existing_network(const struct lowering *lowering);
/* Whether a node has no public address, and the spec asks for a NAT gateway, which is its only way out. */
bool lowering_needs_nat(const struct lowering *lowering);
/* Adds what the source "network" of a firewall rule stands for: the network's CIDR, or those of the existing subnets.
 * 0, or MEMORIES_NO_MEMORY. */
int lowering_add_network_ranges(const struct lowering *lowering, json_object *sources);
/* The name for a new data disk of a machine with this name. NULL: no memory. */
const char *lowering_disk_name(const struct lowering *lowering, const struct placed_node *node, const char *machine);
/* Sets the inputs "swap_gb" and "gpu_driver", if the node is to have these. */
void lowering_set_system(struct lowering *lowering, json_object *inputs, const struct placed_node *node);

/* Adds a resource of this type for each member of the balancer. It has the input "node", and depends on that node.
 * `complete` gives it its other inputs and dependencies. */
typedef void lowering_member_fn(struct lowering *lowering, json_object *inputs, const struct placed_node *node);
void lowering_add_members(struct lowering *lowering, const char *type, lowering_member_fn *complete);
bool lowering_is_member(const struct lowering *lowering, const struct placed_node *node);

/* ---- What a spec asks of a cloud's services for metrics, alerts and logs ---- */

/* Borrowed; NULL: there are none, or monitoring is off. */
json_object *monitoring_alerts(json_object *spec);
/* Whether the use of memory is to be measured, for a metric or for an alert. */
bool monitoring_needs_memory(json_object *spec);
/* The addresses that any alert notifies, each once. A new array; NULL: no memory. */
json_object *monitoring_receivers(json_object *spec);
/* For how long the threshold has to be exceeded. */
int64_t alert_duration_s(json_object *alert);

/* The settings for a service that collects logs ("cloudwatch"), borrowed; NULL: it is not to collect them. */
json_object *logging_settings(json_object *spec, const char *service);

#endif
