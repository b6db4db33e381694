/*
 * members.c - the members of a load balancer: entries of its pool, see kinds.h
 *
 * Creating, updating, deleting and waiting for these are all the same step: look at the pool, and send one request for
 * all members of the batch that are not as wanted. While the balancer is busy they are pending, so that those which
 * come meanwhile share the next request. A member is found by its key alone.
 *
 * Their health is "unknown". The API tells it only by a long-running operation, which is too much for each refresh.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/objects/looks.h"

enum goal { GOAL_NONE, GOAL_JOIN, GOAL_LEAVE };

struct member {
    struct object *object;
    enum goal goal;      /* GOAL_NONE: it is only read */
    const char *name;    /* of its entry */
    const char *address; /* that it is to have; NULL: it leaves, or any will do */
};

/* One step for the members of a batch. */
struct step {
    struct objects *objects;
    json_object *balancer; /* as Azure shows it; NULL: it does not */
    struct member *changed;
    size_t changed_count;
};

static const char *entry_address(json_object *entry)
{
    return json_get_string(json_get_object(entry, "properties"), "ipAddress");
}

/* ---- Answers ---- */

/* New; NULL: no memory. */
static json_object *outputs_of(const struct member *member, const char *address)
{
    AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = json_set_string(outputs, "private_address", address) | json_set_string(outputs, "health", "unknown") |
                 json_set_string(outputs, "reason", NULL);
    if (member->goal == GOAL_LEAVE)
        failed |= json_set_bool(outputs, "removing", true);
    return failed ? NULL : STEAL(outputs);
}

static void answer(const struct step *step, const struct member *member, uint32_t state, const char *address)
{
    object_answer_new(step->objects, member->object, state, outputs_of(member, address), BALANCER_LOOK_MS);
}

static void fail_without_pool(const struct step *step, const struct member *member)
{
    const struct memories_error_detail error = {
        .size = sizeof error,
        .code = MEMORIES_NOT_FOUND,
        .message = "Azure shows no load balancer with the backend pool \"" POOL_NAME "\"",
        .hint = "delete the remaining resources of the load balancer; then `memories update` recreates it",
    };
    object_fail_unsettled(step->objects, member->object, &error);
}

/* Answers for a member, unless the pool has to be changed for it. */
static void judge(struct step *step, const struct member *member)
{
    json_object *entry = id_find(balancer_entries(step->balancer), "name", member->name);
    bool is_in = entry && (!member->address || text_equals(entry_address(entry), member->address));
    bool is_busy = balancer_is_busy(step->balancer), is_sure = !balancer_has_failed(step->balancer);
    if (member->goal == GOAL_JOIN && !balancer_pool(step->balancer))
        fail_without_pool(step, member);
    else if (is_in && (member->goal == GOAL_NONE || (member->goal == GOAL_JOIN && !is_busy && is_sure)))
        answer(step, member, MEMORIES_STATE_READY, entry_address(entry));
    else if (is_busy)
        answer(step, member, MEMORIES_STATE_PENDING, member->address);
    else if (!is_in && member->goal != GOAL_JOIN)
        object_answer(step->objects, member->object, MEMORIES_STATE_ABSENT, NULL, 0);
    else
        step->changed[step->changed_count++] = *member;
}

/* ---- The request ---- */

/* A new node may have got the address of one that is gone, whose entry then has to yield. */
static bool is_displaced(const struct step *step, json_object *entry)
{
    array_each(step->changed, step->changed_count, member)
        if (is_same_id(json_get_string(entry, "name"), member->name) ||
            (member->address && text_equals(entry_address(entry), member->address)))
            return true;
    return false;
}

static int add_entry(json_object *entries, const struct member *member)
{
    json_object *entry = json_add_new_object(entries), *own = json_set_new_object(entry, "properties");
    return json_set_string(entry, "name", member->name) | json_set_string(own, "ipAddress", member->address) |
           kind_set_link(own, "virtualNetwork", json_get_string(member->object->inputs, "network"));
}

static int fill_pool(const struct step *step, json_object *body)
{
    json_object *entries = json_set_new_array(json_set_new_object(body, "properties"), "loadBalancerBackendAddresses");
    int failed = !entries;
    json_each_while(balancer_entries(step->balancer), entry, !failed)
        failed = is_displaced(step, entry) ? 0 : balancer_send_back(entries, entry);
    for (size_t i = 0; !failed && i < step->changed_count; i++)
        failed = step->changed[i].goal == GOAL_JOIN ? add_entry(entries, &step->changed[i]) : 0;
    return failed;
}

static int32_t change_pool(const struct step *step)
{
    struct objects *objects = step->objects;
    json_object *pool = balancer_pool(step->balancer);
    AUTO_JSON json_object *body = json_object_new_object();
    const struct rest_request request = {
        .method = "PUT",
        .path = kind_path(objects->call, &kind_balancer, json_get_string(pool, "id"), NULL),
        .body = body,
        .etag = json_get_string(pool, "etag"),
    };
    AUTO_REPLY struct rest_reply reply = { 0 };
    if (fill_pool(step, body))
        return plugin_no_memory(objects->call);
    int32_t code = objects_exchange(objects, &request, 1, &reply);
    array_each_while(step->changed, step->changed_count, member, !code) {
        if (reply.poll)
            object_answer_change(objects, member->object, outputs_of(member, member->address), &reply);
        else if (!reply.error.code || balancer_was_overtaken(&reply) || reply.reason == REASON_NOT_FOUND)
            answer(step, member, MEMORIES_STATE_PENDING, member->address);
        else
            object_fail(objects, member->object, &reply.error);
    }
    return code;
}

/* ---- The step ---- */

/* A read goes on with what the core is waiting for. */
static enum goal goal_of_read(const struct object *object)
{
    if (!object->outputs || !object_is_under_way(object))
        return GOAL_NONE;
    return json_get_bool(object->outputs, "removing", false) ? GOAL_LEAVE : object->inputs ? GOAL_JOIN : GOAL_NONE;
}

/* goal: of all of them; GOAL_NONE: they are read. */
static int32_t take_step(struct objects *objects, const struct view *view, enum goal goal)
{
    struct memories_call *call = objects->call;
    const char *name = azure_balancer_name(call, objects->cloud->deployment);
    const char *id = name ? kind_id(call, &kind_balancer, objects->home, name) : NULL;
    struct step step = { objects, view_find(view, &kind_balancer, id),
                         plugin_allocate(call, objects->count * sizeof *step.changed), 0 };
    if (!id || !step.changed)
        return plugin_no_memory(call);
    array_each(objects->items, objects->count, object) {
        if (object->answered || object->kind != &kind_member)
            continue;
        struct member member = { object, goal ? goal : goal_of_read(object),
                                 resource_name(call, rest_name(object->operation->key), NETWORK_NAME_MAX), NULL };
        if (!member.name)
            return plugin_no_memory(call);
        if (member.goal != GOAL_LEAVE)
            member.address = json_get_string(object->inputs, "private_address");
        if (view_error(view, &kind_member))
            object_fail(objects, object, view_error(view, &kind_member));
        else
            judge(&step, &member);
    }
    return step.changed_count ? change_pool(&step) : MEMORIES_OK;
}

static int32_t begin(struct objects *objects, enum goal goal)
{
    AUTO_VIEW struct view view;
    bool wanted[KINDS_COUNT] = { false };
    wanted[kind_index(&kind_member)] = true;
    return FIRST_FAILURE(view_open_partly(&view, objects, wanted), take_step(objects, &view, goal));
}

static int32_t members_join(struct objects *objects)
{
    return begin(objects, GOAL_JOIN);
}

static int32_t members_leave(struct objects *objects)
{
    return begin(objects, GOAL_LEAVE);
}

static int32_t members_look(struct objects *objects, const struct view *view)
{
    return take_step(objects, view, GOAL_NONE);
}

static int members_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    return calls_add(calls, "create", "loadBalancers.list", 1) |
           calls_add(calls, "create", "backendAddressPools.createOrUpdate", 1);
}

static const struct kind *const member_told_by[] = { &kind_balancer, NULL };

const struct kind kind_member = {
    .type = "azure.member",
    .told_by = member_told_by,
    .count_calls = members_count_calls,
    .create_all = members_join,
    .update_all = members_join,
    .destroy_all = members_leave,
    .look_all = members_look,
};
