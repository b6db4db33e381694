/* estimate.c - how many calls a new deployment or a change takes, when all goes well */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/kinds/kinds.h"

/* What the plan has looked at, the change looks at again; who is asking is known by then. */
static int add_look(struct aws *aws, json_object *calls)
{
    int failed = 0;
    LOCK_SCOPE(&aws->cloud.lock);
    json_each_member(aws->looked, action, count) {
        if (strcmp(action, "GetCallerIdentity") != 0)
            failed |= calls_add(calls, "read", action, (size_t)json_object_get_int64(count));
    }
    return failed;
}

int kind_count_calls(const struct kind *kind, json_object *operation, json_object *calls)
{
    if (operation_is(operation, "update"))
        return calls_add(calls, "update", kind->update ? kind->update : "CreateTags", kind->update || kind->tag_type);
    if (operation_is(operation, "delete"))
        return kind->destroy ? calls_add(calls, "delete", kind->destroy, 1) : 0;
    int failed = calls_add(calls, "create", kind->create, 1);
    if (kind->takes_time)
        failed |= calls_add(calls, "wait", snapshot_question(kind->list, NULL).action, 1);
    return failed;
}

static int add_kind(struct memories_call *call, const struct kind *kind, json_object *operations, json_object *calls)
{
    if (kind->count_calls)
        return kind->count_calls(call, operations, calls);
    int failed = 0;
    json_each(operations, operation)
        failed |= kind_count_calls(kind, operation, calls);
    return failed;
}

/* ---- Static addresses ---- */

/* Whether the plan allocates the static address of this node, or with NULL that of any node. */
static bool allocates_address(json_object *operations, const char *node)
{
    json_each(operations, operation) {
        const char *owner = text_after(json_get_string(operation, "key"), ADDRESS_PREFIX);
        if (owner && operation_is(operation, "create") && (!node || !strcmp(owner, node)))
            return true;
    }
    return false;
}

/* The core allocates them in a run of their own, so that the rest begins with another refresh. */
static int add_look_after_allocation(struct aws *aws, bool is_change, json_object *calls)
{
    pthread_mutex_lock(&aws->cloud.lock);
    bool lists_addresses = is_change && json_get(aws->looked, "DescribeAddresses");
    pthread_mutex_unlock(&aws->cloud.lock);
    return (is_change ? add_look(aws, calls) : 0) | calls_add(calls, "read", "DescribeAddresses", !lists_addresses);
}

/* Instances that have got their addresses are looked at once more, all together. */
static int add_associations(json_object *operations, json_object *calls)
{
    size_t gained = 0, lost = 0;
    json_each(operations, operation) {
        bool has = json_get(json_get_object(operation, "inputs"), "access_address");
        bool had = json_get(json_get_object(operation, "before"), "access_address");
        if (operation_is(operation, "create")) {
            gained += has;
        } else if (operation_is(operation, "update")) {
            gained += has && (!had || allocates_address(operations, json_get_string(operation, "node")));
            lost += had && !has;
        }
    }
    return calls_add(calls, "create", "AssociateAddress", gained) |
           calls_add(calls, "wait", "DescribeInstances", gained > 0) |
           calls_add(calls, "update", "DescribeAddresses", lost) |
           calls_add(calls, "update", "DisassociateAddress", lost);
}

/* ---- The slot ---- */

static int add_all(struct cloud *cloud, struct memories_call *call, json_object *request, json_object *calls)
{
    json_object *operations = json_get_array(request, "operations");
    bool is_change = json_get_bool(request, "change", false);
    int failed = is_change ? add_look((struct aws *)cloud, calls) : 0;
    if (allocates_address(operations, NULL))
        failed |= add_look_after_allocation((struct aws *)cloud, is_change, calls);
    return FIRST_FAILURE(failed, calls_add_by_kind(call, kinds, KINDS_COUNT, operations, add_kind, calls),
                         add_associations(operations, calls));
}

int32_t aws_estimate(void *instance, struct memories_call *call, const char *request)
{
    return calls_estimate(instance, call, request, add_all,
                          "one more API call for each additional poll while a resource is not ready");
}
