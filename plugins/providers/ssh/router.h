/* router.h - the resource that stands for the routers on a deployment's hosts (sites.h)
 *
 * It has no object of its own. A read tells whether one of them `hangs`, and switching it on mends them. Switching it
 * off leaves them to the neighbours. */
#ifndef MEMORIES_SSH_ROUTER_H
#define MEMORIES_SSH_ROUTER_H

#include "hosts.h"

#define ROUTER_TYPE "ssh.router"
#define ROUTER_KEY "router"

/* For lower: adds the resource if the firewall's has sites. */
int32_t router_lower(struct memories_call *call, json_object *resources);

/* router_put serves create and update. */
batch_slot router_put, router_read, router_power;

#endif
