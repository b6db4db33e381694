/* outcome.c - what callers see of a deployment's record, see outcome.h */
#include "operations/api/outcome.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/backup/restore_record.h"
#include "operations/record/defaults.h"
#include "operations/record/migration.h"
#include "operations/record/names.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"
#include "operations/session/session.h"

/* Results call the id "deployment_id", lists call it "id". Each has the other name too, so that one query can read
 * both. For the same reason "type" is there as "topology" too, as plans and configurations call it. */
static int put_summary(json_object *target, const char *id_name, const char *other_name, json_object *record,
                       const char *status)
{
    return json_fill(target, JSON_TEXT(id_name, record_id(record)), JSON_TEXT(other_name, record_id(record)),
                     JSON_OPTIONAL_TEXT("name", record_name(record)), JSON_TEXT("type", record_topology(record)),
                     JSON_TEXT("topology", record_topology(record)), JSON_TEXT("provider", record_provider(record)),
                     JSON_TEXT("status", status),
                     JSON_TEXT("created_at", CLOCK_TEXT(record_created_at_ms(record), false)));
}

/* {"worker_count": 8}: how many nodes of each kind are wanted. */
static int put_counts(json_object *target, json_object *record)
{
    json_object *scaling = json_get_object(record_spec(record), "scaling");
    json_each_member(json_get_object(scaling, "groups"), name, group) {
        AUTO_FREE char *key = text_format("%s_count", name);
        if (!key || json_set_int(target, key, json_get_int(group, "count", 0)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* The topology's fields are added to those of the core. If both have the same name, the core's is used. */
static int put_result(json_object *target, json_object *record)
{
    if (put_counts(target, record))
        return MEMORIES_NO_MEMORY;
    json_object *result = record_result(record);
    json_each_member(result, key, value) {
        if (!json_object_object_get_ex(target, key, NULL) && json_set(target, key, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    json_object *notes = record_notes(record);
    return json_take_members(target, record_choices(record), (const char *const[]){ "access", NULL }) ||
           json_fill(target, JSON_OPTIONAL_REF("client", record_client(record)),
                     JSON_OPTIONAL_REF("action_result", record_action_result(record)),
                     JSON_OPTIONAL_REF("forgotten", pending_get(record, PENDING_FORGOTTEN)),
                     JSON_OPTIONAL_REF("restored", restore_report(record)),
                     JSON_NEW("notes", notes ? json_ref(notes) : json_object_new_array()));
}

static memories_deployment *new_outcome(json_object *record, const char *no_changes, memories_error **error)
{
    AUTO_JSON json_object *json = json_object_new_object();
    if (put_summary(json, "deployment_id", "id", record, record_status(record)) ||
        json_fill(json, JSON_OPTIONAL_TEXT("no_changes", no_changes)) || put_result(json, record))
        return error_null(error);
    return deployment_new(STEAL(json), error);
}

memories_deployment *outcome_of(json_object *record, memories_error **error)
{
    return new_outcome(record, NULL, error);
}

static bool is_same_state(json_object *before, json_object *after)
{
    return text_equals(record_status(before), record_status(after)) &&
           json_equal(record_config(before), record_config(after)) &&
           json_equal(record_secrets(before), record_secrets(after)) &&
           json_equal(record_spec(before), record_spec(after)) &&
           json_equal(pending_get(before, PENDING_SOFTWARE), pending_get(after, PENDING_SOFTWARE));
}

memories_deployment *outcome_since(const struct session *session, json_object *before, const char *explanation,
                                   memories_error **error)
{
    bool had_no_work = before && record_is_at_rest(before) && !pending_get(before, PENDING_RESTART);
    bool is_unchanged = had_no_work && !session->command.has_operations && is_same_state(before, session->record);
    return new_outcome(session->record, is_unchanged ? explanation : NULL, error);
}

int outcome_put_work(json_object *target, json_object *record)
{
    return json_fill(target, JSON_OPTIONAL_TEXT("pending_action", pending_action_name(record)),
                     JSON_OPTIONAL_REF("holder", record_holder(record))) ||
           (migration_is_unfinished(record) && json_set_bool(target, "migrating", true));
}

json_object *outcome_summary(json_object *record, const char *status)
{
    AUTO_JSON json_object *json = json_object_new_object();
    return put_summary(json, "id", "deployment_id", record, status) || outcome_put_work(json, record) ? NULL
                                                                                                      : STEAL(json);
}

static int put_resource(json_object *target, json_object *resource)
{
    static const char *const members[] = { "key", "type", "node", "state", "outputs", NULL };
    return json_take_members(target, resource, members) ||
           (resource_is_unseen(resource) && json_set_string(target, "state", "unknown"));
}

/* These fields are newer than some topologies, which keep a result of the same name. */
static int put_versions(json_object *target, json_object *record)
{
    const char *defaults = defaults_text(defaults_of_record(record));
    if (!json_get(target, "defaults") && json_set_string(target, "defaults", defaults))
        return MEMORIES_NO_MEMORY;
    if (json_get(target, "software"))
        return 0;
    return json_set_optional_ref(target, "software", pending_get(record, PENDING_SOFTWARE));
}

memories_deployment *outcome_details(json_object *record, const char *status, json_object *resources,
                                     memories_error **error)
{
    AUTO_JSON json_object *json = json_object_new_object();
    AUTO_JSON json_object *list = json_object_new_array();
    int failed = !list || put_summary(json, "id", "deployment_id", record, status) || outcome_put_work(json, record) ||
                 json_set_optional_ref(json, "rolled_back", pending_get(record, PENDING_ROLLED_BACK));
    json_each_while(resources, resource, !failed)
        failed = put_resource(json_add_new_object(list), resource);
    if (failed || json_set(json, "resources", STEAL(list)) ||
        json_set(json, "service_names", names_of_services(record_spec(record))) || put_result(json, record) ||
        put_versions(json, record))
        return error_null(error);
    return deployment_new(STEAL(json), error);
}
