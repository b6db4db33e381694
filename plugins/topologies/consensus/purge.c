/*
 * purge.c - takes deleted and replaced values out of the members' files, see consensus.h
 *
 * They leave the database by a compaction and a defragmentation. For the write-ahead log etcd has no such request. It
 * begins a new file when the last one is full (wal.Save), releases the earlier ones at its next snapshot of Raft
 * (storage.Release), and removes those beyond --max-wals (fileutil.PurgeFile). So the log is filled with requests that
 * change nothing: large ones, then many. No member is stopped, and only etcd writes to its files.
 *
 * Each step is short, and begins when all members are up to date, so that none falls behind by it.
 */
#include "plugins/topologies/consensus/consensus.h"

#include <inttypes.h>
#include <memories/kit/run.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/server.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* etcd's wal.SegmentSizeBytes, DefaultSnapshotCount, DefaultSnapshotCatchUpEntries; purgeFileInterval and a margin. */
#define LOG_FILE_BYTES 64000000
#define DEFAULT_SNAPSHOT_COUNT 100000
#define ENTRIES_IN_MEMORY 5000
#define REMOVAL_MS 35000

#define PADDING_BYTES (384 << 10)
#define PADDINGS_PER_STEP 15
#define ENTRIES_AT_ONCE 32
#define ROUNDS_PER_STEP 32
#define REQUEST_MS 15000
#define POLL_MS 1000
/* For how long a purge that has not begun waits for the members: enough for an election. */
#define BEGIN_TIMEOUT_MS 15000

struct purge {
    struct cluster *cluster;
    const char *message; /* of the stage that is not over */
    int64_t pause_ms;
};

static int64_t setting(const struct cluster *cluster, const char *key, int64_t otherwise)
{
    return json_get_int(json_get(json_get(cluster->request, "spec"), "etcd"), key, otherwise);
}

bool purge_covers_backups(const struct cluster *cluster)
{
    return server_is_planned(json_get(cluster->request, "spec")) ||
           setting(cluster, "purge_after_s", PURGE_UNABLE) != PURGE_UNABLE;
}

int purge_report(const struct cluster *cluster, json_object *document)
{
    int64_t after_s = setting(cluster, "purge_after_s", 0), kept_s = setting(cluster, "compact_after_s", 0);
    if (!after_s || !kept_s || !cluster->spokesman || !cluster->spokesman->lineage)
        return 0;
    return json_fill(document, JSON_OBJECT("purge", JSON_INT("after_s", after_s > kept_s ? after_s : kept_s),
                                           JSON_TEXT("lineage", cluster->spokesman->lineage),
                                           JSON_INT("revision", member_revision(cluster->spokesman))));
}

/* ---- What one step tells the next ---- */

static json_object *progress_of(const struct purge *purge)
{
    return json_get_object(purge->cluster->request, "progress");
}

static int64_t recall(const struct purge *purge, const char *key)
{
    return json_get_int(progress_of(purge), key, 0);
}

static void remember(struct purge *purge, const char *key, int64_t value)
{
    purge->cluster->out_of_memory |= json_set_int(progress_of(purge), key, value) != 0;
}

static int32_t refuse(const struct cluster *cluster, int32_t code, const char *hint, const char *reason)
{
    hint = hint ? hint : plugin_format(cluster->call, "see `memories status %s`, and try again", cluster->deployment);
    return reason ? plugin_fail(cluster->call, code, NULL, hint, "%s can't be purged: %s", cluster->deployment, reason)
                  : plugin_no_memory(cluster->call);
}

/* ---- The nodes ---- */

/* Runs a script in each member's data directory. On a cloud that takes ssh, which may not be possible. */
static int32_t ask_nodes(struct cluster *cluster, const char *script, const struct memories_command_result ***results)
{
    const char *const words[] = { "sh", "-c", script, NULL };
    struct memories_command *commands = plugin_allocate(cluster->call, cluster->count * sizeof *commands);
    *results = plugin_allocate(cluster->call, cluster->count * sizeof **results);
    if (!commands || !*results)
        return plugin_no_memory(cluster->call);
    for (size_t i = 0; i < cluster->count; i++)
        commands[i] = plugin_command(cluster->members[i].name, words, NULL);
    return plugin_run(cluster->call, commands, cluster->count, *results);
}

/* ---- The stages. One that is over sets no message. ---- */

static int32_t check_cluster(struct purge *purge)
{
    struct cluster *cluster = purge->cluster;
    if (setting(cluster, "purge_after_s", PURGE_UNABLE) == PURGE_UNABLE)
        return refuse(cluster, MEMORIES_CONFLICT,
                      plugin_format(cluster->call,
                                    "enable purging with a rolling restart: memories update %s --set "
                                    "consensus.purge_after_s=%d",
                                    cluster->deployment, PURGE_AFTER_S),
                      "the etcd members are configured to keep old write-ahead log files, so the purge can't "
                      "remove those files");
    if (cluster->has_users)
        return refuse(cluster, MEMORIES_UNSUPPORTED, "disable authentication during the purge: etcdctl auth disable",
                      "etcd's authentication is enabled");
    if (alarm_find(cluster, ALARM_CORRUPT, NULL))
        return refuse(cluster, MEMORIES_CONFLICT, NULL, alarm_text(cluster, ALARM_CORRUPT));
    return data_are_lost(cluster) ? data_fail_lost(cluster) : MEMORIES_OK;
}

/* A server that does not follow etcd still has the notes in its own store. */
static int32_t await_members(struct purge *purge)
{
    struct cluster *cluster = purge->cluster;
    const struct member *sick = cluster_find_sick(cluster);
    AUTO_JSON json_object *unused = json_object_new_object();
    int32_t code = MEMORIES_OK;
    cluster_wait_on(cluster, sick);
    if (sick)
        purge->message = cluster_format(cluster, "%s is unhealthy: %s", sick->name, sick->problem);
    else if (!cluster->leader || !cluster->agreed)
        purge->message = "the members do not agree on a leader";
    else if (!progress_of(purge))
        code = servers_report(cluster, unused, &purge->message);
    if (code || !purge->message)
        return code;
    purge->pause_ms = POLL_MS;
    bool may_wait = progress_of(purge) || json_get_int(cluster->request, "elapsed_ms", 0) < BEGIN_TIMEOUT_MS;
    return may_wait ? MEMORIES_OK : refuse(cluster, MEMORIES_CONFLICT, NULL, purge->message);
}

static int32_t rewrite_databases(struct purge *purge)
{
    struct cluster *cluster = purge->cluster;
    struct defragmentation state;
    int64_t revision = json_get_int(json_get(cluster->request, "arguments"), "revision", 0);
    if (revision > member_revision(cluster->leader))
        return refuse(cluster, MEMORIES_INVALID, "give an earlier revision, or omit the argument `revision`",
                      "the etcd cluster has not reached the requested revision");
    int32_t code =
        progress_of(purge) ? defragment_step(cluster, false, &state) : defragment_begin_at(cluster, revision, &state);
    purge->message = state.message;
    purge->pause_ms = state.pause_ms;
    return !code && state.problem ? refuse(cluster, MEMORIES_FAILED, NULL, state.problem) : code;
}

static int32_t disarm_alarm(struct purge *purge)
{
    bool takes_writes;
    return space_settle_alarm(purge->cluster, &takes_writes);
}

/* For the next file of the log, and the one that etcd then prepares. */
static int32_t check_disks(struct purge *purge)
{
    struct cluster *cluster = purge->cluster;
    const char *problem = NULL;
    if (recall(purge, "paddings"))
        return MEMORIES_OK;
    int32_t code = MEMORIES_OK;
    array_each_while(cluster->members, cluster->count, member, !code && !problem)
        code = space_check_disk(cluster, member, 2 * LOG_FILE_BYTES, &problem);
    return problem ? refuse(cluster, MEMORIES_CONFLICT, "free some disk space on that node, and try again", problem)
                   : code;
}

/* Sends `count` times the same at once, and counts those that succeed under `counter`. Any other makes the purge pause.
 */
static int32_t propose(struct purge *purge, const char *path, const char *body, size_t count, const char *counter)
{
    struct cluster *cluster = purge->cluster;
    struct question questions[ENTRIES_AT_ONCE];
    const struct memories_http_response *responses[ENTRIES_AT_ONCE];
    for (size_t i = 0; i < count; i++)
        questions[i] = (struct question){ cluster->leader, path, body, .timeout_ms = REQUEST_MS };
    int32_t code = body ? cluster_send(cluster, questions, count, responses) : plugin_no_memory(cluster->call);
    for (size_t i = 0; !code && i < count; i++) {
        if (responses[i]->status == 200) {
            remember(purge, counter, recall(purge, counter) + 1);
            remember(purge, "proposed_ms", plugin_host->monotonic_ms(cluster->call));
        } else {
            purge->message = cluster_keep(cluster, http_problem(cluster->call, responses[i]));
            purge->pause_ms = POLL_MS;
        }
    }
    return code;
}

/* A transaction that may delete goes through the log, with the value that it compares. Zeros are digits of base64. */
static int32_t end_log_files(struct purge *purge)
{
    struct cluster *cluster = purge->cluster;
    int64_t bytes = recall(purge, "paddings") * PADDING_BYTES;
    if (bytes >= LOG_FILE_BYTES)
        return MEMORIES_OK;
    if (!space_has_room(cluster)) /* etcd refuses any transaction then */
        return refuse(cluster, MEMORIES_QUOTA, space_growth_hint(cluster), "the etcd database is full");
    if (!bytes)
        remember(purge, "last_index", (int64_t)cluster->leader->index);
    const char *body = plugin_format(cluster->call,
                                     "{\"compare\":[{\"key\":\"AA==\",\"target\":\"VALUE\",\"value\":\"%0*d\"}],"
                                     "\"success\":[{\"request_delete_range\":" ETCD_OWN_KEY "}]}",
                                     PADDING_BYTES / 3 * 4, 0);
    int32_t code = MEMORIES_OK;
    purge->message = "padding the current write-ahead log file, so that etcd starts a new one";
    for (int i = 0; !code && !purge->pause_ms && i < PADDINGS_PER_STEP; i++)
        code = propose(purge, "/v3/kv/txn", body, 1, "paddings");
    return code;
}

/* So many that the padding, and the values before it, also leave the log in the members' memory. */
static int32_t cause_snapshots(struct purge *purge)
{
    int64_t count = setting(purge->cluster, "snapshot_count", 0);
    if (recall(purge, "entries") > (count ? count : DEFAULT_SNAPSHOT_COUNT) + ENTRIES_IN_MEMORY)
        return MEMORIES_OK;
    int32_t code = MEMORIES_OK;
    purge->message = "adding entries to the write-ahead log, so that etcd takes its next snapshot";
    for (int i = 0; !code && !purge->pause_ms && i < ROUNDS_PER_STEP; i++)
        code = propose(purge, "/v3/kv/deleterange", ETCD_OWN_KEY, ENTRIES_AT_ONCE, "entries");
    return code;
}

/* A file of the log is named SEQUENCE-INDEX.wal after its first entry. When etcd repairs one after a crash, it leaves a
 * copy as *.broken, which it never reads or removes. The same goes for snap/tmpNUMBER, the part of a
 * database that it was receiving; no member receives one now, as all are up to date. */
static int32_t await_removal(struct purge *purge)
{
    static const char script[] =
        "enter() { cd -P \"$1\" && [ \"$(pwd -P)\" = \"$1\" ]; } && member=$(pwd -P)/etcd/member && "
        "enter \"$member/snap\" && rm -f ./tmp[0-9]* && "
        "enter \"$member/wal\" && rm -f ./*.wal.broken && LC_ALL=C ls -- *.wal";
    struct cluster *cluster = purge->cluster;
    int64_t waited_ms = plugin_host->monotonic_ms(cluster->call) - recall(purge, "proposed_ms");
    const struct memories_command_result **results;
    int32_t code = ask_nodes(cluster, script, &results);
    for (size_t i = 0; !code && i < cluster->count; i++) {
        const char *name = cluster->members[i].name;
        uint64_t first_index;
        bool is_seen = !results[i]->exit_code && sscanf(results[i]->output, "%*16x-%16" SCNx64, &first_index) == 1;
        json_object *entry = json_find(json_get(progress_of(purge), "members"), "name", name);
        cluster->out_of_memory |= json_set_bool(entry, "verified", is_seen) != 0;
        if (is_seen ? first_index > (uint64_t)recall(purge, "last_index") : waited_ms >= REMOVAL_MS)
            continue;
        if (waited_ms >= 2 * REMOVAL_MS)
            return refuse(cluster, MEMORIES_FAILED, NULL,
                          plugin_format(cluster->call, "%s has kept an old file of its write-ahead log", name));
        purge->message = "waiting for etcd to remove the old log files, which it does every 30 seconds";
        purge->pause_ms = POLL_MS;
    }
    return code;
}

static int32_t answer(const struct purge *purge)
{
    json_object *progress = progress_of(purge);
    AUTO_JSON json_object *document = json_object_new_object();
    int failed = json_set_bool(document, "done", !purge->message);
    if (purge->message) {
        failed |= json_fill(document, JSON_TEXT("message", purge->message), JSON_INT("poll_after_ms", purge->pause_ms),
                            JSON_OPTIONAL_REF("progress", progress));
        failed |= cluster_set_waiting_on(purge->cluster, document);
    } else {
        failed |= json_fill(document, JSON_OBJECT("result", JSON_INT("revision", recall(purge, "compacted_revision")),
                                                  JSON_REF("members", json_get(progress, "members"))));
    }
    return plugin_result(purge->cluster->call, failed || purge->cluster->out_of_memory ? NULL : STEAL(document));
}

int32_t purge_step(struct cluster *cluster)
{
    static int32_t (*const stages[])(struct purge *) = {
        check_cluster, await_members, rewrite_databases, disarm_alarm,
        check_disks,   end_log_files, cause_snapshots,   await_removal,
    };
    struct purge purge = { .cluster = cluster };
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !purge.message && i < ARRAY_COUNT(stages); i++)
        code = stages[i](&purge);
    return code ? code : answer(&purge);
}
