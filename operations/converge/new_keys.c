/* new_keys.c - new keys for nodes that replace others, see run.h */
#include "operations/converge/run.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/certificates.h"
#include "operations/session/recording.h"
#include "operations/session/secrets.h"

/* Whether the operation creates a node that replaces an earlier one. A creation that was begun before a crash does not
 * count: the node may exist, with the key that it got then. */
static bool begins_again(const struct plan_operation *operation)
{
    return operation->kind == OPERATION_CREATE && operation->node && !operation->token && operation->generation > 1;
}

/* {name: true} of the nodes that replace others. New reference. */
static json_object *find_successors(const struct plan *plan)
{
    AUTO_JSON json_object *names = json_object_new_object();
    for (size_t i = 0; i < plan->count; i++)
        if (begins_again(&plan->operations[i]) && json_set_bool(names, plan->operations[i].node, true))
            return NULL;
    return STEAL(names);
}

/* The spec with only these nodes. New reference. */
static json_object *spec_of(json_object *spec, json_object *names)
{
    AUTO_JSON json_object *part = json_build(JSON_NEW("nodes", json_only(json_get(spec, "nodes"), "name", names)));
    int failed = !part || json_take_members(part, spec, (const char *const[]){ "topology", "certificate_name", NULL });
    return failed ? NULL : STEAL(part);
}

/* The resources that the plan creates or updates. They share the plan's inputs. New reference. */
static json_object *resources_of(const struct plan *plan)
{
    AUTO_JSON json_object *resources = json_object_new_array();
    array_each(plan->operations, plan->count, operation)
        if (operation->inputs &&
            json_add_object(resources, JSON_REF("inputs", operation->inputs), JSON_TEXT("type", operation->type),
                            JSON_TEXT("node", operation->node)))
            return NULL;
    return STEAL(resources);
}

/* Records the dates of the new certificates before the nodes get them. */
static int date(struct session *session, const struct plan *plan, memories_error **error)
{
    json_object *wanted = record_resources(session->record);
    AUTO_JSON json_object *made = resources_of(plan);
    AUTO_JSON json_object *changes = json_object_new_object();
    bool dated = false, ignored;
    if (!made || record_set_resources(changes, json_ref(wanted)))
        return error_no_memory(error);
    int failed = FIRST_FAILURE(certificates_date(session->provider, session->secrets, wanted, &dated, error),
                               certificates_date(session->provider, session->secrets, made, &ignored, error));
    return !failed && dated ? session_update(session, STEAL(changes), error) : failed;
}

int new_keys_make(struct session *session, const struct plan *plan, memories_error **error)
{
    AUTO_JSON json_object *names = find_successors(plan);
    AUTO_JSON json_object *spec = names ? spec_of(record_spec(session->record), names) : NULL;
    if (!spec)
        return error_no_memory(error);
    if (!json_count(json_get_array(spec, "nodes")))
        return 0;
    int failed = session_issue_certificates(session, spec, record_choices(session->record), RENEW_NODES, error);
    return failed ? failed : date(session, plan, error);
}
