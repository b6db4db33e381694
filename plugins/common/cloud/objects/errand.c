/* errand.c - the requests for the objects of a batch, see errand.h */
#include "plugins/common/cloud/objects/errand.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

int32_t objects_exchange(struct objects *objects, const struct rest_request *requests, size_t count,
                         struct rest_reply *replies)
{
    struct rest_client *client = objects->cloud->client;
    return count ? client->ops->send(client, objects->call, requests, count, replies) : MEMORIES_OK;
}

int32_t objects_collect(struct objects *objects, struct rest_list *lists, size_t count)
{
    return rest_collect(objects->cloud->client, objects->call, lists, count);
}

int32_t objects_group(struct objects *objects, group_fn *group_of)
{
    AUTO_JSON json_object *last = json_object_new_object(); /* {group: the index of its last object so far} */
    for (size_t i = 0; i < objects->count; i++) {
        struct object *object = &objects->items[i];
        const char *group = group_of && !object->answered ? group_of(objects, object) : NULL;
        object->next = NULL;
        object->is_first = group_of ? group && !json_get(last, group) : !object->answered;
        if (group && !object->is_first)
            objects->items[json_get_int(last, group, 0)].next = object;
        if (group ? json_set_int(last, group, (int64_t)i) : plugin_lacks_memory())
            return plugin_no_memory(objects->call);
    }
    return MEMORIES_OK;
}

int32_t objects_run_errand(struct objects *objects, const struct errand *errand)
{
    struct memories_call *call = objects->call;
    struct rest_request *requests = plugin_allocate(call, (objects->count + 1) * sizeof *requests);
    struct rest_reply *replies = plugin_allocate(call, (objects->count + 1) * sizeof *replies);
    struct object **askers = plugin_allocate(call, (objects->count + 1) * sizeof(struct object *));
    size_t count = 0;
    if (!requests || !replies || !askers)
        return plugin_no_memory(call);
    int32_t code = objects_group(objects, errand->group_of);
    for (size_t i = 0; !code && i < objects->count; i++) {
        if (objects->items[i].is_first)
            code = errand->compose(objects, &objects->items[i], &requests[count]);
        if (requests[count].method)
            askers[count++] = &objects->items[i];
    }
    if (!code)
        code = objects_exchange(objects, requests, count, replies);
    for (size_t i = 0; i < count; i++) {
        bool creates = text_equals(requests[i].method, objects->cloud->client->ops->creating_method);
        for (struct object *object = askers[i]; object; object = object->next) {
            if (!code)
                errand->take(objects, object, &replies[i]);
            else if (creates) /* it may have arrived */
                object_note_effect(objects, object,
                                   rest_reply_may_have_effect(&replies[i]) || code == MEMORIES_CANCELLED);
        }
        json_object_put(requests[i].body);
    }
    rest_replies_clear(replies, count);
    return code;
}

int32_t object_run_request(struct objects *objects, struct object *object, struct rest_request request, take_fn *take)
{
    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = objects_exchange(objects, &request, 1, &reply);
    if (!code)
        take(objects, object, &reply);
    return code;
}

bool object_creation_fails(const struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    object_note_effect(objects, object, rest_reply_may_have_effect(reply));
    if (reply->reason == REASON_NOT_FOUND) /* what it needs was made a moment ago */
        object_fail_unsettled(objects, object, &reply->error);
    else if (reply->error.code)
        object_fail(objects, object, &reply->error);
    return reply->error.code;
}

bool object_removal_fails(const struct objects *objects, struct object *object, const struct rest_reply *reply,
                          uint32_t in_use_ms)
{
    if (reply->reason == REASON_NOT_FOUND) {
        if (!object_may_be_hidden(objects, object))
            object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    } else if (reply->reason == REASON_IN_USE) {
        object_fail_in_use(objects, object, &reply->error, in_use_ms);
    } else if (reply->error.code) {
        object_fail(objects, object, &reply->error);
    }
    return reply->error.code;
}
