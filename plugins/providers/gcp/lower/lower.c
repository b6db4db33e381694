/* lower.c - the slot `lower`: the steps from a spec and its choices to objects of Google Cloud, see lower.h */
#include "plugins/providers/gcp/lower/lower.h"

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/nodes/user_data.h"

static lowering_step *const steps[] = {
    lower_network, lower_firewall, lower_watching, lower_nodes, lower_balancer,
};

int32_t gcp_lower(void *instance, struct memories_call *call, const char *request)
{
    return lowering_run(instance, call, request, steps, ARRAY_COUNT(steps), user_data_check);
}
