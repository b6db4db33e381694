/* leader.c - the action move-leader, which hands the leadership to another member */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define POLL_MS 200
/* Enough for several elections. */
#define TIMEOUT_MS 30000

/* The member of this name; without one, the healthy follower with the longest log. NULL: there is none. */
static const struct member *find_successor(const struct cluster *cluster, const char *name)
{
    const struct member *best = NULL;
    array_each(cluster->members, cluster->count, member) {
        bool fits =
            name ? text_equals(member->name, name) : member != cluster->leader && member->healthy && !member->learner;
        if (fits && (!best || member->index > best->index))
            best = member;
    }
    return best;
}

static int32_t refuse(const struct cluster *cluster, int32_t code, const char *reason)
{
    const char *hint = plugin_format(cluster->call, "check the members with: memories status %s", cluster->deployment);
    return reason ? plugin_fail(cluster->call, code, NULL, hint, "the leader can't be moved: %s", reason)
                  : plugin_no_memory(cluster->call);
}

/* chosen: the successor, which the next step has to keep; or NULL. */
static int32_t answer_waiting(const struct cluster *cluster, const char *message, const char *chosen)
{
    if (json_get_int(cluster->request, "elapsed_ms", 0) > TIMEOUT_MS)
        return refuse(cluster, MEMORIES_FAILED, message);
    AUTO_JSON json_object *answer =
        json_build(JSON_BOOL("done", false), JSON_TEXT("message", message), JSON_INT("poll_after_ms", POLL_MS));
    bool failed = chosen && json_fill(answer, JSON_OBJECT("progress", JSON_TEXT("to", chosen)));
    failed |= cluster_set_waiting_on(cluster, answer) != 0;
    return plugin_result(cluster->call, failed ? NULL : STEAL(answer));
}

static int32_t move_to(struct cluster *cluster, const struct member *successor)
{
    struct memories_call *call = cluster->call;
    const struct memories_http_response *response;
    int32_t code = cluster_move_leader(cluster, successor, &response);
    if (code || cluster->is_denied)
        return code ? code : cluster_fail_denied(cluster);
    const char *message =
        response->status == 200
            ? plugin_format(call, "%s is transferring leadership to %s", cluster->leader->name, successor->name)
            : plugin_format(call, "%s: %s", cluster->leader->name, http_problem(call, response));

    cluster_wait_on(cluster, cluster->leader);
    if (response->status == 200)
        cluster_wait_on(cluster, successor);
    return answer_waiting(cluster, message, successor->name);
}

int32_t leader_move(struct cluster *cluster)
{
    struct memories_call *call = cluster->call;
    const char *chosen = json_get_string(json_get(cluster->request, "progress"), "to");
    const char *name = chosen ? chosen : json_get_string(json_get(cluster->request, "arguments"), "to");
    const struct member *successor = find_successor(cluster, name);
    if (name && !successor)
        return refuse(cluster, MEMORIES_INVALID, plugin_format(call, "\"%s\" is not a member", name));
    if (cluster_has_majority_down(cluster))
        return refuse(cluster, MEMORIES_CONFLICT, "a majority of the members is not running");
    if (!cluster->leader || !cluster->agreed)
        return answer_waiting(cluster, "the members have not agreed on a leader", NULL);
    if (successor == cluster->leader)
        return plugin_result(
            cluster->call,
            json_build(JSON_BOOL("done", true), JSON_OBJECT("result", JSON_TEXT("leader_node", successor->name))));
    if (!successor)
        return refuse(cluster, MEMORIES_CONFLICT, "no other voting member is healthy");
    if (successor->healthy && !successor->learner)
        return move_to(cluster, successor);
    const char *reason = plugin_format(call, "%s is %s", name, successor->learner ? "a learner" : "not healthy");
    cluster_wait_on(cluster, successor);
    return successor->answered ? answer_waiting(cluster, reason, NULL) : refuse(cluster, MEMORIES_CONFLICT, reason);
}
