/* objects.c - how objects of AWS are made, looked at, changed and removed, see objects.h */
#include "plugins/providers/aws/objects/objects.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "sdk/kit/plugin.h"

/* The pause before the deletion of an object that was still in use is tried again. */
#define IN_USE_POLL_MS 3000
/* Paced calls stay a little below their limit. */
#define PACED_SECOND_MS 1100

/* ---- Batches ---- */

const char *aws_region_of(json_object *document)
{
    return json_get_string(json_get_object(document, "home"), "region");
}

/* Finds the region for objects that are known by key and token only. */
static int32_t guess_region(struct objects *objects)
{
    const char *asked = json_get_string(objects->cloud->config, "region");
    const struct settings *settings = asked ? NULL : aws_client_settings(&aws_of(objects)->client, objects->call);
    objects->region = asked ? asked : settings ? settings_region(settings) : NULL;
    if (objects->region)
        return MEMORIES_OK;
    return plugin_fail(objects->call, MEMORIES_INVALID, objects->items[0].operation->key, "set AWS_REGION",
                       "the region of %s is unknown", objects->items[0].operation->key);
}

int32_t objects_open(struct objects *objects)
{
    if (!objects->region)
        return guess_region(objects);
    aws_note_region(aws_of(objects), objects->region);
    return MEMORIES_OK;
}

/* ---- Marks ---- */

int object_add_tags(const struct objects *objects, const struct object *object, json_object *tags)
{
    const struct {
        const char *key, *value;
    } marks[] = { { "Name", json_get_string(object->inputs, "name") },
                  { TAG_DEPLOYMENT, objects->cloud->deployment },
                  { TAG_KEY, object->operation->key },
                  { TAG_TOKEN, object->operation->token } };
    int failed = 0;
    for (size_t i = 0; i < ARRAY_COUNT(marks); i++)
        if (marks[i].value)
            failed |= json_add_object(tags, JSON_TEXT("Key", marks[i].key), JSON_TEXT("Value", marks[i].value));
    return failed;
}

bool object_is_marked(const struct object *object, json_object *tags)
{
    const char *key = tag_of(tags, TAG_KEY), *token = tag_of(tags, TAG_TOKEN), *wanted = object->operation->token;
    return text_equals(key, object->operation->key) && (!wanted || !*wanted || text_equals(token, wanted));
}

/* ---- Asking ---- */

int32_t objects_send(struct objects *objects, const struct aws_request *requests, size_t count,
                     struct aws_reply *replies)
{
    return aws_send(&aws_of(objects)->client, objects->call, objects->region, requests, count, replies);
}

int32_t objects_request(struct objects *objects, const struct aws_service *service, const char *action,
                        json_object *parameters, struct aws_reply *reply)
{
    aws_reply_clear(reply);
    return parameters ? objects_send(objects, &(struct aws_request){ service, action, parameters }, 1, reply)
                      : plugin_no_memory(objects->call);
}

/* Throttled calls line up, so that they come back no faster than AWS takes them. */
static void pace(struct objects *objects, const struct kind *kind, struct memories_error_detail *error)
{
    struct aws *aws = aws_of(objects);
    if (error->code != MEMORIES_THROTTLED || !kind->calls_per_s)
        return;
    int64_t now_ms = plugin_host->monotonic_ms(objects->call);
    LOCK_SCOPE(&aws->cloud.lock);
    aws->last_turn_ms = (aws->last_turn_ms > now_ms ? aws->last_turn_ms : now_ms) + PACED_SECOND_MS / kind->calls_per_s;
    error->retry_after_ms = (uint32_t)(aws->last_turn_ms - now_ms);
}

int32_t objects_ask(struct objects *objects, const struct errand *errand)
{
    struct memories_call *call = objects->call;
    struct aws_request *requests = plugin_host->allocate(call, (objects->count + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_host->allocate(call, (objects->count + 1) * sizeof *replies);
    struct object **asked = plugin_host->allocate(call, (objects->count + 1) * sizeof(struct object *));
    size_t count = 0;
    int32_t code = requests && replies && asked ? MEMORIES_OK : plugin_no_memory(call);
    array_each_while(objects->items, objects->count, object, !code) {
        if (object->answered || !errand->compose(objects, object, &requests[count]))
            continue;
        asked[count] = object;
        if (!requests[count++].parameters)
            code = plugin_no_memory(call);
    }
    if (!code && count)
        code = objects_send(objects, requests, count, replies);
    for (size_t i = 0; i < count; i++) {
        if (!code)
            code = denial_examine(objects, &requests[i], &replies[i]);
        pace(objects, asked[i]->kind, &replies[i].error);
        if (errand->creates)
            object_note_effect(objects, asked[i], code == MEMORIES_CANCELLED || aws_reply_may_have_effect(&replies[i]));
        if (!code)
            errand->take(objects, asked[i], &replies[i]);
        json_object_put(requests[i].parameters);
    }
    aws_replies_clear(replies, count);
    return code;
}

/* ---- Making ---- */

static json_object *creation_of(const struct objects *objects, const struct object *object)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    const struct kind *kind = object->kind;
    int failed = !parameters;
    for (size_t i = 0; i < ARRAY_COUNT(kind->created_with) && kind->created_with[i].name; i++)
        failed |= kind_copy(parameters, kind->created_with[i].name, object, kind->created_with[i].member);
    if (kind->fill)
        failed |= kind->fill(objects, object, parameters);
    if (kind->takes_tags)
        failed |= object_add_tags(objects, object, json_set_new_array(parameters, "Tags"));
    if (kind->tag_type) {
        json_object *specification = json_add_new_object(json_set_new_array(parameters, "TagSpecification"));
        failed |= json_set_string(specification, "ResourceType", kind->tag_type);
        failed |= object_add_tags(objects, object, json_set_new_array(specification, "Tag"));
    }
    if (kind->has_token)
        failed |= json_set_string(parameters, "ClientToken", object->operation->token);
    return failed ? NULL : STEAL(parameters);
}

/* A second request without a token may create a second object, so the first one is looked for. It is looked for also
 * where AWS refuses a second one, because its outputs are needed. */
static bool may_double(const struct objects *objects, const struct object *object)
{
    const struct kind *kind = object->kind;
    return (kind->tag_type || kind->is_sole) && !kind->has_token && object_is_in_doubt(objects, object);
}

static void adopt(struct objects *objects, struct object *object, struct observed *observed)
{
    if (observed->state != MEMORIES_STATE_ABSENT) {
        object_answer_look(objects, object, observed);
        return;
    }
    json_object_put(observed->outputs);
    if (!object->kind->is_sole)
        object_waits_or_is_replaced(objects, object);
}

static void take_creation(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    const struct kind *kind = object->kind;
    if (kind->note_creation)
        kind->note_creation(objects, object, reply);

    bool is_duplicate = kind->duplicate_code ? text_equals(reply->code, kind->duplicate_code)
                                             : failure_is(reply->code, FAILURE_DUPLICATE);
    bool exists = is_duplicate && !kind->tag_type && !kind->has_token && !kind->is_sole;
    if (reply->error.code && !exists) {
        /* The one that is in doubt, which does not show itself yet. */
        bool is_first = kind->is_sole && is_duplicate && object_is_in_doubt(objects, object);
        if (is_first || failure_is(reply->code, FAILURE_NOT_FOUND))
            object_fail_unsettled(objects, object, &reply->error);
        else
            object_fail(objects, object, &reply->error);
        return;
    }
    if (public_access_is_blocked(json_get_object(reply->document, "vpc")))
        plugin_log(objects->call, MEMORIES_LOG_WARNING, "%s: " PUBLIC_ACCESS_BLOCKED, object->operation->key);
    json_object *made = kind->reply_member ? json_get(reply->document, kind->reply_member) : reply->document;
    object_answer_new(objects, object, kind->takes_time ? MEMORIES_STATE_PENDING : MEMORIES_STATE_READY,
                      kind_outputs(object, json_count(made) ? json_at(made, 0) : made), 1);
}

static bool compose_creation(struct objects *objects, struct object *object, struct aws_request *request)
{
    *request = (struct aws_request){ object->kind->service, object->kind->create, creation_of(objects, object) };
    return true;
}

/* Objects that an earlier attempt may have created are adopted when they are listed. They are not created again while
 * AWS may still hide them. */
int32_t objects_create(struct objects *objects)
{
    static const struct errand creation = { compose_creation, take_creation, true };
    if (objects->items[0].kind->create_all)
        return objects->items[0].kind->create_all(objects);
    return FIRST_FAILURE(objects_look_for(objects, may_double, adopt), objects_ask(objects, &creation));
}

/* ---- Removing ---- */

static void take_removal(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    bool is_unseen = failure_is(reply->code, FAILURE_NOT_FOUND);
    if (is_unseen && object_may_be_hidden(objects, object))
        return;
    if (!reply->error.code || is_unseen) {
        object_note_seen(objects, object);
        bool takes_time = !reply->error.code && object->kind->takes_time;
        object_answer(objects, object, takes_time ? MEMORIES_STATE_PENDING : MEMORIES_STATE_ABSENT, NULL, 1);
        return;
    }
    struct memories_error_detail error = reply->error;
    if (object->kind->is_denied_in_use && failure_is(reply->code, FAILURE_CREDENTIALS | FAILURE_IN_USE)) {
        object_fail_unsettled(objects, object, &error);
        return;
    }
    if (!failure_is(reply->code, FAILURE_IN_USE)) {
        object_fail(objects, object, &error);
        return;
    }
    const char *holders = object_holders(objects, object);
    error.message = holders && *holders ? plugin_format(objects->call, "the resource is still in use by %s", holders)
                                        : "the resource is still in use";
    object_fail_in_use(objects, object, &error, IN_USE_POLL_MS);
}

static bool is_unanswered(const struct objects *objects, const struct object *object)
{
    return !object->outputs;
}

static void find_one(struct objects *objects, struct object *object, struct observed *observed)
{
    object->outputs = observed->outputs;
    object->is_found = observed->outputs;
    if (object->is_found)
        object_note_seen(objects, object);
    /* If there are no inputs, no creating request was ever sent. */
    if (!object->outputs && (!object->inputs || !object_waits_for_doubt(objects, object)))
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
}

static bool compose_removal(struct objects *objects, struct object *object, struct aws_request *request)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    const struct kind *kind = object->kind;
    if (!kind->destroy) {
        object_answer(objects, object, MEMORIES_STATE_ABSENT, NULL, 0);
        return false;
    }
    int failed = kind->fill_destroy ? kind->fill_destroy(object, parameters) : 0;
    for (size_t i = 0; i < ARRAY_COUNT(kind->deleted_by) && kind->deleted_by[i].name; i++)
        failed |=
            json_set_string(parameters, kind->deleted_by[i].name, object_text(object, kind->deleted_by[i].member));
    *request = (struct aws_request){ kind->service, kind->destroy, failed ? NULL : STEAL(parameters) };
    return true;
}

int32_t objects_destroy(struct objects *objects)
{
    static const struct errand removal = { compose_removal, take_removal, false };
    int32_t code = objects_check_account(objects);
    /* Objects without outputs are looked for first, for as long as AWS may not list them yet. */
    if (!code)
        code = objects_look_for(objects, is_unanswered, find_one);
    if (code)
        return code;
    return objects->items[0].kind->destroy_all ? objects->items[0].kind->destroy_all(objects)
                                               : objects_ask(objects, &removal);
}

/* ---- The rest ---- */

static int fill_tags(const struct objects *objects, const struct object *object, json_object *parameters)
{
    return json_add_string(json_set_new_array(parameters, "ResourceId"), object_text(object, "id")) |
           object_add_tags(objects, object, json_set_new_array(parameters, "Tag"));
}

static bool compose_change(struct objects *objects, struct object *object, struct aws_request *request)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    const struct kind *kind = object->kind;
    if (!kind->update && !kind->tag_type) {
        object_answer(objects, object, MEMORIES_STATE_READY, NULL, 0);
        return false;
    }
    int failed = kind->update ? kind->fill_update(objects, object, parameters) : fill_tags(objects, object, parameters);
    *request = (struct aws_request){ kind->service, kind->update ? kind->update : "CreateTags",
                                     failed ? NULL : STEAL(parameters) };
    return true;
}

static void take_change(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    object_conclude(objects, object, &reply->error, MEMORIES_STATE_READY);
}

int32_t objects_update(struct objects *objects)
{
    static const struct errand change = { compose_change, take_change, false };
    const struct kind *kind = objects->items[0].kind;
    return kind->update_all ? kind->update_all(objects) : objects_ask(objects, &change);
}
