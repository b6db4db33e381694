/* launches.c - how nodes are launched, several by one request, see instance.h */
#include <stdio.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "sdk/kit/plugin.h"

/* Everything that the request has, but the name; NULL for one that has an address of its own. */
static char *likeness_of(struct memories_call *call, const struct object *object)
{
    AUTO_JSON json_object *alike = NULL;
    if (json_get(object->inputs, "address") || json_object_deep_copy(object->inputs, &alike, NULL))
        return NULL;
    json_object_object_del(alike, "name");
    json_object_object_del(alike, "modified");
    if (json_get(alike, "data_volume") && json_set_bool(alike, "data_volume", true))
        return NULL;
    return plugin_json_text(call, alike);
}

/* The token of a lone launch is its node's; of several it follows from theirs. */
static bool make_token(struct memories_call *call, struct launch *launch)
{
    struct buffer text = plugin_buffer(call);
    if (launch->count == 1) {
        snprintf(launch->token, sizeof launch->token, "%s", launch->tokens[0]);
        return true;
    }
    for (size_t i = 0; i < launch->count; i++)
        buffer_printf(&text, "%s\n", launch->tokens[i]);
    const char *tokens = buffer_text(&text);
    return tokens && digest_sha256_hex(tokens, strlen(tokens), launch->token);
}

/* The first place that has not refused this type: the wanted one, or with nothing tied to an address another. */
static void choose_place(struct aws *aws, struct launch *launch)
{
    json_object *inputs = launch->example->inputs, *places = json_get_array(inputs, "elsewhere");
    const char *type = json_get_string(inputs, "instance_type");
    launch->zone = json_get_string(inputs, "zone");
    launch->subnet = json_get_string(inputs, "subnet");
    json_each_while(places, place, place_is_refused(&aws->cloud, launch->zone, type)) {
        const char *zone = json_get_string(place, "zone");
        if (!zone || place_is_refused(&aws->cloud, zone, type))
            continue;
        launch->zone = zone;
        launch->subnet = json_get_string(place, "subnet");
        return;
    }
}

static void join_launch(struct launch *launches, size_t *count, struct object *object, char *likeness)
{
    array_each_while(launches, *count, launch, likeness) {
        if (launch->count == LAUNCHED_AT_ONCE || !text_equals(launch->likeness, likeness))
            continue;
        launch->members[launch->count++] = object;
        return;
    }
    struct launch *launch = &launches[(*count)++];
    launch->members[launch->count++] = object;
    launch->example = object;
    launch->likeness = likeness;
}

size_t instances_launch_count(struct memories_call *call, json_object *operations)
{
    struct launch *launches = plugin_allocate(call, (json_count(operations) + 1) * sizeof *launches);
    struct object object = { 0 };
    size_t count = 0;
    json_each_while(operations, operation, launches) {
        object.inputs = json_get_object(operation, "inputs");
        if (operation_is(operation, "create"))
            join_launch(launches, &count, &object, likeness_of(call, &object));
    }
    return count;
}

/* Of nodes launched together some may be seen sooner than others. The same request under the same token is safe at any
 * time, as long as it is known (launch_repeat.c). Where it is not, nobody can tell which nodes were launched together:
 * what is not seen is looked for first, and waited for when one that was launched with it is there. */
static void adopt_launched(struct objects *objects, struct object *object, struct observed *observed)
{
    if (observed->outputs) {
        object_note_seen(objects, object);
        object_answer(objects, object, MEMORIES_STATE_PENDING, observed->outputs, 1);
    } else if (observed->is_promised) {
        object_fail(
            objects, object,
            &(struct memories_error_detail){
                .size = sizeof(struct memories_error_detail),
                .code = MEMORIES_TRANSIENT,
                .retry_after_ms = DOUBTS_LOOK_MS,
                .message = "the instance was launched together with other instances, and AWS does not list it yet" });
    } else if (!json_get(object->inputs, "address") && !launch_is_known(aws_of(objects), object)) {
        object_waits_for_doubt(objects, object);
    }
}

/* A new one is sent to where there seems to be room, a repeated one to where it was sent. */
static bool fill_launch(struct objects *objects, struct launch *launch)
{
    if (*launch->token)
        return true;
    for (size_t i = 0; i < launch->count; i++) {
        launch->nodes[i] = object_node(launch->members[i]);
        launch->tokens[i] = launch->members[i]->operation->token;
    }
    choose_place(aws_of(objects), launch);
    return make_token(objects->call, launch);
}

/* Images are withdrawn some time after newer ones are published: prepare chooses another, as it does when there is no
 * room in a zone. */
static void note_withdrawn(struct objects *objects, const struct launch *launch, struct memories_error_detail *error)
{
    const char *image = json_get_string(launch->example->inputs, "image");
    for (size_t i = 0; i < launch->count; i++)
        image_note_withdrawn(objects->cloud, launch->nodes[i], image ? image : "");
    error->code = MEMORIES_CAPACITY;
    error->hint = "set another image: `image: ami-…`";
}

static void take_refusal(struct objects *objects, const struct launch *launch, const struct aws_reply *reply)
{
    struct memories_error_detail error = reply->error;
    bool no_image = failure_is_no_image(reply->code, error.cause);
    const char *type = json_get_string(launch->example->inputs, "instance_type");
    if (error.code == MEMORIES_CAPACITY) {
        for (size_t i = 0; i < launch->count; i++)
            place_note_refused(objects->cloud, launch->nodes[i], launch->zone, type);
        const char *message = plugin_format(objects->call, "%s currently has no capacity for %s", launch->zone, type);
        error.message = message ? message : error.message;
    }
    instance_explain_profile(launch->example->inputs, &error);
    if (no_image)
        note_withdrawn(objects, launch, &error);
    for (size_t i = 0; i < launch->count; i++) {
        if (!launch->members[i])
            continue;
        if (!no_image && failure_is(reply->code, FAILURE_NOT_FOUND | FAILURE_TAKEN | FAILURE_OTHER_REQUEST))
            object_fail_unsettled(objects, launch->members[i], &error);
        else
            object_fail(objects, launch->members[i], &error);
    }
}

static void take_launch(struct objects *objects, const struct launch *launch, const struct aws_reply *reply)
{
    json_object *instances = json_get_array(reply->document, "instancesSet");
    if (reply->error.code) {
        take_refusal(objects, launch, reply);
        return;
    }
    for (size_t i = 0; i < json_count(instances); i++) {
        const char *launch_index = json_get_string(json_at(instances, i), "amiLaunchIndex");
        size_t index = launch_index ? strtoul(launch_index, NULL, 10) : i;
        bool is_asked_for = index < launch->count && launch->members[index];
        json_object *outputs = is_asked_for ? instance_outputs(json_at(instances, i)) : NULL;
        if (outputs)
            place_note_found(objects->cloud, launch->nodes[index]);
        if (outputs && !launch->members[index]->answered)
            object_answer(objects, launch->members[index], MEMORIES_STATE_PENDING, outputs, 1);
        else
            json_object_put(outputs);
    }
    for (size_t i = 0; i < launch->count; i++)
        if (launch->members[i] && !launch->members[i]->answered)
            object_fail_with(objects, launch->members[i], MEMORIES_TRANSIENT, NULL,
                             "the response to RunInstances does not list this instance");
}

/* Forgets launches that have certainly created nothing: they need not be repeated exactly. */
static void forget_refused(struct objects *objects, const struct launch *launch)
{
    for (size_t i = 0; i < launch->count; i++) {
        const struct object *object = launch->members[i];
        if (object && !doubts_is_open(objects->cloud->doubts, object->operation->token, object->operation->attempt + 1))
            launches_forget(aws_of(objects), object_node(object));
    }
}

static int32_t send_launches(struct objects *objects, struct launch *launches, size_t count)
{
    struct memories_call *call = objects->call;
    struct aws_request *requests = plugin_host->allocate(call, (count + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_host->allocate(call, (count + 1) * sizeof *replies);
    int32_t code = requests && replies ? MEMORIES_OK : plugin_no_memory(call);
    bool any_new = false;
    for (size_t i = 0; !code && i < count; i++) {
        any_new |= !*launches[i].token;
        code = fill_launch(objects, &launches[i]) ? launch_compose(objects, &launches[i]) : plugin_no_memory(call);
        requests[i] = (struct aws_request){ &aws_ec2, "RunInstances", launches[i].parameters };
    }
    if (!code && any_new)
        launches_remember(call, aws_of(objects), launches, count);
    if (!code && count)
        code = objects_send(objects, requests, count, replies);
    for (size_t i = 0; replies && i < count; i++) {
        for (size_t k = 0; k < launches[i].count; k++)
            if (launches[i].members[k])
                object_note_effect(objects, launches[i].members[k],
                                   code == MEMORIES_CANCELLED || aws_reply_may_have_effect(&replies[i]));
        if (!code)
            take_launch(objects, &launches[i], &replies[i]);
        forget_refused(objects, &launches[i]);
    }
    aws_replies_clear(replies, count);
    return code;
}

/* Nodes in doubt whose first request is unknown are not grouped with new ones. So their request is most likely the same
 * as before. */
static char *likeness_now(const struct objects *objects, const struct object *object)
{
    char *likeness = likeness_of(objects->call, object);
    if (likeness && object_is_in_doubt(objects, object))
        *likeness = '?';
    return likeness;
}

int32_t instances_create(struct objects *objects)
{
    struct launch *launches = plugin_host->allocate(objects->call, objects->count * sizeof *launches);
    size_t count = 0;
    if (!launches)
        return plugin_no_memory(objects->call);
    int32_t code = objects_look_for(objects, object_is_in_doubt, adopt_launched);
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered && !launch_repeat(objects, launches, &count, object))
            join_launch(launches, &count, object, likeness_now(objects, object));
    if (!code)
        code = send_launches(objects, launches, count);
    for (size_t i = 0; i < count; i++)
        json_object_put(launches[i].parameters);
    return code;
}
