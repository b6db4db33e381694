/* restore.c - memories_restore: checks a backup, makes its data ready, and records that they are to be restored */
#include "operations/backup/restore.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/archive/backup_file.h"
#include "operations/archive/source.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/secret_values.h"
#include "operations/change/recovered_passwords.h"
#include "operations/change/redesign.h"
#include "operations/change/rollback.h"
#include "operations/change/way_back.h"
#include "operations/config/config.h"
#include "operations/converge/admit.h"
#include "operations/converge/restart.h"
#include "operations/data/inventory_report.h"
#include "operations/packing/packing.h"
#include "operations/realize/realize.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/transfer/transfer.h"
#include "operations/uses/uses.h"

/* Refuses if a node is lost: it would get no data, and the other nodes might go on without it, or not work at all. */
static int refuse_lost(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        enum resource_state state = resource_state(resource);
        if (!node || state == RESOURCE_READY || state == RESOURCE_STOPPED)
            continue;
        error_set(error, MEMORIES_CONFLICT, "%s of %s is %s", node, session->id, resource_state_name(resource));
        error_hint(error,
                   "deploy the backup as a new deployment: memories deploy --from FILE --name NEW; or replace "
                   "the node first (not possible in a cluster that has lost its majority): memories heal %s "
                   "--node %s",
                   session->id, node);
        return MEMORIES_CONFLICT;
    }
    return resources ? 0 : MEMORIES_FAILED;
}

/* The program would find none of its data among the files, and begin without any. */
static int refuse_foreign(struct session *session, const struct backup_file *file, memories_error **error)
{
    const char *title = json_get_string(record_own_program(session->record), "title");
    bool has_application = json_get(record_config(session->record), "workload"); /* a swarm may run both */
    if (!title || has_application || !json_get(json_get(file->header, "config"), "workload"))
        return 0;
    return error_with_hint(error, MEMORIES_INVALID,
                           "deploy the backup as a new deployment: memories deploy --from FILE --name NEW",
                           "%s is a backup of an application, but %s runs %s", file->name, session->id, title);
}

static int refuse_moved(const struct session *session, json_object *then, memories_error **error)
{
    json_object *now = record_config(session->record);
    if (json_equal(json_get(then, "uses"), json_get(now, "uses")) ||
        json_equal(json_get(json_get(then, "workload"), "database"), json_get(json_get(now, "workload"), "database")))
        return 0;
    return error_with_hint(error, MEMORIES_CONFLICT,
                           "restore that point in time as a new deployment: memories deploy --from ADDRESS --at TIME "
                           "--name NEW",
                           "after the time that you want to restore, %s switched between its own database "
                           "(`workload.database`) and another deployment's database (`uses`)",
                           session->id);
}

static int put_on_record(struct session *session, json_object *state, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (pending_put(changes, session->record, PENDING_RESTORING, json_ref(state)) ||
        record_set_goal(changes, "running") || record_set_status(changes, "restoring"))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* One transaction records both, so that neither release meets the other's data. Secrets keep their present values. */
static int put_on_record_with_release(struct session *session, json_object *state, memories_backup_file *source,
                                      json_object *whole, memories_error **error)
{
    AUTO_JSON json_object *wanted = json_copy(record_config(session->record)), *secrets = json_object_new_object();
    if (json_set(wanted, "workload", json_ref(json_get(json_get(whole, "config"), "workload"))) ||
        json_set_all(secrets, record_secrets(session->record)) ||
        secret_values_add_missing(secrets, json_get(whole, "secrets")))
        return error_no_memory(error);
    memories_config config = { .file = source->name, .config = wanted, .backup_file = source };
    const struct update update = {
        .reason = FOR_UPDATE, .config = wanted, .former_secrets = secrets, .restoring = state
    };
    session_set_reason(session, FOR_UPDATE);
    session_say(session, MEMORIES_EVENT_PHASE, "restore",
                "rolling back to the release that was running at the point in time that is being restored");
    int failed = FIRST_FAILURE(packing_replace_paths(session->context, &config, session->topology->name,
                                                     session->provider->name, session->record, error),
                               session_use_config(session, wanted, error), redesign_record(session, &update, 0, error));
    if (failed && !restore_begin(session, NULL)) /* with no restore on record, these remove the prepared data */
        restore_fill(session, NULL);
    return failed;
}

/* After a failure: if the former data have come back, so does their release. */
static void take_release_back(struct session *session, memories_error **error)
{
    memories_error *problem = NULL;
    if (!session->command.has_undone_restore || pending_get(session->record, PENDING_RESTORING))
        return;
    bool is_locked = session->lease || !session_lock(session, &problem);
    AUTO_JSON json_object *release = is_locked ? way_back_last_good(session, &problem) : NULL;
    if (!release || rollback_run(session, release, 0, &problem))
        error_chain(error, problem);
}

/* Says whose data come, and which are lost for them. */
static void tell_origin(struct session *session, const struct backup_file *file, bool is_lost)
{
    const char *id = json_get_string_or(file->header, "deployment_id", "?");
    if (!text_equals(id, session->id))
        session_printf(session, MEMORIES_EVENT_WARNING, "restore", "%s is a backup of another deployment: %s",
                       file->name, id);
    session_printf(session, MEMORIES_EVENT_WARNING, is_lost ? "loss" : "restore",
                   "all data of %s is replaced by the backup of %s from %s", session->id,
                   json_get_string_or(file->header, "name", id), json_get_string_or(file->header, "created_at", "?"));
    inventory_warn_of_restore(session);
    AUTO_JSON json_object *users = uses_find_users(session);
    json_each(users, user)
        session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                       "a restore replaces all data; this includes the data that %s stores in this deployment",
                       uses_name_of(user));
}

/* For a new deployment that was begun with a backup on another machine. It may have no nodes yet. */
static int give_again(struct session *session, const memories_backup_file *source, uint32_t flags,
                      memories_error **error)
{
    AUTO_JSON json_object *draft = json_object_new_object();
    int failed = FIRST_FAILURE(restore_check(session->topology, session->provider, source, error),
                               restore_put_wanted(session, draft, source, error),
                               put_on_record(session, pending_get(draft, PENDING_RESTORING), error));
    session_set_reason(session, FOR_RESUME);
    return failed || flags & MEMORIES_NO_WAIT ? failed : session_realize(session, true, error);
}

static int carry_out(struct session *session, memories_backup_file *source, uint32_t flags, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = FIRST_FAILURE(restore_open(session->topology, session->provider, source, &file, error),
                               session_enter(session, error), session_refuse_deleted(session, error),
                               !restore_lacks_files(session) ? restore_refuse_pending(session, error) : 0,
                               refuse_foreign(session, &file, error));
    if (!failed && pending_is_restoring(session->record, "wanted"))
        return give_again(session, source, flags, error);
    if (!failed)
        failed = FIRST_FAILURE(protection_refuse(session, "a restore that overwrites the deployment's data", error),
                               refuse_lost(session, error));
    AUTO_JSON json_object *whole = failed ? NULL : backup_secrets_read(session->context, &file);
    bool has_release = restore_changes_release(session, whole);
    if (has_release)
        failed = refuse_moved(session, json_get(whole, "config"), error);
    else if (!failed && !restore_is_live(session->topology))
        failed = session_require_restartable(session, error);
    const struct restore_method *method = restore_method_of(session);
    AUTO_JSON json_object *state = failed ? NULL : restore_new_state(session, method->first_phase, NULL, source);
    if (!failed)
        failed = FIRST_FAILURE(state ? method->check(session, NULL, source, error) : error_no_memory(error),
                               method->prepare(session, &file, state, error));
    if (!failed && json_says(file.header, "deployment_id", session->id))
        failed = lineages_count_losses(session, json_get_int(file.header, "losses", 0), error);
    if (!failed)
        failed = recovered_passwords_supersede(session, state, error);
    bool is_lost = failed || !archiver_drain(session);
    if (!failed)
        failed = has_release ? put_on_record_with_release(session, state, source, whole, error)
                             : put_on_record(session, state, error);
    if (failed)
        return failed;
    tell_origin(session, &file, is_lost);
    backup_secrets_compare(session, &file);
    session_audit(session, "restore", json_parse(source->description, "the backup's description", NULL));
    failed = flags & MEMORIES_NO_WAIT ? 0 : session_realize(session, true, error);
    if (failed && has_release)
        take_release_back(session, error);
    return failed;
}

/* One of `path` and `given` is the backup. */
static memories_deployment *restore(memories_context *context, const char *id, const char *path,
                                    memories_backup_file *given, const struct memories_restore_options *options,
                                    memories_error **error)
{
    struct memories_restore_options known = MEMORIES_RESTORE_OPTIONS_INIT;
    context_begin_writing(context);
    PACKING(context, PACK_TO_KEEP);
    if ((!given && argument_given(path, "file", error)) ||
        ARGUMENT_OPTIONS(memories_restore_options, flags, &known, options, error) ||
        argument_flags(known.flags, MEMORIES_NO_WAIT | MEMORIES_ALLOW_DATA_LOSS, error))
        return NULL;
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session)
        return NULL;
    AUTO_BACKUP_SOURCE memories_backup_file *source =
        given ? backup_source_ref(given) : memories_backup_file_open(context, path, error);
    const struct transfer_target target = { record_config(session->record), record_spec(session->record),
                                            .is_new = pending_is_restoring(session->record, "wanted") };
    AUTO_BACKUP_SOURCE memories_backup_file *fitting =
        source ? transfer_convert(session, &target, source, known.flags, error) : NULL;
    return fitting && !carry_out(session, fitting, known.flags, error) ? outcome_of(session->record, error) : NULL;
}

memories_deployment *memories_restore(memories_context *context, const char *id, const char *file,
                                      const struct memories_restore_options *options, memories_error **error)
{
    return restore(context, id, file, NULL, options, error);
}

memories_deployment *memories_restore_file(memories_context *context, const char *id, memories_backup_file *file,
                                           const struct memories_restore_options *options, memories_error **error)
{
    return restore(context, id, NULL, file, options, error);
}
