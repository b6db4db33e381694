/* objects.c - cases for the slots that create, read, change and delete a provider's objects */
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"

/* ---- read unknown ------------------------------------------------------------------------------------------------ */

void case_read_unknown(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    struct batch_request request = { .slot = "read", .record = true };
    if (rehearsal_begin(&rehearsal, check, "unknown") && rehearsal_all(&rehearsal, &request, false))
        rehearsal_expect(&rehearsal, "read", MEMORIES_STATE_ABSENT, false);
}

/* ---- create ------------------------------------------------------------------------------------------------------ */

/* The node must have the private address that prepare has chosen: it is in certificates and in the configurations of
 * other nodes. */
static void check_private_address(struct check *check, struct rehearsal *rehearsal, const struct object *object)
{
    json_object *choice =
        json_get_object(json_get_object(rehearsal->choices, "nodes"), object->node ? object->node : "");
    const char *chosen = json_get_string(choice, "address");
    const char *has = json_get_string(object->outputs, "private_address");
    if (!has)
        check_advise(check, "create", "return the output `private_address`, which other nodes use to reach this node",
                     "%s has no output private_address", object->key);
    else if (chosen && strcmp(chosen, has))
        check_fail(check, "create", "return each result under the index of its own operation in the batch",
                   "%s has the private address %s, but the slot `prepare` chose %s", object->key, has, chosen);
}

static void check_node_outputs(struct check *check, struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    array_each(rehearsal->objects, rehearsal->count, object) {
        const char *id = json_get_string(object->outputs, "instance_id");
        if (!object->is_node)
            continue;
        check_private_address(check, rehearsal, object);
        if (!json_get_string(object->outputs, "address"))
            check_fail(check, "create", "return the output `address`, at the latest when the node is ready",
                       "%s is ready but has no output `address`, so it can't be reached", object->key);
        if (!id)
            check_advise(check, "create", "return the output `instance_id`, which `memories show` prints",
                         "%s has no output instance_id", object->key);
        else if (json_get(seen, id))
            check_fail(check, "create", "return each result under the index of its own operation in the batch",
                       "%s and %s have the same instance_id %s", json_get_string(seen, id), object->key, id);
        else
            json_set_string(seen, id, object->key);
        check_no_key(check, "create", "outputs", object->outputs);
    }
}

void case_create(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (rehearsal_begin(&rehearsal, check, "create") && rehearsal_create(&rehearsal) &&
        rehearsal_expect(&rehearsal, "create", MEMORIES_STATE_READY, false))
        check_node_outputs(check, &rehearsal);
}

/* ---- create again, found again ----------------------------------------------------------------------------------- */

/* The present outputs of all objects, to be compared later. */
static json_object *remember(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *all = json_object_new_object();
    array_each(rehearsal->objects, rehearsal->count, object)
        if (json_set(all, object->key, json_copy(object->outputs)))
            return NULL;
    return STEAL(all);
}

/* The outputs without the time when they were noted. */
static json_object *essence(json_object *outputs)
{
    AUTO_JSON json_object *copy = json_copy(outputs);
    if (copy)
        json_object_object_del(copy, "created_ms");
    return STEAL(copy);
}

static void compare_remembered(struct rehearsal *rehearsal, json_object *before, const char *slot, const char *rule)
{
    array_each(rehearsal->objects, rehearsal->count, object) {
        AUTO_JSON json_object *had_outputs = essence(json_get(before, object->key));
        AUTO_JSON json_object *has_outputs = essence(object->outputs);
        AUTO_FREE char *had = json_text(had_outputs);
        AUTO_FREE char *has = json_text(has_outputs);
        if (!json_equal(had_outputs, has_outputs))
            check_fail(rehearsal->check, slot, rule, "the outputs of %s changed from %s to %s", object->key,
                       had ? had : "none", has ? has : "none");
    }
}

static void forget_outputs(struct rehearsal *rehearsal)
{
    array_each(rehearsal->objects, rehearsal->count, object)
        json_object_put(STEAL(object->outputs));
}

static void count_objects(struct rehearsal *rehearsal, const char *when)
{
    size_t count = 0;
    if (!rehearsal->check->plugin->ops.provider.discover)
        return;
    AUTO_JSON json_object *found = rehearsal_discover(rehearsal, rehearsal->deployment, &count);
    if (found && count != rehearsal->count)
        check_fail(rehearsal->check, count > rehearsal->count ? "create" : "discover",
                   count > rehearsal->count
                       ? "two `create` operations with the same token must never create two objects"
                       : "tag each object with its deployment and key in the call that creates it",
                   "%zu objects are found %s, expected %zu objects", count, when, rehearsal->count);
}

static void create_once_more(struct rehearsal *rehearsal, json_object *before, const char *when)
{
    if (!rehearsal_create(rehearsal))
        return;
    compare_remembered(rehearsal, before, "create",
                       "before creating anything, look for an existing object with the operation's token");
    count_objects(rehearsal, when);
}

enum { SHARED_DIGITS = 16 };

/* The beginning of a token tells apart the generations of one key, but not all objects of an account. */
static void make_tokens_alike(struct rehearsal *rehearsal)
{
    for (size_t i = 1; i < rehearsal->count; i++)
        memcpy(rehearsal->objects[i].token, rehearsal->objects[0].token, SHARED_DIGITS);
}

static bool tokens_stay_apart(struct rehearsal *rehearsal)
{
    const struct object *one = model_node(rehearsal, 0), *other = model_node(rehearsal, 1);
    if (!other || !one->outputs || !json_equal(one->outputs, other->outputs))
        return true;
    return check_fail(rehearsal->check, "create",
                      "compare whole tokens; if a token must be shortened, hash it instead of truncating it",
                      "%s and %s are the same object; their tokens share the first %d digits", one->key, other->key,
                      SHARED_DIGITS);
}

void case_create_again(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin(&rehearsal, check, "again");
    rehearsal.every_twice = true;
    if (good)
        make_tokens_alike(&rehearsal);
    good = good && rehearsal_create(&rehearsal) && tokens_stay_apart(&rehearsal);
    AUTO_JSON json_object *before = good ? remember(&rehearsal) : NULL;
    if (before) {
        count_objects(&rehearsal, "after `create` was called twice with the same tokens");
        create_once_more(&rehearsal, before, "after `create` was called again with the same tokens");
        if (rehearsal_reopen(&rehearsal))
            create_once_more(&rehearsal, before,
                             "after another plugin instance repeated `create` with the same tokens");
    }
}

void case_found_again(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    struct batch_request request = { .slot = "read", .record = true };
    bool good = rehearsal_begin(&rehearsal, check, "found") && rehearsal_create(&rehearsal);
    AUTO_JSON json_object *before = good ? remember(&rehearsal) : NULL;
    if (before && rehearsal_reopen(&rehearsal)) {
        forget_outputs(&rehearsal);
        if (rehearsal_all(&rehearsal, &request, false) && rehearsal_wait(&rehearsal) &&
            rehearsal_expect(&rehearsal, "read", MEMORIES_STATE_READY, false))
            compare_remembered(&rehearsal, before, "read",
                               "if the operation has no outputs, look up the object by deployment, key and token, "
                               "and return its outputs");
    }
}

/* ---- update, power ----------------------------------------------------------------------------------------------- */

void case_update(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin(&rehearsal, check, "update") && rehearsal_create(&rehearsal);
    AUTO_JSON json_object *before = good ? remember(&rehearsal) : NULL;
    if (before && rehearsal_apply(&rehearsal, "update", true) &&
        rehearsal_expect(&rehearsal, "update", MEMORIES_STATE_READY, false)) {
        compare_remembered(&rehearsal, before, "update",
                           "if an input can't be changed in place, list it in the resource type's `replace_on`");
        count_objects(&rehearsal, "after an update");
    }
}

static bool power_all(struct rehearsal *rehearsal, bool on)
{
    return rehearsal_apply(rehearsal, "power", on) &&
           rehearsal_expect(rehearsal, "power", on ? MEMORIES_STATE_READY : MEMORIES_STATE_STOPPED, true);
}

static bool read_back(struct rehearsal *rehearsal, uint32_t state)
{
    return rehearsal_apply(rehearsal, "read", false) && rehearsal_expect(rehearsal, "read", state, true);
}

static bool any_power(const struct rehearsal *rehearsal)
{
    array_each(rehearsal->objects, rehearsal->count, object)
        if (object->power)
            return true;
    return false;
}

static void switch_and_look(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *before = remember(rehearsal);
    if (!power_all(rehearsal, false) || !power_all(rehearsal, false) || !read_back(rehearsal, MEMORIES_STATE_STOPPED) ||
        !power_all(rehearsal, true) || !power_all(rehearsal, true))
        return;
    array_each(rehearsal->objects, rehearsal->count, object) {
        const char *had = json_get_string(json_get(before, object->key), "instance_id");
        const char *has = json_get_string_or(object->outputs, "instance_id", "");
        if (had && strcmp(had, has))
            check_fail(rehearsal->check, "power", "keep the machine's data and identity across a stop and start",
                       "%s had the `instance_id` %s, but has %s after a stop and start", object->key, had, has);
    }
}

/* create must accept that the node is to be off. */
static void create_switched_off(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good = rehearsal_begin(&rehearsal, check, "off");
    rehearsal.power_on = false;
    if (good && rehearsal_create(&rehearsal))
        rehearsal_expect(&rehearsal, "create", MEMORIES_STATE_STOPPED, true);
}

void case_power(struct check *check)
{
    struct rehearsal rehearsal;
    bool good = rehearsal_begin(&rehearsal, check, "power"), has_power = good && any_power(&rehearsal);
    if (good && !has_power)
        check_fail(check, "power", "set \"power\": true for the resource types that can be stopped and started",
                   "the plugin has the slot `power`, but no resource type in its description declares `power`");
    if (has_power && rehearsal_create(&rehearsal))
        switch_and_look(&rehearsal);
    rehearsal_end(&rehearsal);
    if (has_power && !check->failed)
        create_switched_off(check);
}

/* ---- destroy ----------------------------------------------------------------------------------------------------- */

/* The answer of create was lost, and the deployment is deleted. */
static void destroy_unrecorded(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    struct batch_request read = { .slot = "read", .record = true };
    if (rehearsal_begin(&rehearsal, check, "lost") && rehearsal_create(&rehearsal)) {
        AUTO_JSON json_object *outputs = remember(&rehearsal);
        forget_outputs(&rehearsal);
        if (rehearsal_destroy(&rehearsal) && rehearsal_all(&rehearsal, &read, false) &&
            !rehearsal_expect(&rehearsal, "destroy", MEMORIES_STATE_ABSENT, false))
            for (size_t i = 0; i < rehearsal.count; i++) /* set again, so that the end can delete them */
                rehearsal.objects[i].outputs = json_ref(json_get(outputs, rehearsal.objects[i].key));
    }
}

void case_destroy(struct check *check)
{
    struct rehearsal rehearsal;
    struct batch_request never = { .slot = "destroy", .record = true };
    if (rehearsal_begin(&rehearsal, check, "destroy") && rehearsal_all(&rehearsal, &never, true) &&
        rehearsal_expect(&rehearsal, "destroy", MEMORIES_STATE_ABSENT, false) && rehearsal_create(&rehearsal) &&
        rehearsal_destroy(&rehearsal) && rehearsal_expect(&rehearsal, "destroy", MEMORIES_STATE_ABSENT, false) &&
        rehearsal_apply(&rehearsal, "read", false) &&
        rehearsal_expect(&rehearsal, "read", MEMORIES_STATE_ABSENT, false) && rehearsal_destroy(&rehearsal))
        rehearsal_expect(&rehearsal, "destroy", MEMORIES_STATE_ABSENT, false);
    rehearsal_end(&rehearsal);
    if (!check->failed)
        destroy_unrecorded(check);
}

/* ---- apart ------------------------------------------------------------------------------------------------------- */

/* Whether a deployment has not changed while another one, whose resources have the same keys, was changed. */
static bool is_untouched(struct rehearsal *rehearsal, json_object *before, const char *meanwhile)
{
    bool good = rehearsal_apply(rehearsal, "read", false);
    array_each_while(rehearsal->objects, rehearsal->count, object, good) {
        AUTO_JSON json_object *had = essence(json_get(before, object->key));
        AUTO_JSON json_object *has = essence(object->outputs);
        bool is_ready = object->state == MEMORIES_STATE_READY;
        good = is_ready && json_equal(had, has);
        if (!good)
            check_fail(rehearsal->check, NULL,
                       "two deployments can use the same resource keys, so look up each object by both deployment "
                       "and key, or by token",
                       "the resource %s of one deployment is %s after %s", object->key,
                       is_ready ? "a different object" : state_name(object->state), meanwhile);
    }
    return good;
}

void case_apart(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal first, second;
    struct batch_request never = { .slot = "destroy", .record = true };
    bool good = rehearsal_begin(&first, check, "first");
    good = rehearsal_begin(&second, check, "second") && good && rehearsal_create(&second);
    AUTO_JSON json_object *before = good ? remember(&second) : NULL;
    if (before && rehearsal_all(&first, &never, true) &&
        is_untouched(&second, before, "another deployment without resources was deleted") && rehearsal_create(&first) &&
        is_untouched(&second, before, "another deployment was created") && rehearsal_destroy(&first))
        is_untouched(&second, before, "another deployment was deleted");
}
