/* estimate.c - how many calls a new deployment takes, when all goes well */
#include <string.h>

#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "sdk/kit/plugin.h"

static int add_kind(struct memories_call *call, const struct kind *kind, json_object *operations, json_object *calls)
{
    if (kind->count_calls)
        return kind->count_calls(call, operations, calls);
    const char *name = kind->provider ? strrchr(kind->provider, '/') + 1 : "resourceGroups";
    const char *action = plugin_format(call, "%s.createOrUpdate", name);
    return action ? calls_add(calls, "create", action, json_count(operations)) : MEMORIES_NO_MEMORY;
}

static int add_kinds(struct cloud *cloud, struct memories_call *call, json_object *request, json_object *calls)
{
    return calls_add_by_kind(call, kinds, KINDS_COUNT, json_get_array(request, "operations"), add_kind, calls);
}

int32_t azure_estimate(void *instance, struct memories_call *call, const char *request)
{
    return calls_estimate(instance, call, request, add_kinds,
                          "one API call for each poll while a resource is not ready; once the deployment is running, "
                          "one call to list resources, and one call for each node to remove the secrets from its user "
                          "data");
}
