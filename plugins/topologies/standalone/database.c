/* database.c - the service memories-database: PostgreSQL, or the way to a cluster of `uses`; see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/gateway.h"
#include "common/product/packages.h"
#include "common/product/specifiers.h"
#include "plugins/common/postgresql/postgresql.h"
#include "plugins/common/used.h"
#include "plugins/topologies/standalone/database_health.h"

#define SERVICE "memories-database"
#define PROGRAM "%c/memories-database.py"
/* The cluster and its socket. The updater puts the socket elsewhere if this path is too long for one. */
#define LIVE ".database/live"
#define SOCKETS "%d/" LIVE
#define BARE_URL "postgresql:///app"
#define TCP_URL "postgresql://app:" NODE_PASSWORD "@127.0.0.1:%d/app"
/* A backup's commands have no specifiers, but get the variables of the service. */
#define RUN "python3 -I -S \"$MEMORIES_DATABASE_PROGRAM\" "
#define STOP_TIMEOUT_MS 90000
#define DUMP_TIMEOUT_S (6 * 3600)

#define RELAY "%c/uses/" GATEWAY_PROGRAM
#define ROUTES "%c/uses/routes.json"
#define SOCKET_PORT 5432 /* only a part of the socket's name */
#define LOOPBACK_PORT 8440
/* On this machine, where nodes may share a network: the ranges for the two results of loopback_port. */
#define LOCAL_PORT_FIRST 26000
#define LOCAL_PORT_COUNT 1000

extern const char script_postgresql_single[];

static void set_escaped(struct spec *spec, json_object *object, const char *key, const char *text)
{
    AUTO_FREE char *escaped = text ? specifiers_escape(text) : NULL;
    spec->failed |= !escaped || json_set_string(object, key, escaped);
}

static void add_file(struct spec *spec, json_object *workload, const char *path, const char *key, const char *text)
{
    json_object *file = json_add_new_object(json_ensure_array(workload, "files"));
    spec->failed |= json_set_string(file, "path", path);
    set_escaped(spec, file, key, text);
}

/* which: 0 for the clients, 1 for the relay's status. */
static int loopback_port(struct spec *spec, int which)
{
    return forms_choose_port(spec, LOOPBACK_PORT + which, LOCAL_PORT_FIRST + which * LOCAL_PORT_COUNT,
                             LOCAL_PORT_COUNT);
}

/* ---- On the node ---- */

/* 0 if the database has only its socket. */
static int tcp_port(struct spec *spec, json_object *workload)
{
    return json_says(workload, "database_url", "tcp") ? loopback_port(spec, 0) : 0;
}

/* The socket's URL has no authority: parsers disagree on a path, or an empty host, in that place. */
static void add_variables(struct spec *spec, json_object *workload)
{
    int port = tcp_port(spec, workload);
    bool lacks_socket = port && images_have_containers(spec, workload);
    const char *const defaults[][2] = {
        { "DATABASE_URL", port ? plugin_format(spec->call, TCP_URL, port) : BARE_URL "?host=" SOCKETS "&user=app" },
        { "PGHOST", lacks_socket ? "127.0.0.1" : SOCKETS },
        { "PGUSER", "app" },
        { "PGDATABASE", "app" },
    };
    json_object *variables = json_ensure_object(workload, "environment");
    const char *own = json_get_string(variables, "DATABASE_URL");
    if (own && *own && strcmp(own, BARE_URL) && !strstr(own, SOCKETS))
        spec_warn(spec, "DATABASE_URL in workload.environment overrides the URL of workload.database");
    for (size_t i = 0; i < ARRAY_COUNT(defaults); i++)
        if (!json_get(variables, defaults[i][0]))
            spec->failed |= !defaults[i][1] || json_set_string(variables, defaults[i][0], defaults[i][1]);

    if (lacks_socket && json_says(variables, "PGHOST", "127.0.0.1") && !json_get(variables, "PGPORT"))
        spec->failed |=
            json_set_format(variables, "PGPORT", "%d", port) || json_set_string(variables, "PGPASSWORD", NODE_PASSWORD);
}

/* The dump is taken while the user's commands hold the other files still, so that both fit each other. */
static void add_backup(struct spec *spec, json_object *workload)
{
    json_object *backup = json_ensure_object(workload, "backup");
    backup_wrap(spec, backup, "before", "\"$@\" && " RUN "dump");
    backup_wrap(spec, backup, "after", "\"$@\"; code=$?; " RUN "tidy && exit $code");
    spec->failed |= json_set_string(backup, "service", SERVICE) || json_set_string(backup, "left_out", LIVE) ||
                    json_set_int(backup, "timeout_s", json_get_int(backup, "timeout_s", DUMP_TIMEOUT_S));
    postgresql_plan_archive(spec, SERVICE, LIVE "/cluster", tcp_port(spec, workload) ?: SOCKET_PORT);
}

/* ---- In a cluster ---- */

static json_object *route_of(const struct spec *spec)
{
    return json_get(json_get(spec->request, "used"), "route");
}

/* A node gateway on loopback follows the primary. The nodes' certificates have that address. */
static void add_relay(struct spec *spec, json_object *workload)
{
    AUTO_JSON json_object *settings = json_object_new_object(), *route = json_copy(route_of(spec));
    spec->failed |= json_set_int(route, "port", loopback_port(spec, 0)) ||
                    json_add(json_set_new_array(settings, "routes"), json_ref(route)) ||
                    packages_require(workload, "haproxy", "haproxy");
    json_object *file = json_add_new_object(json_ensure_array(workload, "files")); /* a check may refer to a secret */
    spec->failed |= json_set_string(file, "path", ROUTES) ||
                    (json_get(route, "check_steps") && json_set_string(file, "mode", "0600")) ||
                    json_set_string(file, "content", plugin_json_text(spec->call, settings));
    add_file(spec, workload, RELAY, "program", GATEWAY_PROGRAM);
    used_lead_to(spec, "127.0.0.1", loopback_port(spec, 0));
}

/* The data of a former `database` move only into a database that is this deployment's own. */
static void start_relay(struct spec *spec, json_object *command, json_object *variables)
{
    json_object *used = json_get(spec->request, "used");
    AUTO_FREE char *targets = json_join(json_get(route_of(spec), "targets"), NULL, " ", SIZE_MAX);
    SPEC_ADD_WORDS(spec, command, "relay", RELAY, "--ingress", ROUTES, "--port",
                   plugin_format(spec->call, "%d", loopback_port(spec, 1)));
    spec->failed |= !targets || json_set_all(variables, json_get(used, "environment"));
    /* The updater waits for this port, whichever protocol it has. */
    spec->failed |= json_set_format(variables, "PGPORT", "%d", loopback_port(spec, 0));
    json_each_member(json_get(used, "accounts"), id, account) {
        if (json_get_bool(account, "is_own", false))
            spec->failed |= json_set_string(variables, "MEMORIES_MOVE_TO", targets);
    }
}

/* ---- The plan ---- */

int32_t database_expand(struct spec *spec, json_object *workload)
{
    bool is_on_node = json_get(workload, "database");
    if (json_find(json_get_array(workload, "services"), "name", SERVICE))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "give the service another name",
                           SERVICE " is the reserved name of the service for workload.database");
    if (is_on_node && json_get(json_get(json_get(spec->request, "used"), "environment"), "DATABASE_URL"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.database",
                           "remove workload.database; the update then moves the data to the PostgreSQL cluster",
                           "both workload.database and config.uses set DATABASE_URL");
    if (is_on_node && route_of(spec))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.database",
                           "instead of workload.database, deploy a PostgreSQL cluster, and list the cluster first in "
                           "config.uses",
                           "a node can't have both workload.database and a route to a database deployment listed in "
                           "config.uses");
    if (is_on_node || route_of(spec))
        add_file(spec, workload, PROGRAM, "content", script_postgresql_single);
    if (route_of(spec))
        add_relay(spec, workload);
    if (!is_on_node)
        return MEMORIES_OK;
    add_variables(spec, workload);
    add_backup(spec, workload);
    postgresql_plan_packages(spec, workload, true);
    return spec->failed ? plugin_no_memory(spec->call) : postgresql_plan(spec);
}

/* PostgreSQL refuses to run as root, so it needs an account also where other services get none. At SIGTERM it would
 * wait for its clients, and its children give the signals other meanings. */
void database_add_service(struct spec *spec, json_object *workload, json_object *services)
{
    if (!json_get(workload, "database") && !route_of(spec))
        return;
    json_each(services, service)
        spec->failed |= json_set_string(service, "stops_before", SERVICE);
    json_object *service = json_add_new_object(services);
    spec->failed |=
        json_fill(service, JSON_TEXT("name", SERVICE), JSON_TEXT("restart", "always"), JSON_TEXT("user", "own"),
                  JSON_TEXT("default_user", "own"), JSON_TEXT("stop_signal", "SIGINT"),
                  JSON_INT("stop_timeout_ms", STOP_TIMEOUT_MS), JSON_BOOL("manages_children", true));
    json_object *command = json_set_new_array(service, "command");
    json_object *variables = json_set_new_object(service, "environment");
    SPEC_ADD_WORDS(spec, command, "python3", "-I", "-S", PROGRAM);
    if (route_of(spec)) {
        start_relay(spec, command, variables);
        return;
    }
    spec->failed |= json_add_string(command, "serve") ||
                    json_fill(variables, JSON_TEXT("PGHOST", SOCKETS), JSON_TEXT("MEMORIES_DATABASE_PROGRAM", PROGRAM));
    json_object *settings = json_get(spec->document, "postgres");
    if (tcp_port(spec, workload))
        spec->failed |= json_set_format(settings, "tcp_url", TCP_URL, tcp_port(spec, workload));
    set_escaped(spec, variables, "MEMORIES_POSTGRES", plugin_json_text(spec->call, settings));
}

/* ---- The running database ---- */

/* The specs of earlier releases have no member `postgres`. */
static bool has_database(json_object *spec)
{
    return json_says(json_get(spec, "backup"), "left_out", LIVE);
}

static bool has_cluster(json_object *spec)
{
    return json_get(json_get(json_get(spec, "memories_uses"), "used"), "route");
}

/* A file or a release from before the move must not bring the data of that day back unnoticed. */
int32_t database_check_update(struct memories_call *call, json_object *request)
{
    json_object *proven = json_get(request, "proven"), *wanted = json_get(request, "wanted");
    if (json_get_bool(request, "undo", false)) {
        const char *node = has_database(json_get(request, "spec")) && has_database(wanted) ? NODE : NULL;
        return postgresql_check_undo(&(struct postgresql_node){ call, request, node, SERVICE }, 0);
    }

    if (has_cluster(proven) && has_database(wanted))
        return plugin_host->result(call, "{\"done\": true, \"data_loss\": [{\"node\": \"" NODE
                                         "\", \"reason\": \"workload.database lacks the data that was written to the "
                                         "cluster\", \"hint\": \"keep `uses` instead of workload.database\"}]}");
    if (has_database(proven) && has_cluster(wanted) && !json_get(wanted, "backup"))
        plugin_log(call, MEMORIES_LOG_WARNING,
                   "without `database`, a backup stops the programs; to keep them running, "
                   "add to the workload: backup: {before: [\"true\"]}");
    if (!has_database(json_get(request, "spec")))
        return plugin_host->result(call, "{\"done\": true}");
    return postgresql_check_update(&(struct postgresql_node){ call, request, NODE, SERVICE }, 0, 1);
}

int32_t database_report(struct memories_call *call, json_object *request, json_object *status)
{
    if (!has_database(json_get(request, "spec")) || json_says(status, "status", "stopped"))
        return MEMORIES_OK;

    const struct postgresql_node node = { call, request, NODE, SERVICE };
    int32_t code = database_health_report(&node, status);
    return code ? code : postgresql_warn_of_backup(&node, status);
}

int32_t standalone_act(struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request");
    if (!request)
        return MEMORIES_INTERNAL;
    if (!has_database(json_get(request, "spec")))
        return plugin_fail(
            call, MEMORIES_UNSUPPORTED, NULL,
            "if the database belongs to a deployment listed in `uses`, run the action on that deployment",
            "the workload has no `database` key in its configuration");
    return postgresql_act(&(struct postgresql_node){ call, request, NODE, SERVICE });
}
