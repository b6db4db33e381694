/* backup.c - memories_backup: a deployment's data and configuration as one file */
#include <string.h>

#include <memories/backups.h>
#include <memories/state.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "operations/backup/after_failure.h"
#include "operations/backup/backup_output.h"
#include "operations/backup/hooks.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/change/last_good.h"
#include "operations/converge/admit.h"
#include "operations/converge/converge.h"
#include "operations/converge/power.h"
#include "operations/converge/run.h"
#include "operations/node/watchdog.h"
#include "operations/realize/realize.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"

static int refuse_stopped(const struct session *session, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s is stopped, and its nodes can only be backed up while they are running",
              session->id);
    error_hint(error, "start the deployment with: memories start %s", session->id);
    return MEMORIES_CONFLICT;
}

/* Adds to the error that the deployment is still stopped, or what the way back does about that. remedy: or NULL. */
static int explain_off(struct session *session, const char *remedy, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    memories_error *off = NULL;
    error_set(&off, code, "the workload that was stopped for the backup of %s %s%s", session->id,
              remedy ? remedy : "could not be started again", remedy ? ", but was not confirmed to be healthy" : "");
    if (remedy)
        error_hint(&off,
                   "check the status with: memories status %s; finish starting the workload with: memories "
                   "resume %s",
                   session->id, session->id);
    else if (last_good_differs(session))
        error_hint(&off,
                   "start the workload with: memories resume %s; if its configuration does not work, roll back to "
                   "the previous configuration with: memories update %s --rollback",
                   session->id, session->id);
    else
        error_hint(&off, "start the workload with: memories resume %s", session->id);
    error_chain(error, off);
    error_chain(error, problem);
    return code;
}

/* A backup starts only what it has stopped, and leaves the status as it was. But it has to finish work that was cut
 * off, which may be another backup. */
static int start_again(struct session *session, const char *status, memories_error **error)
{
    if (!session->command.stopped || record_is_under_way(status)) {
        session_forget_stopped(session);
        return session_realize(session, true, error);
    }
    int failed = session_start_stopped(session, error);
    if (failed && !session_has_lost_lease(session))
        session_settle(session, "failed", NULL);
    return failed ? failed : session_settle(session, status, error);
}

/* Switches the machines off as they are, and applies nothing of the recorded design. */
static int halt_unchanged(struct session *session, struct way_back **way, memories_error **error)
{
    return FIRST_FAILURE(watchdog_open(session, WATCHDOG_FINISH, way, error),
                         power_switch_with_others(session, NULL, NULL, true, error));
}

static bool halts_machines(const struct session *session)
{
    return !restore_is_live(session->topology) && node_data_are_here(session->provider);
}

/* A way back on the node goes first, since it needs no state. The watchdog stays until all has started. */
static int go_on(struct session *session, struct way_back *way, const char *status, memories_error **error)
{
    bool is_paused = pending_is_restoring(session->record, "read");
    memories_error *problem = NULL;
    struct child_result result;
    bool has_started = is_paused && way_back_take(STEAL(way), 0, &result) && result.end == CHILD_WELL;

    int failed = 0;
    if (has_started)
        failed = restore_finish(session, &problem);
    if (!failed && after_failure_is_pending(session))
        failed = after_failure_finish(session, &problem);
    else if (!failed)
        failed = start_again(session, status, &problem);

    bool will_start = watchdog_close(session, way, !failed);
    if (!failed)
        return 0;
    if (has_started)
        return explain_off(session, "was started again", problem, error);
    return explain_off(session, will_start ? "is being started again in the background" : NULL, problem, error);
}

/* Programs may change their data at any time, so they are stopped while the data are read. The file is complete before
 * they start again, which may fail or take long. If this process ends meanwhile, the way back starts them. */
static int write_at_rest(struct session *session, struct backup_output *output, memories_error **error)
{
    bool is_live = restore_is_live(session->topology);
    int failed = FIRST_FAILURE(session_lock(session, error), restore_refuse_pending(session, error));
    bool runs = !failed && record_has_goal(session->record, "running");
    bool is_here = halts_machines(session);
    if (failed)
        return failed;
    if (!runs)
        return is_here ? backup_data_read(session, NULL, output, error) : refuse_stopped(session, error);

    failed = omitted_parts_check_record(session->provider, session->record, error);
    if (failed)
        return failed;

    if (!is_live && hooks_are_given(session))
        return backup_data_read_held(session, output, error);
    const struct restore_method *method = restore_method_of(session);
    session_set_reason(session, is_live ? FOR_RESUME : FOR_START);
    AUTO_FREE char *status = strdup(record_status(session->record));
    if (!status)
        return error_no_memory(error);

    failed = method->check_halt(session, error);
    if (failed)
        return failed;

    bool keeps_failure = output->lineage.follows_failure && session->context->purpose.remark;
    failed =
        keeps_failure ? after_failure_record_halt(session, error) : session_set_goal(session, NULL, "stopping", error);
    if (failed)
        return failed;

    struct way_back *way = NULL;
    failed = keeps_failure && is_here ? halt_unchanged(session, &way, error) : method->halt(session, &way, error);
    if (!failed && keeps_failure && is_live)
        failed = after_failure_record(session, "stopping", error);
    if (!failed)
        failed = backup_data_read(session, way, output, error);

    /* the deployment must start again, even if the caller has cancelled the backup */
    if (!session_has_lost_lease(session))
        context_hold_cancel(session->context);
    int unfinished = go_on(session, way, status, error);
    context_release_cancel(session->context);
    return failed ? failed : unfinished;
}

/* ---- memories_backup ---- */

/* Adds to the error of what came after the backup that the file is good. Takes `problem` over. */
static void explain_written(const struct backup_output *output, memories_error *problem, memories_error **error)
{
    memories_error *written = NULL;
    error_set(&written, memories_error_code(problem),
              "the backup was written to %s and is complete; the failure happened afterwards", output->target.name);
    error_chain(&problem, written);
    error_chain(error, problem);
}

/* The previous configuration is no safe substitute: the new one may have migrated the data. */
static void warn_of_untried(struct session *session, struct backup_output *output)
{
    if (!pending_get(session->record, PENDING_UNTRIED) || !last_good_differs(session))
        return;

    backup_output_warn(output,
                       "the backup contains a configuration that has never run successfully. Keep the previous "
                       "configuration and its files, so that you can restore with `memories deploy FILE --from "
                       "BACKUP`; or back up again after `memories rollback %s`",
                       session->id);
}

static char *back_up(struct session *session, const char *file, const struct memories_backup_options *options,
                     memories_error **error)
{
    AUTO_BACKUP_OUTPUT struct backup_output output;
    memories_error *problem = NULL;
    if (backup_output_open(&output, session, file, options, error))
        return NULL;
    warn_of_untried(session, &output);

    bool at_rest = restore_has_files(session->topology) || restore_is_live(session->topology);
    if (!at_rest && session->context->purpose.remark) /* it takes no lease, which would tell the reason */
        session_audit(session, "remark", json_ref(session->context->purpose.remark));
    int failed =
        at_rest ? write_at_rest(session, &output, &problem) : backup_data_read(session, NULL, &output, &problem);
    AUTO_FREE char *text = output.is_complete ? backup_output_deliver(&output, error) : NULL;
    if (!failed)
        return STEAL(text);
    if (text)
        explain_written(&output, problem, error);
    else
        error_chain(error, problem);
    return NULL;
}

static int refuse_unable(const struct session *session, memories_error **error)
{
    if (restore_has_files(session->topology) && hooks_are_given(session) && session->provider->ops.provider.enter)
        return 0;
    if (restore_has_files(session->topology))
        return restore_check_provider(session->provider, error);
    if (session->topology->ops.topology.backup)
        return 0;
    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "back up the programs' data with their own tools, such as a database's dump "
                           "command",
                           "topology %s does not support backups", session->topology->name);
}

/* A retired deployment stays stopped, so only its files on this machine can be read. */
static int pass_if_retired(struct session *session, memories_error **error)
{
    if (!migration_has_retired(session->record))
        return 0;
    if (!restore_has_files(session->topology) || !halts_machines(session))
        return migration_refuse_work(session->record, error);

    session_pass_migration(session);
    return 0;
}

char *memories_backup(memories_context *context, const char *id, const char *file,
                      const struct memories_backup_options *options, memories_error **error)
{
    struct memories_backup_options known = MEMORIES_BACKUP_OPTIONS_INIT;
    if (argument_given(file, "file", error) ||
        ARGUMENT_OPTIONS(memories_backup_options, flags, &known, options, error) ||
        argument_flags(known.flags, MEMORIES_ALLOW_DATA_LOSS | MEMORIES_BACKUP_NAME_BY_CONTENT | MEMORIES_FROM_CACHE,
                       error) ||
        context_begin_change(context, known.flags & MEMORIES_FROM_CACHE, MEMORIES_FROM_CACHE, error))
        return NULL;
    if (known.passphrase && !*known.passphrase) {
        error_set(error, MEMORIES_INVALID, "the passphrase is empty");
        return NULL;
    }
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session || refuse_unable(session, error))
        return NULL;
    if (pass_if_retired(session, error))
        return NULL;
    if (!context->purpose.remark) /* a lease would outdate its revision; such a program has asked for the status */
        session_admit_reader(session);
    return back_up(session, file, &known, error);
}
