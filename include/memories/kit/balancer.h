/* memories/kit/balancer.h - a load balancer and sites in a topology: ports, and the gateways' settings */
#ifndef MEMORIES_KIT_BALANCER_H
#define MEMORIES_KIT_BALANCER_H

#include <memories/kit/names.h>
#include <memories/kit/spec.h>

MEMORIES_BEGIN_DECLS

/* ---- Planning ---- */

/* Replicas of which one serves at a time. Each gateway leads to it, and closes the connections to a former one. They
 * keep their port on the nodes, and no site can lead to them. By default only MEMORIES_KIT_SPEC_OPERATORS may connect.
 */
struct memories_kit_balancer_primary {
    const char *const *targets; /* each "host:port" */
    size_t target_count;
    int check_port;  /* where the primary alone answers the offer's check, by TLS */
    int direct_port; /* the default for clients where they connect to the gateways themselves */
    json_object
        *check_steps; /* in place of that check: bytes to send and to expect (docs/internals/gateway.md); borrowed */
    bool check_tls;   /* these go by TLS */
};

/* A TCP port of the topology that a balancer may take. */
struct memories_kit_balancer_offer {
    int port;               /* as the configuration knows it */
    const char *target;     /* "host:port", where a gateway finds the program */
    const char *check;      /* the path that the program answers if it works; or NULL */
    bool is_server;         /* private: it is the Memories Server, which has TLS itself */
    const char *check_host; /* the Host of that check; NULL: the name of the site that leads here, if one does */
    const struct memories_kit_balancer_primary *primary; /* in place of `target`; or NULL */
};

/* What a topology asks of memories_kit_balancer_plan. */
struct memories_kit_balancer_options {
    const struct memories_kit_balancer_offer *offers;
    size_t offer_count;
    const char *directory; /* where a gateway has its files, with a final slash */
    bool shares_ports;     /* the programs listen on the node too, so that a gateway needs other ports there */
};

/* The `directory` for memories_kit_balancer_add_to_node. */
#define MEMORIES_KIT_BALANCER_NODE_DIRECTORY "%c/gateway/"

/* The gateways' files, until the slot returns. Its members are private. */
struct memories_kit_balancer_setup {
    struct memories_kit_balancer_file *files;
    size_t file_count;
};

/* Whether the configuration asks for gateways: by network.load_balancer, domain or sites. */
bool memories_kit_balancer_is_wanted(const struct memories_kit_spec *spec);
/* Whether the balancer or a site takes this port, if it is offered. */
bool memories_kit_balancer_takes(const struct memories_kit_spec *spec, int port);

/* After memories_kit_spec_network: adds spec.load_balancer, as yet without nodes, and the firewall's rules for it. */
int32_t memories_kit_balancer_plan(struct memories_kit_balancer_setup *plan, struct memories_kit_spec *spec,
                                   const struct memories_kit_balancer_options *options);
/* Changes the plan's settings, for the nodes that follow: while the target of a route does not work, these serve, each
 * "host:port". */
void memories_kit_balancer_set_fallbacks(struct memories_kit_balancer_setup *plan, struct memories_kit_spec *spec,
                                         json_object *fallbacks);
/* The node has a gateway, and is a member. */
void memories_kit_balancer_add_member(struct memories_kit_spec *spec, const char *node);
/* Asks the core to ship a gateway with the plan's files to the node. MEMORIES_KIT_SPEC_RECEIVER_PORT has to be open to
 * MEMORIES_KIT_SPEC_OPERATORS. */
void memories_kit_balancer_add_to_node(const struct memories_kit_balancer_setup *plan, struct memories_kit_spec *spec,
                                       json_object *bootstrap);

/* ---- Endpoints ---- */

/* The entry of the spec's balanced ports that leads to the topology's `port`, the first one with TLS if there are
 * several; NULL if there is none. */
json_object *memories_kit_balancer_port_to(json_object *spec, int port);

/* For `converge` and `status`: "address:port" at which clients reach an entry of the balanced ports. Where the provider
 * has no balancer, that is the gateway of the first member that runs. NULL: there is no address now. */
const char *memories_kit_balancer_authority(struct memories_call *call, json_object *request, json_object *entry);
/* Adds these of all balanced ports to an array, as URLs where their scheme is known, after those of the sites. 0 or
 * non-zero. */
int memories_kit_balancer_add_endpoints(struct memories_call *call, json_object *request, json_object *endpoints);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(balancer_is_wanted);
MEMORIES_KIT_SHORT_NAME(balancer_takes);
MEMORIES_KIT_SHORT_NAME(balancer_plan);
MEMORIES_KIT_SHORT_NAME(balancer_set_fallbacks);
MEMORIES_KIT_SHORT_NAME(balancer_add_member);
MEMORIES_KIT_SHORT_NAME(balancer_add_to_node);
MEMORIES_KIT_SHORT_NAME(balancer_port_to);
MEMORIES_KIT_SHORT_NAME(balancer_authority);
MEMORIES_KIT_SHORT_NAME(balancer_add_endpoints);
#define BALANCER_NODE_DIRECTORY MEMORIES_KIT_BALANCER_NODE_DIRECTORY
#endif

MEMORIES_END_DECLS

#endif
