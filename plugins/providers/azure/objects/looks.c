/* looks.c - how a batch waits for changes that go on, and looks at what is there, see looks.h */
#include "plugins/providers/azure/objects/looks.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/api/failure.h"
#include "sdk/kit/plugin.h"

#define HTTP_OK 200

/* ---- How a change goes on ---- */

/* One request may have created several objects. */
static const char *poll_of(const struct objects *objects, const struct object *object)
{
    return json_get_string(object->outputs, "poll");
}

static int32_t compose_wait(struct objects *objects, struct object *object, struct rest_request *request)
{
    *request = (struct rest_request){ .method = "GET", .path = poll_of(objects, object) };
    return MEMORIES_OK;
}

/* Azure can tell about a change for about a day. After that the object itself shows the result. */
static void take_wait(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->reason == REASON_NOT_FOUND) {
        object->has_ended = json_get_bool(object->outputs, "removing", false);
    } else if (reply->error.code && reply->status == HTTP_OK) { /* the change has failed, not the question */
        object->error = reply->error;
    } else if (reply->error.code) {
        object_fail(objects, object, &reply->error);
    } else if (reply->poll) {
        object_answer_change(objects, object, object_outputs_with(object, NULL), reply);
    } else {
        object->has_ended = true;
    }
    if (!object->answered)
        object_note_seen(objects, object);
}

/* ---- Looking ---- */

int32_t objects_see(struct objects *objects, const struct kind *kind)
{
    AUTO_VIEW struct view view;
    bool wanted[KINDS_COUNT] = { false };
    wanted[kind_index(kind)] = true;
    int32_t code = view_open(&view, azure_of(objects), objects->call, objects->home, wanted, VIEW_COMPARE);
    array_each(objects->items, objects->count, object)
        object->seen = json_ref(view_find(&view, kind, json_get_string(object->outputs, "id")));
    return code;
}

static json_object *outputs_of(const struct view *view, const struct kind *kind, json_object *seen)
{
    AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = json_set_string(outputs, "id", json_get_string(seen, "id"));
    failed |= kind->tell ? kind->tell(view, seen, outputs) : 0;
    return failed ? NULL : STEAL(outputs);
}

bool object_is_under_way(const struct object *object)
{
    return object->operation->generation;
}

bool object_is_new(const struct object *object)
{
    return !object->outputs || json_get_bool(object->outputs, "creating", false);
}

/* An object whose creation has failed is broken, whatever else it shows. */
static void judge(const struct object *object, json_object *seen, struct observed *observed)
{
    const char *state = json_get_string(json_get_object(seen, "properties"), "provisioningState");
    if (!state || !strcasecmp(state, "Succeeded"))
        observed->state = MEMORIES_STATE_READY;
    else
        observed->state = azure_state_goes_on(state) ? MEMORIES_STATE_PENDING : MEMORIES_STATE_BROKEN;
    observed->poll_ms = POLL_MS;
    if (object->kind->judge && !(object_is_new(object) && observed->state == MEMORIES_STATE_BROKEN))
        object->kind->judge(seen, observed);
}

/* One of several machines of a request may have been created although the request has failed. A step that has failed
 * for the moment is taken again. */
static bool has_failed(const struct object *object, const struct observed *observed)
{
    bool goes_on = object_is_new(object) || object->error.code == MEMORIES_TRANSIENT;
    return object->error.code && object_is_under_way(object) && !(goes_on && observed->state == MEMORIES_STATE_READY);
}

static void take_failed_removal(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->poll && !reply->error.code)
        object_take_removal(objects, object, reply);
    else
        object_fail(objects, object, &object->error);
}

/* An object whose creation has failed may exist in part. It is deleted first, and then the failure is reported. */
static int32_t remove_failed(struct objects *objects, struct object *object)
{
    const struct memories_error_detail *error = &object->error;
    json_object *outputs = object_outputs_with(object, object_id(objects, object));
    if (json_fill(outputs, JSON_OBJECT("failure", JSON_INT("code", error->code), JSON_TEXT("message", error->message),
                                       JSON_TEXT("cause", error->cause), JSON_TEXT("hint", error->hint)))) {
        json_object_put(outputs);
        return plugin_no_memory(objects->call);
    }
    json_replace(&object->outputs, outputs);
    return object_run_request(objects, object, object_removal(objects, object), take_failed_removal);
}

static int32_t answer_failed(struct objects *objects, struct object *object, const struct observed *observed)
{
    if (!json_get_bool(object->outputs, "creating", false)) { /* the object existed before the change, and stays */
        object_fail(objects, object, &object->error);
        return MEMORIES_OK;
    }
    if (object->error.code == MEMORIES_CAPACITY && object->kind->take_no_room)
        object->kind->take_no_room(objects, object, &object->error);
    if (observed->state == MEMORIES_STATE_ABSENT)
        object_fail(objects, object, &object->error);
    return object->answered ? MEMORIES_OK : remove_failed(objects, object);
}

/* Reports the end of a deletion, and the failure that was the reason for it, if there was one. */
static bool answer_removed(const struct objects *objects, struct object *object)
{
    json_object *failure = json_get_object(object->outputs, "failure");
    if (!object->has_ended || !json_get_bool(object->outputs, "removing", false))
        return false;
    if (failure && object_is_under_way(object))
        object_fail(objects, object,
                    &(struct memories_error_detail){ .size = sizeof(struct memories_error_detail),
                                                     .code = (int32_t)json_get_int(failure, "code", MEMORIES_FAILED),
                                                     .message = json_get_string(failure, "message"),
                                                     .cause = json_get_string(failure, "cause"),
                                                     .hint = json_get_string(failure, "hint") });
    else
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    return true;
}

/* A caller that only reads must not end a creation whose last steps are missing: nobody would take them afterwards. */
static int keep_creating(const struct object *object, const struct view *view, json_object *seen,
                         struct observed *observed)
{
    bool is_broken = observed->state == MEMORIES_STATE_BROKEN; /* and stays so in later reads */
    bool is_incomplete = object->kind->is_incomplete && object->kind->is_incomplete(view, seen);
    if (!object_is_new(object) || !(is_broken || is_incomplete))
        return 0;
    if (!is_broken)
        observed->state = MEMORIES_STATE_PENDING;
    return json_set_bool(observed->outputs, "creating", true);
}

static int32_t answer_look(struct objects *objects, struct object *object, const struct view *view)
{
    struct observed observed = { .state = MEMORIES_STATE_ABSENT };
    const struct memories_error_detail failure = { .size = sizeof failure, .code = MEMORIES_FAILED };
    json_object *seen = view_find(view, object->kind, object_id(objects, object));
    int32_t code = MEMORIES_OK;
    if (view_error(view, object->kind)) {
        object_fail(objects, object, view_error(view, object->kind));
        return MEMORIES_OK;
    }
    if (seen)
        judge(object, seen, &observed);
    if (has_failed(object, &observed))
        return answer_failed(objects, object, &observed);
    if (seen && object->kind->advance && object->inputs && object->outputs)
        code = object->kind->advance(objects, object, view, seen);
    if (code || object->answered)
        return code;
    if (seen && !(observed.outputs = outputs_of(view, object->kind, seen)))
        return plugin_no_memory(objects->call);
    if (seen && keep_creating(object, view, seen, &observed)) {
        json_object_put(observed.outputs);
        return plugin_no_memory(objects->call);
    }
    object_answer_observed(objects, object, &observed, &failure);
    return MEMORIES_OK;
}

static void answer_ended(struct objects *objects)
{
    array_each(objects->items, objects->count, object) {
        if (object->answered || answer_removed(objects, object) || !object->has_ended || object_needs_look(object))
            continue;
        json_object *outputs = object_outputs_with(object, NULL);
        if (outputs)
            json_object_object_del(outputs, "creating");
        object_answer_new(objects, object, MEMORIES_STATE_READY, outputs, 0);
    }
}

/* A kind that looks by itself repeats a change that has failed for the moment. */
static int32_t look_together(struct objects *objects, const struct view *view, const struct kind *kind)
{
    array_each(objects->items, objects->count, object)
        if (object->kind == kind && !object->answered && object->error.code && object_is_under_way(object) &&
            object->error.code != MEMORIES_TRANSIENT)
            object_fail(objects, object, &object->error);
    return kind->look_all(objects, view);
}

static int32_t look_at_rest(struct objects *objects)
{
    AUTO_VIEW struct view view = { 0 };
    bool wanted[KINDS_COUNT] = { false }, any = false;
    for (size_t i = 0; i < objects->count; i++) {
        wanted[kind_index(objects->items[i].kind)] |= !objects->items[i].answered;
        any |= !objects->items[i].answered;
    }
    if (!any)
        return MEMORIES_OK;
    int32_t code = view_open_partly(&view, objects, wanted);
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered)
            code = object->kind->look_all ? look_together(objects, &view, object->kind)
                                          : answer_look(objects, object, &view);
    return code;
}

static int32_t read_all(struct objects *objects, bool is_first_step)
{
    int32_t code = objects_run_errand(objects, &(struct errand){ compose_wait, take_wait, poll_of });
    array_each_while(objects->items, objects->count, object, is_first_step)
        object->error.code = MEMORIES_OK;
    if (!code)
        answer_ended(objects);
    return code ? code : look_at_rest(objects);
}

int32_t objects_read(struct objects *objects)
{
    return read_all(objects, false);
}

int32_t objects_begin_update(struct objects *objects)
{
    return read_all(objects, true);
}
