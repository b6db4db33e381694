/* instances.c - nodes that are there: switched on and off, told to run something else, removed; see instance.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "sdk/kit/plugin.h"

/* ---- Destroy ---- */

static void take_destroyed(struct objects *objects, struct object *object)
{
    if (!object_may_be_hidden(objects, object))
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
}

/* Whether the reply says that it has ended already. */
static bool has_ended(json_object *reply, const struct object *object)
{
    const char *id = json_get_string(object->outputs, "instance_id");
    json_object *instance = json_find(json_get(reply, "instancesSet"), "instanceId", id);
    return json_says(json_get_object(instance, "currentState"), "name", "terminated");
}

static void take_change(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    uint32_t state = has_ended(reply->document, object) ? MEMORIES_STATE_ABSENT : MEMORIES_STATE_PENDING;
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        object_answer(objects, object, state, NULL, 1);
}

static bool is_unanswered(const struct object *object)
{
    return !object->answered;
}

static int32_t instance_destroy(struct objects *objects)
{
    static const struct instance_action terminate = { "TerminateInstances", is_unanswered, take_change,
                                                      take_destroyed };
    return instances_act(objects, &terminate);
}

/* ---- Starts that AWS accepts and then gives up ---- */

/* For how long after a start AWS may still show the instance as its user has stopped it. */
#define STALE_STOP_MS 60000
#define STALE_STOP_POLL_MS 1000

static void note_start(struct objects *objects, const struct object *object)
{
    aws_note_start(aws_of(objects), objects->call, json_get_string(object->outputs, "instance_id"));
}

/* Fails the operation if the instance is stopped again after its start. */
static void judge_start(struct objects *objects, struct object *object, struct observed *observed)
{
    const char *id = json_get_string(object->outputs, "instance_id");
    int64_t age_ms = id ? aws_start_age_ms(aws_of(objects), objects->call, id) : -1;
    bool stopped = observed->state == MEMORIES_STATE_STOPPED;
    if (age_ms < 0 || (!stopped && observed->state != MEMORIES_STATE_READY))
        return;
    bool is_awaited = stopped && object->operation->generation && object->operation->power_on;
    const char *reason = observed->reason ? observed->reason : "AWS gives no reason";
    const char *code = plugin_format(objects->call, "%.*s", (int)strcspn(reason, ":"), reason);
    if (is_awaited && age_ms < STALE_STOP_MS && text_equals(code, "Client.UserInitiatedShutdown")) {
        observed->state = MEMORIES_STATE_PENDING;
        observed->poll_ms = STALE_STOP_POLL_MS;
        return;
    }
    aws_forget_start(aws_of(objects), id);
    if (!is_awaited)
        return;
    int32_t result = code ? failure_of_reason(code) : MEMORIES_NO_MEMORY;
    object_fail_with(objects, object, result, failure_hint(result, code),
                     "the instance was started, but stopped again: %s", reason);
}

/* ---- Update: switched off, told something else, switched on ---- */

/* A launch that came to nothing after its reply is begun again, elsewhere if there was no room for it. */
static void note_late_refusal(const struct objects *objects, const struct object *object,
                              const struct observed *observed)
{
    const char *zone = json_get_string(object->outputs, "zone");
    const char *type = json_get_string(object->inputs, "instance_type");
    if (zone && type && failure_of_reason(observed->reason_code) == MEMORIES_CAPACITY)
        place_note_refused(objects->cloud, object_node(object), zone, type);
}

/* The next step of an update, or of a creation that is to end switched off, from what the instance is now. */
static int32_t instance_advance(struct objects *objects, struct object *object, struct observed *observed)
{
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    struct object *chosen[] = { object };
    int32_t code = MEMORIES_OK;
    judge_start(objects, object, observed);
    if (object->answered || !object->inputs)
        return MEMORIES_OK;
    bool stopped = observed->state == MEMORIES_STATE_STOPPED, on = object->operation->power_on;
    if (observed->reason_code)
        note_late_refusal(objects, object, observed);
    if (observed->state != MEMORIES_STATE_READY && !stopped)
        return MEMORIES_OK; /* on its way */
    const char *wanted = user_data_fingerprint(objects->call, object->inputs);
    if (!wanted)
        return plugin_no_memory(objects->call);
    bool as_wanted = instance_is_as_wanted(objects, object, observed, wanted);
    if (as_wanted && stopped == !on)
        return instance_associate(objects, object, observed);
    plugin_host->progress(objects->call, object->index, !stopped ? "stopping" : "starting");
    if (!stopped)
        code = instances_ask(objects, "StopInstances", chosen, 1, &reply);
    else if (!as_wanted)
        code = instance_change(objects, object, observed, wanted, &reply);
    if (!code && !reply.error.code && stopped && on) {
        code = instances_ask(objects, "StartInstances", chosen, 1, &reply);
        if (!code && !reply.error.code)
            note_start(objects, object);
    }
    if (!code && reply.error.code)
        object_fail(objects, object, &reply.error);
    else if (!stopped || on) {
        observed->state = MEMORIES_STATE_PENDING;
        observed->poll_ms = 1;
    }
    return code;
}

/* Whether detailed monitoring has to be switched. Instances that an earlier version has recorded don't tell whether it
 * is on. */
static bool has_other_monitoring(const struct object *object, bool on)
{
    json_object *known = json_get(object->outputs, "detailed_monitoring");
    return json_get_string(object->outputs, "instance_id") &&
           json_get_bool(object->inputs, "detailed_monitoring", false) == on &&
           (!known || json_object_get_boolean(known) != on);
}

/* Nothing has to be done: the refresh that follows reports the loss. */
static void take_lost(struct objects *objects, struct object *object)
{
}

/* Instances run as well when this is not allowed, so that it is only told. */
static void take_monitoring(struct objects *objects, bool on, struct object *const *chosen, size_t count,
                            const struct memories_error_detail *error)
{
    if (error->code == MEMORIES_DENIED)
        plugin_log(objects->call, MEMORIES_LOG_WARNING, "%s: %s",
                   on ? "alerts with a duration below five minutes will lack data, because EC2's detailed monitoring "
                        "can't be enabled"
                      : "AWS continues to bill detailed monitoring, because the request to disable it was denied",
                   error->message);
    for (size_t i = 0; error->code && error->code != MEMORIES_DENIED && i < count; i++)
        object_fail(objects, chosen[i], error);
}

/* An alert that needs it may have been asked for, or removed, later than the instances were launched. */
static int32_t switch_monitoring(struct objects *objects, bool on)
{
    struct object **chosen = plugin_host->allocate(objects->call, (objects->count + 1) * sizeof(struct object *));
    const char *action = on ? "MonitorInstances" : "UnmonitorInstances";
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    size_t count = 0;
    if (!chosen)
        return plugin_no_memory(objects->call);
    array_each(objects->items, objects->count, object)
        if (has_other_monitoring(object, on))
            chosen[count++] = object;
    int32_t code = count ? instances_ask_present(objects, action, chosen, &count, take_lost, &reply) : MEMORIES_OK;
    if (!code)
        take_monitoring(objects, on, chosen, count, &reply.error);
    return code;
}

static void warn_of_detached_disk(const struct objects *objects, const struct object *object)
{
    if (object->operation->attempt == 1 && json_get(object->inputs, "data_volume") &&
        !json_get_bool(object->outputs, "data_disk_attached", true))
        lasting_disk_warn_of_attachment(objects, object);
}

/* An update begins with a refresh, as each of its later steps does. */
static int32_t instance_update(struct objects *objects)
{
    array_each(objects->items, objects->count, object)
        warn_of_detached_disk(objects, object);
    return FIRST_FAILURE(switch_monitoring(objects, true), switch_monitoring(objects, false), objects_read(objects));
}

/* ---- Power ---- */

static bool is_to_start(const struct object *object)
{
    return object->operation->power_on;
}

static bool is_to_stop(const struct object *object)
{
    return !object->operation->power_on;
}

static void take_start(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    if (!reply->error.code)
        note_start(objects, object);
    take_change(objects, object, reply);
}

static void take_missing(struct objects *objects, struct object *object)
{
    if (!object_may_be_hidden(objects, object))
        object_fail_with(objects, object, MEMORIES_NOT_FOUND, "recreate the node with: memories heal",
                         "AWS can't find the instance %s", json_get_string(object->outputs, "instance_id"));
}

int32_t objects_power(struct objects *objects)
{
    static const struct instance_action start = { "StartInstances", is_to_start, take_start, take_missing };
    static const struct instance_action stop = { "StopInstances", is_to_stop, take_change, take_missing };
    return FIRST_FAILURE(instances_act(objects, &start), instances_act(objects, &stop));
}

/* ---- What is there without a record, and what a plan takes ---- */

/* Nodes that were launched together have their names and tokens in other tags (TAG_MEMBERS). */
static bool instance_identify(struct memories_call *call, json_object *seen, struct identity *identity)
{
    identity->node = instance_node(call, seen, &identity->token);
    if (identity->node && !identity->key)
        identity->key = plugin_format(call, NODE_PREFIX "%s", identity->node);
    return !instance_is_gone(seen);
}

static int instance_compare(const struct snapshot *snapshot, const struct object *object, json_object *names)
{
    json_object *seen =
        snapshot_find(snapshot, LIST_INSTANCES, "instanceId", json_get_string(object->outputs, "instance_id"));
    const char *wanted = user_data_fingerprint(snapshot->call, object->inputs);
    if (!wanted)
        return MEMORIES_NO_MEMORY;
    return (json_says(object->outputs, "runs", wanted) ? 0 : json_add_string(names, "bootstrap")) |
           kind_compare_text(object, "instance_type", json_get_string(seen, "instanceType"), names) |
           kind_compare_text(object, "image", json_get_string(seen, "imageId"), names) |
           kind_compare_text(object, "address", json_get_string(seen, "privateIpAddress"), names);
}

/* All new instances are looked at together. An update begins with a look at all instances. */
static int instance_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    size_t any_updated = operations_count(operations, "update") > 0;
    size_t any_deleted = operations_count(operations, "delete") > 0;
    size_t launches = instances_launch_count(call, operations);
    return calls_add(calls, "create", "RunInstances", launches) |
           calls_add(calls, "wait", "DescribeInstances", launches > 0) | instance_count_parts(operations, calls) |
           instance_count_changes(operations, calls) | calls_add(calls, "wait", "DescribeInstances", any_updated) |
           calls_add(calls, "delete", "TerminateInstances", any_deleted) |
           calls_add(calls, "wait", "DescribeInstances", any_deleted);
}

const struct kind kind_instance = {
    .type = "aws.instance",
    .tag_type = "instance",
    .has_token = true,
    .id = "instance_id",
    .list = LIST_INSTANCES,
    .look = instance_look,
    .identify = instance_identify,
    .compare = instance_compare,
    .count_calls = instance_count_calls,
    .create_all = instances_create,
    .destroy_all = instance_destroy,
    .update_all = instance_update,
    .want = instance_want,
    .next_step = instance_next_step,
    .advance = instance_advance,
};
