/*
 * prepare.h - the preflight: what is available, in which zones, and at which addresses
 *
 * Its choices, as they are recorded (docs/sdk/documents.md):
 *
 *     {"home": {"project", "region"},
 *      "images": {"x86_64": {"id": path, "size": the least for its disk, in GB, "asked": what was asked for}}, of nodes
 *                 made from now on,
 *      "has_account": true if the deployment has a service account of its own, whose services were found to be on,
 *      "mtu": of the network,
 *      "ssh_keys": those of the configuration, as the nodes get them (logins.h),
 *      "network": {"cidr"} or {"id": path, "existing": true},
 *      "load_balancer": {"drain_s", "groups": ["ZONE/key of a subnet"], "private_ip" and "subnet" of an internal one},
 *      "subnets": [{"key", "name", "cidr"} or {"key", "id": path, "cidr"}],
 *      "nodes": {"node1": {"address", "addresses", "zone", or "zones" when Google chooses among them, "subnet": key,
 *                          "machine_type", "architecture", "accelerators": [{"type", "count"}] that are attached,
 *                          "disk_type" unless one is configured, "former_type" before this resize,
 *                          "disks": {"root", "data"} as disks_of has them, "data_disk": true if the second one lasts,
 *                          "has_gpu", "image": as in images, where it has another one,
 *                          "access_resource": the key of its static address, where it has one}}}
 *
 * Choices that come from inspect/discover.c have "reserved" besides: {key: true} of the static addresses that exist.
 */
#ifndef GCP_PREPARE_H
#define GCP_PREPARE_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/images.h"
#include "plugins/common/cloud/prepare/preparation.h"
#include "plugins/common/cloud/prepare/quota.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/gcp/gcp.h"

#define REGION_HINT "choose a region from the output of: gcloud compute regions list"

/* Google makes subnets of /8 to /29, and keeps the first two addresses and the last two of each. */
#define GCP_BLOCK_BITS_LEAST 8
#define GCP_BLOCK_BITS_MOST 29
#define GCP_HOSTS_KEPT 2

#define DEFAULT_TYPE "e2-medium"

struct gcp_preparation {
    struct preparation common; /* first: the steps know it by this */
    const char *project;
    json_object *region;       /* as Google tells it, with its zones and quotas; kept by `common`, as are the others */
    json_object *totals;       /* the project, with its quotas for all regions; NULL: not known */
    json_object *types;        /* [machine type in a zone of the region]: those that may be chosen */
    json_object *accelerators; /* [accelerator type in a zone] that can be attached; NULL: not asked for */
    json_object *subnetwork;   /* the one that is to be used; NULL: the nodes get a network of their own */
    json_object *neighbours;   /* [instance or address] in the project, when their addresses must be known */
    json_object *foreign;      /* [subnet] of the existing network that the deployment's own are made in */
};

static inline struct gcp_preparation *gcp_preparing(const struct preparation *preparation)
{
    return (struct gcp_preparation *)(uintptr_t)preparation;
}

/* What the steps below ask ahead. */
questions_of_step machines_ask_ahead, images_ask_ahead, network_ask_ahead, quotas_ask_ahead, permissions_ask_ahead;

/* Whether a zone is one of the region's. */
bool prepare_has_zone(const struct preparation *preparation, const char *zone);

/* machines.c: a machine type for each node; whether it is sold in a zone. */
int32_t machines_choose(struct preparation *preparation);
bool machine_is_offered(const struct preparation *preparation, const struct demand *demand, const char *zone);
/* After a refusal: asks for a type with which all nodes would fit; *type NULL: there is none. */
int32_t machines_find_smaller(struct preparation *preparation, quota_test *fits, const char **type);
/* A type that is named or chosen, as Google describes it; NULL: the region has none. Borrowed. */
json_object *machine_find_type(const struct preparation *preparation, const char *name);
/* What of GPUs has to be asked for, and what a machine with any is like: "accelerators" and "has_gpu" of a choice. */
int machine_set_gpus(const struct preparation *preparation, const char *type, json_object *wanted, json_object *choice);

/* permissions.c: whether the credentials may create and change the disks and GPUs that were chosen. */
int32_t permissions_check(struct preparation *preparation);
/* The same for the creation of an instance with these inputs. */
int32_t permissions_check_creation(struct preparation *preparation, json_object *inputs);

/* quotas.c: whether the project may have so much. */
int32_t quotas_check(struct preparation *preparation);
/* For `doctor`: how many default nodes fit. */
int32_t quotas_examine(struct doctor *doctor, struct gcp_client *client, const char *project, const char *region);

/* images.c: an image for each architecture. */
int32_t images_choose(struct preparation *preparation);
const char *gcp_system_image(const char *system, const char *architecture);
bool image_answer_is_withdrawn(const struct question *question);

/* successors.c */
extern const struct successor_terms gcp_successors;

/* balancer.c: a part of network_choose, after the nodes. taken: {address: true} of those that are not free. */
int32_t balancer_choose(struct preparation *preparation, json_object *taken);
/* The private address that an earlier preparation chose for it, or NULL. */
const char *balancer_earlier_address(const struct preparation *preparation);

/* network.c: subnets and addresses. */
int32_t network_choose(struct preparation *preparation);
/* The key of a node's static address, in the call's memory; NULL: it gets none. */
const char *network_address_key(struct preparation *preparation, const struct demand *demand);

/* ---- disks.c: disks that Google Cloud has: persistent disks and hyperdisks ---- */

extern const struct disk_types gcp_disks;

/* disks_of for a node whose disks have the type `usual` (NULL: pd-balanced) unless one of Google's is configured. */
json_object *gcp_disks_of(json_object *node, const char *usual, int64_t least_root_gb);

/* The same for the preflight: "data" is the disk that outlives the machine, if the node has one. */
json_object *gcp_disks_for(const struct demand *demand, const char *usual);

/* A step of the preflight. Choices of earlier versions lack "disks": they get the sizes that the instances tell. */
int32_t gcp_disks_learn_earlier(struct preparation *preparation);

/* A part of the preflight: records "disk_type" and "disks" in a node's choice, and checks that its machine type takes
 * its disks, and that Google can change them. */
int32_t gcp_disks_choose(struct preparation *preparation, const struct demand *demand, json_object *choice);

/* ---- gpus.c: accelerators of Google Cloud: some are part of a machine type, others are attached to a machine ---- */

struct gpu {
    const char *name; /* of the accelerator type */
    double memory_mib;
    bool is_attached;  /* to machines of the series N1 */
    const char *quota; /* how many of them a region may have */
};

/* NULL: not known. */
const struct gpu *gpu_find(const char *name);

/* The accelerator that a machine of this type needs for a spec's hardware.gpu (`wanted`, or NULL), and how many of it.
 * NULL: none. */
const struct gpu *gpu_to_attach(const char *machine_type, json_object *wanted, int64_t *count);

/* ---- machine_series.c: what follows from the series of a machine type ("n2" of n2-standard-4), and no API
 * tells ---- */

/* False only where Google is known to refuse the pair. */
bool series_takes_disk(const char *machine_type, const char *disk_type);
/* The type of disks for which none is configured. */
const char *series_usual_disk(const char *machine_type);
/* Lower for the series that cost less and that new projects have quota for; SERIES_SPECIAL for all others. */
#define SERIES_SPECIAL 100
size_t series_rank(const char *machine_type);
/* Whether its processors count against the quota CPUS. Other series have quotas of their own. */
bool series_shares_quota(const char *machine_type);

#endif
