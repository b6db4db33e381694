/* objects.c - how objects of Google Cloud are made, changed and removed, see objects.h */
#include "plugins/providers/gcp/objects/objects.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/objects/looks.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/plugin.h"

/* ---- Batches and paths ---- */

/* Whether Google has shown a recorded object before. What tells more than its path was looked at before it was taken
 * for made. Others may be hidden yet, although the operation that made them has ended. */
static bool object_was_shown(const struct object *object)
{
    return object->kind->service == GCP_COMPUTE && object->kind->tell && json_get(object->outputs, "path") &&
           !json_get(object->outputs, "operation");
}

/* Finds the project for objects that are known by key and token only. */
static int32_t guess_home(struct objects *objects)
{
    AUTO_JSON json_object *home = json_object_new_object();
    const char *project = gcp_project(&gcp_of(objects)->client, objects->call, NULL);
    if (!project)
        return MEMORIES_INVALID;
    int failed = json_set_string(home, "project", project);
    failed |= objects_guess_home(objects, STEAL(home));
    return failed ? plugin_no_memory(objects->call) : MEMORIES_OK;
}

/* An earlier version may have recorded the bare name of a sink. */
static int complete_recorded(const struct objects *objects, struct object *object)
{
    const char *name = json_get_string(object->outputs, "path");
    if (!name || strchr(name, '/'))
        return 0;
    const char *collection = object_collection(objects, object, NULL);
    const char *path = collection ? plugin_format(objects->call, "%s/%s", collection, name) : NULL;
    return path ? json_set_string(object->outputs, "path", path) : MEMORIES_NO_MEMORY;
}

int32_t objects_open(struct objects *objects)
{
    int32_t code = objects->home ? MEMORIES_OK : guess_home(objects);
    array_each_while(objects->items, objects->count, object, !code) {
        if (object_was_shown(object))
            object_note_seen(objects, object);
        if (complete_recorded(objects, object))
            code = plugin_no_memory(objects->call);
    }
    return code;
}

const char *seen_path(json_object *seen)
{
    const char *link = json_get_string(seen, "selfLink"), *name = json_get_string(seen, "resourceName");
    return link ? link_path(link) : name ? name : json_get_string(seen, "name");
}

int seen_complete(struct memories_call *call, const struct kind *kind, const char *project, json_object *seen)
{
    const char *name = seen_path(seen);
    if (!name || strchr(name, '/'))
        return 0;
    return json_set_format(seen, "resourceName", "projects/%s/%s/%s", project, kind->collection, name);
}

const char *kind_collection(struct memories_call *call, const struct kind *kind, const char *project, const char *place)
{
    static const char *const scopes[] = { [GCP_GLOBAL] = "global/",
                                          [GCP_REGIONAL] = "regions/",
                                          [GCP_ZONAL] = "zones/",
                                          [GCP_PROJECT] = "",
                                          [GCP_LOCATION] = "locations/" };
    bool is_placed = kind->scope != GCP_GLOBAL && kind->scope != GCP_PROJECT;
    return plugin_format(call, "projects/%s/%s%s%s%s", project, scopes[kind->scope], is_placed ? place : "",
                         is_placed ? "/" : "", kind->collection);
}

const char *object_collection(const struct objects *objects, const struct object *object, const char *zone)
{
    json_object *own = json_get_object(object->inputs, "home"), *home = own ? own : objects->home;
    const char *place = json_get_string(home, "region");
    if (object->kind->scope == GCP_ZONAL)
        place = zone ? zone : object_text(object, "zone");
    return kind_collection(objects->call, object->kind, json_get_string(home, "project"), place);
}

struct rest_request object_reading(const struct objects *objects, const struct object *object)
{
    const char *path = json_get_string(object->outputs, "path");
    return (struct rest_request){ .service = object->kind->service, .method = "GET", .path = path };
}

struct rest_request compute_action(struct memories_call *call, const char *path, const char *verb, json_object *body)
{
    path = path && verb ? plugin_format(call, "%s/%s", path, verb) : NULL;
    return (struct rest_request){ .service = GCP_COMPUTE, .method = "POST", .path = path, .body = body };
}

/* ---- Making ---- */

static json_object *creation_of(const struct objects *objects, const struct object *object)
{
    AUTO_JSON json_object *body = json_object_new_object();
    const char *marks = marks_of(objects, object);
    int failed = !marks || !body;
    if (!failed && object->kind->service == GCP_COMPUTE)
        failed = json_set_string(body, "name", json_get_string(object->inputs, "name")) |
                 json_set_string(body, "description", marks);
    return failed || object->kind->fill(objects, object, body) ? NULL : STEAL(body);
}

/* An id that the request sets stays taken for a week after the object is deleted, so each new object gets another one.
 */
static const char *name_of(const struct objects *objects, const struct object *object)
{
    const char *name = json_get_string(object->inputs, "name");
    return name && object->kind->id_parameter ? plugin_format(objects->call, "%s-%.8s", name, object->operation->token)
                                              : name;
}

static int32_t compose_creation(struct objects *objects, struct object *object, struct rest_request *request)
{
    const struct kind *kind = object->kind;
    const char *collection = object_collection(objects, object, NULL), *parameter = kind->id_parameter;
    const char *value = name_of(objects, object);
    if (kind->service == GCP_COMPUTE) {
        parameter = "requestId";
        value = gcp_request_id(objects->call, object->operation->token);
    }
    *request =
        (struct rest_request){ .service = kind->service, .method = "POST", .body = creation_of(objects, object) };
    if (collection && request->body)
        request->path = parameter ? url_query(objects->call, collection, parameter, value, NULL) : collection;
    return MEMORIES_OK;
}

/* Answers for an object that is ready at once, without an operation. */
static void answer_made(const struct objects *objects, struct object *object, json_object *seen)
{
    int failed = seen_complete(objects->call, object->kind, json_get_string(objects->home, "project"), seen);
    object_answer_new(objects, object, MEMORIES_STATE_READY, failed ? NULL : seen_outputs(object->kind, seen), 0);
}

static void answer_accepted(const struct objects *objects, struct object *object, const char *path, json_object *reply)
{
    if (object->kind->service == GCP_COMPUTE)
        object_answer_operation(objects, object, path, reply);
    else
        answer_made(objects, object, reply);
}

void object_take_creation(struct objects *objects, struct object *object, const char *path,
                          const struct rest_reply *reply)
{
    if (reply->reason != REASON_DUPLICATE && !object_creation_fails(objects, object, reply))
        answer_accepted(objects, object, path, reply->document);
}

static void take_creation(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    struct rest_reply own = *reply;
    if (object->kind->take_refusal)
        object->kind->take_refusal(objects, object, &own.error);
    object_take_creation(objects, object, link_path(json_get_string(reply->document, "targetLink")), &own);
}

static int32_t compose_question(struct objects *objects, struct object *object, struct rest_request *request)
{
    const char *collection = object_collection(objects, object, NULL), *name = name_of(objects, object);
    if (name && object->kind->last_part)
        name = object->kind->last_part(objects->call, json_get_string(objects->home, "project"), name);
    *request = (struct rest_request){ .service = object->kind->service, .method = "GET" };
    request->path = collection && name ? plugin_format(objects->call, "%s/%s", collection, name) : NULL;
    return MEMORIES_OK;
}

/* Answers by whose the existing object is. One of this deployment with another token is being deleted. */
static void take_question(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    const char *name = json_get_string(object->inputs, "name"), *noun = object->kind->collection;
    const char *deployment = marks_get(objects->call, reply->document, MARK_DEPLOYMENT);
    if (reply->error.code) {
        object_fail_unsettled(objects, object, &reply->error);
    } else if (marks_fit(reply->document, object, json_get_string(object->inputs, "name"))) {
        object_note_seen(objects, object);
        object_answer_new(objects, object, MEMORIES_STATE_PENDING,
                          json_build(JSON_TEXT("path", seen_path(reply->document))), DOUBTS_LOOK_MS);
    } else if (text_equals(deployment, objects->cloud->deployment)) {
        object_fail_with(objects, object, MEMORIES_TRANSIENT, NULL,
                         "an earlier resource of this deployment, named %s, still exists", name);
    } else {
        object_fail_with(objects, object, MEMORIES_CONFLICT,
                         "choose another name in the configuration, or remove the existing resource",
                         "the project's %s already include one named %s, which does not belong to this deployment",
                         noun, name);
    }
}

int32_t objects_adopt(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_question, take_question, NULL });
}

/* What Google names would be made twice: it is looked for, as long as it may be hidden. */
static int32_t find_doubtful(struct objects *objects)
{
    int32_t code = objects_look_for(objects, object_is_in_doubt);
    array_each_while(objects->items, objects->count, object, !code) {
        if (object->answered || !object->is_sought)
            continue;
        if (object->seen) {
            object_note_seen(objects, object);
            answer_made(objects, object, object->seen);
        } else {
            object_waits_or_is_replaced(objects, object);
        }
    }
    return code;
}

int32_t objects_create(struct objects *objects)
{
    static const struct errand creation = { compose_creation, take_creation, NULL };
    const struct kind *kind = objects->items[0].kind;
    if (kind->create_all)
        return kind->create_all(objects);
    return FIRST_FAILURE(kind->is_nameless ? find_doubtful(objects) : MEMORIES_OK,
                         objects_run_errand(objects, &creation), objects_adopt(objects));
}

/* ---- Generations ---- */

static int32_t list_machines(struct objects *objects, struct rest_list *list)
{
    return kinds_list(gcp_of(objects), objects->call, json_get_string(objects->home, "project"),
                      objects->cloud->deployment, &objects->items[0].kind, 1, list);
}

static const char *machine_id(json_object *seen)
{
    return json_get_string(seen, "id");
}

const struct machine_lookup machine_lookup = { list_machines, object_reading, machine_id };

/* ---- Removing ---- */

static bool lacks_path(const struct objects *objects, const struct object *object)
{
    return !json_get(object->outputs, "path");
}

/* What never gave outputs is looked for by its marks, as long as Google may hide it. */
static int32_t find_unanswered(struct objects *objects)
{
    int32_t code = objects_look_for(objects, lacks_path);
    array_each_while(objects->items, objects->count, object, !code) {
        if (object->answered || !object->is_sought)
            continue;
        /* The request was accepted, and its operation may still be at work. */
        if (!object->seen && object->outputs && object_may_be_hidden(objects, object))
            continue;
        json_replace(&object->outputs, object->seen ? seen_outputs(object->kind, object->seen) : NULL);
        object->is_found = object->outputs;
        if (object->is_found)
            object_note_seen(objects, object);
        else if (!object->inputs || !object_waits_for_doubt(objects, object))
            object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    return code;
}

int32_t objects_destroy(struct objects *objects)
{
    if (objects->items[0].kind->destroy_all)
        return objects->items[0].kind->destroy_all(objects);
    array_each(objects->items, objects->count, object) {
        /* Its creation was refused, perhaps by a service that refuses the search as well. */
        if (!object->answered && !object->outputs &&
            doubts_is_not_made(objects->cloud->doubts, object->operation->token))
            object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    return FIRST_FAILURE(find_unanswered(objects), objects_request_removal(objects));
}

/* ---- The rest ---- */

static int32_t compose_reading(struct objects *objects, struct object *object, struct rest_request *request)
{
    if (object->kind->has_fingerprint)
        *request = object_reading(objects, object);
    return MEMORIES_OK;
}

static void take_reading(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        object->seen = json_ref(reply->document);
}

static int32_t compose_change(struct objects *objects, struct object *object, struct rest_request *request)
{
    AUTO_JSON json_object *body = json_object_new_object();
    const char *fingerprint = json_get_string(object->seen, "fingerprint");
    if (!object->kind->fill_change) {
        object_answer(objects, object, MEMORIES_STATE_READY, NULL, 0);
        return MEMORIES_OK;
    }
    const char *path = json_get_string(object->outputs, "path");
    if (object->kind->changes)
        path = url_query(objects->call, path, "updateMask", object->kind->changes, NULL);
    bool filled = body && !object->kind->fill_change(objects, object, body) &&
                  !(fingerprint && json_set_string(body, "fingerprint", fingerprint));
    *request = (struct rest_request){
        .service = object->kind->service, .method = "PATCH", .path = filled ? path : NULL, .body = STEAL(body)
    };
    return MEMORIES_OK;
}

void object_take_change(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        answer_accepted(objects, object, NULL, reply->document);
}

/* It begins with a look, like each of its later steps. How an earlier operation has ended says nothing of this update.
 */
int32_t objects_update_in_steps(struct objects *objects)
{
    array_each(objects->items, objects->count, object)
        if (json_get(object->outputs, "path"))
            json_object_object_del(object->outputs, "operation");
    return objects_read(objects);
}

int32_t objects_update(struct objects *objects)
{
    static const struct errand reading = { compose_reading, take_reading, NULL };
    static const struct errand change = { compose_change, object_take_change, NULL };
    const struct kind *kind = objects->items[0].kind;
    if (kind->update_all)
        return kind->update_all(objects);
    return FIRST_FAILURE(objects_run_errand(objects, &reading), objects_run_errand(objects, &change));
}
