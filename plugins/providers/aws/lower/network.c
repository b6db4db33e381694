/* network.c - the resources of a deployment's network: VPC, subnets, routes, gateways and security group; see lower.h
 */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/aws/lower/firewall.h"
#include "plugins/providers/aws/lower/lower.h"

#define ANYWHERE "0.0.0.0/0"

/* ---- Network ---- */

static const char *network_name(const struct lowering *lowering)
{
    return json_get_string_or(lowering->network, "name", lowering->deployment);
}

const char *subnet_key(json_object *chosen)
{
    return json_get_string_or(chosen, "key", "");
}

/* Whether the nodes' subnets have a way out through the internet gateway. All nodes are in one subnet of the spec. */
static bool are_nodes_public(const struct lowering *lowering)
{
    const char *range = json_get_string(json_at(json_get_array(lowering->spec, "nodes"), 0), "subnet");
    bool is_public = false;
    json_each(lowering->subnets, subnet)
        if (text_equals(json_get_string(subnet, "name"), range))
            is_public = json_get_bool(subnet, "public", false);
    return is_public;
}

static const char *first_public_subnet(const struct lowering *lowering)
{
    json_object *subnet = json_find_true(lowering->subnets, "public");
    return subnet ? subnet_key(subnet) : NULL;
}

bool has_internet_gateway(const struct lowering *lowering)
{
    return !lowering_has_existing_network(lowering) && first_public_subnet(lowering);
}

void set_vpc(struct lowering *lowering, json_object *inputs)
{
    const char *vpc = json_get_string(json_get_object(lowering->choices, "network"), "vpc");
    if (vpc)
        resources_set_text(&lowering->resources, inputs, "vpc", vpc);
    else
        resources_set_reference(&lowering->resources, inputs, "vpc", "network", "id");
}

static void lower_vpc(struct lowering *lowering)
{
    json_object *vpc = resources_add(&lowering->resources, "network", "aws.vpc");
    resources_set_text(&lowering->resources, vpc, "cidr",
                       json_get_string(json_get_object(lowering->choices, "network"), "cidr"));
    resources_set_text(&lowering->resources, vpc, "name", network_name(lowering));
    if (!has_internet_gateway(lowering))
        return;
    json_object *gateway = resources_add(&lowering->resources, "gateway", "aws.internet_gateway");
    resources_set_text(&lowering->resources, gateway, "name", network_name(lowering));
    json_object *attachment =
        resources_add(&lowering->resources, "gateway/attachment", "aws.internet_gateway_attachment");
    resources_set_reference(&lowering->resources, attachment, "gateway", "gateway", "id");
    resources_set_reference(&lowering->resources, attachment, "vpc", "network", "id");
}

static void lower_subnets(struct lowering *lowering)
{
    json_each(lowering->subnets, chosen) {
        json_object *subnet = resources_add(&lowering->resources, subnet_key(chosen), "aws.subnet");
        const char *zone = json_get_string(chosen, "zone");
        resources_set_reference(&lowering->resources, subnet, "vpc", "network", "id");
        resources_set_text(&lowering->resources, subnet, "cidr", json_get_string(chosen, "cidr"));
        resources_set_text(&lowering->resources, subnet, "zone", zone);
        resources_set_text(&lowering->resources, subnet, "name",
                           plugin_format(lowering->call, "%s-%s", json_get_string(chosen, "name"), zone));
    }
}

/* The default route of a table: to the internet gateway, or to the NAT gateway. */
static void lower_route(struct lowering *lowering, const char *table, bool to_internet)
{
    json_object *route =
        resources_add(&lowering->resources, plugin_format(lowering->call, "%s/internet", table), "aws.route");
    resources_set_reference(&lowering->resources, route, "vpc", "network", "id");
    resources_set_reference(&lowering->resources, route, "table", table, "id");
    resources_set_text(&lowering->resources, route, "destination", ANYWHERE);
    if (to_internet) {
        resources_set_reference(&lowering->resources, route, "gateway", "gateway", "id");
        resources_depend(&lowering->resources, "gateway/attachment");
    } else {
        resources_set_reference(&lowering->resources, route, "nat", "nat", "id");
    }
}

/* `public_route`: without it the gateway itself would have no way out. */
static void lower_nat(struct lowering *lowering, const char *public_route)
{
    const char *private_address = json_get_string(json_get_object(lowering->choices, "network"), "nat_address");
    json_object *address = resources_add(&lowering->resources, "nat/address", "aws.elastic_ip");
    resources_set_text(&lowering->resources, address, "name", network_name(lowering));
    json_object *nat = resources_add(&lowering->resources, "nat", "aws.nat_gateway");
    resources_set_reference(&lowering->resources, nat, "subnet", first_public_subnet(lowering), "id");
    resources_set_reference(&lowering->resources, nat, "allocation", "nat/address", "id");
    if (private_address)
        resources_set_text(&lowering->resources, nat, "address", private_address);
    resources_set_text(&lowering->resources, nat, "name", network_name(lowering));
    resources_depend(&lowering->resources, public_route);
}

/* A table for the subnets that are not of the nodes' kind. */
static void lower_other_table(struct lowering *lowering, const char *key, bool nodes_public)
{
    json_object *table = resources_add(&lowering->resources, key, "aws.route_table");
    resources_set_reference(&lowering->resources, table, "vpc", "network", "id");
    resources_set_text(&lowering->resources, table, "name",
                       plugin_format(lowering->call, "%s-%s", network_name(lowering), key + strlen("routes/")));
    json_each(lowering->subnets, chosen) {
        if (json_get_bool(chosen, "public", false) == nodes_public)
            continue;
        json_object *tie =
            resources_add(&lowering->resources, plugin_format(lowering->call, "%s/%s", key, subnet_key(chosen)),
                          "aws.route_table_association");
        resources_set_reference(&lowering->resources, tie, "vpc", "network", "id");
        resources_set_reference(&lowering->resources, tie, "table", key, "id");
        resources_set_reference(&lowering->resources, tie, "subnet", subnet_key(chosen), "id");
    }
}

/* The nodes' subnets use the VPC's main table, which is there and needs no ties; the other kind has one of its own. */
static void lower_routes(struct lowering *lowering)
{
    bool nat = json_get_bool(lowering->network, "nat", false) && has_internet_gateway(lowering), others = false;
    bool nodes_public = are_nodes_public(lowering), any_private = false;
    json_each(lowering->subnets, subnet) {
        bool is_public = json_get_bool(subnet, "public", false);
        others |= is_public != nodes_public;
        any_private |= !is_public;
    }
    nat = nat && any_private;
    json_object *table = resources_add(&lowering->resources, "routes", "aws.main_route_table");
    resources_set_reference(&lowering->resources, table, "vpc", "network", "id");
    if (nodes_public)
        lower_route(lowering, "routes", true);
    const char *other = nodes_public ? "routes/private" : "routes/public";
    if (others)
        lower_other_table(lowering, other, nodes_public);
    if (others && !nodes_public)
        lower_route(lowering, other, true);
    if (!nat)
        return;
    lower_nat(lowering, nodes_public ? "routes/internet" : "routes/public/internet");
    lower_route(lowering, nodes_public ? other : "routes", false);
}

void lower_network(struct lowering *lowering)
{
    if (lowering_has_existing_network(lowering))
        return;
    lower_vpc(lowering);
    lower_subnets(lowering);
    lower_routes(lowering);
}

/* ---- Firewall ---- */

void lower_firewall(struct lowering *lowering)
{
    if (json_get_array(lowering->config, "security_group_ids"))
        return;
    const char *name = json_get_string(json_get_object(lowering->network, "firewall"), "name");
    json_object *group = resources_add(&lowering->resources, "firewall", "aws.security_group");
    set_vpc(lowering, group);
    resources_set_text(&lowering->resources, group, "name", name ? name : lowering->deployment);
    json_object *rules_input = resources_add(&lowering->resources, "firewall/rules", "aws.security_group_rules");
    resources_set_reference(&lowering->resources, rules_input, "group", "firewall", "id");
    json_object *rules = firewall_rules(lowering->spec, lowering->choices);
    lowering->resources.failed |= json_set_new(rules_input, "rules", rules);
    if (json_count(rules) == 0) /* AWS takes no empty list */
        json_object_array_del_idx(lowering->resources.list, json_count(lowering->resources.list) - 1, 1);
}
