/* plan_services.c - config.services to spec.services with every default written out */
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "plugins/common/used.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/services/services.h"

#define HEALTH_INTERVAL_S 5
#define HEALTH_TIMEOUT_S 3
#define HEALTH_RETRIES 3

struct services {
    struct memories_call *call;
    struct spec *spec;
    json_object *list; /* spec.services */
    int managers;
    int workers;
    int engine_port;
};

const char *plan_service_key(struct memories_call *call, json_object *service, size_t index, const char *key)
{
    if (json_get(service, "of_workload"))
        return plugin_format(call, "config.workload.services.%s", json_get_string(service, "name"));
    return key ? plugin_format(call, "config.services[%zu].%s", index, key) : NULL;
}

static const char *key_of(const struct services *services, size_t index, const char *key)
{
    return plan_service_key(services->call, json_at(json_get(services->spec->config, "services"), index), index, key);
}

/* Fails over a key of config.services[index], with a hint and a message. */
#define REFUSE(services, index, key, ...) \
    plugin_fail((services)->call, MEMORIES_INVALID, key_of(services, index, key), __VA_ARGS__)

static int32_t check_name(struct services *services, json_object *asked, size_t index, json_object *names)
{
    const char *name = json_get_string(asked, "name");
    json_object *earlier = json_get(names, name);
    if (earlier)
        return REFUSE(services, index, "name", "give each service a unique name",
                      "\"%s\" is already the name of config.services[%d]", name, json_object_get_int(earlier));
    services->spec->failed |= json_set_int(names, name, (int64_t)index);
    return MEMORIES_OK;
}

/* "worker-3" of a swarm that has it. */
static bool has_node(const struct services *services, const char *name)
{
    int number = 0, length = 0;
    if (sscanf(name, "manager-%d%n", &number, &length) == 1 && !name[length])
        return number >= 1 && number <= services->managers;
    if (sscanf(name, "worker-%d%n", &number, &length) == 1 && !name[length])
        return number >= 1 && number <= services->workers;
    return false;
}

/* check_name() refuses a service without a name before anything here is said about it. */
static const char *name_of(json_object *asked)
{
    return json_get_string_or(asked, "name", "");
}

static int32_t check_constraints(struct services *services, json_object *asked, size_t index)
{
    json_each_string(json_get_array(json_get_object(asked, "placement"), "constraints"), text)
        if (!placement_is_constraint(text))
            return REFUSE(services, index, "placement.constraints",
                          "write KEY==VALUE or KEY!=VALUE, without quotes; the keys are node.id, node.hostname, "
                          "node.ip, node.role, node.platform.os, node.platform.arch, node.labels.NAME and "
                          "engine.labels.NAME",
                          "\"%s\" is not a valid Docker placement constraint", text);
    return MEMORIES_OK;
}

static int32_t check_volumes(struct services *services, json_object *asked, size_t index)
{
    json_object *volumes = json_get_array(asked, "volumes");
    for (size_t i = 0; i < json_count(volumes); i++) {
        const char *path = json_get_string(json_at(volumes, i), "path");
        bool is_taken = !strcmp(path, "/");
        for (size_t k = 0; k < i; k++)
            is_taken |= !strcmp(path, json_get_string(json_at(volumes, k), "path"));
        if (is_taken)
            return REFUSE(services, index, "volumes", "mount each volume at a different directory",
                          "volume %s can't be mounted at %s, which is the image's root or the path of another volume",
                          json_get_string(json_at(volumes, i), "name"), path);
    }
    return MEMORIES_OK;
}

static int32_t check_placement(struct services *services, json_object *asked, size_t index)
{
    const char *node = json_get_string(json_get_object(asked, "placement"), "node");
    const char *role = json_get_string(json_get_object(asked, "placement"), "role");
    if (node && role && has_node(services, node) && strncmp(node, role, strlen(role)) != 0)
        return REFUSE(services, index, "placement.role", "remove either placement.role or placement.node",
                      "service %s is bound to node %s, which does not have the role %s", name_of(asked), node, role);
    if (!services->workers && (text_equals(role, WORKERS) || text_begins_with(node, WORKERS)))
        return REFUSE(services, index, "placement",
                      "remove the service's `placement`, or raise config.swarm.worker_nodes",
                      "service %s has to run on a worker node, but the swarm has no worker nodes", name_of(asked));
    if (!node || has_node(services, node))
        return MEMORIES_OK;
    if (!services->workers)
        return REFUSE(services, index, "placement.node",
                      "set placement.node to one of the swarm's nodes, or remove that key",
                      "service %s is bound to %s, but the nodes are manager-1 to manager-%d", name_of(asked), node,
                      services->managers);
    return REFUSE(services, index, "placement.node",
                  "set placement.node to one of the swarm's nodes, or remove that key",
                  "service %s is bound to %s, but the nodes are manager-1 to manager-%d and worker-1 to worker-%d",
                  name_of(asked), node, services->managers, services->workers);
}

static bool takes_port_of_node(const struct services *services, json_object *asked)
{
    json_each(json_get_array(asked, "ports"), port)
        if (!plan_port_is_balanced(services->spec, port))
            return true;
    return false;
}

/* Every task publishes the ports of its node, so that two tasks with one port can't share a node. */
static int32_t check_room(struct services *services, json_object *asked, size_t index)
{
    json_object *placement = json_get_object(asked, "placement");
    const char *role = json_get_string(placement, "role");
    int room = json_get(placement, "node") ? 1
               : !role                     ? services->managers + services->workers
               : !strcmp(role, "manager")  ? services->managers
                                           : services->workers;
    int64_t replicas = json_get_int(asked, "replicas", 1);
    if (!takes_port_of_node(services, asked) || replicas <= room)
        return MEMORIES_OK;
    return REFUSE(services, index, "replicas", "add nodes, lower the value of `replicas`, or do not publish a port",
                  "service %s publishes a port, so each node can run only one of its tasks: expected at most %d "
                  "replicas, found %lld",
                  name_of(asked), room, (long long)replicas);
}

/* What the engines listen on, at all addresses of their nodes. */
static bool is_the_engines_own(const struct services *services, int64_t port, const char *protocol)
{
    if (!strcmp(protocol, "udp"))
        return port == GOSSIP_PORT || port == VXLAN_PORT;
    return port == services->engine_port || port == SWARM_PORT || port == GOSSIP_PORT;
}

static int32_t check_ports(struct services *services, json_object *asked, size_t index, json_object *owners)
{
    json_object *ports = json_get_array(asked, "ports");
    for (size_t i = 0; i < json_count(ports); i++) {
        const char *protocol = json_get_string_or(json_at(ports, i), "protocol", "tcp");
        int64_t port = json_get_int(json_at(ports, i), "published", 0);
        const char *key = plugin_format(services->call, "%lld/%s", (long long)port, protocol);
        const char *place = key_of(services, index, plugin_format(services->call, "ports[%zu].published", i));
        if (!key || !place)
            return plugin_no_memory(services->call);
        if (is_the_engines_own(services, port, protocol))
            return plugin_fail(services->call, MEMORIES_INVALID, place, "publish another port",
                               "port %s is reserved for the Docker engines", key);
        const char *owner = json_get_string(owners, key);
        if (owner)
            return plugin_fail(services->call, MEMORIES_INVALID, place, "publish another port",
                               "port %s is already published by service %s", key, owner);
        services->spec->failed |= json_set_string(owners, key, json_get_string(asked, "name"));
    }
    return MEMORIES_OK;
}

static void add_ports(struct services *services, json_object *service, json_object *asked)
{
    json_each(json_get_array(asked, "ports"), from) {
        int64_t published = json_get_int(from, "published", 0);
        services->spec->failed |= json_add_object(json_ensure_array(service, "ports"), JSON_INT("published", published),
                                                  JSON_INT("target", json_get_int(from, "target", published)),
                                                  JSON_TEXT("protocol", json_get_string_or(from, "protocol", "tcp")));
    }
}

static void add_health(struct services *services, json_object *service, json_object *asked)
{
    json_object *from = json_get_object(asked, "health");
    if (!from)
        return;
    json_object *health = json_set_new_object(service, "health");
    services->spec->failed |= json_take_members(health, from, (const char *const[]){ "command", NULL });
    services->spec->failed |= json_set_int(health, "interval_s", json_get_int(from, "interval_s", HEALTH_INTERVAL_S));
    services->spec->failed |= json_set_int(health, "timeout_s", json_get_int(from, "timeout_s", HEALTH_TIMEOUT_S));
    services->spec->failed |= json_set_int(health, "retries", json_get_int(from, "retries", HEALTH_RETRIES));
    services->spec->failed |= json_take_members(health, from, (const char *const[]){ "start_period_s", NULL });
}

/* The spec has both `env` and `environment` as `env`, so that no task is replaced for the other word. */
static int32_t add_environment(struct services *services, json_object *service, json_object *asked, size_t index)
{
    json_object *variables = json_get_object(asked, "environment");
    if (!variables)
        return MEMORIES_OK;
    if (json_get(asked, "env"))
        return REFUSE(services, index, "environment", "put all variables under either `env` or `environment`",
                      "service %s has both the keys `env` and `environment`", name_of(asked));
    services->spec->failed |= json_set(service, "env", json_ref(variables));
    return MEMORIES_OK;
}

static int32_t add_asked(struct services *services, json_object *asked, size_t index)
{
    static const char *const keys[] = { "name", "image", "image_archive", "command", "env", "user", NULL };
    static const char *const more[] = { "placement",   "resources",   "volumes",         "arguments",
                                        "working_dir", "stop_signal", "stop_timeout_ms", NULL };
    static const char *const of_workload[] = { "of_workload", "built_on", "host_usr", "node_env",
                                               "http",        IMAGE_PORT, NULL };
    const char *mode = json_get_string(asked, "mode");
    json_object *service = json_add_new_object(services->list);
    services->spec->failed |= json_take_members(service, asked, keys);
    add_health(services, service, asked);
    services->spec->failed |= json_set_string(service, "mode", mode ? mode : "replicated");
    if (!mode || strcmp(mode, "global"))
        services->spec->failed |= json_set_int(service, "replicas", json_get_int(asked, "replicas", 1));
    add_ports(services, service, asked);
    services->spec->failed |= json_take_members(service, asked, more) || json_take_members(service, asked, of_workload);
    int32_t code = add_environment(services, service, asked, index);
    return code ? code : plan_files(services->spec, asked, index, service);
}

static int32_t check_mode(struct services *services, json_object *asked, size_t index)
{
    if (!json_says(asked, "mode", "global") || !json_get(asked, "replicas"))
        return MEMORIES_OK;
    return REFUSE(services, index, "replicas", "remove the key `replicas`, or set `mode` to \"replicated\"",
                  "service %s is global: it runs one task on every node, so `replicas` can't be set",
                  json_get_string(asked, "name"));
}

static int32_t add_all_asked(struct services *services, json_object *asked)
{
    AUTO_JSON json_object *names = json_object_new_object();
    AUTO_JSON json_object *owners = json_object_new_object();
    if (!names || !owners)
        return plugin_no_memory(services->call);
    for (size_t i = 0; i < json_count(asked); i++) {
        json_object *one = json_at(asked, i);
        used_add(services->spec, one, json_get(one, "env") ? "env" : "environment");
        int32_t code = FIRST_FAILURE(check_name(services, one, i, names), check_mode(services, one, i),
                                     check_placement(services, one, i), check_constraints(services, one, i),
                                     check_volumes(services, one, i), check_room(services, one, i),
                                     check_ports(services, one, i, owners), add_asked(services, one, i));
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

int32_t plan_services(struct spec *spec, int managers, int workers, int engine_port)
{
    json_object *asked = json_get_array(spec->config, "services");
    struct services services = {
        .call = spec->call,
        .spec = spec,
        .list = json_set_new_array(spec->document, "services"),
        .managers = managers,
        .workers = workers,
        .engine_port = engine_port,
    };
    if (!services.list)
        return plugin_no_memory(spec->call);
    used_lead_to(spec, GATEWAY_ROUTE_HOST, ROUTE_PORT);
    return FIRST_FAILURE(add_all_asked(&services, asked), plan_server(spec, managers, workers));
}

int32_t plan_published_ports(struct spec *spec, const char *protocol, const int **ports, size_t *count)
{
    json_object *services = json_get_array(spec->document, "services");
    size_t most = 0;
    json_each(services, service)
        most += json_count(json_get_array(service, "ports"));
    int *list = plugin_host->allocate(spec->call, (most + 1) * sizeof *list);
    if (!list)
        return plugin_no_memory(spec->call);
    *count = 0;
    json_each(services, service) {
        json_each(json_get_array(service, "ports"), entry)
            if (!strcmp(json_get_string(entry, "protocol"), protocol) && !plan_port_is_balanced(spec, entry))
                list[(*count)++] = (int)json_get_int(entry, "published", 0);
    }
    *ports = list;
    return MEMORIES_OK;
}
