/* users.c - how clients connect: this machine, and each deployment that uses the cluster */
#include "postgres.h"

#define AUTHORITY "&sslrootcert=%{secret:ca/certificate:url}"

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
static int add_variables(const struct postgres *cluster, const struct way *way, json_object *account, bool stands_in,
                         json_object *environment)
{
    struct memories_call *call = cluster->call;
    const char *database = account ? json_get_string(account, "name") : COMMON_DATABASE;
    const char *login = stands_in ? postgres_stand_in(cluster, database) : database;
    const char *password = login ? postgres_password(cluster, login, account) : NULL;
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
    int32_t code = user ? postgres_choose_account(cluster, user, status) : MEMORIES_OK;
    if (code || !way.authority)
        return code;
    json_object *account = json_get(status, "account");
    bool has_gateway_rule = postgres_has_rule(user, "database_gateway");
    bool takes_route = has_gateway_rule && cluster->has_accounts && json_get_bool(user, "takes_route", false);
    int failed = (takes_route && add_route(cluster, &way, status)) ||
                 add_variables(cluster, &way, account, user && cluster->stand_ins > cluster->generation,
                               json_set_new_object(status, "environment"));
    if (failed)
        return plugin_no_memory(cluster->call);

    if (!has_gateway_rule) /* release 1.0 did not set it, and a new variable would restart the programs */
        json_object_object_del(json_get(status, "environment"), "JDBC_DATABASE_URL");
    return MEMORIES_OK;
}
