/* lower.c - the slot `lower`: the steps from a spec and its choices to objects of Azure, see lower.h */
#include "plugins/providers/azure/lower/lower.h"

#include "common/base/cleanup.h"
#include "plugins/providers/azure/nodes/user_data.h"

static lowering_step *const steps[] = {
    lower_group, lower_firewall, lower_network, lower_nodes, lower_balancer, lower_alerts, lower_logs,
};

int32_t azure_lower(void *instance, struct memories_call *call, const char *request)
{
    return lowering_run(instance, call, request, steps, ARRAY_COUNT(steps), user_data_check);
}
