/*
 * change.c - judges an update of a cluster that exists, before anything is recorded
 *
 * The request has the spec with which the cluster has last worked ("proven"), and the one that it is to get ("wanted").
 */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/plugin.h"

struct change {
    struct cluster *cluster;
    json_object *before; /* specs */
    json_object *after;
};

static size_t count_nodes(json_object *spec)
{
    return json_count(json_get_array(spec, "nodes"));
}

/* The members have each other's addresses in their data, and find each other by these alone. */
static int32_t check_peer_port(const struct change *change)
{
    struct memories_call *call = change->cluster->call;
    int before = consensus_peer_port(change->before), after = consensus_peer_port(change->after);
    if (before == after)
        return MEMORIES_OK;
    const char *hint = plugin_format(call,
                                     "keep the current port, or move to a new cluster: memories backup %s FILE; "
                                     "memories deploy --from FILE --name NEW --set consensus.peer_port=%d",
                                     change->cluster->deployment, after);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, "config.consensus.peer_port", hint,
                       "the peer port can't change from %d to %d: it is part of the address by which the members "
                       "identify each other",
                       before, after);
}

/* The firewall has one port for all members, and so have clients. */
static int32_t check_client_port(const struct change *change)
{
    struct memories_call *call = change->cluster->call;
    const char *id = change->cluster->deployment;
    int before = consensus_client_port(change->before), after = consensus_client_port(change->after);
    bool is_alone = count_nodes(change->before) == 1 && count_nodes(change->after) == 1;
    if (before == after || is_alone || cluster_is_stopped(change->cluster))
        return MEMORIES_OK;
    return plugin_fail(
        call, MEMORIES_CONFLICT, "config.consensus.client_port",
        plugin_format(call,
                      "change the port on all members at once: memories stop %s; then repeat this update; then "
                      "memories start %s",
                      id, id),
        "the client port can't change from %d to %d while the members run: the members restart one "
        "at a time, but the old port would close for all members at once",
        before, after);
}

static int32_t check_staying(const struct change *change)
{
    json_each(json_get_array(change->after, "nodes"), node)
        if (cluster_find_member(change->cluster, json_get_string(node, "name")))
            return MEMORIES_OK;
    return plugin_fail(change->cluster->call, MEMORIES_CONFLICT, "config.node_specs",
                       "keep one of the current cluster members in this update, and remove it in the next update",
                       "the update would remove all current members of the etcd cluster, and the data would be lost");
}

static int32_t check_quota(const struct change *change)
{
    struct cluster *cluster = change->cluster;
    cluster->quota_bytes = space_quota_bytes(change->after);
    bool is_lowered = cluster->quota_bytes < space_quota_bytes(change->before);
    if (!is_lowered && !space_has_notes(cluster))
        return MEMORIES_OK;
    int32_t code = consensus_ask(cluster);
    const char *shortage = !code && is_lowered ? space_shortage(cluster) : NULL;
    if (!shortage)
        return code;
    const char *hint = plugin_format(
        cluster->call, "choose a larger quota, or free some space first: memories defragment %s", cluster->deployment);
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, "config.consensus.quota_mib", hint,
                       "with a quota of %" PRIu64 " MiB, the cluster would refuse all writes: %s",
                       cluster->quota_bytes >> 20, shortage);
}

/* After check_quota, and so for the quota that is wanted. */
static int32_t answer(struct cluster *cluster)
{
    const char *room = NULL;
    int32_t code = space_has_notes(cluster) ? servers_describe_room(cluster, &room) : MEMORIES_OK;
    if (code)
        return code;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = room ? json_set_string(json_add_new_object(json_set_new_array(result, "notes")), "text", room) : 0;
    return plugin_result(cluster->call, failed ? NULL : STEAL(result));
}

int32_t change_check(struct cluster *cluster)
{
    const struct change change = { cluster, json_get_object(cluster->request, "proven"),
                                   json_get_object(cluster->request, "wanted") };
    if (!change.before)
        return answer(cluster);
    return FIRST_FAILURE(check_peer_port(&change), check_client_port(&change), check_staying(&change),
                         check_quota(&change), answer(cluster));
}
