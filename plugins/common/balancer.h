/* balancer.h - config.network.load_balancer in a topology: the balancer's ports, and the gateways' settings */
#ifndef PLUGINS_COMMON_BALANCER_H
#define PLUGINS_COMMON_BALANCER_H

#include "common/product/gateway.h"
#include "plugins/common/spec.h"

/* ---- Planning ---- */

/* A TCP port of the topology that a balancer may take. */
struct balancer_offer {
    int port;           /* as the configuration knows it */
    const char *target; /* "host:port", where a gateway finds the program */
    const char *check;  /* the path that the program answers if it works; or NULL */
    bool is_server;     /* the Memories Server, which has TLS itself */
};

struct balancer_wish {
    const struct balancer_offer *offers;
    size_t offer_count;
    const char *directory; /* where a gateway has its files, with a final slash */
    bool shares_ports;     /* the programs listen on the node too, so that a gateway needs other ports there */
};

/* The `directory` for balancer_add_to_node. */
#define BALANCER_NODE_DIRECTORY "%c/gateway/"
#define BALANCER_SETTINGS_FILE "gateway.json"

/* Its texts last until the slot returns. */
struct balancer_plan {
    struct balancer_file {
        const char *path, *content;
    } files[1 + GATEWAY_ROUTES_MAX]; /* the settings, and then the certificates */
    size_t file_count;
};

bool balancer_is_wanted(const struct spec *spec);
/* Whether the balancer takes this port, if it is offered. */
bool balancer_takes(const struct spec *spec, int port);

/* How long requests wait while nothing can serve them. */
int64_t balancer_hold_s(const struct spec *spec);

/* After spec_network: adds spec.load_balancer, as yet without nodes, and the firewall's rules for it. */
int32_t balancer_plan(struct balancer_plan *plan, struct spec *spec, const struct balancer_wish *wish);
/* Changes the plan's settings, for the nodes that follow: while the target of a route does not work, these serve, each
 * "host:port". */
void balancer_set_fallbacks(struct balancer_plan *plan, struct spec *spec, json_object *fallbacks);
/* The node has a gateway, and is a member. */
void balancer_add_member(struct spec *spec, const char *node);
/* Asks the core to ship a gateway with the plan's files to the node. The receiver's port has to be open. */
void balancer_add_to_node(const struct balancer_plan *plan, struct spec *spec, json_object *bootstrap);

/* ---- Looking ---- */

/* The entry of the spec's balanced ports that leads to the topology's `port`, the first one with TLS if there are
 * several; NULL if there is none. */
json_object *balancer_port_to(json_object *spec, int port);

/* For `converge` and `status`: "address:port" at which clients reach an entry of the balanced ports. Where the provider
 * has no balancer, that is the gateway of the first member that runs. NULL: there is no address now. */
const char *balancer_authority(struct memories_call *call, json_object *request, json_object *entry);
/* Adds these of all balanced ports to an array, as URLs where their scheme is known. 0 or non-zero. */
int balancer_add_endpoints(struct memories_call *call, json_object *request, json_object *endpoints);

#endif
