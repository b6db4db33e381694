/* probe.c - asks the members, and holds their answers against the data on record */
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"

int32_t consensus_read(struct cluster *cluster, struct memories_call *call, const char *request)
{
    *cluster = (struct cluster){ .call = call };
    json_object *document = plugin_parse(call, request, "request"), *spec = json_get_object(document, "spec");
    if (!document)
        return MEMORIES_INTERNAL;
    int32_t code = cluster_read(cluster, call, document, consensus_client_port(spec), consensus_peer_port(spec));
    cluster->quota_bytes = space_quota_bytes(spec);
    return code;
}

/* A member may have told its status before the read of its health check made it catch up. Only an answer after that
 * shows that it lacks recorded writes. */
static bool seems_behind(const struct cluster *cluster, const struct member *member)
{
    return member->is_current && lineage_has_recorded_id(cluster, member) &&
           member_revision(member) < json_get_int(data_record(cluster), "revision", 0);
}

static void name_alarms(struct cluster *cluster)
{
    const char *text = alarm_text(cluster, ALARM_CORRUPT);
    array_each(cluster->members, cluster->count, member)
        if (!member->healthy && alarm_is_known_to(member, ALARM_CORRUPT, NULL))
            member->problem = text;
}

int32_t consensus_ask(struct cluster *cluster)
{
    int32_t code = cluster_ask(cluster);
    array_each_while(cluster->members, cluster->count, member, !code)
        if (seems_behind(cluster, member))
            code = cluster_ask_again(cluster, member);
    if (code)
        return code;
    name_alarms(cluster);
    data_find_strangers(cluster);
    cluster_find_leader(cluster);
    return MEMORIES_OK;
}
