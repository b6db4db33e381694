/* plan.c - turns the differences between desired and observed state into operations, see plan.h */
#include "core/engine/plan.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/engine/plan_diff.h"
#include "core/engine/plan_order.h"
#include "core/store/resource.h"

const char *operation_name(enum operation_kind kind)
{
    static const char *const names[] = { "create", "update", "delete", "stop", "start", "forget" };
    return names[kind];
}

/* ---- Operations ---- */

static const struct plan_cause to_stop = { .why = REASON_POWER, .text = "is to be stopped" };
static const struct plan_cause to_run = { .why = REASON_POWER, .text = "is to run" };
static const struct plan_cause unwanted = { .why = REASON_UNWANTED, .text = "is not wanted any more" };

static uint32_t next_generation(const struct planner *planner, const struct plan_item *item)
{
    int64_t last = json_get_int(planner->request->generations, item->key, 0);
    int64_t recorded = json_get_int(item->recorded, "generation", 0);
    if (item->repeats)
        return (uint32_t)recorded;
    int64_t before = last > recorded ? last : recorded, floor = planner->request->generation_floor;
    return (uint32_t)((before > floor ? before : floor) + 1);
}

/* unit: as in struct plan_operation. */
static int add_operation(struct planner *planner, const struct plan_item *item, enum operation_kind kind,
                         struct plan_cause cause, uint32_t unit, size_t *position)
{
    json_object *source = kind == OPERATION_DELETE ? item->recorded : item->wanted;
    /* A stop or start that follows an update gets the new inputs too, or else a provider would undo it. */
    bool writes = kind == OPERATION_CREATE || item->fate == FATE_UPDATE;
    bool is_new = kind == OPERATION_CREATE && !item->repeats;
    enum resource_state state = resource_state(item->recorded);

    struct plan_operation operation = {
        .kind = kind,
        .key = item->key,
        .type = resource_type(source),
        .node = resource_node(source),
        .reason = cause.text,
        .why = cause.why,
        .inputs = writes ? resource_inputs(item->wanted) : NULL,
        .depends_on_keys = writes ? item->depends_on : NULL,
        .outputs = kind == OPERATION_CREATE ? NULL : resource_outputs(item->recorded),
        .recorded = item->recorded,
        .made_of = writes ? NULL : resource_inputs(item->recorded),
        .token = is_new ? NULL : resource_token(item->recorded),
        .generation =
            kind == OPERATION_CREATE ? next_generation(planner, item) : (uint32_t)resource_generation(item->recorded),
        .replaces = kind == OPERATION_CREATE && state != RESOURCE_NO_STATE && state != RESOURCE_PLANNED,
        .resizes = kind == OPERATION_UPDATE && item->resizes,
        .shrinks = cause.shrinks,
        .unit = unit,
    };
    if (!cause.text)
        return error_no_memory(planner->error);

    *position = planner->plan->count++;
    planner->plan->operations[*position] = operation;
    return 0;
}

/* Only a running node that is interrupted has to wait for its turn: the others do not miss one that is not running. */
static uint32_t unit_of(struct planner *planner, const struct plan_item *item)
{
    bool node = item->wanted && json_get_bool(planner_type_of(planner, item->wanted), "is_node", false);
    enum resource_state state = resource_state(item->recorded);
    bool keeps_running = item->fate == FATE_UPDATE && !item->needs_restart;
    if (!node || state != RESOURCE_READY || planner->request->stopped || keeps_running)
        return 0;
    return ++planner->plan->unit_count;
}

static int add_power(struct planner *planner, struct plan_item *item)
{
    enum resource_state state = resource_state(item->recorded);
    if (state == RESOURCE_NO_STATE || !json_get_bool(planner_type_of(planner, item->wanted), "power", false))
        return 0;

    bool may_run = state == RESOURCE_READY || resource_is_unread(item->recorded);
    bool is_spared = json_get(planner->request->kept_running, item->key);
    if (planner->request->stopped && may_run && !is_spared)
        return add_operation(planner, item, OPERATION_STOP, to_stop, 0, &item->power);
    if (!planner->request->stopped && state == RESOURCE_STOPPED)
        return add_operation(planner, item, OPERATION_START, to_run, 0, &item->power);
    return 0;
}

static int add_operations(struct planner *planner, struct plan_item *item)
{
    item->remove = item->create = item->update = item->power = NO_OPERATION;
    if (!item->wanted)
        return add_operation(planner, item, OPERATION_DELETE, unwanted, 0, &item->remove);

    uint32_t unit = item->fate == FATE_REPLACE || item->fate == FATE_UPDATE ? unit_of(planner, item) : 0;
    int failed = 0;
    if (item->fate == FATE_REPLACE)
        failed = add_operation(planner, item, OPERATION_DELETE, item->cause, unit, &item->remove);
    if (!failed && plan_item_is_created(item))
        failed = add_operation(planner, item, OPERATION_CREATE, item->cause, unit, &item->create);
    if (item->fate == FATE_UPDATE)
        failed = add_operation(planner, item, OPERATION_UPDATE, item->cause, unit, &item->update);
    if (!failed && !plan_item_is_created(item))
        failed = add_power(planner, item);
    return failed;
}

/* ---- The plan ---- */

static int add_once(const char *key, void *set)
{
    return json_set(set, key, NULL);
}

/* The keys of all that a resource depends on, stated and by reference, each once; belongs to the plan. */
static json_object *dependency_keys(struct planner *planner, json_object *resource)
{
    AUTO_JSON json_object *set = json_object_new_object();
    json_object *keys = set && !graph_each_dependency(resource, add_once, set) ? json_keys(set) : NULL;
    return !keys || json_add(planner->plan->kept, keys) ? NULL : keys;
}

static int add_item(struct planner *planner, json_object *resource, bool wanted)
{
    const char *key = resource_key(resource);
    struct plan_item *item = planner_find(planner, key);
    if (!item) {
        item = &planner->items[planner->count];
        item->key = key;
        if (json_set_int(planner->index, key, (int64_t)planner->count++))
            return error_no_memory(planner->error);
    }

    if (wanted) {
        item->wanted = resource;
        item->depends_on = dependency_keys(planner, resource);
    } else {
        item->recorded = resource;
    }
    if ((wanted && !item->depends_on) || json_add(planner->plan->kept, json_ref(resource)))
        return error_no_memory(planner->error);
    return 0;
}

static int collect_items(struct planner *planner)
{
    json_object *desired = planner->request->desired, *recorded = planner->request->recorded;
    size_t most = json_count(desired) + json_count(recorded);
    planner->items = calloc(most + 1, sizeof *planner->items);
    planner->index = json_object_new_object();
    planner->plan->kept = json_object_new_array();
    planner->plan->operations = calloc(2 * most + 1, sizeof *planner->plan->operations);
    if (!planner->items || !planner->index || !planner->plan->kept || !planner->plan->operations)
        return error_no_memory(planner->error);

    int failed = 0;
    json_each_while(desired, resource, !failed)
        failed = add_item(planner, resource, true);
    json_each_while(recorded, resource, !failed)
        failed = add_item(planner, resource, false);
    return failed;
}

static int make(struct planner *planner)
{
    int failed = collect_items(planner);
    if (failed)
        return failed;

    plan_diff(planner);
    for (size_t i = 0; i < planner->count; i++) {
        failed = add_operations(planner, &planner->items[i]);
        if (failed)
            return failed;
    }

    return plan_order(planner);
}

struct plan *plan_make(const struct plan_request *request, memories_error **error)
{
    if (graph_check(request->desired, request->resource_types, error))
        return NULL;

    AUTO_PLAN struct plan *plan = calloc(1, sizeof *plan);
    if (!plan)
        return error_null(error);

    struct planner planner = { .request = request, .plan = plan, .error = error };
    int failed = make(&planner);
    json_object_put(planner.index);
    free(planner.items);
    return failed ? NULL : STEAL(plan);
}

void plan_free(struct plan *plan)
{
    if (!plan)
        return;
    for (size_t i = 0; i < plan->count; i++)
        free(plan->operations[i].successors);
    free(plan->operations);
    json_object_put(plan->kept);
    free(plan);
}

json_object *plan_json(const struct plan *plan)
{
    size_t ordered;
    AUTO_FREE size_t *order_of = plan_execution_order(plan, &ordered);
    AUTO_FREE json_object **by_position = calloc(plan->count + 1, sizeof(json_object *));
    AUTO_JSON json_object *list = json_object_new_array();
    if (!order_of || !by_position || !list)
        return NULL;

    for (size_t i = 0; i < plan->count; i++) {
        const struct plan_operation *operation = &plan->operations[order_of[i]];
        json_object *entry = by_position[order_of[i]] = json_add_new_object(list);
        if (json_fill(entry, JSON_TEXT("operation", operation_name(operation->kind)), JSON_TEXT("key", operation->key),
                      JSON_TEXT("type", operation->type), JSON_TEXT("node", operation->node),
                      JSON_TEXT("reason", operation->reason), JSON_NEW("depends_on", json_object_new_array())))
            return NULL;
    }

    for (size_t i = 0; i < plan->count; i++) {
        const struct plan_operation *before = &plan->operations[order_of[i]];
        for (size_t k = 0; k < before->successor_count; k++) {
            json_object *waits_for = json_get(by_position[before->successors[k]], "depends_on");
            if (!json_has_string(waits_for, before->key) && json_add_string(waits_for, before->key))
                return NULL;
        }
    }
    return STEAL(list);
}
