/* estimate.c - how many calls a new deployment takes, when all goes well */

#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "sdk/kit/plugin.h"

/* One request makes an object, and one waits for it, where a service goes on after its answer. The outputs of instances
 * and addresses are seen in a list. Addresses are created ahead, so that they are listed again before the rest. */
static int add_requests(struct memories_call *call, const struct kind *kind, size_t count, json_object *calls)
{
    bool is_compute = kind->service == GCP_COMPUTE;
    const char *action = plugin_format(call, "%s.%s", kind->api_name ? kind->api_name : kind->collection,
                                       is_compute ? "insert" : "create");
    const char *wait = plugin_format(call, "%s.wait", kind->collection);
    const char *list = plugin_format(call, "%s.aggregatedList", kind->collection);
    size_t lists = kind == &kind_address ? 2 : kind == &kind_instance || kind == &kind_balancer;
    if (!action || !wait || !list)
        return MEMORIES_NO_MEMORY;
    return calls_add(calls, "create", action, count) | calls_add(calls, "wait", wait, is_compute ? count : 0) |
           calls_add(calls, "wait", list, lists);
}

static int add_kind(struct memories_call *call, const struct kind *kind, json_object *operations, json_object *calls)
{
    if (kind->count_calls)
        return kind->count_calls(call, operations, calls);
    size_t requests = kind == &kind_instance ? instances_request_count(call, operations) : json_count(operations);
    return requests ? add_requests(call, kind, requests, calls) : MEMORIES_NO_MEMORY;
}

static int add_kinds(struct cloud *cloud, struct memories_call *call, json_object *request, json_object *calls)
{
    return calls_add_by_kind(call, kinds, KINDS_COUNT, json_get_array(request, "operations"), add_kind, calls);
}

int32_t gcp_estimate(void *instance, struct memories_call *call, const char *request)
{
    return calls_estimate(instance, call, request, add_kinds,
                          "one more API call for each additional poll while a resource is not ready; once the "
                          "deployment is running, one call to list resources, and one call for each node to remove the "
                          "secrets from its metadata");
}
