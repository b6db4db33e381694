/*
 * ranges.h - the CIDR of a deployment's own network, and in it a range of addresses for each subnet of the spec
 *
 * The provider decides which of the cloud's subnets it creates in a range.
 */
#ifndef PLUGINS_COMMON_CLOUD_RANGES_H
#define PLUGINS_COMMON_CLOUD_RANGES_H

#include "plugins/common/cloud/prepare/preparation.h"
#include "sdk/kit/block.h"

struct range {
    const char *name; /* of the spec's subnet */
    bool is_public;
    bool is_fixed; /* the configuration has the CIDR: all of the subnet has to be inside */
    struct block block;
    /* For providers that create several subnets in a range: the length of their prefixes, and the first free one. */
    unsigned subnet_bits;
    uint32_t next;
};

struct ranges {
    struct range *items; /* there is room for one more than `count` */
    size_t count;
    struct block network;
};

/* The network's block becomes the choice {"network": {"cidr"}}. Failures are reported. */
int32_t ranges_choose(struct preparation *preparation, struct ranges *ranges);
/* A free part of the network's block that is as large as a range by itself; false: there is none. */
bool ranges_find_free(const struct ranges *ranges, struct block *block);

/* Takes out of an array of CIDRs those that lie within another, or repeat one. What is not an IPv4 block stays. */
void ranges_drop_covered(json_object *cidrs);

/* ---- Addresses of nodes that must be known before the nodes are made ---- */

/* The address that an earlier preparation chose for a node, or NULL. */
const char *address_of_earlier(const struct demand *demand);
/* {address: true} of all nodes that have one, a new object; NULL: no memory. */
json_object *addresses_taken(struct preparation *preparation);
/* Takes the first free address of a subnet, or with from_end the last one. NULL: there is none, or no memory. */
const char *address_take_free(struct preparation *preparation, const char *cidr, json_object *taken, bool from_end);
/* Whether each subnet among the choices has room for the nodes that are to be in it; else that is reported. */
int32_t ranges_check_room(struct preparation *preparation);

/* ---- subnets.c: subnets of clouds that have them in all zones of a region, and the places of nodes in them ----
 *
 * Nodes whose address must be known beforehand and nodes that get theirs from the cloud are in subnets of their own, so
 * that the cloud gives nobody's address away: where a subnet of the spec has both, each kind gets half of its block. */

/* For a network that the deployment creates, makes the choices "network" and "subnets": [{"key", "name", "cidr"}].
 * Failures are reported. */
int32_t subnets_choose(struct preparation *preparation);

/* The subnet and, where it must be known, the address of a node; an existing subnet, which has an "id", is for all.
 * taken: of addresses_taken (ranges.h). choice: the node's, which gets "subnet", "address", "addresses", the type and
 * "architecture". */
int32_t subnets_place_node(struct preparation *preparation, const struct demand *demand, json_object *taken,
                           json_object *choice);

/* ---- balancers.c: what every cloud has to choose for a load balancer ---- */

/* "load_balancer" of the spec, and of the earlier choices; NULL: there is none. Borrowed, like all objects here. */
json_object *balancers_asked(const struct preparation *preparation);
json_object *balancers_earlier(const struct preparation *preparation);
bool balancers_is_internal(const struct preparation *preparation);
/* The choice for a node that is a member; NULL after the last one. */
json_object *balancers_member(const struct preparation *preparation, size_t index);

/* If the spec has a balancer, makes the choice "load_balancer" and returns it; else NULL. drain_s: how long the
 * cloud's balancer takes at most to follow a node's health check. */
json_object *balancers_choose(struct preparation *preparation, int64_t drain_s);

/* Gives the choice of an internal balancer a "subnet", and an address in the member `name`: the earlier one while a
 * subnet holds it, else the last free one in the first member's subnet, since clouds give out theirs from the start.
 * taken: of addresses_taken (ranges.h). Failures are reported. */
int32_t balancers_choose_address(struct preparation *preparation, json_object *taken, const char *name,
                                 json_object *choice);

#endif
