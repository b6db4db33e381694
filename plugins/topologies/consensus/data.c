/* data.c - compares the members with the data that the core has on record, and reports their copies, see data.h */
#include "plugins/topologies/consensus/data.h"

#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

#define SET "keys"

static json_object *set_of(const struct cluster *cluster)
{
    return json_get_object(json_get_object(cluster->request, "data"), SET);
}

json_object *data_record(const struct cluster *cluster)
{
    return json_get_string(set_of(cluster), "lineage") ? set_of(cluster) : NULL;
}

bool data_are_given_up(const struct cluster *cluster)
{
    return json_get_bool(set_of(cluster), "given_up", false);
}

const struct member *data_find_best(const struct cluster *cluster)
{
    return cluster_find_member(cluster, json_get_string(data_record(cluster), "best"));
}

bool data_are_damaged(const struct cluster *cluster, const struct member *member)
{
    return json_has_string(json_get_array(data_record(cluster), "damaged"), member->name);
}

static const struct member *find_current(const struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        if (member->is_current)
            return member;
    return NULL;
}

/* A member that shows which cluster has had a majority last. One of an unrecorded cluster does so by answering at all,
 * also during an election or when its health check is late. */
static const struct member *find_witness(const struct cluster *cluster)
{
    const struct member *witness = find_current(cluster);
    array_each_while(cluster->members, cluster->count, member, !witness && data_record(cluster))
        if (member->answered && !lineage_has_recorded_id(cluster, member))
            witness = member;
    return witness;
}

/* An etcd that has started without its majority answers nobody, so silence does not speak against a member. Without a
 * record only the answers tell that there are two clusters. */
const struct member *data_find_outvoted(const struct cluster *cluster)
{
    const struct member *witness = find_witness(cluster), *silent = NULL;
    if (!witness || lineage_has_recorded_id(cluster, witness))
        return NULL;
    array_each(cluster->members, cluster->count, member) {
        bool is_of_other = member->answered && member->cluster_id != witness->cluster_id;
        if (data_record(cluster) ? lineage_has_recorded_id(cluster, member) : is_of_other)
            return member;
        bool is_there = !strcmp(member->state, "ready") || !strcmp(member->state, "stopped");
        if (!member->answered && is_there && data_record(cluster) && (!silent || member->is_mute))
            silent = member;
    }
    return silent;
}

void data_find_strangers(struct cluster *cluster)
{
    const struct member *outvoted = data_find_outvoted(cluster);
    array_each_while(cluster->members, cluster->count, member, outvoted) {
        if (!member->answered || member->cluster_id == outvoted->cluster_id)
            continue;
        member->is_stranger = true;
        member->healthy = false;
        member->problem = "the etcd member has lost its data, and belongs to a new cluster instead of the original one";
    }
}

static bool has_recorded_data(const struct cluster *cluster, const struct member *member)
{
    return member && member->is_current && lineage_has_recorded_id(cluster, member) &&
           member_revision(member) >= json_get_int(data_record(cluster), "revision", 0);
}

/* The core may not know it yet, as in the `start` after the loss. If it does, a best copy in the working cluster means
 * that only some members lack data; replacing those is the remedy. */
bool data_are_lost(const struct cluster *cluster)
{
    if (json_get_bool(data_record(cluster), "lost", false))
        return !has_recorded_data(cluster, data_find_best(cluster));
    array_each(cluster->members, cluster->count, member)
        if (has_recorded_data(cluster, member))
            return false;
    return data_record(cluster) && find_current(cluster);
}

int32_t data_fail_lost(struct cluster *cluster)
{
    struct memories_call *call = cluster->call;
    const char *id = cluster->deployment;
    const struct member *holder = data_find_best(cluster) ? data_find_best(cluster) : data_find_outvoted(cluster);
    if (!holder)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                           plugin_format(call,
                                         "restore the data with `memories restore %s FILE`, or accept the loss with "
                                         "`memories heal %s --allow-data-loss`",
                                         id, id),
                           "the members of %s have lost their data", id);
    return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                       plugin_format(call,
                                     "save the data with `memories backup %s FILE`, then restore it to all members "
                                     "with `memories restore %s FILE`",
                                     id, id),
                       "most members of %s have lost their data; %s %s the data", id, holder->name,
                       holder->answered ? "still has" : "may still have");
}

static int add_copy(json_object *copies, const struct member *member)
{
    json_object *copy = json_add_new_object(copies);
    int failed = json_set_string(copy, "node", member->name);
    if (!member->lineage)
        return failed;
    failed |= json_fill(copy, JSON_TEXT("lineage", member->lineage), JSON_INT("revision", member_revision(member)));
    failed |= member->is_current ? json_set_bool(copy, "current", true) : 0;
    failed |= member->verdict ? json_set_bool(copy, "damaged", member->verdict == VERDICT_DIFFERS) : 0;
    return failed;
}

int32_t data_report(struct cluster *cluster, json_object *document)
{
    int32_t code = lineage_ask(cluster);
    if (!code && json_get_bool(cluster->request, "verify", false))
        code = verify_members(cluster);
    if (code)
        return code;
    json_object *copies = json_set_new_array(json_set_new_object(json_set_new_object(document, "data"), SET), "copies");
    int failed = 0;
    array_each(cluster->members, cluster->count, member)
        failed |= add_copy(copies, member);
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}
