/* outside_changes.c - what was changed at the provider, see outside_changes.h */
#include "operations/status/outside_changes.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "core/store/resource.h"
#include "operations/data/attached_disks.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

/* ---- Finding ---- */

/* A plan shows the others as operations. New reference; NULL without memory. */
static json_object *list_settled(json_object *recorded)
{
    AUTO_JSON json_object *settled = json_object_new_array();
    json_each(recorded, resource) {
        enum resource_state state = resource_state(resource);
        bool is_settled = (state == RESOURCE_READY || state == RESOURCE_STOPPED) && !resource_doubt(resource);
        if (is_settled && json_add(settled, json_ref(resource)))
            return NULL;
    }
    return STEAL(settled);
}

static int forget_input(json_object *inputs, const char *path)
{
    const char *name;
    json_object *holder = effect_holder_of(inputs, path, &name);
    return holder ? json_set(holder, name, NULL) : 0;
}

/* A repair never replaces a resource. */
static bool is_updatable(const struct session *session, json_object *resource, const char *path)
{
    AUTO_JSON json_object *unknown = json_copy(resource_inputs(resource));
    AUTO_FREE char *input = strndup(path, strcspn(path, "."));
    if (!unknown || !input || forget_input(unknown, path))
        return false;

    json_object *type = engine_type_of(session->provider, resource_type(resource));
    json_object *wanted = json_get(resource_inputs(resource), input);
    return !json_equal(json_get(unknown, input), wanted) &&
           !effect_of_change(type, input, json_get(unknown, input), wanted).replaces;
}

static int add_change(const struct session *session, json_object *resource, json_object *difference,
                      json_object *changes)
{
    static const char *const details[] = { "input", "outputs", "unwanted", NULL };
    const char *input = json_get_string(difference, "input");
    bool is_repairable = json_get(difference, "unwanted") || (input && is_updatable(session, resource, input));

    json_object *change = json_add_new_object(changes);
    return json_fill(change, JSON_TEXT("key", resource_key(resource)), JSON_TEXT("type", resource_type(resource)),
                     JSON_TEXT("text", json_get_string_or(difference, "text", "")),
                     JSON_BOOL("opens_port", json_get_bool(difference, "opens_port", false)),
                     JSON_BOOL("repairable", is_repairable)) ||
           json_take_members(change, difference, details);
}

static int add_changes_of(struct session *session, json_object *resource, json_object *differences,
                          json_object *changes)
{
    attached_disk_remember(session, resource);

    AUTO_FREE char *of_disk = NULL;
    int failed = attached_disk_describe(session, resource, &of_disk);
    if (of_disk) {
        AUTO_JSON json_object *difference = json_build(JSON_TEXT("text", of_disk));
        failed = !difference || add_change(session, resource, difference, changes);
    }

    json_each_while(differences, difference, !failed)
        failed = add_change(session, resource, difference, changes);
    return failed;
}

json_object *outside_changes_find(struct session *session, json_object *recorded, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_array(), *settled = list_settled(recorded);
    if (!changes || !settled)
        return error_null(error);
    if (!json_get_bool(session->provider->description, "reports_drift", false) || !json_count(settled))
        return STEAL(changes);

    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request = json_build(JSON_INT("version", 1), JSON_TEXT("deployment", session->id),
                                                JSON_REF("resources", settled), JSON_BOOL("drift", true));
    if (!request)
        return error_null(error);
    if (call_instance_question(session->provider, &session->environment, "discover", session->instance, request,
                               &answer, error))
        return NULL;

    json_each(settled, resource) {
        json_object *differences = json_get_array(json_get(answer, "differences"), resource_key(resource));
        if (add_changes_of(session, resource, differences, changes))
            return error_null(error);
    }
    return STEAL(changes);
}

void outside_changes_make_public(json_object *changes)
{
    json_each(changes, change) {
        json_object_object_del(change, "input");
        json_object_object_del(change, "outputs");
        json_object_object_del(change, "unwanted");
    }
}

/* ---- Repairing ---- */

json_object *outside_changes_inputs(json_object *changes)
{
    AUTO_JSON json_object *inputs = json_object_new_object();
    json_each(changes, change) {
        const char *input = json_get_bool(change, "repairable", false) ? json_get_string(change, "input") : NULL;
        if (input && json_add_string(json_ensure_array(inputs, json_get_string(change, "key")), input))
            return NULL;
    }
    return STEAL(inputs);
}

/* It depends on the resource that has reported it, so a later `delete` removes it first. */
static int add_unwanted(json_object *change, json_object *rows)
{
    json_object *row = json_copy(json_get(change, "unwanted"));
    return json_add(rows, row) || json_set_string(row, "state", "ready") || !json_set_new_object(row, "inputs") ||
           json_add_string(json_set_new_array(row, "depends_on"), json_get_string(change, "key"));
}

static int add_unknown(json_object *change, json_object *resource, json_object *rows)
{
    if (!resource)
        return 0;
    if (!json_find(rows, "key", resource_key(resource)) && json_add(rows, json_ref(resource)))
        return MEMORIES_NO_MEMORY;
    return forget_input(resource_inputs(resource), json_get_string(change, "input")) ||
           json_set_all(resource_outputs(resource), json_get(change, "outputs"));
}

int outside_changes_undo(struct session *session, json_object *changes, memories_error **error)
{
    if (!json_count(changes))
        return 0;

    AUTO_JSON json_object *recorded = session_recorded(session, error), *rows = json_object_new_array();
    if (!recorded)
        return MEMORIES_FAILED;

    json_each(changes, change) {
        const char *key = json_get_string(change, "key"), *text = json_get_string(change, "text");
        if (!json_get_bool(change, "repairable", false)) {
            session_printf(session, MEMORIES_EVENT_WARNING, "drift",
                           "a change made outside of memories is not repaired: %s: %s", key, text);
            continue;
        }

        session_printf(session, MEMORIES_EVENT_PHASE, "change", "repair %s: %s", key, text);
        bool is_added = json_get(change, "unwanted");
        if (is_added ? add_unwanted(change, rows) : add_unknown(change, json_find(recorded, "key", key), rows))
            return error_no_memory(error);
    }
    return store_resource_adopt(session->store, session->id, session->lease->fence, rows, error);
}
