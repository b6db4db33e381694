/* plan_text.c - a plan as a document for the caller */

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/bootstrap/notes.h"
#include "operations/preview/billing.h"
#include "operations/preview/differences.h"
#include "operations/preview/plan_details.h"
#include "operations/status/outside_changes.h"

/* The request of `estimate`: the operations with their new inputs, and for an update also with the present ones. */
static json_object *estimate_request(const struct session *session, const struct blueprint *blueprint,
                                     json_object *recorded, json_object *operations)
{
    AUTO_JSON json_object *request = json_object_new_object();
    AUTO_JSON json_object *inputs = plan_details_inputs(blueprint->resources);
    AUTO_JSON json_object *before = plan_details_inputs(recorded);
    json_object *list = json_object_new_array();
    int failed = json_set(request, "operations", list) || !inputs || !before ||
                 json_fill(request, JSON_INT("version", 1), JSON_BOOL("change", recorded != NULL),
                           JSON_TEXT("deployment", session->id), JSON_REF("choices", blueprint->choices));
    for (size_t i = 0; !failed && i < json_count(operations); i++) {
        json_object *operation = json_copy(json_object_array_get_idx(operations, i));
        const char *key = json_get_string(operation, "key");
        failed = json_add(list, operation) || json_set(operation, "inputs", json_ref(json_get(inputs, key))) ||
                 (recorded && json_set(operation, "before", json_ref(json_get(before, key))));
    }
    return failed ? NULL : STEAL(request);
}

/* {"total", "calls", "more"}. *calls stays NULL if the provider can't tell. */
static int estimate(struct session *session, const struct blueprint *blueprint, json_object *recorded,
                    json_object *operations, json_object **calls, memories_error **error)
{
    const struct plugin *provider = session->provider;
    bool can_tell = !recorded || json_get_bool(provider->description, "estimates_changes", false);
    if (blueprint->only_care) {
        *calls = json_object_new_object();
        return !json_set_new_array(*calls, "calls") || json_set_int(*calls, "total", 0) ? error_no_memory(error) : 0;
    }
    if (!provider->ops.provider.estimate || !can_tell)
        return 0;
    AUTO_JSON json_object *request = estimate_request(session, blueprint, recorded, operations);
    if (!request)
        return error_no_memory(error);
    int failed =
        call_instance_document(provider, &session->environment, "estimate", session->instance, request, calls, error);
    json_object *lines = failed ? NULL : json_get_array(*calls, "calls");
    int64_t total = 0;
    json_each(lines, line)
        total += json_get_int(line, "count", 0);
    if (!failed && lines && json_set_int(*calls, "total", total))
        return error_no_memory(error);
    return failed;
}

/* Adds the losses that the topology expects of an update (operations/change/update_check.c) to the details of a plan.
 */
static int add_losses(json_object *check, json_object *details)
{
    return json_add_all(json_get_array(details, "data_loss"), json_get_array(check, "data_loss"));
}

/* The plan is true without the comparison, so its failure is only a warning. */
static int add_drift(struct session *session, const struct blueprint *blueprint, json_object *recorded,
                     json_object *details)
{
    if (!recorded || blueprint->only_care)
        return 0;

    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *changes = outside_changes_find(session, recorded, &problem);
    if (!changes) {
        AUTO_FREE char *reason = error_reason(problem);
        AUTO_FREE char *text =
            reason ? text_format("can't check for changes made outside of memories, so drift is unknown: %s", reason)
                   : NULL;
        return !text || notes_warn(blueprint->notes, NULL, text);
    }

    outside_changes_make_public(changes);
    return json_count(changes) ? json_set(details, "drift", json_ref(changes)) : 0;
}

char *session_plan_text(struct session *session, const struct blueprint *blueprint, json_object *recorded,
                        memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint shown = { 0 };
    AUTO_JSON json_object *answer = json_object_new_object();
    AUTO_JSON json_object *calls = NULL;
    int failed = blueprint_show(session->topology, session->provider, session->instance, &session->environment,
                                blueprint, session->context->reveals, &shown, error);
    AUTO_JSON json_object *details = failed ? NULL : plan_details(session, blueprint, &shown, recorded, error);
    if (!details || estimate(session, blueprint, recorded, json_get(details, "operations"), &calls, error))
        return NULL;

    json_object *former = recorded ? record_resources(session->record) : NULL;
    if (add_drift(session, blueprint, recorded, details) ||
        billing_add(session->provider->description, blueprint->resources, former, details))
        return error_null(error);

    char *text = NULL;
    if (!json_set_string(answer, "deployment_id", session->id) &&
        !json_set_string(answer, "topology", session->topology->name) &&
        !json_set_string(answer, "provider", session->provider->name) && !add_losses(blueprint->check, details) &&
        !json_set_all(answer, details) && (!calls || !json_set(answer, "calls", json_ref(calls))) &&
        !json_add_all(json_set_new_array(answer, "notes"), blueprint->notes) &&
        !json_add_all(json_get(answer, "notes"), json_get_array(blueprint->check, "notes")) &&
        !config_changes_warn_of_archive(session, blueprint->config, json_get(answer, "notes")) &&
        !late_addresses_note(blueprint->choices, json_get(answer, "notes")) &&
        (!shown.spec || !json_set(answer, "spec", json_ref(shown.spec))) &&
        (!shown.resources || !json_set(answer, "resources", json_ref(shown.resources))))
        text = json_text(answer);
    return text ? text : error_null(error);
}
