/* status.c - reports the state of the cluster */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/plugin.h"

static const char *role_of(const struct cluster *cluster, const struct member *member)
{
    if (!strcmp(member->state, "stopped"))
        return "stopped";
    if (!member->answered)
        return "unreachable";
    if (member == cluster->leader)
        return "leader";
    return member->learner ? "learner" : "follower";
}

static int add_member(json_object *list, const struct cluster *cluster, const struct member *member)
{
    json_object *entry = json_add_new_object(list);
    int failed = json_fill(entry, JSON_TEXT("name", member->name), JSON_TEXT("role", role_of(cluster, member)),
                           JSON_BOOL("healthy", member->healthy),
                           JSON_BOOL("bootstrapped", member->answered)); /* with its key */
    failed |= json_fill(entry, JSON_TEXT("address", member->url), JSON_TEXT("message", member->problem));
    failed |= cluster_report_member(member, entry);
    if (!member->answered)
        return failed;
    failed |= member->healthy ? 0 : json_set_bool(entry, "reached", true);
    failed |= json_set_format(entry, "member_id", "%" PRIx64, member->id); /* as in etcd's logs, metrics and tools */
    failed |=
        json_fill(entry, JSON_INT("term", (int64_t)member->term), JSON_INT("committed_index", (int64_t)member->index),
                  JSON_INT("applied_index", (int64_t)member->applied),
                  JSON_INT("db_size_bytes", (int64_t)member->db_size_bytes), JSON_TEXT("version", member->version));
    return failed;
}

struct judgement {
    const char *status;
    const char *message;
};

/* Without a majority all members are sick. The cause is with one that does not even listen, or else does not answer. */
static const struct member *find_failed(const struct cluster *cluster)
{
    const struct member *silent = NULL;
    array_each(cluster->members, cluster->count, member) {
        if (!member->answered && !member->is_mute)
            return member;
        if (!member->answered && !silent)
            silent = member;
    }
    return silent ? silent : cluster_find_sick(cluster);
}

/* Fewer than a majority answer. */
static const char *advise_minority(struct cluster *cluster)
{
    const char *id = cluster->deployment;
    if (cluster_has_lost_majority(cluster))
        return plugin_format(cluster->call, "a majority of the members is permanently lost: %s",
                             cluster_way_out(cluster));
    return plugin_format(cluster->call,
                         "start the members with `memories start %s`, or find the cause with `memories logs %s "
                         "--node %s`; if the members are permanently lost, %s",
                         id, id, find_failed(cluster)->name, cluster_way_out(cluster));
}

static struct judgement judge_split(struct cluster *cluster, const struct member *outvoted)
{
    const char *message = plugin_format(cluster->call,
                                        "most members have formed a new cluster without the data; %s %s the data: %s",
                                        outvoted->name, outvoted->answered ? "still has" : "may still have",
                                        cluster_way_out(cluster));
    return (struct judgement){ "unavailable", cluster_keep(cluster, message) };
}

static struct judgement judge(struct cluster *cluster)
{
    size_t voters = 0, answering = 0;
    array_each(cluster->members, cluster->count, member) {
        voters += !member->learner;
        answering += member->answered && !member->learner;
    }
    size_t needed = voters / 2 + 1;
    const struct member *problem = cluster_find_sick(cluster);
    const char *healthy = cluster_format(cluster, "%zu of %zu members are healthy", cluster->healthy, cluster->count);
    if (cluster_is_stopped(cluster))
        return (struct judgement){ "stopped", "all members are stopped" };
    if (data_find_outvoted(cluster))
        return judge_split(cluster, data_find_outvoted(cluster));
    const char *full = alarm_text(cluster, ALARM_NOSPACE);
    if (cluster->leader && !problem && full)
        return (struct judgement){ "degraded", cluster_format(cluster, "%s; %s", healthy, full) };
    if (cluster->leader && !problem && cluster_is_empty(cluster) && !data_are_lost(cluster))
        return (struct judgement){
            "running", cluster_format(cluster,
                                      "%s; the cluster is new and empty: if it contained keys before, restore them "
                                      "with `memories restore %s FILE`",
                                      healthy, cluster->deployment)
        };
    if (cluster->leader && !problem)
        return (struct judgement){ "running", healthy };
    if (cluster->leader)
        return (struct judgement){ "degraded",
                                   cluster_format(cluster, "%s; %s: %s", healthy, problem->name, problem->problem) };
    if (cluster->healthy >= needed && problem)
        return (struct judgement){ "degraded", cluster_format(cluster, "%s; %s: %s; no leader responds", healthy,
                                                              problem->name, problem->problem) };
    if (cluster->healthy >= needed)
        return (struct judgement){ "degraded", "the members are electing a leader" };
    /* Without a leader no member is healthy. A majority that answers will soon elect one. */
    if (answering >= needed)
        return (struct judgement){ "unavailable",
                                   cluster_format(
                                       cluster,
                                       "%zu of %zu members respond, and are electing a leader; an election takes a few "
                                       "seconds",
                                       answering, cluster->count) };
    const char *advice =
        plugin_format(cluster->call, "%s and %zu are needed for a quorum: nothing can be read or written; %s", healthy,
                      needed, cluster_keep(cluster, advise_minority(cluster)));
    return (struct judgement){ "unavailable", cluster_keep(cluster, advice) };
}

static int add_warnings(struct cluster *cluster, json_object *document)
{
    /* The message tells of the alarm, unless it has to tell of a member. */
    const char *full = alarm_text(cluster, ALARM_NOSPACE);
    const char *texts[] = { !full                        ? space_warning(cluster)
                            : cluster_find_sick(cluster) ? full
                                                         : NULL,
                            cluster->is_denied ? cluster_denial_warning(cluster) : NULL };
    int failed = 0;
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++)
        failed |= texts[i] ? json_add_string(json_ensure_array(document, "warnings"), texts[i]) : 0;
    return failed;
}

/* Of the largest database, which reaches the quota first. Before 3.4 etcd does not tell how much of it is in use. */
static int add_room(const struct cluster *cluster, json_object *document)
{
    const struct member *member = space_largest(cluster);
    if (!member->db_used_bytes)
        return 0;
    json_object *room = json_set_new_object(document, "room");
    return json_set_int(room, "quota_bytes", (int64_t)cluster->quota_bytes) |
           (space_has_notes(cluster) ? json_set_int(room, "limit_bytes", (int64_t)space_limit_bytes(cluster)) : 0) |
           json_set_int(room, "size_bytes", (int64_t)member->db_size_bytes) |
           json_set_int(room, "used_bytes", (int64_t)member->db_used_bytes) |
           json_set_bool(room, "is_full", alarm_find(cluster, ALARM_NOSPACE, NULL));
}

/* For etcd's own client. */
static int add_environment(struct cluster *cluster, json_object *document)
{
    const char *endpoints = "";
    array_each(cluster->members, cluster->count, member)
        if (member->url)
            endpoints = cluster_format(cluster, "%s%shttps://%%{%s}%s", endpoints, *endpoints ? "," : "", member->name,
                                       strrchr(member->base, ':'));
    return json_fill(document, JSON_OBJECT("environment", JSON_TEXT("ETCDCTL_API", "3"),
                                           JSON_TEXT("ETCDCTL_ENDPOINTS", endpoints),
                                           JSON_TEXT("ETCDCTL_CACERT", "secret:ca/certificate"),
                                           JSON_TEXT("ETCDCTL_CERT", "secret:client/certificate"),
                                           JSON_TEXT("ETCDCTL_KEY", "secret:client/key")));
}

int32_t consensus_status(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster;
    int32_t code = FIRST_FAILURE(consensus_read(&cluster, call, request), consensus_ask(&cluster));
    if (!code && cluster_is_for(&cluster, "join"))
        return cluster_tell_listed(&cluster);
    if (!code)
        code = FIRST_FAILURE(cluster_ask_role(&cluster), cluster_ask_peers(&cluster));
    if (code)
        return code;
    AUTO_JSON json_object *document = json_object_new_object();
    struct judgement judgement = judge(&cluster);
    const struct member *informed = cluster_find_best_informed(&cluster);
    int failed = cluster.out_of_memory ? MEMORIES_NO_MEMORY : 0;
    failed |= json_fill(document, JSON_TEXT("status", judgement.status), JSON_TEXT("message", judgement.message),
                        JSON_TEXT("leader", cluster.leader ? cluster.leader->name : NULL));
    failed |= informed ? json_set_int(document, "term", (int64_t)informed->term) : json_set(document, "term", NULL);
    failed |= informed ? json_set_int(document, "committed_index", (int64_t)informed->index)
                       : json_set(document, "committed_index", NULL);
    failed |= informed ? json_set_int(document, "applied_index", (int64_t)informed->applied)
                       : json_set(document, "applied_index", NULL);
    json_object *members = json_set_new_array(document, "members");
    for (size_t i = 0; i < cluster.count; i++)
        failed |= add_member(members, &cluster, &cluster.members[i]);
    failed |= add_warnings(&cluster, document);
    failed |= add_room(&cluster, document);
    failed |= add_environment(&cluster, document);
    const char *problem = NULL;
    code = data_report(&cluster, document);
    failed |= purge_report(&cluster, document); /* with the lineage that this has found */
    if (!code)
        code = servers_report(&cluster, document, &problem);
    if (code)
        return code;
    if (problem && !strcmp(judgement.status, "running"))
        failed |= json_fill(document, JSON_TEXT("status", "degraded"), JSON_BOOL("can_roll", true)) |
                  json_set_string(document, "message", cluster_format(&cluster, "%s; %s", judgement.message, problem));
    return plugin_result(call, failed || cluster.out_of_memory ? NULL : STEAL(document));
}
