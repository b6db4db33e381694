/* resources.c - the resources local.balancer and local.member, see resources.h */
#include "plugins/providers/local/balancer/resources.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/joins.h"
#include "sdk/kit/plugin.h"

/* How often the core asks whether a balancer that is stopping has ended. */
#define STOPPING_POLL_MS 100

static json_object *inputs_of(const struct memories_operation *operation, struct problem *problem)
{
    AUTO_JSON json_object *inputs = json_tokener_parse(operation->inputs ? operation->inputs : "");
    if (json_get_string(inputs, "address"))
        return STEAL(inputs);
    problem_set(problem, MEMORIES_INTERNAL, "the load balancer resource \"%s\" lacks the input field `address`",
                operation->key);
    return NULL;
}

/* A read does not fail for this: the next change tries again. */
static void settle(const struct batch *batch)
{
    struct problem problem = { 0 };
    if (balancer_settle(batch->local, &problem))
        problem_log(batch->call, MEMORIES_LOG_WARNING, NULL, &problem);
}

/* ---- The balancer ---- */

json_object *balancer_outputs(json_object *record)
{
    json_object *inputs = json_get(record, "inputs");
    return json_build(JSON_TEXT("address", json_get_string(inputs, "address")),
                      JSON_TEXT("private_address", json_get_string(inputs, "private_address")));
}

static int32_t create(const struct batch *batch, const struct memories_operation *operation, struct problem *problem)
{
    AUTO_JSON json_object *inputs = inputs_of(operation, problem);
    struct problem ignored = { 0 };
    if (!inputs)
        return problem->code;
    if (balancer_create(batch->local, operation->token, inputs, problem) ||
        (operation->power_on && balancer_start(batch->local, problem)))
        balancer_remove(batch->local, &ignored);
    joins_tell(batch);
    return problem->code;
}

static int32_t update(const struct batch *batch, const struct memories_operation *operation, struct problem *problem)
{
    AUTO_JSON json_object *inputs = inputs_of(operation, problem);
    return inputs ? balancer_change(batch->local, inputs, NULL, problem) : problem->code;
}

static int32_t operate(const struct batch *batch, const struct memories_operation *operation, struct problem *problem)
{
    switch (batch->verb) {
    case VERB_CREATE:
        return create(batch, operation, problem);
    case VERB_UPDATE:
        return update(batch, operation, problem);
    case VERB_DESTROY:
        balancer_remove(batch->local, problem);
        joins_tell(batch);
        return problem->code;
    case VERB_POWER:
        return operation->power_on ? balancer_start(batch->local, problem) : balancer_stop(batch->local, problem);
    default:
        settle(batch);
        return 0;
    }
}

/* A deployment has one balancer, but each operation of a batch gets its answer. */
int32_t balancer_batch(const struct batch *batch)
{
    for (size_t i = 0; i < batch->count; i++) {
        struct problem problem = { 0 };
        if (operate(batch, batch->operations[i], &problem)) {
            problem_fail_operation(batch->call, i, &problem);
            continue;
        }
        AUTO_JSON json_object *record = NULL;
        uint32_t state = balancer_state(batch->local, &record);
        json_object *outputs = record ? balancer_outputs(record) : NULL;
        const char *hang =
            batch->verb == VERB_READ && state == MEMORIES_STATE_READY ? balancer_hang(batch->local) : NULL;
        json_set_optional_string(outputs, "hangs", hang);
        plugin_operation_result(batch->call, i, state, outputs, STOPPING_POLL_MS);
    }
    return MEMORIES_OK;
}

/* ---- Its members ---- */

const char *member_of_key(const char *key)
{
    size_t length = strlen(LOCAL_MEMBER_PREFIX);
    return strncmp(key, LOCAL_MEMBER_PREFIX, length) || !local_node_name_allowed(key + length) ? NULL : key + length;
}

/* Without a balancer that runs no member gets traffic, whatever its check would say. */
json_object *member_outputs(json_object *record, json_object *seen, bool is_late, const char *node)
{
    json_object *member = json_get(seen, node);
    const char *health = member ? json_get_string(member, "health") : "initial";
    const char *reason = json_get_string(member, "reason");
    if (!seen) {
        health = is_late ? "unknown" : "unhealthy";
        reason = is_late ? "the load balancer does not respond" : "the load balancer is not running";
    }
    return json_build(JSON_TEXT("node", node), JSON_TEXT("address", json_get_string(json_get(record, "members"), node)),
                      JSON_TEXT("health", health), JSON_TEXT("reason", reason));
}

static int32_t members_read(const struct batch *batch)
{
    settle(batch);
    AUTO_JSON json_object *record = NULL;
    balancer_state(batch->local, &record);
    bool is_late;
    AUTO_JSON json_object *seen = balancer_see(batch->local, &is_late);
    for (size_t i = 0; i < batch->count; i++) {
        const char *node = member_of_key(batch->operations[i]->key);
        if (node && json_get(json_get(record, "members"), node))
            plugin_operation_result(batch->call, i, MEMORIES_STATE_READY, member_outputs(record, seen, is_late, node),
                                    0);
        else
            plugin_operation_result(batch->call, i, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    return MEMORIES_OK;
}

static int32_t note_change(json_object *changes, const struct memories_operation *operation, bool stays,
                           struct problem *problem)
{
    const char *node = member_of_key(operation->key);
    if (!node && !stays) /* a "stray", which is deleted under its own key */
        return 0;
    if (!node)
        return problem_set(problem, MEMORIES_INTERNAL,
                           "the load balancer member's resource key \"%s\" is not valid: the local provider expects "
                           "member/NAME, where NAME is a valid node name",
                           operation->key);
    AUTO_JSON json_object *inputs = stays ? inputs_of(operation, problem) : NULL;
    if (!problem->code && json_set_string(changes, node, json_get_string(inputs, "address")))
        problem_no_memory(problem);
    return problem->code;
}

static int32_t change_members(const struct batch *batch, bool stay)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    struct problem problem = { 0 };
    for (size_t i = 0; !problem.code && i < batch->count; i++)
        note_change(changes, batch->operations[i], stay, &problem);
    if (!problem.code && !balancer_change(batch->local, NULL, changes, &problem))
        return members_read(batch);
    for (size_t i = 0; i < batch->count; i++)
        problem_fail_operation(batch->call, i, &problem);
    return MEMORIES_OK;
}

/* A balancer without a record has no members to delete. */
int32_t members_batch(const struct batch *batch)
{
    if (batch->verb != VERB_DESTROY)
        return batch->verb == VERB_READ ? members_read(batch) : change_members(batch, true);
    AUTO_JSON json_object *record = NULL;
    balancer_state(batch->local, &record);
    return record ? change_members(batch, false) : members_read(batch);
}
