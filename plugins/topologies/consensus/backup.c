/* backup.c - chooses the member whose keys are saved, and takes its snapshot or names its database */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"
#include "plugins/topologies/consensus/snapshot/download.h"
#include "sdk/kit/plugin.h"

/* Restoring needs a cluster that was compacted at least once (revision.c). */
int32_t cluster_note_compaction(struct cluster *cluster)
{
    const struct memories_http_response *response;
    return cluster_post(cluster, cluster->spokesman, "/v3/kv/compaction", CONSENSUS_FIRST_COMPACTION, &response);
}

/* A member needs no majority to give a snapshot of what it has. */
static int warn_of_survivor(const struct cluster *cluster, const struct member *member, json_object *result)
{
    return json_add_format(json_ensure_array(result, "warnings"),
                           "%s has no quorum: the backup contains the data of the member %s, and may lack the latest "
                           "writes",
                           cluster->deployment, member->name);
}

static int warn_of_history(const struct cluster *cluster, const char *why, json_object *result)
{
    return json_add_format(json_ensure_array(result, "warnings"),
                           "the backup may still contain deleted or overwritten values: %s", why);
}

/* Where nothing is lost, an etcd that has ended is read only if its disk is full: for any other reason its database may
 * be what is broken, and backups of that would push out the good ones. At each try to start it frees the 64 MB that it
 * had reserved for its log. */
static const char *condition_for_reading(const struct cluster *cluster, const struct member *member)
{
    if (member->is_mute || cluster_has_lost_majority(cluster) || data_are_lost(cluster))
        return "";
    return "[ $(($(stat -f -c '%a * %S' .))) -lt 128000000 ] || "
           "{ echo 'no member responds, and the disk of this member is not full; `memories status` shows why its etcd "
           "has exited' >&2; exit 1; }\n";
}

/* Root reads the database among files of etcd's account, so it follows no symbolic link. */
#define FIND_DATABASE                                                                     \
    "[ -s etcd/member/snap/db ] || { echo 'this member has no database' >&2; exit 1; }\n" \
    "snap=$(pwd -P)/etcd/member/snap && cd -P \"$snap\" || exit\n"                        \
    "[ \"$(pwd -P)\" = \"$snap\" ] && [ ! -L db ] || "                                    \
    "{ echo 'the path of the database has a symbolic link' >&2; exit 1; }\n"              \
    "db() { dd if=db iflag=nofollow,nonblock,skip_bytes,count_bytes bs=1M status=none \"$@\"; }\n"

/* Prints the index of the last entry of the log that the database has, in hexadecimal; etcd's own tools would wait for
 * the file's lock. It is the value of "consistent_index" in the bucket "meta", which is small, and so lies within a
 * leaf of the root: the root's own page, or one directly below it. bolt.h has the structs behind the offsets. */
static const char progress_script[] = FIND_DATABASE
    "number() { db skip=$(($1)) count=$2 | od -An -tu$2 | tr -d ' '; }\n"
    "hex() { od -An -v -tx1 | tr -d ' \\n'; }\n"
    "page=$(number 24 4)\n"
    "meta=$(($(number page+64 8) > $(number 64 8) ? page : 0))\n"
    "root=$(($(number meta+32 8) * page))\n"
    "leaf() { db skip=$1 count=$(((1 + $(number $1+12 4)) * page)) | head -c 1M | hex; }\n"
    "if [ \"$(number root+8 2)\" != 1 ]; then leaf $root; else\n"
    "    for i in $(seq $(number root+10 2) | head -n 16); do leaf $(($(number \"root+16*i+8\" 8) * page)); done\n"
    "fi | sed -n \"s/.*$(printf consistent_index | hex)\\(.\\{16\\}\\).*/\\1/p\"";

static bool is_silent_source(const struct cluster *cluster, const struct member *member)
{
    return !strcmp(member->state, "ready") && !member->answered && !data_are_damaged(cluster, member);
}

/* Has the core find out how far each silent member has come. One that has ended although it has its log may have a
 * broken database, so it does not compete with one that runs. */
static int add_probes(struct cluster *cluster, const struct member *chosen, json_object *read)
{
    static const char without_log[] = "for log in etcd/member/wal/*.wal; do :; done; [ ! -s \"$log\" ] || exit\n";
    int failed = 0;
    array_each(cluster->members, cluster->count, member) {
        if (!is_silent_source(cluster, member))
            continue;
        const char *script = plugin_format(cluster->call, "%s%s%s", condition_for_reading(cluster, member),
                                           chosen->is_mute && !member->is_mute ? without_log : "", progress_script);
        failed |= !script || json_set_string(json_ensure_object(read, "probes"), member->name, script);
    }
    return failed;
}

/* 0: unknown. */
static uint64_t probed_index(const struct cluster *cluster, const struct member *member)
{
    const char *text = json_get_string(json_get(cluster->request, "probed"), member->name);
    return text ? strtoull(text, NULL, 16) : 0;
}

static const struct member *find_furthest(const struct cluster *cluster, const struct member *furthest)
{
    array_each(cluster->members, cluster->count, member)
        if (is_silent_source(cluster, member) && probed_index(cluster, member) > probed_index(cluster, furthest))
            furthest = member;
    return furthest;
}

/* An etcd that has started without a majority answers no client. Its database is a snapshot without the digest, and
 * stands still once the member has applied its log. */
static int32_t name_database(struct cluster *cluster, const struct member *member)
{
    static const char script[] = FIND_DATABASE
        "sum=$(db | cksum) && db && "
        "{ [ \"$sum\" = \"$(db | cksum)\" ] || ! echo 'the database changed while it was read; try again' >&2; }";
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = json_set_string(result, "member", member->name) | warn_of_survivor(cluster, member, result);
    if (purge_covers_backups(cluster))
        failed |= warn_of_history(cluster, "the backup is an uncompacted copy of the member's database file", result);
    json_object *read = json_set_new_object(result, "read");
    const char *whole = plugin_format(cluster->call, "%s%s", condition_for_reading(cluster, member), script);
    failed |= !whole || json_set_string(read, "node", member->name) || json_set_string(read, "script", whole);
    if (cluster->count > 1 && member != data_find_best(cluster) && !json_get(cluster->request, "probed"))
        failed |= add_probes(cluster, member, read);
    return plugin_result(cluster->call, failed ? NULL : STEAL(result));
}

/* A member that refuses connections does not run, which may be for lack of data. So a mute one comes first. */
static const struct member *find_silent_source(const struct cluster *cluster)
{
    const struct member *ended = NULL;
    array_each_while(cluster->members, cluster->count, member, cluster_has_majority_down(cluster)) {
        if (!is_silent_source(cluster, member))
            continue;
        if (member->is_mute)
            return member;
        ended = ended ? ended : member;
    }
    return ended; /* one that has lost only its log, or has filled its disk, still has a database */
}

static bool is_better_source(const struct cluster *cluster, const struct member *member, const struct member *other)
{
    if (!other || member == cluster->spokesman || other == cluster->spokesman)
        return !other || member == cluster->spokesman;
    if (member->healthy != other->healthy)
        return member->healthy;
    return member->index > other->index || (member->index == other->index && member->term > other->term);
}

/* Of lost data that no answer shows. The others may have founded the cluster again, with its id. */
static const struct member *find_mute_survivor(const struct cluster *cluster)
{
    array_each_while(cluster->members, cluster->count, member, json_get_bool(data_record(cluster), "lost", false))
        if (member->is_mute && !strcmp(member->state, "ready"))
            return member;
    return NULL;
}

/* The member whose data are saved, by a snapshot if it answers; NULL: none. */
static const struct member *find_source(const struct cluster *cluster)
{
    const struct member *source = data_find_best(cluster) ? data_find_best(cluster) : data_find_outvoted(cluster);
    if (!source)
        source = find_mute_survivor(cluster);
    if (source && !data_are_damaged(cluster, source))
        return source;
    source = NULL;
    array_each(cluster->members, cluster->count, member) {
        bool can_give = member->answered && !member->learner && !member->is_stranger;
        if (can_give && !data_are_damaged(cluster, member) && is_better_source(cluster, member, source))
            source = member;
    }
    return source ? source : find_silent_source(cluster);
}

static int32_t fail_without_source(struct cluster *cluster)
{
    const char *id = cluster->deployment;
    if (cluster_find_best_informed(cluster))
        return plugin_fail(
            cluster->call, MEMORIES_CONFLICT, NULL,
            plugin_format(cluster->call,
                          "compare the members again with `memories status %s --verify`; save one member's "
                          "data with `etcdctl snapshot save`, or restore a backup with `memories restore "
                          "%s FILE`",
                          id, id),
            "the data of every responding member of %s differs from the data of its peers", id);
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL,
                       plugin_format(cluster->call,
                                     "start the stopped members with: memories start %s; if no member is left, deploy "
                                     "an earlier backup: memories deploy --from FILE --name NEW",
                                     id),
                       "no member of %s responds, so no snapshot can be taken", id);
}

static int warn_of_corruption(const struct cluster *cluster, const struct member *member, json_object *result)
{
    return json_add_format(json_ensure_array(result, "warnings"),
                           "%s has raised etcd's alarm CORRUPT: the backup contains the data of %s, which may be the "
                           "corrupt copy",
                           cluster->deployment, member->name);
}

/* With this alarm etcd stores nothing more. `converge` disarms it in a cluster that is restored from the snapshot. */
static int32_t end_writes(struct cluster *cluster, const struct member *member)
{
    const struct memories_http_response *response;
    const char *body = plugin_format(
        cluster->call, "{\"action\":\"ACTIVATE\",\"memberID\":\"%" PRIu64 "\",\"alarm\":\"NOSPACE\"}", member->id);
    int32_t code = cluster_post(cluster, member, "/v3/maintenance/alarm", body, &response);
    if (!code && response->status != 200)
        plugin_log(cluster->call, MEMORIES_LOG_WARNING,
                   "writes to %s could not be blocked, so the backup may lack the latest writes", cluster->deployment);
    return code;
}

int32_t consensus_backup(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster;
    int32_t code = FIRST_FAILURE(consensus_read(&cluster, call, request), consensus_ask(&cluster));
    if (code)
        return code;
    const struct member *member = find_source(&cluster);
    if (!member)
        return fail_without_source(&cluster);
    if (strcmp(member->state, "ready") != 0)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                           plugin_format(call, "start the node with: memories start %s", cluster.deployment),
                           "only the member %s may still have the data of %s, but that member is %s", member->name,
                           cluster.deployment, member->state);
    if (!member->answered)
        return name_database(&cluster, find_furthest(&cluster, member));
    const char *why_whole = NULL;
    if (cluster.spokesman && !data_are_lost(&cluster))
        code = cluster_note_compaction(&cluster);
    if (!code && cluster.spokesman && json_get_bool(cluster.request, "final", false))
        code = end_writes(&cluster, member);
    if (!code)
        code = purge_covers_backups(&cluster) ? snapshot_send_compacted(&cluster, member, &why_whole)
                                              : snapshot_send(&cluster, member);
    if (code)
        return code;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = json_set_string(result, "member", member->name);
    failed |= json_set_int(result, "revision", member_revision(member)); /* the snapshot has at least this one */
    failed |= member->healthy || member == cluster.spokesman ? 0 : warn_of_survivor(&cluster, member, result);
    failed |= alarm_find(&cluster, ALARM_CORRUPT, NULL) ? warn_of_corruption(&cluster, member, result) : 0;
    failed |= why_whole ? warn_of_history(&cluster, why_whole, result) : 0;
    if (member_revision(member) == 1) /* see empty.c */
        failed |= json_set_bool(result, "empty", true);
    return plugin_result(call, failed ? NULL : STEAL(result));
}
