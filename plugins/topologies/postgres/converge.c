/* converge.c - waits until the cluster takes writes, and would survive the loss of any node */
#include "damage.h"
#include "data.h"

#define FAILOVER_MS 40000

static int32_t gather_etcd(const struct postgres *cluster, const char **waiting)
{
    return plugin_etcd_converge(cluster->etcd, waiting);
}

static int32_t await_primary(const struct postgres *cluster, const char **waiting)
{
    if (cluster->primary)
        return postgres_share_settings(cluster, postgres_synchronous_standbys(cluster->settings), waiting);
    *waiting = cluster->upgrade ? "writes pause while the primary upgrades its data" : "waiting for a primary";
    return MEMORIES_OK;
}

static int32_t await_standbys(const struct postgres *cluster, const char **waiting)
{
    *waiting = postgres_first_problem(cluster);
    if (*waiting && postgres_is_stalled(cluster))
        return postgres_mend_standbys(cluster, waiting);
    if (!*waiting && !postgres_count_synchronous(cluster))
        *waiting = "waiting for a synchronous standby";
    return MEMORIES_OK;
}

/* A standby can't start with lower limits, such as max_connections, than its primary has. So a rolling update leaves
 * them as they were, until the primary has restarted in place. */
static int32_t finish_restarts(const struct postgres *cluster, const char **waiting)
{
    const struct node *node = cluster->primary;
    for (size_t i = 0; !json_get_bool(node->patroni, "pending_restart", false) && i < cluster->count; i++)
        node = &cluster->nodes[i];
    if (!json_get_bool(node->patroni, "pending_restart", false) || postgres_is_rolling(cluster))
        return MEMORIES_OK;
    const struct memories_http_response *response;
    *waiting = plugin_format(cluster->call, "restarting PostgreSQL on %s to apply its new settings", node->name);
    return postgres_send(cluster, node, "POST", "/restart", "{\"restart_pending\":true}", &response);
}

static int32_t answer_done(const struct postgres *cluster)
{
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = json_set_string(result, "leader_node", cluster->primary->name);
    json_object *endpoints = json_set_new_array(result, "endpoints");
    failed |= balancer_add_endpoints(cluster->call, cluster->request, endpoints);
    for (size_t i = 0; i < cluster->count; i++) {
        const char *endpoint = postgres_endpoint(cluster, &cluster->nodes[i]);
        failed |= !endpoint || json_add_string(endpoints, endpoint);
    }
    return failed ? plugin_no_memory(cluster->call) : postgres_answer(cluster, NULL, result);
}

/* The core learns of the loss from the status, and tells the way back. */
static int32_t answer_lost(const struct postgres *cluster)
{
    return plugin_host->result(cluster->call, "{\"done\": true, \"result\": {}, \"degraded\": true, "
                                              "\"degraded_reason\": \"too many nodes have lost their data\"}");
}

/* The launcher creates postgis_topology, but does not grant all that its users need. This takes a login. */
static int32_t open_topologies(const struct postgres *cluster, const char **waiting)
{
    const struct memories_command_result *result;
    (void)waiting;
    if (!json_has_string(json_get(cluster->settings, "extensions"), "postgis_topology"))
        return MEMORIES_OK;

    int32_t code = postgresql_run(POSTGRES_ON(cluster, cluster->primary), "open_topologies", 0, &result);
    if (!code && result->exit_code)
        plugin_log(cluster->call, MEMORIES_LOG_WARNING,
                   "applications may lack the privileges to use the extension postgis_topology: %s",
                   plugin_run_problem(cluster->call, result));
    return code;
}

static int32_t check_undo(const struct postgres *cluster)
{
    int newest = 0;
    for (size_t i = 0; i < cluster->count; i++)
        if (postgres_major_version(&cluster->nodes[i]) > newest)
            newest = postgres_major_version(&cluster->nodes[i]);
    return postgresql_check_undo(POSTGRES_ON(cluster, cluster->primary), newest);
}

/* This needs only a primary. */
static int32_t change_accounts(const struct postgres *cluster)
{
    const char *waiting = cluster->primary ? NULL : "waiting for a primary";
    if (waiting && json_get_int(cluster->request, "waiting_ms", 0) > FAILOVER_MS)
        return postgres_refuse_without_primary(cluster);
    int32_t code = waiting ? MEMORIES_OK : postgres_give_orders(cluster, &waiting);
    if (!code && !waiting)
        code = open_topologies(cluster, &waiting);
    return code ? code : postgres_answer(cluster, waiting, NULL);
}

int32_t postgres_converge(struct memories_call *call, const char *request)
{
    static int32_t (*const steps[])(const struct postgres *, const char **) = {
        postgres_publish_launcher, gather_etcd,    postgres_begin_again, await_primary,
        postgres_give_orders,      await_standbys, finish_restarts,      postgres_upgrade,
        open_topologies,
    };
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code || (code = postgres_probe(&cluster)))
        return code;
    if (json_get_bool(cluster.request, "undo", false))
        return check_undo(&cluster);
    if (json_get_bool(cluster.request, "check", false))
        return postgres_check_update(&cluster);
    if (json_says(cluster.request, "reason", "accounts"))
        return change_accounts(&cluster);
    if ((code = postgres_watch_upgrade(&cluster)))
        return code;
    if (postgres_lacks_data(&cluster))
        return answer_lost(&cluster);
    for (size_t i = 0; i < COUNT_OF(steps); i++) {
        const char *waiting = NULL;
        if ((code = steps[i](&cluster, &waiting)))
            return code;
        if (waiting)
            return postgres_await_data(&cluster, waiting);
    }
    return answer_done(&cluster);
}
