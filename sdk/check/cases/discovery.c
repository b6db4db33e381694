/* discovery.c - cases for what a provider's instances find, of one deployment and of all */
#include <string.h>

#include "core/base/json.h"
#include "sdk/check/rehearsal.h"

void case_instances(struct check *check)
{
    void *first = NULL, *second = NULL, *again = NULL, *all = NULL;
    bool has_first = check_open(check, "check-instance-1", &first);
    bool has_second = has_first && check_open(check, "check-instance-2", &second);
    bool has_again = has_second && check_open(check, "check-instance-1", &again);
    if (has_first)
        check_close(check, first);
    if (has_again)
        check_close(check, again);
    if (has_second)
        check_close(check, second);
    /* an instance without a deployment, which can look at all of them */
    if (has_again && check->plugin->ops.provider.discover && check_open(check, NULL, &all)) {
        AUTO_JSON json_object *request = check_request(check, NULL);
        AUTO_JSON json_object *answer = request ? check_ask(check, "discover", all, request) : NULL;
        if (answer && !json_get_array(answer, "resources"))
            check_fail(check, "discover", NULL, "the result has no array `resources`");
        check_close(check, all);
    }
}

static void check_found(struct rehearsal *rehearsal, json_object *found)
{
    struct check *check = rehearsal->check;
    array_each(rehearsal->objects, rehearsal->count, object) {
        json_object *resource = json_get(found, object->key);
        if (!resource)
            check_fail(check, "discover", "tag each object with its deployment and key in the call that creates it",
                       "%s was created, but `discover` does not find it", object->key);
        else if (strcmp(json_get_string(resource, "type"), object->type))
            check_fail(check, "discover", NULL, "`discover` reports %s with the type %s, expected %s", object->key,
                       json_get_string(resource, "type"), object->type);
        else if (strcmp(json_get_string(resource, "state"), state_name(object->state)))
            check_fail(check, "discover", NULL, "`discover` reports the state of %s as %s, but `read` reports %s",
                       object->key, json_get_string(resource, "state"), state_name(object->state));
        else if (!json_get_object(resource, "outputs"))
            check_fail(check, "discover",
                       "return each resource's `outputs`, which the core needs to delete the resource",
                       "`discover` reports %s without `outputs`", object->key);
        else if (object->is_node && !json_get(resource, "token"))
            check_advise(check, "discover",
                         "return the `token` with which the resource was created: the core needs it to recognise a "
                         "duplicate",
                         "the plugin reports no `token` for a node's resource");
    }
}

/* discover must not return objects of another deployment. */
static void check_only_own(struct rehearsal *rehearsal, size_t expected)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *request = check_request(check, rehearsal->deployment);
    AUTO_JSON json_object *answer = request ? check_ask(check, "discover", rehearsal->instance, request) : NULL;
    json_object *resources = json_get_array(answer, "resources");
    json_each(resources, resource) {
        const char *owner = json_get_string(resource, "deployment");
        if (!owner || strcmp(owner, rehearsal->deployment))
            check_fail(check, "discover", NULL,
                       "the request was for the deployment %s, but the plugin returned a resource of %s",
                       rehearsal->deployment, owner ? owner : "nobody");
    }
    if (answer && !check->failed && json_count(resources) > expected)
        check_fail(check, "discover", NULL, "the plugin found %zu objects, expected %zu", json_count(resources),
                   expected);
}

void case_discover(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal, other;
    size_t count = 0;
    bool good = rehearsal_begin(&rehearsal, check, "discover");
    if (good)
        check_only_own(&rehearsal, 0);
    good = rehearsal_begin(&other, check, "other") && good && rehearsal_create(&rehearsal) && rehearsal_create(&other);
    AUTO_JSON json_object *found = good ? rehearsal_discover(&rehearsal, rehearsal.deployment, &count) : NULL;
    if (found) {
        check_found(&rehearsal, found);
        check_only_own(&rehearsal, rehearsal.count);
        AUTO_JSON json_object *all = rehearsal_discover(&other, NULL, &count);
        if (all && count != other.count)
            check_fail(check, "discover", "if `deployment` is null, return the objects of all deployments",
                       "in a request for all deployments, the plugin found %zu objects of one deployment, expected "
                       "%zu",
                       count, other.count);
        if (rehearsal_destroy(&rehearsal))
            check_only_own(&rehearsal, 0);
    }
}
