/*
 * plan_gateway.c - the gateways as services of the spec: for a load balancer and sites, and for `uses`
 *
 * The gateways publish the balancer's ports on the members, and find a service's tasks by its name. So a port that the
 * balancer or a site takes moves from the `ports` of its service to its `balanced_ports`, which no node publishes.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/specifiers.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "sdk/kit/sites.h"

/* Clouds limit the members of a balancer. These reach the tasks of all nodes. */
#define WORKERS_WITH_GATEWAY_MAX 20
#define FILES_DIRECTORY "/gateway/"
#define ROUTE_FILE FILES_DIRECTORY "route.json"

/* ---- The services' ports ---- */

bool plan_port_is_balanced(const struct spec *spec, json_object *port)
{
    return !json_says(port, "protocol", "udp") && balancer_takes(spec, (int)json_get_int(port, "published", 0));
}

static struct balancer_offer offer_of(struct spec *spec, json_object *service, json_object *port)
{
    const char *name = json_get_string(service, "name");
    if (server_is_planned(spec->document) && !strcmp(name, SERVER_API))
        return server_offer(spec, name);
    const char *target = plugin_format(spec->call, "%s:%d", name, (int)json_get_int(port, "target", 0));
    spec->failed |= !target;
    struct balancer_offer offer = { .port = (int)json_get_int(port, "published", 0), .target = target };

    json_object *http = json_get(service, "http");
    if (json_get_int(http, "port", 0) == offer.port) {
        offer.check = json_get_string(http, "check");
        offer.check_host = json_get_string(http, "check_host");
    }
    return offer;
}

static int32_t list_offers(struct spec *spec, json_object *services, struct balancer_options *wish)
{
    size_t most = 1;
    json_each(services, service)
        most += json_count(json_get_array(service, "ports"));
    struct balancer_offer *offers = plugin_allocate(spec->call, most * sizeof *offers);
    json_each_while(services, service, offers)
        json_each(json_get_array(service, "ports"), port)
            if (text_equals(json_get_string(port, "protocol"), "tcp"))
                offers[wish->offer_count++] = offer_of(spec, service, port);
    wish->offers = offers;
    return offers && !spec->failed ? MEMORIES_OK : plugin_no_memory(spec->call);
}

static void move_ports(struct spec *spec, json_object *service)
{
    AUTO_JSON json_object *ports = json_ref(json_get_array(service, "ports"));
    json_object_object_del(service, "ports");
    json_each(ports, port) {
        const char *key = plan_port_is_balanced(spec, port) ? "balanced_ports" : "ports";
        spec->failed |= json_add(json_ensure_array(service, key), json_ref(port));
    }
}

/* A workload's web service speaks HTTP even if the gateways only connect to it. */
static void name_scheme(struct spec *spec, json_object *service)
{
    json_object *entry = balancer_port_to(spec->document, (int)json_get_int(json_get(service, "http"), "port", -1));
    if (entry && !json_get_string(entry, "scheme"))
        spec->failed |= json_set_string(entry, "scheme", "http");
}

/* ---- What is in the gateways' way ---- */

static int32_t check_service(struct spec *spec, json_object *service, size_t index)
{
    if (service_is_gateway(service))
        return plugin_fail(spec->call, MEMORIES_INVALID, plan_service_key(spec->call, service, index, "name"),
                           "give the service another name",
                           "the name " GATEWAY_SERVICE " is reserved for the gateways of %s",
                           sites_are_wanted(spec) ? sites_where(spec) : "config.network.load_balancer");
    if (sites_are_wanted(spec) && json_find(json_get(service, "volumes"), "name", GATEWAY_VOLUME))
        return plugin_fail(spec->call, MEMORIES_INVALID, plan_service_key(spec->call, service, index, "volumes"),
                           "give the volume another name",
                           "the volume " GATEWAY_VOLUME " is reserved for the gateways of %s", sites_where(spec));
    json_each(json_get_array(service, "ports"), port)
        if (json_get_int(port, "published", 0) == GATEWAY_CHECK_PORT && json_says(port, "protocol", "tcp"))
            return plugin_fail(spec->call, MEMORIES_INVALID, plan_service_key(spec->call, service, index, "ports"),
                               "publish another port",
                               "port %d/tcp is reserved for the load balancer's health check of the nodes",
                               GATEWAY_CHECK_PORT);
    return MEMORIES_OK;
}

static int32_t check_ports(struct spec *spec, json_object *ports, int engine_port)
{
    for (size_t i = 0; i < json_count(ports); i++) {
        int port = (int)json_get_int(json_at(ports, i), "port", 0);
        if (port == engine_port || port == SWARM_PORT || port == GOSSIP_PORT)
            return plugin_fail(spec->call, MEMORIES_INVALID,
                               plugin_format(spec->call, "config.network.load_balancer.ports[%zu]", i),
                               "choose another port", "port %d/tcp is reserved for the Docker engines", port);
    }
    if (engine_port != GATEWAY_CHECK_PORT)
        return MEMORIES_OK;
    return plugin_fail(spec->call, MEMORIES_INVALID, "config.swarm.engine_port", "choose another port",
                       "port %d/tcp is reserved for the load balancer's health check of the nodes", GATEWAY_CHECK_PORT);
}

/* ---- The gateways ---- */

static void publish(struct spec *spec, json_object *gateway, int64_t number)
{
    spec->failed |= json_add_object(json_ensure_array(gateway, "ports"), JSON_INT("published", number),
                                    JSON_INT("target", number), JSON_TEXT("protocol", "tcp"));
}

/* Docker shows a config to its clients, so one with a password becomes a secret. */
static void add_config(struct spec *spec, json_object *gateway, const struct balancer_file *from)
{
    const char *list = from->content && specifiers_find_secret(from->content) ? "secrets" : "files";
    json_object *file = json_add_new_object(json_ensure_array(gateway, list));
    spec->failed |= json_set_string(file, "path", from->path) | json_set_string(file, "mode", "0444");
    spec->failed |= json_set_string(file, from->is_source ? "source" : "content", from->content);
}

/* The gateways must not get a health check of Docker's: its DNS would hide those that start from their peers. */
static void order_certificates(struct spec *spec, struct balancer_setup *plan, json_object *gateway)
{
    AUTO_JSON json_object *state = json_object_new_string(GATEWAY_STATE);
    AUTO_JSON json_object *peers = json_object_new_array();
    SPEC_ADD_WORDS(spec, peers, "tasks." GATEWAY_SERVICE ":" MEMORIES_STRINGIFY(GATEWAY_CHECK_PORT));
    balancer_set_acme(plan, spec, "state", state);
    balancer_set_acme(plan, spec, "peers", peers);
    spec->failed |= json_set_bool(gateway, "orders_certificates", true);
}

/* What only the provider knows is added by gateways_settle. builtin_archive picks the gateways' own image. They start
 * by the server's name, a link in there: an image that an earlier release has pinned stays until the next update, and
 * has only that name. */
static void add_gateway(struct spec *spec, struct balancer_setup *plan, json_object *ports)
{
    json_object *gateway = json_add_new_object(json_get_array(spec->document, "services"));
    spec->failed |= json_set_string(gateway, "name", GATEWAY_SERVICE);
    spec->failed |= json_set_string(gateway, "image", BUILTIN_IMAGE) | json_set_string(gateway, "mode", "global");
    SPEC_ADD_WORDS(spec, json_set_new_array(gateway, "command"), SERVER_PROGRAM, "--ingress", plan->files[0].path,
                   "--listen", "0.0.0.0", "--port", MEMORIES_STRINGIFY(GATEWAY_CHECK_PORT), "--drain-on-stop");
    json_each(ports, port)
        publish(spec, gateway, json_get_int(port, "node_port", 0));
    publish(spec, gateway, GATEWAY_CHECK_PORT);
    if (json_get(json_get(spec->document, "load_balancer"), "acme"))
        order_certificates(spec, plan, gateway);
    for (size_t i = 0; i < plan->file_count; i++) {
        if (i == 0 || plan->files[i].is_source)
            add_config(spec, gateway, &plan->files[i]);
        else
            plan_secret(spec, gateway, plan->files[i].path, plan->files[i].content);
    }
}

/* The managers come first among the nodes. Without a balancer the members are named in DNS, which workers should not
 * be: they come and go. */
static void add_members(struct spec *spec, int managers)
{
    json_object *nodes = json_get_array(spec->document, "nodes");
    size_t most = (size_t)managers + (balancer_is_asked_for(spec) ? WORKERS_WITH_GATEWAY_MAX : 0);
    for (size_t i = 0; i < json_count(nodes) && i < most; i++)
        balancer_add_member(spec, json_get_string(json_at(nodes, i), "name"));
}

int32_t plan_gateway(struct spec *spec, int managers, int engine_port)
{
    if (!balancer_is_wanted(spec))
        return MEMORIES_OK;
    json_object *services = json_get_array(spec->document, "services");
    struct balancer_options wish = { .directory = FILES_DIRECTORY };
    struct balancer_setup plan;
    int32_t code = spec->failed ? plugin_no_memory(spec->call) : list_offers(spec, services, &wish);
    for (size_t i = 0; !code && i < json_count(services); i++)
        code = check_service(spec, json_at(services, i), i);
    if (!code)
        code = balancer_plan(&plan, spec, &wish);
    json_object *ports = json_get_array(json_get(spec->document, "load_balancer"), "ports");
    if (code || (code = check_ports(spec, ports, engine_port)))
        return code;
    json_each(services, service) {
        move_ports(spec, service);
        name_scheme(spec, service);
    }
    add_gateway(spec, &plan, ports);
    add_members(spec, managers);
    return MEMORIES_OK;
}

/* ---- The route to a used deployment ---- */

/* A service of its own: it is needed before the others, and its connections have to outlive a change of the sites. Its
 * health check keeps a task out of DNS until it listens. Workers come and go, so they only help a single manager. */
int32_t plan_route(struct spec *spec, int managers)
{
    json_object *route = json_get(json_get(spec->request, "used"), "route");
    json_object *services = json_get_array(spec->document, "services");
    if (!route || !json_count(json_get(spec->config, "services")))
        return MEMORIES_OK;
    if (json_find(services, "name", GATEWAY_ROUTE_HOST))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.services", "give the service another name",
                           "the name " GATEWAY_ROUTE_HOST " is reserved for the gateways of config.uses");
    json_object *service = json_add_new_object(services);
    spec->failed |= json_set_string(service, "name", GATEWAY_ROUTE_HOST) || json_set_bool(service, "is_route", true) ||
                    json_set_string(service, "image", BUILTIN_IMAGE) || json_set_string(service, "mode", "global");
    if (managers > 1)
        spec->failed |= json_set_string(json_set_new_object(service, "placement"), "role", "manager");
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), SERVER_PROGRAM, "--ingress", ROUTE_FILE, "--listen",
                   "0.0.0.0");
    SPEC_ADD_WORDS(spec, json_set_new_array(json_set_new_object(service, "health"), "command"), SERVER_PROGRAM,
                   "--ingress", ROUTE_FILE, "--check");
    spec->failed |= json_set_int(route, "port", ROUTE_PORT);
    const char *text = json_object_to_json_string_ext(route, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    if (!text || !(text = plugin_format(spec->call, "{\"routes\":[%s]}", text)))
        return plugin_no_memory(spec->call);
    add_config(spec, service, &(struct balancer_file){ .path = ROUTE_FILE, .content = text });
    return MEMORIES_OK;
}
