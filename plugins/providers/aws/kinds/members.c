/*
 * members.c - the members of a load balancer: a node's address, registered in the target group of each port
 *
 * A batch takes one request for each group, however many members it has. A member is updated when its node is replaced.
 * If it were replaced too, all members would leave at once, long before their nodes' turns.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"

/* ---- Health ---- */

/* A member is as healthy as the worst of its targets. */
enum health { HEALTH_HEALTHY, HEALTH_UNKNOWN, HEALTH_INITIAL, HEALTH_UNHEALTHY };
static const char *const health_names[] = { "healthy", "unknown", "initial", "unhealthy" };

/* `told`: TargetHealth of AWS. */
static enum health health_of(json_object *told)
{
    const char *state = json_get_string(told, "State");
    if (text_equals(state, "healthy"))
        return HEALTH_HEALTHY;
    if (text_equals(state, "unhealthy") || text_equals(state, "unhealthy.draining") ||
        text_equals(json_get_string(told, "Reason"), "Target.InvalidState"))
        return HEALTH_UNHEALTHY;
    if (text_equals(state, "initial") || text_equals(state, "unused"))
        return HEALTH_INITIAL;
    return HEALTH_UNKNOWN;
}

/* `member`: its inputs, or its former outputs. NULL: no memory. */
static json_object *outputs_of(json_object *member, enum health health, const char *reason)
{
    return json_build(JSON_TEXT("address", json_get_string(member, "address")),
                      JSON_TEXT("zone", json_get_string(member, "zone")),
                      JSON_REF("groups", json_get_array(member, "groups")), JSON_TEXT("health", health_names[health]),
                      JSON_TEXT("reason", reason));
}

/* The TargetHealth of an address in a group; NULL: it is not registered there, or is on its way out. */
static json_object *find_target(const struct snapshot *snapshot, const char *group, const char *address)
{
    json_each_while(snapshot->lists[LIST_TARGETS].items, target, group && address) {
        json_object *told = json_get_object(target, "TargetHealth");
        if (text_equals(json_get_string(json_get_object(target, "Target"), "Id"), address) &&
            text_equals(json_get_string(target, "listed_by"), group) && !json_says(told, "State", "draining"))
            return told;
    }
    return NULL;
}

/* One that a group lacks counts as absent, so that it is registered again without leaving the other groups. */
static void member_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *member = object->outputs ? object->outputs : object->inputs;
    json_object *groups = json_get_array(member, "groups"), *worst = NULL;
    size_t found = 0;
    json_each_string(groups, group) {
        json_object *told = find_target(snapshot, group, json_get_string(member, "address"));
        found += told != NULL;
        if (told && (!worst || health_of(told) > health_of(worst)))
            worst = told;
    }
    observed->unfinished = found && found < json_count(groups);
    if (!found || (observed->unfinished && object->outputs))
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = outputs_of(member, health_of(worst), json_get_string(worst, "Description"));
}

/* ---- Who has an address ---- */

/* AWS may give a new node the address of one that is gone, whose member is still to be updated or deleted. That must
 * not deregister the new one. address NULL: the member has none any more. */
static int32_t note_address(const struct objects *objects, const struct object *object, const char *address)
{
    struct aws *aws = aws_of(objects);
    pthread_mutex_lock(&aws->cloud.lock);
    int failed = json_set_string(aws->members, object->operation->key, address);
    pthread_mutex_unlock(&aws->cloud.lock);
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
}

static bool is_of_another(const struct objects *objects, const struct object *object, const char *address)
{
    struct aws *aws = aws_of(objects);
    bool is_taken = false;
    LOCK_SCOPE(&aws->cloud.lock);
    json_each_member(aws->members, key, other)
        is_taken |= strcmp(key, object->operation->key) && text_equals(json_object_get_string(other), address);
    return is_taken;
}

static int32_t member_seen(struct objects *objects, struct object *object, struct observed *observed)
{
    bool is_there = observed->state == MEMORIES_STATE_READY;
    return note_address(objects, object, is_there ? json_get_string(object->outputs, "address") : NULL);
}

/* ---- Registering and deregistering ---- */

/* Whether its node is another one for AWS, which remembers the zone of an address. */
static bool has_moved(const struct object *object)
{
    return !json_object_equal(json_get(object->inputs, "address"), json_get(object->outputs, "address")) ||
           !json_object_equal(json_get(object->inputs, "zone"), json_get(object->outputs, "zone"));
}

/* The address that a request about this group is to name for a member; NULL: none. */
typedef const char *address_for_fn(const struct objects *objects, const struct object *object, const char *group);

static const char *address_to_register(const struct objects *objects, const struct object *object, const char *group)
{
    bool is_there = json_has_string(json_get_array(object->outputs, "groups"), group) && !has_moved(object);
    bool is_wanted = json_has_string(json_get_array(object->inputs, "groups"), group);
    return is_wanted && !is_there ? json_get_string(object->inputs, "address") : NULL;
}

static const char *address_to_deregister(const struct objects *objects, const struct object *object, const char *group)
{
    const char *address = json_get_string(object->outputs, "address");
    bool is_there = address && json_has_string(json_get_array(object->outputs, "groups"), group);
    return is_there && !is_of_another(objects, object, address) ? address : NULL;
}

/* A member that stays where it is need not leave a group: that group is about to be deleted. */
static const char *address_left_behind(const struct objects *objects, const struct object *object, const char *group)
{
    return has_moved(object) ? address_to_deregister(objects, object, group) : NULL;
}

/* Adds a request about each of `groups` that has none yet, and concerns a member. */
static int add_requests(const struct objects *objects, json_object *groups, address_for_fn *address_for,
                        json_object *by_group)
{
    int failed = 0;
    json_each_string(groups, group) {
        if (!group || json_get(by_group, group))
            continue;
        AUTO_JSON json_object *parameters = json_object_new_object();
        json_object *targets = json_set_new_array(parameters, "Targets");
        failed |= json_set_string(parameters, "TargetGroupArn", group);
        array_each(objects->items, objects->count, object) {
            const char *address = object->answered ? NULL : address_for(objects, object, group);
            if (address)
                failed |= json_set_string(json_add_new_object(targets), "Id", address);
        }
        if (json_count(targets))
            failed |= json_set(by_group, group, STEAL(parameters));
    }
    return failed;
}

struct step {
    const char *action;
    address_for_fn *address_for;
    bool registers;
};

static const struct step registration = { "RegisterTargets", address_to_register, true };
static const struct step deregistration = { "DeregisterTargets", address_to_deregister, false };
static const struct step departure = { "DeregisterTargets", address_left_behind, false };

/* Fails a member with the first error of a request that named it. */
static void take_replies(struct objects *objects, struct object *object, const struct step *step,
                         const struct aws_request *requests, const struct aws_reply *replies, size_t count)
{
    const struct aws_reply *failed = NULL;
    bool may_have_effect = false;
    for (size_t i = 0; i < count; i++) {
        if (!step->address_for(objects, object, json_get_string(requests[i].parameters, "TargetGroupArn")))
            continue;
        may_have_effect |= aws_reply_may_have_effect(&replies[i]);
        if (!failed && replies[i].error.code && (step->registers || !failure_is(replies[i].code, FAILURE_NOT_FOUND)))
            failed = &replies[i];
    }
    if (!object->outputs)
        object_note_effect(objects, object, may_have_effect);
    if (failed && failure_is(failed->code, FAILURE_NOT_FOUND))
        object_fail_unsettled(objects, object, &failed->error);
    else if (failed)
        object_fail(objects, object, &failed->error);
}

/* Sends the requests about all groups at once. Only members that fail are answered. */
static int32_t take_step(struct objects *objects, const struct step *step)
{
    AUTO_JSON json_object *by_group = json_object_new_object();
    int failed = !by_group;
    for (size_t i = 0; !failed && i < objects->count; i++) {
        json_object *member = step->registers ? objects->items[i].inputs : objects->items[i].outputs;
        failed = add_requests(objects, json_get_array(member, "groups"), step->address_for, by_group);
    }
    size_t most = failed ? 0 : (size_t)json_object_object_length(by_group), count = 0;
    struct aws_request *requests = plugin_allocate(objects->call, (most + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_allocate(objects->call, (most + 1) * sizeof *replies);
    if (failed || !requests || !replies)
        return plugin_no_memory(objects->call);
    json_each_member(by_group, group, parameters)
        requests[count++] = (struct aws_request){ &aws_elb, step->action, parameters };
    int32_t code = count ? objects_send(objects, requests, count, replies) : MEMORIES_OK;
    array_each(objects->items, objects->count, object) {
        if (!code && !object->answered)
            take_replies(objects, object, step, requests, replies, count);
        else if (code == MEMORIES_CANCELLED && !object->outputs)
            object_note_effect(objects, object, true);
    }
    aws_replies_clear(replies, count);
    return code;
}

/* Creates and updates. Both requests can be repeated. */
static int32_t members_register(struct objects *objects)
{
    int32_t code = MEMORIES_OK;
    array_each_while(objects->items, objects->count, object, !code)
        code = note_address(objects, object, json_get_string(object->inputs, "address"));
    if (!code)
        code = FIRST_FAILURE(take_step(objects, &departure), take_step(objects, &registration));
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered)
            object_answer_new(objects, object, MEMORIES_STATE_READY, outputs_of(object->inputs, HEALTH_INITIAL, NULL),
                              0);
    return code;
}

static int32_t members_deregister(struct objects *objects)
{
    int32_t code = MEMORIES_OK;
    array_each_while(objects->items, objects->count, object, !code)
        code = note_address(objects, object, NULL);
    if (!code)
        code = take_step(objects, &deregistration);
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered)
            object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    return code;
}

/* ---- Counting ---- */

/* Inputs refer to outputs that are not known yet, so of updates only those are counted that add ports. */
static int members_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    size_t created = 0, updated = 0, deleted = 0;
    json_each(operations, operation) {
        size_t wanted = json_count(json_get_array(json_get_object(operation, "inputs"), "groups"));
        size_t present = json_count(json_get_array(json_get_object(operation, "before"), "groups"));
        if (operation_is(operation, "create"))
            created = wanted;
        else if (operation_is(operation, "delete"))
            deleted = present;
        else if (wanted > present)
            updated = wanted - present;
    }
    return calls_add(calls, "create", registration.action, created) |
           calls_add(calls, "update", registration.action, updated) |
           calls_add(calls, "delete", deregistration.action, deleted);
}

const struct kind kind_target = {
    .type = "aws.target",
    .list = LIST_TARGETS,
    .listed_by_each = "groups",
    .look = member_look,
    .advance = member_seen,
    .count_calls = members_count_calls,
    .create_all = members_register,
    .update_all = members_register,
    .destroy_all = members_deregister,
};
