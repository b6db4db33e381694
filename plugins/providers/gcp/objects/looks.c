/* looks.c - what Google Cloud shows of the objects of a batch, see looks.h */
#include "plugins/providers/gcp/objects/looks.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/plugin.h"

/* ---- Lists ---- */

/* Only Compute Engine can choose by marks; what others show is looked through. */
static const char *list_path(struct memories_call *call, const struct kind *kind, const char *project,
                             const char *filter)
{
    bool global = kind->scope == GCP_GLOBAL;
    if (kind->service != GCP_COMPUTE)
        return kind_collection(call, kind, project, "-");
    const char *path =
        plugin_format(call, "projects/%s/%s/%s", project, global ? "global" : "aggregated", kind->collection);
    return path && filter ? url_query(call, path, "filter", filter, "maxResults", "500", NULL) : NULL;
}

int32_t kinds_list(struct gcp *gcp, struct memories_call *call, const char *project, const char *deployment,
                   const struct kind *const *wanted, size_t count, struct rest_list *lists)
{
    const char *filter = marks_filter(call, deployment);
    for (size_t i = 0; i < count; i++) {
        const char *path = list_path(call, wanted[i], project, filter);
        lists[i] = (struct rest_list){ .request = { .service = wanted[i]->service, .method = "GET", .path = path },
                                       .member = wanted[i]->member ? wanted[i]->member : "items" };
    }
    int32_t code = gcp_collect(&gcp->client, call, lists, count);
    for (size_t i = 0; i < count; i++)
        json_each_while(lists[i].items, item, !code)
            if (seen_complete(call, wanted[i], project, item))
                code = plugin_no_memory(call);
    return code;
}

/* The one that an object on record is, by its path, or that bears the marks of one that is sought. */
static json_object *find_seen(const struct objects *objects, const struct object *object, json_object *items)
{
    const char *path = json_get_string(object->outputs, "path");
    /* Not from the inputs: a deletion has none if the request for several instances has given outputs. */
    const char *node = path ? NULL : node_of_key(object->operation->key);
    const char *name = node ? marks_instance_name(objects->call, objects->cloud->deployment, node) : NULL;
    json_each(items, seen)
        if (path ? text_equals(seen_path(seen), path) : marks_fit(seen, object, name))
            return seen;
    return NULL;
}

static int32_t compose_get(struct objects *objects, struct object *object, struct rest_request *request)
{
    if (object->is_sought && !object->seen && json_get_string(object->outputs, "path"))
        *request = object_reading(objects, object);
    return MEMORIES_OK;
}

static void take_get(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (seen_complete(objects->call, object->kind, json_get_string(objects->home, "project"), reply->document))
        object_fail_for_memory(objects, object);
    else if (!reply->error.code)
        object->seen = json_ref(reply->document);
    else if (reply->reason != REASON_NOT_FOUND)
        object_fail(objects, object, &reply->error);
}

static void take_list(const struct objects *objects, struct object *object, const struct rest_list *list)
{
    json_replace(&object->seen, json_ref(find_seen(objects, object, list->items)));
    if (object->seen || json_get(object->outputs, "path"))
        return;
    if (list->error.code)
        object_fail(objects, object, &list->error);
    else if (json_count(list->unreachable))
        object_fail_with(objects, object, MEMORIES_TRANSIENT, NULL,
                         "Google Cloud could not search all locations for the resource");
}

/* A recorded object that no list has is asked for by its name. So it is found even if its description was changed, or
 * if a zone did not answer the list. */
int32_t objects_look_for(struct objects *objects, sought_fn *is_sought)
{
    static const struct errand get = { compose_get, take_get, NULL };
    struct rest_list lists[KINDS_COUNT] = { 0 };
    const struct kind *wanted[KINDS_COUNT];
    bool is_wanted[KINDS_COUNT] = { false };
    size_t count = 0;
    array_each(objects->items, objects->count, object) {
        object->is_sought = !object->answered && (!is_sought || is_sought(objects, object));
        is_wanted[kind_index(object->kind)] |= object->is_sought;
    }
    for (size_t k = 0; k < KINDS_COUNT; k++)
        if (is_wanted[k])
            wanted[count++] = kinds[k];
    int32_t code = kinds_list(gcp_of(objects), objects->call, json_get_string(objects->home, "project"),
                              objects->cloud->deployment, wanted, count, lists);
    for (size_t i = 0; !code && i < objects->count; i++)
        for (size_t k = 0; k < count; k++)
            if (objects->items[i].is_sought && objects->items[i].kind == wanted[k])
                take_list(objects, &objects->items[i], &lists[k]);
    rest_lists_clear(lists, count);
    return code ? code : objects_run_errand(objects, &get);
}

/* ---- Looking ---- */

json_object *seen_outputs(const struct kind *kind, json_object *seen)
{
    AUTO_JSON json_object *outputs = json_build(JSON_TEXT("path", seen_path(seen)));
    return kind->tell && kind->tell(seen, outputs) ? NULL : STEAL(outputs);
}

static int32_t answer_look(struct objects *objects, struct object *object)
{
    struct observed observed = { .state = object->seen ? MEMORIES_STATE_READY : MEMORIES_STATE_ABSENT };
    const struct memories_error_detail failure = { .size = sizeof failure, .code = MEMORIES_FAILED };
    int32_t code = MEMORIES_OK;
    if (object->seen && object->kind->advance && object->inputs && object->outputs)
        code = object->kind->advance(objects, object, object->seen);
    if (code || object->answered)
        return code;
    if (object->seen && object->kind->judge)
        object->kind->judge(object->seen, &observed);
    if (observed.state != MEMORIES_STATE_ABSENT)
        observed.outputs = seen_outputs(object->kind, object->seen);
    object_answer_observed(objects, object, &observed, &failure);
    return MEMORIES_OK;
}

/* An object whose operation has just ended need not be read, unless that would give more outputs. */
static void answer_ended(struct objects *objects)
{
    array_each(objects->items, objects->count, object) {
        if (object->answered || !object->has_ended || object->kind->tell || object->kind->read_all)
            continue;
        json_object *outputs = object_copy_outputs(object);
        if (outputs)
            json_object_object_del(outputs, "operation");
        object_answer_new(objects, object, MEMORIES_STATE_READY, outputs, 0);
    }
}

/* ---- Witnesses ---- */

/* Whether another object that is looked at can tell that it is there: of what is on record, and came to its end. */
static bool has_witness(const struct objects *objects, const struct object *object)
{
    const struct kind *witness = object->kind->witness;
    if (!witness || !json_get(object->outputs, "path") || json_get(object->outputs, "operation"))
        return false;
    for (size_t i = 0; i < objects->count; i++)
        if (objects->items[i].kind == witness)
            return true;
    return false;
}

static bool lacks_witness(const struct objects *objects, const struct object *object)
{
    return !has_witness(objects, object);
}

/* What the seen ones refer to need not be looked for. Its own service may hide it yet, so that it was not seen. */
static int32_t answer_referred(struct objects *objects, json_object *referred)
{
    int failed = !referred;
    for (size_t i = 0; i < objects->count; i++)
        if (objects->items[i].seen && objects->items[i].kind->refer)
            failed |= objects->items[i].kind->refer(objects->items[i].seen, referred);
    if (failed)
        return plugin_no_memory(objects->call);
    array_each(objects->items, objects->count, object) {
        const char *path = json_get_string(object->outputs, "path");
        if (object->answered || !path || !json_get(referred, path) || !has_witness(objects, object))
            continue;
        object_answer(objects, object, MEMORIES_STATE_READY, NULL, 0);
    }
    return MEMORIES_OK;
}

/* ---- Reading ---- */

int32_t objects_read(struct objects *objects)
{
    AUTO_JSON json_object *referred = json_object_new_object();
    int32_t code = operations_wait(objects);
    if (!code)
        answer_ended(objects);
    for (size_t i = 0; !code && i < KINDS_COUNT; i++)
        code = kinds[i]->read_all ? kinds[i]->read_all(objects, referred) : MEMORIES_OK;
    if (!code)
        code = FIRST_FAILURE(objects_look_for(objects, lacks_witness), answer_referred(objects, referred),
                             objects_look_for(objects, has_witness));
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered)
            code = answer_look(objects, object);
    return code;
}
