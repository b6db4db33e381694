/* objects.c - how objects of Azure are created, updated and deleted, see objects.h */
#include "plugins/providers/azure/objects/objects.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/api/failure.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/objects/looks.h"
#include "sdk/kit/plugin.h"

#define HTTP_NO_CONTENT 204 /* the answer to a deletion when the object did not exist */
/* When a deletion is tried again that failed because the object was in use. */
#define IN_USE_POLL_MS 5000

/* ---- Batches and ids ---- */

/* Finds the home of objects of which only key and token are known. */
int32_t objects_open(struct objects *objects)
{
    if (objects->home)
        return MEMORIES_OK;
    AUTO_JSON json_object *home = json_object_new_object();
    const char *asked = json_get_string(json_get_object(objects->cloud->config, "network"), "resource_group");
    const char *group = azure_group_name(objects->call, asked, objects->cloud->deployment);
    const char *subscription = azure_subscription(&azure_of(objects)->client, objects->call, NULL);
    if (!subscription)
        return MEMORIES_INVALID;
    int failed = !group || json_set_string(home, "subscription", subscription) | json_set_string(home, "group", group);
    failed |= objects_guess_home(objects, STEAL(home));
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
}

const char *group_id(struct memories_call *call, json_object *home)
{
    return plugin_format(call, "/subscriptions/%s/resourceGroups/%s", json_get_string(home, "subscription"),
                         json_get_string(home, "group"));
}

const char *kind_id(struct memories_call *call, const struct kind *kind, json_object *home, const char *name)
{
    const char *group = group_id(call, home);
    return group && kind->provider ? plugin_format(call, "%s/providers/%s/%s", group, kind->provider, name) : group;
}

const char *kind_path(struct memories_call *call, const struct kind *kind, const char *id, const char *more)
{
    const char *path = id ? plugin_format(call, "%s%s", id, more ? more : "") : NULL;
    return path ? url_query(call, path, "api-version", kind->version, NULL) : NULL;
}

static json_object *home_of(const struct objects *objects, const struct object *object)
{
    json_object *home = json_get_object(object->inputs, "home");
    return home ? home : objects->home;
}

const char *object_id(const struct objects *objects, const struct object *object)
{
    const char *id = json_get_string(object->outputs, "id"), *name = json_get_string(object->inputs, "name");
    const char *whole = json_get_string(object->inputs, "of");
    if (!id && whole)
        return plugin_format(objects->call, "%s/%s/%s", whole, object->kind->part, name);
    return id || !object->inputs ? id : kind_id(objects->call, object->kind, home_of(objects, object), name);
}

struct rest_request object_request(const struct objects *objects, const struct object *object, const char *method,
                                   const char *more, json_object *body)
{
    const char *path = kind_path(objects->call, object->kind, object_id(objects, object), more);
    return (struct rest_request){ .method = method, .path = path, .body = body };
}

/* ---- Changes that go on ---- */

json_object *object_outputs_with(const struct object *object, const char *id)
{
    AUTO_JSON json_object *outputs = object_copy_outputs(object);
    if (!outputs || (id && json_set_string(outputs, "id", id)))
        return NULL;
    json_object_object_del(outputs, "poll");
    return STEAL(outputs);
}

void object_answer_change(const struct objects *objects, struct object *object, json_object *outputs,
                          const struct rest_reply *reply)
{
    if (json_set_optional_string(outputs, "poll", reply->poll))
        json_object_put(STEAL(outputs));
    object_answer_new(objects, object, MEMORIES_STATE_PENDING, outputs,
                      reply->poll_after_ms ? reply->poll_after_ms : POLL_MS);
}

/* Marks the outputs of an object that is being created: if that fails, what exists of it is deleted. */
static json_object *mark_creation(const struct object *object, json_object *outputs)
{
    if (object->outputs || !outputs || !json_set_bool(outputs, "creating", true))
        return outputs;
    json_object_put(outputs);
    return NULL;
}

bool object_needs_look(const struct object *object)
{
    const struct kind *kind = object->kind;
    return kind->look_all ||
           (kind->tell && (!kind->tells_for || !object->inputs || json_get(object->inputs, kind->tells_for)));
}

void object_take_change(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    const char *id = object_id(objects, object);
    const char *state = json_get_string(json_get_object(reply->document, "properties"), "provisioningState");
    bool done = !reply->poll && (!state || !strcasecmp(state, "Succeeded"));
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else if (done && !object_needs_look(object))
        object_answer(objects, object, MEMORIES_STATE_READY, object_outputs_with(object, id), 0);
    else
        object_answer_change(objects, object, mark_creation(object, object_outputs_with(object, id)), reply);
}

int32_t object_change(struct objects *objects, struct object *object, const char *method, const char *more,
                      json_object *body)
{
    return object_run_request(objects, object, object_request(objects, object, method, more, body), object_take_change);
}

int32_t object_change_part(struct objects *objects, struct object *object, const char *method, const struct kind *kind,
                           const char *id, json_object *body)
{
    struct rest_request request = { .method = method, .path = kind_path(objects->call, kind, id, NULL), .body = body };
    return object_run_request(objects, object, request, object_take_change);
}

/* ---- Generations ---- */

static int32_t list_machines(struct objects *objects, struct rest_list *list)
{
    struct memories_call *call = objects->call;
    const char *group = group_id(call, objects->home);
    const char *all = group ? plugin_format(call, "%s/providers/%s", group, kind_machine.provider) : NULL;
    *list = azure_list_at(kind_path(call, &kind_machine, all, NULL));
    return objects_collect(objects, list, 1);
}

static struct rest_request get_machine(const struct objects *objects, const struct object *object)
{
    return object_request(objects, object, "GET", NULL, NULL);
}

static const char *machine_id(json_object *seen)
{
    return json_get_string(json_get_object(seen, "properties"), "vmId");
}

const struct machine_lookup machine_lookup = { list_machines, get_machine, machine_id };

/* ---- Removing ---- */

struct rest_request object_removal(const struct objects *objects, const struct object *object)
{
    struct rest_request request = object_request(objects, object, "DELETE", NULL, NULL);
    if (object->kind->removal)
        request.path = url_query(objects->call, request.path, object->kind->removal, "true", NULL);
    return request;
}

static int32_t compose_removal(struct objects *objects, struct object *object, struct rest_request *request)
{
    int32_t code = MEMORIES_OK;
    if (!object_id(objects, object))
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    else if (object->kind->spare)
        code = object->kind->spare(objects, object);
    if (!object->answered)
        *request = object_removal(objects, object);
    return code;
}

void object_take_removal(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    /* A part of a stopped machine does nothing, and goes with its machine. */
    bool is_idle_part = object->kind->part && azure_failure_is_machine_off(&reply->error);
    if (!is_idle_part && object_removal_fails(objects, object, reply, IN_USE_POLL_MS))
        return;
    if (reply->status == HTTP_NO_CONTENT && object_may_be_hidden(objects, object))
        return;
    if (is_idle_part || reply->status == HTTP_NO_CONTENT || !reply->poll) {
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
        return;
    }
    AUTO_JSON json_object *outputs = object_outputs_with(object, object_id(objects, object));
    object_note_seen(objects, object);
    object_answer_change(objects, object, json_set_bool(outputs, "removing", true) ? NULL : STEAL(outputs), reply);
}

int32_t objects_destroy(struct objects *objects)
{
    static const struct errand removal = { compose_removal, object_take_removal, NULL };
    const struct kind *kind = objects->items[0].kind;
    return kind->destroy_all ? kind->destroy_all(objects) : objects_run_errand(objects, &removal);
}

/* ---- Making ---- */

json_object *object_body(const struct objects *objects, const struct object *object)
{
    AUTO_JSON json_object *body = json_object_new_object();
    json_object *tags = json_set_new_object(body, "tags");
    const char *region = object->kind->is_global ? "global" : objects->region;
    int failed = json_set_string(body, "location", region) |
                 json_fill(tags, JSON_TEXT(TAG_DEPLOYMENT, objects->cloud->deployment),
                           JSON_TEXT(TAG_KEY, object->operation->key), JSON_TEXT(TAG_TOKEN, object->operation->token));
    return failed || (object->kind->fill && object->kind->fill(objects, object, body)) ? NULL : STEAL(body);
}

static int32_t compose_creation(struct objects *objects, struct object *object, struct rest_request *request)
{
    *request = object_request(objects, object, "PUT", NULL, object_body(objects, object));
    return request->body ? MEMORIES_OK : plugin_no_memory(objects->call);
}

void object_take_creation(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (!object_creation_fails(objects, object, reply))
        object_take_change(objects, object, reply);
}

/* In a resource group that memories has not created, something else may have the name. */
static int32_t compose_question(struct objects *objects, struct object *object, struct rest_request *request)
{
    if (json_get_bool(home_of(objects, object), "existing", false) && object->kind->provider)
        *request = object_request(objects, object, "GET", NULL, NULL);
    return MEMORIES_OK;
}

static void take_question(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    const char *owner = json_get_string(json_get_object(reply->document, "tags"), TAG_DEPLOYMENT);
    if (reply->error.code && reply->reason != REASON_NOT_FOUND)
        object_fail(objects, object, &reply->error);
    else if (!reply->error.code && !text_equals(owner, objects->cloud->deployment))
        object_fail_with(objects, object, MEMORIES_CONFLICT,
                         "choose another name or another resource group in the configuration, or remove the existing "
                         "resource",
                         "the resource group already contains a %s %s that does not belong to this deployment",
                         object->kind->provider, json_get_string(object->inputs, "name"));
}

int32_t objects_create_each(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_creation, object_take_creation, NULL });
}

int32_t objects_create(struct objects *objects)
{
    static const struct errand question = { compose_question, take_question, NULL };
    const struct kind *kind = objects->items[0].kind;
    int32_t code = objects_run_errand(objects, &question);
    if (!code && kind->prepare_all)
        code = kind->prepare_all(objects);
    if (code)
        return code;
    return kind->create_all ? kind->create_all(objects) : objects_create_each(objects);
}

/* ---- The rest ---- */

/* An update sends the whole object, because Azure resets members that are missing. */
int32_t objects_update(struct objects *objects)
{
    static const struct errand change = { compose_creation, object_take_change, NULL };
    const struct kind *kind = objects->items[0].kind;
    return kind->update_all ? kind->update_all(objects) : objects_run_errand(objects, &change);
}
