/*
 * instance_actions.c - one request for many instances, see instance.h
 *
 * AWS acts on all instances of a request or on none. So a refused request is taken apart, and an instance that is gone,
 * has lost its tags or finds no capacity does not hold up the others.
 */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "sdk/kit/plugin.h"

static json_object *ids_of(struct object *const *chosen, size_t count)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    json_object *ids = json_set_new_array(parameters, "InstanceId");
    int failed = 0;
    for (size_t i = 0; i < count; i++)
        failed |= json_add_string(ids, json_get_string(chosen[i]->outputs, "instance_id"));
    return failed || !ids ? NULL : STEAL(parameters);
}

int32_t instances_ask(struct objects *objects, const char *action, struct object *const *chosen, size_t count,
                      struct aws_reply *reply)
{
    AUTO_JSON json_object *parameters = ids_of(chosen, count);
    return objects_request(objects, &aws_ec2, action, parameters, reply);
}

/* ---- Instances that AWS does not know ---- */

/* An unknown instance has no tags, so that a policy which asks for them denies the request (api/denial.c). */
static bool may_name_unknown(const struct aws_reply *reply)
{
    return failure_is(reply->code, FAILURE_NOT_FOUND) || text_equals(reply->code, "UnauthorizedOperation");
}

/* If instances can't be listed, all count as present. */
static int32_t leave_out_gone(struct objects *objects, struct object **chosen, size_t *count, instance_taker *take_gone)
{
    size_t asked = *count;
    AUTO_SNAPSHOT struct snapshot snapshot = { 0 };
    int32_t code = objects_snapshot(objects, &snapshot);
    const struct aws_list *list = &snapshot.lists[LIST_INSTANCES];
    bool is_listed = !list->error.code || snapshot_is_disturbed(list); /* then they were asked for by their ids */
    *count = 0;
    for (size_t i = 0; !code && i < asked; i++) {
        if (!is_listed || instance_find(&snapshot, chosen[i]) || instance_is_unseen(&snapshot, chosen[i]))
            chosen[(*count)++] = chosen[i];
        else
            take_gone(objects, chosen[i]);
    }
    return code;
}

int32_t instances_ask_present(struct objects *objects, const char *action, struct object **chosen, size_t *count,
                              instance_taker *take_gone, struct aws_reply *reply)
{
    int32_t code = instances_ask(objects, action, chosen, *count, reply);
    if (code || !may_name_unknown(reply))
        return code;
    aws_reply_clear(reply);
    *reply = (struct aws_reply){ 0 };
    code = leave_out_gone(objects, chosen, count, take_gone);
    return code || !*count ? code : instances_ask(objects, action, chosen, *count, reply);
}

/* ---- Taking a request apart ---- */

/* A refused request is cut into so many parts, and each refused part again: 20 requests find one instance among 1,000.
 * A request for each would run into AWS's limit of the rate. */
#define PARTS 4

static const char *zone_of(const struct object *object)
{
    return json_get_string_or(object->outputs, "zone", "");
}

static int compare_zones(const void *a, const void *b)
{
    return strcmp(zone_of(*(struct object *const *)a), zone_of(*(struct object *const *)b));
}

/* Part i is to be chosen[firsts[i]] up to chosen[firsts[i + 1]]; returns how many there are. A zone may be disturbed;
 * everything else that is no matter of the rate may be due to a single instance. */
static size_t cut(const struct aws_reply *reply, struct object *const *chosen, size_t count, size_t *firsts)
{
    bool is_whole = !reply->error.code || reply->error.code == MEMORIES_THROTTLED;
    bool by_zone = reply->error.code == MEMORIES_TRANSIENT && !text_equals(reply->code, "IncorrectInstanceState");
    size_t parts = 1, size = (count + PARTS - 1) / PARTS;
    firsts[0] = 0;
    for (size_t i = 1; !is_whole && i < count; i++)
        if (by_zone ? compare_zones(&chosen[i - 1], &chosen[i]) != 0 : i % size == 0)
            firsts[parts++] = i;
    firsts[parts] = count;
    return parts;
}

static int32_t take_or_cut(struct objects *objects, const struct instance_action *action, struct object **chosen,
                           size_t count, const struct aws_reply *reply);

/* All parts are sent at once. */
static int32_t ask_in_parts(struct objects *objects, const struct instance_action *action, struct object **chosen,
                            const size_t *firsts, size_t parts)
{
    struct aws_request *requests = plugin_allocate(objects->call, parts * sizeof *requests);
    struct aws_reply *replies = plugin_allocate(objects->call, parts * sizeof *replies);
    bool failed = false;
    if (!requests || !replies)
        return plugin_no_memory(objects->call);
    for (size_t i = 0; i < parts; i++) {
        requests[i] =
            (struct aws_request){ &aws_ec2, action->name, ids_of(chosen + firsts[i], firsts[i + 1] - firsts[i]) };
        failed |= !requests[i].parameters;
    }
    int32_t code = failed ? plugin_no_memory(objects->call) : objects_send(objects, requests, parts, replies);
    for (size_t i = 0; i < parts; i++) {
        if (!code)
            code = take_or_cut(objects, action, chosen + firsts[i], firsts[i + 1] - firsts[i], &replies[i]);
        json_object_put(requests[i].parameters);
    }
    aws_replies_clear(replies, parts);
    return code;
}

/* `chosen` is sorted by zones, and `reply` is that to the request for all of them. */
static int32_t take_or_cut(struct objects *objects, const struct instance_action *action, struct object **chosen,
                           size_t count, const struct aws_reply *reply)
{
    size_t *firsts = plugin_allocate(objects->call, (count + 1) * sizeof *firsts);
    if (!firsts)
        return plugin_no_memory(objects->call);
    size_t parts = cut(reply, chosen, count, firsts);
    if (parts > 1)
        return ask_in_parts(objects, action, chosen, firsts, parts);
    for (size_t i = 0; i < count; i++)
        action->take(objects, chosen[i], reply);
    return MEMORIES_OK;
}

int32_t instances_act(struct objects *objects, const struct instance_action *action)
{
    struct object **chosen = plugin_allocate(objects->call, (objects->count + 1) * sizeof(struct object *));
    size_t count = 0;
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    if (!chosen)
        return plugin_no_memory(objects->call);
    array_each(objects->items, objects->count, object)
        if (action->applies(object))
            chosen[count++] = object;
    int32_t code =
        count ? instances_ask_present(objects, action->name, chosen, &count, action->take_gone, &reply) : MEMORIES_OK;
    qsort(chosen, count, sizeof *chosen, compare_zones);
    if (!code && count)
        code = take_or_cut(objects, action, chosen, count, &reply);
    return code;
}
