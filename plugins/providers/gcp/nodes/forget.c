/*
 * forget.c - secrets leave the metadata of instances whose nodes have them
 *
 * Metadata are changed while an instance runs; the next boot reads what is there then. They are written as a whole, so
 * that all instances are looked at first, by one list.
 */
#include "common/base/text.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/nodes/user_data.h"
#include "plugins/providers/gcp/objects/looks.h"

static uint32_t state_of(json_object *seen)
{
    struct observed observed = { 0 };
    kind_instance.judge(seen, &observed);
    return observed.state;
}

static int32_t compose(struct objects *objects, struct object *object, struct rest_request *request)
{
    const char *node = node_of_key(object->operation->key), *data;
    json_object *items;
    if (!object->seen)
        object_fail_with(objects, object, MEMORIES_NOT_FOUND, NULL, "Google Cloud does not list the instance");
    else if (!text_equals(metadata_of(object->seen, USER_DATA_MARK), USER_DATA_HELD)) /* it was done before */
        object_answer_forgotten(objects, object, state_of(object->seen));
    if (object->answered)
        return MEMORIES_OK;
    *request =
        compute_action(objects->call, seen_path(object->seen), "setMetadata", metadata_copy(object->seen, &items));
    int32_t code = user_data_render(objects->call, object->inputs, &node, NULL, 1, USER_DATA_WITHOUT_SECRETS, &data);
    if (!code && (!request->body ||
                  metadata_set(items, USER_DATA_KEY, data) | metadata_set(items, USER_DATA_MARK, USER_DATA_FORGOTTEN)))
        code = plugin_no_memory(objects->call);
    return code;
}

/* The operation is not waited for: should it fail, the next look finds the secrets where they were. */
static void take(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        object_answer_forgotten(objects, object, state_of(object->seen));
}

int32_t objects_forget(struct objects *objects)
{
    int32_t code = objects_look_for(objects, NULL);
    return code ? code : objects_run_errand(objects, &(struct errand){ compose, take, NULL });
}
