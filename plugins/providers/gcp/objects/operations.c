/* operations.c - how a batch waits for Google's operations, and requests deletions, see looks.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/objects/looks.h"

/* The pause before the deletion of an object that was still in use is tried again. */
#define IN_USE_POLL_MS 3000
/* `wait` blocks until the operation has ended, so no pause is needed between two calls. */
#define OPERATION_POLL_MS 1

void object_answer_pending(const struct objects *objects, struct object *object, json_object *outputs,
                           json_object *operation)
{
    AUTO_JSON json_object *taken = outputs;
    int failed = json_set_string(taken, "operation", link_path(json_get_string(operation, "selfLink")));
    object_answer_new(objects, object, MEMORIES_STATE_PENDING, failed ? NULL : STEAL(taken), OPERATION_POLL_MS);
}

void object_answer_operation(const struct objects *objects, struct object *object, const char *path,
                             json_object *operation)
{
    AUTO_JSON json_object *outputs = object_copy_outputs(object);
    int failed = json_set_string(outputs, "path", path ? path : json_get_string(object->outputs, "path"));
    object_answer_pending(objects, object, failed ? NULL : STEAL(outputs), operation);
}

/* One request may have created several objects. */
static const char *operation_of(const struct objects *objects, const struct object *object)
{
    return json_get_string(object->outputs, "operation");
}

static int32_t compose_wait(struct objects *objects, struct object *object, struct rest_request *request)
{
    *request = compute_action(objects->call, operation_of(objects, object), "wait", NULL);
    return MEMORIES_OK;
}

static bool removes(json_object *operation)
{
    return json_says(operation, "operationType", "delete");
}

static bool makes(json_object *operation)
{
    return json_says(operation, "operationType", "insert") || json_says(operation, "operationType", "bulkInsert");
}

/* Only an object that does not exist yet can be made elsewhere, or from another image. */
static void fail_change(const struct objects *objects, struct object *object, bool is_creation,
                        const struct memories_error_detail *given)
{
    struct memories_error_detail error = *given;
    if (is_creation && object->kind->take_refusal)
        object->kind->take_refusal(objects, object, &error);
    if (is_creation && error.code == MEMORIES_NOT_FOUND)
        error.effect = MEMORIES_EFFECT_REFUSED;
    object_fail(objects, object, &error);
}

/* An operation is known for an hour at least; afterwards the object itself tells what became of it. */
static void take_wait(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    json_object *operation = reply->document;
    /* The operation's error matters only to a run that waits for it. A plain refresh reports the object's state. */
    bool under_way = object->operation->generation;
    if (reply->reason == REASON_NOT_FOUND || (!under_way && reply->error.code == MEMORIES_DENIED))
        return;
    if (reply->error.code) {
        object_fail(objects, object, &reply->error);
        return;
    }
    if (!json_says(operation, "status", "DONE")) {
        object_answer(objects, object, MEMORIES_STATE_PENDING, NULL, OPERATION_POLL_MS);
        return;
    }
    struct memories_error_detail error = gcp_operation_error(objects->call, operation);
    if (error.code || !makes(operation)) /* what was just made may be hidden yet */
        object_note_seen(objects, object);
    if (makes(operation) || json_says(operation, "operationType", "setServiceAccount"))
        object_await_account(objects, object, &error);
    bool may_pass = error.code == MEMORIES_TRANSIENT || error.code == MEMORIES_THROTTLED;
    /* The same request id would return the same failed operation, so the next attempt needs a new one. */
    if (may_pass)
        error.effect = MEMORIES_EFFECT_HIDDEN;
    if (may_pass && under_way && removes(operation))
        object->error = error;
    else if (error.code && under_way)
        fail_change(objects, object, makes(operation), &error);
    else if (error.code)
        return;
    else if (removes(operation))
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    else /* a change in steps may have another one */
        object->has_ended = makes(operation) || !object->kind->advance;
}

/* ---- Removing ---- */

static int32_t compose_removal(struct objects *objects, struct object *object, struct rest_request *request)
{
    const char *path = json_get_string(object->outputs, "path");
    if (object->kind->is_forced)
        path = url_query(objects->call, path, "force", "true", NULL);
    *request = (struct rest_request){ .service = object->kind->service, .method = "DELETE", .path = path };
    return MEMORIES_OK;
}

/* An object has an error here if its deletion has failed for a reason that may pass. */
static int32_t compose_another_removal(struct objects *objects, struct object *object, struct rest_request *request)
{
    return object->error.code ? compose_removal(objects, object, request) : MEMORIES_OK;
}

static void take_removal(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (object_removal_fails(objects, object, reply, IN_USE_POLL_MS))
        return;
    object_note_seen(objects, object);
    if (object->kind->service == GCP_COMPUTE)
        object_answer_operation(objects, object, NULL, reply->document);
    else
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
}

int32_t objects_request_removal(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_removal, take_removal, NULL });
}

int32_t operations_wait(struct objects *objects)
{
    int32_t code = objects_run_errand(objects, &(struct errand){ compose_wait, take_wait, operation_of });
    return code ? code : objects_run_errand(objects, &(struct errand){ compose_another_removal, take_removal, NULL });
}
