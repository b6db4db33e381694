/* balancer.c - the resources of a load balancer: its address, itself, and its members; see lower.h */
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/azure/lower/lower.h"

#define BALANCER_KEY "balancer"
#define FRONTEND_KEY "balancer/address"

static void set_ports(struct lowering *lowering, json_object *inputs)
{
    json_object *asked = json_get_array(lowering->balancer, "ports"), *ports = json_set_new_array(inputs, "ports");
    json_each(asked, entry)
        lowering->resources.failed |= json_add_object(ports, JSON_INT("port", json_get_int(entry, "port", 0)),
                                                      JSON_INT("node_port", json_get_int(entry, "node_port", 0)));
}

static void set_private_frontend(struct lowering *lowering, json_object *inputs)
{
    json_object *choice = json_get_object(lowering->choices, "load_balancer");
    set_subnet(lowering, inputs, json_find(lowering->subnets, "key", json_get_string(choice, "subnet")));
    resources_set_text(&lowering->resources, inputs, "private_address", json_get_string(choice, "address"));
    lowering->resources.failed |= json_set_optional_ref(inputs, "zones", json_get(choice, "zones"));
}

/* A member has the ports, so that it is looked after when they have changed: there are reports of pools that such a
 * change of their balancer has emptied. */
static void complete_member(struct lowering *lowering, json_object *inputs, const struct placed_node *node)
{
    struct resources *resources = &lowering->resources;
    const char *subnet = subnet_id(lowering, node->subnet), *end = subnet ? strcasestr(subnet, "/subnets/") : NULL;
    resources_set_reference(resources, inputs, "balancer", BALANCER_KEY, "id");
    resources_set_text(resources, inputs, "network",
                       end ? plugin_format(lowering->call, "%.*s", (int)(end - subnet), subnet) : NULL);
    resources_set_reference(resources, inputs, "private_address",
                            plugin_format(lowering->call, NODE_PREFIX "%s", node->name), "private_address");
    set_ports(lowering, inputs);
}

void lower_balancer(struct lowering *lowering)
{
    if (!lowering->balancer)
        return;
    struct resources *resources = &lowering->resources;
    const char *name = azure_balancer_name(lowering->call, lowering->deployment);
    bool is_internal = json_get_bool(lowering->balancer, "internal", false);
    if (!is_internal)
        add_to_group(lowering, FRONTEND_KEY, "azure.public_address",
                     name ? plugin_format(lowering->call, "%s-frontend", name) : NULL);
    json_object *inputs = add_to_group(lowering, BALANCER_KEY, "azure.load_balancer", name);
    if (is_internal)
        set_private_frontend(lowering, inputs);
    else
        resources_set_reference(resources, inputs, "public_address", FRONTEND_KEY, "id");
    set_ports(lowering, inputs);
    json_object *check = json_set_new_object(inputs, "check");
    resources->failed |= json_set_int(check, "port", json_get_int(lowering->balancer, "check_port", 0));
    resources_set_text(resources, check, "path", json_get_string(lowering->balancer, "check_path"));
    lowering_add_members(lowering, "azure.member", complete_member);
}
