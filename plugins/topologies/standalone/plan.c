/* plan.c - turns a standalone configuration into a spec */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/rules.h"
#include "plugins/common/server.h"
#include "plugins/common/used.h"
#include "plugins/topologies/standalone/standalone.h"
#include "sdk/kit/sites.h"

#define SNAPSHOT_TIMEOUT_S 3600
/* Before this revision of the bootstrap, the server has only /healthz and /v1/info. */
#define REVISION_WITH_NOTES 1
/* Before this one, it begins a store whenever it finds none. */
#define REVISION_WITH_GUARD 2

struct wish {
    struct spec *spec;
    json_object *workload; /* NULL: the built-in server */
    const char *health_path, *health_host;
    int health_port; /* 0: no health check */
    int ports[PORTS_MAX];
    size_t port_count;
    bool ships; /* the node gets its files and programs by way of the receiver */
    bool keeps_notes;
    struct server_plan server;
};

static int32_t add_port(struct wish *wish, int port)
{
    for (size_t i = 0; i < wish->port_count; i++)
        if (wish->ports[i] == port)
            return MEMORIES_OK;
    if (wish->port_count == PORTS_MAX)
        return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.workload.ports", "remove some ports",
                           "expected at most %d ports", PORTS_MAX);
    wish->ports[wish->port_count++] = port;
    return MEMORIES_OK;
}

static int32_t read_health(struct wish *wish)
{
    json_object *health = json_get_object(wish->workload, "health");
    if (!health)
        return MEMORIES_OK;
    wish->health_path = json_get_string(health, "path");
    int32_t code = workload_read_health_host(wish->spec, wish->workload, &wish->health_host);
    if (code)
        return code;
    wish->health_port = (int)json_get_int(health, "port", wish->port_count ? wish->ports[0] : 0);
    if (!wish->health_port && !wish->health_path && json_get(health, "start_period_s"))
        return MEMORIES_OK;
    if (!wish->health_port)
        return plugin_fail(wish->spec->call, MEMORIES_INVALID, "config.workload.health",
                           "set workload.health.port, or list the workload's ports in config.workload.ports",
                           "expected a port for the health check, found none");
    if (wish->port_count == 1 || wish->health_path) /* a port beside the only listed one is for the check alone */
        sites_prefer_port(wish->spec, wish->port_count == 1 ? wish->ports[0] : wish->health_port);
    return add_port(wish, wish->health_port);
}

static int32_t refuse_replicas(struct spec *spec, json_object *workload)
{
    json_object *program = json_find_having(json_get_array(workload, "services"), "replicas");
    if (!program && !json_get(workload, "replicas"))
        return MEMORIES_OK;

    return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program ? program : workload, "replicas"),
                       "remove the key `replicas`, or deploy this workload with topology: swarmed",
                       "a standalone deployment runs only one instance of each program, on its single node");
}

static int32_t read_wish(struct wish *wish, struct spec *spec)
{
    *wish = (struct wish){ .spec = spec, .workload = json_get_object(spec->config, "workload") };
    spec_let_ports_move(spec);
    bool uses = json_count(json_get(spec->config, "uses"));
    if (uses && !wish->workload)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.uses", "add a workload, or remove the key `uses`",
                           "the Memories Server can't use another deployment: `uses` requires a workload");
    if (json_get(spec->config, "postgres") && !json_get(wish->workload, "database"))
        spec_warn(spec, "config.postgres has no effect without workload.database");
    if (!wish->workload) {
        wish->health_path = "/healthz";
        wish->health_port = server_node_port(spec);
        int64_t revision = spec_revision(spec, REVISION_WITH_GUARD);
        wish->keeps_notes = revision >= REVISION_WITH_NOTES;
        int32_t code = wish->keeps_notes ? server_plan_read_for_nodes(&wish->server, spec) : MEMORIES_OK;
        if (!code && revision >= REVISION_WITH_GUARD)
            server_plan_guard(&wish->server);
        return code ? code : add_port(wish, wish->health_port);
    }
    if (json_get(spec->config, "server"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.server",
                           "remove either `server` or `workload`, or create a separate deployment for each",
                           "expected either the key `server` or the key `workload`, found both");
    wish->ships = uses || shipment_is_wanted(wish->workload);
    wish->ships |= later_rule_applies(spec->request, RULE_SHIP_COMMANDS) && workload_exposes_root(wish->workload);
    int32_t code = FIRST_FAILURE(workload_read(spec, wish->workload), refuse_replicas(spec, wish->workload),
                                 backup_expand(spec, wish->workload), database_expand(spec, wish->workload),
                                 cache_expand(spec, wish->workload));
    used_add(spec, wish->workload, "environment");
    json_each_while(json_get_array(wish->workload, "ports"), port, !code)
        code = add_port(wish, json_object_get_int(port));
    if (!code)
        code = FIRST_FAILURE(read_health(wish),
                             overlap_choose(spec, wish->workload, wish->ports, wish->port_count, wish->health_port));
    wish->ships |= balancer_is_wanted(spec);
    return code || !wish->ships ? code : shipment_check(spec, wish->workload, wish->ports, wish->port_count);
}

static void copy(struct wish *wish, json_object *from, json_object *to, const char *key)
{
    wish->spec->failed |= json_set_optional_ref(to, key, json_get(from, key));
}

static void add_variables(struct wish *wish, json_object *from, json_object *service)
{
    json_object *variables = json_get_object(from, "environment");
    wish->spec->failed |= variables && json_set_all(json_ensure_object(service, "environment"), variables);
}

/* The workload's environment, restart, user and way to stop are the defaults of its services. */
static void add_service(struct wish *wish, json_object *services, json_object *from, const char *name)
{
    const char *restart = json_get_string(json_get(from, "restart") ? from : wish->workload, "restart");
    json_object *service = json_add_new_object(services);
    wish->spec->failed |= json_set_string(service, "name", name);
    copy(wish, from, service, "command");
    add_variables(wish, wish->workload, service);
    add_variables(wish, from, service);
    wish->spec->failed |= json_set_string(service, "restart", restart ? restart : "always");
    spec_set_user(wish->spec, service, json_get(from, "user") ? from : wish->workload);
    copy(wish, from, service, "start_delay_ms");
    copy(wish, json_get(from, "stop_signal") ? from : wish->workload, service, "stop_signal");
    copy(wish, json_get(from, "stop_timeout_ms") ? from : wish->workload, service, "stop_timeout_ms");
    wish->spec->failed |= json_set_optional_string(service, "directory", json_get_string(from, "directory_of_start"));
    if (wish->ships)
        copy(wish, from, service, "takes_port");
    containers_add_service(wish->spec, wish->workload, from, service);
}

/* A backup has a snapshot in place of the files that the server is writing to. One without notes is left out, so that
 * the backup of a node that has lost them counts as empty. */
static void add_snapshot(struct spec *spec)
{
#define RUN "[ -d notes ] || exit 0; run() { \"${MEMORIES_SERVER_PROGRAM:-memories-server}\" --data . \"$1\"; }; "
    static const char *const scripts[][2] = {
        { "before", RUN "notes=$(run --snapshot) && { [ \"$notes\" != 0 ] || run --drop-snapshot; }" },
        { "after", RUN "run --drop-snapshot" },
    };
#undef RUN
    json_object *backup = json_set_new_object(spec->document, "backup");
    for (size_t i = 0; i < ARRAY_COUNT(scripts); i++)
        SPEC_ADD_WORDS(spec, json_set_new_array(backup, scripts[i][0]), "sh", "-c", scripts[i][1]);
    spec->failed |= json_fill(backup, JSON_TEXT("service", "memories-server"), JSON_TEXT("left_out", "notes"),
                              JSON_INT("timeout_s", SNAPSHOT_TIMEOUT_S));
}

static void add_server(struct wish *wish, json_object *bootstrap)
{
    if (!wish->keeps_notes) {
        server_add_bare(wish->spec, bootstrap, "standalone");
        return;
    }
    server_add_to_node(&wish->server, bootstrap, "standalone");
    spec_limit_certificate(wish->spec);
    add_snapshot(wish->spec);
    backup_plan_archive(wish->spec, NULL);
}

static void add_workload(struct wish *wish, json_object *bootstrap)
{
    static const char *const keys[] = { "packages", "files", "commands" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        copy(wish, wish->workload, bootstrap, keys[i]);
    json_object *asked = json_get_array(wish->workload, "services");
    json_object *services = json_set_new_array(bootstrap, "services");
    if (!asked)
        add_service(wish, services, wish->workload, ONLY_SERVICE);
    for (size_t i = 0; i < json_count(asked); i++)
        add_service(wish, services, json_at(asked, i), json_get_string(json_at(asked, i), "name"));
    database_add_service(wish->spec, wish->workload, services);
    cache_add_service(wish->spec, wish->workload, services);
    if (wish->ships)
        shipment_add(wish->spec, wish->workload, bootstrap);
}

static json_object *add_node(struct wish *wish)
{
    json_object *bootstrap = spec_add_node(wish->spec, NODE, "standalone", NULL);
    spec_add_data(wish->spec, "%d");
    spec_keep_data(wish->spec);
    spec_expect_clients(wish->spec);
    if (wish->workload)
        add_workload(wish, bootstrap);
    else
        add_server(wish, bootstrap);
    json_object *ports = json_set_new_array(bootstrap, "ports");
    for (size_t i = 0; i < wish->port_count; i++)
        wish->spec->failed |= json_add(ports, json_object_new_int(wish->ports[i]));
    return bootstrap;
}

/* For status.c, which gets the spec again. */
static void add_health(struct wish *wish)
{
    json_object *asked = json_get_object(wish->workload, "health");
    if (!wish->health_port && !asked)
        return;
    json_object *health = json_set_new_object(wish->spec->document, "health");
    copy(wish, asked, health, "start_period_s");
    if (!wish->health_port)
        return;
    wish->spec->failed |= json_fill(health, JSON_TEXT("path", wish->health_path), JSON_INT("port", wish->health_port));
    copy(wish, asked, health, "status_below");
    wish->spec->failed |= json_set_optional_string(health, "host", wish->health_host);
}

/* The workload itself decides what it logs. `info` is the default, which nobody may have asked for. */
static void warn_of_level(struct spec *spec)
{
    const char *level = json_get_string(json_get_object(spec->config, "logging"), "level");
    if (level && strcmp(level, "info"))
        spec_warn(spec, "logging.level %s is ignored: the workload controls its own logging", level);
}

/* Clients find a port that the balancer takes there. On the node it is open only for memories' own health check;
 * if the gateway has its number or the program has two ports, balancing_plan opens others for that. */
static int32_t add_network(const struct wish *wish)
{
    int unbalanced[PORTS_MAX], managed[PORTS_MAX];
    size_t unbalanced_count = 0, managed_count = 0;
    bool is_aside = !wish->workload && server_steps_aside(wish->spec);
    for (size_t i = 0; !is_aside && i < wish->port_count; i++) {
        if (!balancer_takes(wish->spec, wish->ports[i]))
            unbalanced[unbalanced_count++] = wish->ports[i];
        else if (!balancer_displaces(wish->spec, wish->ports[i]) &&
                 !overlap_port(wish->spec->document, wish->ports[i], 0))
            managed[managed_count++] = wish->ports[i];
    }
    const struct spec_opening openings[] = {
        { "memories-workload", "tcp", SPEC_ANYWHERE, unbalanced, unbalanced_count },
        { "memories-receiver", "tcp", SPEC_OPERATORS, (const int[]){ spec_inner_port(wish->spec, RECEIVER_PORT) },
          wish->ships || wish->keeps_notes },
        { "memories-direct", "tcp", SPEC_OPERATORS, managed, managed_count },
    };
    return spec_network(wish->spec, openings, ARRAY_COUNT(openings));
}

int32_t standalone_plan(struct memories_call *call, const char *request)
{
    AUTO_SPEC struct spec spec;
    struct wish wish;
    int32_t code =
        FIRST_FAILURE(spec_begin(&spec, call, request, "standalone"), read_wish(&wish, &spec), add_network(&wish));
    if (code)
        return code;
    json_object *bootstrap = add_node(&wish);
    code = build_plan(&spec, wish.workload, bootstrap);
    if (code)
        return code;
    containers_plan(&spec, wish.workload, bootstrap);
    add_health(&wish);
    code = jobs_plan(&spec, wish.workload, json_get(bootstrap, "services"), json_get(bootstrap, "shipment"));
    if (!code && balancer_is_wanted(&spec))
        code = balancing_plan(&spec, bootstrap, !wish.workload);
    if (code)
        return code;
    copy(&wish, wish.workload, spec.document, "backup"); /* operations/backup/hooks.c runs them */
    warn_of_level(&spec);
    json_each(json_get(bootstrap, "services"), service)
        workload_warn_of_gunicorn(&spec, service);
    return spec_finish(&spec);
}
