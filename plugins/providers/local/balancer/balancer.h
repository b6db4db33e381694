/*
 * balancer.h - a deployment's load balancer: HAProxy, under a supervisor like that of a node
 *
 *     DEPLOYMENT/balancer/               the supervisor's directory (node/node_client.h); locked during a change
 *         balancer.json                  the record: {"token", "inputs", "members": {node: address}}
 *         changing                       HAProxy may have something else than the record says
 *         data/                          HAProxy's files and sockets (configuration.h)
 *
 * With namespaces it runs in the fabric's own one (fabric.h). So it takes no address of a subnet, and its ports don't
 * clash with this machine's. It listens on, and connects from, its `private_address`. That differs from its `address`
 * only without root, where a relay lies in between.
 */
#ifndef LOCAL_BALANCER_BALANCER_H
#define LOCAL_BALANCER_BALANCER_H

#include "plugins/providers/local/local.h"

/* Also the name of its service and of its log. */
#define BALANCER_PROGRAM "haproxy"

/* The caller's (free). */
char *balancer_directory(const struct local *local);
bool balancer_exists(const struct local *local);

/* *record, if it is wanted: the caller's; NULL if the balancer is absent or broken. */
uint32_t balancer_state(const struct local *local, json_object **record);
/* balancer_see_members and balancer_find_hang of control.c. */
json_object *balancer_see(const struct local *local, bool *is_late);
const char *balancer_hang(const struct local *local);

/* Whether HAProxy is installed. */
int32_t balancer_check_program(struct problem *problem);
/* Whether the balancer can have these ports, [{"port"}], on a loopback address: they are free, or its own. */
int32_t balancer_check_ports(const struct local *local, const char *address, json_object *ports,
                             struct problem *problem);

/* Creates it without members, and does not start it. One with this token is kept, any other is deleted. */
int32_t balancer_create(const struct local *local, const char *token, json_object *inputs, struct problem *problem);
int32_t balancer_remove(const struct local *local, struct problem *problem);
int32_t balancer_start(const struct local *local, struct problem *problem);
int32_t balancer_stop(const struct local *local, struct problem *problem);

/* Changes it as a whole or not at all, and cuts no connection. `inputs` replace the former ones. `members`, {node:
 * address or null}, are added, changed or removed. Each may be NULL. Only an HAProxy that hangs is restarted. */
int32_t balancer_change(const struct local *local, json_object *inputs, json_object *members, struct problem *problem);
/* Takes back a change whose process was killed in the middle of it, or applies one that had to wait for HAProxy. */
int32_t balancer_settle(const struct local *local, struct problem *problem);

#endif
