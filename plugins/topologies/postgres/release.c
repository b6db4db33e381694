/* release.c - has the primary hand over before its node restarts or leaves */
#include "damage.h"

/* A restart goes on after a hand-over that has taken so long. */
#define HAND_OVER_TIMEOUT_MS 120000

/* Only the primary and synchronous standbys are known to have every commit. A primary that leaves can pass them on. */
static bool keeps_all_commits(const struct postgres *cluster, json_object *leaving)
{
    if (cluster->primary)
        return !json_has_string(leaving, cluster->primary->name) || postgres_choose_successor(cluster, leaving);
    for (size_t i = 0; i < cluster->count; i++)
        if (!json_has_string(leaving, cluster->nodes[i].name) &&
            json_get_bool(cluster->nodes[i].patroni, "sync_standby", false))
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
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, hint,
                       "none of the nodes that would stay is known to have every commit");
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
        *waiting = "waiting for a standby that can take over";
    else
        return postgres_hand_over(cluster, successor, waiting);
    return MEMORIES_OK;
}

/* The shared settings change first, so that the node starts with them. A cluster that has no primary to begin with may
 * need this very restart. */
static int32_t prepare_restart(const struct postgres *cluster, json_object *leaving)
{
    const char *waiting = NULL, *before = json_get_string(cluster->request, "waiting_for");
    if (!before && !postgres_count_synchronous(cluster))
        return postgres_answer(cluster, NULL, NULL);
    if (before && json_get_int(cluster->request, "waiting_ms", 0) > HAND_OVER_TIMEOUT_MS)
        return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, "see the log of patroni",
                           "the hand-over has not ended: %s", before);
    int32_t code = move_primary(cluster, leaving, &waiting);
    if (!code && !waiting && !postgres_count_synchronous(cluster))
        waiting = "waiting for a synchronous standby";
    if (!code && !waiting)
        code = postgres_share_settings(cluster, postgres_synchronous_standbys(cluster->settings), &waiting);
    if (!code && !waiting)
        code = plugin_etcd_hand_over(cluster->etcd, leaving, &waiting);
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
    if ((code = move_primary(&cluster, leaving, &waiting)))
        return code;
    return waiting ? postgres_answer(&cluster, waiting, NULL) : plugin_etcd_release(cluster.etcd);
}
