/* network.c - the resource group and its network: firewall, subnets, NAT gateway, interfaces of nodes */

#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/azure/kinds/kinds.h"

/* ---- Resource group ---- */

const struct kind kind_group = {
    .type = "azure.resource_group",
    .version = "2022-09-01",
    .spare = group_spare,
};

/* ---- Firewall ---- */

/* The inputs have the members of Azure's API. */
static int firewall_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(json_set_new_object(body, "properties"), "securityRules", object, "rules");
}

/* Whether each wanted rule exists with all of its members. Azure adds other members. */
static bool has_rules(json_object *wanted, json_object *seen)
{
    size_t same = 0;
    json_each(wanted, one)
        json_each(seen, other) {
            bool equal = is_same_id(json_get_string(one, "name"), json_get_string(other, "name"));
            json_each_member(json_get_object(one, "properties"), name, value)
                equal = equal && json_object_equal(json_get(json_get_object(other, "properties"), name), value);
            same += equal;
        }
    return same == json_count(wanted) && json_count(wanted) == json_count(seen);
}

static int firewall_compare(const struct object *object, json_object *seen, json_object *names)
{
    json_object *there = json_get_array(json_get_object(seen, "properties"), "securityRules");
    return has_rules(json_get_array(object->inputs, "rules"), there) ? 0 : json_add_string(names, "rules");
}

const struct kind kind_firewall = {
    .type = "azure.security_group",
    .provider = "Microsoft.Network/networkSecurityGroups",
    .version = NETWORK_VERSION,
    .fill = firewall_fill,
    .compare = firewall_compare,
};

/* ---- Public address ---- */

static int address_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(json_set_new_object(body, "sku"), "name", "Standard") |
           json_set_string(json_set_new_object(body, "properties"), "publicIPAllocationMethod", "Static") |
           kind_copy(body, "zones", object, "zones");
}

static int address_tell(const struct view *view, json_object *seen, json_object *outputs)
{
    return json_set_string(outputs, "public_ip", json_get_string(json_get_object(seen, "properties"), "ipAddress"));
}

/* Static addresses are created before all else but their resource group. The core reads both before it goes on. */
static int address_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    bool any_static = false;
    json_each(operations, operation)
        any_static |= json_get_bool(json_get_object(operation, "inputs"), "static", false);
    json_object *home = json_get_object(json_get_object(json_at(operations, 0), "inputs"), "home");
    return calls_add(calls, "create", "publicIPAddresses.createOrUpdate", json_count(operations)) |
           calls_add(calls, "wait", "publicIPAddresses.list", any_static ? 2 : 0) |
           calls_add(calls, "wait", "resourceGroups.get", any_static && !json_get_bool(home, "existing", false));
}

const struct kind kind_address = {
    .type = "azure.public_address",
    .provider = "Microsoft.Network/publicIPAddresses",
    .version = NETWORK_VERSION,
    .is_detailed = true,
    .fill = address_fill,
    .tell = address_tell,
    .tells_for = "static",
    .count_calls = address_count_calls,
};

/* ---- The way out for nodes without a public address ---- */

static int nat_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *addresses = json_set_new_array(json_set_new_object(body, "properties"), "publicIpAddresses");
    return json_set_string(json_set_new_object(body, "sku"), "name", "Standard") |
           json_set_string(json_add_new_object(addresses), "id", json_get_string(object->inputs, "address"));
}

const struct kind kind_nat = {
    .type = "azure.nat_gateway",
    .provider = "Microsoft.Network/natGateways",
    .version = NETWORK_VERSION,
    .fill = nat_fill,
};

/* ---- Network ---- */

/* The subnets have to be in the body, or Azure deletes them. */
static int network_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties"),
                *subnets = json_set_new_array(properties, "subnets");
    const char *firewall = json_get_string(object->inputs, "firewall"), *nat = json_get_string(object->inputs, "nat");
    int failed = json_add_string(json_set_new_array(json_set_new_object(properties, "addressSpace"), "addressPrefixes"),
                                 json_get_string(object->inputs, "cidr"));
    json_each(json_get_array(object->inputs, "subnets"), asked) {
        json_object *subnet = json_add_new_object(subnets), *own = json_set_new_object(subnet, "properties");
        failed |= json_set_string(subnet, "name", json_get_string(asked, "name")) |
                  json_set_string(own, "addressPrefix", json_get_string(asked, "cidr")) |
                  json_set_bool(own, "defaultOutboundAccess", false) |
                  kind_set_link(own, "networkSecurityGroup", firewall) | kind_set_link(own, "natGateway", nat);
    }
    return failed;
}

static int network_compare(const struct object *object, json_object *seen, json_object *names)
{
    json_object *prefixes =
        json_get_array(json_get_object(json_get_object(seen, "properties"), "addressSpace"), "addressPrefixes");
    return json_says(object->inputs, "cidr", json_string_at(prefixes, 0)) ? 0 : json_add_string(names, "cidr");
}

const struct kind kind_network = {
    .type = "azure.network",
    .provider = "Microsoft.Network/virtualNetworks",
    .version = NETWORK_VERSION,
    .fill = network_fill,
    .compare = network_compare,
};

/* ---- Interface of a node whose address must be known before it is made ---- */

static int interface_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    json_object *configuration = json_add_new_object(json_set_new_array(properties, "ipConfigurations"));
    json_object *own = json_set_new_object(configuration, "properties");
    return json_set_string(configuration, "name", "primary") |
           json_set_string(own, "privateIPAllocationMethod", "Static") |
           kind_copy(own, "privateIPAddress", object, "address") |
           kind_set_link(own, "subnet", json_get_string(object->inputs, "subnet")) |
           kind_set_link(own, "publicIPAddress", json_get_string(object->inputs, "public_address")) |
           kind_set_link(properties, "networkSecurityGroup", json_get_string(object->inputs, "firewall"));
}

const struct kind kind_interface = {
    .type = "azure.interface",
    .provider = "Microsoft.Network/networkInterfaces",
    .version = NETWORK_VERSION,
    .is_detailed = true,
    .fill = interface_fill,
};
