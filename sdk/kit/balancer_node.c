/* balancer_node.c - the gateway as a service of a node, see balancer.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"
#include "common/product/sites.h"
#include "sdk/kit/balancer.h"

#define PROXY "haproxy"
#define PEERS_MAX 16 /* every gateway asks each of them */

void balancer_add_to_node(const struct balancer_setup *plan, struct spec *spec, json_object *bootstrap)
{
    json_object *gateway = json_set_new_object(bootstrap, "memories_gateway");
    spec->failed |= json_set_int(gateway, "receiver_port", spec_use_inner_port(spec, SPEC_RECEIVER_PORT));
    /* Whatever its ports are now: a later one must not restart it. */
    if (balancer_is_direct(spec) || balancer_has_sites_on_nodes(spec))
        spec->failed |= json_set_bool(gateway, "low_ports", true);
    json_object *files = json_set_new_array(gateway, "files");
    for (size_t i = 0; i < plan->file_count; i++)
        spec->failed |=
            json_add_object(files, JSON_TEXT("path", plan->files[i].path),
                            JSON_TEXT(plan->files[i].is_source ? "source" : "content", plan->files[i].content));
    /* Other nodes install these when they get the gateway. On this machine memories installs nothing. */
    if (!json_get_bool(spec->request, "on_this_machine", false))
        return;
    spec->failed |= packages_require(bootstrap, PROXY, PROXY);
    if (json_get(json_get(spec->document, "load_balancer"), "acme"))
        spec->failed |= packages_require(bootstrap, SITES_ACME_CLIENT, SITES_ACME_CLIENT);
}

/* Returns whether the node has a gateway. */
static bool set_peers(struct spec *spec, json_object *node, json_object *peers)
{
    json_object *file = json_at(json_get(json_get(json_get(node, "bootstrap"), "memories_gateway"), "files"), 0);
    if (!file)
        return false;
    struct balancer_file settings = { .content = json_get_string(file, "content") };
    balancer_set_acme(&(struct balancer_setup){ &settings, 1 }, spec, "peers", peers);
    spec->failed |= json_set_string(file, "content", settings.content);
    return true;
}

void balancer_introduce_peers(struct spec *spec)
{
    json_object *balancer = json_get(spec->document, "load_balancer"), *members = json_get_array(balancer, "nodes");
    if (!json_get(balancer, "acme") || json_count(members) < 2)
        return;
    int port = spec_inner_port(spec, GATEWAY_CHECK_PORT);
    AUTO_JSON json_object *peers = json_object_new_array();
    for (size_t i = 0; i < json_count(members) && i < PEERS_MAX; i++)
        SPEC_ADD_WORDS(spec, peers, plugin_format(spec->call, "%%{%s}:%d", json_string_at(members, i), port));
    bool has_any = false;
    json_each(spec->nodes, node)
        has_any |= set_peers(spec, node, peers);
    if (has_any)
        spec_open(spec, &(struct spec_opening){ "memories-gateway-peers", "tcp", "network", &port, 1 });
}
