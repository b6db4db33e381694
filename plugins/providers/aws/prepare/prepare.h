/*
 * prepare.h - the preflight: what is available, in which zones, and at which addresses
 *
 * Its choices, as they are recorded (docs/sdk/documents.md):
 *
 *     {"home": {"account", "region", "partition"}, "system",
 *      "images": {"x86_64": {"id", "asked", "root_device", "size": the least for its disk, in GB,
 *                             "volumes": further ones that it brings, or missing}}, of nodes made from now on,
 *      "network": {"cidr", "nat_address": among those of nodes, or missing} or {"vpc", "existing": true},
 *      "subnets": [{"key", "name", "zone", "cidr", "public"} or {"key", "id", "zone", "cidr"}],
 *      "load_balancer": {"drain_s", "internal", "subnets": one for each of its zones, as above}, if the spec has one,
 *      "nodes": {"node1": {"address", "addresses", "zone", "subnet": key, "instance_type", "architecture",
 *                          "image": as in images, where it has another one,
 *                          "data_disk", "modified": the inputs that have changed in place at some time,
 *                          "access_resource": the key of its static address, if it has one}}}
 *
 * All that AWS has to be asked for is asked for at once (questions.h); when types are chosen by the hardware that is
 * wanted, there is a second round about those that would do.
 */
#ifndef AWS_PREPARE_H
#define AWS_PREPARE_H

#include "common/base/text.h"
#include "plugins/common/cloud/prepare/disks.h"
#include "plugins/common/cloud/prepare/images.h"
#include "plugins/common/cloud/prepare/preparation.h"
#include "plugins/common/cloud/prepare/quota.h"
#include "plugins/providers/aws/aws.h"
#include "plugins/providers/aws/prepare/questions.h"

/* AWS makes networks and subnets of /16 to /28, and keeps the first four addresses of a subnet and the last one. */
#define AWS_BLOCK_BITS_LEAST 16
#define AWS_BLOCK_BITS_MOST 28
#define AWS_HOSTS_KEPT_FIRST 4
#define AWS_HOSTS_KEPT_LAST 1

#define DEFAULT_INSTANCE_TYPE "t3.medium"

#define POLICY_HINT "attach the current docs/providers/aws-policy.json, which adds "

/* The root device tells the two standard systems apart. */
#define UBUNTU_ROOT_DEVICE "/dev/sda1"
#define DEBIAN_ROOT_DEVICE "/dev/xvda"

static inline const char *aws_system_of_device(const char *root_device)
{
    return text_equals(root_device, DEBIAN_ROOT_DEVICE) ? SYSTEM_DEBIAN : SYSTEM_UBUNTU;
}

struct aws_preparation {
    struct preparation common; /* first: the steps know it by this */
    struct questions questions;
};

static inline struct aws *aws_preparing(const struct preparation *preparation)
{
    return (struct aws *)preparation->cloud;
}

static inline struct questions *questions_of(const struct preparation *preparation)
{
    return &((struct aws_preparation *)(uintptr_t)preparation)->questions;
}

/* machines.c: a type for each node, held against what AWS has and allows. The first adds its questions. */
int machines_ask(struct preparation *preparation);
int32_t machines_choose(struct preparation *preparation);
/* After a refusal: asks for a type with which all nodes would fit; *type NULL: there is none. The chosen types are not
 * valid afterwards. */
int32_t machines_find_smaller(struct preparation *preparation, quota_test *fits, const char **type);
/* Whether the node is new, or is to get another type. */
bool machine_is_new(const struct demand *demand);
/* A type that AWS was asked about, by its name; NULL: there is none. */
json_object *machine_type(struct preparation *preparation, const char *name);
/* Reports why AWS did not answer a question, if it did not. */
int32_t machines_fail_question(struct preparation *preparation, enum aws_question question, const char *where);

/* quotas.c: whether the account may run the chosen types. The first adds the question for its plan; an account
 * whose plan is not told counts as a paid one. */
int plan_ask(struct preparation *preparation);
bool plan_is_free(const struct preparation *preparation);
bool plan_allows(const struct preparation *preparation, json_object *type);
int quotas_ask_running(struct questions *questions);
int32_t quotas_check(struct preparation *preparation);
/* For `doctor`: how many default nodes fit. */
int32_t quotas_examine(struct doctor *doctor, struct aws *aws, const char *region);

/* machine_types.c: of a type as DescribeInstanceTypes shows it. */
const char *machine_name(json_object *type); /* "": it has none */
double machine_processors(json_object *type);
double machine_memory_mib(json_object *type);
bool machine_has_architecture(json_object *type, const char *architecture);
const char *machine_architecture(json_object *type);
json_object *machine_gpus(json_object *type);
/* NULL when the type satisfies the hardware, or else what it lacks. */
const char *machine_shortcoming(struct memories_call *call, json_object *type, json_object *hardware);
/* As strcmp: negative when `one` is a better choice than `other` where both would do. */
int machine_order(json_object *one, json_object *other);
/* "L-1216C47A": the quota of virtual processors that a type counts to; NULL: none is known. */
const char *machine_quota(const char *type);

/* images.c: an image for each architecture, and for nodes that are there the one they have. */
int images_ask(struct preparation *preparation);
int32_t images_choose(struct preparation *preparation);
int32_t images_check(struct preparation *preparation);
const char *aws_system_image(const char *system, const char *architecture);

/* successors.c */
extern const struct successor_terms aws_successors;

/* modified.c: sets "modified" in the nodes' choices. */
int32_t modified_choose(struct preparation *preparation);
/* Whether the credentials may do what the change needs of disks and profiles. The first adds the questions. */
int permissions_ask(struct preparation *preparation);
int32_t permissions_check(struct preparation *preparation);
/* The same for `doctor`. */
int permissions_ask_volumes(struct questions *questions);
void permissions_examine(struct doctor *doctor, const struct questions *questions);

/* volumes.c: disks_choose, with the types of this deployment. */
int32_t volumes_choose(struct preparation *preparation);
/* Checks that the disks are large enough for their speed, when the images are chosen. */
int32_t volumes_check_speed(struct preparation *preparation);

/* zones.c: a zone for each node, out of those that there are. */
int32_t zones_choose(struct preparation *preparation);
/* Whether a type is sold in a zone; NULL: in any. */
bool machine_is_offered(const struct preparation *preparation, const char *type, const char *zone);

/* network.c: subnets in these zones, and addresses. */
int32_t network_choose(struct preparation *preparation);

/* balancer.c: the subnets of a load balancer. The first adds its question. */
int balancer_ask(struct preparation *preparation);
int32_t balancer_choose(struct preparation *preparation);

/* ---- volumes.c: disks: EBS volumes ---- */

extern const struct disk_types aws_disks;

/* The types for a deployment with these choices; NULL: a new one. Deployments from before data disks got gp3 for a type
 * in capitals, and keep it: an io2 may be slower, and costs more. */
const struct disk_types *aws_disks_for(json_object *choices);

#endif
