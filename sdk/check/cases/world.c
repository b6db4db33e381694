/* world.c - cases that change a provider's objects step by step, and compare all of them with the model */
#include <stdio.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/watch/watch.h"

enum { ID_LENGTH = 80, LARGE_BATCH = 70 };

static bool create_all(struct rehearsal *rehearsal)
{
    return rehearsal_create(rehearsal) && rehearsal_expect(rehearsal, "create", MEMORIES_STATE_READY, false) &&
           model_holds(rehearsal, "after create");
}

static bool destroy_all(struct rehearsal *rehearsal)
{
    return rehearsal_destroy(rehearsal) && rehearsal_expect(rehearsal, "destroy", MEMORIES_STATE_ABSENT, false) &&
           model_holds(rehearsal, "after destroy");
}

static bool step(struct rehearsal *rehearsal, struct object *node, const char *slot, uint32_t state)
{
    const char *when = SHORT_TEXT(256, "after %s of %s", slot, node->key);
    return model_change(rehearsal, node, slot, state) && model_holds(rehearsal, when);
}

/* One call that may be refused, and is not recorded. Returns the state; UNKNOWN after a refusal. */
static uint32_t try_once(struct rehearsal *rehearsal, struct object *object, const char *slot, bool power_on)
{
    struct batch_request request = { .slot = slot, .known = true, .power_on = power_on };
    struct operation_answer answer = { 0 };
    bool called = rehearsal_can(rehearsal, object, slot) && rehearsal_batch(rehearsal, &request, &object, 1, &answer);
    uint32_t state = called && !answer.error ? answer.state : MEMORIES_STATE_UNKNOWN;
    check_refusal(rehearsal->check, slot, answer.error);
    operation_answer_clear(&answer);
    return state;
}

/* ---- life -------------------------------------------------------------------------------------------------------- */

static bool stays_gone(struct rehearsal *rehearsal, struct object *node, bool power_on)
{
    uint32_t state = try_once(rehearsal, node, "power", power_on);
    if (state == MEMORIES_STATE_READY || state == MEMORIES_STATE_STOPPED)
        check_fail(rehearsal->check, "power", "return ABSENT, or fail", "%s was deleted, but is reported as %s",
                   node->key, state_name(state));
    return !rehearsal->check->failed;
}

void case_life(struct check *check)
{
    static const char *const names[] = { "node10", "node1", "node11", NULL };
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin_with(&rehearsal, check, "life", NULL, names) && create_all(&rehearsal);
    struct object *node = good ? model_node(&rehearsal, 1) : NULL;
    if (node && step(&rehearsal, node, "power", MEMORIES_STATE_STOPPED) && rehearsal_reopen(&rehearsal) &&
        step(&rehearsal, node, "update", node->state) && step(&rehearsal, node, "power", MEMORIES_STATE_READY) &&
        model_change(&rehearsal, node, "power", MEMORIES_STATE_STOPPED) &&
        step(&rehearsal, node, "destroy", MEMORIES_STATE_ABSENT) && stays_gone(&rehearsal, node, true) &&
        stays_gone(&rehearsal, node, false) &&
        model_holds(&rehearsal, "after the slot `power` was called for a deleted node"))
        destroy_all(&rehearsal);
}

/* ---- names ------------------------------------------------------------------------------------------------------- */

#define LONG_NAME(end) "a-node-whose-name-is-as-long-as-a-spec-allows-and-ends-with-no" end
static_assert(sizeof LONG_NAME("1") == 64, "LONG_NAME must be as long as the longest name of a node");

static void live_side_by_side(struct check *check, const char *id, const char *other_id)
{
    static const char *const names[] = { LONG_NAME("1"), LONG_NAME("2"), NULL };
    AUTO_REHEARSAL struct rehearsal one;
    if (!rehearsal_begin_with(&one, check, "names", id, names) || !create_all(&one))
        return;
    AUTO_REHEARSAL struct rehearsal other;
    if (rehearsal_begin_with(&other, check, "names", other_id, names) &&
        (!watch_is_self_contained() || model_holds(&other, "before any resource of the deployment was created")) &&
        create_all(&other) && model_holds(&one, "after a deployment with a similar id was created") &&
        destroy_all(&other))
        model_holds(&one, "after a deployment with a similar id was deleted");
}

void case_names(struct check *check)
{
    char id[ID_LENGTH + 1], other_id[ID_LENGTH + 1];
    int length = snprintf(id, sizeof id, "check-names-%08x-", arc4random());
    memset(id + length, '1', (size_t)(ID_LENGTH - length));
    id[ID_LENGTH] = '\0';
    memcpy(other_id, id, sizeof id);
    other_id[ID_LENGTH - 1] = '2';
    live_side_by_side(check, id, other_id);
    /* One id is the beginning of the other. */
    id[length + 2] = other_id[length + 1] = '\0';
    if (!check->failed && watch_is_self_contained())
        live_side_by_side(check, id, other_id);
}

/* ---- large batch ------------------------------------------------------------------------------------------------- */

/* A provider's limits may refuse so many nodes. */
static bool has_room(struct rehearsal *rehearsal, const char *const *names)
{
    AUTO_JSON json_object *request = rehearsal_prepare_request(rehearsal, NULL);
    AUTO_ERROR memories_error *error = NULL;
    if (rehearsal->check->plugin->ops.provider.prepare &&
        !json_set_new(request, "spec", rehearsal_spec_with(rehearsal->planned, names)))
        json_object_put(check_call(rehearsal->check, check_slot("prepare"), rehearsal->instance, request, &error));
    check_refusal(rehearsal->check, "prepare", error);
    return !error;
}

void case_large_batch(struct check *check)
{
    char texts[LARGE_BATCH][16];
    const char *names[LARGE_BATCH + 1] = { NULL };
    struct rehearsal rehearsal;
    for (unsigned i = 0; i < LARGE_BATCH; i++)
        names[i] = text_write(texts[i], sizeof texts[i], "node%u", i + 1);
    bool good = rehearsal_begin(&rehearsal, check, "small") && rehearsal_is_free(&rehearsal);
    if (good && !(good = has_room(&rehearsal, names)))
        check_not_applicable(check, "the slot `prepare` refuses the number of nodes that this test case needs");
    rehearsal_end(&rehearsal);
    if (good && rehearsal_begin_with(&rehearsal, check, "large", NULL, names) && create_all(&rehearsal) &&
        (!check->plugin->ops.provider.power || (rehearsal_apply(&rehearsal, "power", false) &&
                                                rehearsal_expect(&rehearsal, "power", MEMORIES_STATE_STOPPED, true) &&
                                                model_holds(&rehearsal, "after power"))))
        destroy_all(&rehearsal);
    rehearsal_end(&rehearsal);
}

/* ---- generations ------------------------------------------------------------------------------------------------- */

/* Makes the node its own successor, which does not exist yet. Returns what it was, for object_clear. */
static struct object succeed(struct rehearsal *rehearsal, struct object *node)
{
    struct object old = *node;
    node->inputs = node->outputs = NULL;
    rehearsal_next_generation(rehearsal, node);
    return old;
}

static bool spares_successor(struct rehearsal *rehearsal, struct object *old)
{
    try_once(rehearsal, old, "power", false);
    try_once(rehearsal, old, "destroy", false);
    return model_holds(rehearsal,
                       "after the slots `power` and `destroy` were called with the outputs of the replaced machine");
}

static void find_by_token(struct rehearsal *rehearsal, struct object *object)
{
    struct operation_answer answer = { 0 };
    if (rehearsal_batch(rehearsal, &(struct batch_request){ .slot = "read", .power_on = true }, &object, 1, &answer) &&
        !model_same_machine(object->outputs, answer.outputs))
        check_fail(rehearsal->check, "read",
                   "create a separate object for each creation token, even if the resource key is the same",
                   "when two machines exist for the key %s, `read` with one machine's token does not return "
                   "that machine",
                   object->key);
    operation_answer_clear(&answer);
}

/* A new token while the object exists, as after a creation in doubt. has_ids: read tells generations apart. */
static void create_duplicate(struct rehearsal *rehearsal, struct object *node, bool has_ids)
{
    struct batch_request create = { .slot = "create", .record = true, .power_on = true };
    struct operation_answer answer = { 0 };
    struct object old = succeed(rehearsal, node);
    if (!rehearsal_batch(rehearsal, &create, &node, 1, &answer) || answer.error) {
        object_clear(node);
        *node = old;
        operation_answer_clear(&answer);
        return;
    }
    bool is_settled = rehearsal_wait(rehearsal);
    if (is_settled && !model_same_machine(old.outputs, node->outputs)) {
        struct object successor = *node;
        find_by_token(rehearsal, &old);
        find_by_token(rehearsal, node);
        *node = old;
        bool is_gone = model_change(rehearsal, node, "destroy", MEMORIES_STATE_ABSENT);
        old = *node;
        *node = successor;
        if (is_gone && model_holds(rehearsal, "after the older of two objects with the same resource key was deleted"))
            spares_successor(rehearsal, &old);
    } else if (is_settled && has_ids) {
        check_fail(rehearsal->check, "create",
                   "look up the existing object by its token, not by its key, or fail with MEMORIES_CONFLICT",
                   "`create` of %s with a new token returns the machine that was created with the old token",
                   node->key);
    }
    operation_answer_clear(&answer);
    object_clear(&old);
}

static void replace(struct rehearsal *rehearsal, struct object *node)
{
    struct object old = succeed(rehearsal, node);
    if (step(rehearsal, node, "create", MEMORIES_STATE_READY)) {
        /* Where a name is an object's identity, the old outputs mean the successor too. */
        bool has_ids = try_once(rehearsal, &old, "read", false) == MEMORIES_STATE_ABSENT;
        if (!has_ids && !model_same_machine(old.outputs, node->outputs))
            check_advise(rehearsal->check, "read", "compare the machine's id with the id in the operation's outputs",
                         "when asked to read the deleted machine of %s, the plugin reports the machine that replaced "
                         "it",
                         node->key);
        if ((!has_ids || spares_successor(rehearsal, &old)) && watch_is_self_contained() &&
            json_get(node->outputs, "instance_id"))
            create_duplicate(rehearsal, node, has_ids);
    }
    object_clear(&old);
}

void case_generations(struct check *check)
{
    static const char *const names[] = { "node1", NULL };
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin_with(&rehearsal, check, "replace", NULL, names) && rehearsal_create(&rehearsal);
    struct object *node = good ? model_node(&rehearsal, 0) : NULL;
    if (node && model_change(&rehearsal, node, "destroy", MEMORIES_STATE_ABSENT))
        replace(&rehearsal, node);
}
