/*
 * azure.h - the Azure provider: nodes are virtual machines in a resource group of their own
 *
 * Each resource is one object of Azure's Resource Manager:
 *
 *     group  firewall  nat/address  nat  network  address/NODE  interface/NODE  disk/NODE  node/NODE
 *     balancer/address  balancer  member/NODE
 *
 * objects/objects.h describes how they are created, read and deleted, kinds/kinds.h lists them. The instance keeps only
 * the connection to Azure, and asks Azure for the present state.
 */
#ifndef AZURE_AZURE_H
#define AZURE_AZURE_H

#include <json-c/json.h>
#include <stdatomic.h>

#include "common/base/json.h"
#include "plugins/common/cloud/lower/resources.h"
#include "plugins/common/cloud/objects/objects.h"
#include "plugins/providers/azure/api/client.h"

/* The longest name of a virtual machine with Linux, and of a resource group. */
#define AZURE_NAME_MAX 64
#define AZURE_GROUP_NAME_MAX 90

/* The key of a node's public address is this and the node's name. */
#define ADDRESS_PREFIX "address/"
/* Its name is the machine's and the first of these if it was created for network.static_ips, else the second. */
#define RESERVED_ADDRESS_ENDING "-static"
#define OWN_ADDRESS_ENDING "-address"

struct azure {
    struct cloud cloud; /* first: a batch knows its provider by it */
    struct azure_client client;
    _Atomic int64_t storage_clock_offset_ms; /* what this machine's clock lacks to that of Blob Storage */
};

/* The resource group of a deployment: the one that is asked for, or (NULL) one of its own. NULL: no memory. */
static inline const char *azure_group_name(struct memories_call *call, const char *asked, const char *deployment)
{
    return asked ? asked : resource_name(call, deployment ? deployment : "deployment", AZURE_GROUP_NAME_MAX);
}

/* The name of a node's machine, with room for the endings of what belongs to it. NULL: no memory. */
static inline const char *azure_machine_name(struct memories_call *call, const char *deployment, const char *node)
{
    return resource_name(call, plugin_format(call, "%s-%s", deployment, node), AZURE_NAME_MAX - 10);
}

/* In the choices, that of config.subnet_id. */
#define EXISTING_SUBNET_KEY "subnet/existing"

/* The key of the first security group (prepare/firewall.c). */
#define FIREWALL_KEY "firewall"
#define NETWORK_NAME_MAX 64
/* Of the API of Microsoft.Network. */
#define NETWORK_VERSION "2023-09-01"

/* network: of the spec. NULL: no memory, or neither a name nor a deployment. */
static inline const char *azure_firewall_name(struct memories_call *call, json_object *network, const char *deployment)
{
    const char *asked = json_get_string(json_get_object(network, "firewall"), "name");
    return resource_name(call, asked ? asked : deployment, NETWORK_NAME_MAX);
}

/* NULL: no memory. */
static inline const char *azure_balancer_name(struct memories_call *call, const char *deployment)
{
    return resource_name(call, deployment, NETWORK_NAME_MAX);
}

/* Slots, each in the file of its name. */
int32_t azure_prepare(void *instance, struct memories_call *call, const char *request);
int32_t azure_discover(void *instance, struct memories_call *call, const char *request);
int32_t azure_estimate(void *instance, struct memories_call *call, const char *request);

/* lower/network.c: Azure's word for the protocol of a firewall rule; NULL: Azure has no rules for it alone. */
const char *azure_protocol(json_object *rule);

#endif
