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
#include "plugins/providers/gcp/api/failure.h"
#include "plugins/providers/gcp/kinds/kinds.h"

/* The members of a batch that have no answer yet, by their groups. All of it is in the call's memory. */
struct groups {
    struct group {
        const char *path;
        struct object **members;
        size_t count;
    } * items;
    size_t count;
};

/* ---- Members and their groups ---- */

static const char *instance_of(const struct object *member)
{
    return link_name(object_text(member, "instance"));
}

/* NULL: no memory. */
static const char *group_of(struct memories_call *call, const struct object *member)
{
    const char *instance = object_text(member, "instance"), *end = instance ? strstr(instance, "/instances/") : NULL;
    return plugin_format(call, "%.*s/%s/%s", end ? (int)(end - instance) : 0, end ? instance : "",
                         kind_group.collection, object_text(member, "group"));
}

static int join_group(struct objects *objects, struct groups *groups, struct object *member)
{
    const char *path = group_of(objects->call, member);
    struct group *group = groups->items;
    while (path && group->path && strcmp(group->path, path) != 0)
        group++;
    if (!group->path) {
        *group = (struct group){ path, plugin_allocate(objects->call, objects->count * sizeof(struct object *)), 0 };
        groups->count++;
    }
    if (!path || !group->members)
        return MEMORIES_NO_MEMORY;
    group->members[group->count++] = member;
    return 0;
}

static int32_t find_groups(struct objects *objects, struct groups *groups)
{
    *groups = (struct groups){ plugin_allocate(objects->call, (objects->count + 1) * sizeof *groups->items), 0 };
    int failed = !groups->items;
    for (size_t i = 0; !failed && i < objects->count; i++)
        if (objects->items[i].kind == &kind_member && !objects->items[i].answered)
            failed = join_group(objects, groups, &objects->items[i]);
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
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
    json_object *outputs = outputs_of(member, health, reason);
    if (outputs)
        object_answer(objects, member, MEMORIES_STATE_READY, outputs, 0);
    else
        object_fail_for_memory(objects, member);
}

/* ---- A request for each group ---- */

struct group_errand {
    /* Fills in path and body of a POST; the body is taken over. 0, or MEMORIES_NO_MEMORY. */
    int (*compose)(struct memories_call *call, const struct group *group, struct rest_request *request);
    void (*take)(struct objects *objects, struct object *member, void *user_data, const struct rest_reply *reply);
};

static int32_t run_errand(struct objects *objects, const struct group_errand *errand, void *user_data)
{
    struct groups groups;
    int32_t code = find_groups(objects, &groups);
    if (code || !groups.count)
        return code;
    struct rest_request *requests = plugin_allocate(objects->call, groups.count * sizeof *requests);
    struct rest_reply *replies = plugin_allocate(objects->call, groups.count * sizeof *replies);
    if (!requests || !replies)
        return plugin_no_memory(objects->call);
    for (size_t i = 0; !code && i < groups.count; i++) {
        requests[i] = (struct rest_request){ .service = GCP_COMPUTE, .method = "POST" };
        if (errand->compose(objects->call, &groups.items[i], &requests[i]) || !requests[i].path)
            code = plugin_no_memory(objects->call);
    }
    if (!code)
        code = gcp_send(&gcp_of(objects)->client, objects->call, requests, groups.count, replies);
    for (size_t i = 0; i < groups.count; i++) {
        for (size_t k = 0; !code && k < groups.items[i].count; k++)
            errand->take(objects, groups.items[i].members[k], user_data, &replies[i]);
        json_object_put(requests[i].body);
    }
    rest_replies_clear(replies, groups.count);
    return code;
}

/* ---- Who is attached ---- */

typedef void listing_fn(struct objects *objects, struct object *member, void *user_data, bool is_attached);

static bool is_listed(const struct object *member, json_object *items)
{
    for (size_t i = 0; i < json_count(items); i++) {
        const char *instance = json_get_string(json_get_object(json_at(items, i), "networkEndpoint"), "instance");
        if (text_equals(link_name(instance), instance_of(member)))
            return true;
    }
    return false;
}

/* A group that does not exist has no members. */
static int32_t list_members(struct objects *objects, listing_fn *take, void *user_data)
{
    struct groups groups;
    int32_t code = find_groups(objects, &groups);
    if (code || !groups.count)
        return code;
    struct rest_list *lists = plugin_allocate(objects->call, groups.count * sizeof *lists);
    for (size_t i = 0; lists && i < groups.count; i++) {
        const char *path = plugin_format(objects->call, "%s/listNetworkEndpoints", groups.items[i].path);
        if (!path)
            return plugin_no_memory(objects->call);
        lists[i] = (struct rest_list){ .request = { .service = GCP_COMPUTE, .method = "POST", .path = path },
                                       .member = "items" };
    }
    if (!lists)
        return plugin_no_memory(objects->call);
    code = gcp_collect(&gcp_of(objects)->client, objects->call, lists, groups.count);
    for (size_t i = 0; !code && i < groups.count; i++) {
        for (size_t k = 0; k < groups.items[i].count; k++) {
            struct object *member = groups.items[i].members[k];
            if (lists[i].error.code && !gcp_failure_is_not_found(lists[i].reason))
                object_fail(objects, member, &lists[i].error);
            else
                take(objects, member, user_data, is_listed(member, lists[i].items));
        }
    }
    rest_lists_clear(lists, groups.count);
    return code;
}

/* ---- Attaching and detaching ---- */

static int compose_change(struct memories_call *call, const struct group *group, const char *verb,
                          struct rest_request *request)
{
    request->path = plugin_format(call, "%s/%s", group->path, verb);
    request->body = json_object_new_object();
    json_object *endpoints = json_set_new_array(request->body, "networkEndpoints");
    int failed = 0;
    for (size_t i = 0; i < group->count; i++)
        failed |= json_set_string(json_add_new_object(endpoints), "instance", instance_of(group->members[i]));
    return failed;
}

static int compose_attachment(struct memories_call *call, const struct group *group, struct rest_request *request)
{
    return compose_change(call, group, "attachNetworkEndpoints", request);
}

static int compose_detachment(struct memories_call *call, const struct group *group, struct rest_request *request)
{
    return compose_change(call, group, "detachNetworkEndpoints", request);
}

/* The request is invalid if an earlier one without an answer has made the change meanwhile, which the next list shows.
 */
static void take_change(struct objects *objects, struct object *member, void *user_data, const struct rest_reply *reply)
{
    (void)user_data;
    object_note_effect(objects, member, rest_reply_may_have_effect(reply));
    if (reply->error.code == MEMORIES_INVALID || gcp_failure_is_not_found(reply->reason)) {
        object_fail_unsettled(objects, member, &reply->error);
        return;
    }
    if (reply->error.code) {
        object_fail(objects, member, &reply->error);
        return;
    }
    object_answer_pending(objects, member, outputs_of(member, "initial", NULL), reply->document);
}

/* The group is gone, or an instance that it still lists. Others of the request leave with their instances or group. */
static void take_detachment(struct objects *objects, struct object *member, void *user_data,
                            const struct rest_reply *reply)
{
    if (gcp_failure_is_not_found(reply->reason))
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
    else
        take_change(objects, member, user_data, reply);
}

static void skip_attached(struct objects *objects, struct object *member, void *user_data, bool is_attached)
{
    (void)user_data;
    if (is_attached)
        answer_ready(objects, member, "initial", NULL);
}

static void skip_detached(struct objects *objects, struct object *member, void *user_data, bool is_attached)
{
    (void)user_data;
    if (!is_attached)
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
}

static int32_t members_attach(struct objects *objects)
{
    static const struct group_errand attachment = { compose_attachment, take_change };
    int32_t code = list_members(objects, skip_attached, NULL);
    return code ? code : run_errand(objects, &attachment, NULL);
}

static int32_t members_detach(struct objects *objects)
{
    static const struct group_errand detachment = { compose_detachment, take_detachment };
    int32_t code = list_members(objects, skip_detached, NULL);
    return code ? code : run_errand(objects, &detachment, NULL);
}

/* ---- Reading ---- */

static int compose_question(struct memories_call *call, const struct group *group, struct rest_request *request)
{
    const char *link = plugin_format(call, GCP_LINK_PREFIX "%s", group->path);
    request->path = plugin_format(call, "%s/getHealth", object_text(group->members[0], "service"));
    request->body = json_object_new_object();
    return link ? json_set_string(request->body, "group", link) : MEMORIES_NO_MEMORY;
}

/* user_data: for each object of the batch, why its health is not known. */
static void take_health(struct objects *objects, struct object *member, void *user_data, const struct rest_reply *reply)
{
    json_object *states = json_get_array(reply->document, "healthStatus");
    if (reply->error.code)
        ((const char **)user_data)[member->index] = reply->error.cause ? reply->error.cause : reply->error.message;
    for (size_t i = 0; !member->answered && i < json_count(states); i++) {
        json_object *state = json_at(states, i);
        bool is_healthy = text_equals(json_get_string(state, "healthState"), "HEALTHY");
        if (text_equals(link_name(json_get_string(state, "instance")), instance_of(member)))
            answer_ready(objects, member, is_healthy ? "healthy" : "unhealthy", NULL);
    }
}

static void take_unchecked(struct objects *objects, struct object *member, void *user_data, bool is_attached)
{
    const char *reason = ((const char **)user_data)[member->index];
    if (is_attached)
        answer_ready(objects, member, reason ? "unknown" : "initial", reason);
    else
        object_answer(objects, member, MEMORIES_STATE_ABSENT, NULL, 0);
}

static bool any_has_changed(const struct objects *objects)
{
    for (size_t i = 0; i < objects->count; i++) {
        const struct object *object = &objects->items[i];
        if (object->kind == &kind_member && !object->answered && json_get(object->outputs, "operation"))
            return true;
    }
    return false;
}

/* A member that has a health is attached, so only the others need a list. But the checks follow a change late. */
static int32_t members_read(struct objects *objects, json_object *referred)
{
    static const struct group_errand question = { compose_question, take_health };
    const char **reasons = plugin_allocate(objects->call, (objects->count + 1) * sizeof *reasons);
    (void)referred;
    if (!reasons)
        return plugin_no_memory(objects->call);
    int32_t code = any_has_changed(objects) ? MEMORIES_OK : run_errand(objects, &question, reasons);
    return code ? code : list_members(objects, take_unchecked, reasons);
}

/* ---- The kind ---- */

/* Google may choose the members' zones, so it is not known in how many groups they will be. The members of each subnet
 * take one at least. */
static int members_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    AUTO_JSON json_object *names = json_object_new_object();
    int failed = !names;
    (void)call;
    for (size_t i = 0; !failed && i < json_count(operations); i++) {
        const char *name = json_get_string(json_get_object(json_at(operations, i), "inputs"), "group");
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
