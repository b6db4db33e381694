/*
 * members.c - the members of a load balancer: instances that are attached to a group of network endpoints
 *
 * Inputs: {"instance": path, "group": name, "service": path}. The group is the one of that name in the instance's zone,
 * which Google may have chosen. The outputs are the same, and "health" and "reason".
 *
 * Each request is for all members of a group. Endpoints have no marks, so a list tells what is left to do. A deleted
 * instance leaves its group by itself: an update attaches its successor.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/gcp/kinds/kinds.h"

/* ---- Members and their groups ---- */

static const char *instance_of(const struct object *member)
{
    return rest_name(object_text(member, "instance"));
}

/* The path of its group. */
static const char *group_of(const struct objects *objects, const struct object *member)
{
    if (member->kind != &kind_member)
        return NULL;
    const char *instance = object_text(member, "instance"), *end = instance ? strstr(instance, "/instances/") : NULL;
    return plugin_format(objects->call, "%.*s/%s/%s", end ? (int)(end - instance) : 0, end ? instance : "",
                         kind_group.collection, object_text(member, "group"));
}

/* New; NULL: no memory. */
static json_object *outputs_of(const struct object *member, const char *health, const char *reason)
{
    static const char *const kept[] = { "instance", "group", "service" };
    AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = json_set_string(outputs, "health", health) | json_set_string(outputs, "reason", reason);
    for (size_t i = 0; i < ARRAY_COUNT(kept); i++)
        failed |= json_set_string(outputs, kept[i], object_text(member, kept[i]));
    return failed ? NULL : STEAL(outputs);
}

static void answer_ready(const struct objects *objects, struct object *member, const char *health, const char *reason)
{
    object_answer_new(objects, member, MEMORIES_STATE_READY, outputs_of(member, health, reason), 0);
}

/* ---- Who is attached ---- */

typedef void listing_fn(struct objects *objects, struct object *member, bool is_attached);

static bool is_listed(const struct object *member, json_object *items)
{
    json_each(items, item) {
        const char *instance = json_get_string(json_get_object(item, "networkEndpoint"), "instance");
        if (text_equals(rest_name(instance), instance_of(member)))
            return true;
    }
    return false;
}

/* A group that does not exist has no members. */
static int32_t list_members(struct objects *objects, listing_fn *take)
{
    struct rest_list *lists = plugin_allocate(objects->call, objects->count * sizeof *lists);
    size_t count = 0;
    int32_t code = lists ? objects_group(objects, group_of) : plugin_no_memory(objects->call);
    array_each_while(objects->items, objects->count, object, !code) {
        if (!object->is_first)
            continue;
        const char *group = group_of(objects, object);
        lists[count++] =
            (struct rest_list){ .request = compute_action(objects->call, group, "listNetworkEndpoints", NULL),
                                .member = "items" };
    }
    if (!code)
        code = objects_collect(objects, lists, count);
    for (size_t i = 0, at = 0; !code && at < count; i++) {
        if (!objects->items[i].is_first)
            continue;
        const struct rest_list *list = &lists[at++];
        for (struct object *member = &objects->items[i]; member; member = member->next) {
            if (list->error.code && list->reason != REASON_NOT_FOUND)
                object_fail(objects, member, &list->error);
            else
                take(objects, member, is_listed(member, list->items));
        }
    }
    rest_lists_clear(lists, count);
    return code;
}

/* ---- Attaching and detaching ---- */

static int32_t compose_change(struct objects *objects, const struct object *first, const char *verb,
                              struct rest_request *request)
{
    *request = compute_action(objects->call, group_of(objects, first), verb, json_object_new_object());
    json_object *endpoints = json_set_new_array(request->body, "networkEndpoints");
    int failed = 0;
    for (const struct object *member = first; member; member = member->next)
        failed |= json_set_string(json_add_new_object(endpoints), "instance", instance_of(member));
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
}

static int32_t compose_attachment(struct objects *objects, struct object *first, struct rest_request *request)
{
    return compose_change(objects, first, "attachNetworkEndpoints", request);
}

static int32_t compose_detachment(struct objects *objects, struct object *first, struct rest_request *request)
{
    return compose_change(objects, first, "detachNetworkEndpoints", request);
}

/* The request is invalid if an earlier one without an answer has made the change meanwhile, which the next list shows.
 */
static void take_change(struct objects *objects, struct object *member, const struct rest_reply *reply)
{
    if (reply->error.code == MEMORIES_INVALID)
        object_fail_unsettled(objects, member, &reply->error);
    else if (!object_creation_fails(objects, member, reply))
        object_answer_pending(objects, member, outputs_of(member, "initial", NULL), reply->document);
}

/* The group is gone, or an instance that it still lists. Others of the request leave with their instances or group. */
static void take_detachment(struct objects *objects, struct object *member, const struct rest_reply *reply)
{
    if (reply->reason == REASON_NOT_FOUND)
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
    else
        take_change(objects, member, reply);
}

static void skip_attached(struct objects *objects, struct object *member, bool is_attached)
{
    if (is_attached)
        answer_ready(objects, member, "initial", NULL);
}

static void skip_detached(struct objects *objects, struct object *member, bool is_attached)
{
    if (!is_attached)
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
}

static int32_t members_attach(struct objects *objects)
{
    static const struct errand attachment = { compose_attachment, take_change, group_of };
    return FIRST_FAILURE(list_members(objects, skip_attached), objects_run_errand(objects, &attachment));
}

static int32_t members_detach(struct objects *objects)
{
    static const struct errand detachment = { compose_detachment, take_detachment, group_of };
    return FIRST_FAILURE(list_members(objects, skip_detached), objects_run_errand(objects, &detachment));
}

/* ---- Reading ---- */

static int32_t compose_question(struct objects *objects, struct object *first, struct rest_request *request)
{
    const char *group = group_of(objects, first);
    const char *link = group ? plugin_format(objects->call, GCP_LINK_PREFIX "%s", group) : NULL;
    *request = compute_action(objects->call, object_text(first, "service"), "getHealth", json_object_new_object());
    return link && !json_set_string(request->body, "group", link) ? MEMORIES_OK : plugin_no_memory(objects->call);
}

static void take_health(struct objects *objects, struct object *member, const struct rest_reply *reply)
{
    member->error = reply->error; /* why its health is not known */
    json_each_while(json_get_array(reply->document, "healthStatus"), state, !member->answered) {
        bool is_healthy = text_equals(json_get_string(state, "healthState"), "HEALTHY");
        if (text_equals(rest_name(json_get_string(state, "instance")), instance_of(member)))
            answer_ready(objects, member, is_healthy ? "healthy" : "unhealthy", NULL);
    }
}

static void take_unchecked(struct objects *objects, struct object *member, bool is_attached)
{
    const char *reason = member->error.cause ? member->error.cause : member->error.message;
    if (is_attached)
        answer_ready(objects, member, reason ? "unknown" : "initial", reason);
    else
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
}

static bool any_has_changed(const struct objects *objects)
{
    array_each(objects->items, objects->count, object)
        if (object->kind == &kind_member && !object->answered && json_get(object->outputs, "operation"))
            return true;
    return false;
}

/* A member that has a health is attached, so only the others need a list. But the checks follow a change late. */
static int32_t members_read(struct objects *objects, json_object *referred)
{
    static const struct errand question = { compose_question, take_health, group_of };
    int32_t code = any_has_changed(objects) ? MEMORIES_OK : objects_run_errand(objects, &question);
    return code ? code : list_members(objects, take_unchecked);
}

/* ---- The kind ---- */

/* Google may choose the members' zones, so it is not known in how many groups they will be. The members of each subnet
 * take one at least. */
static int members_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    AUTO_JSON json_object *names = json_object_new_object();
    int failed = !names;
    json_each_while(operations, operation, !failed) {
        const char *name = json_get_string(json_get_object(operation, "inputs"), "group");
        failed = name ? json_set_bool(names, name, true) : 0;
    }
    size_t count = failed ? 0 : (size_t)json_object_object_length(names);
    return failed | calls_add(calls, "create", "networkEndpointGroups.attachNetworkEndpoints", count) |
           calls_add(calls, "wait", "networkEndpointGroups.wait", count) |
           calls_add(calls, "wait", "networkEndpointGroups.listNetworkEndpoints", 2 * count);
}

const struct kind kind_member = {
    .type = "gcp.balancer_member",
    .scope = GCP_ZONAL,
    .count_calls = members_count_calls,
    .read_all = members_read,
    .create_all = members_attach,
    .update_all = members_attach,
    .destroy_all = members_detach,
};
