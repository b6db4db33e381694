/*
 * fabric.h - a deployment's network in namespace isolation
 *
 *     this machine            fabric (mem-ID)                              node (mem-ID-node1)
 *     memID 100.71.3.1 ------ host 100.71.3.2
 *                             b0a000100-24 10.0.1.1 - n11 --------------- eth0 10.0.1.11
 *                             b0a000200-24 10.0.2.1 - n12 …
 *
 * The fabric is a namespace that holds a bridge for each subnet and routes between them. This machine sees none of the
 * network's own addresses, so that two deployments may use the same ones: it reaches node1 by its access address,
 * 100.71.3.11, which the fabric translates, as clouds do with public addresses. Each node filters in its own namespace
 * what comes in.
 *
 * Without root the fabric lies in the namespaces of a holder (rootless.h): there is no interface on this machine and no
 * translation, but the nodes' ports are relayed from their access addresses, which are loopback addresses then.
 *
 * ip(8) and nft(8) do the work, a fixed number of runs for any number of nodes. They hold the lock
 * DEPLOYMENT/fabric.lock as long as they run: when the program that started them is killed, the next one waits for
 * their end.
 */
#ifndef LOCAL_FABRIC_H
#define LOCAL_FABRIC_H

#include <json-c/json.h>
#include <stdio.h>

#include "plugins/providers/local/local.h"
#include "sdk/kit/block.h"

#define FABRIC_ID_DIGITS 10

/* Names of a deployment's network devices. They follow from its id and its state directory, so that they are known
 * without a record, and differ from those of other users. */
struct fabric_names {
    char space[4 + FABRIC_ID_DIGITS + 1];  /* "mem-" ID */
    char link[3 + FABRIC_ID_DIGITS + 1];   /* "mem" ID: this machine's end */
};
void fabric_names(const struct local *local, struct fabric_names *names);
/* The name of a node's namespace, which is also the node's instance id. The caller's (free). */
char *fabric_node_space(const struct fabric_names *names, const char *node);

/* True while the fabric's namespace exists (a left-over file in /run/netns does not count). */
bool fabric_exists(const struct local *local);
/* False: the deployment was created without namespaces and without root, so that it has no network. */
bool fabric_may_exist(const struct local *local);

/* A node's connection to the network, out of its node.json. */
struct fabric_plug {
    const char *node;
    const char *space;
    const char *gateway;
    struct block subnet;
    uint32_t address;
    uint32_t access;
    unsigned port;
    json_object *ports; /* that its services listen on */
};

/* Whether this machine can create such networks: it is tried, in a namespace that ends with the trial. `isolated`: the
 * nodes' programs mount overlays, so that this is tried too, and the hints don't suggest isolation: process. */
int32_t fabric_probe(bool isolated, struct problem *problem);

/* Creates the network that `network` (network.json) describes, or its missing parts. `whole`: it was complete before,
 * and is only updated. */
int32_t fabric_make(const struct local *local, json_object *network, bool whole, struct problem *problem);
int32_t fabric_remove(const struct local *local, struct problem *problem);

/* Connects nodes to the network. Nodes that are connected already are left alone. */
int32_t fabric_plug(const struct local *local, const struct fabric_plug *plugs, size_t count, struct problem *problem);
/* Removes these nodes' namespaces and connections, as far as they exist. port 0: not known. */
int32_t fabric_unplug(const struct local *local, const struct fabric_plug *plugs, size_t count,
                      struct problem *problem);
/* Loads firewall.nft again in these nodes' namespaces. */
int32_t fabric_filter(const struct local *local, const struct fabric_plug *plugs, size_t count,
                      struct problem *problem);

/* A node's ruleset: it lets in what the network's firewall allows, or everything without a firewall. Pure. New string.
 */
char *firewall_ruleset(json_object *firewall, const char *network_cidr, struct problem *problem);

#endif
