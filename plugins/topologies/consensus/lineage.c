/*
 * lineage.c - tells one cluster's data from another's, see data.h
 *
 * A lineage is "CLUSTER-MARK". etcd derives the cluster's id from the founders' addresses and a token. A restore has a
 * token of its own, but members that found a cluster again get the id that they had. So the cluster also gets a random
 * mark when it is first seen to work. The mark is in the name of a role without permissions: that is replicated and
 * saved like the keys, and is none of them.
 *
 * A cluster that refuses the role has the lineage "CLUSTER".
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/etcd/grpc.h"
#include "sdk/kit/plugin.h"

#define ROLE_PREFIX "memories-lineage-"
#define MARK_DIGITS 16

static const char *recorded_lineage(const struct cluster *cluster)
{
    return json_get_string(data_record(cluster), "lineage");
}

bool lineage_has_recorded_id(const struct cluster *cluster, const struct member *member)
{
    const char *recorded = recorded_lineage(cluster);
    return recorded && member->answered && strtoull(recorded, NULL, 16) == member->cluster_id;
}

/* NULL: no lineage is on record, or one without a mark. */
static const char *recorded_mark(const struct cluster *cluster)
{
    const char *recorded = recorded_lineage(cluster), *dash = recorded ? strchr(recorded, '-') : NULL;
    return dash ? dash + 1 : NULL;
}

/* mark: may be NULL. */
static const char *make_lineage(struct cluster *cluster, const struct member *member, const char *mark)
{
    return cluster_format(cluster, "%" PRIx64 "%s%s", member->cluster_id, mark ? "-" : "", mark ? mark : "");
}

/* Two callers at once may each have added one. The recorded one counts then, or else the first. NULL: there is none. */
static const char *choose_mark(const struct cluster *cluster, json_object *roles)
{
    const char *first = NULL, *recorded = recorded_mark(cluster);
    json_each_string(roles, role) {
        const char *mark = text_after(role, ROLE_PREFIX);
        if (text_equals(mark, recorded))
            return recorded;
        if (mark && !first && strspn(mark, "0123456789abcdef") == MARK_DIGITS && !mark[MARK_DIGITS])
            first = mark;
    }
    return first;
}

static int32_t add_mark(struct cluster *cluster, const struct member *member, const char **lineage)
{
    const struct memories_http_response *response;
    uint64_t number;
    if (getentropy(&number, sizeof number))
        return plugin_fail_errno(cluster->call, errno, NULL, NULL, "can't get a random number");
    const char *mark = cluster_format(cluster, "%0*" PRIx64, MARK_DIGITS, number);
    int32_t code = cluster_post(cluster, member, "/v3/auth/role/add",
                                plugin_format(cluster->call, "{\"name\":\"" ROLE_PREFIX "%s\"}", mark), &response);
    if (!code && response->status == 200)
        *lineage = make_lineage(cluster, member, mark);
    return code;
}

/* Only a cluster with users denies the list, and a new one has none. */
static int32_t read_mark(struct cluster *cluster, const struct member *member, const char **lineage)
{
    const struct memories_http_response *response;
    const char *recorded = recorded_lineage(cluster);
    int32_t code = cluster_post(cluster, member, "/v3/auth/role/list", "{}", &response);
    if (!code && response->status == GRPC_DENIED)
        *lineage = recorded ? recorded : make_lineage(cluster, member, NULL);
    if (code || response->status != 200)
        return code;
    AUTO_JSON json_object *answer = json_tokener_parse(response->body);
    if (!answer)
        return MEMORIES_OK;
    const char *mark = choose_mark(cluster, json_get_array(answer, "roles"));
    if (!mark && !recorded)
        return add_mark(cluster, member, lineage);
    *lineage = make_lineage(cluster, member, mark);
    return MEMORIES_OK;
}

/* Nobody has written since the core last looked. Such a cluster is spared the request. */
static bool is_at_rest(const struct cluster *cluster, const struct member *member)
{
    json_object *record = data_record(cluster);
    return member_revision(member) == json_get_int(record, "revision", 0) && !json_get_bool(record, "lost", false) &&
           !json_get_bool(cluster->request, "verify", false);
}

/* For a member with a majority. *lineage stays NULL if it does not tell. */
static int32_t find_lineage(struct cluster *cluster, const struct member *member, const char **lineage)
{
    if (!data_record(cluster))
        return read_mark(cluster, member, lineage);
    if (!lineage_has_recorded_id(cluster, member))
        *lineage = make_lineage(cluster, member, NULL);
    else if (!recorded_mark(cluster) || is_at_rest(cluster, member))
        *lineage = recorded_lineage(cluster);
    return *lineage ? MEMORIES_OK : read_mark(cluster, member, lineage);
}

static bool is_unguarded(const struct cluster *cluster)
{
    return json_get_int(json_get(cluster->request, "spec"), "revision", 0) < CONSENSUS_REVISION_GUARDED;
}

/* After a loss, a member without the guard may have founded the cluster again. */
static bool may_have_founded(const struct cluster *cluster, const struct member *member)
{
    return json_get_bool(data_record(cluster), "lost", false) && member != data_find_best(cluster) &&
           is_unguarded(cluster);
}

/* Roles can't be read without a majority, so the id has to do. speaker: may be NULL. */
static const char *guess_lineage(struct cluster *cluster, const struct member *member, const struct member *speaker)
{
    if (lineage_has_recorded_id(cluster, member))
        return may_have_founded(cluster, member) ? NULL : recorded_lineage(cluster);
    bool is_other = data_record(cluster) || (speaker && speaker->cluster_id != member->cluster_id);
    return is_other ? make_lineage(cluster, member, NULL) : NULL;
}

static bool works_with(const struct member *member, const struct member *other)
{
    return member->answered && member->cluster_id == other->cluster_id &&
           (member->is_current || (member->leader && member->leader == other->leader));
}

/* A learner answers nothing but its status. */
static const struct member *find_speaker(const struct cluster *cluster)
{
    if (cluster->spokesman && cluster->spokesman->is_current)
        return cluster->spokesman;
    array_each(cluster->members, cluster->count, member)
        if (member->is_current && !member->learner)
            return member;
    return NULL;
}

/* Members that have founded the cluster again have its id, so a survivor follows them in the end. It keeps its keys,
 * and only its revision gives it away. */
static bool may_differ(const struct cluster *cluster, const struct member *member, const struct member *speaker)
{
    return is_unguarded(cluster) && recorded_mark(cluster) && member->is_current && !member->learner &&
           member_revision(member) != member_revision(speaker);
}

static bool has_recorded_lineage(const struct cluster *cluster, const struct member *member)
{
    return member->lineage && recorded_lineage(cluster) && !strcmp(member->lineage, recorded_lineage(cluster));
}

/* The log that such a survivor follows is not that of its data. */
static void set_survivors_apart(struct cluster *cluster)
{
    bool is_split = false;
    array_each(cluster->members, cluster->count, member)
        is_split |= member->is_current && member->lineage && !has_recorded_lineage(cluster, member);
    for (size_t i = 0; is_split && i < cluster->count; i++)
        if (has_recorded_lineage(cluster, &cluster->members[i]))
            cluster->members[i].is_current = false;
}

int32_t lineage_ask(struct cluster *cluster)
{
    const struct member *speaker = find_speaker(cluster);
    const char *lineage = NULL;
    int32_t code = speaker ? find_lineage(cluster, speaker, &lineage) : MEMORIES_OK;
    array_each_while(cluster->members, cluster->count, member, !code) {
        if (!member->answered)
            continue;
        if (!speaker || !works_with(member, speaker))
            member->lineage = guess_lineage(cluster, member, speaker);
        else if (may_differ(cluster, member, speaker))
            code = find_lineage(cluster, member, &member->lineage);
        else
            member->lineage = lineage;
    }
    set_survivors_apart(cluster);
    return code;
}
