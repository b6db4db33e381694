/*
 * joins.h - joined deployments: this deployment's nodes reach theirs (config.network.join)
 *
 * network.json has them as "joins", [{"name": as in the configuration, "id"}]. A deployment that is deployed again
 * under the same name replaces the former one. When one of two joined deployments changes, it updates the link
 * between their networks (link.h) and the names of the reachable nodes: NAME for the first node, NODE.NAME for
 * each of them, and balancer.NAME for the load balancer.
 */
#ifndef LOCAL_JOINS_H
#define LOCAL_JOINS_H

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

#endif
