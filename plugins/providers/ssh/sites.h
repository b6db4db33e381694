/* sites.h - the names by which deployments share a host's ports 80 and 443
 *
 * A node brings its claim of them to the host (host_services.h), and the firewall's resource keeps it current
 * (firewall.h). ssh_router.sh makes the host's router of all claims. */
#ifndef MEMORIES_SSH_SITES_H
#define MEMORIES_SSH_SITES_H

#include "hosts.h"
#include "preflight.h"

/* The router reserves its ports like a node with this layout. */
#define ROUTER_LAYOUT "router"
#define ROUTER_ACCOUNT "memories_" ROUTER_LAYOUT
#define ROUTER_UNIT ROUTER_ACCOUNT ".service"

bool sites_are_shared(json_object *spec);

/* Whether it is the router that listens in the node's place; whether the router alone may connect to it. */
bool sites_is_outer(json_object *spec, json_object *listener);
bool sites_is_inner(json_object *spec, json_object *listener);

/* The claim, see docs/internals/formats.md. It is the same for all hosts; NULL if the spec shares no sites. */
int32_t sites_write_claim(struct memories_call *call, json_object *spec, json_object *choices, const char **text);

/* Gives a visited host a finding for each name that another deployment has there. */
int32_t sites_judge(const struct preflight *preflight, struct host *host);

/* Another deployment that has sites on a visited host, or NULL. */
const char *sites_neighbour(const struct preflight *preflight, const struct host *host);

/* ---- ports.c: the ports of deployments that share a host ----
 *
 * A node reserves its ports as "port 80/tcp", so they stay its own while it is stopped. */

/* Adds what a node of the spec reserves to an array. */
int ports_reserve(json_object *spec, json_object *lines);

/* Whether nobody else has those ports of the spec that can't be moved. */
bool ports_are_free(json_object *spec, const char *layout, const struct host *host);

/* Sets choices.port_offset, by which the others are moved, if the spec has such. The nodes are placed. */
int32_t ports_choose(struct memories_call *call, json_object *request, const char *layout, const struct hosts *hosts,
                     json_object *choices);

/* ---- router.c: the resource that stands for the routers on a deployment's hosts (sites.h) ----
 *
 * It has no object of its own. A read tells whether one of them `hangs`, and switching it on mends them. Switching it
 * off leaves them to the neighbours. */

#define ROUTER_TYPE "ssh.router"
#define ROUTER_KEY "router"

/* For lower: adds the resource if the firewall's has sites. */
int32_t router_lower(struct memories_call *call, json_object *resources);

/* router_put serves create and update. */
batch_slot router_put, router_read, router_power;

#endif
