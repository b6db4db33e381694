/* slots.c - the slots that are the same for all clouds, see slots.h */
#include "plugins/common/cloud/slots.h"

#include <stdlib.h>

#include <memories/kit/ssh.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/bucket/bucket.h"
#include "plugins/common/cloud/objects/errand.h"

int32_t cloud_instance_open(const struct cloud_ops *ops, struct memories_call *call, const char *request,
                            void **instance)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of open");
    if (!document)
        return MEMORIES_INTERNAL;
    struct cloud *cloud = calloc(1, ops->instance_bytes);
    if (!cloud)
        return plugin_no_memory(call);
    int failed = cloud_open(cloud, ops->name, ops, document, ops->consistent_after_s);
    const char *place = ops->bucket ? json_get_string(document, "place") : NULL;
    int32_t code = place ? bucket_address_parse(&cloud->bucket, call, place, ops->bucket->scheme, ops->bucket->options)
                         : MEMORIES_OK;
    failed |= ops->init(cloud, document);
    if (code || failed) {
        cloud_instance_close(cloud);
        return code ? code : plugin_no_memory(call);
    }
    *instance = cloud;
    return MEMORIES_OK;
}

void cloud_instance_close(void *instance)
{
    struct cloud *cloud = instance;
    cloud->ops->clear(cloud);
    bucket_address_clear(&cloud->bucket);
    cloud_close(cloud);
    free(cloud);
}

/* ---- Batches ---- */

static int32_t run(struct cloud *cloud, struct memories_call *call, const struct memories_operation *const *operations,
                   size_t count, int32_t (*step)(struct objects *objects))
{
    struct objects objects = { 0 };
    plugin_begin();
    if (!count)
        return MEMORIES_OK;
    if (!cloud->deployment)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "the provider was opened without a deployment id");
    int32_t code = FIRST_FAILURE(objects_parse(&objects, cloud, call, operations, count, cloud->ops->kind_of),
                                 cloud->ops->open(&objects), step(&objects));
    objects_clear(&objects);
    return code;
}

static int32_t create(struct objects *objects)
{
    for (size_t i = 0; i < objects->count; i++) /* those of earlier objects, which were not created after all */
        json_object_put(STEAL(objects->items[i].outputs));
    return objects->cloud->ops->create(objects);
}

static int32_t destroy(struct objects *objects)
{
    return FIRST_FAILURE(objects_spare_successors(objects), objects->cloud->ops->destroy(objects));
}

static int32_t power(struct objects *objects)
{
    const struct memories_operation *first = objects->items[0].operation;
    if (!node_of_key(first->key))
        return plugin_fail(objects->call, MEMORIES_UNSUPPORTED, first->key, NULL,
                           "a resource of type %s can't be started or stopped", first->type);
    return FIRST_FAILURE(objects_spare_successors(objects), objects->cloud->ops->power(objects));
}

int32_t batch_create(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    operations_note_unsent(instance, operations, count);
    return run(instance, call, operations, count, create);
}

int32_t batch_read(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                   size_t count)
{
    return run(instance, call, operations, count, ((struct cloud *)instance)->ops->read);
}

int32_t batch_update(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    return run(instance, call, operations, count, ((struct cloud *)instance)->ops->update);
}

int32_t batch_destroy(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    return run(instance, call, operations, count, destroy);
}

int32_t batch_power(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                    size_t count)
{
    return run(instance, call, operations, count, power);
}

int32_t batch_forget(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    return run(instance, call, operations, count, ((struct cloud *)instance)->ops->forget);
}

/* ---- The slot `enter` of clouds ---- */

int32_t cloud_enter(struct memories_call *call, const char *request, const char *user)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of enter");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *outputs = json_get_object(json_get_object(document, "resource"), "outputs");
    /* A cloud gives an address to one machine after the other: its key is remembered by the machine's id. */
    const struct ssh_login login = {
        .destination = json_get_string(outputs, "address"),
        .user = user,
        .host_key_alias = json_get_string(outputs, "instance_id"),
    };
    return ssh_enter(call, document, &login);
}
