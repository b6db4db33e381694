/* rehearsal_addresses.c - nodes whose addresses the service assigns, as the core treats them, see rehearsal.h */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/engine/engine.h"
#include "core/engine/graph.h"
#include "operations/blueprint/late_addresses.h"
#include "sdk/check/driver/driver.h"

#define ADDRESS_HINT "see \"Addresses that the service assigns\" in documents.md"

bool rehearsal_awaits_address(json_object *choice)
{
    return json_get(choice, ADDRESS_RESOURCE) && !json_get(choice, ASSIGNED);
}

/* NULL if the choice names none, or one that `lower` has not given. */
static struct object *holder_of(const struct rehearsal *rehearsal, json_object *choice)
{
    const char *key = json_get_string(choice, ADDRESS_RESOURCE);
    return key ? ARRAY_FIND(rehearsal->objects, rehearsal->count, key, key) : NULL;
}

/* ---- Creating the address resources ---- */

struct selection {
    struct rehearsal *rehearsal;
    bool *is_left_out;
};

/* graph_check has ruled out circles. */
static int select_with_dependencies(const char *key, void *user_data)
{
    struct selection *selection = user_data;
    struct rehearsal *rehearsal = selection->rehearsal;
    const struct object *object = ARRAY_FIND(rehearsal->objects, rehearsal->count, key, key);
    if (object->is_node) {
        check_break(rehearsal->check, RULE_ADDRESSES, "lower", ADDRESS_HINT,
                    "a node's `address_resource` must be created before any node, but it is, or depends on, the "
                    "node resource %s, which can't be created without the address",
                    key);
        return MEMORIES_INVALID;
    }

    selection->is_left_out[object - rehearsal->objects] = object->state == MEMORIES_STATE_READY;
    return graph_each_dependency(json_find(rehearsal->resources, "key", key), select_with_dependencies, selection);
}

static bool select_holders(struct selection *selection)
{
    struct rehearsal *rehearsal = selection->rehearsal;
    for (size_t i = 0; i < rehearsal->count; i++)
        selection->is_left_out[i] = true;

    json_each_member(json_get(rehearsal->choices, "nodes"), node, choice) {
        const char *key = json_get_string(choice, ADDRESS_RESOURCE);
        if (key && !holder_of(rehearsal, choice)) {
            check_break(rehearsal->check, RULE_ADDRESSES, "lower", ADDRESS_HINT,
                        "the `address_resource` of %s is %s, which is not among the resources", node, key);
            return false;
        }
        if (key && select_with_dependencies(key, selection))
            return false;
    }
    return true;
}

static bool create_holders(struct rehearsal *rehearsal)
{
    static const struct batch_request create = { .slot = "create", .record = true, .power_on = true };
    AUTO_FREE bool *is_left_out = calloc(rehearsal->count + 1, sizeof *is_left_out);
    AUTO_FREE struct object **objects = calloc(rehearsal->count + 1, sizeof *objects);
    if (!is_left_out || !objects)
        return check_no_memory(rehearsal->check);

    bool good = select_holders(&(struct selection){ rehearsal, is_left_out });
    for (size_t level = 0; good && level < rehearsal->levels; level++) {
        for (size_t count; good && (count = rehearsal_gather(rehearsal, level, is_left_out, objects));)
            good = rehearsal_batch(rehearsal, &create, objects, count, NULL);
        good = good && rehearsal_wait(rehearsal);
    }
    return good;
}

/* ---- Designing again ---- */

/* A node whose address resource has ended with it gets a new one. */
static bool renew_holders(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *replaced = json_object_new_array();
    json_each_member(json_get(rehearsal->choices, "nodes"), node, choice) {
        struct object *holder = holder_of(rehearsal, choice);
        if (!holder || !json_get(choice, ASSIGNED) || holder->state != MEMORIES_STATE_ABSENT)
            continue;

        rehearsal_next_generation(rehearsal, holder);
        if (json_add_string(replaced, node))
            return check_no_memory(rehearsal->check);
    }
    if (!json_count(replaced))
        return true;

    AUTO_JSON json_object *reopened = late_addresses_reopen(rehearsal->choices, replaced);
    return reopened ? rehearsal_design_again(rehearsal, reopened, replaced) : check_no_memory(rehearsal->check);
}

static bool assign(struct rehearsal *rehearsal, json_object *choices)
{
    json_each_member(json_get(choices, "nodes"), node, choice) {
        const struct object *holder = holder_of(rehearsal, choice);
        if (holder && (holder->state != MEMORIES_STATE_READY || !json_get_string(holder->outputs, "address"))) {
            check_break(rehearsal->check, RULE_ADDRESSES, "create", ADDRESS_HINT,
                        "the address resource %s is not ready, or has no output `address` for node %s", holder->key,
                        node);
            return false;
        }
        if (holder && late_addresses_assign(choice, holder->outputs))
            return check_no_memory(rehearsal->check);
    }
    return true;
}

/* before: the resources with placeholders. */
static bool keeps_holder(struct rehearsal *rehearsal, const struct object *holder, json_object *before)
{
    const struct plugin *plugin = rehearsal->check->plugin;
    json_object *inputs = json_get(json_find(before, "key", holder->key), "inputs");
    json_each_string(json_get(engine_type_of(plugin, holder->type), "replace_on"), input) {
        if (json_equal(json_get(inputs, input), json_get(holder->lowered, input)))
            continue;

        check_break(rehearsal->check, RULE_ADDRESSES, "lower", ADDRESS_HINT,
                    "once the address is assigned to its node, the input %s of %s changes, which "
                    "would replace that resource",
                    input, holder->key);
        return false;
    }
    return true;
}

bool rehearsal_assign(struct rehearsal *rehearsal)
{
    if (driver_is(rehearsal->check->plugin) && rehearsal->check->driver_depth != DRIVER_NODES)
        return true;
    if (!renew_holders(rehearsal))
        return false;
    if (!late_addresses_are_awaited(rehearsal->choices))
        return true;

    AUTO_JSON json_object *before = json_ref(rehearsal->resources);
    AUTO_JSON json_object *choices = json_copy(rehearsal->choices);
    if (!choices)
        return check_no_memory(rehearsal->check);
    if (!create_holders(rehearsal) || !assign(rehearsal, choices) || !rehearsal_design_again(rehearsal, choices, NULL))
        return false;

    json_each_member(json_get(rehearsal->choices, "nodes"), node, choice) {
        const struct object *holder = holder_of(rehearsal, choice);
        if (holder && !keeps_holder(rehearsal, holder, before))
            return false;
    }
    return true;
}

bool rehearsal_release_address(struct rehearsal *rehearsal, const struct object *node)
{
    json_object *choice = node->is_node ? json_get(json_get(rehearsal->choices, "nodes"), node->node) : NULL;
    struct object *holder = holder_of(rehearsal, choice);
    if (!holder || !json_get_bool(engine_type_of(rehearsal->check->plugin, holder->type), "ends_with_node", false))
        return true;
    return model_change(rehearsal, holder, "destroy", MEMORIES_STATE_ABSENT);
}
