/* plan_diff.c - compares desired and recorded resources, see plan_diff.h */
#include "core/engine/plan_diff.h"

#include <string.h>

#include "common/base/text.h"
#include "core/engine/drift.h"
#include "core/engine/effect.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"

/* The outputs of a resource that is going to be created do not exist yet. judge_with_dependencies looks at the
 * dependencies first, so it is known by now what happens to them. */
static json_object *outputs_of(const char *key, void *user_data)
{
    struct plan_item *item = planner_find(user_data, key);
    return item && !plan_item_is_created(item) ? resource_outputs(item->recorded) : NULL;
}

/* Compares an input with the one that the provider was given. An output that does not exist yet counts as a change. */
static bool input_changed(struct planner *planner, const struct plan_item *item, const char *name)
{
    json_object *wanted = json_get(resource_inputs(item->wanted), name);
    json_object *recorded = json_get(resource_inputs(item->recorded), name);
    AUTO_JSON json_object *resolved = NULL;
    if (json_equal(wanted, recorded))
        return false;
    return reference_resolve(wanted, outputs_of, planner, &resolved, NULL) || !json_equal(resolved, recorded);
}

/* Stops the search at a resource that exists, and that a change replaces. */
static int find_replaced(const char *key, void *user_data)
{
    const struct plan_item *item = planner_find(user_data, key);
    return item && item->fate == FATE_REPLACE && item->cause.why == REASON_CHANGED;
}

/* A resource can't be deleted while another one holds it, and the holder can't be updated before the new one exists. So
 * the holder is replaced too. */
static bool holds_replaced(struct planner *planner, const struct plan_item *item, const char *name)
{
    json_object *input = json_get(resource_inputs(item->wanted), name);
    return json_has_string(json_get_array(planner_type_of(planner, item->wanted), "holds"), name) &&
           json_get(resource_inputs(item->recorded), name) && reference_each(input, find_replaced, planner);
}

static void note_change(struct planner *planner, struct plan_item *item, const char *name)
{
    json_object *type = planner_type_of(planner, item->wanted);
    bool is_finished = resource_state(item->recorded) != RESOURCE_PLANNED && !resource_doubt(item->recorded);
    if (is_finished && json_has_string(json_get_array(type, "creation_only"), name))
        return;

    json_object *wanted = json_get(resource_inputs(item->wanted), name);
    AUTO_JSON json_object *resolved = NULL;
    bool is_known = !reference_resolve(wanted, outputs_of, planner, &resolved, NULL);
    const struct effect effect =
        effect_of_change(type, name, json_get(resource_inputs(item->recorded), name), is_known ? resolved : wanted);

    /* A record has the inputs of an update from its beginning on, so after one that has failed its sizes may be too
     * large. */
    bool shrinks = effect.shrinks && !text_equals(resource_doubt(item->recorded), "update");
    bool replaces = effect.replaces || shrinks || !planner->request->can_update || holds_replaced(planner, item, name);
    item->needs_restart |= effect.interrupts;
    item->resizes |= effect.grows || effect.shrinks;
    if (item->fate == FATE_REPLACE || (item->fate == FATE_UPDATE && !replaces))
        return; /* people see only the first reason, of the strongest kind */

    item->fate = replaces ? FATE_REPLACE : FATE_UPDATE;
    json_object *kept = planner->plan->kept;
    int failed = json_add_format(kept, "%s changed%s", name, shrinks ? ": a disk can't shrink" : "");
    item->cause =
        (struct plan_cause){ REASON_CHANGED, failed ? NULL : json_string_at(kept, json_count(kept) - 1), shrinks };
}

static void compare_inputs(struct planner *planner, struct plan_item *item)
{
    json_object *wanted = resource_inputs(item->wanted);
    json_object *recorded = resource_inputs(item->recorded);
    json_each_member(wanted, name, value)
        if (input_changed(planner, item, name))
            note_change(planner, item, name);
    json_each_member(recorded, previous_name, previous)
        if (previous && !json_object_object_get_ex(wanted, previous_name, NULL))
            note_change(planner, item, previous_name);
}

static void decide(struct plan_item *item, enum fate fate, enum plan_reason why, const char *text)
{
    item->fate = fate;
    item->cause = (struct plan_cause){ .why = why, .text = text };
}

static bool same_type(const struct plan_item *item)
{
    return !strcmp(resource_type(item->wanted), resource_type(item->recorded));
}

/* A creation without a result is repeated with the same token. If the inputs have changed since then, it would be
 * another object, and the first one has to be deleted in case it exists. */
static void judge_unmade(struct planner *planner, struct plan_item *item, const char *doubt)
{
    compare_inputs(planner, item);
    item->repeats = item->fate == FATE_KEEP && same_type(item) && (!doubt || !strcmp(doubt, "create"));
    decide(item, item->repeats || !doubt ? FATE_CREATE : FATE_REPLACE, REASON_UNFINISHED, "was not finished");
}

static int find_data_disk(const char *key, void *user_data)
{
    const struct plan_item *item = planner_find(user_data, key);
    return item && json_get_bool(planner_type_of(user_data, item->wanted), "is_data_disk", false);
}

static void judge_drift(struct planner *planner, struct plan_item *item)
{
    const struct drift_subject subject = {
        .type = planner_type_of(planner, item->wanted),
        .wanted = item->wanted,
        .recorded = item->recorded,
        .wants_data_disk = graph_each_key(item->depends_on, find_data_disk, planner),
    };
    struct drift drift;
    if (!drift_find(&subject, &drift))
        return;

    decide(item, FATE_UPDATE, drift.why, drift.text);
    item->needs_restart = drift.interrupts;
}

static void judge_existing(struct planner *planner, struct plan_item *item, const char *doubt)
{
    bool can_update = planner->request->can_update;
    compare_inputs(planner, item);

    if (item->fate == FATE_KEEP && text_equals(doubt, "update")) {
        decide(item, can_update ? FATE_UPDATE : FATE_REPLACE, REASON_UPDATE_UNFINISHED,
               "the previous update was not finished");
        item->needs_restart = true;
    }
    if (item->fate == FATE_KEEP && can_update)
        judge_drift(planner, item);

    /* The unfinished operation may have changed anything. */
    if (doubt && item->cause.why == REASON_CHANGED)
        item->needs_restart = true;
}

static void judge(struct planner *planner, struct plan_item *item)
{
    enum resource_state state = resource_state(item->recorded);
    const char *doubt = resource_doubt(item->recorded);
    if (!item->wanted)
        return;

    if (!item->recorded)
        decide(item, FATE_CREATE, REASON_ABSENT, "is not there");
    else if (state == RESOURCE_PLANNED)
        judge_unmade(planner, item, doubt);
    else if (state == RESOURCE_LOST)
        decide(item, FATE_CREATE, REASON_LOST, "has disappeared");
    else if (state == RESOURCE_BROKEN)
        decide(item, FATE_REPLACE, REASON_BROKEN, "is broken");
    else if (json_get_int(planner->request->outworn, item->key, -1) == resource_generation(item->recorded))
        decide(item, FATE_REPLACE, REASON_OUTWORN, "is to be replaced");
    else if (!same_type(item))
        decide(item, FATE_REPLACE, REASON_CHANGED, "type changed");
    else
        judge_existing(planner, item, doubt);
}

static int judge_with_dependencies(const char *key, void *planner)
{
    struct plan_item *item = planner_find(planner, key);
    if (item && !item->is_judged) {
        item->is_judged = true;
        graph_each_key(item->depends_on, judge_with_dependencies, planner);
        judge(planner, item);
    }
    return 0;
}

void plan_diff(struct planner *planner)
{
    for (size_t i = 0; i < planner->count; i++)
        judge_with_dependencies(planner->items[i].key, planner);
}
