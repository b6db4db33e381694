/* rules.c - a deployment's table for nft(8), see firewall.h */
#include "firewall.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "sites.h"

#define SSH_PORT 22 /* sshd's port is refused as taken, whichever it is; this one stays open in any case */

/* What is only routed through the host, answers to its own connections, and its own programs and containers pass.
 * Established connections don't, so that a host that is given up loses those that it has. */
static const char exceptions[] = "        fib daddr type unicast accept\n"
                                 "        ct direction reply accept\n"
                                 "        iifname { \"lo\", \"docker0\", \"docker_gwbridge\" } accept\n";

bool rules_close_ports(json_object *spec)
{
    return json_get_bool(json_get(spec, "memories_rules"), "close_ports", true);
}

bool rules_restrict_ssh(json_object *spec)
{
    json_object *rules = json_get(json_get(json_get(spec, "network"), "firewall"), "rules");
    for (size_t i = 0; i < json_count(rules); i++) {
        json_object *rule = json_at(rules, i), *sources = json_get(rule, "source_ranges");
        bool names_ssh = json_has_string(json_get(rule, "ports"), MEMORIES_STRINGIFY(SSH_PORT));
        if (names_ssh && json_count(sources) && !json_has_string(sources, "0.0.0.0/0"))
            return true;
    }
    return false;
}

json_object *rules_listeners(json_object *spec)
{
    if (json_get_array(spec, "listeners"))
        return json_ref(json_get(spec, "listeners"));
    AUTO_JSON json_object *listeners = json_object_new_array(), *seen = json_object_new_object();
    json_object *nodes = json_get_array(spec, "nodes");
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *ports = json_get_array(json_get(json_at(nodes, i), "bootstrap"), "ports");
        for (size_t k = 0; k < json_count(ports); k++) {
            const char *port = json_string_at(ports, k);
            if (port && json_get(seen, port))
                continue;
            json_object *listener = json_add_new_object(listeners);
            if (!port || json_set_bool(seen, port, true) || json_set(listener, "port", json_ref(json_at(ports, k))) ||
                json_set_string(listener, "protocol", "tcp"))
                return NULL;
        }
    }
    return json_ref(listeners);
}

/* ---- Who is let in. Text gets into the file only after it was parsed. ---- */

static bool is_number(const char *text, size_t length, unsigned long max)
{
    return length && length <= 5 && strspn(text, "0123456789") == length && strtoul(text, NULL, 10) <= max;
}

const char *rules_cidr(struct memories_call *call, const char *range)
{
    const char *address = range ? plugin_format(call, "%.*s", (int)strcspn(range, "/"), range) : NULL;
    if (!address)
        return NULL;
    const char *prefix = text_after(strchr(range, '/'), "/");
    bool is_v6 = strchr(address, ':');
    unsigned long bits = is_v6 ? 128 : 32;
    struct in6_addr parsed;
    if (inet_pton(is_v6 ? AF_INET6 : AF_INET, address, &parsed) != 1 ||
        (prefix && !is_number(prefix, strlen(prefix), bits)))
        return NULL;
    return plugin_format(call, "%s/%lu", address, prefix ? strtoul(prefix, NULL, 10) : bits);
}

/* NULL: it is not a range of addresses. All of IPv4 stands for everybody. */
static const char *source_match(struct memories_call *call, const char *range)
{
    if (text_equals(range, "network"))
        return "ip saddr @nodes ";
    if (text_equals(range, "0.0.0.0/0"))
        return "";
    const char *cidr = rules_cidr(call, range);
    return cidr ? plugin_format(call, "%s saddr %s ", strchr(cidr, ':') ? "ip6" : "ip", cidr) : NULL;
}

/* NULL: it is neither a port nor a range of ports. */
static const char *port_match(struct memories_call *call, const char *header, const char *ports)
{
    const char *second = ports && strchr(ports, '-') ? strchr(ports, '-') + 1 : ports;
    if (!ports || !is_number(ports, strcspn(ports, "-"), UINT16_MAX) || !is_number(second, strlen(second), UINT16_MAX))
        return NULL;
    unsigned long first = strtoul(ports, NULL, 10), last = strtoul(second, NULL, 10);
    if (first == last)
        return plugin_format(call, "%s dport %lu", header, first);
    return first < last ? plugin_format(call, "%s dport %lu-%lu", header, first, last) : NULL;
}

/* NULL: the protocol has no ports, so it is not filtered. */
static const char *header_of(json_object *rule)
{
    const char *protocol = json_get_string(rule, "protocol");
    if (text_equals(protocol, "tcp") || text_equals(protocol, "6"))
        return "tcp";
    if (text_equals(protocol, "udp") || text_equals(protocol, "17"))
        return "udp";
    return !protocol || text_equals(protocol, "all") ? "th" : NULL;
}

/* The parts of the chain `admit`, in their order: no range opens an application's plain port. */
struct admissions {
    struct buffer single, plain, ranges;
};

/* A line for each source and port, because nft refuses sets of ranges that overlap. */
static bool add_source(struct memories_call *call, struct admissions *lines, json_object *rule, const char *range)
{
    json_object *ports = json_get_array(rule, "ports");
    const char *source = source_match(call, range);
    for (size_t i = 0; i == 0 || i < json_count(ports); i++) {
        const char *port = port_match(call, header_of(rule), json_count(ports) ? json_string_at(ports, i) : "0-65535");
        if (!source || !port)
            return false;
        struct buffer *text = strchr(port, '-') ? &lines->ranges : &lines->single;
        buffer_printf(text, "        %s%s accept\n", source, port);
        if (text_equals(range, "network"))
            buffer_printf(text, "        ip6 saddr @nodes6 %s accept\n", port);
    }
    return true;
}

static int32_t add_rule(struct memories_call *call, struct admissions *lines, json_object *spec, json_object *choices,
                        json_object *rule)
{
    const char *name = json_get_string(rule, "name");
    json_object *operators = json_get_array(choices, "operators");
    bool is_for_operators = operators && name && json_has_string(json_get(json_get(spec, "operators"), "rules"), name);
    /* These lead to an application past its gateway, without TLS, and with any client's address. */
    bool is_bypass = rules_close_ports(spec) && !json_get(spec, "memories_server") &&
                     (text_begins_with(name, "memories-bypass") || text_begins_with(name, "memories-direct"));
    json_object *sources = is_bypass ? NULL : is_for_operators ? operators : json_get_array(rule, "source_ranges");
    bool is_valid = is_for_operators || is_bypass ? add_source(call, lines, rule, "network")
                                                  : json_count(sources) || add_source(call, lines, rule, "0.0.0.0/0");
    for (size_t i = 0; is_valid && i < json_count(sources); i++)
        is_valid = add_source(call, lines, rule, json_string_at(sources, i));
    for (size_t i = 0; is_valid && is_bypass && i < json_count(json_get(rule, "ports")); i++)
        buffer_printf(&lines->plain, "        tcp dport %s drop\n", json_string_at(json_get(rule, "ports"), i));
    return is_valid ? MEMORIES_OK
                    : plugin_fail(call, MEMORIES_INVALID, "config.network.security.rules",
                                  "write ports like 8000 or 8000-8010, and sources like 192.0.2.0/24",
                                  "the firewall rule %s has an invalid port or source address range",
                                  name ? name : "without a name");
}

static void add_nodes(struct buffer *text, json_object *nodes, json_object *places, int family)
{
    size_t count = 0;
    buffer_printf(text, "    set %s {\n        type %s\n", family == AF_INET ? "nodes" : "nodes6",
                  family == AF_INET ? "ipv4_addr" : "ipv6_addr");
    for (size_t i = 0; i < json_count(nodes); i++) {
        const char *address = json_get_string(json_get(places, json_get_string(json_at(nodes, i), "name")), "address");
        if (address && inet_pton(family, address, &(struct in6_addr){ 0 }) == 1)
            buffer_printf(text, "%s%s", count++ ? ", " : "        elements = { ", address);
    }
    buffer_add(text, count ? " }\n    }\n" : "    }\n");
}

/* ---- The hooks ---- */

/* At the ports of sites the router decides, by the name. */
static void add_filtered(struct buffer *text, json_object *spec, json_object *listeners, const char *protocol)
{
    size_t count = 0;
    for (size_t i = 0; i < json_count(listeners); i++) {
        int port = (int)json_get_int(json_at(listeners, i), "port", 0);
        if (!json_says(json_at(listeners, i), "protocol", protocol) || port == SSH_PORT ||
            sites_is_outer(spec, json_at(listeners, i)))
            continue;
        if (count++)
            buffer_printf(text, ", %d", port);
        else
            buffer_printf(text, "        %s dport { %d", protocol, port);
    }
    if (count)
        buffer_add(text, " } jump admit\n");
}

/* Whoever reaches the gateway's inner ports can name any client's address. So no rule opens them, and the host's own
 * programs are no exception. A swarm's gateway also has them on Docker's bridge. */
static void add_inner(struct buffer *text, json_object *spec, json_object *listeners)
{
    size_t count = 0;
    for (size_t i = 0; i < json_count(listeners); i++)
        if (sites_is_inner(spec, json_at(listeners, i)))
            buffer_printf(text, "%s%d",
                          count++ ? ", " : "    set inner {\n        type inet_service\n        elements = { ",
                          (int)json_get_int(json_at(listeners, i), "port", 0));
    if (count)
        buffer_add(text, " }\n    }\n"
                         "    chain inner_incoming {\n"
                         "        type filter hook prerouting priority mangle; policy accept;\n"
                         "        iifname \"lo\" accept\n"
                         "        tcp dport @inner ct state new fib daddr type local drop\n"
                         "        tcp dport @inner ct state new fib daddr oifname \"docker_gwbridge\" drop\n"
                         "    }\n"
                         "    chain inner_outgoing {\n"
                         "        type filter hook output priority mangle; policy accept;\n"
                         "        meta skuid { 0, \"" ROUTER_ACCOUNT "\" } accept\n"
                         "        tcp dport @inner ct state new oifname { \"lo\", \"docker_gwbridge\" } drop\n"
                         "    }\n");
}

static void add_redirects(struct buffer *text, json_object *redirects)
{
    if (!json_count(redirects))
        return;
    buffer_add(text, "    chain gateway {\n        type nat hook prerouting priority dstnat - 1; policy accept;\n");
    for (size_t i = 0; i < json_count(redirects); i++) {
        int port = (int)json_get_int(json_at(redirects, i), "port", 0);
        int to = (int)json_get_int(json_at(redirects, i), "to", 0);
        buffer_printf(text,
                      "        meta nfproto ipv4 fib daddr type local tcp dport %d dnat ip to ip daddr : %d\n"
                      "        meta nfproto ipv6 fib daddr type local tcp dport %d dnat ip6 to ip6 daddr : %d\n",
                      port, to, port, to);
    }
    buffer_add(text, "    }\n");
}

/* Whether a rented machine has a public address of its own beside the node's, both of IPv4. */
static bool has_two_addresses(json_object *place)
{
    const char *inner = json_get_string(place, "address"), *outer = json_get_string(place, "access_address");
    struct in_addr parsed;
    return json_get_bool(json_get(place, "login"), "owns_address", false) && inner && outer &&
           inet_pton(AF_INET, inner, &parsed) == 1 && inet_pton(AF_INET, outer, &parsed) == 1;
}

/* Clients arrive at the public address, and programs may listen only at %a. Redirects and Docker come first. */
static void add_forwarding(struct memories_call *call, struct buffer *text, json_object *spec, json_object *places,
                           json_object *listeners)
{
    struct buffer ports = plugin_buffer(call), lines = plugin_buffer(call);
    for (size_t i = 0; i < json_count(listeners); i++) {
        json_object *listener = json_at(listeners, i);
        if (json_says(listener, "protocol", "tcp") && !json_says(listener, "access", "host") &&
            !sites_is_outer(spec, listener) && !sites_is_inner(spec, listener))
            buffer_printf(&ports, "%s%d", ports.length ? ", " : "", (int)json_get_int(listener, "port", 0));
    }

    json_object *nodes = json_get_array(spec, "nodes");
    for (size_t i = 0; ports.length && i < json_count(nodes); i++) {
        json_object *place = json_get(places, json_get_string(json_at(nodes, i), "name"));
        if (has_two_addresses(place))
            buffer_printf(&lines, "        ip daddr %s tcp dport { %s } dnat ip to %s\n",
                          json_get_string(place, "access_address"), ports.data, json_get_string(place, "address"));
    }

    text->failed |= ports.failed || lines.failed;
    if (lines.length)
        buffer_printf(text, "    chain public {\n%s%s    }\n",
                      "        type nat hook prerouting priority dstnat + 1; policy accept;\n", lines.data);
}

/* The filter comes after connection tracking and before NAT, so it sees the ports that Docker publishes. */
int32_t rules_write(struct memories_call *call, json_object *spec, json_object *choices, const char **result)
{
    const char *layout = json_get_string(choices, "layout");
    if (!layout)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "the result of the provider's `prepare` callback lacks the field `layout`");
    json_object *rules = json_get_array(json_get(json_get(spec, "network"), "firewall"), "rules");
    AUTO_JSON json_object *listeners = rules_listeners(spec);
    struct buffer text = plugin_buffer(call);
    buffer_printf(&text, "table inet memories_%s\ndelete table inet memories_%s\ntable inet memories_%s {\n", layout,
                  layout, layout);
    add_nodes(&text, json_get_array(spec, "nodes"), json_get(choices, "nodes"), AF_INET);
    add_nodes(&text, json_get_array(spec, "nodes"), json_get(choices, "nodes"), AF_INET6);
    struct admissions lines = { plugin_buffer(call), plugin_buffer(call), plugin_buffer(call) };
    for (size_t i = 0; i < json_count(rules); i++) {
        int32_t code =
            header_of(json_at(rules, i)) ? add_rule(call, &lines, spec, choices, json_at(rules, i)) : MEMORIES_OK;
        if (code)
            return code;
    }
    const char *single = buffer_text(&lines.single), *plain = buffer_text(&lines.plain),
               *ranges = buffer_text(&lines.ranges);
    if (!listeners || !single || !plain || !ranges)
        return plugin_no_memory(call);
    buffer_printf(&text, "    chain admit {\n%s%s%s%s        drop\n    }\n", exceptions, single, plain, ranges);
    buffer_add(&text, "    chain services {\n    }\n" /* ssh_guard.sh fills it */
                      "    chain incoming {\n        type filter hook prerouting priority mangle; policy accept;\n");
    add_filtered(&text, spec, listeners, "tcp");
    add_filtered(&text, spec, listeners, "udp");
    if (rules_close_ports(spec))
        buffer_add(&text, "        ct state new jump services\n");
    buffer_add(&text, "    }\n");
    add_inner(&text, spec, listeners);
    add_redirects(&text, json_get_array(spec, "redirects"));
    add_forwarding(call, &text, spec, json_get(choices, "nodes"), listeners);
    buffer_add(&text, "}\n");
    return (*result = buffer_text(&text)) ? MEMORIES_OK : plugin_no_memory(call);
}
