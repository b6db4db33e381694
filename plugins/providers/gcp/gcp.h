/*
 * gcp.h - the Google Cloud provider: nodes on Compute Engine
 *
 * Each resource is one object of Google Cloud:
 *
 *     network  subnet/NAME  router  firewall/NAME  address/NAME  disk/NAME  node/NAME
 *     balancer  balancer/firewall  balancer/check  balancer/group/ZONE/SUBNET  balancer/service  balancer/port/PORT
 *     member/NAME
 *
 * objects/objects.h says how they are made, looked at and removed, kinds/kinds.h lists them. The instance keeps no
 * picture of the project: what is there is asked for.
 */
#ifndef GCP_GCP_H
#define GCP_GCP_H

#include <json-c/json.h>

#include "plugins/common/cloud/objects/objects.h"
#include "plugins/providers/gcp/api/client.h"

/* The longest name of anything in Compute Engine, and value of a label. */
#define GCP_NAME_MAX 63
/* The network tier of static addresses. An address and its access config must have the same one, so both name it. */
#define GCP_STATIC_TIER "PREMIUM"
#define GCP_MTU 1500
/* With this a path becomes the whole URL, by which a backend has to be named. */
#define GCP_LINK_PREFIX "https://www.googleapis.com/compute/v1/"

/* The key of a node's data disk is this and the node's name. */
#define DISK_PREFIX "disk/"

/* Keys of a load balancer: its address, the firewall for its checks, and its groups. */
#define BALANCER_KEY "balancer"
#define BALANCER_FIREWALL_KEY BALANCER_KEY "/firewall"
#define BALANCER_GROUP_PREFIX BALANCER_KEY "/group/"

struct gcp {
    struct cloud cloud; /* first: a batch knows its provider by it */
    struct gcp_client client;
    _Atomic(json_object *) listed; /* what a throttled try of `discover` leaves to the next one; owned, or NULL */
};

/* The name of the network that the deployment creates, in the call's memory; NULL: no memory. */
const char *gcp_network_name(struct memories_call *call, json_object *spec, const char *deployment);

/* Slots, each in the file of its name. */
int32_t gcp_prepare(void *instance, struct memories_call *call, const char *request);
int32_t gcp_discover(void *instance, struct memories_call *call, const char *request);
int32_t gcp_estimate(void *instance, struct memories_call *call, const char *request);

/* bucket/storage.c */
extern const struct bucket_ops storage_ops;

#endif
