/*
 * prepare.h - the preflight: what is available, in which zones, and at which addresses
 *
 * Its choices, as they are recorded (docs/sdk/documents.md):
 *
 *     {"home": {"subscription", "group", "region", "existing": true when the group was there before},
 *      "images": {"x86_64": {"reference": as Azure takes it, "size": the least for its disk, in GB, "asked"}}, of nodes
 *                 made from now on,
 *      "firewall": {"name", "key"},
 *      "ssh_keys": those of the configuration, as the nodes get them (logins.h),
 *      "network": {"cidr"} or {"existing": true},
 *      "subnets": [{"key", "name", "cidr"} or {"key", "id", "cidr"}],
 *      "load_balancer": {"drain_s"; of an internal one also "subnet": key, "address", "zones" unless it is in none},
 *      "nodes": {"node1": {"address", "addresses", "zone": "" where the region has none, "subnet": key, "vm_size",
 *                          "architecture", "encrypted": true when its host encrypts, "image": as in images, where it
 *                          has another one, "access_resource": with network.static_ips, "reserved_address": true when
 *                          its public address was created for that key, and is in no zone, "data_disk": true when
 *                          its data outlive its machine, "disk": size, type and speed of its data disk, "converted":
 * true when that has become a PremiumV2_LRS in place}}}
 */
#ifndef AZURE_PREPARE_H
#define AZURE_PREPARE_H

#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/images.h"
#include "plugins/common/cloud/prepare/preparation.h"
#include "plugins/common/cloud/prepare/quota.h"
#include "plugins/providers/azure/azure.h"

/* Azure creates subnets of /2 to /29, and reserves the first four addresses and the last one of each. */
#define AZURE_BLOCK_BITS_LEAST 8
#define AZURE_BLOCK_BITS_MOST 29
#define AZURE_HOSTS_KEPT_FIRST 4
#define AZURE_HOSTS_KEPT_LAST 1

/* The first of the sizes that are tried when the configuration says nothing about a machine. */
#define DEFAULT_SIZE "Standard_D2s_v5"

struct azure_preparation {
    struct preparation common; /* first: the steps know it by this */
    const char *subscription;
    json_object *sizes;          /* [sizes that the subscription may use in the region], as in Azure's list of SKUs */
    json_object *barred;         /* {name: entry} of the others, and of the types of disks */
    json_object *usages;         /* [how much of a quota is in use] */
    json_object *network_usages; /* the same of the network. NULL: not known */
    json_object *machines;       /* [those of the resource group], if one is to be resized */
    json_object *disks;          /* [those of the resource group], if one is to change */
    bool can_encrypt;            /* the subscription has encryption at host */
};

static inline struct azure_preparation *azure_preparing(const struct preparation *preparation)
{
    return (struct azure_preparation *)(uintptr_t)preparation;
}

/* Questions of the steps below that are asked before them, all at once. */
questions_of_step machines_ask_ahead, images_ask_ahead, network_ask_ahead, quotas_ask_ahead, identity_ask_ahead;

/* prepare.c: asks for the objects of a kind in the deployment's group. Failures are reported. */
int32_t preparation_list(struct preparation *preparation, const struct kind *kind, const char *action,
                         struct question *question);

/* machines.c: a size for each node, and a zone; whether a size is sold in a zone. */
int32_t machines_choose(struct preparation *preparation);
bool machine_is_offered(const struct preparation *preparation, const struct demand *demand, const char *zone);
int32_t zones_choose(struct preparation *preparation);
/* A size that the subscription may use, borrowed; NULL: it may not. What it has; NULL or 0: Azure does not say. */
json_object *size_find(const struct preparation *preparation, const char *name);
const char *size_capability(json_object *size, const char *name);
double size_number(json_object *size, const char *name);
/* Whether the subscription may have disks of a type in the zone; "" or NULL: in the region. */
bool disk_type_is_sold(const struct preparation *preparation, const char *type, const char *zone);
/* The name of a size that is as large as this one, and that the node can get; NULL: there is none. */
const char *size_alternative(struct preparation *preparation, const struct demand *demand, json_object *size);
/* The name of a size with which all nodes would fit, as large as theirs if possible; NULL: there is none. */
const char *size_within_quotas(struct preparation *preparation, quota_test *fits);
/* Whether an entry of the list of SKUs is one of the default sizes, and the subscription may use it. */
bool size_is_default(json_object *size);
/* The paths of a region's SKUs, and of its usages of machines. NULL: no memory. */
const char *sizes_path(struct memories_call *call, const char *subscription, const char *region);
const char *usages_path(struct memories_call *call, const char *subscription, const char *region);

/* The same file: turns on encryption at host, which also encrypts caches and data in transit, where the subscription
 * and the size have it. Existing machines stay as they are. */
int32_t encryption_choose(struct preparation *preparation);

/* quotas.c: all quotas; whether that of a size's family allows so many more machines. */
int32_t quotas_check(struct preparation *preparation);
bool quota_has_room(const struct preparation *preparation, json_object *size, size_t count);
/* For `doctor`: how many default nodes fit. */
int32_t quotas_examine(struct doctor *doctor, struct azure_client *client, const char *subscription,
                       const char *region);

/* firewall.c: the security group's key; the ssh keys. */
int32_t firewall_choose(struct preparation *preparation);
int32_t keys_choose(struct preparation *preparation);

/* identity.c: whether the nodes can get `managed_identity`. */
int32_t identity_check(struct preparation *preparation);

/* images.c: an image for each architecture. */
#define AZURE_IMAGE_GB 30
int32_t images_choose(struct preparation *preparation);
const char *azure_system_image(const char *system, const char *architecture);
/* Whether Azure creates machines from a version of a published image; any other image counts as available. Fails if the
 * image is not for the architecture, which may be NULL. */
int32_t image_look_up(struct preparation *preparation, json_object *reference, const char *architecture,
                      bool *is_available);

/* successors.c */
extern const struct successor_terms azure_successors;

/* network.c: subnets and addresses. */
int32_t network_choose(struct preparation *preparation);

/* balancer.c, for network.c. taken: the addresses in use (ranges.h). The first one adds that of an existing internal
 * balancer, before the nodes get theirs: 0, or MEMORIES_NO_MEMORY. The second one comes after them. */
int balancer_keep_address(const struct preparation *preparation, json_object *taken);
int32_t balancer_choose(struct preparation *preparation, json_object *taken);
/* The same file: whether a public address is yet to be created for the balancer. */
bool balancer_needs_new_address(const struct preparation *preparation);

/* addresses.c: which nodes have a reserved public address. */
int32_t addresses_choose(struct preparation *preparation);

/* The same file: a new node with a static public address gets a fixed private one, and so an interface that is created
 * before it. Only such an interface has the public address when the machine boots. */
int32_t addresses_demand_interfaces(struct preparation *preparation);

/* ---- disks.c: Azure's types of managed disks. ---- */

extern const struct disk_types azure_disks;

/* Whether Azure converts a disk of this type to another one: to each of these, and to PremiumV2_LRS. False for NULL. */
bool azure_disk_is_convertible(const char *type);
/* Whether the type needs a size of machine with premium storage. False for NULL. */
bool azure_disk_is_premium(const char *type);
/* The type of a disk that Azure has shown. Borrowed; NULL: there is no disk. */
const char *azure_disk_type_of(json_object *seen);

/* A step of the preflight, after the zones: refuses changes that Azure can't make to a data disk, and chooses
 * "converted" for one that becomes a PremiumV2_LRS in place. */
int32_t disks_check_changes(struct preparation *preparation);

#endif
