/*
 * forget.c - secrets leave the metadata of instances whose nodes have them
 *
 * Metadata are changed while an instance runs; the next boot reads what is there then. They are written as a whole, so
 * that all instances are looked at first, by one list.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/nodes/user_data.h"
#include "plugins/providers/gcp/nodes/metadata.h"
#include "plugins/providers/gcp/nodes/user_data.h"
#include "plugins/providers/gcp/objects/looks.h"

struct forgetting {
    struct look *looks;
    int32_t code;
};

static bool is_any(const struct objects *objects, const struct object *object)
{
    (void)objects;
    (void)object;
    return true;
}

static uint32_t state_of(const struct look *look)
{
    struct observed observed = { 0 };
    kind_instance.judge(look->seen, &observed);
    return observed.state;
}

static json_object *metadata_without_secrets(struct objects *objects, const struct object *object, json_object *seen,
                                             int32_t *code)
{
    const char *data = NULL;
    json_object *items;
    AUTO_JSON json_object *metadata = metadata_copy(seen, &items);
    *code = user_data_render_taken(objects->call, object->inputs, node_of_key(object->operation->key), &data);
    if (!*code && (!metadata ||
                   metadata_set(items, USER_DATA_KEY, data) | metadata_set(items, USER_DATA_MARK, USER_DATA_FORGOTTEN)))
        *code = plugin_no_memory(objects->call);
    return *code ? NULL : STEAL(metadata);
}

static bool compose(struct objects *objects, struct object *object, void *user_data, struct rest_request *request)
{
    struct forgetting *forgetting = user_data;
    const struct look *look = &forgetting->looks[object->index];
    if (!look->seen) {
        object_fail_with(objects, object, MEMORIES_NOT_FOUND, NULL, "Google Cloud does not show it");
        return false;
    }
    if (!text_equals(metadata_of(look->seen, USER_DATA_MARK), USER_DATA_HELD)) { /* an earlier request has done it */
        object_answer_forgotten(objects, object, state_of(look));
        return false;
    }
    json_object *body =
        forgetting->code ? NULL : metadata_without_secrets(objects, object, look->seen, &forgetting->code);
    if (!body)
        return false;
    *request = (struct rest_request){ .service = GCP_COMPUTE, .method = "POST", .body = body };
    request->path = plugin_format(objects->call, "%s/setMetadata", seen_path(look->seen));
    return true;
}

/* The operation is not waited for: should it fail, the next look finds the secrets where they were. */
static void take(struct objects *objects, struct object *object, void *user_data, const struct rest_reply *reply)
{
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        object_answer_forgotten(objects, object, state_of(&((struct forgetting *)user_data)->looks[object->index]));
}

int32_t objects_forget(struct objects *objects)
{
    static const struct errand errand = { compose, take };
    struct rest_list lists[KINDS_COUNT] = { 0 };
    struct forgetting forgetting = { .looks =
                                         plugin_allocate(objects->call, (objects->count + 1) * sizeof(struct look)) };
    struct looking looking = { forgetting.looks, is_any };
    int32_t code = forgetting.looks ? objects_look_for(objects, &looking, lists) : plugin_no_memory(objects->call);
    if (!code)
        code = objects_run_errand(objects, &errand, &forgetting);
    for (size_t i = 0; forgetting.looks && i < objects->count; i++)
        json_object_put(forgetting.looks[i].owned);
    rest_lists_clear(lists, KINDS_COUNT);
    return code ? code : forgetting.code;
}
