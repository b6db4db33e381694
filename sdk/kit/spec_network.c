/* spec_network.c - config.network to spec.network: subnets, firewall, placement (see spec.h) */
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/balancer.h"
#include "sdk/kit/block.h"
#include "sdk/kit/sites.h"
#include "sdk/kit/spec.h"

#define NAME_LENGTH_MAX 63 /* of a subnet in a spec */

static const char *const placement_keys[] = { "project_id", "region", "resource_group", "location" };

/* NULL when it is not asked for. */
static json_object *enabled_subnet(json_object *network, const char *key)
{
    json_object *subnet = json_get_object(json_get_object(network, "subnets"), key);
    return json_get_bool(subnet, "enabled", true) ? subnet : NULL;
}

static void add_subnet(struct spec *spec, json_object *list, const char *name, json_object *subnet, bool is_public)
{
    spec->failed |= json_add_object(list, JSON_TEXT("name", name), JSON_TEXT("cidr", json_get_string(subnet, "cidr")),
                                    JSON_BOOL("public", is_public), JSON_TEXT("zone", json_get_string(subnet, "zone")),
                                    JSON_OPTIONAL_TEXT("region", json_get_string(subnet, "region")));
}

/* Whether DNS records will point at nodes whose addresses would change when they are stopped or replaced. */
static bool is_named_in_dns(const struct spec *spec)
{
    return sites_are_wanted(spec) && balancer_is_direct(spec) && !balancer_is_always_direct(spec) &&
           !json_get_bool(spec->request, "on_this_machine", false);
}

/* The nodes live in the public subnet as long as they have public addresses. `subnet_name` names the subnet they are
 * in; the other one gets a suffix. */
static int32_t add_subnets(struct spec *spec, json_object *network, json_object *document, const char *network_name)
{
    json_object *asked = json_get_object(network, "subnets");
    json_object *public_subnet = enabled_subnet(network, "public");
    json_object *private_subnet = enabled_subnet(network, "private");
    bool any = public_subnet || private_subnet;
    if (!any && (json_get(asked, "public") || json_get(asked, "private")))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.subnets",
                           "enable the public or the private subnet, or remove config.network.subnets",
                           "no subnet is enabled");
    bool has_public = public_subnet || !any;
    spec->public_ip = json_get_bool(network, "public_ip", has_public);
    if (spec->public_ip && !has_public)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.public_ip",
                           "enable config.network.subnets.public, or set public_ip to false",
                           "public addresses require a public subnet, but only the private subnet is enabled");
    spec->static_ips = json_get_bool(network, "static_ips", spec->public_ip && is_named_in_dns(spec));
    if (spec->static_ips && !spec->public_ip)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.static_ips",
                           "remove this key: the nodes' private addresses do not change, even without it",
                           "`static_ips` applies only to public addresses, but the nodes have no public addresses");
    const char *name = json_get_string(network, "subnet_name");
    name = name ? name
                : plugin_short_name(spec->call, plugin_format(spec->call, "%s-subnet", network_name), NAME_LENGTH_MAX);
    bool in_public = has_public && (spec->public_ip || !private_subnet);
    const char *other = plugin_format(spec->call, "%.54s-%s", name, in_public ? "private" : "public");
    if (!name || !other)
        return plugin_no_memory(spec->call);
    json_object *list = json_set_new_array(document, "subnets");
    if (has_public)
        add_subnet(spec, list, in_public ? name : other, public_subnet, true);
    if (private_subnet)
        add_subnet(spec, list, in_public ? other : name, private_subnet, false);
    spec->subnet = name;
    return MEMORIES_OK;
}

static bool range_has(const char *range, int port)
{
    int first = 0, last = 0;
    int found = sscanf(range, "%d-%d", &first, &last);
    return found > 0 && port >= first && port <= (found == 2 ? last : first);
}

/* Whether all addresses of the source are the network's own. Where the network's block is the provider's choice, a
 * private source is taken for it. */
static bool is_inside(const char *cidr, const char *source)
{
    static const struct block private_blocks[] = { { 0x0a000000, 8 }, { 0xac100000, 12 }, { 0xc0a80000, 16 } };
    struct block network, block;
    if (!block_parse(source, &block))
        return false; /* IPv6: outside */
    if (block_parse(cidr, &network))
        return block_holds(network, block);
    for (size_t i = 0; i < ARRAY_COUNT(private_blocks); i++)
        if (block_holds(private_blocks[i], block))
            return true;
    return false;
}

static bool admits_from_outside(json_object *rule, const char *cidr)
{
    json_each_string(json_get_array(rule, "source_ranges"), source)
        if (!is_inside(cidr, source))
            return true;
    return false;
}

/* Whether the rule decides who reaches the port from outside. One without ports is about all of its protocol, unless it
 * only lets the nodes reach each other. */
static bool rule_decides(json_object *rule, const char *cidr, const char *wanted, int port)
{
    const char *protocol = json_get_string(rule, "protocol");
    if (protocol && strcmp(protocol, wanted) && strcmp(protocol, "all"))
        return false;
    json_object *ports = json_get_array(rule, "ports");
    if (!json_count(ports))
        return admits_from_outside(rule, cidr);
    for (size_t i = 0; i < json_count(ports); i++)
        if (range_has(json_string_at(ports, i), port))
            return true;
    return false;
}

static bool rules_decide(json_object *network, const char *protocol, int port)
{
    json_each(json_get_array(json_get_object(network, "security"), "rules"), rule)
        if (rule_decides(rule, json_get_string(network, "cidr"), protocol, port))
            return true;
    return false;
}

static void add_asked_rule(struct spec *spec, json_object *rules, json_object *asked)
{
    json_object *ports = json_get_array(asked, "ports");
    spec->failed |= json_add_object(rules, JSON_TEXT("name", json_get_string(asked, "name")),
                                    JSON_TEXT("protocol", json_get_string(asked, "protocol")),
                                    JSON_NEW("ports", ports ? json_ref(ports) : json_object_new_array()),
                                    JSON_REF("source_ranges", json_get_array(asked, "source_ranges")));
}

/* Apart from the rules, of which some providers make inputs as they are. */
static void admit_operators(struct spec *spec, json_object *rule, json_object *asked)
{
    json_object *operators = json_get_object(spec->document, "operators");
    if (!operators) {
        operators = json_set_new_object(spec->document, "operators");
        spec->failed |= !json_set_new_array(operators, "rules");
        spec->failed |= json_set_optional_ref(operators, "source_ranges", asked);
    }
    spec->failed |= json_add_string(json_get_array(operators, "rules"), json_get_string(rule, "name"));
    if (asked)
        spec->failed |= json_set(rule, "source_ranges", json_ref(asked));
    else
        spec->failed |= json_add_string(json_set_new_array(rule, "source_ranges"), SPEC_ANYWHERE);
}

/* A name that no rule of the user's has: some clouds take each once. NULL: no memory. */
static const char *free_name(struct spec *spec, json_object *rules, const char *name)
{
    const char *free = name;
    for (unsigned number = 2; free && json_find(rules, "name", free); number++)
        free = plugin_format(spec->call, "%s-%u", name, number);
    return free;
}

static void add_opening(struct spec *spec, json_object *rules, const struct spec_opening *opening, json_object *network)
{
    AUTO_JSON json_object *ports = json_object_new_array();
    bool from_outside = strcmp(opening->source, "network") && strcmp(opening->source, SPEC_NODES);
    /* A provider of shared hosts knows the ports past a gateway by these rules, and lets no range open them. */
    bool is_plain = text_equals(opening->name, "memories-bypass") || text_equals(opening->name, "memories-direct");
    for (size_t i = 0; i < opening->port_count; i++) {
        char port[16];
        snprintf(port, sizeof port, "%d", opening->ports[i]);
        spec_listen(spec, opening->protocol, opening->ports[i], from_outside ? opening->source : "network");
        if (!from_outside || (is_plain && json_get(spec->document, "listeners")) ||
            !rules_decide(network, opening->protocol, opening->ports[i]))
            spec->failed |= json_add_string(ports, port);
    }
    if (json_count(ports) == 0)
        return;
    const char *name = free_name(spec, rules, opening->name);
    json_object *rule = json_add_new_object(rules);
    spec->failed |= name ? json_set_string(rule, "name", name) : MEMORIES_NO_MEMORY;
    spec->failed |= json_fill(rule, JSON_TEXT("protocol", opening->protocol), JSON_REF("ports", ports));
    if (!strcmp(opening->source, SPEC_OPERATORS))
        admit_operators(spec, rule, json_get_array(network, "operators"));
    else
        spec->failed |= json_add_string(json_set_new_array(rule, "source_ranges"), opening->source);
}

static void add_firewall(struct spec *spec, json_object *network, json_object *document, const char *network_name,
                         const struct spec_opening *openings, size_t count)
{
    const char *name = json_get_string(network, "firewall_name");
    name = name ? name : plugin_format(spec->call, "%s-firewall", network_name);
    json_object *firewall = json_set_new_object(document, "firewall");
    spec->failed |= name ? json_set_string(firewall, "name", name) : MEMORIES_NO_MEMORY;
    json_object *rules = json_set_new_array(firewall, "rules");
    json_each(json_get_array(json_get_object(network, "security"), "rules"), rule)
        add_asked_rule(spec, rules, rule);
    for (size_t i = 0; i < count; i++)
        add_opening(spec, rules, &openings[i], network);
    if (json_get_bool(spec->request, "login_key", false)) {
        static const int ssh_port = 22;
        add_opening(spec, rules, &(struct spec_opening){ "memories-ssh", "tcp", SPEC_OPERATORS, &ssh_port, 1 },
                    network);
        spec->failed |= json_set_bool(spec->document, "login_key", true);
    }
}

static json_object *rules_of(const struct spec *spec)
{
    return json_get_array(json_get(json_get(spec->document, "network"), "firewall"), "rules");
}

void spec_open(struct spec *spec, const struct spec_opening *opening)
{
    add_opening(spec, rules_of(spec), opening, json_get_object(spec->config, "network"));
}

void spec_add_rule(struct spec *spec, const char *name, const int *ports, size_t count, json_object *sources)
{
    name = name ? free_name(spec, rules_of(spec), name) : NULL;
    json_object *rule = name ? json_add_new_object(rules_of(spec)) : NULL;
    spec->failed |= json_set_string(rule, "name", name) | json_set_string(rule, "protocol", "tcp");
    json_object *texts = json_set_new_array(rule, "ports");
    for (size_t i = 0; i < count; i++)
        SPEC_ADD_WORDS(spec, texts, plugin_format(spec->call, "%d", ports[i]));
    spec->failed |= json_add_all(json_set_new_array(rule, "source_ranges"), sources);
}

bool spec_add_sources(struct spec *spec, json_object *sources, int port)
{
    json_object *network = json_get_object(spec->config, "network");
    json_each(json_get_array(json_get_object(network, "security"), "rules"), rule) {
        json_object *named = json_get_array(rule, "source_ranges");
        if (!rule_decides(rule, json_get_string(network, "cidr"), "tcp", port))
            continue;
        for (size_t k = 0; k < json_count(named); k++)
            if (!json_has_string(sources, json_string_at(named, k)))
                spec->failed |= json_add(sources, json_ref(json_at(named, k)));
    }
    return rules_decide(network, "tcp", port);
}

void spec_open_bypass(struct spec *spec, int port, int known)
{
    AUTO_JSON json_object *sources = json_object_new_array();
    spec_listen(spec, "tcp", port, SPEC_OPERATORS);
    if (spec_add_sources(spec, sources, known))
        spec_add_rule(spec, "memories-bypass", &port, 1, sources);
    else
        spec_open(spec, &(struct spec_opening){ "memories-bypass", "tcp", SPEC_OPERATORS, &port, 1 });
}

static void add_placement(struct spec *spec, json_object *network, json_object *document)
{
    json_object *placement = json_set_new_object(document, "placement");
    for (size_t i = 0; i < ARRAY_COUNT(placement_keys); i++) {
        const char *value = json_get_string(network, placement_keys[i]);
        value = value ? value : json_get_string(spec->config, placement_keys[i]);
        spec->failed |= json_set_optional_string(placement, placement_keys[i], value);
    }
}

/* The same thing under each cloud's name for it. */
static const char *asked_name(json_object *network)
{
    const char *name = json_get_string(network, "vpc_name");
    return name ? name : json_get_string(network, "vnet_name");
}

int32_t spec_network(struct spec *spec, const struct spec_opening *openings, size_t count)
{
    json_object *network = json_get_object(spec->config, "network");
    const char *name = asked_name(network);
    name = name ? name : spec->deployment;
    json_object *document = json_set_new_object(spec->document, "network");
    spec->failed |= json_fill(document, JSON_TEXT("name", name), JSON_TEXT("cidr", json_get_string(network, "cidr")));
    spec->failed |= json_set(document, "nat", NULL);
    int32_t code = add_subnets(spec, network, document, name);
    if (code)
        return code;
    /* Nodes without public addresses reach package servers through it. */
    spec->failed |= json_set_bool(document, "nat", json_get_bool(network, "nat", !spec->public_ip));
    add_firewall(spec, network, document, name, openings, count);
    if (json_get(network, "operators") && !json_get(spec->document, "operators"))
        spec_warn(spec, "network.operators has no effect: %s",
                  ARRAY_FIND(openings, count, source, SPEC_OPERATORS) || json_get(spec->document, "login_key")
                      ? "rules in network.security already cover the ports that are used to manage the nodes"
                      : "this topology opens no management port on its nodes");
    add_placement(spec, network, document);
    return MEMORIES_OK;
}
