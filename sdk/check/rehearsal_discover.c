/* rehearsal_discover.c - finds the objects of a deployment without its records, see rehearsal.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/engine/engine.h"
#include "sdk/check/rehearsal.h"

static bool add_sight(struct rehearsal *rehearsal, const struct object *object, const struct operation_answer *answer,
                      json_object *found)
{
    return !json_fill(json_set_new_object(found, object->key), JSON_TEXT("deployment", rehearsal->deployment),
                      JSON_TEXT("key", object->key), JSON_TEXT("type", object->type),
                      JSON_TEXT("state", state_name(answer->state)), JSON_REF("outputs", answer->outputs));
}

/* An object without tags is found like the core finds it: by its key and its inputs. */
static bool look_up(struct rehearsal *rehearsal, json_object *found, size_t *count)
{
    const struct batch_request read = { .slot = "read", .token = "", .under_way = true };
    bool good = true;
    array_each_while(rehearsal->objects, rehearsal->count, object, good) {
        struct operation_answer answer = { 0 };
        bool is_discovered = json_get_bool(engine_type_of(rehearsal->check->plugin, object->type), "discovered", true);
        if (!object->inputs || is_discovered || json_get(found, object->key))
            continue;
        good = rehearsal_batch(rehearsal, &read, &object, 1, &answer);
        if (good && !answer.error && answer.state != MEMORIES_STATE_ABSENT) {
            good = add_sight(rehearsal, object, &answer, found);
            ++*count;
        }
        operation_answer_clear(&answer);
    }
    return good;
}

json_object *rehearsal_discover(struct rehearsal *rehearsal, const char *deployment, size_t *count)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *request = check_request(check, deployment);
    AUTO_JSON json_object *answer = request ? check_ask(check, "discover", rehearsal->instance, request) : NULL;
    AUTO_JSON json_object *found = json_object_new_object();
    if (!answer || !found)
        return NULL;
    json_object *resources = json_get_array(answer, "resources");
    if (!resources) {
        check_fail(check, "discover", "see docs/sdk/documents.md for the format of the result",
                   "the result has no array `resources`");
        return NULL;
    }
    *count = 0;
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *resource = json_object_array_get_idx(resources, i);
        const char *owner = json_get_string(resource, "deployment"), *key = json_get_string(resource, "key");
        if (!owner || !key || !json_get_string(resource, "type") || !json_get_string(resource, "state")) {
            check_fail(check, "discover", NULL,
                       "resource %zu in the result lacks at least one of the fields `deployment`, `key`, `type` and "
                       "`state`",
                       i);
            return NULL;
        }
        if (deployment && strcmp(owner, deployment)) {
            check_fail(check, "discover", NULL,
                       "the request was for the deployment %s, but the plugin returned a resource of %s", deployment,
                       owner);
            return NULL;
        }
        if (strcmp(owner, rehearsal->deployment))
            continue;
        ++*count;
        if (json_set(found, key, json_ref(resource)))
            return NULL;
    }
    return look_up(rehearsal, found, count) ? STEAL(found) : NULL;
}
