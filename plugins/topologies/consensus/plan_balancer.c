/* plan_balancer.c - one address for a cluster's Memories Servers, see consensus.h */
#include "plugins/topologies/consensus/consensus.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/server.h"
#include "sdk/kit/sites.h"

/* The balancer's own port counts too: the firewall opens it on the nodes, and some providers redirect it there. */
static bool is_taken(const struct spec *spec, int port)
{
    json_object *ports = json_get_array(json_get(spec->document, "load_balancer"), "ports");
    return json_find_int(ports, "port", port) || json_find_int(ports, "node_port", port) || port == SERVER_PROXY_PORT ||
           port == GATEWAY_CHECK_PORT;
}

static int32_t check_port(const struct spec *spec, int port, const char *where)
{
    if (!is_taken(spec, port))
        return MEMORIES_OK;
    return plugin_fail(spec->call, MEMORIES_INVALID, where, "choose another port for etcd, or for the load balancer",
                       "port %d is already used by %s", port,
                       sites_are_wanted(spec) ? "the nodes' gateways" : "config.network.load_balancer");
}

int32_t plan_balancer(struct balancer_setup *plan, struct spec *spec, int client_port, int peer_port)
{
    if (!json_get(spec->config, "server") && sites_are_wanted(spec))
        return plugin_fail(spec->call, MEMORIES_INVALID, sites_where(spec), "add `server: {}`, or remove this key",
                           "a consensus cluster can serve websites only from the Memories Server, but this cluster has "
                           "no `server` in its configuration");
    if (!json_get(spec->config, "server"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.load_balancer",
                           "add `server: {}`, or remove this key and give etcd's clients all endpoints",
                           "the load balancer of a consensus cluster is for the Memories Server only, and this cluster "
                           "has no server; etcd clients choose a member themselves");
    const struct balancer_offer offer = server_offer(spec, "%a");
    const struct balancer_options wish = { &offer, 1, BALANCER_NODE_DIRECTORY, .shares_ports = true };
    int32_t code =
        FIRST_FAILURE(balancer_plan(plan, spec, &wish), check_port(spec, client_port, "config.consensus.client_port"),
                      check_port(spec, peer_port, "config.consensus.peer_port"));
    server_open_proxy_port(spec);
    server_open_aside(spec);
    return code;
}

void plan_gateway(struct balancer_setup *plan, struct spec *spec, json_object *bootstrap, const char *const *names,
                  int count, int index)
{
    AUTO_JSON json_object *fallbacks = json_object_new_array();
    for (int i = 0; i < count; i++)
        if (i != index)
            SPEC_ADD_WORDS(spec, fallbacks, server_target(spec, plugin_format(spec->call, "%%{%s}", names[i])));
    if (count > 1)
        balancer_set_fallbacks(plan, spec, fallbacks);
    balancer_add_to_node(plan, spec, bootstrap);
    balancer_add_member(spec, names[index]);
}
