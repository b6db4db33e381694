/* show.c - what exists of deployments: show, list, status, and the value of a secret */
#include "operations/api/inspect/show.h"

#include <string.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/blueprint/given_secrets.h"
#include "operations/blueprint/secret_values.h"
#include "operations/change/releases.h"
#include "operations/context/care_lock.h"
#include "operations/context/unwell.h"
#include "operations/converge/admit.h"
#include "operations/data/inventory_report.h"
#include "operations/logs/service_tail.h"
#include "operations/realize/assess.h"
#include "operations/record/find.h"
#include "operations/record/migration.h"
#include "operations/session/addresses.h"
#include "operations/session/filter.h"
#include "operations/session/recorded_plugin.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/status/disk_space.h"
#include "operations/status/inspect.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"
#include "operations/status/roles.h"
#include "operations/uses/uses.h"

/* The status that the nodes' states tell, for a deployment that nobody works on. */
static const char *observed_status(const struct session *session, const char *recorded, json_object *resources)
{
    size_t nodes = 0, ready = 0, stopped = 0;
    bool is_whole = true; /* whether all resources except the nodes are ready */
    json_each(resources, resource) {
        enum resource_state state = resource_is_unseen(resource) ? RESOURCE_NO_STATE : resource_state(resource);
        if (!resource_node(resource)) {
            is_whole = is_whole && state == RESOURCE_READY;
            continue;
        }
        nodes++;
        ready += state == RESOURCE_READY;
        stopped += state == RESOURCE_STOPPED;
    }
    if (!nodes)
        return recorded;
    if (ready == nodes && is_whole)
        return !strcmp(recorded, "stopped") || !strcmp(recorded, "degraded") ? "running" : recorded;
    return stopped == nodes && !members_machine_left_on(session, resources) ? "stopped" : "degraded";
}

static bool is_settled(const char *status)
{
    static const char *const settled[] = { "running", "stopped", "degraded", "starting" };
    return text_is_among(status, settled, ARRAY_COUNT(settled));
}

/* The status to show. If the record says "deploying" and no process holds its lease, the work was interrupted. */
static const char *recorded_status(json_object *record)
{
    return !record_is_leased(record) && record_is_interrupted(record) ? "interrupted" : record_status(record);
}

/* The same with the resources that the provider has just read, or NULL. */
static const char *shown_status(const struct session *session, json_object *observed)
{
    const char *recorded = recorded_status(session->record);
    bool is_observed = observed && !record_is_leased(session->record) && is_settled(recorded);
    return is_observed ? observed_status(session, recorded, observed) : recorded;
}

/* Without both plugins nobody can confirm that a deployment is healthy. */
static const char *unconfirmed(const char *status)
{
    return !strcmp(status, "running") ? "unknown" : status;
}

/* session_refresh. Of a provider that `list` does not ask, it notes what does not run. That all is well takes the
 * members' answer too. extra: NULL unless the nodes' programs will be queried. */
static json_object *ask_provider(struct session *session, const struct units_extra *extra, memories_error **error)
{
    json_object *resources = extra ? programs_refresh(session, extra, error) : session_refresh(session, error);
    const char *word = resources && !json_get_bool(session->provider->description, "cheap_read", false)
                           ? observed_status(session, "running", resources)
                           : NULL;
    if (!text_equals(word, "running") || !session->topology->ops.topology.status)
        assess_remember(session, word);
    return resources;
}

/* The status with a look at the programs: a node may be ready while its program hangs or keeps ending.
 * verdict: NULL, or gets the status document if the parts were checked. */
static const char *judged_status(struct session *session, json_object *resources, json_object **verdict)
{
    const char *shown = shown_status(session, resources);
    if (session->plugins.missing)
        return unconfirmed(shown);

    if (!resources || strcmp(shown, "running") != 0 || !session->topology->ops.topology.status ||
        !assess_is_due(session))
        return shown;

    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *status = assess_deployment(session, resources, 0, NULL, &problem);
    if (verdict)
        *verdict = json_ref(status);
    return problem && memories_error_code(problem) == MEMORIES_UNSUPPORTED ? shown : assess_summary(status);
}

/* Whether `list` can do without asking the members, which takes a TLS handshake with each. It can if they were well
 * when they were asked last, the provider finds all programs running, and either the topology says that this is enough
 * or another process keeps asking them. */
static bool seems_well(struct session *session, json_object *resources)
{
    if (session->plugins.missing || disk_space_is_suspect(session, resources))
        return false;

    return (json_get_bool(session->topology->description, "programs_tell_health", false) ||
            care_lock_is_held(session->context)) &&
           !unwell_is_noted(session->context->state_dir, session->id) && programs_all_run(session, resources);
}

/* A failed node makes a deployment degraded without a request to the topology, and that node may have been the leader.
 * status: NULL unless the topology was asked. */
static int refresh_roles(struct session *session, json_object *resources, const char *word, json_object *status)
{
    if (status)
        return roles_refresh(session->record, status);

    bool can_ask = !session->plugins.missing && session->topology->ops.topology.status;
    if (!can_ask || !text_equals(word, "degraded") || !roles_are_recorded(session->record))
        return 0;

    AUTO_JSON json_object *answer = session_topology_status(session, resources, NULL, NULL);
    return roles_refresh(session->record, answer);
}

memories_deployment *show_deployment(struct session *session, const char *awaited, json_object **verdict,
                                     memories_error **error)
{
    AUTO_JSON json_object *resources = ask_provider(session, NULL, error);
    if (!resources || record_note_client(session->record, session->secrets, error))
        return NULL;

    AUTO_JSON json_object *status = NULL;
    const char *word = judged_status(session, resources, &status);
    bool is_discarded = awaited && !status && !text_equals(word, awaited);
    if (!is_discarded && refresh_roles(session, resources, word, status))
        return error_null(error);

    if (verdict)
        *verdict = STEAL(status);
    return outcome_details(session->record, word, resources, error);
}

/* Without the provider, the states of the resources are unknown. */
static memories_deployment *show_record(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources || record_note_client(session->record, session->secrets, error))
        return NULL;

    json_each(resources, resource)
        if (json_set_bool(resource, "unseen", true))
            return error_null(error);
    return outcome_details(session->record, unconfirmed(recorded_status(session->record)), resources, error);
}

memories_deployment *memories_show(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = find_record(context, id, error);
    AUTO_SESSION struct session *session = record ? session_partial(context, record, error) : NULL;
    if (!session)
        return NULL;

    session_warn_missing(session);
    return session->plugins.unopened ? show_record(session, error) : show_deployment(session, NULL, NULL, error);
}

/* The entry of a deployment in the list. The provider is asked only if that costs nothing. Otherwise the entry
 * shows the recorded status, unless the last who asked has found it not to be true. */
static json_object *list_entry(memories_context *context, json_object *record)
{
    const char *recorded = record_status(record), *shown = NULL;
    const struct plugin *provider = NULL;
    AUTO_SESSION struct session *session = NULL; /* `shown` may belong to the session, which is freed last */
    if (is_settled(recorded) && !record_is_leased(record))
        provider = context_provider(context, record_provider(record), record_config(record), NULL);
    if (provider && json_get_bool(provider->description, "cheap_read", false)) {
        AUTO_JSON json_object *whole = find_record(context, record_id(record), NULL);
        session = whole ? session_partial(context, whole, NULL) : NULL;
        AUTO_JSON json_object *observed = session && !session->plugins.unopened ? session_refresh(session, NULL) : NULL;
        if (observed)
            shown = seems_well(session, observed) ? shown_status(session, observed)
                                                  : judged_status(session, observed, NULL);
        else
            shown = unconfirmed(recorded_status(record));
    } else if (provider && !strcmp(recorded, "running") && unwell_is_noted(context->state_dir, record_id(record))) {
        shown = "degraded";
    } else if (!record_is_leased(record) &&
               (!provider || !recorded_plugin_is_installed(context, record, MEMORIES_PLUGIN_TOPOLOGY))) {
        shown = unconfirmed(recorded_status(record));
    }
    return outcome_summary(record, shown ? shown : recorded_status(record));
}

memories_deployment_list *memories_list(memories_context *context, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *records = find_all_records(context, error);
    if (!records)
        return NULL;
    AUTO_JSON json_object *list = json_object_new_array();
    json_each(records, record) {
        context_set_limit(context, context->patience_ms); /* one that hangs must not make the next ones look ill */
        json_object *entry = list_entry(context, record);
        if (!entry || json_add(list, entry))
            return error_null(error);
    }
    return deployment_list_new(STEAL(list), error);
}

static int add_work(json_object *status, json_object *record)
{
    int failed = outcome_put_work(status, record);
    if (!failed && pending_changes_programs(record))
        failed = json_set_bool(status, "untried", true);
    if (!failed && record_is_interrupted(record))
        failed = json_set_bool(status, "interrupted", true);
    if (!failed && migration_failure(record))
        failed = json_add_format(json_ensure_array(status, "warnings"), "an interrupted migration was rolled back: %s",
                                 migration_failure(record));
    return failed;
}

static json_object *gather_status(struct session *session, unsigned flags, memories_error **error)
{
    AUTO_DISK_SPACE struct disk_space space = { .is_for_inventory = true };
    if (disk_space_begin(&space, session))
        return error_null(error);

    const struct units_extra extra = disk_space_extra(&space, session);
    AUTO_JSON json_object *resources = ask_provider(session, &extra, error);
    if (!resources)
        return NULL;

    flags |= INSPECT_UNITS | INSPECT_OVERVIEW;
    AUTO_JSON json_object *status = assess_deployment(session, resources, flags, &space, error);
    if (!status)
        return NULL;
    if (kept_report(session, resources, status) || add_work(status, session->record) ||
        overview_put_identity(session, status))
        return error_null(error);

    int failed =
        FIRST_FAILURE(service_tail_report(session, status, error), given_secrets_report(session->record, status, error),
                      unattended_report(session, status, error), jobs_report(session, resources, status, error),
                      inventory_report(session, resources, status, error), releases_report(session, status, error));
    return failed ? NULL : STEAL(status);
}

static bool may_be_left_out(struct session *session, json_object *status)
{
    return !atomic_load(&session->admission.is_let_in) &&
           (atomic_load(&session->admission.is_left_out) || !json_says(status, "status", "running") ||
            json_find(json_get(status, "jobs"), "state", "unknown"));
}

static memories_cluster_status *status_of(memories_context *context, const char *id, unsigned flags,
                                          memories_error **error)
{
    context_begin(context);
    for (bool is_first = true;; is_first = false) {
        AUTO_SESSION struct session *session = session_find(context, id, error);
        AUTO_JSON json_object *status = session ? gather_status(session, flags, error) : NULL;
        if (!status)
            return NULL;
        if (is_first && may_be_left_out(session, status) && session_admit_reader(session))
            continue;

        session_expire_admissions(session);
        if (json_says(status, "status", "running")) /* otherwise a change of accounts could wait for long */
            uses_revoke_ended(session);
        return cluster_status_new(filter_document(session, STEAL(status)), error);
    }
}

memories_cluster_status *memories_status(memories_context *context, const char *id, memories_error **error)
{
    return status_of(context, id, 0, error);
}

memories_cluster_status *memories_verify(memories_context *context, const char *id, memories_error **error)
{
    return status_of(context, id, INSPECT_VERIFY, error);
}

char *memories_secret(memories_context *context, const char *id, const char *name, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = argument_given(name, "name", error) ? NULL : find_record(context, id, error);
    const char *value = record ? secret_values_get(record_spec(record), record_secrets(record), name) : NULL;
    char *copy = value ? strdup(value) : NULL;
    if (value && !copy)
        error_no_memory(error);
    if (record && !value) {
        error_set(error, MEMORIES_NOT_FOUND, "%s has no secret \"%s\"", record_id(record), name);
        error_hint(error, "give the secret's name as it appears after `secret:` in the configuration, as in secret:%s",
                   name);
    }
    return copy;
}
