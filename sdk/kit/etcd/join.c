/*
 * join.c - adds nodes to a running cluster
 *
 * A node is added as a learner. A learner has no vote, so that the others keep their majority if it does not start.
 * When it has the leader's data it gets a vote, and the next node is added: etcd allows one learner at a time.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* A member that has served before comes back within seconds. When it has not done so after this time, and nothing new
 * was seen of the cluster for NOTHING_NEW_MS, somebody has to look after it. */
#define PATIENCE_MS 120000
/* When the deployment was stopped, the machines have to boot first. The machine of a new member also installs etcd. */
#define LATE_PATIENCE_MS 300000
#define NOTHING_NEW_MS 8000
#define TRANSFER_BYTES_PER_MS 5000
#define TRANSFER_MAX_MS (4 * 3600 * 1000)

uint32_t cluster_transfer_ms(const struct cluster *cluster)
{
    uint64_t bytes = 0;
    array_each(cluster->members, cluster->count, member)
        if (member->db_size_bytes > bytes)
            bytes = member->db_size_bytes;
    uint64_t ms = bytes / TRANSFER_BYTES_PER_MS / 1000 * 1000;
    return ms < TRANSFER_MAX_MS ? (uint32_t)ms : TRANSFER_MAX_MS;
}

static const char *said(struct cluster *cluster, const char *name, const char *doing,
                        const struct memories_http_response *response)
{
    const char *problem = response->status == 200 ? NULL : http_problem(cluster->call, response);
    return cluster_format(cluster, "%s %s%s%s", name, doing, problem ? ": " : "", problem ? problem : "");
}

/* etcd answers 412 as long as the learner lacks data. */
static int32_t promote(struct cluster *cluster, const struct member *member, json_object *entry, const char **waiting)
{
    const struct memories_http_response *response;
    const char *body = plugin_format(cluster->call, "{\"ID\":\"%s\"}", json_get_string(entry, "ID"));
    int32_t code = cluster_post(cluster, cluster->spokesman, "/v3/cluster/member/promote", body, &response);
    if (!code)
        *waiting = said(cluster, member->name, "is being promoted to a voting member", response);
    return code;
}

/* etcd's error "unhealthy cluster" does not name the member that is not healthy. */
static int32_t announce(struct cluster *cluster, const struct member *member, json_object *list, const char **waiting)
{
    const struct memories_http_response *response;
    const struct member *fallen = cluster_find_fallen(cluster, list);
    int32_t code = cluster_add_learner(cluster, member, &response);
    if (code)
        return code;
    *waiting = said(cluster, member->name, "joins", response);
    if (response->status != 200 && fallen)
        *waiting = cluster_format(cluster, "%s; %s: %s", *waiting, fallen->name, fallen->problem);
    return MEMORIES_OK;
}

/* A learner that has never started has no data. One that no node will start keeps all others from joining. */
static int32_t withdraw(struct cluster *cluster, json_object *entry, const char **waiting)
{
    const struct memories_http_response *response;
    const char *body = plugin_format(cluster->call, "{\"ID\":\"%s\"}", json_get_string(entry, "ID"));
    int32_t code = cluster_reconfigure(cluster, NULL, "/v3/cluster/member/remove", body, &response);
    if (!code)
        *waiting = said(cluster, "a learner without a node", "leaves", response);
    return code;
}

static int32_t join(struct cluster *cluster, const struct cluster_check *check, const char **waiting)
{
    const struct member *missing = NULL;
    if (check->unclaimed)
        return withdraw(cluster, check->unclaimed, waiting);
    array_each_while(cluster->members, cluster->count, member, check->list) {
        json_object *entry = cluster_find_listed(check->list, member);
        if (!entry && !missing && member->peer_url)
            missing = member;
        if (json_get_bool(entry, "isLearner", false))
            return promote(cluster, member, entry, waiting);
    }
    return missing ? announce(cluster, missing, check->list, waiting) : MEMORIES_OK;
}

static int32_t fail_on_difference(const struct cluster *cluster, const char *difference)
{
    return plugin_fail(cluster->call, MEMORIES_UNSUPPORTED, "config.node_specs",
                       "use etcdctl to remove the member that is not in the configuration, or deploy a second "
                       "cluster",
                       "the members of the running cluster differ from the configuration: %s", difference);
}

/* The member that was waited for too long; NULL: none. */
static const struct member *find_hopeless(const struct cluster *cluster, json_object *list, const char **what)
{
    /* A member reads its whole database when it starts, and may have to get the leader's first. */
    int64_t elapsed_ms = json_get_int(cluster->request, "elapsed_ms", 0) - cluster_transfer_ms(cluster);
    if (json_get_int(cluster->request, "waiting_ms", 0) < NOTHING_NEW_MS)
        return NULL;
    /* Founders may install packages for minutes. One that comes up between the probe and the list seems fallen. */
    if (json_get_bool(cluster->request, "never_worked", false))
        return NULL;
    bool boots = cluster_is_for(cluster, "start") || json_get_bool(cluster->request, "booting", false);
    *what = "come back";
    const struct member *member =
        elapsed_ms >= (boots ? LATE_PATIENCE_MS : PATIENCE_MS) ? cluster_find_fallen(cluster, list) : NULL;
    /* A new node that has just come up seems fallen too; it has the time of those that join. */
    if (member && json_get_bool(cluster_find_listed(list, member), "isLearner", false))
        member = NULL;
    if (member || elapsed_ms < LATE_PATIENCE_MS)
        return member;
    *what = "join";
    return cluster_find_late(cluster, list);
}

static int32_t fail_on_hopeless(const struct cluster *cluster, const struct member *member, const char *what)
{
    const char *id = cluster->deployment;
    return plugin_fail(cluster->call, MEMORIES_FAILED, NULL,
                       plugin_format(cluster->call,
                                     "find the cause with: memories logs %s --node %s; if the member does not "
                                     "recover, replace it with: memories heal %s --node %s",
                                     id, member->name, id, member->name),
                       "%s, a member of %s, does not %s: %s", member->name, id, what, member->problem);
}

int32_t cluster_gather(struct cluster *cluster, bool may_join, const char **waiting)
{
    struct cluster_check check = { 0 };
    const char *what = NULL;
    *waiting = NULL;
    int32_t code = cluster->spokesman ? cluster_check(cluster, &check) : MEMORIES_OK;
    if (!code && !check.difference && may_join)
        code = join(cluster, &check, waiting);
    const struct member *hopeless = code ? NULL : find_hopeless(cluster, check.list, &what);
    const struct member *sick = cluster_find_sick(cluster);
    json_object_put(check.answer);
    if (code)
        return code;
    if (check.difference)
        return fail_on_difference(cluster, check.difference);
    if (hopeless)
        return fail_on_hopeless(cluster, hopeless, what);
    if (*waiting)
        return cluster->is_denied ? cluster_fail_denied(cluster) : MEMORIES_OK;
    if (sick)
        *waiting = cluster_format(cluster, "%zu of %zu members are healthy; waiting for %s: %s", cluster->healthy,
                                  cluster->count, sick->name, sick->problem);
    else if (!cluster->agreed)
        *waiting = "waiting for the members to agree on a leader";
    else if (!check.writable)
        *waiting = cluster_format(cluster, "waiting for the cluster to accept its first write: %s", check.problem);
    return MEMORIES_OK;
}

int32_t cluster_tell_listed(struct cluster *cluster)
{
    const struct memories_http_response *response = NULL;
    int32_t code = cluster_require_root(cluster);
    if (!code && cluster->spokesman)
        code = cluster_post(cluster, cluster->spokesman, "/v3/cluster/member/list", "{}", &response);
    if (code)
        return code;
    AUTO_JSON json_object *document = json_object_new_object();
    AUTO_JSON json_object *answer = response && response->status == 200 ? json_tokener_parse(response->body) : NULL;
    json_object *list = json_get_array(answer, "members");
    json_object *names = list ? json_set_new_array(document, "listed") : NULL;
    array_each_while(cluster->members, cluster->count, member, list)
        if (cluster_find_listed(list, member) && json_add_string(names, member->name))
            return plugin_no_memory(cluster->call);
    return plugin_result(cluster->call, STEAL(document));
}
