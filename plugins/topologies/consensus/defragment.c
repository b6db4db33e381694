/*
 * defragment.c - gives the free pages of the members' databases back, one member in each call of `converge`
 *
 * A member answers nothing while it rewrites its database, so the leader comes last. Before 3.4.38 and 3.5.23, a member
 * that gets the leader's snapshot at that time may damage its data. Only a member that lags gets one, so each turn
 * begins when all members have just served a read of the latest revision.
 *
 * What is done is in `progress` of the answer, which comes back with the next request:
 *
 *     {"compacted_revision": 1960, "members": [{"name": "node2", "before_bytes": 2147483648, "after_bytes": 1069056}]}
 */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* For the compaction or defragmentation of one member, beside the time that its size takes. */
#define WORK_MS 600000
/* A server whose member pauses watches again from where it was two checks ago (server/log/etcd_follow.c). If that is
 * compacted, it loads all notes. Where this would take longer, the servers get the time to pass the compaction. */
#define SERVERS_PASS_MS 5000
/* The copy of a database may have more pages, and the log grows meanwhile. */
#define COPY_MARGIN_PERCENT 10

static int32_t work(struct cluster *cluster, const struct member *member, const char *path, const char *body,
                    const struct memories_http_response **response)
{
    const struct question question = {
        .member = member, .path = path, .body = body, .timeout_ms = WORK_MS + cluster_transfer_ms(cluster)
    };
    return body ? cluster_send(cluster, &question, 1, response) : plugin_no_memory(cluster->call);
}

static const char *problem_of(struct cluster *cluster, const struct member *member,
                              const struct memories_http_response *response)
{
    return cluster_format(cluster, "%s: %s", member->name,
                          cluster_keep(cluster, http_problem(cluster->call, response)));
}

/* ---- Old revisions ---- */

/* The member answers when it has removed the revisions from its own database, also if another one was asked before. */
static int32_t compact_at(struct cluster *cluster, const struct member *member, int64_t revision,
                          const struct memories_http_response **response)
{
    return work(cluster, member, "/v3/kv/compaction",
                plugin_format(cluster->call, "{\"revision\":\"%" PRId64 "\",\"physical\":true}", revision), response);
}

static bool was_compacted(const struct memories_http_response *response)
{
    return response->status != 200 && response->body && strstr(response->body, "has been compacted");
}

/* The latest revision of a restored cluster counts as compacted, although its database has all the old ones
 * (revision.c). etcd compacts only up to a later revision, so one is written. */
static int32_t compact(struct cluster *cluster, int64_t wanted, struct defragmentation *state)
{
    const struct memories_http_response *response;
    int64_t revision = wanted ? wanted : member_revision(cluster->leader);
    plugin_log(cluster->call, MEMORIES_LOG_INFO, "removing old revisions");
    int32_t code = compact_at(cluster, cluster->leader, revision, &response);
    if (!code && revision == member_revision(cluster->leader) && was_compacted(response))
        code = FIRST_FAILURE(cluster_write_mark(cluster, &revision),
                             compact_at(cluster, cluster->leader, revision, &response));
    if (code)
        return code;
    if (response->status != 200 && !was_compacted(response))
        state->problem = problem_of(cluster, cluster->leader, response);
    state->message = "the old revisions have been removed from etcd";
    if (space_has_notes(cluster) && cluster_transfer_ms(cluster) > SERVERS_PASS_MS)
        state->pause_ms = SERVERS_PASS_MS;
    return json_set_int(state->progress, "compacted_revision", revision) ? plugin_no_memory(cluster->call)
                                                                         : MEMORIES_OK;
}

int32_t defragment_drop_restored_revisions(struct cluster *cluster)
{
    const struct memories_http_response *response;
    int64_t revision = 0;
    int32_t code = cluster_write_mark(cluster, &revision);
    if (code || !revision)
        return code;
    return work(cluster, cluster->spokesman, "/v3/kv/compaction",
                plugin_format(cluster->call, "{\"revision\":\"%" PRId64 "\"}", revision), &response);
}

/* A deleted note keeps its room as long as its old revision stays. A cluster that is to keep all revisions loses them
 * only for lack of room. */
static bool needs_compaction(struct cluster *cluster)
{
    bool keeps_all = !json_get_int(json_get(json_get(cluster->request, "spec"), "etcd"), "compact_after_s", 0);
    return space_is_full(cluster) ||
           (space_has_notes(cluster) && (!keeps_all || space_shortage(cluster) || space_warning(cluster)));
}

/* ---- The turns ---- */

static bool has_had_turn(const struct defragmentation *state, const struct member *member)
{
    return json_find(json_get(state->progress, "members"), "name", member->name);
}

static const struct member *find_next(const struct cluster *cluster, const struct defragmentation *state)
{
    array_each(cluster->members, cluster->count, member)
        if (member != cluster->leader && !has_had_turn(state, member))
            return member;
    return has_had_turn(state, cluster->leader) ? NULL : cluster->leader;
}

static int32_t note_turn(struct cluster *cluster, struct defragmentation *state, const struct member *member,
                         uint64_t after_bytes)
{
    int failed = json_add_object(json_get_array(state->progress, "members"), JSON_TEXT("name", member->name),
                                 JSON_INT("before_bytes", (int64_t)member->db_size_bytes),
                                 JSON_INT("after_bytes", (int64_t)after_bytes));
    state->message = cluster_format(cluster, "defragmented %s: from %s to %s", member->name,
                                    space_text(cluster, member->db_size_bytes), space_text(cluster, after_bytes));
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}

/* *used_bytes: of the member's database, once it has removed the old revisions. */
static int32_t await_compaction(struct cluster *cluster, const struct member *member, int64_t revision,
                                uint64_t *used_bytes)
{
    const struct memories_http_response *response;
    int32_t code = FIRST_FAILURE(compact_at(cluster, member, revision, &response),
                                 work(cluster, member, "/v3/maintenance/status", "{}", &response));
    if (code || response->status != 200)
        return code;
    AUTO_JSON json_object *status = json_tokener_parse(response->body);
    *used_bytes = cluster_number(status, "dbSizeInUse");
    return MEMORIES_OK;
}

static int32_t take_turn(struct cluster *cluster, struct defragmentation *state, const struct member *member)
{
    const struct memories_http_response *response;
    int64_t revision = json_get_int(state->progress, "compacted_revision", 0);
    plugin_log(cluster->call, MEMORIES_LOG_INFO, "defragmenting %s", member->name);
    uint64_t used_bytes = member->db_used_bytes;
    int32_t code = revision ? await_compaction(cluster, member, revision, &used_bytes) : MEMORIES_OK;
    if (!code)
        code = space_check_disk(cluster, member, used_bytes + used_bytes / 100 * COPY_MARGIN_PERCENT, &state->problem);
    if (code || state->problem)
        return code;
    code = work(cluster, member, "/v3/maintenance/defragment", "{}", &response);
    if (!code && response->status == 200)
        code = work(cluster, member, "/v3/maintenance/status", "{}", &response);
    if (code)
        return code;
    if (response->status != 200) {
        state->problem = problem_of(cluster, member, response);
        return MEMORIES_OK;
    }
    AUTO_JSON json_object *status = json_tokener_parse(response->body);
    return note_turn(cluster, state, member, cluster_number(status, "dbSize"));
}

bool defragment_has_begun(const struct cluster *cluster)
{
    return json_get(json_get(cluster->request, "progress"), "members");
}

static bool begin(struct cluster *cluster, struct defragmentation *state)
{
    *state = (struct defragmentation){ .progress = json_set_new_object(cluster->request, "progress") };
    return json_set_new_array(state->progress, "members");
}

int32_t defragment_begin_at(struct cluster *cluster, int64_t revision, struct defragmentation *state)
{
    return begin(cluster, state) ? compact(cluster, revision, state) : plugin_no_memory(cluster->call);
}

int32_t defragment_step(struct cluster *cluster, bool may_compact, struct defragmentation *state)
{
    json_object *earlier = defragment_has_begun(cluster) ? json_get(cluster->request, "progress") : NULL;
    *state = (struct defragmentation){ .progress = earlier };
    if (!earlier && !begin(cluster, state))
        return plugin_no_memory(cluster->call);
    if (!earlier && may_compact && needs_compaction(cluster))
        return compact(cluster, 0, state);
    const struct member *next = find_next(cluster, state);
    return next ? take_turn(cluster, state, next) : MEMORIES_OK;
}
