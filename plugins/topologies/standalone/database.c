/* database.c - PostgreSQL as one more service, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"
#include "common/product/specifiers.h"

#define SERVICE "memories-database"
#define PROGRAM "%c/memories-database.py"
/* The cluster and its socket. The updater puts the socket elsewhere if this path is too long for one. */
#define LIVE ".database/live"
#define SOCKETS "%d/" LIVE
#define BARE_URL "postgresql:///app"
/* A backup's commands have no specifiers, but get the variables of the service. */
#define RUN "python3 -I -S \"$MEMORIES_DATABASE_PROGRAM\" "
#define STOP_TIMEOUT_MS 90000
#define DUMP_TIMEOUT_S (6 * 3600)

/* the text of node/postgresql.py */
extern const char script_postgresql[];

/* The URL has no authority: parsers disagree on a path, or an empty host, in that place. */
static void add_variables(struct spec *spec, json_object *workload)
{
    static const char *const defaults[][2] = {
        { "DATABASE_URL", BARE_URL "?host=" SOCKETS "&user=app" },
        { "PGHOST", SOCKETS },
        { "PGUSER", "app" },
        { "PGDATABASE", "app" },
    };
    json_object *variables = json_ensure_object(workload, "environment");
    const char *own = json_get_string(variables, "DATABASE_URL");
    if (own && *own && strcmp(own, BARE_URL) && !strstr(own, SOCKETS))
        spec_warn(spec, "workload.environment has a DATABASE_URL, which goes before that of workload.database");
    for (size_t i = 0; i < ARRAY_COUNT(defaults); i++)
        if (!json_get(variables, defaults[i][0]))
            spec->failed |= json_set_string(variables, defaults[i][0], defaults[i][1]);
}

/* A provider disables the units of the packages that it installs by name, and the second one has the unit that starts
 * Debian's own cluster. A host that has any version has the command, and gets nothing. */
static void add_packages(struct spec *spec, json_object *workload)
{
    spec->failed |= packages_require(workload, "postgresql", "pg_ctlcluster") ||
                    packages_require(workload, "postgresql-common", "pg_ctlcluster");
}

static void add_program(struct spec *spec, json_object *workload)
{
    AUTO_FREE char *content = specifiers_escape(script_postgresql);
    json_object *file = json_add_new_object(json_ensure_array(workload, "files"));
    spec->failed |= !content || json_set_string(file, "path", PROGRAM) || json_set_string(file, "content", content);
}

/* The dump is taken while the user's commands hold the other files still, so that both fit each other. */
static void add_backup(struct spec *spec, json_object *workload)
{
    json_object *backup = json_ensure_object(workload, "backup");
    backup_wrap(spec, backup, "before", "\"$@\" && " RUN "dump");
    backup_wrap(spec, backup, "after", "\"$@\"; code=$?; " RUN "tidy && exit $code");
    spec->failed |= json_set_string(backup, "service", SERVICE) || json_set_string(backup, "left_out", LIVE) ||
                    json_set_int(backup, "timeout_s", json_get_int(backup, "timeout_s", DUMP_TIMEOUT_S));
}

int32_t database_expand(struct spec *spec, json_object *workload)
{
    if (json_find(json_get_array(workload, "services"), "name", SERVICE))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "give the service another name",
                           SERVICE " is the service of workload.database");
    if (!json_get(workload, "database"))
        return MEMORIES_OK;
    if (json_get(json_get(json_get(spec->request, "used"), "environment"), "DATABASE_URL"))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.database",
                           "leave one out; docs/postgres/applications.md tells how to move the data",
                           "both this key and config.uses give a DATABASE_URL");
    add_variables(spec, workload);
    add_packages(spec, workload);
    add_program(spec, workload);
    add_backup(spec, workload);
    return spec->failed ? plugin_no_memory(spec->call) : MEMORIES_OK;
}

/* PostgreSQL refuses to run as root, so it needs an account also where other services get none. At SIGTERM it would
 * wait for its clients, and its children give the signals other meanings. */
void database_add_service(struct spec *spec, json_object *workload, json_object *services)
{
    if (!json_get(workload, "database"))
        return;
    for (size_t i = 0; i < json_count(services); i++)
        spec->failed |= json_set_string(json_at(services, i), "stops_before", SERVICE);
    json_object *service = json_add_new_object(services);
    spec->failed |= json_set_string(service, "name", SERVICE) || json_set_string(service, "restart", "always") ||
                    json_set_string(service, "user", "own") || json_set_string(service, "default_user", "own") ||
                    json_set_string(service, "stop_signal", "SIGINT") ||
                    json_set_int(service, "stop_timeout_ms", STOP_TIMEOUT_MS) ||
                    json_set_bool(service, "manages_children", true);
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), "python3", "-I", "-S", PROGRAM, "serve");
    json_object *variables = json_set_new_object(service, "environment");
    spec->failed |= json_set_string(variables, "PGHOST", SOCKETS) ||
                    json_set_string(variables, "MEMORIES_DATABASE_PROGRAM", PROGRAM);
}
