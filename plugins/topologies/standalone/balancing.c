/* balancing.c - a standalone behind a load balancer, see standalone.h */
#include "common/product/gateway.h"
#include "plugins/topologies/standalone/standalone.h"

#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/server.h"
#include "sdk/kit/sites.h"

int64_t balancing_patience_s(json_object *spec)
{
    json_object *balancer = json_get(spec, "load_balancer");
    int64_t period_s = json_get_int(json_get(spec, "health"), "start_period_s", -1);
    if (!balancer)
        return 0;
    return period_s >= 0 ? period_s + HEALTH_GRACE_S : (json_get_int(balancer, "hold_s", 0) + 1) / 2;
}

static int32_t check_workload(struct spec *spec, json_object *bootstrap)
{
    json_object *services = json_get_array(bootstrap, "services"), *ports = json_get_array(bootstrap, "ports");
    int checked = spec_inner_port(spec, GATEWAY_CHECK_PORT);
    if (json_has_int(ports, checked))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.ports",
                           "make the workload listen on another port",
                           "port %d is reserved for the load balancer's health check of the node", checked);
    for (size_t i = 0; i < json_count(services); i++)
        if (text_equals(json_get_string(json_at(services, i), "name"), GATEWAY_SERVICE))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, plugin_format(spec->call, "config.workload.services[%zu].name", i),
                "give the service another name",
                GATEWAY_SERVICE " is the reserved name of the service that receives the load balancer's requests");
    return MEMORIES_OK;
}

/* The path of the workload's health check, if that is at this port and a gateway can ask it too; or NULL. */
static const char *check_of(struct spec *spec, int port)
{
    json_object *health = json_get(spec->document, "health");
    const char *path = json_get_string(health, "path");
    if (!path || json_get_int(health, "port", 0) != port || !balancer_takes(spec, port))
        return NULL;
    if (json_get(health, "status_below")) /* one page that fails is no reason to withhold all others */
        return NULL;
    if (gateway_can_check(path))
        return path;
    spec_warn(spec, "the gateway can't request workload.health.path, because the path is too long or has unusual "
                    "characters; so the program counts as healthy whenever it accepts connections, unless the "
                    "load-balanced port has a `check`");
    return NULL;
}

static struct balancer_offer workload_offer(struct spec *spec, int port)
{
    int slot = overlap_port(spec->document, port, 0); /* the updater puts the one that serves in its place */
    const char *target = plugin_format(spec->call, "%%a:%d", slot ? slot : port);
    json_object *health = json_get(spec->document, "health");
    const char *host = json_get_int(health, "port", 0) == port ? json_get_string(health, "host") : NULL;
    return (struct balancer_offer){ .port = port, .target = target, .check = check_of(spec, port), .check_host = host };
}

/* A port that is only for the check belongs to the same application, and so gets the first site's name. */
static void name_health_host(struct spec *spec)
{
    json_object *health = json_get(spec->document, "health"), *first = json_at(sites_of(spec->document), 0);
    if (!first || !json_get(health, "path") || json_get(health, "host"))
        return;
    const char *host = sites_host_of(spec, (int)json_get_int(health, "port", 0));
    spec->failed |=
        json_set_string(health, "host", host ? host : sites_host_of(spec, (int)json_get_int(first, "to", 0)));
}

/* The gateway does not make the default check, but a port that has it speaks HTTP all the same. */
static void name_scheme(struct spec *spec)
{
    json_object *health = json_get(spec->document, "health");
    json_object *entry = balancer_port_to(spec->document, (int)json_get_int(health, "port", -1));
    if (entry && json_get(health, "status_below") && !json_get_string(entry, "scheme"))
        spec->failed |= json_set_string(entry, "scheme", "http");
}

/* The gateway makes the health check of a port that it leads to, since it knows where the workload listens now. */
static void hand_over_health(struct balancer_setup *plan, struct spec *spec)
{
    json_object *health = json_get(spec->document, "health"), *overlap = json_get(spec->document, "overlap");
    const char *path = json_get_string(health, "path");
    int port = (int)json_get_int(health, "port", 0);
    if (!port || !balancer_takes(spec, port) || (path && !gateway_can_check(path)))
        return;
    AUTO_JSON json_object *check = json_object_new_object();
    json_object *ports = json_set_new_array(check, "ports");
    spec->failed |=
        overlap ? json_add_all(ports, json_get(overlap, "ports")) : json_add(ports, json_object_new_int(port));
    spec->failed |= json_set_string(check, "path", path);
    balancer_set_health(plan, spec, check);
}

static void warn_of_slow_start(struct spec *spec)
{
    int64_t hold_s = json_get_int(json_get(spec->document, "load_balancer"), "hold_s", 0);
    int64_t patience_s = balancing_patience_s(spec->document);
    if (patience_s > (hold_s + 1) / 2)
        spec_warn(spec,
                  "with the configured health.start_period_s, a broken version is abandoned only after %" PRId64
                  " s, but requests are held for only %" PRId64
                  " s: to leave time for the rollback, set network.load_balancer.hold_s to %" PRId64,
                  patience_s, hold_s, 2 * patience_s);
}

int32_t balancing_plan(struct spec *spec, json_object *bootstrap, bool is_server)
{
    json_object *ports = json_get_array(bootstrap, "ports");
    struct balancer_offer offers[PORTS_MAX];
    for (size_t i = 0; i < json_count(ports); i++) {
        int port = json_object_get_int(json_at(ports, i));
        offers[i] = is_server ? server_offer(spec, "%a") : workload_offer(spec, port);
    }
    const struct balancer_options wish = { offers, json_count(ports), BALANCER_NODE_DIRECTORY, .shares_ports = true };
    struct balancer_setup plan;
    int32_t code = FIRST_FAILURE(check_workload(spec, bootstrap), balancer_plan(&plan, spec, &wish));
    if (code)
        return code;
    if (!is_server) {
        name_health_host(spec);
        hand_over_health(&plan, spec);
    }
    name_scheme(spec);
    server_open_aside(spec);
    balancer_add_member(spec, NODE);
    balancer_add_to_node(&plan, spec, bootstrap);
    overlap_add(spec, bootstrap);
    if (!json_get(spec->document, "overlap"))
        warn_of_slow_start(spec);
    return MEMORIES_OK;
}
