/*
 * settings.c - the keys below `postgres`: their checks, and their way to Patroni
 *
 * spec.postgres has the ports, the keys of postgresql.h, `parameters` for each node's own file, and `shared`: what all
 * nodes must agree on, and Patroni therefore takes from etcd alone (its "dynamic configuration").
 */
#include <inttypes.h>

#include "postgres.h"

/* The leader's lock lasts for TTL_S, the least that today's Patroni accepts. A primary that can't renew it steps down
 * in time if LOOP_WAIT_S + 2 * RETRY_TIMEOUT_S <= TTL_S. */
#define TTL_S 20
#define LOOP_WAIT_S 1
#define RETRY_TIMEOUT_S 9
/* A primary that has crashed may recover for so long before a standby takes over. */
#define START_TIMEOUT_S 10
/* Azure's public addresses forget a connection after four idle minutes, and the other clouds' networks soon after. */
#define KEEP_ALIVE_S 60
/* With postgres.slots: for these, the standbys and their base backups. */
#define SLOTS_MAX 24

static const struct {
    const char *key;
    int standard;
} ports[PORT_COUNT] = {
    [PORT_POSTGRES] = { "port", 5432 },
    [PORT_PATRONI] = { "patroni_port", 8008 },
    [PORT_ETCD_CLIENT] = { "etcd_client_port", 2379 },
    [PORT_ETCD_PEER] = { "etcd_peer_port", 2380 },
};

/* Patroni silently ignores these in a node's file, and numbers below `least`. */
static const struct shared_parameter {
    const char *name;
    int least;
} shared_parameters[] = {
    { "max_connections", 25 },
    { "max_locks_per_transaction", 32 },
    { "max_prepared_transactions", 0 },
    { "max_replication_slots", NODES_MAX },
    { "max_wal_senders", NODES_MAX },
    { "max_worker_processes", 2 },
    { "track_commit_timestamp", 0 },
    { "wal_keep_size", 0 },
    { "wal_level", 0 },
};

int postgres_port(json_object *settings, enum port port)
{
    return (int)json_get_int(settings, ports[port].key, ports[port].standard);
}

int64_t postgres_synchronous_standbys(json_object *settings)
{
    return json_get_int(settings, "synchronous_standbys", 1);
}

/* ---- Planning ---- */

static int32_t plan_ports(struct spec *spec, json_object *config, json_object *settings)
{
    for (enum port port = 0; port < PORT_COUNT; port++) {
        int number = postgres_port(config, port);
        for (enum port other = 0; other < port; other++)
            if (postgres_port(config, other) == number)
                return plugin_fail(spec->call, MEMORIES_INVALID, "config.postgres",
                                   "set the two keys to different port numbers", "%s and %s are both %d",
                                   ports[other].key, ports[port].key, number);
        spec->failed |= json_set_int(settings, ports[port].key, number);
    }
    return MEMORIES_OK;
}

static const struct shared_parameter *find_shared(const char *name)
{
    for (size_t i = 0; i < COUNT_OF(shared_parameters); i++)
        if (text_equals(shared_parameters[i].name, name))
            return &shared_parameters[i];
    return NULL;
}

static int32_t check_parameter(struct memories_call *call, json_object *parameters, const char *name)
{
    const char *where = plugin_format(call, "config.postgres.parameters.%s", name);
    const char *value = json_get_string(parameters, name);
    const struct shared_parameter *shared = find_shared(name);
    if (text_equals(name, "wal_level") && !text_equals(value, "replica") && !text_equals(value, "logical"))
        return plugin_fail(call, MEMORIES_INVALID, where, "set wal_level to replica or logical",
                           "standbys require wal_level to be `replica` or `logical`");
    if (shared && shared->least && json_get_int(parameters, name, 0) < shared->least)
        return plugin_fail(call, MEMORIES_INVALID, where, "raise the value, or remove the key",
                           "expected a number of at least %d", shared->least);
    return MEMORIES_OK;
}

/* Returns its parameters. */
static json_object *plan_shared(struct spec *spec, json_object *settings)
{
    json_object *shared = json_set_new_object(settings, "shared");
    spec->failed |= json_set_int(shared, "ttl", TTL_S);
    spec->failed |= json_set_int(shared, "loop_wait", LOOP_WAIT_S);
    spec->failed |= json_set_int(shared, "retry_timeout", RETRY_TIMEOUT_S);
    spec->failed |= json_set_int(shared, "primary_start_timeout", START_TIMEOUT_S);
    spec->failed |= json_set_bool(shared, "synchronous_mode", true);
    spec->failed |= json_set_bool(shared, "synchronous_mode_strict", true);
    spec->failed |= json_set_int(shared, "synchronous_node_count", postgres_synchronous_standbys(settings));
    /* A synchronous standby has all that was acknowledged, however far a bulk load has taken the primary ahead. */
    spec->failed |= json_set_int(shared, "maximum_lag_on_failover", INT64_C(1) << 50);
    spec->failed |= json_set_int(shared, "member_slots_ttl", 0); /* see add_log_keeping */
    json_object *parameters = json_set_new_object(json_set_new_object(shared, "postgresql"), "parameters");
    json_object *slots = json_get(json_get(spec->config, "postgres"), "slots");
    if (slots)
        spec->failed |= json_set(shared, "slots", json_ref(slots)) ||
                        json_set_string(parameters, "wal_level", "logical") ||
                        json_set_int(parameters, "max_replication_slots", SLOTS_MAX) ||
                        json_set_int(parameters, "max_wal_senders", SLOTS_MAX);
    return parameters;
}

static int32_t plan_parameters(struct spec *spec, json_object *parameters, json_object *settings, bool keeps_alive)
{
    json_object *own = json_set_new_object(settings, "parameters");
    json_object *shared = plan_shared(spec, settings);
    if (keeps_alive)
        spec->failed |= json_set_int(own, "tcp_keepalives_idle", KEEP_ALIVE_S);
    if (!parameters)
        return MEMORIES_OK;
    json_object_object_foreach(parameters, name, value) {
        int32_t code = check_parameter(spec->call, parameters, name);
        if (code)
            return code;
        spec->failed |= json_set(find_shared(name) ? shared : own, name, json_ref(value));
    }
    return MEMORIES_OK;
}

int32_t postgres_plan_settings(struct spec *spec, size_t node_count, bool keeps_alive)
{
    json_object *config = json_get_object(spec->config, "postgres");
    int32_t code = postgresql_plan(spec);
    if (code)
        return code;
    json_object *settings = json_get_object(spec->document, "postgres");
    int64_t synchronous = postgres_synchronous_standbys(config);
    if (synchronous >= (int64_t)node_count)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.postgres.synchronous_standbys",
                           "lower synchronous_standbys, or raise postgres.nodes",
                           "a cluster of %zu nodes has only %zu standbys, but synchronous_standbys is %" PRId64,
                           node_count, node_count - 1, synchronous);
    spec->failed |= json_set_int(settings, "synchronous_standbys", synchronous);
    code = plan_ports(spec, config, settings);
    if (!code)
        code = plan_parameters(spec, json_get_object(config, "parameters"), settings, keeps_alive);
    if (!code)
        postgres_plan_slots(spec, json_get(settings, "shared"));
    return code;
}

/* ---- Changing ---- */

static int32_t check_ports(const struct postgres *cluster, json_object *wanted)
{
    struct memories_call *call = cluster->call;
    const char *hint = plugin_format(
        call,
        "move the data to a new deployment: `memories backup %s FILE`, then `memories deploy NEW.yaml --from FILE`",
        cluster->deployment);
    for (enum port port = 0; port < PORT_COUNT; port++)
        if (postgres_port(wanted, port) != postgres_port(cluster->settings, port))
            return plugin_fail(call, MEMORIES_INVALID, plugin_format(call, "config.postgres.%s", ports[port].key), hint,
                               "the ports of a PostgreSQL cluster can't be changed");
    return MEMORIES_OK;
}

/* In an upgrade, commits wait until a standby has copied what the primary has copied. A new node would lack the version
 * that it has to clone first. */
int32_t postgres_check_update(const struct postgres *cluster)
{
    json_object *spec = json_get_object(cluster->request, "wanted"), *wanted = json_get_object(spec, "postgres");
    if (!json_get(cluster->request, "proven"))
        return postgres_answer(cluster, NULL, NULL);
    int present = (int)json_get_int(cluster->settings, "version", 0);
    for (size_t i = 0; i < cluster->count; i++)
        if (postgres_major_version(&cluster->nodes[i]))
            present = postgres_major_version(&cluster->nodes[i]);
    json_object *proven = json_get(json_get(cluster->request, "proven"), "postgres");
    if (!json_get(wanted, "version") && json_get(proven, "version") && postgres_tag(cluster->primary, "lineages"))
        return plugin_fail(
            cluster->call, MEMORIES_INVALID, "config.postgres.version",
            "in the configuration file, set postgres.version to the version that the data was upgraded to",
            "the data was upgraded to PostgreSQL %d, but with this configuration a new node would not "
            "install that version",
            present);
    bool is_ready = !postgres_first_problem(cluster) && json_count(json_get(spec, "nodes")) == cluster->count;
    if (json_get_int(wanted, "version", 0) > present && !is_ready)
        return plugin_fail(cluster->call, MEMORIES_CONFLICT, "config.postgres.version",
                           "before the upgrade, start or heal the deployment, and change the number of nodes in a "
                           "separate update",
                           "an upgrade requires all nodes to be healthy, and can't be combined with a change in the "
                           "number of nodes");
    int32_t code = check_ports(cluster, wanted);
    if (!code)
        code = postgres_check_slots(cluster, wanted);
    return code ? code : postgresql_check_update(POSTGRES_ON(cluster, cluster->primary), present, 2);
}

/* Patroni would drop the slot of a standby that is down. Neither this nor the disk's size is in the nodes' files. */
static int add_log_keeping(const struct postgres *cluster, json_object *shared)
{
    json_object *parameters = json_get(json_get(shared, "postgresql"), "parameters");
    const char *by_disk = json_object_get_string(postgres_tag(cluster->primary, "wal_keep_size"));
    int failed = !json_get(parameters, "wal_keep_size") &&
                 json_set_string(parameters, "wal_keep_size", by_disk ? by_disk : "1GB");
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++)
        if (node->is_wanted)
            failed |= json_set_string(json_set_new_object(json_ensure_object(shared, "slots"), node->name), "type",
                                      "physical");
    return failed;
}

int32_t postgres_share_settings(const struct postgres *cluster, int64_t synchronous_standbys, const char **waiting)
{
    struct memories_call *call = cluster->call;
    AUTO_JSON json_object *wanted = json_copy(json_get_object(cluster->settings, "shared"));
    if (json_set_int(wanted, "synchronous_node_count", synchronous_standbys) ||
        (cluster->has_accounts && add_log_keeping(cluster, wanted)))
        return plugin_no_memory(call);
    const struct memories_http_response *response;
    int32_t code = postgres_send(cluster, cluster->primary, "GET", "/config", NULL, &response);
    if (code)
        return code;
    AUTO_JSON json_object *present = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    if (!present && response->status != 502) { /* 502: etcd has none. Otherwise a PUT might drop adopted slots. */
        *waiting = plugin_format(call, "Patroni's settings: %s", http_problem(call, response));
        return MEMORIES_OK;
    }
    if (postgres_keep_adopted_slots(present, wanted))
        return plugin_no_memory(call);
    if (json_equal(present, wanted))
        return MEMORIES_OK;
    if ((code = postgres_send(cluster, cluster->primary, "PUT", "/config", plugin_json_text(call, wanted), &response)))
        return code;
    *waiting = response->status == 200 ? "Patroni is applying its new settings"
                                       : plugin_format(call, "Patroni's settings: %s", http_problem(call, response));
    return MEMORIES_OK;
}
