/*
 * release.c - removes members from the cluster before their nodes are deleted
 *
 * A node that is replaced leaves like any other. Its successor may get another address, so it joins like a new node,
 * when it exists (join.c).
 */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define POLL_MS 200

struct release {
    struct cluster *cluster;
    json_object *leaving;  /* names, borrowed from the request */
    json_object *released; /* names */
    const char *waiting;
};

/* For some seconds after the leader has ended, no member is healthy. Then those that answer count: they will elect
 * another leader, and the release waits for it. */
static bool can_decide(const struct cluster *cluster, const struct member *member)
{
    return member->healthy || (!cluster->leader && member->answered);
}

static size_t deciding(const struct release *release, bool only_staying)
{
    const struct cluster *cluster = release->cluster;
    size_t count = 0;
    array_each(cluster->members, cluster->count, member)
        count += can_decide(cluster, member) && !(only_staying && json_has_string(release->leaving, member->name));
    return count;
}

static size_t staying(const struct release *release)
{
    size_t count = 0;
    for (size_t i = 0; i < release->cluster->count; i++)
        count += !json_has_string(release->leaving, release->cluster->members[i].name);
    return count;
}

/* "; node2: Connection refused": why the first of the staying members can't decide; "" when no reason is known. It may
 * be that only this machine can't reach it. */
static const char *first_problem(const struct release *release)
{
    const struct cluster *cluster = release->cluster;
    array_each(cluster->members, cluster->count, member)
        if (!can_decide(cluster, member) && !json_has_string(release->leaving, member->name) && member->problem)
            return plugin_format(cluster->call, "; %s: %s", member->name, member->problem);
    return "";
}

/* A member is removed by a majority of the present members, the leaving one included. */
static int32_t check(struct release *release)
{
    struct cluster *cluster = release->cluster;
    size_t stay = staying(release), needed = cluster->count / 2 + 1;
    if (json_get_string(cluster->request, "force_new_cluster"))
        return plugin_fail(cluster->call, MEMORIES_UNSUPPORTED, NULL, cluster_way_out(cluster),
                           "a cluster that has lost its majority can't be formed again, because its members can't "
                           "determine which of them has the latest writes");
    if (cluster_has_lost_majority(cluster))
        return plugin_fail(cluster->call, MEMORIES_UNSUPPORTED, NULL, cluster_way_out(cluster),
                           "%s has permanently lost its majority (quorum), and no member can be replaced without a "
                           "majority",
                           cluster->deployment);
    if (!stay)
        return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, "keep one member, or delete the deployment",
                           "no cluster member would remain, and the data would be lost");
    size_t present = deciding(release, false), present_staying = deciding(release, true);
    if (present >= needed && present_staying > stay / 2)
        return cluster_require_root(cluster);
    const char *hint = "first start the stopped members (memories start) and restart the unresponsive members "
                       "(memories heal), or remove fewer members at once";
    if (present < needed)
        hint = plugin_format(cluster->call,
                             "first start the stopped members (memories start) and restart the unresponsive members "
                             "(memories heal); if they are permanently lost, %s",
                             cluster_way_out(cluster));
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, hint,
                       "the cluster has %zu members, of which %zu are healthy; only %zu of the %zu members that "
                       "would remain are healthy, which is not a majority%s",
                       cluster->count, present, present_staying, stay, first_problem(release));
}

/* ---- The cluster's list of members ---- */

static void wait_on(struct release *release, const char *name, const struct memories_http_response *response)
{
    struct memories_call *call = release->cluster->call;
    release->waiting =
        cluster_keep(release->cluster, plugin_format(call, "%s leaves: %s", name, http_problem(call, response)));
}

static int32_t remove_member(struct release *release, const struct member *member, json_object *list)
{
    struct cluster *cluster = release->cluster;
    json_object *entry = cluster_find_listed(list, member);
    if (!entry)
        return json_add_string(release->released, member->name) ? plugin_no_memory(cluster->call) : MEMORIES_OK;
    const struct memories_http_response *response;
    const char *body = plugin_format(cluster->call, "{\"ID\":\"%s\"}", json_get_string(entry, "ID"));
    int32_t code = cluster_reconfigure(cluster, member, "/v3/cluster/member/remove", body, &response);
    if (!code && response->status != 200 && response->status != 404)
        wait_on(release, member->name, response);
    else if (!code)
        release->waiting = cluster_format(cluster, "%s has left the cluster", member->name);
    return code;
}

/* Removes one member, because each removal changes the majority. A leader is removed after it has handed over, so that
 * no election is needed. */
static int32_t take_step(struct release *release)
{
    struct cluster *cluster = release->cluster;
    const struct memories_http_response *response;
    int32_t code = cluster_post(cluster, cluster->spokesman, "/v3/cluster/member/list", "{}", &response);
    if (code)
        return code;
    AUTO_JSON json_object *answer = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    json_object *list = json_get_array(answer, "members");
    if (!list) {
        cluster_wait_on(cluster, cluster->spokesman);
        wait_on(release, cluster->spokesman->name, response);
        return MEMORIES_OK;
    }
    array_each_while(cluster->members, cluster->count, member, !code && !release->waiting)
        if (json_has_string(release->leaving, member->name))
            code = remove_member(release, member, list);
    return code;
}

/* ---- The leader ---- */

int32_t cluster_move_leader(struct cluster *cluster, const struct member *successor,
                            const struct memories_http_response **response)
{
    return cluster_post(cluster, cluster->leader, "/v3/maintenance/transfer-leadership",
                        plugin_format(cluster->call, "{\"targetID\":\"%" PRIu64 "\"}", successor->id), response);
}

static bool is_led_by(const struct cluster *cluster, json_object *nodes)
{
    return cluster->leader && json_has_string(nodes, cluster->leader->name);
}

int32_t cluster_hand_over(struct cluster *cluster, json_object *nodes, const char **waiting)
{
    *waiting = NULL;
    array_each_while(cluster->members, cluster->count, member, is_led_by(cluster, nodes)) {
        if (!member->healthy || member->learner || json_has_string(nodes, member->name))
            continue;
        const struct memories_http_response *response;
        cluster_wait_on(cluster, member);
        *waiting = cluster_format(cluster, "%s is transferring leadership to %s", cluster->leader->name, member->name);
        return cluster_move_leader(cluster, member, &response);
    }
    return MEMORIES_OK;
}

static int32_t hand_over(struct release *release)
{
    int32_t code = cluster_hand_over(release->cluster, release->leaving, &release->waiting);
    return code || release->waiting ? code : check(release);
}

/* ---- The slot ---- */

static int32_t answer(struct release *release)
{
    AUTO_JSON json_object *document = json_object_new_object();
    bool done = json_count(release->released) == json_count(release->leaving);
    int failed = release->cluster->out_of_memory ? MEMORIES_NO_MEMORY : 0;
    failed |= json_fill(document, JSON_BOOL("done", done), JSON_REF("released", release->released),
                        JSON_TEXT("message", done ? NULL : release->waiting), JSON_INT("poll_after_ms", POLL_MS));
    if (!done)
        failed |= cluster_set_waiting_on(release->cluster, document);
    return plugin_result(release->cluster->call, failed ? NULL : STEAL(document));
}

int32_t cluster_answer_release(struct cluster *cluster)
{
    AUTO_JSON json_object *released = json_object_new_array();
    struct release release = { cluster, json_get_array(cluster->request, "leaving"), released, NULL };
    int32_t code = MEMORIES_OK;
    if (!released)
        return plugin_no_memory(cluster->call);
    if (json_get_bool(cluster->request, "check", false))
        code = check(&release);
    else if (!cluster->spokesman)
        release.waiting = "waiting for a leader";
    else if (is_led_by(cluster, release.leaving))
        code = hand_over(&release);
    else
        code = take_step(&release);
    if (!code && cluster->is_denied)
        code = cluster_fail_denied(cluster);
    return code ? code : answer(&release);
}
