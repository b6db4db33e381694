/* choices.c - the case in which nodes leave, come and change their order; nothing is created */
#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"

static void compare_choices(struct check *check, const char *name, json_object *before, json_object *now,
                            const char *when)
{
    static const char *const lasting[] = { "address", "access_address", "zone" };
    for (size_t i = 0; i < ARRAY_COUNT(lasting); i++) {
        const char *had = json_get_string(before, lasting[i]), *has = json_get_string(now, lasting[i]);
        if (had && !rehearsal_awaits_address(before) && !text_equals(had, has))
            check_fail(check, "prepare",
                       "return the request's `choices` unchanged for existing nodes, because a node whose address "
                       "changes is replaced",
                       "%s, the field `%s` of node %s is %s, but was %s before", when, lasting[i], name,
                       has ? has : "missing", had);
    }
}

/* A node whose key changes, or an input of replace_on, is replaced. */
static void compare_resource(struct check *check, const struct object *object, json_object *resources,
                             json_object *choice, const char *when)
{
    json_object *type = json_get(json_get(check->plugin->description, "resource_types"), object->type);
    json_object *before = json_find(resources, "key", object->key), *names = json_get(type, "replace_on");
    if (!json_says(before, "node", object->node)) {
        check_fail(check, "lower", "derive resource keys from node names, not from the nodes' positions in the list",
                   "%s, %s has a different key: %s", when, object->node, object->key);
        return;
    }
    if (rehearsal_awaits_address(choice)) /* placeholders change */
        return;
    json_each_member(json_get(before, "inputs"), name, value) {
        bool replaces = json_has_string(names, name) || !check->plugin->ops.provider.update;
        if (replaces && !json_equal(value, json_get(object->lowered, name)))
            check_fail(check, "lower", NULL,
                       "%s, the input `%s` of the resource %s changes, so that resource would be replaced", when, name,
                       object->key);
    }
}

static bool change_nodes(struct rehearsal *rehearsal, const char *const *names, const char *when)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *chosen = json_ref(json_get(rehearsal->choices, "nodes"));
    AUTO_JSON json_object *resources = json_ref(rehearsal->resources);
    if (!rehearsal_reopen(rehearsal) || !rehearsal_plan_again(rehearsal, names))
        return false;
    if (check->plugin->ops.provider.prepare)
        check_addresses(check, rehearsal->planned, rehearsal->choices);
    array_each_while(rehearsal->objects, rehearsal->count, object, !check->failed) {
        if (!object->is_node || !json_find(resources, "node", object->node))
            continue;
        compare_choices(check, object->node, json_get(chosen, object->node),
                        json_get(json_get(rehearsal->choices, "nodes"), object->node), when);
        compare_resource(check, object, resources, json_get(chosen, object->node), when);
    }
    return !check->failed;
}

/* Addresses that come from a network must not run over its end. */
static void overfill_network(struct rehearsal *rehearsal)
{
    enum { ADDRESSES = 16 };
    static const char *const names[] = { "a", "b", "c", "d", "e", "f", "g", "h", "i",
                                         "j", "k", "l", "m", "n", "o", "p", "q", NULL };
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *request = rehearsal_prepare_request(rehearsal, NULL);
    AUTO_ERROR memories_error *error = NULL;
    json_object *spec = rehearsal_spec_with(rehearsal->planned, names);
    if (json_set_new(request, "spec", spec) || json_set_string(json_get(spec, "network"), "cidr", "10.77.0.0/28"))
        return;
    AUTO_JSON json_object *answer = check_call(check, check_slot("prepare"), rehearsal->instance, request, &error);
    check_refusal(check, "prepare", error);
    if (answer)
        check_addresses(check, spec, json_get(answer, "choices"));
    json_each_member(json_get(json_get(answer, "choices"), "nodes"), name, choice) {
        const char *host = text_after(json_get_string(choice, "address"), "10.77.0.");
        if (host && strtol(host, NULL, 10) >= ADDRESSES && !check->failed)
            check_fail(check, "prepare", "fail with MEMORIES_INVALID",
                       "a node gets the address 10.77.0.%s, which is outside of 10.77.0.0/28", host);
    }
}

void case_choices(struct check *check)
{
    static const char *const first[] = { "node1", "node2", "node3", NULL };
    static const struct {
        const char *when;
        const char *names[5];
    } changes[] = {
        { "after the first node was removed", { "node2", "node3" } },
        { "after a node was added at the end of the list", { "node2", "node3", "node4" } },
        { "after the nodes were reordered", { "node4", "node3", "node2" } },
        { "after a node was added at the start of the list", { "node20", "node4", "node2" } },
        { "after a removed node was added again", { "node1", "node2", "node20" } },
    };
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin_with(&rehearsal, check, "choices", NULL, first);
    for (size_t i = 0; good && i < ARRAY_COUNT(changes); i++)
        good = change_nodes(&rehearsal, changes[i].names, changes[i].when);
    if (good)
        overfill_network(&rehearsal);
}
