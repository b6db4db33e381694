/* objects.c - a batch of operations on objects of a cloud's API, and how they are answered, see objects.h */
#include "plugins/common/cloud/objects/objects.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/variadic.h"
#include "plugins/common/cloud/slots.h"

/* How long other parts of a cloud may take to learn of a change. */
#define KNOWN_AFTER_MS 60000

/* ---- The cloud ---- */

int cloud_open(struct cloud *cloud, const char *name, const struct cloud_ops *ops, json_object *request,
               int64_t consistent_after_s)
{
    const char *deployment = json_get_string(request, "deployment");
    *cloud = (struct cloud){ .name = name, .ops = ops, .config = json_ref(json_get_object(request, "config")) };
    pthread_mutex_init(&cloud->lock, NULL);
    cloud->deployment = deployment ? strdup(deployment) : NULL;
    cloud->doubts = doubts_new(json_get_int(request, "consistent_after_s", consistent_after_s) * 1000);
    cloud->unsettled = json_object_new_object();
    cloud->refused = json_object_new_object();
    cloud->withdrawn = json_object_new_object();
    cloud->called = json_object_new_object();
    cloud->spellings = ops ? ops->spellings : NULL;
    if (names_respell_members(cloud->spellings, cloud->config))
        return MEMORIES_NO_MEMORY;
    bool complete = cloud->doubts && cloud->unsettled && cloud->refused && cloud->withdrawn && cloud->called;
    return complete && (!deployment || cloud->deployment) ? 0 : MEMORIES_NO_MEMORY;
}

void cloud_close(struct cloud *cloud)
{
    json_object_put(cloud->config);
    json_object_put(cloud->unsettled);
    json_object_put(cloud->refused);
    json_object_put(cloud->withdrawn);
    json_object_put(cloud->called);
    doubts_free(cloud->doubts);
    free(cloud->deployment);
    pthread_mutex_destroy(&cloud->lock);
}

/* ---- Batches ---- */

static void find_home(struct objects *objects, const struct object *object)
{
    json_object *home = json_get_object(object->inputs, "home");
    home = home ? home : json_get_object(object->outputs, "home");
    if (!objects->home && home) {
        objects->home = home;
        objects->region = json_get_string(home, "region");
    }
}

int32_t objects_parse(struct objects *objects, struct cloud *cloud, struct memories_call *call,
                      const struct memories_operation *const *operations, size_t count,
                      const struct kind *(*kind_of)(const char *type))
{
    *objects = (struct objects){ .cloud = cloud, .call = call };
    objects->items = plugin_allocate(call, (count + 1) * sizeof *objects->items);
    if (!objects->items)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        struct object *object = &objects->items[objects->count++];
        *object = (struct object){ .operation = operations[i], .index = i, .kind = kind_of(operations[i]->type) };
        object->inputs = operations[i]->inputs ? json_tokener_parse(operations[i]->inputs) : NULL;
        object->outputs = operations[i]->outputs ? json_tokener_parse(operations[i]->outputs) : NULL;
        if (!object->kind)
            return plugin_fail(call, MEMORIES_UNSUPPORTED, operations[i]->key, NULL,
                               "the provider for %s has no resources of the type %s", cloud->name, operations[i]->type);
        find_home(objects, object);
    }
    return MEMORIES_OK;
}

void objects_clear(struct objects *objects)
{
    json_object_put(objects->guess);
    array_each_while(objects->items, objects->count, object, objects->items) {
        json_object_put(object->inputs);
        json_object_put(object->outputs);
        json_object_put(object->seen);
    }
}

int objects_guess_home(struct objects *objects, json_object *home)
{
    objects->home = objects->guess = home;
    objects->region = json_get_string(home, "region");
    return home ? 0 : MEMORIES_NO_MEMORY;
}

void operations_note_unsent(struct cloud *cloud, const struct memories_operation *const *operations, size_t count)
{
    for (size_t i = 0; i < count; i++)
        doubts_begin(cloud->doubts, operations[i]->token, operations[i]->attempt);
}

const char *node_of_key(const char *key)
{
    return text_after(key, NODE_PREFIX);
}

const char *object_text(const struct object *object, const char *member)
{
    const char *text = json_get_string(object->inputs, member);
    return text ? text : json_get_string(object->outputs, member);
}

json_object *object_copy_outputs(const struct object *object)
{
    return object->outputs ? json_copy(object->outputs) : json_object_new_object();
}

/* ---- Answers ---- */

/* Adds the time from which the cloud may hide the object for a while. A recovered object gets none: the cloud has shown
 * it. It is looked for without a token, or is on record without such a time. */
static int add_creation_time(const struct objects *objects, const struct object *object, json_object *outputs)
{
    json_object *recorded = json_get(object->outputs, "created_ms");
    if (recorded)
        return json_set(outputs, "created_ms", json_ref(recorded));
    const struct memories_operation *operation = object->operation;
    bool is_recovered = text_equals(operation->token, "") || (operation->outputs && object->outputs);
    return is_recovered ? 0 : json_set_int(outputs, "created_ms", plugin_host->now_ms(objects->call));
}

void object_answer(const struct objects *objects, struct object *object, uint32_t state, json_object *outputs,
                   uint32_t poll_after_ms)
{
    object->answered = true;
    if (!outputs && object->is_found)
        outputs = json_ref(object->outputs);
    bool is_new = outputs && !json_get(outputs, "home");
    if (plugin_lacks_memory() || (is_new && (json_set(outputs, "home", json_ref(objects->home)) ||
                                             add_creation_time(objects, object, outputs)))) {
        json_object_put(outputs);
        object_fail_for_memory(objects, object);
        return;
    }
    plugin_operation_result(objects->call, object->index, state, outputs, poll_after_ms);
}

void object_answer_new(const struct objects *objects, struct object *object, uint32_t state, json_object *outputs,
                       uint32_t poll_after_ms)
{
    if (outputs)
        object_answer(objects, object, state, outputs, poll_after_ms);
    else
        object_fail_for_memory(objects, object);
}

void object_conclude(const struct objects *objects, struct object *object, const struct memories_error_detail *error,
                     uint32_t state)
{
    if (error->code)
        object_fail(objects, object, error);
    else
        object_answer(objects, object, state, NULL, 0);
}

void object_answer_forgotten(const struct objects *objects, struct object *object, uint32_t state)
{
    AUTO_JSON json_object *outputs = json_copy(object->outputs);
    object_answer_new(objects, object, state, json_set_bool(outputs, "holds_secrets", false) ? NULL : STEAL(outputs),
                      0);
}

void object_fail(const struct objects *objects, struct object *object, const struct memories_error_detail *error)
{
    struct memories_error_detail detail = *error;
    if (plugin_lacks_memory()) /* what the error says may lack something */
        detail = (struct memories_error_detail){
            .size = sizeof detail, .code = MEMORIES_NO_MEMORY, .effect = error->effect, .message = "out of memory"
        };
    object->answered = true;
    detail.where = object->operation->key;
    if (object->may_be_made)
        detail.effect = MEMORIES_EFFECT_UNKNOWN;
    plugin_host->operation_failed(objects->call, object->index, &detail);
}

void object_fail_with(const struct objects *objects, struct object *object, int32_t code, const char *hint,
                      const char *format, ...)
{
    char message[512];
    VARIADIC_WRITE(message, sizeof message, format);
    object_fail(objects, object,
                &(struct memories_error_detail){
                    .size = sizeof(struct memories_error_detail), .code = code, .message = message, .hint = hint });
}

void object_fail_for_memory(const struct objects *objects, struct object *object)
{
    object_fail_with(objects, object, MEMORIES_NO_MEMORY, NULL, "out of memory");
}

void object_fail_unsettled(const struct objects *objects, struct object *object,
                           const struct memories_error_detail *error)
{
    struct cloud *cloud = objects->cloud;
    struct memories_error_detail detail = *error;
    const char *token = object->operation->token;
    int64_t now = plugin_host->monotonic_ms(objects->call);
    pthread_mutex_lock(&cloud->lock);
    int64_t since = json_get_int(cloud->unsettled, token, now);
    if (!json_get(cloud->unsettled, token))
        json_set_int(cloud->unsettled, token, now); /* when memory runs out the minute begins again */
    pthread_mutex_unlock(&cloud->lock);
    if (now - since < KNOWN_AFTER_MS) {
        detail.code = MEMORIES_TRANSIENT;
        detail.retry_after_ms = DOUBTS_LOOK_MS;
    }
    object_fail(objects, object, &detail);
}

void object_fail_in_use(const struct objects *objects, struct object *object, const struct memories_error_detail *error,
                        uint32_t retry_after_ms)
{
    struct memories_error_detail detail = *error;
    detail.code = MEMORIES_TRANSIENT;
    detail.retry_after_ms = retry_after_ms;
    detail.hint = "remove anything outside the deployment that still uses this resource, then run the command again";
    object_fail(objects, object, &detail);
}

/* Fails with an error after which the core tries again soon. message NULL: there was no memory for it. */
static void fail_for_now(const struct objects *objects, struct object *object, uint32_t retry_after_ms,
                         const char *message)
{
    object_fail(objects, object,
                &(struct memories_error_detail){
                    .size = sizeof(struct memories_error_detail),
                    .code = MEMORIES_TRANSIENT,
                    .retry_after_ms = retry_after_ms,
                    .message = message ? message : "the resource is not visible in the cloud's API yet" });
}

/* Whether the object may exist although the cloud does not show it yet. */
static bool may_be_hidden(const struct objects *objects, const struct object *object)
{
    return doubts_may_be_hidden(objects->cloud->doubts, object->operation->token,
                                json_get_int(object->outputs, "created_ms", 0), plugin_host->now_ms(objects->call));
}

/* Fails an operation whose object the cloud has given up, with the reason that it tells. */
static void fail_with_reason(const struct objects *objects, struct object *object, const struct observed *observed,
                             const struct memories_error_detail *failure)
{
    struct memories_error_detail error = *failure;
    error.effect = MEMORIES_EFFECT_REFUSED;
    if (!error.message) {
        error.message = plugin_format(objects->call, "%s was not created", object->operation->key);
        /* Some clouds begin the reason with its code. */
        const char *reason = observed->reason ? observed->reason : "";
        bool names_code = !strncmp(reason, observed->reason_code, strlen(observed->reason_code));
        error.cause = plugin_format(objects->call, "%s%s%s", names_code ? "" : observed->reason_code,
                                    *reason && !names_code ? ": " : "", reason);
    }
    if (error.message)
        object_fail(objects, object, &error);
    else
        object_fail_for_memory(objects, object);
}

void object_answer_observed(const struct objects *objects, struct object *object, struct observed *observed,
                            const struct memories_error_detail *failure)
{
    /* An operation of this run fails with the reason. A refresh has no generation: it is told that the object does not
     * exist, so that it can be created again. */
    bool under_way = object->inputs && object->outputs && object->operation->generation;
    bool absent = observed->state == MEMORIES_STATE_ABSENT;
    if ((!absent && observed->state != MEMORIES_STATE_UNKNOWN) || observed->reason_code)
        object_note_seen(objects, object);
    if (observed->unfinished && !object->outputs)
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
    else if (absent && observed->reason_code && under_way)
        fail_with_reason(objects, object, observed, failure);
    else if (absent && !observed->reason_code && object->outputs && may_be_hidden(objects, object))
        object_answer(objects, object, MEMORIES_STATE_PENDING, NULL, DOUBTS_LOOK_MS);
    else
        object_answer(objects, object, observed->state, STEAL(observed->outputs),
                      observed->poll_ms ? observed->poll_ms : DOUBTS_LOOK_MS);
    json_object_put(STEAL(observed->outputs));
}

/* ---- Doubt ---- */

bool object_is_in_doubt(const struct objects *objects, const struct object *object)
{
    return doubts_is_open(objects->cloud->doubts, object->operation->token, object->operation->attempt);
}

void object_note_effect(const struct objects *objects, struct object *object, bool may_be_made)
{
    object->may_be_made = may_be_made;
    doubts_note_request(objects->cloud->doubts, object->operation->token, may_be_made,
                        plugin_host->monotonic_ms(objects->call));
}

void object_note_seen(const struct objects *objects, const struct object *object)
{
    doubts_note_seen(objects->cloud->doubts, object->operation->token);
}

bool object_may_be_hidden(const struct objects *objects, struct object *object)
{
    if (!may_be_hidden(objects, object))
        return false;
    fail_for_now(objects, object, DOUBTS_LOOK_MS,
                 plugin_format(objects->call,
                               "%s does not find the resource, possibly because it was only just created",
                               objects->cloud->name));
    return true;
}

bool object_waits_for_doubt(const struct objects *objects, struct object *object)
{
    uint32_t wait_ms =
        doubts_wait_ms(objects->cloud->doubts, object->operation->token, plugin_host->monotonic_ms(objects->call));
    if (wait_ms)
        fail_for_now(objects, object, wait_ms,
                     plugin_format(objects->call,
                                   "an earlier request may have created the resource, and %s may not list it yet",
                                   objects->cloud->name));
    return wait_ms;
}

void object_waits_or_is_replaced(const struct objects *objects, struct object *object)
{
    if (object_waits_for_doubt(objects, object))
        return;
    /* With the same token the two objects could not be told apart. */
    struct memories_error_detail error = { .size = sizeof error,
                                           .code = MEMORIES_TRANSIENT,
                                           .effect = MEMORIES_EFFECT_HIDDEN };
    error.message = plugin_format(objects->call,
                                  "%s does not list the resource that an earlier request may have created, so a "
                                  "new resource is created",
                                  objects->cloud->name);
    object_fail(objects, object, &error);
}

/* Only the first boot waits for the data disk without a limit, and nothing but a boot mounts it. */
void lasting_disk_warn_of_attachment(const struct objects *objects, const struct object *object)
{
    const char *key = object->operation->key;
    plugin_log(objects->call, MEMORIES_LOG_WARNING,
               "%s: attaching the node's data disk, which is detached. If the node is running and had the disk "
               "before, mount the disk with: memories restart %s --node %s",
               key, objects->cloud->deployment, strchr(key, '/') + 1);
}
