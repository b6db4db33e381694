/* backward.c - the phases that lead back to the source, see steps.h */
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/backup/backup_output.h"
#include "operations/backup/restore.h"
#include "operations/change/users.h"
#include "operations/converge/converge.h"
#include "operations/migration/steps.h"
#include "operations/realize/realize.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/uses/uses.h"

/* ---- Before the target has taken a write ---- */

/* What can't be deleted must not keep the source from serving. */
static void delete_target(struct migration *migration)
{
    struct session *target = STEAL(migration->target);
    AUTO_ERROR memories_error *problem = NULL;
    if (!target)
        return;

    session_printf(target, MEMORIES_EVENT_PHASE, "migrate", "removing the new deployment %s", target->id);
    session_set_reason(target, FOR_DELETE);
    if (session_realize(target, true, &problem))
        session_printf(target, MEMORIES_EVENT_WARNING, "migrate",
                       "%s is not deleted, so its services and jobs may still run: %s; finish with: memories delete %s",
                       target->id, memories_error_message(problem), target->id);

    /* Without a record its lease would count as lost, and that cancels the rest of the work. */
    session_unlock(target);
}

int backward_abort(struct migration *migration, memories_error **error)
{
    struct session *source = migration->source;
    bool may_have_started = record_has_goal(source->record, "stopped");
    if (may_have_started)
        delete_target(migration);

    int failed = json_get(migration->journal, "paused_at_ms") ? handover_restart_source(migration, error) : 0;
    if (failed)
        return failed;
    delete_target(migration);

    const char *failure = json_get_string(migration->journal, "failure");
    AUTO_JSON json_object *rest = failure ? json_build(JSON_TEXT("failure", failure)) : NULL;
    failed = FIRST_FAILURE(handover_lock(migration, error),
                           session_set_pending(source, PENDING_MIGRATION, json_ref(rest), error));
    if (!failed)
        json_object_object_del(migration->journal, "phase");
    return failed;
}

/* ---- Later: the target stays, stopped, with its data ---- */

/* The topology must know which nodes are lost, or its wait would keep the site down until the time limit. */
static int stop_programs(struct session *target, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(target, error);
    return resources ? session_quiesce(target, error) : MEMORIES_FAILED;
}

/* The target takes no write after the one that the file has last. */
static int write_last_backup(struct session *target, const char *path, memories_error **error)
{
    const struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    AUTO_BACKUP_OUTPUT struct backup_output output;
    session_set_reason(target, FOR_RESUME);
    int failed = backup_output_open(&output, target, path, &options, error);
    output.is_final = true;
    if (!failed && restore_is_live(target->topology))
        failed = stop_programs(target, error);
    return failed ? failed : backup_data_read(target, NULL, &output, error);
}

/* A retired deployment can't be started, so only a file makes its writes reachable. One that is too broken for a backup
 * must not keep the source from serving. */
static int save_writes(struct migration *migration, memories_error **error)
{
    struct session *target = migration->target;
    if (!target || !json_get_bool(migration->journal, "has_writes", false) || json_get(migration->journal, "backup"))
        return 0;

    AUTO_FREE char *directory = text_format("%s/undone", target->context->state_dir);
    AUTO_FREE char *path = directory ? text_format("%s/%s.backup", directory, target->id) : NULL;
    if (!path)
        return error_no_memory(error);

    AUTO_ERROR memories_error *problem = NULL;
    session_printf(target, MEMORIES_EVENT_PHASE, "migrate", "saving the data of %s", target->id);
    int failed = FIRST_FAILURE(directory_make(directory, 0700, &problem), write_last_backup(target, path, &problem));
    if (failed == MEMORIES_CANCELLED)
        return error_move(error, STEAL(problem));
    if (failed) {
        session_printf(target, MEMORIES_EVENT_WARNING, "loss",
                       "no backup contains the writes that %s has accepted; they are only on its disks: %s", target->id,
                       memories_error_message(problem));
        return 0;
    }

    if (json_set_string(migration->journal, "backup", path))
        return error_no_memory(error);
    return handover_enter(migration, MIGRATION_LEAVE, error);
}

int backward_leave(struct migration *migration, memories_error **error)
{
    return FIRST_FAILURE(save_writes(migration, error),
                         migration->target ? handover_vacate(migration, migration->target, error) : 0,
                         handover_enter(migration, MIGRATION_RETURN, error));
}

/* A rotation in a deployment that the source uses has passed it over while it was retired. */
static int renew_passwords(struct migration *migration, memories_error **error)
{
    struct session *source = migration->source;
    json_each_string(json_get(uses_get(record_spec(source->record), "used"), "ids"), id) {
        AUTO_JSON json_object *used = find_record(source->context, id, NULL);
        if (!used || uses_has_passwords(source->record, used))
            continue;

        session_printf(source, MEMORIES_EVENT_PHASE, "migrate", "sending the new passwords to %s", source->id);
        return FIRST_FAILURE(user_update_locked(source, error), handover_lock(migration, error));
    }
    return 0;
}

int backward_return(struct migration *migration, memories_error **error)
{
    int failed = FIRST_FAILURE(renew_passwords(migration, error), handover_restart_source(migration, error));
    if (failed)
        return failed;

    session_printf(migration->source, MEMORIES_EVENT_WARNING, "migrate",
                   "%s has the tokens, secrets and certificate authority from before the migration; if you have "
                   "replaced any of them since then, replace them again",
                   migration->source->id);
    const char *backup = json_get_string(migration->journal, "backup");
    if (backup)
        session_printf(migration->source, MEMORIES_EVENT_WARNING, "migrate",
                       "the data written since the migration was saved in a backup; to read that data, run: "
                       "memories deploy --from %s --name NEW",
                       backup);

    handover_update_users(migration->source, json_get_string(migration->journal, "target"));
    handover_settle_stopped(migration->target);
    return handover_enter(migration, MIGRATION_UNDONE, error);
}
