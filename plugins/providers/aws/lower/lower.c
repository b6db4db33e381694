/* lower.c - the slot `lower`: the steps from a spec and its choices to objects of AWS, see lower.h */
#include "plugins/providers/aws/lower/lower.h"

#include "common/base/cleanup.h"
#include "plugins/providers/aws/nodes/user_data.h"

static lowering_step *const steps[] = {
    lower_network, lower_firewall, lower_role, lower_logs, lower_nodes, lower_balancer, lower_alarms,
};

int32_t aws_lower(void *instance, struct memories_call *call, const char *request)
{
    return lowering_run(instance, call, request, steps, ARRAY_COUNT(steps), user_data_check);
}
