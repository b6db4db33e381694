/* postgres.c - the entry points of the postgres topology */
#include "data.h"

#include <memories/version.h>

/* postgres.json */
extern const char *const postgres_description;

static int32_t postgres_describe(struct memories_call *call)
{
    return plugin_host->result(call, postgres_description);
}

static const struct memories_topology_ops postgres_ops = {
    .size = sizeof postgres_ops,
    .init = plugin_init,
    .describe = postgres_describe,
    .plan = postgres_plan,
    .converge = postgres_converge,
    .status = postgres_status,
    .release = postgres_release,
    .backup = postgres_backup,
    .restore = postgres_restore,
    .act = postgres_act,
};

MEMORIES_PLUGIN(topology, postgres, MEMORIES_VERSION, "Apache-2.0", "https://github.com/memories-dev/memories",
                MEMORIES_THREADS_CONCURRENT, 0, &postgres_ops, sizeof postgres_ops)
