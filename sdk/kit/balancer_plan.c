/* balancer_plan.c - turns config.network.load_balancer into ports, rules and the gateways' files, see balancer.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/rules.h"
#include "common/product/site_defaults.h"
#include "sdk/kit/balancer.h"
#include "sdk/kit/sites.h"

#define WHERE "config.network.load_balancer"
#define HOLD_S 90
#define FRONTED_PORT "fronted_port" /* in the request, since struct spec can't grow */
/* By these memories checks gateways, and reaches servers and receivers. */
#define RESERVED_PORT_FIRST SERVER_PROXY_PORT
#define RESERVED_PORT_LAST 8437
/* Where the gateway has its sites if a router of the host has the ports 80 and 443. */
#define ROUTED_HTTP_PORT 8432
#define ROUTED_HTTPS_PORT 8433

struct planner {
    struct spec *spec;
    const struct balancer_options *options;
    struct balancer_setup *plan;
    json_object *ports; /* of the spec */
    json_object *settings;
};

static json_object *asked_of(const struct spec *spec)
{
    return json_get(json_get(spec->config, "network"), "load_balancer");
}

bool balancer_is_asked_for(const struct spec *spec)
{
    json_object *asked = asked_of(spec);
    return json_object_is_type(asked, json_type_object) || json_object_get_boolean(asked);
}

void balancer_front_port(struct spec *spec, int port)
{
    spec->failed |= json_set_int(spec->request, FRONTED_PORT, port);
}

static int fronted_port(const struct spec *spec)
{
    return (int)json_get_int(spec->request, FRONTED_PORT, 0);
}

bool balancer_is_wanted(const struct spec *spec)
{
    return balancer_is_asked_for(spec) || sites_are_wanted(spec) || fronted_port(spec);
}

static bool belongs_to_sites(const struct spec *spec, int port)
{
    return (port == SITE_HTTP_PORT || port == SITE_HTTPS_PORT) && sites_are_wanted(spec);
}

/* Whether an offered port is balanced without being listed. */
static bool is_implied(const struct spec *spec, int port)
{
    if (fronted_port(spec))
        return port == fronted_port(spec);
    return balancer_is_asked_for(spec) && !json_get(asked_of(spec), "ports") && !belongs_to_sites(spec, port);
}

/* An entry of the configuration's `ports` is a number or a mapping. */
static int outer_port(json_object *asked)
{
    return (int)json_get_int(asked, "port", json_object_get_int(asked));
}

static int inner_port(json_object *asked)
{
    return (int)json_get_int(asked, "to", outer_port(asked));
}

bool balancer_takes(const struct spec *spec, int port)
{
    json_each(json_get_array(asked_of(spec), "ports"), entry)
        if (inner_port(entry) == port)
            return true;
    return is_implied(spec, port) || sites_lead_to(spec, port);
}

bool balancer_is_always_direct(const struct spec *spec)
{
    return json_get_bool(spec->request, "direct_gateways", false);
}

bool balancer_is_direct(const struct spec *spec)
{
    return balancer_is_always_direct(spec) || (balancer_is_wanted(spec) && !balancer_is_asked_for(spec));
}

bool balancer_has_sites_on_nodes(const struct spec *spec)
{
    return json_get_bool(spec->request, "sites_on_nodes", false) && sites_are_wanted(spec) && !balancer_is_direct(spec);
}

bool balancer_displaces(const struct spec *spec, int port)
{
    bool is_outer = is_implied(spec, port) || belongs_to_sites(spec, port);
    json_each(json_get_array(asked_of(spec), "ports"), entry)
        is_outer |= outer_port(entry) == port;
    return is_outer && balancer_is_direct(spec);
}

int64_t balancer_hold_s(const struct spec *spec)
{
    return json_get_int(asked_of(spec), "hold_s", HOLD_S);
}

/* ---- Checks ---- */

const struct balancer_offer *balancer_find_offer(const struct balancer_options *options, int port)
{
    for (size_t i = 0; i < options->offer_count; i++)
        if (options->offers[i].port == port)
            return &options->offers[i];
    return NULL;
}

int32_t balancer_refuse_port(struct memories_call *call, const struct balancer_options *options, const char *where,
                             int port)
{
    struct buffer hint = plugin_buffer(call);
    buffer_add(&hint, "set `to` to one of the deployment's TCP ports:");
    for (size_t i = 0; i < options->offer_count; i++)
        buffer_printf(&hint, "%s %d", i ? "," : "", options->offers[i].port);
    return plugin_fail(call, MEMORIES_INVALID, where, buffer_text(&hint),
                       "no service of the deployment listens on port %d", port);
}

/* The first key that says how to speak with the program; NULL: there is none. */
static const char *find_protocol_key(json_object *asked)
{
    static const char *const keys[] = { "certificate", "protocol", "check", "proxy_protocol" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_get(asked, keys[i]))
            return keys[i];
    return NULL;
}

static int32_t check_for_server(struct memories_call *call, json_object *asked, const char *where)
{
    const char *key = find_protocol_key(asked);
    if (!key)
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, where,
                       json_get(asked, "certificate")
                           ? "set the certificate in config.server.gateway.certificate instead"
                           : "remove the key",
                       "the port of the Memories Server does not accept the key `%s`", key);
}

/* If the replicas' port led to the gateways, these would send each other their clients. */
static int32_t check_for_primary(const struct spec *spec, json_object *asked, const struct balancer_offer *offer,
                                 const char *where)
{
    const char *key = find_protocol_key(asked);
    if (key)
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "remove the key",
                           "a load balancer port that routes to the primary node does not accept the key `%s`", key);
    if (!balancer_is_direct(spec) || outer_port(asked) != offer->port)
        return MEMORIES_OK;
    const char *hint =
        plugin_format(spec->call, "choose another port: {port: %d, to: %d}", offer->primary->direct_port, offer->port);
    return plugin_fail(spec->call, MEMORIES_INVALID, where, hint,
                       "this provider's load balancer runs on the nodes themselves, so it can't listen on port %d, "
                       "which the replicas already use on those nodes",
                       offer->port);
}

static int32_t check_port(const struct planner *planner, json_object *asked, const char *where)
{
    struct memories_call *call = planner->spec->call;
    const struct balancer_offer *offer = balancer_find_offer(planner->options, inner_port(asked));
    int port = outer_port(asked);
    if (belongs_to_sites(planner->spec, port))
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "remove the entry from the load balancer's `ports` (the ports of HTTPS sites are forwarded "
                           "automatically), or choose another port",
                           "port %d belongs to %s", port, sites_where(planner->spec));
    if (!offer)
        return balancer_refuse_port(call, planner->options, where, inner_port(asked));
    if (json_find_int(planner->ports, "port", port))
        return plugin_fail(call, MEMORIES_INVALID, where, "list each port once", "port %d is listed twice", port);
    int first =
        spec_inner_port(planner->spec, balancer_is_direct(planner->spec) ? SERVER_ASIDE_PORT : RESERVED_PORT_FIRST);
    int last = spec_inner_port(planner->spec, RESERVED_PORT_LAST);
    if (port >= first && port <= last)
        return plugin_fail(call, MEMORIES_INVALID, where, "choose another port",
                           "the ports %d to %d are reserved for memories", first, last);
    if (port != offer->port && balancer_find_offer(planner->options, port) && !balancer_takes(planner->spec, port))
        return plugin_fail(call, MEMORIES_INVALID, where, "choose another port",
                           "the load balancer can't forward port %d to port %d, because another program on the nodes "
                           "already listens on the port to be forwarded",
                           port, offer->port);
    if (json_count(planner->ports) == GATEWAY_ROUTES_MAX)
        return plugin_fail(call, MEMORIES_INVALID, WHERE,
                           "list only the ports that need the load balancer in " WHERE ".ports",
                           "a load balancer supports at most %d ports", GATEWAY_ROUTES_MAX);
    if (offer->primary)
        return check_for_primary(planner->spec, asked, offer, where);
    return offer->is_server ? check_for_server(call, asked, where) : MEMORIES_OK;
}

/* ---- A port ---- */

/* It follows from the port, so that it stays when others come and go. */
static int choose_node_port(const struct planner *planner, int port)
{
    const struct balancer_offer *holder = balancer_find_offer(planner->options, port);
    bool is_free = !holder || holder->is_server || port == fronted_port(planner->spec);
    if (!planner->options->shares_ports || (is_free && balancer_is_direct(planner->spec)))
        return port;
    if (!holder && belongs_to_sites(planner->spec, port) && balancer_has_sites_on_nodes(planner->spec))
        return port;
    int chosen = GATEWAY_PORT_BASE + port % GATEWAY_PORT_SPAN;
    while (balancer_find_offer(planner->options, chosen) || json_find_int(planner->ports, "node_port", chosen) ||
           (json_get(asked_of(planner->spec), "ports") && balancer_displaces(planner->spec, chosen)))
        chosen++;
    return chosen;
}

/* Rules for the port itself go before those for the one that it leads to. New reference. */
static json_object *find_sources(struct spec *spec, int port, int to)
{
    json_object *sources = json_object_new_array();
    if (spec_add_sources(spec, sources, port) || spec_add_sources(spec, sources, to))
        return sources;
    if (json_get_bool(asked_of(spec), "internal", false))
        SPEC_ADD_WORDS(spec, sources, "network", "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16");
    else
        SPEC_ADD_WORDS(spec, sources, SPEC_ANYWHERE);
    return sources;
}

static const char *protocol_of(json_object *asked, const struct balancer_offer *offer)
{
    if (json_get(asked, "protocol"))
        return json_get_string(asked, "protocol");
    if (offer->is_server || offer->primary)
        return "tcp";
    return offer->check || json_get(asked, "check") || json_get(asked, "certificate") ? "http" : "auto";
}

static const char *scheme_of(json_object *asked, const struct balancer_offer *offer)
{
    if (!offer->is_server && strcmp(protocol_of(asked, offer), "http"))
        return NULL;
    return offer->is_server || json_get(asked, "certificate") ? "https" : "http";
}

static void add_targets(struct spec *spec, json_object *route, const struct balancer_offer *offer)
{
    json_object *targets = json_set_new_array(route, "targets");
    if (!offer->primary) {
        SPEC_ADD_WORDS(spec, targets, offer->target);
        return;
    }
    spec_add_words(spec, targets, offer->primary->targets, offer->primary->target_count);
    spec->failed |= json_set_int(route, "primary_check_port", offer->primary->check_port);
    if (offer->primary->check_steps)
        spec->failed |= json_set(route, "check_steps", json_ref(offer->primary->check_steps)) ||
                        json_set_bool(route, "check_tls", offer->primary->check_tls);
}

static void add_route(struct planner *planner, json_object *asked, const struct balancer_offer *offer, int node_port)
{
    struct spec *spec = planner->spec;
    const char *check = json_get(asked, "check") ? json_get_string(asked, "check") : offer->check;
    const char *certificate = json_get_string(asked, "certificate");
    const char *host = offer->check_host ? offer->check_host : sites_host_of(spec, offer->port);
    json_object *route = json_add_new_object(json_get(planner->settings, "routes"));
    spec->failed |= json_set_int(route, "port", node_port) | json_set_int(route, "public_port", outer_port(asked));
    spec->failed |= json_set_string(route, "protocol", protocol_of(asked, offer));
    add_targets(spec, route, offer);
    spec->failed |= json_set_optional_string(route, "check", check);
    if (check && host && !offer->is_server)
        spec->failed |= json_set_string(route, "check_host", host);
    if (offer->is_server || json_get_bool(asked, "proxy_protocol", false))
        spec->failed |= json_set_bool(route, "proxy_protocol", true);
    if (certificate) {
        const char *name = plugin_format(spec->call, "port-%d.pem", outer_port(asked));
        const char *path = balancer_add_file(planner->plan, spec, planner->options, name, certificate);
        spec->failed |= json_set_string(route, "certificate", path);
    }
}

/* The user's program has the port that clients are given. So the provider swaps it with the gateway's. */
static void swap_ports(struct spec *spec, const int ports[2])
{
    for (int i = 0; i < 2; i++)
        spec->failed |= json_add_object(json_ensure_array(spec->document, "redirects"), JSON_INT("port", ports[i]),
                                        JSON_INT("to", ports[1 - i]));
    spec_open_bypass(spec, ports[1], ports[0]);
}

/* ports: the clients' and the gateway's. A passthrough balancer's packets keep their port until the node has taken
 * them, so the rule has both. */
static void open_port(struct spec *spec, json_object *entry, const int ports[2], json_object *sources, bool is_routed)
{
    spec->failed |= json_set_new(entry, "source_ranges", json_ref(sources));
    spec_add_rule(spec, plugin_format(spec->call, GATEWAY_RULE_PREFIX "%d", ports[0]), ports,
                  ports[0] == ports[1] || balancer_is_direct(spec) ? 1 : 2, sources);
    spec_listen(spec, "tcp", balancer_is_direct(spec) ? ports[0] : ports[1], SPEC_ANYWHERE);
    if (balancer_is_direct(spec) && ports[0] != ports[1] && !is_routed)
        swap_ports(spec, ports);
}

/* A balancer must not open a database to everybody. Returns false if the configuration says who may reach it. */
static bool open_to_operators(struct spec *spec, json_object *entry, const int ports[2], int to)
{
    AUTO_JSON json_object *sources = json_object_new_array();
    if (spec_add_sources(spec, sources, ports[0]) || spec_add_sources(spec, sources, to) ||
        json_get_bool(asked_of(spec), "internal", false))
        return false;
    json_object *operators = json_get_array(json_get(spec->config, "network"), "operators");
    SPEC_ADD_WORDS(spec, sources, SPEC_ANYWHERE); /* as in a rule for SPEC_OPERATORS */
    spec->failed |= json_set_new(entry, "source_ranges", json_ref(operators ? operators : sources));
    const char *name = plugin_format(spec->call, GATEWAY_RULE_PREFIX "%d", ports[0]);
    spec_open(spec, &(struct spec_opening){ name, "tcp", SPEC_OPERATORS, ports, ports[0] == ports[1] ? 1 : 2 });
    return true;
}

static int32_t add_port(struct planner *planner, json_object *asked, const char *where)
{
    int32_t code = check_port(planner, asked, where);
    if (code)
        return code;
    struct spec *spec = planner->spec;
    const struct balancer_offer *offer = balancer_find_offer(planner->options, inner_port(asked));
    const int ports[] = { outer_port(asked), choose_node_port(planner, outer_port(asked)) };
    AUTO_JSON json_object *sources = find_sources(spec, ports[0], offer->port);
    json_object *entry = json_add_new_object(planner->ports);
    spec->failed |= json_fill(entry, JSON_INT("port", ports[0]), JSON_INT("node_port", ports[1]),
                              JSON_INT("to", offer->port), JSON_TEXT("scheme", scheme_of(asked, offer)));
    if (offer->primary) {
        json_object *steps = offer->primary->check_steps;
        json_object *check = json_set_new_object(entry, steps ? "primary_steps" : "primary_check");
        spec->failed |= json_set_int(check, "port", offer->primary->check_port);
        spec->failed |= steps ? json_fill(check, JSON_REF("steps", steps), JSON_BOOL("tls", offer->primary->check_tls))
                              : json_set_string(check, "path", offer->check);
    }
    if (!offer->primary || !open_to_operators(spec, entry, ports, offer->port))
        open_port(spec, entry, ports, sources, false);
    add_route(planner, asked, offer, ports[1]);
    return MEMORIES_OK;
}

/* ---- The sites' ports ---- */

static int32_t check_site_port(const struct planner *planner, int port)
{
    const struct spec *spec = planner->spec;
    if (json_count(planner->ports) == GATEWAY_ROUTES_MAX)
        return plugin_fail(
            spec->call, MEMORIES_INVALID, WHERE, "list only the ports that need the load balancer in " WHERE ".ports",
            "a load balancer supports at most %d ports, and the HTTPS sites need two of them", GATEWAY_ROUTES_MAX);
    if (!balancer_find_offer(planner->options, port))
        return MEMORIES_OK;
    bool is_in_the_way = planner->options->shares_ports && balancer_is_direct(spec) && !balancer_is_always_direct(spec);
    if (is_in_the_way || !balancer_takes(spec, port))
        return plugin_fail(spec->call, MEMORIES_INVALID, sites_where(spec),
                           "move the program to another port, such as 8080, and route an HTTPS site to that port",
                           "the HTTPS sites need port %d, but a program of the deployment already uses that port",
                           port);
    return MEMORIES_OK;
}

static int target_of_site(const struct spec *spec, size_t index)
{
    return (int)json_get_int(json_at(sites_of(spec->document), index), "to", 0);
}

/* A site must not open a port that rules have closed, and the firewall can't tell one site from another. */
static int32_t check_site_sources(struct spec *spec, json_object *sources)
{
    for (size_t i = 1; i < json_count(sites_of(spec->document)); i++) {
        AUTO_JSON json_object *own = find_sources(spec, SITE_HTTPS_PORT, target_of_site(spec, i));
        if (!spec->failed && !(json_has_strings(own, sources) && json_has_strings(sources, own)))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, "config.network.security.rules",
                "add a firewall rule for port 443 that lists the source addresses that may reach all of the "
                "sites",
                "the firewall opens the ports %d and %d to different sources, but the HTTPS sites that route "
                "to these ports share port 443, so they must allow the same sources",
                target_of_site(spec, 0), target_of_site(spec, i));
    }
    return MEMORIES_OK;
}

/* A program that listens on one of the two ports leaves no room for the host's router. */
static bool has_router(const struct planner *planner)
{
    const struct balancer_options *options = planner->options;
    bool is_offered = balancer_find_offer(options, SITE_HTTP_PORT) || balancer_find_offer(options, SITE_HTTPS_PORT);
    return json_get_bool(planner->spec->request, "routes_sites", false) && !(is_offered && options->shares_ports);
}

static int32_t choose_routed_port(struct planner *planner, int port, int *chosen)
{
    struct spec *spec = planner->spec;
    *chosen = spec_use_inner_port(spec, port == SITE_HTTPS_PORT ? ROUTED_HTTPS_PORT : ROUTED_HTTP_PORT);
    if (balancer_find_offer(planner->options, *chosen) || json_find_int(planner->ports, "port", *chosen))
        return plugin_fail(spec->call, MEMORIES_INVALID, sites_where(spec),
                           "move the program or load balancer entry that uses this port to a different port",
                           "the HTTPS sites need port %d, but the deployment already uses that port", *chosen);
    spec->failed |= json_set_bool(json_get(spec->document, "load_balancer"), "shared", true) ||
                    json_set_bool(json_ensure_object(planner->settings, "sites"), "accept_proxy", true);
    return MEMORIES_OK;
}

static int32_t add_site_port(struct planner *planner, int port)
{
    struct spec *spec = planner->spec;
    bool has_tls = port == SITE_HTTPS_PORT; /* the other one leads to no program */
    AUTO_JSON json_object *sources = find_sources(spec, port, has_tls ? target_of_site(spec, 0) : port);
    int32_t code = check_site_port(planner, port);
    if (code || (has_tls && (code = check_site_sources(spec, sources))))
        return code;
    bool is_routed = has_router(planner);
    int ports[] = { port, choose_node_port(planner, port) };
    if (is_routed && (code = choose_routed_port(planner, port, &ports[1])))
        return code;
    json_object *entry = json_add_new_object(planner->ports), *served = json_ensure_object(planner->settings, "sites");
    spec->failed |= json_set_int(entry, "port", ports[0]) || json_set_int(entry, "node_port", ports[1]) ||
                    json_set_bool(entry, "sites", true) || json_set_string(entry, "scheme", has_tls ? "https" : "http");
    spec->failed |= json_set_int(served, has_tls ? "https_port" : "http_port", ports[1]);
    open_port(spec, entry, ports, sources, is_routed);
    return MEMORIES_OK;
}

static int32_t add_sites(struct planner *planner)
{
    const struct spec *spec = planner->spec;
    for (size_t i = 0; i < json_count(sites_of(spec->document)); i++) {
        const struct balancer_offer *offer = balancer_find_offer(planner->options, target_of_site(spec, i));
        if (offer && offer->primary)
            return plugin_fail(spec->call, MEMORIES_INVALID, sites_where(spec), "remove the key",
                               "a site requires an HTTP port, but port %d does not use HTTP", offer->port);
    }
    int32_t code = add_site_port(planner, SITE_HTTP_PORT);
    if (code || (code = add_site_port(planner, SITE_HTTPS_PORT)))
        return code;
    sites_add_routes(planner->plan, planner->spec, planner->options, planner->settings);
    return sites_add_orders(planner->plan, planner->spec, planner->options, planner->settings);
}

/* ---- All of it ---- */

/* A server that does not listen on the nodes keeps its port at the gateways: memories has no other way to it. */
static int32_t add_unlisted_port(struct planner *planner, const struct balancer_offer *offer)
{
    struct spec *spec = planner->spec;
    bool has_site = sites_lead_to(spec, offer->port);
    bool is_needed = has_site && offer->is_server && !planner->options->shares_ports &&
                     !json_find_int(planner->ports, "to", offer->port);
    if (!is_needed && !is_implied(spec, offer->port))
        return MEMORIES_OK;
    if (has_site && !offer->is_server)
        spec_warn(spec,
                  "the load balancer serves port %d as an HTTPS site, but also forwards it directly, without "
                  "TLS; to prevent that, list only the ports to forward in network.load_balancer.ports, or set "
                  "that key to []",
                  offer->port);
    int port = offer->primary && balancer_is_direct(spec) ? offer->primary->direct_port : offer->port;
    AUTO_JSON json_object *asked = json_build(JSON_INT("port", port), JSON_INT("to", offer->port));
    return asked ? add_port(planner, asked, WHERE) : plugin_no_memory(spec->call);
}

static int32_t add_ports(struct planner *planner)
{
    struct spec *spec = planner->spec;
    json_object *listed = json_get_array(asked_of(spec), "ports");
    bool has_sites = sites_are_wanted(spec);
    if (listed && !json_count(listed) && !has_sites)
        return plugin_fail(spec->call, MEMORIES_INVALID, WHERE ".ports",
                           "list at least one port, or remove the key `ports` to forward all ports",
                           "the load balancer has no ports and no sites");
    int32_t code = has_sites ? sites_read(spec, planner->options) : MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(listed); i++)
        code = add_port(planner, json_at(listed, i), plugin_format(spec->call, WHERE ".ports[%zu]", i));
    for (size_t i = 0; !code && i < planner->options->offer_count; i++)
        code = add_unlisted_port(planner, &planner->options->offers[i]);
    return code || !has_sites ? code : add_sites(planner);
}

static json_object *add_document(struct spec *spec)
{
    json_object *asked = asked_of(spec), *document = json_set_new_object(spec->document, "load_balancer");
    spec->failed |= json_fill(document, JSON_BOOL("internal", json_get_bool(asked, "internal", false)),
                              JSON_INT("check_port", spec_use_inner_port(spec, GATEWAY_CHECK_PORT)),
                              JSON_TEXT("check_path", GATEWAY_CHECK_PATH), JSON_INT("hold_s", balancer_hold_s(spec)));
    if (balancer_is_direct(spec))
        spec->failed |= json_set_bool(document, "direct", true);
    if (balancer_has_sites_on_nodes(spec))
        spec->failed |= json_set_bool(document, "sites_on_nodes", true);
    if (json_get(asked, "drain_s") || balancer_is_direct(spec))
        spec->failed |= json_set_int(document, "drain_s", json_get_int(asked, "drain_s", 0));
    spec->failed |= !json_set_new_array(document, "nodes");
    return document;
}

static void add_http_keys(struct spec *spec, json_object *document, json_object *settings)
{
    static const char *const keys[] = { NETWORK_HTTP_KEYS, NULL };
    if (!gateway_settings_have_http(settings))
        return;

    json_object *network = json_get(spec->config, "network");
    spec->failed |= json_take_members(document, network, keys) || json_take_members(settings, network, keys);
    if (!rule_applies(spec->request, RULE_SITE_FEATURES))
        spec->failed |= gateway_settings_disable_features(settings);
}

/* memories itself reaches the Memories Server through the gateways. */
static bool serves_application(const struct planner *planner)
{
    for (size_t i = 0; i < planner->options->offer_count; i++)
        if (planner->options->offers[i].is_server)
            return false;
    return gateway_settings_have_http(planner->settings);
}

int32_t balancer_plan(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options)
{
    int32_t code = balancer_begin_files(plan, spec, options);
    if (code)
        return code;
    if (!options->offer_count)
        return plugin_fail(spec->call, MEMORIES_INVALID, balancer_is_asked_for(spec) ? WHERE : sites_where(spec),
                           "remove this key from the configuration, or declare the TCP ports that your programs listen "
                           "on",
                           "the deployment has no TCP port that a %s could forward to",
                           balancer_is_asked_for(spec) ? "balancer" : "site");
    AUTO_JSON json_object *settings = json_object_new_object();
    json_object *document = add_document(spec);
    spec->failed |= json_set_int(settings, "hold_s", json_get_int(document, "hold_s", 0));
    struct planner planner = { spec, options, plan, json_set_new_array(document, "ports"), settings };
    code = planner.ports && json_set_new_array(settings, "routes") ? add_ports(&planner) : plugin_no_memory(spec->call);
    if (code)
        return code;
    add_http_keys(spec, document, settings);
    if (serves_application(&planner))
        balancer_add_maintenance(spec, settings);
    int checked = spec_inner_port(spec, GATEWAY_CHECK_PORT);
    spec_open(spec, &(struct spec_opening){ GATEWAY_SERVICE, "tcp", SPEC_OPERATORS, &checked, 1 });
    plan->files[0].content = balancer_write_settings(spec, settings);
    return spec->failed ? plugin_no_memory(spec->call) : MEMORIES_OK;
}

void balancer_add_member(struct spec *spec, const char *node)
{
    spec->failed |= json_add_string(json_get(json_get(spec->document, "load_balancer"), "nodes"), node);
}
