/* unplanned.c - one operation on recorded resources as they are, whatever is desired of them */
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/executor.h"
#include "core/store/resource.h"

/* The recorded inputs of an unfinished creation or update may be the refused ones. A provider that gets them with a
 * stop would go on with that work. */
static struct plan_operation operation_on(json_object *resource, enum operation_kind kind)
{
    bool is_aside = kind != OPERATION_FORGET &&
                    (resource_in_doubt(resource, OPERATION_CREATE) || resource_in_doubt(resource, OPERATION_UPDATE));
    return (struct plan_operation){ .kind = kind,
                                    .key = resource_key(resource),
                                    .type = resource_type(resource),
                                    .node = resource_node(resource),
                                    .outputs = resource_outputs(resource),
                                    .recorded = resource,
                                    .made_of = is_aside ? NULL : resource_inputs(resource),
                                    .token = resource_token(resource),
                                    .generation = (uint32_t)resource_generation(resource),
                                    .is_aside = is_aside };
}

static int run_on_each(struct engine *engine, json_object *resources, enum operation_kind kind, bool stopped,
                       memories_error **error)
{
    struct plan plan = { .count = json_count(resources) };
    AUTO_FREE struct plan_operation *operations = calloc(plan.count + 1, sizeof *operations);
    if (!operations)
        return error_no_memory(error);
    plan.operations = operations;
    for (size_t i = 0; i < plan.count; i++)
        operations[i] = operation_on(json_object_array_get_idx(resources, i), kind);
    return engine_execute(engine, &plan, resources, stopped, true, error);
}

int engine_forget(struct engine *engine, json_object *nodes, bool stopped, memories_error **error)
{
    struct engine silent = *engine;
    silent.on_event = NULL;
    return run_on_each(&silent, nodes, OPERATION_FORGET, stopped, error);
}

bool engine_is_machine(const struct plugin *provider, json_object *resource)
{
    json_object *types = json_get_object(provider->description, "resource_types");
    return json_get_bool(json_get_object(types, resource_type(resource)), "power", false);
}

bool engine_may_run(const struct engine *engine, json_object *resource)
{
    const char *state = resource_state_name(resource);
    return engine_is_machine(engine->provider, resource) && (!strcmp(state, "ready") || !strcmp(state, "pending"));
}

/* A doubt about a stop or start is what the failed run has left: that call is not repeated. */
static bool is_to_switch(const struct engine *engine, json_object *resource, bool stopped)
{
    if (json_get(engine->except.nodes, resource_node(resource)))
        return false;
    if (stopped)
        return engine_may_run(engine, resource) && !resource_in_doubt(resource, OPERATION_STOP);
    return engine_is_machine(engine->provider, resource) && resource_state(resource) == RESOURCE_STOPPED &&
           !resource_doubt(resource);
}

int engine_switch_rest(struct engine *engine, bool stopped, memories_error **error)
{
    AUTO_JSON json_object *recorded = store_resource_list(engine->store, engine->deployment, error);
    AUTO_JSON json_object *rest = json_object_new_array();
    if (!recorded)
        return MEMORIES_FAILED;
    json_each(recorded, resource)
        if (is_to_switch(engine, resource, stopped) && json_add(rest, json_ref(resource)))
            return error_no_memory(error);
    return run_on_each(engine, rest, stopped ? OPERATION_STOP : OPERATION_START, stopped, error);
}
