/* converge.c - waits until the cluster works as a whole, and helps it to */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/plugin.h"

/* The time from etcd's start until it listens. */
#define LISTENS_AFTER_MS 100
/* And until most members answer. */
#define ANSWERS_WITHIN_MS 5000

/* A member that keeps ending with restored data will go on doing so, and the former data wait to be put back. */
#define RESTORED_PATIENCE_MS 5000
/* Beside an etcd that works, a server that keeps ending waits for nothing. Requests may be waiting for it. */
#define SERVER_PATIENCE_MS 10000
/* A defragmentation does not begin while a member is not healthy, and waits for this no longer than for an election. */
#define DEFRAGMENT_PATIENCE_MS 15000
/* Beside a new cluster, a member that is silent for so long is taken for one with the former data. */
#define SPLIT_PATIENCE_MS 15000

/* Whether the members have just got their data out of a snapshot. The reason does not tell: it is "restore" too when
 * the former data are back. */
static bool has_new_data(const struct cluster *cluster)
{
    return json_get_bool(cluster->request, "restored", false);
}

/* Most clusters form within a second, so that the first looks follow each other fast. */
static int64_t poll_after_ms(const struct cluster *cluster)
{
    int64_t elapsed = json_get_int(cluster->request, "elapsed_ms", 0);
    return elapsed < 5000 ? 20 : elapsed < 15000 ? 100 : 500;
}

/* The core's time limit begins again with each new progress. So the minutes do not count in which a member or a server
 * may still be copying a large database. */
static int add_progress(const struct cluster *cluster, json_object *result)
{
    if (defragment_has_begun(cluster))
        return json_set(result, "progress", json_ref(json_get(cluster->request, "progress")));
    int64_t elapsed_ms = json_get_int(cluster->request, "elapsed_ms", 0), minutes = elapsed_ms / 60000;
    if (!minutes || elapsed_ms > cluster_transfer_ms(cluster))
        return 0;
    return json_set_int(json_set_new_object(result, "progress"), "transfer_minutes", minutes);
}

/* The core finds out whether a firewall keeps this machine from a member. */
static int add_awaited(const struct cluster *cluster, json_object *result)
{
    const struct member *member = cluster->members, *end = member + cluster->count;
    while (member < end && (member->answered || !text_equals(member->state, "ready")))
        member++;
    if (member == end || json_get_int(cluster->request, "elapsed_ms", 0) < ANSWERS_WITHIN_MS)
        return 0;
    json_object *awaited = json_set_new_object(result, "awaited");
    int port = consensus_client_port(json_get(cluster->request, "spec"));
    return json_set_string(awaited, "node", member->name) ||
           json_add(json_set_new_array(awaited, "ports"), json_object_new_int(port));
}

/* And whether one keeps the members from each other. */
static int add_peers(const struct cluster *cluster, json_object *result)
{
    json_object *spec = json_get(cluster->request, "spec"), *peers = json_set_new_object(result, "peers");
    return json_add(json_set_new_array(peers, "ports"), json_object_new_int(consensus_peer_port(spec))) ||
           json_add(json_set_new_array(peers, "signs_of_life"), json_object_new_int(consensus_client_port(spec)));
}

/* message: NULL when memory ran out. awaits_server: etcd works, and a server does not. */
static int32_t answer_waiting(const struct cluster *cluster, const char *message, int64_t after_ms, bool awaits_server)
{
    if (!message)
        return plugin_no_memory(cluster->call);
    AUTO_JSON json_object *result = json_object_new_object();
    int failed =
        json_fill(result, JSON_BOOL("done", false), JSON_TEXT("message", message), JSON_INT("poll_after_ms", after_ms));
    failed |= add_progress(cluster, result) | add_awaited(cluster, result);
    if (!awaits_server && !defragment_has_begun(cluster))
        failed |= add_peers(cluster, result);
    if (cluster_is_for(cluster, "defragment"))
        failed |= cluster_set_waiting_on(cluster, result);
    if (cluster_is_for(cluster, "restore"))
        failed |= json_set_int(result, "start_period_ms", RESTORED_PATIENCE_MS);
    else if (awaits_server && json_get(cluster->request, "load_balancer"))
        failed |= json_set_int(result, "start_period_ms", SERVER_PATIENCE_MS);
    return plugin_result(cluster->call, failed ? NULL : STEAL(result));
}

static int32_t wait_on(const struct cluster *cluster, const char *message, int64_t after_ms)
{
    return answer_waiting(cluster, message, after_ms, false);
}

/* The time until all members that are starting now listen; 0: they should listen already. A member that listens answers
 * only after a leader was elected. If the others were asked before they listened, they would have to be asked again
 * after that. */
static int64_t too_early(const struct cluster *cluster)
{
    int64_t elapsed_ms = json_get_int(cluster->request, "elapsed_ms", INT64_MAX);
    int64_t listening_ms = ETCD_START_GAP_MS * ((int64_t)cluster->count - 1) + LISTENS_AFTER_MS;
    if (!cluster_is_for(cluster, "deploy") || elapsed_ms >= listening_ms)
        return 0;
    return listening_ms - elapsed_ms;
}

static void warn_of_empty(const struct cluster *cluster)
{
    plugin_log(cluster->call, MEMORIES_LOG_WARNING,
               "%s is a new, empty cluster: any keys that the cluster contained before are lost; restore "
               "them from a backup with: memories restore %s FILE",
               cluster->deployment, cluster->deployment);
}

/* A cluster that memories has formed gets its first write. Any other without one has formed by itself. */
static int32_t look_for_loss(struct cluster *cluster)
{
    if (!cluster_is_empty(cluster))
        return MEMORIES_OK;
    bool is_new = json_get_bool(cluster->request, "never_worked", false) && !has_new_data(cluster);
    if (is_new || cluster_is_for(cluster, "deploy") || data_are_given_up(cluster))
        return FIRST_FAILURE(cluster_write_mark(cluster, NULL), cluster_note_compaction(cluster));
    warn_of_empty(cluster);
    return MEMORIES_OK;
}

static int32_t done(const struct cluster *cluster, const struct server_findings *servers)
{
    AUTO_JSON json_object *document = json_object_new_object();
    int failed = json_set_bool(document, "done", true);
    if (servers->has_server)
        failed |= json_set_bool(document, "has_server", true);
    if (servers->has_stand_in)
        failed |= json_set_bool(document, "degraded", true) ||
                  json_set_string(document, "degraded_reason",
                                  "a node runs only a placeholder program instead of the Memories Server");
    json_object *result = json_set_new_object(document, "result");
    failed |= json_set_string(result, "leader_node", cluster->leader->name);
    json_object *followers = json_set_new_array(result, "follower_nodes");
    array_each(cluster->members, cluster->count, member)
        if (member != cluster->leader)
            failed |= json_add_string(followers, member->name);
    json_object *endpoints = json_set_new_array(result, "endpoints");
    array_each(cluster->members, cluster->count, member)
        failed |= json_add_string(endpoints, member->url);
    return plugin_result(cluster->call, failed ? NULL : STEAL(document));
}

/* ---- Alarms ---- */

/* No waiting ends this alarm. One that has come with a snapshot is void: all members have the same data now. */
static int32_t settle_corruption(struct cluster *cluster)
{
    bool is_disarmed;
    if (!has_new_data(cluster))
        return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, NULL, "%s has %s", cluster->deployment,
                           alarm_text(cluster, ALARM_CORRUPT));
    int32_t code = cluster->spokesman ? alarm_disarm(cluster, ALARM_CORRUPT, &is_disarmed) : MEMORIES_OK;
    if (!code && cluster->is_denied)
        return cluster_fail_denied(cluster);
    return code ? code
                : wait_on(cluster, "clearing etcd's alarm CORRUPT, which is left over from the previous cluster",
                          poll_after_ms(cluster));
}

/* ---- The end ---- */

/* A full cluster is no failure of the command: it runs, and only a running one can be given room. It gets room at
 * once where nothing is lost by that: the old revisions of restored data can't be read anyway, and a new member that
 * has replayed the log is as large as the others were before their last defragmentation. */
static int32_t finish(struct cluster *cluster, const struct server_findings *servers)
{
    struct memories_call *call = cluster->call;
    struct defragmentation state = { 0 };
    bool takes_writes = false;
    bool makes_room = defragment_has_begun(cluster) || (has_new_data(cluster) && space_shortage(cluster)) ||
                      (!space_has_room(cluster) && space_is_mostly_free(cluster));
    int32_t code = cluster_ask_role(cluster);
    if (!code && makes_room && !cluster->is_denied)
        code = defragment_step(cluster, has_new_data(cluster), &state);
    if (!code && state.message && !state.problem)
        return wait_on(cluster, state.message, state.pause_ms);
    if (!code)
        code = FIRST_FAILURE(space_settle_alarm(cluster, &takes_writes), look_for_loss(cluster));
    if (!code && has_new_data(cluster) && purge_covers_backups(cluster) && !cluster->is_denied)
        code = defragment_drop_restored_revisions(cluster);
    if (code)
        return code;
    if (state.problem)
        plugin_log(call, MEMORIES_LOG_WARNING, "%s can't be defragmented: %s", cluster->deployment, state.problem);
    const char *shortage = space_shortage(cluster);
    if (shortage || !takes_writes)
        plugin_log(call, MEMORIES_LOG_WARNING, "%s is full: %s; %s", cluster->deployment,
                   shortage ? shortage : "etcd has raised the alarm NOSPACE", space_growth_hint(cluster));
    if (cluster->is_denied)
        plugin_log(call, MEMORIES_LOG_WARNING, "%s", cluster_denial_warning(cluster));
    return cluster->out_of_memory ? plugin_no_memory(call) : done(cluster, servers);
}

/* ---- Lost data ---- */

static int32_t await_outvoted(struct cluster *cluster, const struct member *member)
{
    if (member->answered || json_get_int(cluster->request, "waiting_ms", 0) >= SPLIT_PATIENCE_MS)
        return data_fail_lost(cluster);
    cluster_wait_on(cluster, member);
    return wait_on(
        cluster,
        plugin_format(cluster->call, "the other members have formed a new cluster; waiting for %s", member->name),
        poll_after_ms(cluster));
}

/* The cluster is left as it is. The core tells of the loss, if it is still one. */
static int32_t finish_without_data(struct cluster *cluster)
{
    if (cluster_is_empty(cluster))
        warn_of_empty(cluster);
    return done(cluster, &(struct server_findings){ 0 });
}

/* ---- memories defragment ---- */

static int32_t await_turn(struct cluster *cluster)
{
    const struct member *sick = cluster_find_sick(cluster);
    const char *why =
        sick ? cluster_format(cluster, "%s: %s", sick->name, sick->problem) : "the members do not agree on a leader";
    cluster_wait_on(cluster, sick);
    if (defragment_has_begun(cluster) || json_get_int(cluster->request, "elapsed_ms", 0) < DEFRAGMENT_PATIENCE_MS)
        return wait_on(cluster, plugin_format(cluster->call, "waiting until all members are healthy; %s", why),
                       poll_after_ms(cluster));
    const char *hint =
        cluster_has_lost_majority(cluster)
            ? cluster_way_out(cluster)
            : plugin_format(cluster->call, "repair all members first: memories heal %s", cluster->deployment);
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, hint,
                       "the members of %s are defragmented one at a time, which requires all members to be healthy; %s",
                       cluster->deployment, why);
}

static int32_t defragment(struct cluster *cluster)
{
    struct memories_call *call = cluster->call;
    struct defragmentation state = { 0 };
    bool takes_writes, may_compact = !json_get_bool(cluster->request, "keep_revisions", false);
    if (data_are_lost(cluster))
        return data_fail_lost(cluster);
    if (cluster_find_sick(cluster) || !cluster->agreed)
        return await_turn(cluster);
    int32_t code = FIRST_FAILURE(cluster_require_root(cluster), defragment_step(cluster, may_compact, &state));
    if (code)
        return code;
    if (state.problem)
        return plugin_fail(
            call, MEMORIES_FAILED, NULL,
            plugin_format(call,
                          "a member needs free disk space for a copy of its database; check the logs with: "
                          "memories logs %s",
                          cluster->deployment),
            "%s can't be defragmented: %s", cluster->deployment, state.problem);
    if (state.message)
        return wait_on(cluster, state.message, state.pause_ms);
    code = space_settle_alarm(cluster, &takes_writes);
    if (code)
        return code;
    const char *shortage = space_shortage(cluster);
    if (shortage)
        return plugin_fail(call, MEMORIES_QUOTA, NULL, space_growth_hint(cluster),
                           "%s its old revisions, %s is full: %s", may_compact ? "even without" : "with",
                           cluster->deployment, shortage);
    if (!takes_writes)
        return wait_on(cluster, "clearing the alarm NOSPACE", poll_after_ms(cluster));
    return plugin_result(call, json_build(JSON_BOOL("done", true), JSON_REF("result", state.progress)));
}

int32_t consensus_converge(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster;
    const char *waiting = NULL;
    int32_t code = consensus_read(&cluster, call, request);
    if (!code && json_get_bool(cluster.request, "check", false))
        return change_check(&cluster);
    int64_t too_early_ms = code ? 0 : too_early(&cluster);
    if (too_early_ms)
        return wait_on(&cluster, "waiting for the members to start", too_early_ms);
    if (!code)
        code = consensus_ask(&cluster);
    if (code)
        return code;
    if (data_find_outvoted(&cluster))
        return await_outvoted(&cluster, data_find_outvoted(&cluster));
    if (alarm_find(&cluster, ALARM_CORRUPT, NULL))
        return settle_corruption(&cluster);
    if (cluster_is_for(&cluster, "defragment"))
        return defragment(&cluster);
    code = cluster_gather(&cluster, !data_are_lost(&cluster), &waiting);
    struct server_findings servers = { 0 };
    bool asks_servers = !code && !waiting && !data_are_lost(&cluster); /* a server does not serve without its notes */
    if (asks_servers)
        code = servers_await(&cluster, &servers, &waiting);
    if (code || cluster.out_of_memory)
        return code ? code : plugin_no_memory(call);
    if (waiting)
        return answer_waiting(&cluster, waiting, poll_after_ms(&cluster), asks_servers);
    return data_are_lost(&cluster) ? finish_without_data(&cluster) : finish(&cluster, &servers);
}
