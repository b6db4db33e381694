/* plan.c - chooses the balancer's addresses, and turns it into resources; see resources.h */
#include "plugins/providers/local/balancer/resources.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/balancer/configuration.h"
#include "plugins/providers/local/port.h"
#include "plugins/providers/local/rootless/holder.h"

#define WHERE "config.network.load_balancer"

/* Without root the balancer's address is a loopback address, which means nothing to the nodes. They see this one, which
 * can't be in a user's network (RFC 7335). */
#define ADDRESS_BEHIND_RELAY "192.0.0.7"

/* ---- Choosing ---- */

/* Processes share this machine's ports with the balancer. The Memories Server, whose port has TLS, keeps to its own
 * address anyway. */
static int note_shared_ports(json_object *notes, json_object *ports)
{
    json_each(ports, port) {
        int number = (int)json_get_int(port, "port", 0);
        if (number == json_get_int(port, "to", 0) && !text_equals(json_get_string(port, "scheme"), "https"))
            return notes_add(notes, WHERE,
                             "with isolation: process, the program on port %d must listen on its node's address "
                             "(%%a), not on all addresses, because the load balancer uses the same port",
                             number);
    }
    return 0;
}

/* Without a balancer, only the firewall's rules tell a provider of gateways. */
static bool has_sites(json_object *spec)
{
    json_object *wanted = json_get(spec, "load_balancer");
    json_object *rules = json_get(json_get(json_get(spec, "network"), "firewall"), "rules");
    return wanted ? json_get(wanted, "sites") : json_find(rules, "name", GATEWAY_RULE_PREFIX "443");
}

static bool is_on_loopback(const struct preparation *preparation)
{
    return !preparation->has_namespaces || preparation->has_relays;
}

int32_t balancer_check_sites(struct preparation *preparation)
{
    static const uint16_t ports[] = { 80, 443 };
    struct problem *problem = &preparation->problem;
    if (!has_sites(preparation->spec) || !is_on_loopback(preparation))
        return 0;
    for (size_t i = 0; i < ARRAY_COUNT(ports); i++) {
        enum port_state state = port_state(INADDR_LOOPBACK, ports[i]);
        if (state != PORT_DENIED && state != PORT_TAKEN_EVERYWHERE)
            continue;
        port_problem(problem, state, ports[i]);
        problem_where(problem, "config.network");
        if (state == PORT_DENIED)
            problem_hint(problem,
                         "network.domain requires this port: run as root, or allow all users to use the port with "
                         "sysctl net.ipv4.ip_unprivileged_port_start=80");
        return problem->code;
    }
    return 0;
}

int32_t balancer_choose(struct preparation *preparation)
{
    json_object *wanted = json_get_object(preparation->spec, "load_balancer");
    struct problem *problem = &preparation->problem;
    struct block block;
    if (!wanted)
        return 0;
    if (!block_parse(json_string_at(json_get_array(preparation->choices, "blocks"), 0), &block))
        return problem_set(problem, MEMORIES_INTERNAL,
                           "the local network has no address block from which to assign the load balancer's "
                           "address");
    const char *address = ADDRESS_TEXT(block.address + LOCAL_BALANCER_HOST);
    bool is_inherited = json_get(preparation->choices, "inherited"); /* the predecessor's balancer still listens */
    if (balancer_check_program(problem) ||
        (is_on_loopback(preparation) && !is_inherited &&
         balancer_check_ports(preparation->local, address, json_get(wanted, "ports"), problem))) {
        return problem_where(problem, WHERE);
    }
    json_object *choice = json_set_new_object(preparation->choices, "load_balancer");
    int failed = json_set_string(choice, "address", address) | json_set_int(choice, "drain_s", BALANCER_DRAIN_S);
    failed |= json_set_string(choice, "proxy_from", preparation->has_relays ? ADDRESS_BEHIND_RELAY : address);
    if (!preparation->has_namespaces)
        failed |= note_shared_ports(preparation->notes, json_get(wanted, "ports"));
    return failed ? problem_no_memory(problem) : 0;
}

/* ---- Lowering ---- */

struct lowering {
    json_object *wanted;         /* spec.load_balancer */
    json_object *choices;        /* all of them */
    json_object *operator_rules; /* their names */
    const char *isolation, *address, *private_address;
};

/* "network" becomes the network's CIDR. Without root this machine's connections come from the relay, which gets in
 * where this machine would with root. */
static int add_sources(const struct lowering *lowering, json_object *sources, json_object *ranges)
{
    const char *network = json_get_string(json_get_object(lowering->choices, "network"), "cidr");
    bool has_relay = strcmp(lowering->address, lowering->private_address) != 0;
    int failed = sources ? 0 : MEMORIES_NO_MEMORY;
    json_each_string(ranges, range) {
        struct block block;
        failed |= json_add_string(sources, strcmp(range, "network") ? range : network);
        if (has_relay && block_parse(range, &block) && block_holds(block, LOCAL_ACCESS_POOL))
            failed |= json_add_string(sources, RELAY_ADDRESS);
    }
    return failed;
}

/* Whatever network.operators says, this machine is the operator. */
static bool is_for_operators(const struct lowering *lowering, json_object *wanted)
{
    char rule[sizeof GATEWAY_RULE_PREFIX "65535"];
    snprintf(rule, sizeof rule, GATEWAY_RULE_PREFIX "%u", (uint16_t)json_get_int(wanted, "port", 0));
    return json_has_string(lowering->operator_rules, rule);
}

/* Only the gateways get what specifiers stand for, such as a password. So steps with one are left to them. */
static json_object *primary_check_of(json_object *entry)
{
    json_object *steps = json_get(entry, "primary_steps");
    const char *text = json_object_get_string(steps);
    return text && !strchr(text, '%') ? steps : json_get(entry, "primary_check");
}

/* Rules have no effect without namespaces. */
static int add_port(const struct lowering *lowering, json_object *ports, json_object *wanted)
{
    json_object *port = json_add_new_object(ports);
    int failed = json_set_int(port, "port", json_get_int(wanted, "port", 0));
    failed |= json_set_int(port, "node_port", json_get_int(wanted, "node_port", 0));
    if (primary_check_of(wanted))
        failed |= json_set_int(port, "to", json_get_int(wanted, "to", 0)) ||
                  json_set(port, "primary_check", json_ref(primary_check_of(wanted)));
    if (local_has_namespaces(lowering->isolation) && !is_for_operators(lowering, wanted))
        failed |= add_sources(lowering, json_set_new_array(port, "source_ranges"), json_get(wanted, "source_ranges"));
    return failed;
}

static int lower_balancer(const struct lowering *lowering, json_object *resource)
{
    int failed = json_fill(resource, JSON_TEXT("key", LOCAL_BALANCER_KEY), JSON_TEXT("type", LOCAL_BALANCER_TYPE));
    json_object *inputs = json_set_new_object(resource, "inputs");
    failed |= json_fill(inputs, JSON_TEXT("isolation", lowering->isolation), JSON_TEXT("address", lowering->address),
                        JSON_TEXT("private_address", lowering->private_address),
                        JSON_INT("check_port", json_get_int(lowering->wanted, "check_port", 0)),
                        JSON_TEXT("check_path", json_get_string(lowering->wanted, "check_path")));
    json_object *ports = json_set_new_array(inputs, "ports"), *wanted = json_get_array(lowering->wanted, "ports");
    json_each(wanted, port)
        failed |= add_port(lowering, ports, port);
    return failed | json_add_string(json_set_new_array(resource, "depends_on"), LOCAL_NETWORK_KEY);
}

/* It refers to the balancer, so that it is created again when that is replaced. */
static int lower_member(const struct lowering *lowering, json_object *resource, const char *node)
{
    AUTO_FREE char *key = text_format(LOCAL_MEMBER_PREFIX "%s", node);
    AUTO_FREE char *node_key = text_format(LOCAL_NODE_PREFIX "%s", node);
    if (!key || !node_key)
        return MEMORIES_NO_MEMORY;
    json_object *choice = json_get_object(json_get_object(lowering->choices, "nodes"), node);
    int failed = json_fill(resource, JSON_TEXT("key", key), JSON_TEXT("type", LOCAL_MEMBER_TYPE));
    json_object *inputs = json_set_new_object(resource, "inputs");
    failed |= json_fill(inputs, JSON_TEXT("node", node), JSON_TEXT("address", json_get_string(choice, "address")));
    json_object *reference = json_set_new_array(json_set_new_object(inputs, "balancer"), "$output");
    failed |= json_add_string(reference, LOCAL_BALANCER_KEY);
    failed |= json_add_string(reference, "address");
    json_object *needed = json_set_new_array(resource, "depends_on");
    failed |= json_add_string(needed, LOCAL_BALANCER_KEY);
    return failed | json_add_string(needed, node_key);
}

/* A rule has its ports as texts. */
static int add_rule_port(json_object *ports, json_object *from, const char *key)
{
    return json_add_format(ports, "%d", (int)json_get_int(from, key, 0));
}

int balancer_admit(json_object *spec, json_object *choices, json_object *firewall)
{
    json_object *wanted = json_get_object(spec, "load_balancer"), *balanced = json_get_array(wanted, "ports");
    if (!wanted || !json_get_array(firewall, "rules"))
        return 0;
    json_object *rule = json_add_new_object(json_get_array(firewall, "rules"));
    int failed = json_fill(rule, JSON_TEXT("name", "memories-balancer"), JSON_TEXT("protocol", "tcp"));
    json_object *ports = json_set_new_array(rule, "ports");
    failed |= add_rule_port(ports, wanted, "check_port");
    json_each(balanced, entry) {
        json_object *check = primary_check_of(entry);
        failed |= add_rule_port(ports, entry, "node_port");
        if (check) {
            failed |= add_rule_port(ports, entry, "to");
            failed |= add_rule_port(ports, check, "port");
        }
    }
    const char *source = json_get_string(json_get_object(choices, "load_balancer"), "proxy_from");
    return failed | json_add_string(json_set_new_array(rule, "source_ranges"), source);
}

int balancer_lower(json_object *spec, json_object *choices, json_object *resources)
{
    json_object *choice = json_get_object(choices, "load_balancer");
    const struct lowering lowering = { .wanted = json_get_object(spec, "load_balancer"),
                                       .choices = choices,
                                       .operator_rules = json_get(json_get(spec, "operators"), "rules"),
                                       .isolation = json_get_string(choices, "isolation"),
                                       .address = json_get_string(choice, "address"),
                                       .private_address = json_get_string(choice, "proxy_from") };
    if (!lowering.wanted || !lowering.address || !lowering.private_address)
        return 0;
    int failed = lower_balancer(&lowering, json_add_new_object(resources));
    json_each_string(json_get_array(lowering.wanted, "nodes"), node)
        failed |= lower_member(&lowering, json_add_new_object(resources), node);
    return failed;
}
