/* overlap.c - decides whether a service's versions overlap, and gives it two ports; see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/product/specifiers.h"
#include "sdk/kit/http.h"

#define HTTP_STATUS_MAX 599
#define SLOT_PORT_FIRST 8430
/* Deployments on this machine may share its network. These lie between the ports of gateways and those that the kernel
 * hands out. */
#define LOCAL_PORT_FIRST 30000
#define LOCAL_PORT_PAIRS 1381

struct choice {
    struct spec *spec;
    json_object *workload;
    const int *ports;
    size_t port_count;
    int health_port;
    json_object *program; /* a service, or the workload with its one command */
    int port, first_slot;
};

static bool is_listed(const struct choice *choice, long port)
{
    for (size_t i = 0; i < choice->port_count; i++)
        if (choice->ports[i] == port)
            return true;
    return false;
}

/* Only the user knows whether a program obeys a PORT that memories has not chosen. */
static void consider(struct choice *choice, json_object *program, bool is_demanded)
{
    const char *text = json_get_string(json_get(program, "environment"), "PORT");
    long port = text ? strtol(text, NULL, 10) : 0;
    if (!choice->program && is_listed(choice, port) && (is_demanded || json_get_bool(program, "takes_port", false))) {
        choice->program = program;
        choice->port = (int)port;
    }
}

static int choose_first_slot(const struct spec *spec)
{
    if (!spec->deployment || !json_get_bool(spec->request, "on_this_machine", false))
        return spec_inner_port(spec, SLOT_PORT_FIRST);
    uint64_t digest = fnv1a_64(FNV1A_64_START, spec->deployment, strlen(spec->deployment));
    return LOCAL_PORT_FIRST + OVERLAP_SLOTS * (int)(digest % LOCAL_PORT_PAIRS);
}

/* Why two versions can't run at once; or NULL. */
static const char *find_obstacle(const struct choice *choice)
{
    if (!choice->program)
        return "no service sets the variable PORT, in its own `environment`, to one of the ports in "
               "workload.ports";
    if (json_get(json_get(choice->program, CONTAINER), "published"))
        return "the container publishes another port on the node besides the one in the variable PORT";
    if (choice->health_port && choice->health_port != choice->port)
        return "workload.health.port differs from PORT";
    if (choice->port_count > 1 && json_count(json_get_array(choice->workload, "services")) < 2)
        return "the program uses another port besides the one in the variable PORT";
    if (balancer_is_wanted(choice->spec) && !balancer_takes(choice->spec, choice->port))
        return "neither a site nor the load balancer routes requests to the port in the variable PORT";
    if (is_listed(choice, choice->first_slot) || is_listed(choice, choice->first_slot + 1))
        return "workload.ports contains one of the two ports that the old and new versions would use while "
               "both run during an update";
    return NULL;
}

int32_t overlap_choose(struct spec *spec, json_object *workload, const int *ports, size_t port_count, int health_port)
{
    json_object *asked = json_get(json_get(spec->config, "update"), "overlap");
    json_object *services = json_get_array(workload, "services");
    bool is_demanded = json_object_get_boolean(asked);
    if (asked && !is_demanded)
        return MEMORIES_OK;
    struct choice choice = { spec, workload, ports, port_count, health_port, .first_slot = choose_first_slot(spec) };
    if (!services)
        consider(&choice, workload, is_demanded);
    json_each(services, service)
        consider(&choice, service, is_demanded);
    const char *obstacle = find_obstacle(&choice);
    if (obstacle && is_demanded)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.update.overlap",
                           "change the configuration so that two versions can run at once, or remove update.overlap",
                           "two versions can't run at once: %s", obstacle);
    if (obstacle)
        return MEMORIES_OK;
    if (!balancer_is_wanted(spec))
        balancer_front_port(spec, choice.port);
    json_object *overlap = json_set_new_object(spec->document, "overlap"),
                *slots = json_set_new_array(overlap, "ports");
    spec->failed |=
        json_set_string(overlap, "service", services ? json_get_string(choice.program, "name") : "workload");
    spec->failed |= json_set_int(overlap, "port", choice.port);
    for (int i = 0; i < OVERLAP_SLOTS; i++)
        spec->failed |= json_add(slots, json_object_new_int(choice.first_slot + i));
    return MEMORIES_OK;
}

int overlap_port(json_object *spec, int port, size_t slot)
{
    json_object *overlap = json_get(spec, "overlap");
    return json_get_int(overlap, "port", 0) == port ? json_object_get_int(json_at(json_get(overlap, "ports"), slot))
                                                    : 0;
}

/* The node judges a new version as `status` will. It gets the HTTP statuses that pass, as [[first, last], …]. */
static int add_passing(json_object *told, json_object *health)
{
    json_object *ranges = json_set_new_array(told, "passing"), *range = NULL;
    int failed = 0;
    for (int status = 1; !failed && status <= HTTP_STATUS_MAX; status++) {
        if (!health_passes(health, status))
            continue;
        if (!health_passes(health, status - 1)) {
            range = json_object_new_array();
            failed = json_add(ranges, range) || json_add(range, json_object_new_int(status));
        }
        if (!failed && !health_passes(health, status + 1))
            failed = json_add(range, json_object_new_int(status));
    }
    return failed;
}

void overlap_add(struct spec *spec, json_object *bootstrap)
{
    json_object *overlap = json_get(spec->document, "overlap"), *health = json_get(spec->document, "health");
    if (!overlap)
        return;
    json_object *told = json_set_new_object(json_get(bootstrap, "shipment"), "overlap");
    spec->failed |= json_take_members(told, overlap, (const char *const[]){ "service", "ports", NULL }) ||
                    add_passing(told, health) || json_set_int(told, "timeout_ms", NODE_TIMEOUT_MS) ||
                    json_set_int(told, "start_timeout_s", balancing_patience_s(spec->document));
    if (json_get(health, "start_period_s"))
        spec->failed |= json_set_bool(told, "has_start_period", true);
    if (json_get(health, "path")) {
        AUTO_FREE char *path = specifiers_escape(json_get_string(health, "path"));
        spec->failed |= !path || json_set_string(told, "check", path);
    }
    spec->failed |= json_set_optional_string(told, "check_host", json_get_string(health, "host"));
    int port = (int)json_get_int(overlap, "port", 0);
    for (size_t i = 0; i < OVERLAP_SLOTS; i++) {
        spec_use_inner_port(spec, SLOT_PORT_FIRST + (int)i);
        spec_open_bypass(spec, overlap_port(spec->document, port, i), port);
    }
}
