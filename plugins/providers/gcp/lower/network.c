/* network.c - the resources of a deployment's network: subnets, router and firewalls; see lower.h */
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/gateway.h"
#include "plugins/providers/gcp/lower/lower.h"

/* ---- Network ---- */

/* The network's path, when it is there already; else NULL. */
static const char *existing_network(const struct lowering *lowering)
{
    return json_get_string(json_get_object(lowering->choices, "network"), "id");
}

bool has_router(const struct lowering *lowering)
{
    return !existing_network(lowering) && lowering_needs_nat(lowering);
}

const char *firewall_tag(const struct lowering *lowering)
{
    return resource_name(lowering->call, lowering->deployment, GCP_NAME_MAX);
}

void lower_set_network(struct lowering *lowering, json_object *inputs)
{
    if (existing_network(lowering))
        resources_set_text(&lowering->resources, inputs, "network", existing_network(lowering));
    else
        resources_set_reference(&lowering->resources, inputs, "network", "network", "path");
}

void lower_set_subnet(struct lowering *lowering, json_object *inputs, const char *key)
{
    const char *existing = json_get_string(json_at(lowering->subnets, 0), "id"); /* it is the only one then */
    if (existing)
        resources_set_text(&lowering->resources, inputs, "subnet", existing);
    else
        resources_set_reference(&lowering->resources, inputs, "subnet", key, "path");
}

const char *gcp_network_name(struct memories_call *call, json_object *spec, const char *deployment)
{
    return resource_name(call, json_get_string_or(json_get_object(spec, "network"), "name", deployment), GCP_NAME_MAX);
}

void lower_network(struct lowering *lowering)
{
    struct resources *resources = &lowering->resources;
    const char *name = gcp_network_name(lowering->call, lowering->spec, lowering->deployment);
    if (!existing_network(lowering))
        resources_set_text(resources, resources_add(resources, "network", "gcp.network"), "name", name);
    json_each(lowering->subnets, chosen) {
        if (json_get(chosen, "id"))
            continue;
        json_object *subnet = resources_add(resources, json_get_string(chosen, "key"), "gcp.subnetwork");
        lower_set_network(lowering, subnet);
        resources_set_text(resources, subnet, "name",
                           resource_name(lowering->call, json_get_string(chosen, "name"), GCP_NAME_MAX));
        resources_set_text(resources, subnet, "cidr", json_get_string(chosen, "cidr"));
    }
    if (!has_router(lowering))
        return;
    json_object *router = resources_add(resources, "router", "gcp.router");
    lower_set_network(lowering, router);
    resources_set_text(resources, router, "name",
                       resource_name(lowering->call, plugin_format(lowering->call, "%s-nat", name), GCP_NAME_MAX));
}

/* ---- Firewall ---- */

/* Rules with the same sources are one firewall; addresses of IPv4 and IPv6 can't be in one. */
struct opening {
    const char *rule;     /* the name of the first */
    json_object *sources; /* owned */
    json_object *allowed; /* owned */
    bool is_apart;        /* no other rule joins it */
};

struct openings {
    struct opening *items;
    size_t count;
    int failed;
};

/* The rule's source ranges of one address family; NULL: no memory. */
static json_object *sources_of(const struct lowering *lowering, json_object *rule, bool ipv6)
{
    AUTO_JSON json_object *sources = json_object_new_array();
    int failed = !sources;
    json_each_string(json_get_array(rule, "source_ranges"), source) {
        if (!strcmp(source, "network"))
            failed |= ipv6 ? 0 : lowering_add_network_ranges(lowering, sources);
        else if (!strchr(source, ':') == !ipv6)
            failed |= json_add_string(sources, source);
    }
    return failed ? NULL : STEAL(sources);
}

/* In Google's words. A protocol without ports stands for all of them. */
static json_object *allowance_of(json_object *rule, bool ipv6)
{
    const char *protocol = json_get_string_or(rule, "protocol", "all");
    json_object *ports = json_get_array(rule, "ports");
    bool has_ports = json_count(ports) && (!strcmp(protocol, "tcp") || !strcmp(protocol, "udp"));
    return json_build(JSON_TEXT("IPProtocol", ipv6 && !strcmp(protocol, "icmp") ? "58" : protocol),
                      JSON_OPTIONAL_REF("ports", has_ports ? ports : NULL));
}

/* A shared firewall is replaced when its first rule goes, and its other ports are closed meanwhile. */
static bool is_balanced(const struct lowering *lowering, const char *rule)
{
    return lowering->balancer && !strncmp(rule, GATEWAY_RULE_PREFIX, strlen(GATEWAY_RULE_PREFIX));
}

static void open_for(struct openings *openings, const char *name, json_object *sources, json_object *allowed,
                     bool is_apart)
{
    array_each_while(openings->items, openings->count, opening, !is_apart) {
        if (opening->is_apart || !json_object_equal(opening->sources, sources))
            continue;
        if (!json_has(opening->allowed, allowed))
            openings->failed |= json_add(opening->allowed, json_ref(allowed));
        return;
    }
    struct opening *opening = &openings->items[openings->count++];
    *opening = (struct opening){ name, json_ref(sources), json_object_new_array(), is_apart };
    openings->failed |= json_add(opening->allowed, json_ref(allowed));
}

static void lower_opening(struct lowering *lowering, const char *key, const struct opening *opening)
{
    struct resources *resources = &lowering->resources;
    const char *base = json_get_string(json_get_object(lowering->network, "firewall"), "name");
    const char *name = plugin_format(lowering->call, "%s-%s", base ? base : lowering->deployment, opening->rule);
    json_object *firewall = resources_add(resources, key, "gcp.firewall");
    lower_set_network(lowering, firewall);
    resources_set_text(resources, firewall, "name", resource_name(lowering->call, name, GCP_NAME_MAX));
    resources_set_text(resources, firewall, "tag", firewall_tag(lowering));
    resources->failed |= json_set(firewall, "sources", json_ref(opening->sources)) |
                         json_set(firewall, "allowed", json_ref(opening->allowed));
}

/* Google's checks come from these ranges (cloud.google.com/load-balancing/docs/health-check-concepts). */
static void lower_checks_opening(struct lowering *lowering)
{
    AUTO_JSON json_object *sources = json_object_new_array(), *allowed = json_object_new_array();
    const char *port = plugin_format(lowering->call, "%d", (int)json_get_int(lowering->balancer, "check_port", 0));
    json_object *tcp = json_add_new_object(allowed);
    int failed = !port || json_set_string(tcp, "IPProtocol", "tcp") ||
                 json_add_string(json_set_new_array(tcp, "ports"), port) || json_add_string(sources, "35.191.0.0/16");
    if (json_get_bool(lowering->balancer, "internal", false))
        failed |= json_add_string(sources, "130.211.0.0/22");
    else
        failed |= json_add_string(sources, "209.85.152.0/22") | json_add_string(sources, "209.85.204.0/22");
    lowering->resources.failed |= failed;
    lower_opening(lowering, BALANCER_FIREWALL_KEY, &(struct opening){ "memories-checks", sources, allowed, true });
}

void lower_firewall(struct lowering *lowering)
{
    json_object *rules = json_get_array(json_get_object(lowering->network, "firewall"), "rules");
    struct openings openings = { .items = plugin_allocate(lowering->call,
                                                          (2 * json_count(rules) + 1) * sizeof *openings.items) };
    openings.failed = !openings.items;
    for (size_t i = 0; !openings.failed && i < 2 * json_count(rules); i++) {
        json_object *rule = json_at(rules, i / 2);
        bool ipv6 = i % 2;
        const char *name = json_get_string(rule, "name");
        name = plugin_format(lowering->call, "%s%s", name ? name : "rule", ipv6 ? "-ipv6" : "");
        AUTO_JSON json_object *sources = sources_of(lowering, rule, ipv6);
        AUTO_JSON json_object *allowed = allowance_of(rule, ipv6);
        openings.failed |= !name || !sources || !allowed;
        if (!openings.failed && json_count(sources))
            open_for(&openings, name, sources, allowed, is_balanced(lowering, name));
    }
    lowering->resources.failed |= openings.failed;
    for (size_t i = 0; i < openings.count; i++) {
        lower_opening(lowering, plugin_format(lowering->call, "firewall/%s", openings.items[i].rule),
                      &openings.items[i]);
        json_object_put(openings.items[i].sources);
        json_object_put(openings.items[i].allowed);
    }
    if (lowering->balancer)
        lower_checks_opening(lowering);
}

json_object *gcp_network_resources(struct memories_call *call, json_object *spec, json_object *choices)
{
    static lowering_step *const steps[] = { lower_network, lower_firewall, NULL };
    return lowering_preview(call, spec, choices, steps);
}
