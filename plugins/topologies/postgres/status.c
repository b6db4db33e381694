/* status.c - the nodes' roles and lag, and whether commits succeed */
#include <inttypes.h>
#include <memories/kit/quote.h>
#include <string.h>

#include "damage.h"
#include "data.h"

#define QUESTION_MS 20000
/* These two judge the role `r` and its database `d`. A role without a password is not meant to log in. */
#define IS_LOCKED_OUT                                                                            \
    "rolpassword IS NOT NULL AND (NOT rolcanlogin OR rolvaliduntil < now() OR NOT datallowconn " \
    "OR 0 IN (rolconnlimit, datconnlimit) OR NOT has_database_privilege(r.oid, d.oid, 'CONNECT'))"
/* The most specific setting of ALTER DATABASE and ALTER ROLE counts. */
#define IS_READ_ONLY                                                                                           \
    "rolcanlogin AND (SELECT split_part(setting, '=', 2)::bool "                                               \
    "FROM pg_db_role_setting, unnest(setconfig) setting WHERE setting LIKE 'default_transaction_read_only=%' " \
    "AND setdatabase IN (0, d.oid) AND setrole IN (0, r.oid) ORDER BY setrole DESC, setdatabase DESC LIMIT 1)"
/* The accounts that can't write, as [{"name", "reason"}]. */
#define REFUSED_ACCOUNTS                                                      \
    "(SELECT json_agg(json_build_object('name', datname, 'reason', "          \
    "CASE WHEN " IS_LOCKED_OUT " THEN 'locked' ELSE 'read-only' END))::text " \
    "FROM pg_database d JOIN pg_authid r ON rolname = datname "               \
    "WHERE NOT rolsuper AND (" IS_LOCKED_OUT " OR " IS_READ_ONLY "))"
/* Patroni's API shows none of this, and ALTER SYSTEM overrides its settings. */
#define WRITE_STATE                                                                                                 \
    "SELECT CASE WHEN " POSTGRESQL_LACKS_STANDBYS " THEN 'waiting' "                                                \
    "WHEN " POSTGRESQL_LACKS_TRANSACTION_IDS " THEN 'wraparound' "                                                  \
    "WHEN (SELECT setting::bool FROM pg_file_settings "                                                             \
    "WHERE applied AND name = 'default_transaction_read_only' AND sourcefile LIKE '%.auto.conf') THEN 'read-only' " \
    "ELSE " REFUSED_ACCOUNTS " END"

static const char *role_of(const struct postgres *cluster, const struct node *node)
{
    if (node == cluster->primary)
        return "primary";
    if (node->is_synchronous)
        return "sync-standby";
    return json_says(node->patroni, "role", "replica") ? "standby" : "unknown";
}

/* These may take hours, and a restart would begin them again. */
static bool is_starting(const struct node *node)
{
    return json_says(node->patroni, "state", "creating replica") || json_says(node->patroni, "state", "starting");
}

/* The nodes answer at slightly different times, so a standby may seem to be ahead. */
static int add_lag(const struct postgres *cluster, const struct node *node, json_object *entry)
{
    if (!cluster->primary || node == cluster->primary)
        return 0;
    int64_t written = postgres_position(cluster->primary), replayed = postgres_position(node);
    if (written < 0 || replayed < 0)
        return 0;
    int64_t lag = written > replayed ? written - replayed : 0;
    int failed = json_set_int(entry, "lag_bytes", lag);
    if (!postgres_problem(cluster, node))
        failed |= json_set_string(entry, "message", plugin_format(cluster->call, "lag: %" PRId64 " bytes", lag));
    return failed;
}

static int add_member(const struct postgres *cluster, const struct node *node, json_object *members)
{
    const char *problem = postgres_problem(cluster, node);
    json_object *entry = json_add_new_object(members);
    int failed = json_set_string(entry, "name", node->name);
    failed |= json_set_string(entry, "role", role_of(cluster, node));
    failed |= json_set_bool(entry, "healthy", !problem);
    failed |= json_set_bool(entry, "bootstrapped", node->patroni);
    failed |= json_set_string(entry, "address", postgres_endpoint(cluster, node));
    failed |= json_set_string(entry, "message", problem);
    if (problem && (node->patroni || !plugin_etcd_problem(cluster->etcd, node->name)))
        failed |= json_set_bool(entry, "reached", true);
    if (node->needs_copy)
        failed |= json_set_bool(entry, "needs_copy", true);
    if (node == cluster->primary && !problem && postgres_standbys_adopt_slots(cluster))
        failed |= json_set_bool(entry, "restart_last", true);
    if (is_starting(node))
        failed |= json_set_bool(entry, "starting", true);
    int version = (int)json_get_int(node->patroni, "server_version", 0);
    if (version)
        failed |=
            json_set_string(entry, "version", plugin_format(cluster->call, "%d.%d", version / 10000, version % 10000));
    if (postgres_timeline(node))
        failed |= json_set_int(entry, "timeline", postgres_timeline(node));
    return failed | add_lag(cluster, node, entry);
}

static int set_verdict(json_object *document, const char *status, const char *message)
{
    return json_set_string(document, "status", status) || json_set_string(document, "message", message);
}

static bool can_commit(const struct postgres *cluster)
{
    return cluster->primary &&
           json_find(json_get_array(cluster->primary->patroni, "replication"), "sync_state", "sync");
}

static const char *explain_outage(const struct postgres *cluster)
{
    if (cluster->primary)
        return "commits wait for a synchronous standby, but the primary has none";

    const char *obstacle = plugin_etcd_has_quorum(cluster->etcd)
                               ? "only the previous primary or a synchronous standby can take over"
                               : "electing a primary requires a majority of the nodes";
    return plugin_format(cluster->call, "%s; %s", postgres_explain_missing_primary(cluster), obstacle);
}

static const char *describe_refusal(const struct postgres *cluster, const char *name, const char *reason)
{
    struct memories_call *call = cluster->call;
    if (text_equals(reason, "password"))
        return plugin_format(
            call, "the password of the role %s was changed outside of memories; run: memories rotate %s --passwords",
            name, cluster->deployment);
    if (text_equals(reason, "locked"))
        return plugin_format(call,
                             "the role %s can't connect to its database: check LOGIN, VALID UNTIL, CONNECTION LIMIT, "
                             "ALLOW_CONNECTIONS and the privilege CONNECT",
                             name);
    return plugin_format(
        call, "the database %s is read-only: reset default_transaction_read_only with ALTER DATABASE or ALTER ROLE",
        name);
}

/* `app` is the cluster's own account, but may be locked on purpose. Another one concerns only its application.
 * output: of the step find_refusals. */
static int32_t add_refused(const struct postgres *cluster, const char *output, json_object *conditions)
{
    AUTO_JSON json_object *accounts = output ? json_tokener_parse(output) : NULL;
    int failed = 0;
    for (size_t i = 0; i < json_count(accounts); i++) {
        const char *name = json_get_string(json_at(accounts, i), "name");
        const char *reason = json_get_string(json_at(accounts, i), "reason");
        bool is_fault = text_equals(name, "app") && text_equals(reason, "read-only");
        const char *message = describe_refusal(cluster, name, reason);

        json_object *condition = json_add_new_object(conditions);
        failed |= json_set_string(condition, "part", "database");
        failed |= json_set_string(condition, "state", is_fault ? "degraded" : "warning");
        failed |= !message || json_set_string(condition, "message", message);
        failed |= json_set_bool(condition, "needs_operator", is_fault);
        failed |= json_set_string(condition, "refuses_account", name);
    }
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}

static int32_t add_unchecked(const struct postgres *cluster, const char *problem, json_object *conditions)
{
    json_object *rules = json_get(json_get(cluster->request, "spec"), "memories_rules");
    const char *message = plugin_format(cluster->call, "the primary's settings could not be checked: %s", problem);
    json_object *condition = json_add_new_object(conditions);
    int failed = json_set_string(condition, "part", "database");
    failed |= json_set_string(condition, "state", json_get_bool(rules, "strict_status", false) ? "unknown" : "warning");
    failed |= !message || json_set_string(condition, "message", message);
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}

/* MEMORIES_TRANSIENT if etcd does not return the orders, which have the roles' passwords. */
static int32_t ask_primary(const struct postgres *cluster, const struct memories_command_result **result)
{
    struct entry orders;
    int32_t code = postgres_get(cluster, POSTGRES_ORDERS_KEY, &orders);
    if (code)
        return code;

    struct buffer step = plugin_buffer(cluster->call);
    buffer_add(&step, "find_refusals ");
    quote_shell(&step, WRITE_STATE);

    struct memories_command command =
        postgresql_command(POSTGRES_ON(cluster, cluster->primary), buffer_text(&step), QUESTION_MS);
    command.input = orders.value ? orders.value : "{}";
    command.input_bytes = (uint32_t)strlen(command.input);
    return plugin_run(cluster->call, &command, 1, result);
}

/* Sets *refusal to why the primary takes no writes, which no restart would fix. Only a cluster that otherwise looks
 * healthy gets a login, and none is required. Lesser findings are added to `conditions`. */
static int32_t find_refusal(const struct postgres *cluster, const char **refusal, json_object *conditions)
{
    if (json_object_get_boolean(postgres_tag(cluster->primary, "disk_is_full"))) {
        *refusal = "the primary is read-only because its disk is nearly full: enlarge the disk, or drop a table "
                   "in a transaction started with BEGIN READ WRITE";
        return MEMORIES_OK;
    }
    if (!json_get_bool(cluster->request, "check_parts", false) || !can_commit(cluster) ||
        postgres_first_problem(cluster))
        return MEMORIES_OK;

    const struct memories_command_result *result;
    int32_t code = ask_primary(cluster, &result);
    if (code == MEMORIES_TRANSIENT)
        return add_unchecked(cluster, "etcd does not respond", conditions);
    if (code)
        return code;

    const char *problem = plugin_run_problem(cluster->call, result);
    if (problem)
        return result->reached ? add_unchecked(cluster, problem, conditions) : MEMORIES_OK;

    if (text_equals(result->output, "waiting\n"))
        *refusal = "commits wait for a standby that is not connected: run ALTER SYSTEM RESET "
                   "synchronous_standby_names on the primary, and reload its configuration";
    else if (text_equals(result->output, "read-only\n"))
        *refusal = "the primary is read-only: run ALTER SYSTEM RESET default_transaction_read_only, and reload its "
                   "configuration";
    else if (text_equals(result->output, "wraparound\n"))
        *refusal = POSTGRESQL_WRAPAROUND_MESSAGE;
    else
        return add_refused(cluster, result->output, conditions);
    return MEMORIES_OK;
}

static int add_condition(json_object *document, const char *fault, bool refuses_writes)
{
    json_object *condition = json_add_new_object(json_set_new_array(document, "health_conditions"));
    if (json_set_string(condition, "part", "database"))
        return MEMORIES_NO_MEMORY;
    if (!fault)
        return json_set_string(condition, "state", "ok");
    return json_set_string(condition, "state", "degraded") | json_set_string(condition, "message", fault) |
           json_set_bool(condition, "needs_operator", true) |
           json_set_bool(condition, "refuses_writes", refuses_writes);
}

static int add_verdict(const struct postgres *cluster, const char *refusal, json_object *document)
{
    struct memories_call *call = cluster->call;
    size_t healthy = 0, stopped = 0;
    for (size_t i = 0; i < cluster->count; i++) {
        healthy += !postgres_problem(cluster, &cluster->nodes[i]);
        stopped += text_equals(cluster->nodes[i].state, "stopped");
    }
    const char *problem = postgres_first_problem(cluster);
    if (stopped == cluster->count)
        return set_verdict(document, "stopped", "all members are stopped");
    if (!can_commit(cluster))
        return set_verdict(document, "unavailable", explain_outage(cluster));

    const char *fault = refusal;
    if (!fault && json_get_bool(cluster->primary->patroni, "pause", false))
        fault = "Patroni is paused, and would not fail over";
    if (add_condition(document, fault, refusal != NULL))
        return MEMORIES_NO_MEMORY;
    if (fault)
        problem = fault;
    if (!problem && !postgres_count_synchronous(cluster))
        problem = "no standby could take over yet if the primary failed";
    const char *message = plugin_format(call, "%zu of %zu members are healthy%s%s", healthy, cluster->count,
                                        problem ? "; " : "", problem ? problem : "");
    return set_verdict(document, problem ? "degraded" : "running", message);
}

static int add_rotation(const struct postgres *cluster, json_object *document)
{
    int64_t seen = json_object_get_int64(postgres_tag(cluster->primary, "generation"));
    const char *id = cluster->deployment, *warning = NULL;
    if (cluster->stand_ins)
        warning =
            plugin_format(cluster->call, "a password rotation is unfinished; run: memories rotate %s --passwords", id);
    else if (seen > cluster->generation)
        warning = plugin_format(cluster->call, POSTGRES_LATER_PASSWORDS, id);
    return (seen && json_set_int(document, "password_generation", seen)) ||
           (warning && json_add_string(json_ensure_array(document, "warnings"), warning));
}

static int add_lost_slots(const struct postgres *cluster, json_object *document)
{
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        const char *slot = json_string_at(postgres_tag(node, "lost_slots"), 0);
        if (slot)
            return json_add_string(
                json_ensure_array(document, "warnings"),
                plugin_format(cluster->call,
                              "the logical replication slot %s has lost its write-ahead log on %s; rename the slot in "
                              "postgres.slots, and have the slot's consumer copy the data again",
                              slot, node->name));
    }
    return 0;
}

int32_t postgres_status(struct memories_call *call, const char *request)
{
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code || (code = postgres_probe(&cluster)))
        return code;
    if (json_says(cluster.request, "reason", "join"))
        return plugin_etcd_tell_listed(cluster.etcd);
    if ((code = postgres_examine(&cluster)))
        return code;

    const char *refusal = NULL;
    AUTO_JSON json_object *conditions = json_object_new_array();
    if ((code = find_refusal(&cluster, &refusal, conditions)))
        return code;

    AUTO_JSON json_object *document = json_object_new_object();
    int failed = add_verdict(&cluster, refusal, document);
    for (size_t i = 0; i < json_count(conditions); i++)
        failed |= json_add(json_ensure_array(document, "health_conditions"), json_ref(json_at(conditions, i)));
    failed |= json_set_string(document, "leader", cluster.primary ? cluster.primary->name : NULL);
    json_object *members = json_set_new_array(document, "members");
    for (size_t i = 0; i < cluster.count; i++)
        failed |= add_member(&cluster, &cluster.nodes[i], members);
    failed |= postgres_tell_data(&cluster, document);
    failed |= add_rotation(&cluster, document) || add_lost_slots(&cluster, document);
    if ((code = postgres_tell_clients(&cluster, document)) || (code = plugin_etcd_report(cluster.etcd, members)))
        return code;
    if ((code = postgresql_warn_of_backup(POSTGRES_ON(&cluster, cluster.primary), document)))
        return code;
    return plugin_result(call, failed ? NULL : json_ref(document));
}
