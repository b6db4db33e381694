/* balancer.c - the resources of a load balancer, see lower.h */
#include <string.h>

#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/providers/gcp/lower/lower.h"

#define CHECK_KEY BALANCER_KEY "/check"
#define SERVICE_KEY BALANCER_KEY "/service"
#define GROUP_HASH_LENGTH 8

static json_object *choice_of(const struct lowering *lowering)
{
    return json_get_object(lowering->choices, "load_balancer");
}

static bool is_internal(const struct lowering *lowering)
{
    return json_get_bool(lowering->balancer, "internal", false);
}

/* Each kind of object has names of its own, so most parts have that of the deployment. suffix: NULL for these. */
static const char *name_of(const struct lowering *lowering, const char *suffix)
{
    const char *name =
        plugin_format(lowering->call, "%s%s%s", lowering->deployment, suffix ? "-" : "", suffix ? suffix : "");
    return resource_name(lowering->call, name, GCP_NAME_MAX);
}

static json_object *add_part(struct lowering *lowering, const char *key, const char *type, const char *name)
{
    json_object *inputs = resources_add(&lowering->resources, key, type);
    resources_set_text(&lowering->resources, inputs, "name", name);
    return inputs;
}

static void set_scheme(struct lowering *lowering, json_object *inputs)
{
    lowering->resources.failed |= json_set_bool(inputs, "internal", is_internal(lowering));
}

static void set_frontend(struct lowering *lowering, json_object *inputs)
{
    set_scheme(lowering, inputs);
    if (is_internal(lowering))
        lower_set_subnet(lowering, inputs, json_get_string(choice_of(lowering), "subnet"));
}

static void lower_address(struct lowering *lowering)
{
    json_object *inputs = add_part(lowering, BALANCER_KEY, "gcp.balancer_address", name_of(lowering, NULL));
    set_frontend(lowering, inputs);
    if (is_internal(lowering))
        resources_set_text(&lowering->resources, inputs, "address", json_get_string(choice_of(lowering), "private_ip"));
}

static void lower_check(struct lowering *lowering)
{
    json_object *inputs = add_part(lowering, CHECK_KEY, "gcp.health_check", name_of(lowering, NULL));
    lowering->resources.failed |= json_set_int(inputs, "port", json_get_int(lowering->balancer, "check_port", 0));
    resources_set_text(&lowering->resources, inputs, "request_path", json_get_string(lowering->balancer, "check_path"));
}

/* The groups of a subnet have the same name in all zones. */
static const char *group_name(const struct lowering *lowering, const char *subnet_key)
{
    char hash[SHA256_HEX];
    if (!digest_sha256_hex(subnet_key, strlen(subnet_key), hash))
        return NULL;
    hash[GROUP_HASH_LENGTH] = '\0';
    return name_of(lowering, hash);
}

/* place: "ZONE/KEY OF THE SUBNET". Returns the group's key. */
static const char *lower_group(struct lowering *lowering, const char *place)
{
    size_t zone_length = strcspn(place, "/");
    const char *key = plugin_format(lowering->call, BALANCER_GROUP_PREFIX "%s", place);
    const char *subnet_key = place + zone_length + (place[zone_length] == '/');
    json_object *inputs = add_part(lowering, key, "gcp.endpoint_group", group_name(lowering, subnet_key));
    resources_set_text(&lowering->resources, inputs, "zone",
                       plugin_format(lowering->call, "%.*s", (int)zone_length, place));
    lower_set_network(lowering, inputs);
    lower_set_subnet(lowering, inputs, subnet_key);
    return key;
}

static void lower_service(struct lowering *lowering)
{
    struct resources *resources = &lowering->resources;
    json_object *places = json_get_array(choice_of(lowering), "groups");
    json_object *inputs = add_part(lowering, SERVICE_KEY, "gcp.backend_service", name_of(lowering, NULL));
    set_scheme(lowering, inputs);
    lower_set_network(lowering, inputs);
    resources_set_reference(resources, inputs, "check", CHECK_KEY, "path");
    json_object *groups = json_set_new_array(inputs, "groups");
    json_each_string(places, place) {
        json_object *group = resource_reference(lower_group(lowering, place), "path");
        resources->failed |= !group || json_add(groups, group);
    }
}

/* A rule can't be changed. With one for each port, the others are left alone when a port comes or goes. */
static void lower_rule(struct lowering *lowering, int port)
{
    struct resources *resources = &lowering->resources;
    const char *text = plugin_format(lowering->call, "%d", port);
    json_object *inputs = add_part(lowering, plugin_format(lowering->call, BALANCER_KEY "/port/%d", port),
                                   "gcp.forwarding_rule", name_of(lowering, text));
    set_frontend(lowering, inputs);
    resources_set_text(resources, inputs, "port", text);
    resources_set_reference(resources, inputs, "address", BALANCER_KEY, "address");
    resources_set_reference(resources, inputs, "service", SERVICE_KEY, "path");
}

static void complete_member(struct lowering *lowering, json_object *inputs, const struct placed_node *node)
{
    struct resources *resources = &lowering->resources;
    resources_set_reference(resources, inputs, "instance", plugin_format(lowering->call, NODE_PREFIX "%s", node->name),
                            "path");
    resources_set_text(resources, inputs, "group", group_name(lowering, json_get_string(node->subnet, "key")));
    resources_set_reference(resources, inputs, "service", SERVICE_KEY, "path");
}

void lower_balancer(struct lowering *lowering)
{
    json_object *ports = json_get_array(lowering->balancer, "ports");
    if (!lowering->balancer)
        return;
    lower_address(lowering);
    lower_check(lowering);
    lower_service(lowering);
    json_each(ports, port)
        lower_rule(lowering, (int)json_get_int(port, "port", 0));
    lowering_add_members(lowering, "gcp.balancer_member", complete_member);
}
