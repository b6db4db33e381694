/*
 * logs.c - the log group
 *
 * Several deployments may name the same one. Each that uses it marks it, and who takes the last mark away deletes it.
 * One that was there without memories is used as it is, and stays.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "sdk/kit/plugin.h"

/* Before a deployment's id. */
#define TAG_USER "memories-user:"

static const char *log_group_arn(const struct objects *objects, const struct object *object)
{
    return plugin_format(objects->call, "arn:%s:logs:%s:%s:log-group:%s", json_get_string(objects->home, "partition"),
                         objects->region, json_get_string(objects->home, "account"), object_text(object, "log_group"));
}

static const char *user_tag(struct memories_call *call, const char *deployment)
{
    return plugin_format(call, TAG_USER "%s", deployment);
}

static bool is_foreign(const struct object *object)
{
    return json_get_bool(object->outputs, "shared", false);
}

/* shared: it was there without memories. */
static json_object *log_group_outputs(const struct object *object, bool shared)
{
    return json_build(JSON_TEXT("log_group", object_text(object, "log_group")), JSON_BOOL("shared", shared));
}

/* ---- Requests ---- */

/* `parameters` is taken over; NULL: no memory. An error is in the reply. */
static int32_t ask(struct objects *objects, const char *action, json_object *parameters, struct aws_reply *reply)
{
    AUTO_JSON json_object *taken = parameters;
    return objects_request(objects, &aws_logs, action, taken, reply);
}

static json_object *with_name(const struct object *object)
{
    return json_build(JSON_TEXT("logGroupName", object_text(object, "log_group")));
}

static json_object *with_arn(const struct objects *objects, const struct object *object)
{
    const char *arn = log_group_arn(objects, object);
    return arn ? json_build(JSON_TEXT("resourceArn", arn)) : NULL;
}

static json_object *with_user(const struct objects *objects, const struct object *object, bool is_new)
{
    const char *user = user_tag(objects->call, objects->cloud->deployment);
    AUTO_JSON json_object *parameters = is_new ? with_name(object) : with_arn(objects, object);
    json_object *tags = json_set_new_object(parameters, "tags");
    int failed = !user || json_set_string(tags, user, object->operation->key);
    if (is_new)
        failed |= json_set_string(tags, TAG_DEPLOYMENT, objects->cloud->deployment);
    return failed ? NULL : STEAL(parameters);
}

static json_object *without_user(const struct objects *objects, const struct object *object)
{
    const char *user = user_tag(objects->call, objects->cloud->deployment);
    AUTO_JSON json_object *parameters = with_arn(objects, object);
    return !user || json_add_string(json_set_new_array(parameters, "tagKeys"), user) ? NULL : STEAL(parameters);
}

/* ---- Create ---- */

/* The deployments that have created and that use an existing log group. */
struct owners {
    const char *creator; /* a deployment's id; NULL: no deployment has created it */
    bool is_used;        /* by this deployment */
};

static int32_t ask_whose(struct objects *objects, const struct object *object, struct owners *owners,
                         struct aws_reply *reply)
{
    const char *user = user_tag(objects->call, objects->cloud->deployment);
    int32_t code =
        user ? ask(objects, "ListTagsForResource", with_arn(objects, object), reply) : plugin_no_memory(objects->call);
    json_object *tags = json_get_object(reply->document, "tags");
    const char *creator = json_get_string(tags, TAG_DEPLOYMENT);
    *owners =
        (struct owners){ plugin_copy(objects->call, creator), user && json_get(tags, user) };
    return !code && creator && !owners->creator ? plugin_no_memory(objects->call) : code;
}

/* Uses the one that is there. */
static int32_t join(struct objects *objects, const struct object *object, struct owners *owners,
                    struct aws_reply *reply)
{
    int32_t code = ask_whose(objects, object, owners, reply);
    /* AWS has just said that the group exists, so "not found" is due to eventual consistency. */
    if (!code && reply->error.code && failure_is(reply->code, FAILURE_NOT_FOUND)) {
        reply->error.code = MEMORIES_TRANSIENT;
        reply->error.retry_after_ms = 1000;
    }
    if (code || reply->error.code || owners->is_used)
        return code;
    if (owners->creator)
        return ask(objects, "TagResource", with_user(objects, object, false), reply);
    plugin_log(objects->call, MEMORIES_LOG_WARNING,
               "the log group %s already exists: it is used unchanged, and will not be deleted with the "
               "deployment",
               object_text(object, "log_group"));
    return MEMORIES_OK;
}

static int32_t set_retention(struct objects *objects, const struct object *object, struct aws_reply *reply)
{
    json_object *days = json_get(object->inputs, "retention_days");
    if (!days)
        return MEMORIES_OK;
    AUTO_JSON json_object *parameters = with_name(object);
    int failed = json_set(parameters, "retentionInDays", json_ref(days));
    return ask(objects, "PutRetentionPolicy", failed ? NULL : STEAL(parameters), reply);
}

static int32_t log_group_create(struct objects *objects)
{
    struct object *object = &objects->items[0]; /* a deployment has one */
    struct owners owners = { .creator = objects->cloud->deployment };
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int32_t code = ask(objects, "CreateLogGroup", with_user(objects, object, true), &reply);
    object_note_effect(objects, object, code == MEMORIES_CANCELLED || aws_reply_may_have_effect(&reply));
    if (!code && failure_is(reply.code, FAILURE_DUPLICATE))
        code = join(objects, object, &owners, &reply);
    bool is_creator = owners.creator && !strcmp(owners.creator, objects->cloud->deployment);
    if (!code && !reply.error.code && is_creator) {
        code = set_retention(objects, object, &reply);
        if (reply.error.code && !failure_may_pass(reply.error.code))
            reply.error.code = MEMORIES_FAILED; /* the creation as such was not refused */
    }
    /* Whoever had it may just have deleted it. */
    if (!code && failure_is(reply.code, FAILURE_NOT_FOUND))
        reply.error.code = MEMORIES_TRANSIENT;
    if (!code && reply.error.code)
        object_fail(objects, object, &reply.error);
    else if (!code)
        object_answer(objects, object, MEMORIES_STATE_READY, log_group_outputs(object, !owners.creator), 0);
    return code;
}

static int32_t log_group_update(struct objects *objects)
{
    struct object *object = &objects->items[0];
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int32_t code = is_foreign(object) ? MEMORIES_OK : set_retention(objects, object, &reply);
    if (!code)
        object_conclude(objects, object, &reply.error, MEMORIES_STATE_READY);
    return code;
}

/* ---- Destroy ---- */

static bool has_users(json_object *tags)
{
    json_each_member(tags, key, value) {
        if (text_begins_with(key, TAG_USER))
            return true;
    }
    return false;
}

static int32_t log_group_destroy(struct objects *objects)
{
    struct object *object = &objects->items[0];
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    if (object->answered)
        return MEMORIES_OK;
    int32_t code =
        is_foreign(object) ? MEMORIES_OK : ask(objects, "UntagResource", without_user(objects, object), &reply);
    if (!code && !reply.error.code && !is_foreign(object))
        code = ask(objects, "ListTagsForResource", with_arn(objects, object), &reply);
    if (!code && !reply.error.code && !is_foreign(object) && !has_users(json_get_object(reply.document, "tags")))
        code = ask(objects, "DeleteLogGroup", with_name(object), &reply);
    if (!code && reply.error.code && !failure_is(reply.code, FAILURE_NOT_FOUND))
        object_fail(objects, object, &reply.error);
    else if (!code)
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    return code;
}

/* ---- Look ---- */

/* If no outputs are recorded, a group counts as created only if it has our tag. */
static void log_group_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    json_object *tags = json_get_object(json_at(snapshot->lists[LIST_LOG_TAGS].items, 0), "tags");
    const char *user = object->outputs ? NULL : user_tag(snapshot->call, snapshot->deployment);
    json_object *group = kind_find(snapshot, object);
    if (!group || (!object->outputs && (!user || !json_get(tags, user))))
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = object->outputs ? NULL : log_group_outputs(object, false);
    /* Another time than the wanted one is a change that update makes; none is what a creation leaves that was cut off. */
    observed->unfinished = json_says(tags, TAG_DEPLOYMENT, snapshot->deployment) &&
                           json_get(object->inputs, "retention_days") && !json_get(group, "retentionInDays");
}

static int log_group_count_calls(struct memories_call *call, json_object *operations, json_object *calls)
{
    int failed = 0;
    json_each(operations, operation) {
        bool has_days = json_get(json_get_object(operation, "inputs"), "retention_days");
        bool is_update = operation_is(operation, "update"), is_creation = !is_update && !operation_is(operation, "delete");
        if (is_update)
            failed |= calls_add(calls, "update", has_days ? "PutRetentionPolicy" : "DeleteRetentionPolicy", 1);
        else
            failed |= kind_count_calls(&kind_log_group, operation, calls);
        if (is_creation && has_days)
            failed |= calls_add(calls, "create", "PutRetentionPolicy", 1);
    }
    return failed;
}

const struct kind kind_log_group = {
    .type = "aws.log_group",
    .list = LIST_LOG_GROUPS,
    .listed_by = "log_group",
    .owner_list = LIST_LOG_TAGS,
    .owner_listed_by = log_group_arn,
    .create = "CreateLogGroup", /* as it is counted beforehand */
    .destroy = "DeleteLogGroup",
    .found_by = { "logGroupName", "log_group" },
    .look = log_group_look,
    .compared = { { "retentionInDays", "retention_days" } },
    .count_calls = log_group_count_calls,
    .create_all = log_group_create,
    .update_all = log_group_update,
    .destroy_all = log_group_destroy,
};
