/* balancer.c - one address for the primary: each node's gateway leads to the node whose Patroni says that it is */
#include "postgres.h"

/* Of gateways that clients reach on the nodes themselves: the usual port of a proxy for PostgreSQL. */
#define DIRECT_PORT 6432

static bool is_taken(json_object *balancer, enum port port, int number)
{
    json_object *entries = json_get_array(balancer, "ports");
    for (size_t i = 0; i < json_count(entries); i++) {
        json_object *entry = json_at(entries, i);
        bool is_opened = port != PORT_POSTGRES && json_get_int(entry, "port", 0) == number; /* on the nodes too */
        if (is_opened || json_get_int(entry, "node_port", 0) == number)
            return true;
    }
    return number == json_get_int(balancer, "check_port", 0) || number == SPEC_RECEIVER_PORT;
}

static int32_t check_ports(const struct spec *spec, json_object *settings)
{
    for (enum port port = 0; port < PORT_COUNT; port++)
        if (is_taken(json_get(spec->document, "load_balancer"), port, postgres_port(settings, port)))
            return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.load_balancer",
                               "choose another port for the load balancer or for PostgreSQL",
                               "both the load balancer and config.postgres need port %d",
                               postgres_port(settings, port));
    return MEMORIES_OK;
}

/* A cloud's firewall sees one port of an entry or the other. */
static void add_client_ports(struct spec *spec, int own)
{
    json_object *entries = json_get_array(json_get(spec->document, "load_balancer"), "ports");
    json_object *ports = json_ensure_array(spec->document, "client_ports");
    for (size_t i = 0; i < json_count(entries); i++) {
        int64_t outer = json_get_int(json_at(entries, i), "port", 0);
        int64_t inner = json_get_int(json_at(entries, i), "node_port", 0);
        spec->failed |= json_add(ports, json_object_new_int64(inner));
        if (outer != inner && outer != own)
            spec->failed |= json_add(ports, json_object_new_int64(outer));
    }
}

int32_t postgres_plan_balancer(struct spec *spec)
{
    json_object *settings = json_get_object(spec->document, "postgres");
    int port = postgres_port(settings, PORT_POSTGRES);
    size_t count = json_count(spec->nodes);
    const char *targets[NODES_MAX];
    if (spec->failed)
        return plugin_no_memory(spec->call);
    for (size_t i = 0; i < count; i++)
        targets[i] = plugin_format(spec->call, "%%{%s}:%d", json_get_string(json_at(spec->nodes, i), "name"), port);
    const struct balancer_primary primary = {
        .targets = targets,
        .target_count = count,
        .check_port = postgres_port(settings, PORT_PATRONI),
        .direct_port = port == DIRECT_PORT ? DIRECT_PORT + 1 : DIRECT_PORT,
    };
    const struct balancer_offer offer = { .port = port, .check = "/primary", .primary = &primary };
    const struct balancer_options options = { &offer, 1, BALANCER_NODE_DIRECTORY, .shares_ports = true };
    struct balancer_setup setup;
    int32_t code = balancer_plan(&setup, spec, &options);
    if (code)
        return code;
    add_client_ports(spec, port);
    for (size_t i = 0; i < count; i++) {
        json_object *node = json_at(spec->nodes, i);
        balancer_add_to_node(&setup, spec, json_get(node, "bootstrap"));
        balancer_add_member(spec, json_get_string(node, "name"));
    }
    return check_ports(spec, settings);
}

const char *postgres_balancer_address(const struct postgres *cluster, int *port)
{
    json_object *entry =
        balancer_port_to(json_get(cluster->request, "spec"), postgres_port(cluster->settings, PORT_POSTGRES));
    const char *address = entry ? json_get_string(json_get(cluster->request, "load_balancer"), "address") : NULL;
    if (address)
        *port = (int)json_get_int(entry, "port", 0);
    return address;
}
