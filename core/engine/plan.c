/* plan.c - the difference between the desired and the observed state, as operations in order */
#include "core/engine/plan.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "core/engine/graph.h"

const char *operation_name(enum operation_kind kind)
{
    static const char *const names[] = { "create", "update", "delete", "stop", "start", "forget" };
    return names[kind];
}

/* ---- What happens to each resource ---- */

/* Why a resource is not left as it is. */
struct cause {
    enum plan_reason why;
    const char *text; /* for people */
};

enum fate { FATE_KEEP, FATE_CREATE, FATE_REPLACE, FATE_UPDATE };

/* The position of an operation that is not in the plan. */
#define NO_OPERATION ((size_t)-1)

/* A key that is desired, recorded or both, with the positions of its operations in the plan. */
struct item {
    const char *key;
    json_object *wanted;
    json_object *recorded;
    json_object *depends_on; /* keys of the resources that the desired one depends on */
    bool is_judged;
    enum fate fate;
    bool repeats;       /* its creation is repeated with the recorded token */
    bool needs_restart; /* its update changes an input that can't change while it runs */
    bool resizes;       /* its update changes a number in `grows` */
    struct cause cause;
    size_t remove, create, update, power;
};

struct planner {
    const struct plan_request *request;
    struct plan *plan;
    /* {key: position in items}: first the desired resources in their order, then those that are only recorded. */
    json_object *index;
    struct item *items;
    size_t count;
    memories_error **error;
};

static json_object *type_of(const struct planner *planner, json_object *resource)
{
    return json_get_object(planner->request->resource_types, json_get_string(resource, "type"));
}

static struct item *find_item(struct planner *planner, const char *key)
{
    json_object *position = json_get(planner->index, key);
    return position ? &planner->items[json_object_get_int64(position)] : NULL;
}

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

static bool is_created(const struct item *item)
{
    return item && (item->fate == FATE_CREATE || item->fate == FATE_REPLACE);
}

/* The outputs of a resource that is going to be created do not exist yet. judge_with_dependencies looks at the
 * dependencies first, so it is known by now what happens to them. */
static json_object *outputs_of(const char *key, void *user_data)
{
    struct item *item = find_item(user_data, key);
    return item && !is_created(item) ? json_get_object(item->recorded, "outputs") : NULL;
}

/* Compares an input with the one that the provider was given. An output that does not exist yet counts as a change. */
static bool input_changed(struct planner *planner, const struct item *item, const char *name)
{
    json_object *wanted = json_get(json_get_object(item->wanted, "inputs"), name);
    json_object *recorded = json_get(json_get_object(item->recorded, "inputs"), name);
    AUTO_JSON json_object *resolved = NULL;
    if (json_equal(wanted, recorded))
        return false;
    return reference_resolve(wanted, outputs_of, planner, &resolved, NULL) || !json_equal(resolved, recorded);
}

/* Stops the search at a resource that exists, and that a change replaces. */
static int find_replaced(const char *key, void *user_data)
{
    const struct item *item = find_item(user_data, key);
    return item && item->fate == FATE_REPLACE && item->cause.why == REASON_CHANGED;
}

/* A resource can't be deleted while another one holds it, and the holder can't be updated before the new one exists. So
 * the holder is replaced too. */
static bool holds_replaced(struct planner *planner, const struct item *item, const char *name)
{
    json_object *input = json_get(json_get_object(item->wanted, "inputs"), name);
    return json_has_string(json_get_array(type_of(planner, item->wanted), "holds"), name) &&
           json_get(json_get_object(item->recorded, "inputs"), name) && reference_each(input, find_replaced, planner);
}

static void note_change(struct planner *planner, struct item *item, const char *name)
{
    json_object *type = type_of(planner, item->wanted);
    bool is_finished = strcmp(json_get_string(item->recorded, "state"), "planned") && !json_get(item->recorded, "doubt");
    if (is_finished && json_has_string(json_get_array(type, "creation_only"), name))
        return;
    json_object *wanted = json_get(json_get_object(item->wanted, "inputs"), name);
    AUTO_JSON json_object *resolved = NULL;
    bool is_known = !reference_resolve(wanted, outputs_of, planner, &resolved, NULL);
    const struct effect effect = effect_of_change(type, name, json_get(json_get_object(item->recorded, "inputs"), name),
                                                  is_known ? resolved : wanted);
    /* A record has the inputs of an update from its beginning on, so after one that has failed its sizes may be too
     * large. */
    bool shrinks = effect.shrinks && !json_says(item->recorded, "doubt", "update");
    bool replaces = effect.replaces || shrinks || !planner->request->can_update || holds_replaced(planner, item, name);
    item->needs_restart |= effect.interrupts;
    item->resizes |= effect.grows || effect.shrinks;
    if (item->fate == FATE_REPLACE || (item->fate == FATE_UPDATE && !replaces))
        return; /* people see only the first reason, of the strongest kind */
    item->fate = replaces ? FATE_REPLACE : FATE_UPDATE;
    json_object *kept = planner->plan->kept;
    int failed = json_add_format(kept, "%s changed%s", name, shrinks ? PLAN_SHRINKS : "");
    item->cause = (struct cause){ REASON_CHANGED, failed ? NULL : json_string_at(kept, json_count(kept) - 1) };
}

static void compare_inputs(struct planner *planner, struct item *item)
{
    json_object *wanted = json_get_object(item->wanted, "inputs");
    json_object *recorded = json_get_object(item->recorded, "inputs");
    json_each_member(wanted, name, value)
        if (input_changed(planner, item, name))
            note_change(planner, item, name);
    json_each_member(recorded, former_name, former)
        if (former && !json_object_object_get_ex(wanted, former_name, NULL))
            note_change(planner, item, former_name);
}

static void decide(struct item *item, enum fate fate, enum plan_reason why, const char *text)
{
    item->fate = fate;
    item->cause = (struct cause){ why, text };
}

static bool same_type(const struct item *item)
{
    return !strcmp(json_get_string(item->wanted, "type"), json_get_string(item->recorded, "type"));
}

/* A creation without a result is repeated with the same token. If the inputs have changed since then, it would be
 * another object, and the first one has to be deleted in case it exists. */
static void judge_unmade(struct planner *planner, struct item *item, const char *doubt)
{
    compare_inputs(planner, item);
    item->repeats = item->fate == FATE_KEEP && same_type(item) && (!doubt || !strcmp(doubt, "create"));
    decide(item, item->repeats || !doubt ? FATE_CREATE : FATE_REPLACE, REASON_UNFINISHED, "was not finished");
}

const char *plan_static_address(json_object *type, const char *member)
{
    json_object *told = json_get_object(type, "static_address");
    if (told)
        return json_get_string(told, member);
    if (json_get_bool(type, "is_node", false))
        return !strcmp(member, "input") ? "access_address" : "address";
    return !strcmp(member, "input") ? NULL : "public_ip";
}

/* Whether somebody has taken the static address from a running node. The provider can't see that: a refresh gives it
 * no inputs. */
static bool lacks_static_address(const struct planner *planner, const struct item *item, const char *state)
{
    json_object *type = type_of(planner, item->wanted), *outputs = json_get_object(item->recorded, "outputs");
    const char *input = plan_static_address(type, "input"), *output = plan_static_address(type, "output");
    return input && json_get_object(json_get_object(item->wanted, "inputs"), input) && !strcmp(state, "ready") &&
           !json_equal(json_get(json_get_object(item->recorded, "inputs"), input), json_get(outputs, output));
}

static int find_data_disk(const char *key, void *user_data)
{
    const struct item *item = find_item(user_data, key);
    return item && json_get_bool(type_of(user_data, item->wanted), "is_data_disk", false);
}

/* The same for its data disk. A refresh also ends a creation that was cut off before the disk was attached. */
static bool lacks_data_disk(struct planner *planner, const struct item *item)
{
    return !json_get_bool(json_get(item->recorded, "outputs"), "data_disk_attached", true) &&
           graph_each_key(item->depends_on, find_data_disk, planner);
}

static void judge_existing(struct planner *planner, struct item *item, const char *state, const char *doubt)
{
    compare_inputs(planner, item);
    if (item->fate == FATE_KEEP && doubt && !strcmp(doubt, "update"))
        decide(item, planner->request->can_update ? FATE_UPDATE : FATE_REPLACE, REASON_UPDATE_UNFINISHED,
               "its update was not finished");
    else if (item->fate == FATE_KEEP && planner->request->can_update && lacks_static_address(planner, item, state))
        decide(item, FATE_UPDATE, REASON_ADDRESS_LOST, "has lost its static address");
    else if (item->fate == FATE_KEEP && planner->request->can_update && lacks_data_disk(planner, item))
        decide(item, FATE_UPDATE, REASON_CHANGED, "lacks its data disk");
}

static void judge(struct planner *planner, struct item *item)
{
    const char *state = json_get_string(item->recorded, "state");
    const char *doubt = json_get_string(item->recorded, "doubt");
    if (!item->wanted)
        return;
    if (!item->recorded)
        decide(item, FATE_CREATE, REASON_ABSENT, "is not there");
    else if (!strcmp(state, "planned"))
        judge_unmade(planner, item, doubt);
    else if (!strcmp(state, "lost"))
        decide(item, FATE_CREATE, REASON_LOST, "has disappeared");
    else if (!strcmp(state, "broken"))
        decide(item, FATE_REPLACE, REASON_BROKEN, "is broken");
    else if (json_get_int(planner->request->outworn, item->key, -1) == json_get_int(item->recorded, "generation", 1))
        decide(item, FATE_REPLACE, REASON_OUTWORN, "is to be replaced");
    else if (!same_type(item))
        decide(item, FATE_REPLACE, REASON_CHANGED, "type changed");
    else
        judge_existing(planner, item, state, doubt);
}

static int judge_with_dependencies(const char *key, void *planner)
{
    struct item *item = find_item(planner, key);
    if (item && !item->is_judged) {
        item->is_judged = true;
        graph_each_key(item->depends_on, judge_with_dependencies, planner);
        judge(planner, item);
    }
    return 0;
}

/* ---- Operations ---- */

static uint32_t next_generation(const struct planner *planner, const struct item *item)
{
    int64_t last = json_get_int(planner->request->generations, item->key, 0);
    int64_t recorded = json_get_int(item->recorded, "generation", 0);
    if (item->repeats)
        return (uint32_t)recorded;
    int64_t before = last > recorded ? last : recorded, floor = planner->request->generation_floor;
    return (uint32_t)((before > floor ? before : floor) + 1);
}

/* unit: as in struct plan_operation. */
static int add_operation(struct planner *planner, const struct item *item, enum operation_kind kind, struct cause cause,
                         uint32_t unit, size_t *position)
{
    json_object *source = kind == OPERATION_DELETE ? item->recorded : item->wanted;
    /* A stop or start that follows an update has the new inputs, too: with the former ones a provider would undo it. */
    bool writes = kind == OPERATION_CREATE || item->fate == FATE_UPDATE;
    bool is_new = kind == OPERATION_CREATE && !item->repeats;
    const char *state = json_get_string(item->recorded, "state");
    struct plan_operation operation = {
        .kind = kind,
        .key = item->key,
        .type = json_get_string(source, "type"),
        .node = json_get_string(source, "node"),
        .reason = cause.text,
        .why = cause.why,
        .inputs = writes ? json_get(item->wanted, "inputs") : NULL,
        .depends_on_keys = writes ? item->depends_on : NULL,
        .outputs = kind == OPERATION_CREATE ? NULL : json_get(item->recorded, "outputs"),
        .recorded = item->recorded,
        .made_of = writes ? NULL : json_get(item->recorded, "inputs"),
        .token = is_new ? NULL : json_get_string(item->recorded, "token"),
        .generation = kind == OPERATION_CREATE ? next_generation(planner, item)
                                               : (uint32_t)json_get_int(item->recorded, "generation", 1),
        .replaces = kind == OPERATION_CREATE && state && strcmp(state, "planned"),
        .resizes = kind == OPERATION_UPDATE && item->resizes,
        .unit = unit,
    };
    if (!cause.text)
        return error_no_memory(planner->error);
    *position = planner->plan->count++;
    planner->plan->operations[*position] = operation;
    return 0;
}

static bool keeps_running(struct planner *planner, const struct item *item)
{
    if (item->fate == FATE_UPDATE && item->cause.why == REASON_CHANGED)
        return !item->needs_restart && !json_get(item->recorded, "doubt");
    return item->cause.why == REASON_ADDRESS_LOST &&
           json_get_bool(type_of(planner, item->wanted), "regains_address_running", false);
}

/* Only a running node that is interrupted has to wait for its turn: the others do not miss one that is not running. */
static uint32_t unit_of(struct planner *planner, const struct item *item)
{
    bool node = item->wanted && json_get_bool(type_of(planner, item->wanted), "is_node", false);
    const char *state = json_get_string(item->recorded, "state");
    if (!node || !state || strcmp(state, "ready") != 0 || planner->request->stopped || keeps_running(planner, item))
        return 0;
    return ++planner->plan->unit_count;
}

static int add_power(struct planner *planner, struct item *item)
{
    const char *state = json_get_string(item->recorded, "state");
    if (!state || !json_get_bool(type_of(planner, item->wanted), "power", false))
        return 0;
    bool may_run = !strcmp(state, "ready") || json_get_bool(item->recorded, "unread", false);
    bool is_spared = planner->request->stops_only_nodes && !json_get_string(item->wanted, "node");
    if (planner->request->stopped && may_run && !is_spared)
        return add_operation(planner, item, OPERATION_STOP, (struct cause){ REASON_POWER, "is to be stopped" }, 0,
                             &item->power);
    if (!planner->request->stopped && !strcmp(state, "stopped"))
        return add_operation(planner, item, OPERATION_START, (struct cause){ REASON_POWER, "is to run" }, 0,
                             &item->power);
    return 0;
}

static int add_operations(struct planner *planner, struct item *item)
{
    item->remove = item->create = item->update = item->power = NO_OPERATION;
    if (!item->wanted)
        return add_operation(planner, item, OPERATION_DELETE,
                             (struct cause){ REASON_UNWANTED, "is not wanted any more" }, 0, &item->remove);
    uint32_t unit = item->fate == FATE_REPLACE || item->fate == FATE_UPDATE ? unit_of(planner, item) : 0;
    int failed = 0;
    if (item->fate == FATE_REPLACE)
        failed = add_operation(planner, item, OPERATION_DELETE, item->cause, unit, &item->remove);
    if (!failed && is_created(item))
        failed = add_operation(planner, item, OPERATION_CREATE, item->cause, unit, &item->create);
    if (item->fate == FATE_UPDATE)
        failed = add_operation(planner, item, OPERATION_UPDATE, item->cause, unit, &item->update);
    if (!failed && !is_created(item))
        failed = add_power(planner, item);
    return failed;
}

/* ---- Order ---- */

static int add_edge(struct planner *planner, size_t first, size_t then)
{
    if (first == NO_OPERATION || then == NO_OPERATION)
        return 0;
    struct plan_operation *before = &planner->plan->operations[first];
    if (!ARRAY_RESERVE(before->successors, before->successor_capacity, before->successor_count + 1))
        return error_no_memory(planner->error);
    before->successors[before->successor_count++] = then;
    planner->plan->operations[then].wait_count++;
    return 0;
}

struct edge_search {
    struct planner *planner;
    const struct item *item;
};

/* `item` depends on `key`: it is created, updated and started after it, and stopped before it. */
static int order_after(const char *key, void *user_data)
{
    struct edge_search *search = user_data;
    struct planner *planner = search->planner;
    const struct item *item = search->item, *needed = find_item(planner, key);
    if (!needed)
        return 0;
    const bool stopping = planner->request->stopped;
    const size_t before[] = { needed->create, needed->update, stopping ? NO_OPERATION : needed->power };
    const size_t after[] = { item->create, item->update, stopping ? NO_OPERATION : item->power };
    for (size_t i = 0; i < ARRAY_COUNT(before); i++)
        for (size_t k = 0; k < ARRAY_COUNT(after); k++)
            if (add_edge(planner, before[i], after[k]))
                return MEMORIES_NO_MEMORY;
    return stopping ? add_edge(planner, item->power, needed->power) : 0;
}

/* The recorded `item` depends on `key`. So `key` can only be deleted after `item` was deleted or updated. */
static int order_removal(const char *key, void *user_data)
{
    struct edge_search *search = user_data;
    const struct item *item = search->item, *needed = find_item(search->planner, key);
    if (!needed || needed->remove == NO_OPERATION)
        return 0;
    int failed = add_edge(search->planner, item->remove, needed->remove);
    if (!failed && needed->create == NO_OPERATION)
        failed = add_edge(search->planner, item->update, needed->remove);
    return failed;
}

static int order(struct planner *planner, const struct item *item)
{
    struct edge_search search = { planner, item };
    return FIRST_FAILURE(add_edge(planner, item->remove, item->create), add_edge(planner, item->update, item->power),
                         graph_each_key(item->depends_on, order_after, &search),
                         graph_each_key(json_get_array(item->recorded, "depends_on"), order_removal, &search));
}

/* The positions of the operations, each after those that it waits for. *ordered: how many could be ordered; the rest
 * wait for each other in a circle. */
static size_t *execution_order(const struct plan *plan, size_t *ordered)
{
    AUTO_FREE size_t *order_of = calloc(plan->count + 1, sizeof *order_of);
    AUTO_FREE size_t *waiting = calloc(plan->count + 1, sizeof *waiting);
    size_t head = 0, tail = 0;
    if (!order_of || !waiting)
        return NULL;
    for (size_t i = 0; i < plan->count; i++) {
        waiting[i] = plan->operations[i].wait_count;
        if (!waiting[i])
            order_of[tail++] = i;
    }
    for (; head < tail; head++) {
        const struct plan_operation *done = &plan->operations[order_of[head]];
        for (size_t k = 0; k < done->successor_count; k++)
            if (--waiting[done->successors[k]] == 0)
                order_of[tail++] = done->successors[k];
    }
    *ordered = tail;
    return STEAL(order_of);
}

/* The desired graph has no circle, but the operations that lead to it may: a resource must be deleted before another is
 * replaced, and can only be deleted after a third one was updated, which depends on the second. */
static int check_order(const struct plan *plan, memories_error **error)
{
    size_t ordered;
    AUTO_FREE size_t *order_of = execution_order(plan, &ordered);
    if (!order_of)
        return error_no_memory(error);
    if (ordered == plan->count)
        return 0;
    AUTO_FREE bool *can_run = calloc(plan->count, sizeof *can_run);
    if (!can_run)
        return error_no_memory(error);
    for (size_t i = 0; i < ordered; i++)
        can_run[order_of[i]] = true;
    struct buffer text = { 0 };
    for (size_t i = 0; i < plan->count; i++)
        if (!can_run[i])
            buffer_printf(&text, "%s%s %s", text.length ? ", " : "", operation_name(plan->operations[i].kind),
                          plan->operations[i].key);
    AUTO_FREE char *listed = buffer_take(&text);
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "make them in two steps: first without the new dependency, then with it",
                           "these changes wait for each other: %s", listed ? listed : "");
}

/* ---- All of it ---- */

static int add_item(struct planner *planner, json_object *resource, bool wanted)
{
    const char *key = json_get_string(resource, "key");
    struct item *item = find_item(planner, key);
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
    for (size_t i = 0; !failed && i < planner->count; i++)
        judge_with_dependencies(planner->items[i].key, planner);
    for (size_t i = 0; !failed && i < planner->count; i++)
        failed = add_operations(planner, &planner->items[i]);
    for (size_t i = 0; !failed && i < planner->count; i++)
        failed = order(planner, &planner->items[i]);
    return failed ? failed : check_order(planner->plan, planner->error);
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
    AUTO_FREE size_t *order_of = execution_order(plan, &ordered);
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
