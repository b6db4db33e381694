/* release.c - lets members leave, unless they may have the last copy of the data */
#include "common/base/json.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"

/* The check of a heal comes before the core records that the data are given up. */
static bool is_barred_by_loss(const struct cluster *cluster)
{
    bool may_give_up = json_get_bool(cluster->request, "check", false) && cluster_is_for(cluster, "heal");
    return data_find_outvoted(cluster) || (cluster->spokesman && data_are_lost(cluster) && !may_give_up);
}

int32_t consensus_release(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster;
    int32_t code = consensus_read(&cluster, call, request);
    if (code || (code = consensus_ask(&cluster)))
        return code;
    return is_barred_by_loss(&cluster) ? data_fail_lost(&cluster) : cluster_answer_release(&cluster);
}
