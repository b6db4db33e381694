/* new_keys.c - new keys for nodes that replace others, see run.h */
#include "operations/converge/run.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/certificates.h"
#include "operations/data/data_disks.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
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

/* A node that keeps its data disk is not released, so its previous key is not revoked. */
static int warn_of_unrevoked(struct session *session, json_object *successors, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    if (!recorded)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *disks = data_disks_sound(session, recorded), *nodes = json_object_new_object();
    json_each_member(disks, node, disk) {
        bool keeps_disk = json_get(successors, node) && !json_get(session->command.blank_disks, resource_key(disk));
        if (keeps_disk && json_set_bool(nodes, node, true))
            return error_no_memory(error);
    }

    session_warn_of_valid_keys(session, nodes);
    return disks ? 0 : error_no_memory(error);
}

int new_keys_make(struct session *session, const struct plan *plan, memories_error **error)
{
    AUTO_JSON json_object *names = find_successors(plan);
    AUTO_JSON json_object *spec = names ? spec_of(record_spec(session->record), names) : NULL;
    if (!spec)
        return error_no_memory(error);
    if (!json_count(json_get_array(spec, "nodes")))
        return 0;
    return FIRST_FAILURE(warn_of_unrevoked(session, names, error),
                         session_issue_certificates(session, spec, record_choices(session->record), RENEW_NODES, error),
                         date(session, plan, error));
}
