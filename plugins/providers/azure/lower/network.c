/* network.c - the resource group and its network: security group, subnets and NAT gateway; see lower.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/ranges.h"
#include "plugins/providers/azure/lower/lower.h"

#define FIRST_PRIORITY 100
#define LAST_PRIORITY 4096

/* ---- Group ---- */

static bool has_own_group(const struct lowering *lowering)
{
    return !json_get_bool(lowering->resources.home, "existing", false);
}

void lower_group(struct lowering *lowering)
{
    struct resources *resources = &lowering->resources;
    if (has_own_group(lowering))
        resources_set_text(resources, resources_add(resources, "group", "azure.resource_group"), "name",
                           json_get_string(resources->home, "group"));
}

json_object *add_to_group(struct lowering *lowering, const char *key, const char *type, const char *name)
{
    json_object *inputs = resources_add(&lowering->resources, key, type);
    resources_set_text(&lowering->resources, inputs, "name", name);
    if (has_own_group(lowering))
        resources_depend(&lowering->resources, "group");
    return inputs;
}

/* ---- Firewall ---- */

const char *azure_protocol(json_object *rule)
{
    static const char *const names[][2] = { { "tcp", "Tcp" }, { "udp", "Udp" }, { "icmp", "Icmp" },
                                            { "6", "Tcp" },   { "17", "Udp" },  { "1", "Icmp" },
                                            { "50", "Esp" },  { "51", "Ah" },   { "all", "*" } };
    const char *protocol = json_get_string(rule, "protocol");
    for (size_t i = 0; protocol && i < ARRAY_COUNT(names); i++)
        if (!strcmp(protocol, names[i][0]))
            return names[i][1];
    return protocol ? NULL : "*";
}

/* IPv6 sources are left out, because the network has no IPv6 addresses and Azure takes no rule with both. */
static int add_sources(const struct lowering *lowering, json_object *rule, json_object *sources)
{
    int failed = !sources;
    json_each_string(json_get_array(rule, "source_ranges"), source) {
        if (!strcmp(source, "network"))
            failed |= lowering_add_network_ranges(lowering, sources);
        else if (!strchr(source, ':'))
            failed |= json_add_string(sources, source);
    }
    return failed;
}

/* Returns its properties, which lack sources and ports. */
static json_object *begin_rule(struct lowering *lowering, json_object *rules, const char *name, int64_t priority,
                               const char *access, const char *protocol)
{
    json_object *rule = json_add_new_object(rules), *own = json_set_new_object(rule, "properties");
    resources_set_text(&lowering->resources, rule, "name", name);
    lowering->resources.failed |= json_fill(
        own, JSON_INT("priority", priority), JSON_TEXT("direction", "Inbound"), JSON_TEXT("access", access),
        JSON_TEXT("protocol", protocol), JSON_TEXT("sourcePortRange", "*"), JSON_TEXT("destinationAddressPrefix", "*"));
    return own;
}

static void add_rule(struct lowering *lowering, json_object *rules, const char *name, json_object *asked)
{
    AUTO_JSON json_object *sources = json_object_new_array();
    const char *protocol = azure_protocol(asked);
    lowering->resources.failed |= add_sources(lowering, asked, sources);
    ranges_drop_covered(sources); /* Azure refuses a rule whose ranges overlap */
    if (!json_count(sources) || !protocol)
        return;
    json_object *own = begin_rule(lowering, rules, resource_name(lowering->call, name, NETWORK_NAME_MAX),
                                  FIRST_PRIORITY + (int64_t)json_count(rules), "Allow", protocol);
    json_object *ports = json_get_array(asked, "ports");
    bool has_ports = json_count(ports) && (!strcmp(protocol, "Tcp") || !strcmp(protocol, "Udp"));
    int failed = json_set(own, "sourceAddressPrefixes", json_ref(sources));
    failed |= has_ports ? json_set(own, "destinationPortRanges", json_ref(ports))
                        : json_set_string(own, "destinationPortRange", "*");
    lowering->resources.failed |= failed;
}

/* tag: one of Azure's names for addresses, which can't stand in a list of sources. */
static void set_tag(struct lowering *lowering, json_object *properties, const char *tag, const char *port)
{
    resources_set_text(&lowering->resources, properties, "sourceAddressPrefix", tag);
    resources_set_text(&lowering->resources, properties, "destinationPortRange", port);
}

/* By default Azure lets in all traffic from the network. The last rule keeps out what no other rule lets in. Its tag
 * also covers the address of a balancer's probes, and Azure's own rule for those comes behind it. */
static void add_last_rules(struct lowering *lowering, json_object *rules)
{
    const char *port = SHORT_TEXT(16, "%d", (int)json_get_int(lowering->balancer, "check_port", 0));
    if (lowering->balancer)
        set_tag(lowering, begin_rule(lowering, rules, "memories-probes", LAST_PRIORITY - 1, "Allow", "Tcp"),
                "AzureLoadBalancer", port);
    set_tag(lowering, begin_rule(lowering, rules, "memories-rest", LAST_PRIORITY, "Deny", "*"), "VirtualNetwork", "*");
}

const char *firewall_key(const struct lowering *lowering)
{
    return json_get_string_or(json_get_object(lowering->choices, "firewall"), "key", FIREWALL_KEY);
}

void lower_firewall(struct lowering *lowering)
{
    json_object *firewall = json_get_object(lowering->network, "firewall"), *asked = json_get_array(firewall, "rules");
    json_object *group = add_to_group(lowering, firewall_key(lowering), "azure.security_group",
                                      azure_firewall_name(lowering->call, lowering->network, lowering->deployment));
    json_object *rules = json_set_new_array(group, "rules");
    for (size_t i = 0; i < json_count(asked); i++) {
        const char *own = json_get_string(json_at(asked, i), "name");
        add_rule(lowering, rules, own ? own : plugin_format(lowering->call, "rule-%zu", i + 1), json_at(asked, i));
    }
    add_last_rules(lowering, rules);
}

/* ---- Network ---- */

void lower_network(struct lowering *lowering)
{
    if (lowering_has_existing_network(lowering))
        return;
    struct resources *resources = &lowering->resources;
    const char *asked = json_get_string(lowering->network, "name");
    const char *name = resource_name(lowering->call, asked ? asked : lowering->deployment, NETWORK_NAME_MAX - 12);
    bool nat = lowering_needs_nat(lowering);
    if (nat) {
        add_to_group(lowering, "nat/address", "azure.public_address",
                     plugin_format(lowering->call, "%s-nat-address", name));
        json_object *gateway =
            add_to_group(lowering, "nat", "azure.nat_gateway", plugin_format(lowering->call, "%s-nat", name));
        resources_set_reference(resources, gateway, "address", "nat/address", "id");
    }
    json_object *network = add_to_group(lowering, "network", "azure.network", name);
    resources_set_text(resources, network, "cidr",
                       json_get_string(json_get_object(lowering->choices, "network"), "cidr"));
    resources_set_reference(resources, network, "firewall", firewall_key(lowering), "id");
    if (nat)
        resources_set_reference(resources, network, "nat", "nat", "id");
    json_object *subnets = json_set_new_array(network, "subnets");
    json_each(lowering->subnets, chosen) {
        json_object *subnet = json_add_new_object(subnets);
        resources_set_text(resources, subnet, "name", json_get_string(chosen, "name"));
        resources_set_text(resources, subnet, "cidr", json_get_string(chosen, "cidr"));
    }
}

const char *subnet_id(const struct lowering *lowering, json_object *chosen)
{
    if (json_get_string(chosen, "id"))
        return json_get_string(chosen, "id");
    json_object *network = resources_find(&lowering->resources, "", "network");
    return plugin_format(lowering->call, "%s/providers/Microsoft.Network/virtualNetworks/%s/subnets/%s",
                         group_id(lowering->call, lowering->resources.home), json_get_string(network, "name"),
                         json_get_string(chosen, "name"));
}

void set_subnet(struct lowering *lowering, json_object *inputs, json_object *chosen)
{
    if (!json_get_string(chosen, "id"))
        resources_depend(&lowering->resources, "network");
    resources_set_text(&lowering->resources, inputs, "subnet", subnet_id(lowering, chosen));
}
