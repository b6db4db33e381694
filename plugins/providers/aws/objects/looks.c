/* looks.c - what AWS shows of the objects of a batch, see objects.h */
#include "plugins/providers/aws/objects/objects.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "sdk/kit/plugin.h"

static const char *recorded_id(const struct object *object)
{
    return json_get_string(object->outputs, object->kind->id ? object->kind->id : "id");
}

/* An object on record is looked for by its id, because somebody may have removed its tags. So is what the next
 * step of a change needs. */
static int32_t add_recorded(const struct objects *objects, struct snapshot *snapshot)
{
    int32_t code = MEMORIES_OK;
    for (int list = 0; !code && list < LIST_COUNT; list++) {
        AUTO_JSON json_object *wanted = json_object_new_object();
        int failed = !wanted;
        array_each_while(objects->items, objects->count, object, wanted) {
            if (object->kind->want && object->inputs && object->outputs)
                failed |= object->kind->want(objects, snapshot, object, list, wanted);
            const char *id = recorded_id(object), *zone = json_get_string(object->outputs, "zone");
            if ((int)object->kind->list == list && object->kind->tag_type && id)
                failed |= json_set_string(wanted, id, zone ? zone : "");
        }
        code = failed ? plugin_no_memory(objects->call)
                      : snapshot_add_by_id(snapshot, aws_of(objects), objects->region, list, wanted);
    }
    return code;
}

/* Takes a list once for each name that any object has for it, however many objects have the same. */
static int32_t add_each(const struct objects *objects, struct snapshot *snapshot, const struct kind *kind)
{
    AUTO_JSON json_object *names = json_object_new_array();
    int failed = !names;
    array_each(objects->items, objects->count, object)
        if (object->kind == kind)
            failed |= json_add_missing(names, json_get_array(object->inputs, kind->listed_by_each)) |
                      json_add_missing(names, json_get_array(object->outputs, kind->listed_by_each));
    return failed ? plugin_no_memory(objects->call)
                  : snapshot_add_each(snapshot, aws_of(objects), objects->region, kind->list, names);
}

int32_t objects_snapshot(struct objects *objects, struct snapshot *snapshot)
{
    struct snapshot_scope scope = { .deployment = objects->cloud->deployment };
    int failed = 0;
    array_each(objects->items, objects->count, object) {
        const struct kind *kind = object->kind;
        snapshot->wanted[kind->list] = true;
        if (kind->listed_by && !scope.names[kind->list])
            scope.names[kind->list] = object_text(object, kind->listed_by);
        if (!kind->owner_list || object->outputs || !object->inputs)
            continue;
        snapshot->wanted[kind->owner_list] = true;
        scope.names[kind->owner_list] = kind->owner_listed_by(objects, object);
        failed |= !scope.names[kind->owner_list];
    }
    if (failed)
        return plugin_no_memory(objects->call);
    int32_t code = snapshot_take(snapshot, aws_of(objects), objects->call, objects->region, &scope);
    for (size_t i = 0; !code && i < objects->count; i++) {
        const struct kind *kind = objects->items[i].kind;
        if (kind->listed_by_each && !snapshot->lists[kind->list].items)
            code = add_each(objects, snapshot, kind);
    }
    return code ? code : add_recorded(objects, snapshot);
}

/* Fails the object if a list in which it would be has failed. */
static bool list_failed(const struct objects *objects, const struct snapshot *snapshot, struct object *object)
{
    const struct memories_error_detail *error = &snapshot->lists[object->kind->list].error;
    if (!error->code)
        error = &snapshot->lists[object->kind->owner_list].error;
    /* While a zone is disturbed, instances on record were asked for by their ids (snapshot_ids.c). */
    if (object->kind->list == LIST_INSTANCES && snapshot_is_disturbed(&snapshot->lists[LIST_INSTANCES]) &&
        recorded_id(object))
        return false;
    if (error->code)
        object_fail(objects, object, error);
    return error->code;
}

/* An instance that has ended before it ran, or a gateway that failed, tells why. */
void object_answer_look(const struct objects *objects, struct object *object, struct observed *observed)
{
    int32_t code = observed->reason_code ? failure_of_reason(observed->reason_code) : MEMORIES_OK;
    const struct memories_error_detail failure = { .size = sizeof failure,
                                                   .code = code,
                                                   .hint = code ? failure_hint(code, observed->reason_code) : NULL };
    object_answer_observed(objects, object, observed, &failure);
}

/* The account is looked at once for each instance: credentials of another one would make everything look lost. */
static int32_t check_account(struct objects *objects, const struct snapshot *snapshot)
{
    const struct aws_list *caller = &snapshot->lists[LIST_CALLER];
    const char *wanted = json_get_string(objects->home, "account");
    if (!snapshot->wanted[LIST_CALLER])
        return MEMORIES_OK;
    if (caller->error.code)
        return plugin_host->fail(objects->call, &caller->error);
    const char *account = json_get_string(json_at(caller->items, 0), "Account");
    if (!account || !wanted || strcmp(account, wanted) != 0)
        return plugin_fail(objects->call, MEMORIES_DENIED, "AWS credentials",
                           "use credentials of the deployment's account (AWS_PROFILE); to see which identity is in "
                           "use, run: memories doctor aws",
                           "the deployment is in the account %s, but the credentials belong to %s",
                           wanted ? wanted : "?", account ? account : "none");
    aws_note_account(aws_of(objects), account);
    return MEMORIES_OK;
}

static bool account_is_known(struct aws *aws)
{
    LOCK_SCOPE(&aws->cloud.lock);
    return aws->account;
}

int32_t objects_check_account(struct objects *objects)
{
    if (!objects->home || account_is_known(aws_of(objects)))
        return MEMORIES_OK;
    AUTO_SNAPSHOT struct snapshot snapshot = { .wanted[LIST_CALLER] = true };
    const struct snapshot_scope scope = { .deployment = objects->cloud->deployment };
    return FIRST_FAILURE(snapshot_take(&snapshot, aws_of(objects), objects->call, objects->region, &scope),
                         check_account(objects, &snapshot));
}

static void look_at(struct object_step *step)
{
    struct object *object = step->object;
    if (object->answered || list_failed(step->objects, step->snapshot, object))
        return;
    kind_look(step->snapshot, object, &step->observed);
    bool is_settled = step->observed.state == MEMORIES_STATE_READY || step->observed.state == MEMORIES_STATE_STOPPED;
    if (is_settled && object->kind->next_step && object->inputs)
        object->kind->next_step(step);
}

static int32_t advance_all(struct objects *objects, const struct snapshot *snapshot)
{
    struct object_step *steps = plugin_allocate(objects->call, (objects->count + 1) * sizeof *steps);
    if (!steps)
        return plugin_no_memory(objects->call);
    for (size_t i = 0; i < objects->count; i++) {
        steps[i] =
            (struct object_step){ objects, snapshot, &objects->items[i], .observed.state = MEMORIES_STATE_ABSENT };
        look_at(&steps[i]);
    }
    int32_t code = steps_send(objects, steps, objects->count);
    for (size_t i = 0; i < objects->count; i++) {
        struct object *object = &objects->items[i];
        if (!code && !object->answered && object->kind->advance && object->outputs)
            code = object->kind->advance(objects, object, &steps[i].observed);
        if (!code && !object->answered)
            object_answer_look(objects, object, &steps[i].observed);
        else
            json_object_put(steps[i].observed.outputs);
        json_object_put(steps[i].request.parameters);
    }
    return code;
}

int32_t objects_read(struct objects *objects)
{
    AUTO_SNAPSHOT struct snapshot snapshot = { 0 };
    snapshot.wanted[LIST_CALLER] = !account_is_known(aws_of(objects));
    return FIRST_FAILURE(objects_snapshot(objects, &snapshot), check_account(objects, &snapshot),
                         advance_all(objects, &snapshot));
}

int32_t objects_look_for(struct objects *objects,
                         bool (*is_sought)(const struct objects *objects, const struct object *object),
                         void (*take)(struct objects *objects, struct object *object, struct observed *observed))
{
    bool any = false;
    for (size_t i = 0; i < objects->count; i++)
        any |= is_sought(objects, &objects->items[i]);
    if (!any)
        return MEMORIES_OK;
    AUTO_SNAPSHOT struct snapshot snapshot = { 0 };
    int32_t code = objects_snapshot(objects, &snapshot);
    array_each_while(objects->items, objects->count, object, !code) {
        struct observed observed = { .state = MEMORIES_STATE_ABSENT };
        if (!is_sought(objects, object) || list_failed(objects, &snapshot, object))
            continue;
        kind_look(&snapshot, object, &observed);
        take(objects, object, &observed);
    }
    return code;
}
