/*
 * users.c - how clients connect: this machine, and each deployment that uses the cluster
 *
 * A user's account is {"name"}: of a role and its database. It has "is_own" if the user got it without asking for one,
 * and "is_common" if the user began before there were accounts, when all shared the database app.
 */
#include <string.h>

#include "postgres.h"

#define COMMON "app"
/* PostgreSQL's names have 63 bytes, and a stand-in's has a suffix. */
#define NAME_BYTES_MAX 56
#define AUTHORITY "&sslrootcert=%{secret:ca/certificate:url}"

static bool is_reserved(const char *name)
{
    static const char *const names[] = { "postgres", "replicator", "template0",     "template1",
                                         "public",   "none",       "memories_users" };
    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (text_equals(name, names[i]))
            return true;
    return text_begins_with(name, "pg_") || strlen(name) > NAME_BYTES_MAX || strchr(name, '.');
}

const char *postgres_find_user(const struct postgres *cluster, const char *database, const char *but)
{
    if (!cluster->accounts)
        return NULL;
    json_object_object_foreach(cluster->accounts, id, account) {
        if (json_says(account, "name", database) && !text_equals(id, but))
            return id;
    }
    return NULL;
}

/* ---- A user's account ---- */

/* The user's own record of it goes first: the cluster may be a copy of the one that it has used so far. */
static json_object *former_account(const struct postgres *cluster, json_object *user)
{
    json_object *account = json_get(user, "account");
    return account ? account : json_get(cluster->accounts, json_get_string(user, "id"));
}

static bool is_common(const struct postgres *cluster, json_object *user)
{
    json_object *former = former_account(cluster, user);
    if (former)
        return json_get_bool(former, "is_common", false);
    return json_has_string(json_get(user, "variables"), "PGDATABASE") || json_get_bool(user, "is_admitted", false) ||
           (!cluster->has_accounts && json_get_bool(user, "is_alone", false));
}

static const char *own_name(const struct postgres *cluster, json_object *user)
{
    json_object *former = former_account(cluster, user);
    const char *name = json_get_string(user, json_get(user, "name") ? "name" : "id");
    if (json_get_bool(former, "is_own", false))
        return json_get_string(former, "name");
    return name && (text_equals(name, COMMON) || is_reserved(name)) ? plugin_format(cluster->call, "db_%s", name)
                                                                    : name;
}

static int32_t choose_account(const struct postgres *cluster, json_object *user, json_object *status)
{
    struct memories_call *call = cluster->call;
    const char *asked = json_get_string(user, "database"), *id = json_get_string(user, "id");
    bool is_own = !asked && !is_common(cluster, user);
    const char *name = is_own ? own_name(cluster, user) : asked ? asked : COMMON;
    bool is_new = !json_says(former_account(cluster, user), "name", name);
    const char *other = is_own && is_new ? postgres_find_user(cluster, name, id) : NULL;
    if (!name || is_reserved(name))
        return plugin_fail(call, MEMORIES_INVALID, NULL, "name another one: uses: [{name: …, database: NAME}]",
                           "the name of its database is reserved, or has more than %d letters", NAME_BYTES_MAX);
    if (other)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                           "name that one, or another: uses: [{name: …, database: NAME}]",
                           "%s uses the database %s already", other, name);
    if (!cluster->has_accounts && !text_equals(name, COMMON))
        return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                           plugin_format(call,
                                         "run `memories update %s` first; or share the data by uses: [{name: …, "
                                         "database: " COMMON "}]",
                                         cluster->deployment),
                           "an earlier release has set %s up, with one database for all users", cluster->deployment);
    json_object *account = json_set_new_object(status, "account");
    int failed = json_set_string(account, "name", name) ||
                 (!asked && json_set_bool(account, is_own ? "is_own" : "is_common", true));
    if (!asked && (is_new || !is_own))
        failed |= json_set_string(
            status, "note",
            is_own ? plugin_format(call, "its database is %s, not " COMMON ", to which `memories env` leads", name)
                   : "it shares the database " COMMON "; say so, or it gets another when it is deployed again: "
                     "uses: [{name: …, database: " COMMON "}]");
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- The variables ---- */

struct way {
    const char *hosts, *port, *authority; /* with specifiers */
    const char *timeout_s;
    bool is_route;
};

/* libpq tries the hosts in turn, until one takes writes. A gateway holds a connection through a failover. */
static struct way find_way(const struct postgres *cluster)
{
    struct memories_call *call = cluster->call;
    int port = postgres_port(cluster->settings, PORT_POSTGRES);
    const char *balancer = postgres_balancer_address(cluster, &port), *number = plugin_format(call, "%d", port);
    if (balancer)
        return (struct way){ balancer, number, http_authority(call, balancer, port), "60", false };
    struct buffer hosts = plugin_buffer(call), authority = plugin_buffer(call);
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        if (!node->is_wanted || !node->address)
            continue;
        const char *comma = hosts.length ? "," : "";
        buffer_printf(&hosts, "%s%%{%s:address}", comma, node->name);
        buffer_printf(&authority, "%s%%{%s:address}:%d", comma, node->name, port);
    }
    return (struct way){ buffer_text(&hosts), number, hosts.length ? buffer_text(&authority) : NULL, "3", false };
}

static int add_route(const struct postgres *cluster, struct way *way, json_object *status)
{
    json_object *route = json_set_new_object(status, "route"), *targets = json_set_new_array(route, "targets");
    const char *balancer = postgres_balancer_address(cluster, &(int){ 0 }) ? way->authority : NULL;
    *way = (struct way){ "memories-route-host", "memories-route-port", "memories-route-host:memories-route-port", "60",
                         true };
    int failed = json_set_string(route, "protocol", "tcp");
    if (balancer)
        return failed || json_add_string(targets, balancer) || json_set_bool(route, "database", true);
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++)
        if (node->is_wanted && node->address)
            failed |= json_add_string(targets, postgres_endpoint(cluster, node));
    return failed || json_set_string(route, "check", "/primary") ||
           json_set_int(route, "primary_check_port", postgres_port(cluster->settings, PORT_PATRONI));
}

/* Only this deployment's nodes have certificates of its authority, so their names need no check; but node's pg warns
 * without one. Some drivers send the options that they don't know to the server, which refuses them. */
static int add_variables(const struct postgres *cluster, const struct way *way, const char *database, bool stands_in,
                         json_object *environment)
{
    struct memories_call *call = cluster->call;
    const char *login = stands_in ? postgres_stand_in(cluster, database) : database;
    const char *password = login ? postgres_password(cluster, login) : NULL;
    const char *more = plugin_format(call, "&target_session_attrs=read-write&connect_timeout=%s", way->timeout_s);
    const char *tls = way->is_route ? "sslmode=verify-full" AUTHORITY : "sslmode=verify-ca" AUTHORITY;
    if (!password || !more)
        return MEMORIES_NO_MEMORY;
    const char *const variables[][2] = {
        { "DATABASE_URL", plugin_format(call, "postgresql://%s:%%{%s}@%s/%s?%s%s", login, password, way->authority,
                                        database, tls, way->is_route ? "" : more) },
        { "JDBC_DATABASE_URL",
          plugin_format(call, "jdbc:postgresql://%s/%s?user=%s&password=%%{%s}&%s%s", way->authority, database, login,
                        password, tls, way->is_route ? "&sslResponseTimeout=60000" : "&targetServerType=primary") },
        { "PGHOST", way->hosts },
        { "PGPORT", way->port },
        { "PGDATABASE", database },
        { "PGUSER", login },
        { "PGPASSWORD", password },
        { "PGSSLMODE", "verify-ca" },
        { "PGSSLROOTCERT", "secret:ca/certificate" },
        { "PGTARGETSESSIONATTRS", way->is_route ? "any" : "read-write" },
        { "PGCONNECT_TIMEOUT", way->timeout_s },
    };
    int failed = 0;
    for (size_t i = 0; i < COUNT_OF(variables); i++)
        failed |= json_set_string(environment, variables[i][0], variables[i][1]);
    return failed;
}

int32_t postgres_tell_clients(const struct postgres *cluster, json_object *status)
{
    json_object *user = json_get_object(cluster->request, "user");
    struct way way = find_way(cluster);
    int32_t code = user ? choose_account(cluster, user, status) : MEMORIES_OK;
    if (code || !way.authority)
        return code;
    const char *database = user ? json_get_string(json_get(status, "account"), "name") : COMMON;
    bool takes_route = cluster->has_accounts && json_get_bool(user, "takes_route", false);
    int failed = (takes_route && add_route(cluster, &way, status)) ||
                 add_variables(cluster, &way, database, user && cluster->stand_ins > cluster->generation,
                               json_set_new_object(status, "environment"));
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}
