/* release.c - has the primary hand over before its node restarts or leaves */
#include "damage.h"
#include "switchover.h"

/* A restart goes on after a hand-over that has taken so long. */
#define HAND_OVER_TIMEOUT_MS 120000
/* How long a node that has just been switched on may take to tell what it has. */
#define START_MS 20000
/* One answer that is late must not pass for a cluster that has nobody to hand over to. */
#define SEARCH_MS 10000
#define SEARCHING "looking for a primary, and for a standby that can take over as primary"

/* ---- Without a primary ---- */

/* Patroni promotes such a standby by itself. */
static bool has_synchronous_left(const struct postgres *cluster, json_object *leaving)
{
    for (size_t i = 0; i < cluster->count; i++)
        if (!json_has_string(leaving, cluster->nodes[i].name) &&
            json_get_bool(cluster->nodes[i].patroni, "sync_standby", false))
            return true;
    return false;
}

static int64_t received(const struct node *node)
{
    int64_t position = json_get_int(json_get(node->patroni, "xlog"), "received_location", -1);
    return position > postgres_position(node) ? position : postgres_position(node);
}

static bool is_ahead(const struct node *node, const struct node *other)
{
    int64_t lead = postgres_timeline(node) - postgres_timeline(other);
    return lead ? lead > 0 : received(node) > received(other);
}

/* For some seconds after a primary has started, Patroni has no synchronous standby on record, and promotes none if the
 * primary is lost then. But each commit has waited for some standby. So if only one node leaves, and all others tell
 * how far they are, the most advanced has every commit. NULL otherwise. */
static const struct node *find_most_advanced(const struct postgres *cluster, json_object *leaving)
{
    const struct node *best = NULL;
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        if (json_has_string(leaving, node->name))
            continue;
        if (!json_says(node->patroni, "state", "running") || !json_says(node->patroni, "role", "replica") ||
            !postgres_timeline(node) || received(node) < 0)
            return NULL;
        if (!best || is_ahead(node, best))
            best = node;
    }
    return json_count(leaving) == 1 ? best : NULL;
}

/* A failover that names no leader may have any candidate. It has to wait until the former primary's lock has expired.
 */
static int32_t await_primary(const struct postgres *cluster, json_object *leaving, const char **waiting)
{
    const struct node *best = has_synchronous_left(cluster, leaving) ? NULL : find_most_advanced(cluster, leaving);
    *waiting = "waiting for a primary";
    if (!best || !json_get_bool(best->patroni, "cluster_unlocked", false))
        return MEMORIES_OK;
    const struct memories_http_response *response;
    postgres_wait_on(cluster, best);
    *waiting = plugin_format(cluster->call, "promoting %s, the most up-to-date standby, to primary", best->name);
    return postgres_send(cluster, best, "POST", "/failover",
                         plugin_format(cluster->call, "{\"candidate\":\"%s\"}", best->name), &response);
}

/* ---- Before a node leaves or restarts ---- */

/* A primary that leaves can pass its commits on. */
static bool keeps_all_commits(const struct postgres *cluster, json_object *leaving)
{
    if (cluster->primary)
        return !json_has_string(leaving, cluster->primary->name) || postgres_choose_successor(cluster, leaving);
    return has_synchronous_left(cluster, leaving) || find_most_advanced(cluster, leaving);
}

static bool is_one_starting(const struct postgres *cluster, json_object *leaving)
{
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++)
        if (!json_has_string(leaving, node->name) && text_equals(node->state, "ready") &&
            !json_says(node->patroni, "state", "running"))
            return true;
    return false;
}

/* Without a quorum, etcd's own refusal is the better one. */
static int32_t check(const struct postgres *cluster, json_object *leaving)
{
    if (keeps_all_commits(cluster, leaving) || !plugin_etcd_has_quorum(cluster->etcd)) {
        int32_t code = postgres_check_source(cluster, leaving);
        return code ? code : plugin_etcd_release(cluster->etcd);
    }
    const char *hint = plugin_format(
        cluster->call, "start the nodes that are down (memories start %s), or restore a backup", cluster->deployment);
    bool may_pass = json_get_int(cluster->request, "elapsed_ms", 0) < START_MS && is_one_starting(cluster, leaving);
    return plugin_fail(cluster->call, may_pass ? MEMORIES_TRANSIENT : MEMORIES_CONFLICT, NULL, hint,
                       "none of the remaining nodes is known to have every commit that the primary confirmed");
}

/* A step towards a primary that stays. */
static int32_t move_primary(const struct postgres *cluster, json_object *leaving, const char **waiting)
{
    const struct node *successor = postgres_choose_successor(cluster, leaving);
    if (!cluster->primary)
        *waiting = "waiting for a primary";
    else if (!json_has_string(leaving, cluster->primary->name))
        *waiting = successor && !postgres_count_synchronous(cluster) ? "waiting for a synchronous standby" : NULL;
    else if (!successor)
        *waiting = "waiting for a standby that can take over as primary";
    else
        return postgres_hand_over(cluster, successor, waiting);
    return MEMORIES_OK;
}

/* Whether commits may depend on one of these nodes. One that runs and is silent may be the primary. */
static bool may_take_commits(const struct postgres *cluster, json_object *names)
{
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        bool is_spare =
            json_says(node->patroni, "role", "replica") && !json_get_bool(node->patroni, "sync_standby", false);
        if (json_has_string(names, node->name) && text_equals(node->state, "ready") && !is_spare)
            return true;
    }
    return false;
}

/* etcd's leader hands over to the first healthy member that stays. */
static int32_t move_etcd_leader(const struct postgres *cluster, json_object *leaving, const char **waiting)
{
    int32_t code = plugin_etcd_hand_over(cluster->etcd, leaving, waiting);
    if (code || !*waiting)
        return code;

    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        if (!json_has_string(leaving, node->name) && !plugin_etcd_problem(cluster->etcd, node->name)) {
            postgres_wait_on(cluster, node);
            break;
        }
    }
    return MEMORIES_OK;
}

/* The shared settings change first, so that the node starts with them. A cluster that has no primary or no standby to
 * begin with may need this very restart. */
static int32_t prepare_restart(const struct postgres *cluster, json_object *leaving)
{
    const char *waiting = NULL, *before = json_get_string(cluster->request, "waiting_for");
    int64_t waiting_ms = json_get_int(cluster->request, "waiting_ms", 0);
    bool has_begun = before && !text_equals(before, SEARCHING);
    if (!has_begun && (!cluster->primary || !postgres_choose_successor(cluster, NULL)))
        return postgres_answer(cluster, waiting_ms < SEARCH_MS && may_take_commits(cluster, leaving) ? SEARCHING : NULL,
                               NULL);
    if (waiting_ms > HAND_OVER_TIMEOUT_MS)
        return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, "see the log of the service patroni",
                           "the handover to a new primary timed out: %s", before);
    int32_t code = move_primary(cluster, leaving, &waiting);
    if (!code && !waiting && !postgres_count_synchronous(cluster))
        waiting = "waiting for a synchronous standby";
    if (!code && !waiting)
        code = postgres_share_settings(cluster, postgres_synchronous_standbys(cluster->settings), &waiting);
    if (!code && !waiting)
        code = move_etcd_leader(cluster, leaving, &waiting);
    return code ? code : postgres_answer(cluster, waiting, NULL);
}

int32_t postgres_release(struct memories_call *call, const char *request)
{
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code || (code = postgres_probe(&cluster)))
        return code;
    json_object *leaving = json_get_array(cluster.request, "leaving");
    if (json_get_bool(cluster.request, "check", false))
        return check(&cluster, leaving);
    if (json_get_bool(cluster.request, "resting", false))
        return prepare_restart(&cluster, leaving);
    const char *waiting = NULL;
    if ((code = (cluster.primary ? move_primary : await_primary)(&cluster, leaving, &waiting)))
        return code;
    return waiting ? postgres_answer(&cluster, waiting, NULL) : plugin_etcd_release(cluster.etcd);
}
