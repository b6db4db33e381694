/*
 * instance_change.c - a stopped instance gets another type, or other user data; see instance.h
 *
 * AWS changes one attribute in each request, and may refuse any of them. Only what differs is asked for, and the
 * fingerprint in the tag never names user data that the instance may not have. So the way back from a refusal does not
 * need the request that was refused.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "sdk/kit/plugin.h"

/* In place of the fingerprint, while the user data are changed. */
#define RUNS_UNKNOWN "unknown"

static const char *id_of(const struct object *object)
{
    return json_get_string(object->outputs, "instance_id");
}

static const char *shown(const struct object *object, const struct observed *observed, const char *output)
{
    return json_get_string(observed->outputs ? observed->outputs : object->outputs, output);
}

/* ---- What differs ---- */

static bool has_type(const struct object *object, const struct observed *observed)
{
    const char *type = json_get_string(object->inputs, "instance_type");
    return type && text_equals(shown(object, observed, "machine_type"), type);
}

static bool has_user_data(struct objects *objects, const struct object *object, const struct observed *observed,
                          const char *fingerprint)
{
    struct aws *aws = aws_of(objects);
    const char *runs = shown(object, observed, "runs");
    if (!text_equals(runs, RUNS_UNKNOWN))
        return text_equals(runs, fingerprint);
    LOCK_SCOPE(&aws->cloud.lock);
    return text_equals(json_get_string(aws->told, id_of(object)), fingerprint);
}

bool instance_is_as_wanted(struct objects *objects, const struct object *object, const struct observed *observed,
                           const char *fingerprint)
{
    return has_type(object, observed) && has_user_data(objects, object, observed, fingerprint);
}

/* ---- Requests ---- */

static int32_t set_attribute(struct objects *objects, const struct object *object, const char *name, const char *value,
                             struct aws_reply *reply)
{
    AUTO_JSON json_object *parameters =
        json_build(JSON_TEXT("InstanceId", id_of(object)), JSON_OBJECT(name, JSON_TEXT("Value", value)));
    return objects_request(objects, &aws_ec2, "ModifyInstanceAttribute", parameters, reply);
}

/* Says too that the user data may hold secrets, so that the next `stop` takes them out. */
static int32_t set_fingerprint(struct objects *objects, const struct object *object, const char *fingerprint,
                               struct aws_reply *reply)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    json_object *tags = json_set_new_array(parameters, "Tag");
    if (json_add_string(json_set_new_array(parameters, "ResourceId"), id_of(object)) |
        json_add_object(tags, JSON_TEXT("Key", TAG_RUNS), JSON_TEXT("Value", fingerprint)) |
        json_add_object(tags, JSON_TEXT("Key", USER_DATA_MARK), JSON_TEXT("Value", USER_DATA_HELD)))
        return plugin_no_memory(objects->call);
    return objects_request(objects, &aws_ec2, "CreateTags", parameters, reply);
}

/* ---- Steps ---- */

static int32_t note_told(struct objects *objects, const struct object *object, const char *fingerprint)
{
    struct aws *aws = aws_of(objects);
    pthread_mutex_lock(&aws->cloud.lock);
    int failed = json_set_string(aws->told, id_of(object), fingerprint);
    pthread_mutex_unlock(&aws->cloud.lock);
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
}

/* Tags the instance with what it is known to run. It runs that without the tag as well, so a refusal is only told. */
static int32_t confirm(struct objects *objects, const struct object *object, const char *fingerprint)
{
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int32_t code =
        FIRST_FAILURE(note_told(objects, object, fingerprint), set_fingerprint(objects, object, fingerprint, &reply));
    if (!code && reply.error.code)
        plugin_log(objects->call, MEMORIES_LOG_WARNING,
                   "%s: the tag " TAG_RUNS " can't be set, so the next update will restart this node: %s",
                   object->operation->key, reply.error.message);
    return code;
}

/* `former`: what the tag says so far, or NULL. */
static int32_t replace_user_data(struct objects *objects, const struct object *object, const char *former,
                                 const char *fingerprint, struct aws_reply *reply)
{
    const char *node = object_node(object), *data = NULL;
    int32_t code =
        FIRST_FAILURE(user_data_render(objects->call, object->inputs, &node, 1, USER_DATA_WITH_SECRETS, &data),
                      note_told(objects, object, RUNS_UNKNOWN), set_fingerprint(objects, object, RUNS_UNKNOWN, reply));
    if (code || reply->error.code)
        return code;
    code = set_attribute(objects, object, "UserData", data, reply);
    if (code)
        return code;
    if (!reply->error.code)
        return confirm(objects, object, fingerprint);
    return former && !aws_reply_may_have_effect(reply) ? confirm(objects, object, former) : MEMORIES_OK;
}

/* The type is first, since that is what AWS refuses most. An unwanted static address goes before the start, at which
 * AWS gives the instance another public address. */
int32_t instance_change(struct objects *objects, const struct object *object, const struct observed *observed,
                        const char *fingerprint, struct aws_reply *reply)
{
    const char *type = json_get_string(object->inputs, "instance_type");
    int32_t code =
        has_type(object, observed) ? MEMORIES_OK : set_attribute(objects, object, "InstanceType", type, reply);
    if (code || reply->error.code)
        return code;
    code = instance_disassociate(objects, object, observed, reply);
    if (code || reply->error.code || has_user_data(objects, object, observed, fingerprint))
        return code;
    return replace_user_data(objects, object, shown(object, observed, "runs"), fingerprint, reply);
}

/* Each instance is stopped and started by itself. After either step all of them are looked at. */
int instance_count_changes(json_object *operations, json_object *calls)
{
    size_t resized = 0, told = 0, restarted = 0;
    json_each(operations, operation) {
        if (!operation_is(operation, "update"))
            continue;
        json_object *inputs = json_get_object(operation, "inputs"), *before = json_get_object(operation, "before");
        bool is_resized = !json_object_equal(json_get(inputs, "instance_type"), json_get(before, "instance_type"));
        bool is_told = user_data_will_change(before, inputs);
        resized += is_resized;
        told += is_told;
        restarted += is_resized || is_told;
    }
    return calls_add(calls, "update", "StopInstances", restarted) |
           calls_add(calls, "update", "ModifyInstanceAttribute", resized + told) |
           calls_add(calls, "update", "CreateTags", 2 * told) |
           calls_add(calls, "update", "StartInstances", restarted) |
           calls_add(calls, "wait", "DescribeInstances", restarted ? 2 : 0);
}
