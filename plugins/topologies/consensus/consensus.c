/* consensus.c - the entry points of the consensus topology */
#include "plugins/topologies/consensus/consensus.h"

#include <memories/version.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* consensus.json */
extern const char *const consensus_description;

static int32_t consensus_describe(struct memories_call *call)
{
    return plugin_host->result(call, consensus_description);
}

static int32_t act(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster = { 0 };
    int32_t code = consensus_read(&cluster, call, request);
    bool purges = json_says(cluster.request, "action", "purge");
    if (!code && !purges && !json_says(cluster.request, "action", "move-leader"))
        return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, NULL,
                           "a consensus cluster supports only the actions move-leader and purge");
    if (!code)
        code = consensus_ask(&cluster);
    if (code || cluster.out_of_memory)
        return code ? code : plugin_no_memory(call);
    return purges ? purge_step(&cluster) : leader_move(&cluster);
}

static const struct memories_topology_ops consensus_ops = {
    .size = sizeof consensus_ops,
    .init = plugin_init,
    .describe = consensus_describe,
    .plan = consensus_plan,
    .converge = consensus_converge,
    .status = consensus_status,
    .release = consensus_release,
    .backup = consensus_backup,
    .restore = consensus_restore,
    .act = act,
};

MEMORIES_PLUGIN(topology, consensus, MEMORIES_VERSION, "Apache-2.0", "https://github.com/memories-dev/memories",
                MEMORIES_THREADS_CONCURRENT, 0, &consensus_ops, sizeof consensus_ops)
