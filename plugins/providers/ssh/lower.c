/* lower.c - the slot lower: one resource for each node, the firewall, and the router */
#include "firewall.h"
#include "sites.h"

#define GATEWAY_SERVICE "memories-gateway"

/* A swarm knows its nodes by their host names. The host keeps its own, and only the engine sees the node's. */
static int name_engine(json_object *node)
{
    static const char *const words[] = { "unshare", "--uts", "sh", "-c", "hostname \"$0\" && exec \"$@\"", NULL };
    json_object *engine = json_find(json_get_array(json_get(node, "bootstrap"), "services"), "name", "dockerd");
    if (!json_get_bool(engine, "manages_children", false))
        return 0;
    AUTO_JSON json_object *command = json_object_new_array();
    int failed = 0;
    for (const char *const *word = words; *word; word++)
        failed |= json_add_string(command, *word);
    return failed || json_add_string(command, json_get_string(node, "name")) ||
           json_add_all(command, json_get(engine, "command")) || json_set(engine, "command", json_ref(command));
}

static int add_node(struct memories_call *call, json_object *resources, json_object *reserved, json_object *node,
                    json_object *request)
{
    static const char *const of_place[] = { "host", "ssh", "address", "access_address", "architecture", "login", NULL };
    static const char *const of_choices[] = { "layout", "origin", "port_offset", NULL };
    json_object *choices = json_get(request, "choices");
    json_object *acme = json_get(json_get(json_get(request, "spec"), "load_balancer"), "acme");
    bool orders = json_count(json_get(acme, "certificates")) &&
                  json_find(json_get_array(json_get(node, "bootstrap"), "services"), "name", GATEWAY_SERVICE);
    const char *name = json_get_string(node, "name");
    json_object *resource = json_add_new_object(resources);
    int failed = json_set_string(resource, "key", plugin_format(call, "node/%s", name)) ||
                 json_set_string(resource, "type", NODE_TYPE) || json_set_string(resource, "node", name);
    json_object *inputs = json_set_new_object(resource, "inputs");
    return failed || json_take_members(inputs, json_get(json_get(choices, "nodes"), name), of_place) ||
           json_take_members(inputs, choices, of_choices) || json_set(inputs, "reserved", json_ref(reserved)) ||
           (orders && json_set_bool(inputs, "acme", true)) || name_engine(node) ||
           json_set(inputs, "bootstrap", json_ref(json_get(node, "bootstrap")));
}

/* A stopped deployment leaves its hosts to a successor: it reserves and filters no port, and claims no name. */
static int yield_hosts(json_object *spec)
{
    json_object_object_del(spec, "load_balancer");
    json_object_object_del(spec, "redirects");
    return !json_set_new_array(spec, "listeners");
}

int32_t lower_to_hosts(struct memories_call *call, json_object *request, json_object *result)
{
    if (json_get_bool(json_get(request, "choices"), "yielded", false) && yield_hosts(json_get(request, "spec")))
        return plugin_no_memory(call);

    json_object *nodes = json_get_array(json_get(request, "spec"), "nodes");
    AUTO_JSON json_object *reserved = json_object_new_array();
    int failed = json_set_int(result, "version", 1) || ports_reserve(json_get(request, "spec"), reserved);
    json_object *resources = json_set_new_array(result, "resources");
    for (size_t i = 0; !failed && i < json_count(nodes); i++)
        failed = add_node(call, resources, reserved, json_at(nodes, i), request);
    if (failed)
        return plugin_no_memory(call);
    int32_t code = firewall_lower(call, json_get(request, "spec"), json_get(request, "choices"), resources);
    return code ? code : router_lower(call, resources);
}

int32_t provider_lower(void *instance, struct memories_call *call, const char *text)
{
    (void)instance;
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of lower");
    if (!request)
        return MEMORIES_INVALID;

    AUTO_JSON json_object *result = json_object_new_object();
    int32_t code = lower_to_hosts(call, request, result);
    return code ? code : plugin_result(call, json_ref(result));
}
