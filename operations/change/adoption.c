/* adoption.c - makes disks that exist the data disks of nodes, see adoption.h */
#include "operations/change/adoption.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/data/attached_disks.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

static json_object *find_disk(const struct session *session, json_object *resources, const char *node)
{
    json_each(resources, resource)
        if (text_equals(engine_data_disk_node(session->provider, resource), node))
            return resource;
    return NULL;
}

static json_object *find_machine(const struct session *session, json_object *resources, const char *node)
{
    json_each(resources, resource)
        if (text_equals(resource_node(resource), node) && session_type_is(session, resource, "is_node"))
            return resource;
    return NULL;
}

static int add_question(struct session *session, json_object *recorded, const char *node, json_object *given,
                        json_object *questions, memories_error **error)
{
    json_object *wanted = find_disk(session, record_resources(session->record), node);
    if (!wanted || !json_get_bool(session->provider->description, "adopts_disks", false))
        return error_with_hint(error, MEMORIES_UNSUPPORTED, "restore the data from a backup: memories restore ID FILE",
                               "%s of %s has no data disk to replace", node, session->id);
    if (json_has_string(pending_get(session->record, PENDING_REPLACING), node))
        return error_with_hint(error, MEMORIES_CONFLICT, "first finish the interrupted operation: memories resume ID",
                               "%s of %s is being replaced", node, session->id);

    json_object *outputs = resource_outputs(find_machine(session, recorded, node));
    int failed = json_add_object(questions, JSON_TEXT("node", node), JSON_REF("disk", given),
                                 JSON_TEXT("key", resource_key(wanted)), JSON_REF("inputs", resource_inputs(wanted)),
                                 JSON_OPTIONAL_REF("machine", outputs));
    return failed ? error_no_memory(error) : 0;
}

/* The provider's answer. New reference. */
static json_object *ask(struct session *session, json_object *recorded, json_object *disks, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", session->id), JSON_TEXT("reason", "adopt"),
                   JSON_REF("choices", record_choices(session->record)));
    json_object *questions = json_set_new_array(request, "disks");
    json_each_member(disks, node, given)
        if (add_question(session, recorded, node, given, questions, error))
            return NULL;

    int failed = call_instance_question(session->provider, &session->environment, "prepare", session->instance, request,
                                        &answer, error);
    return failed ? NULL : STEAL(answer);
}

/* A disk that was never created has no row. A planned one counts as the same. */
static int add_former_rows(const struct session *session, json_object *recorded, const char *node, json_object *rows)
{
    json_object *disk = find_disk(session, recorded, node), *machine = find_machine(session, recorded, node);
    json_object *row = json_copy(disk ? disk : find_disk(session, record_resources(session->record), node));
    return json_add(rows, row) || (!disk && json_set_string(row, "state", "planned")) ||
           (machine && json_add(rows, json_copy(machine)));
}

/* An update in doubt has the provider mark the disk, and give it the wanted size. */
static int add_rows(const struct session *session, json_object *recorded, const char *node, json_object *outputs,
                    json_object *rows)
{
    json_object *disk = find_disk(session, recorded, node);
    json_object *row = json_copy(disk ? disk : find_disk(session, record_resources(session->record), node));
    int failed = json_add(rows, row) || json_fill(row, JSON_TEXT("state", "ready"), JSON_REF("outputs", outputs),
                                                  JSON_TEXT("doubt", operation_name(OPERATION_UPDATE)));

    json_object *machine = find_machine(session, recorded, node);
    if (failed || !machine)
        return failed;
    return attached_disk_accept(session, machine) || json_add(rows, json_ref(machine));
}

/* The choices come first: they only name later disks, which is harmless without the rows. */
static int store(struct session *session, json_object *choices, json_object *rows, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_choices(changes, json_ref(choices)))
        return error_no_memory(error);

    session_mark_stale(session);
    return FIRST_FAILURE(session_update(session, STEAL(changes), error),
                         store_resource_adopt(session->store, session->id, session->lease->fence, rows, error));
}

json_object *adoption_begin(struct session *session, json_object *disks, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    AUTO_JSON json_object *answer = recorded ? ask(session, recorded, disks, error) : NULL;
    if (!answer)
        return NULL;

    json_object *choices = json_get_object(answer, "choices");
    AUTO_JSON json_object *rows = json_object_new_array();
    AUTO_JSON json_object *adoption =
        json_build(JSON_REF("disks", disks), JSON_OPTIONAL_REF("notes", json_get_array(answer, "notes")));
    json_object *former = json_set_new_array(adoption, "former");
    json_each_member(disks, node, given) {
        json_object *outputs = json_get_object(json_get(answer, "disks"), node);
        if (!outputs || !choices) {
            error_set(error, MEMORIES_INTERNAL,
                      "provider %s: `prepare` returned no disk for %s, or no `choices`; the plugin is defective, "
                      "because this callback must return the fields `disks` and `choices`",
                      session->provider->name, node);
            return NULL;
        }
        if (add_former_rows(session, recorded, node, former) || add_rows(session, recorded, node, outputs, rows))
            return error_null(error);
    }

    return store(session, choices, rows, error) ? NULL : STEAL(adoption);
}

void adoption_confirm(struct session *session, json_object *adoption)
{
    session_audit(session, "adopt", json_ref(json_get(adoption, "disks")));
    session_say_notes(session, json_get_array(adoption, "notes"));
}

void adoption_undo(struct session *session, json_object *adoption)
{
    session_mark_stale(session);
    if (store_resource_adopt(session->store, session->id, session->lease->fence, json_get(adoption, "former"), NULL))
        session_printf(session, MEMORIES_EVENT_WARNING, "adopt",
                       "the adopted disk is still recorded as the node's data disk, so the next update attaches it "
                       "to the node");
}
