/*
 * forget.c - secrets leave the user data of instances whose nodes have them
 *
 * AWS changes user data only while an instance is stopped, one instance a request. The next boot reads what is there
 * then.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "sdk/kit/plugin.h"

/* CreateTags takes up to 1,000 ids, and Amazon advises to ask for fewer. */
#define MARKED_AT_ONCE 500

static int32_t compose(const struct objects *objects, const struct object *object, struct aws_request *request)
{
    const char *node = object_node(object), *data = NULL;
    int32_t code = user_data_render(objects->call, object->inputs, &node, 1, USER_DATA_WITHOUT_SECRETS, &data);
    json_object *parameters = code ? NULL : json_object_new_object();
    *request = (struct aws_request){ &aws_ec2, "ModifyInstanceAttribute", parameters };
    if (!code && json_set_string(parameters, "InstanceId", json_get_string(object->outputs, "instance_id")) |
                     json_set_string(json_set_new_object(parameters, "UserData"), "Value", data))
        code = plugin_no_memory(objects->call);
    return code;
}

/* Tags the instances that are done. If this fails, the work is repeated later, which does no harm. */
static int32_t mark(struct objects *objects, struct object *const *done, size_t count)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    json_object *ids = json_set_new_array(parameters, "ResourceId");
    json_object *tag = json_add_new_object(json_set_new_array(parameters, "Tag"));
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int failed = json_set_string(tag, "Key", USER_DATA_MARK) | json_set_string(tag, "Value", USER_DATA_FORGOTTEN);
    for (size_t i = 0; i < count; i++)
        failed |= json_add_string(ids, json_get_string(done[i]->outputs, "instance_id"));
    if (failed)
        return plugin_no_memory(objects->call);
    int32_t code = objects_request(objects, &aws_ec2, "CreateTags", parameters, &reply);
    for (size_t i = 0; !code && i < count; i++) {
        if (reply.error.code)
            object_fail(objects, done[i], &reply.error);
        else
            object_answer_forgotten(objects, done[i], MEMORIES_STATE_STOPPED);
    }
    return code;
}

int32_t objects_forget(struct objects *objects)
{
    struct aws_request *requests = plugin_allocate(objects->call, (objects->count + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_allocate(objects->call, (objects->count + 1) * sizeof *replies);
    struct object **done = plugin_allocate(objects->call, (objects->count + 1) * sizeof(struct object *));
    size_t count = 0;
    int32_t code = requests && replies && done ? MEMORIES_OK : plugin_no_memory(objects->call);
    for (size_t i = 0; !code && i < objects->count; i++)
        code = compose(objects, &objects->items[i], &requests[i]);
    if (!code)
        code = objects_send(objects, requests, objects->count, replies);
    for (size_t i = 0; !code && i < objects->count; i++) {
        if (replies[i].error.code)
            object_fail(objects, &objects->items[i], &replies[i].error);
        else
            done[count++] = &objects->items[i];
    }
    for (size_t i = 0; !code && i < count; i += MARKED_AT_ONCE)
        code = mark(objects, done + i, count - i < MARKED_AT_ONCE ? count - i : MARKED_AT_ONCE);
    for (size_t i = 0; requests && i < objects->count; i++)
        json_object_put(requests[i].parameters);
    aws_replies_clear(replies, objects->count);
    return code;
}
