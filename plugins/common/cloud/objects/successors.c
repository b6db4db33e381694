/* successors.c - keeps a change from a machine's successor, see errand.h */
#include "plugins/common/cloud/objects/errand.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/slots.h"

static const char *recorded_id(const struct object *object)
{
    return json_get_string(object->outputs, "instance_id");
}

/* A list may be behind, and still show the predecessor. So it never proves that a machine is gone. */
static int32_t compose_get(struct objects *objects, struct object *object, struct rest_request *request)
{
    if (recorded_id(object) && !object->seen)
        *request = objects->cloud->ops->machines->get(objects, object);
    return MEMORIES_OK;
}

static void take_get(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    const char *id = reply->error.code ? NULL : objects->cloud->ops->machines->id_of(reply->document);
    if (id && !text_equals(id, recorded_id(object)))
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
}

int32_t objects_spare_successors(struct objects *objects)
{
    static const struct errand get = { compose_get, take_get, NULL };
    const struct machine_lookup *lookup = objects->cloud->ops->machines;
    bool has_machines = false;
    array_each(objects->items, objects->count, object)
        has_machines |= recorded_id(object) != NULL;
    if (!lookup || !has_machines)
        return MEMORIES_OK;
    AUTO_JSON json_object *listed = json_object_new_object(); /* {id: the machine} */
    struct rest_list list = { 0 };
    int32_t code = lookup->list(objects, &list);
    json_each_while(list.items, item, !code) {
        const char *id = lookup->id_of(item);
        if (id && json_set(listed, id, json_ref(item)))
            code = plugin_no_memory(objects->call);
    }
    rest_lists_clear(&list, 1);
    array_each(objects->items, objects->count, object)
        if (recorded_id(object))
            object->seen = json_ref(json_get(listed, recorded_id(object)));
    return code ? code : objects_run_errand(objects, &get);
}
