/* model.c - compares a provider's world with what its answers have promised, see rehearsal.h */
#include "sdk/check/rehearsal.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/engine/engine.h"
#include "sdk/check/watch/watch.h"

enum { TOKEN_DIGITS_MIN = 8 };

bool model_same_machine(json_object *one, json_object *other)
{
    return json_equal(json_get(one, "instance_id"), json_get(other, "instance_id"));
}

struct object *model_node(struct rehearsal *rehearsal, size_t number)
{
    array_each(rehearsal->objects, rehearsal->count, object)
        if (object->is_node && !number--)
            return object;
    return NULL;
}

/* An object without marks, such as a log group, may be shared, and outlive a deployment. */
static bool may_be_shared(const struct check *check, const struct object *object)
{
    return !object->is_node && !json_get_bool(engine_type_of(check->plugin, object->type), "discovered", true);
}

static void compare(struct check *check, const struct object *expected, const char *slot, const char *state,
                    json_object *outputs, const char *when)
{
    static const char *const lasting[] = { "id", "instance_id", "private_address" };
    if (expected->state == MEMORIES_STATE_ABSENT && may_be_shared(check, expected))
        return;
    if (!text_equals(state, state_name(expected->state))) {
        check_fail(check, slot, NULL, "%s, %s is %s, expected %s", when, expected->key, state,
                   state_name(expected->state));
        return;
    }
    for (size_t i = 0; expected->state != MEMORIES_STATE_ABSENT && i < ARRAY_COUNT(lasting); i++) {
        const char *had = json_get_string(expected->outputs, lasting[i]), *has = json_get_string(outputs, lasting[i]);
        if (had && !text_equals(had, has))
            check_fail(check, slot,
                       "return all of a resource's outputs from every call, because the returned outputs replace "
                       "the recorded ones",
                       "%s, the output `%s` of %s is %s, expected %s", when, lasting[i], expected->key,
                       has ? has : "missing", had);
    }
    if (expected->is_node && expected->state == MEMORIES_STATE_READY && strcmp(slot, "discover") &&
        !json_get_string(outputs, "address"))
        check_fail(check, slot, NULL, "%s, %s has no output `address`", when, expected->key);
}

/* Reads into a copy, so that the model stays as it is. */
static bool read_agrees(struct rehearsal *rehearsal, struct batch_request request, const char *way, const char *when)
{
    AUTO_FREE struct object *seen = calloc(rehearsal->count + 1, sizeof *seen);
    AUTO_FREE char *situation = text_format("%s, when read by %s", when, way);
    if (!seen || !situation)
        return check_no_memory(rehearsal->check);
    struct rehearsal copy = *rehearsal;
    copy.objects = memcpy(seen, rehearsal->objects, rehearsal->count * sizeof *seen);
    for (size_t i = 0; i < copy.count; i++)
        json_ref(seen[i].outputs);
    request.slot = "read";
    request.record = true;
    bool good = rehearsal_all(&copy, &request, false);
    for (size_t i = 0; i < copy.count; i++) {
        if (good && !copy.check->failed)
            compare(copy.check, &rehearsal->objects[i], "read", state_name(seen[i].state), seen[i].outputs, situation);
        json_object_put(seen[i].outputs);
    }
    return good && !copy.check->failed;
}

static void compare_marks(struct check *check, const struct object *object, json_object *resource)
{
    const char *token = json_get_string(resource, "token"), *node = json_get_string(resource, "node");
    if (token && *token && (strlen(token) < TOKEN_DIGITS_MIN || !text_begins_with(object->token, token)))
        check_break(check, RULE_TOKENS, "discover",
                    "return at least the first 8 digits of the token that was passed to `create`, because the "
                    "core uses the token to detect duplicate resources",
                    "%s was created with the token %s, but `discover` reports the token %s", object->key, object->token,
                    token);
    if (node && object->is_node && !text_equals(node, object->node))
        check_fail(check, "discover", NULL, "`discover` assigns %s to the wrong node, %s", object->key, node);
}

static bool discover_agrees(struct rehearsal *rehearsal, const char *when)
{
    struct check *check = rehearsal->check;
    size_t count = 0, existing = 0;
    if (!check->plugin->ops.provider.discover)
        return true;
    AUTO_JSON json_object *found = rehearsal_discover(rehearsal, rehearsal->deployment, &count);
    array_each_while(rehearsal->objects, rehearsal->count, object, found && !check->failed) {
        json_object *resource = json_get(found, object->key);
        existing += resource != NULL;
        compare(check, object, "discover", resource ? json_get_string(resource, "state") : "absent",
                json_get(resource, "outputs"), when);
        compare_marks(check, object, resource);
    }
    if (found && !check->failed && count != existing)
        check_fail(check, "discover", NULL, "%s, %zu objects are found, expected %zu objects", when, count, existing);
    return found && !check->failed;
}

static bool nodes_are_distinct(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    struct object *node;
    for (size_t i = 0; (node = model_node(rehearsal, i)); i++) {
        const char *id = node->state == MEMORIES_STATE_ABSENT ? NULL : json_get_string(node->outputs, "instance_id");
        if (id && json_get(seen, id))
            return check_fail(rehearsal->check, "create", NULL, "%s and %s are the same machine",
                              json_get_string(seen, id), node->key);
        if (id)
            json_set_string(seen, id, node->key);
    }
    return true;
}

/* discover comes last, to see what the reads have changed. A service is spared the reads that found-again makes. */
bool model_holds(struct rehearsal *rehearsal, const char *when)
{
    return nodes_are_distinct(rehearsal) &&
           read_agrees(rehearsal, (struct batch_request){ .known = true }, "its outputs", when) &&
           (!watch_is_self_contained() ||
            (read_agrees(rehearsal, (struct batch_request){ 0 }, "its token", when) &&
             read_agrees(rehearsal, (struct batch_request){ .token = "" }, "its key", when))) &&
           discover_agrees(rehearsal, when);
}

bool model_change(struct rehearsal *rehearsal, struct object *object, const char *slot, uint32_t state)
{
    bool creates = !strcmp(slot, "create");
    struct batch_request request = {
        .slot = slot, .known = !creates, .record = true, .power_on = state == MEMORIES_STATE_READY
    };
    if (!rehearsal_can(rehearsal, object, slot))
        return true;
    if (creates && !rehearsal_assign(rehearsal))
        return false;
    AUTO_JSON json_object *before = creates ? NULL : json_ref(object->outputs);
    if (!rehearsal_batch(rehearsal, &request, &object, 1, NULL) || !rehearsal_wait(rehearsal))
        return false;
    if (!strcmp(slot, "destroy") && !rehearsal_release_address(rehearsal, object))
        return false;
    struct object expected = {
        .key = object->key, .type = object->type, .is_node = object->is_node, .state = state, .outputs = before
    };
    compare(rehearsal->check, &expected, slot, state_name(object->state), object->outputs, "afterwards");
    return !rehearsal->check->failed;
}
