/* calls.c - how many calls a deployment takes, see calls.h */
#include "plugins/common/cloud/inspect/calls.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/kinds/kinds.h"

int calls_forget(struct cloud *cloud)
{
    json_object *none = json_object_new_object();
    LOCK_SCOPE(&cloud->lock);
    if (none)
        json_replace(&cloud->called, none);
    return none ? 0 : MEMORIES_NO_MEMORY;
}

int calls_note(struct cloud *cloud, const char *action, size_t count)
{
    LOCK_SCOPE(&cloud->lock);
    return json_set_int(cloud->called, action, json_get_int(cloud->called, action, 0) + (int64_t)count);
}

int calls_add(json_object *calls, const char *step, const char *action, size_t count)
{
    json_each(calls, line)
        if (!strcmp(json_get_string(line, "action"), action) && !strcmp(json_get_string(line, "step"), step))
            return json_set_int(line, "count", json_get_int(line, "count", 0) + (int64_t)count);
    return count ? json_add_object(calls, JSON_TEXT("step", step), JSON_TEXT("action", action),
                                   JSON_INT("count", (int64_t)count))
                 : 0;
}

bool operation_is(json_object *operation, const char *name)
{
    return json_says(operation, "operation", name);
}

size_t operations_count(json_object *operations, const char *name)
{
    size_t count = 0;
    json_each(operations, operation)
        count += operation_is(operation, name);
    return count;
}

/* A new array; NULL: no memory. */
static json_object *operations_of_type(json_object *operations, const char *type)
{
    AUTO_JSON json_object *chosen = json_object_new_array();
    int failed = !chosen;
    json_each_while(operations, operation, !failed)
        if (json_says(operation, "type", type))
            failed = json_add(chosen, json_ref(operation));
    return failed ? NULL : STEAL(chosen);
}

int calls_add_by_kind(struct memories_call *call, const struct kind *const *table, size_t count,
                      json_object *operations, calls_of_kind *add, json_object *calls)
{
    int failed = 0;
    for (size_t i = 0; !failed && i < count; i++) {
        AUTO_JSON json_object *own = operations_of_type(operations, kind_type(table[i]));
        failed = !own ? MEMORIES_NO_MEMORY : json_count(own) ? add(call, table[i], own, calls) : 0;
    }
    return failed;
}

static int add_noted(struct cloud *cloud, json_object *calls)
{
    int failed = 0;
    LOCK_SCOPE(&cloud->lock);
    json_each_member(cloud->called, action, count)
        failed |= calls_add(calls, "prepare", action, (size_t)json_object_get_int64(count));
    return failed;
}

int32_t calls_estimate(struct cloud *cloud, struct memories_call *call, const char *request,
                       int (*add)(struct cloud *cloud, struct memories_call *call, json_object *request,
                                  json_object *calls),
                       const char *more)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of estimate");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *calls = json_set_new_array(result, "calls");
    int failed =
        !calls || add_noted(cloud, calls) || add(cloud, call, document, calls) || json_set_string(result, "more", more);
    return failed ? plugin_no_memory(call) : plugin_result(call, STEAL(result));
}
