/*
 * joins.h - joined deployments: this deployment's nodes reach theirs (config.network.join)
 *
 * network.json has them as "joins", [{"name": as in the configuration, "id"}]. A deployment that is deployed again
 * under the same name replaces the former one. When one of two joined deployments changes, it updates the link
 * between their networks (link.c) and the names of the reachable nodes: NAME for the first node, NODE.NAME for
 * each of them, and balancer.NAME for the load balancer.
 */
#ifndef LOCAL_JOINS_H
#define LOCAL_JOINS_H

#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/prepare.h"

/* Whether config.uses names a deployment that nodes with namespaces would not reach. */
bool joins_need_process(const struct preparation *preparation);

/* Fills choices.joins after all addresses are chosen, and refuses deployments that can't be joined. */
int32_t joins_choose(struct preparation *preparation);

/* After this deployment's network was created or changed: updates the links to deployments that it joins, and from
 * those that join it. */
int32_t joins_connect(const struct local *local, struct problem *problem);

/* After nodes or the balancer were created or deleted: updates their names in the deployments that join this one. A
 * failure is only a warning. */
void joins_tell(const struct batch *batch);

/* Deletes the deployment's directory while no other process writes names into it. */
int32_t joins_leave(const struct local *local, struct problem *problem);

/* Adds the names of joined deployments' nodes to `hosts`, {name: address}. */
int32_t joins_add_hosts(const struct local *local, json_object *hosts, struct problem *problem);

/* ---- link.c: the way from one deployment's network into another's ----
 *
 *     caller's fabric                                called one's fabric
 *     10.88.0.11 -> 100.71.3.11   t… ------------ f…   100.84.9.11 -> 10.88.0.11
 *
 * Both deployments may use the same private addresses: each sees the other's nodes at their access addresses, which no
 * two deployments share. The caller's nodes can open connections, the called one's can only answer. */

/* One deployment and its network.json. */
struct joined_network {
    struct local local;
    json_object *record;
};

/* Creates the link, or updates its routes. Does nothing while one of the two networks does not exist. `held`: a lock
 * that the started programs hold, too. */
int32_t link_make(const struct joined_network *caller, const struct joined_network *called, int held,
                  struct problem *problem);

/* Removes the caller's links to others than these. */
int32_t link_remove_others(const struct local *caller, const struct joined_network *const *called, size_t count,
                           int held, struct problem *problem);

/* ---- nodes.c: the deployment's nodes that are connected to its network ---- */

/* All existing nodes that have a network namespace; the plugs point into the definitions. */
struct plugged_nodes {
    struct fabric_plug *plugs;
    json_object **definitions;
    size_t count;
};
int32_t plugged_nodes_read(const struct local *local, struct plugged_nodes *nodes, struct problem *problem);
void plugged_nodes_clear(struct plugged_nodes *nodes);

#endif
