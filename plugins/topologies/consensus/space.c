/*
 * space.c - how full the members' databases are, and etcd's alarms
 *
 * A member whose database reaches the quota raises the alarm NOSPACE. From then on the cluster only reads and deletes,
 * until somebody disarms the alarm. Alarms are kept in the database, so they come back with a snapshot.
 *
 * A cluster with a server is full before that: when the server refuses notes (common/product/room.h).
 */
#include <inttypes.h>
#include <memories/kit/run.h>
#include <stdlib.h>
#include <sys/param.h>

#include "common/base/json.h"
#include "common/product/room.h"
#include "plugins/common/server.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/plugin.h"

/* etcd takes requests of 1.5 MiB. A database with less room than this may be full at the next write. */
#define ROOM_BYTES (2u << 20)
/* Pages that a write has replaced count as used for a while. With less room than this, the second note may fail. */
#define SLACK_BYTES (256u << 10)
#define WARNING_PERCENT 80
#define QUOTA_MAX_MIB 65536 /* as in consensus.json */

/* ---- The quota ---- */

uint64_t space_quota_bytes(json_object *spec)
{
    return (uint64_t)json_get_int(json_get_object(spec, "etcd"), "quota_mib", ETCD_QUOTA_MIB) << 20;
}

const char *space_text(struct cluster *cluster, uint64_t bytes)
{
    return cluster_format(cluster, "%.1f MiB", (double)bytes / (1 << 20));
}

const struct member *space_largest(const struct cluster *cluster)
{
    const struct member *largest = cluster->members;
    for (size_t i = 1; i < cluster->count; i++)
        if (cluster->members[i].db_size_bytes > largest->db_size_bytes)
            largest = &cluster->members[i];
    return largest;
}

bool space_has_room(const struct cluster *cluster)
{
    return space_largest(cluster)->db_size_bytes + ROOM_BYTES <= cluster->quota_bytes;
}

bool space_is_full(const struct cluster *cluster)
{
    return alarm_find(cluster, ALARM_NOSPACE, NULL) || !space_has_room(cluster);
}

bool space_has_notes(const struct cluster *cluster)
{
    json_object *wanted = json_get(cluster->request, "wanted"); /* by an update that is being checked */
    return server_is_planned(wanted ? wanted : json_get(cluster->request, "spec"));
}

uint64_t space_used_bytes(const struct cluster *cluster)
{
    uint64_t most = 0;
    array_each(cluster->members, cluster->count, member)
        most = MAX(most, member->db_used_bytes);
    return most;
}

uint64_t space_limit_bytes(const struct cluster *cluster)
{
    return space_has_notes(cluster) ? (uint64_t)room_limit_bytes((int64_t)cluster->quota_bytes, ROOM_NOTES_PERCENT)
                                    : cluster->quota_bytes;
}

static const char *describe_use(struct cluster *cluster)
{
    return cluster_format(cluster,
                          "etcd uses %s, and the server stops accepting notes when etcd uses %s, which is %d %% of "
                          "etcd's storage quota",
                          space_text(cluster, space_used_bytes(cluster)),
                          space_text(cluster, space_limit_bytes(cluster)), ROOM_NOTES_PERCENT);
}

const char *space_shortage(struct cluster *cluster)
{
    const struct member *member = space_largest(cluster);
    if (space_has_room(cluster))
        return space_used_bytes(cluster) + SLACK_BYTES < space_limit_bytes(cluster) ? NULL : describe_use(cluster);
    return cluster_format(cluster, "the database of %s takes up %s, and the quota is %s", member->name,
                          space_text(cluster, member->db_size_bytes), space_text(cluster, cluster->quota_bytes));
}

static bool has_few_data(const struct cluster *cluster, const struct member *member)
{
    return member->db_used_bytes * 100 < cluster->quota_bytes * WARNING_PERCENT;
}

bool space_is_mostly_free(const struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        if (member->answered && has_few_data(cluster, member))
            return true;
    return false;
}

/* Twice the present one; more if a restore has brought data that would fill that too. */
static uint64_t larger_quota_mib(const struct cluster *cluster)
{
    uint64_t bytes = 2 * cluster->quota_bytes;
    while (bytes / 100 * ROOM_EMBEDDINGS_PERCENT <= space_used_bytes(cluster) && bytes >> 20 < QUOTA_MAX_MIB)
        bytes *= 2;
    return MIN(bytes >> 20, QUOTA_MAX_MIB);
}

const char *space_growth_hint(struct cluster *cluster)
{
    const char *id = cluster->deployment;
    const char *deleting = cluster_format(cluster, "delete %s and run `memories defragment %s`",
                                          space_has_notes(cluster) ? "notes" : "keys", id);
    if (cluster->quota_bytes >> 20 >= QUOTA_MAX_MIB)
        return deleting;
    return cluster_format(cluster,
                          "%s, or raise the quota with `memories update %s --set consensus.quota_mib=%" PRIu64 "`",
                          deleting, id, larger_quota_mib(cluster));
}

/* What helps depends on what takes the room: free pages, old revisions, or the keys themselves. */
static const char *advise(struct cluster *cluster, const struct member *member)
{
    const char *id = cluster->deployment;
    json_object *etcd = json_get_object(json_get_object(cluster->request, "spec"), "etcd");
    if (has_few_data(cluster, member) || !space_has_room(cluster))
        return plugin_format(cluster->call, "free some space with `memories defragment %s`", id);
    if (!json_get_int(etcd, "compact_after_s", 0))
        return plugin_format(cluster->call,
                             "the cluster keeps all old revisions: limit them with `memories update %s --set "
                             "consensus.compact_after_s=%d`",
                             id, CONSENSUS_COMPACT_AFTER_S);
    return plugin_format(cluster->call, "lower consensus.compact_after_s, %s", space_growth_hint(cluster));
}

const char *space_warning(struct cluster *cluster)
{
    uint64_t used_bytes = space_used_bytes(cluster), limit_bytes = space_limit_bytes(cluster);
    if (space_has_notes(cluster) && used_bytes * 100 >= limit_bytes * WARNING_PERCENT)
        return cluster_format(cluster, "the cluster is %s: %s; %s", used_bytes < limit_bytes ? "nearly full" : "full",
                              describe_use(cluster), space_growth_hint(cluster));
    const struct member *member = space_largest(cluster);
    uint64_t percent = member->db_size_bytes * 100 / cluster->quota_bytes;
    if (percent < WARNING_PERCENT)
        return NULL;
    return cluster_format(
        cluster, "the database of %s takes up %s, %" PRIu64 " %% of the quota at which etcd refuses writes; %s",
        member->name, space_text(cluster, member->db_size_bytes), percent,
        cluster_keep(cluster, advise(cluster, member)));
}

/* ---- Alarms ---- */

const char *alarm_text(struct cluster *cluster, enum alarm alarm)
{
    uint64_t id;
    if (!alarm_find(cluster, alarm, &id))
        return NULL;
    const char *name = plugin_format(cluster->call, "member %" PRIx64, id);
    array_each(cluster->members, cluster->count, member)
        if (member->answered && member->id == id)
            name = member->name;
    const char *meaning =
        alarm == ALARM_NOSPACE
            ? plugin_format(cluster->call,
                            "the member's database is full, and nothing can be written; free some space with `memories "
                            "defragment %s`",
                            cluster->deployment)
            : plugin_format(cluster->call,
                            "the member's data differs from that of the other members, and nothing can be read or "
                            "written; restore a backup with `memories restore %s FILE`",
                            cluster->deployment);
    return cluster_format(cluster, "alarm %s of %s: %s", alarm_name(alarm), cluster_keep(cluster, name),
                          cluster_keep(cluster, meaning));
}

int32_t space_settle_alarm(struct cluster *cluster, bool *takes_writes)
{
    *takes_writes = space_has_room(cluster);
    if (!*takes_writes || !alarm_find(cluster, ALARM_NOSPACE, NULL))
        return MEMORIES_OK;
    int32_t code = alarm_disarm(cluster, ALARM_NOSPACE, takes_writes);
    if (!code && *takes_writes)
        plugin_log(cluster->call, MEMORIES_LOG_INFO,
                   "the alarm NOSPACE is cleared: all members are within their storage quota");
    return code;
}

/* ---- The disks ---- */

int32_t space_check_disk(struct cluster *cluster, const struct member *member, uint64_t needed_bytes,
                         const char **problem)
{
    const char *const words[] = { "sh", "-c", "free=$(stat -f -c '%a * %S' etcd) && echo $(($free))", NULL };
    const struct memories_command command = plugin_command(member->name, words, NULL);
    const struct memories_command_result *result;
    if (!MEMORIES_HAS(plugin_host, memories_host, run))
        return MEMORIES_OK;
    int32_t code = plugin_run(cluster->call, &command, 1, &result);
    if (code || result->exit_code)
        return code;
    uint64_t free_bytes = strtoull(result->output, NULL, 10);
    if (free_bytes < needed_bytes)
        *problem = cluster_format(cluster, "the disk of %s has %s free, and %s are needed", member->name,
                                  space_text(cluster, free_bytes), space_text(cluster, needed_bytes));
    return MEMORIES_OK;
}
