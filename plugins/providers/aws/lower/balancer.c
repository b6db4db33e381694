/* balancer.c - the resources of a Network Load Balancer and of its members; see lower.h */
#include "common/base/json.h"
#include "plugins/providers/aws/lower/lower.h"

static const char *group_key(const struct lowering *lowering, json_object *port)
{
    return plugin_format(lowering->call, TARGET_GROUP_KEY_FORMAT, (int)json_get_int(port, "port", 0));
}

static void add_balancer(struct lowering *lowering, const char *name)
{
    struct resources *resources = &lowering->resources;
    json_object *chosen = json_get_array(json_get_object(lowering->choices, "load_balancer"), "subnets");
    bool is_internal = json_get_bool(lowering->balancer, "internal", false);
    json_object *inputs = resources_add(resources, BALANCER_KEY, "aws.load_balancer");
    resources_set_text(resources, inputs, "name", name);
    set_vpc(lowering, inputs);
    resources->failed |= json_set_bool(inputs, "internal", is_internal);
    json_object *subnets = json_set_new_array(inputs, "subnets");
    json_each(chosen, entry) {
        const char *id = json_get_string(entry, "id");
        json_object *subnet = id ? json_object_new_string(id) : resource_reference(subnet_key(entry), "id");
        resources->failed |= !subnet || json_add(subnets, subnet);
    }
    if (!is_internal && has_internet_gateway(lowering))
        resources_depend(resources, "gateway/attachment");
}

static void add_port(struct lowering *lowering, const char *name, json_object *port)
{
    struct resources *resources = &lowering->resources;
    int number = (int)json_get_int(port, "port", 0);
    const char *group = group_key(lowering, port);
    const char *attributes = plugin_format(lowering->call, LISTENER_KEY_FORMAT "/attributes", number);

    json_object *inputs = resources_add(resources, group, "aws.target_group");
    resources_set_text(resources, inputs, "name", plugin_format(lowering->call, "%s-%d", name, number));
    set_vpc(lowering, inputs);
    resources->failed |= json_set_int(inputs, "port", json_get_int(port, "node_port", 0));
    resources->failed |= json_set_int(inputs, "check_port", json_get_int(lowering->balancer, "check_port", 0));
    resources_set_text(resources, inputs, "check_path", json_get_string(lowering->balancer, "check_path"));

    inputs = resources_add(resources, attributes, "aws.target_group_attributes");
    resources_set_reference(resources, inputs, "group", group, "id");

    inputs = resources_add(resources, plugin_format(lowering->call, LISTENER_KEY_FORMAT, number), "aws.listener");
    resources_set_reference(resources, inputs, "balancer", BALANCER_KEY, "id");
    resources_set_reference(resources, inputs, "group", group, "id");
    resources->failed |= json_set_int(inputs, "port", number);
    resources_depend(resources, attributes);
}

static void complete_member(struct lowering *lowering, json_object *inputs, const struct placed_node *node)
{
    struct resources *resources = &lowering->resources;
    const char *key = plugin_format(lowering->call, NODE_PREFIX "%s", node->name);
    json_object *ports = json_get_array(lowering->balancer, "ports"), *groups = json_set_new_array(inputs, "groups");
    resources_set_reference(resources, inputs, "address", key, "private_address");
    resources_set_reference(resources, inputs, "zone", key, "zone");
    json_each(ports, port) {
        json_object *group = resource_reference(group_key(lowering, port), "id");
        resources->failed |= !group || json_add(groups, group);
    }
}

void lower_balancer(struct lowering *lowering)
{
    if (!lowering->balancer)
        return;
    const char *name = balancer_name(lowering->call, lowering->deployment);
    json_object *ports = json_get_array(lowering->balancer, "ports");
    add_balancer(lowering, name);
    json_each_while(ports, port, name)
        add_port(lowering, name, port);
    lowering_add_members(lowering, "aws.target", complete_member);
}
