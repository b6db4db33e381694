/* record.c - what the members of a deployment's record mean, see record.h */
#include "operations/record/record.h"

#include <string.h>

#include "core/base/error.h"
#include "operations/record/migration.h"
#include "operations/record/pending.h"

bool record_is_under_way(const char *status)
{
    static const char *const under_way[] = { "deploying", "updating", "scaling",   "healing",  "resuming",
                                             "stopping",  "deleting", "restoring", "rotating", "restarting" };
    return text_is_among(status, under_way, ARRAY_COUNT(under_way));
}

bool record_is_interrupted(json_object *record)
{
    const char *status = record_status(record);
    if (!status || record_is_leased(record))
        return false;
    return record_is_under_way(status) || !strcmp(status, "interrupted") || pending_action_name(record) ||
           migration_holds_source(record);
}

int record_note_client(json_object *record, const struct secrets *secrets, memories_error **error)
{
    json_object *files = secrets_client_files(secrets);
    return files && record_set_client(record, files) ? error_no_memory(error) : 0;
}

json_object *design_new(json_object *config, json_object *secrets, json_object *spec)
{
    AUTO_JSON json_object *design = json_object_new_object();
    if (record_set_config(design, json_ref(config)) || record_set_secrets(design, json_ref(secrets)) ||
        record_set_spec(design, json_ref(spec)))
        return NULL;
    return STEAL(design);
}

json_object *choice_nodes(json_object *choices)
{
    return json_get_object(choices, "nodes");
}

json_object *record_own_program(json_object *record)
{
    return json_get_object(record_spec(record), "own_program");
}

json_object *record_nodes(json_object *record)
{
    return json_get_array(record_spec(record), "nodes");
}

json_object *spec_scaling_groups(json_object *spec)
{
    return json_get_object(json_get(spec, "scaling"), "groups");
}

bool record_has_goal(json_object *record, const char *goal)
{
    return text_equals(record_goal(record), goal);
}

bool record_has_worked(json_object *record)
{
    return record_result(record) || record_recovered(record);
}

bool record_may_have_data(json_object *record)
{
    return record_has_worked(record) || (migration_has_handed_over(record) && !pending_is_restoring(record, "wanted"));
}

bool record_has_first_restore(json_object *record)
{
    return json_get_string(pending_get(record, PENDING_RESTORING), "file");
}

bool record_has_unproven_restore(json_object *record)
{
    bool is_delivered = pending_is_restoring(record, "put") || pending_is_restoring(record, "check");
    return is_delivered && !record_has_worked(record);
}

bool record_has_proven_restore(json_object *record)
{
    if (pending_is_restoring(record, "check"))
        return record_has_first_restore(record) && record_has_worked(record);
    return pending_is_restoring(record, "end");
}

bool record_has_irreversible_restore(json_object *record)
{
    return record_has_unproven_restore(record) || record_has_proven_restore(record);
}

bool record_is_release(json_object *record)
{
    const char *status = record_status(record);
    return !pending_get(record, PENDING_UNTRIED) && ((status && !strcmp(status, "running")) || record_result(record));
}

bool record_is_at_rest(json_object *record)
{
    const char *status = record_status(record);
    return record_is_release(record) && !record_is_under_way(status) && strcmp(status, "interrupted") != 0 &&
           !pending_get(record, PENDING_RESTORING) && !pending_action_name(record);
}
