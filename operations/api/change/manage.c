/* manage.c - stop, start, delete, resume */
#include <string.h>

#include "core/base/error.h"
#include "operations/api/outcome.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/after_failure.h"
#include "operations/backup/restore.h"
#include "operations/change/rollback.h"
#include "operations/converge/admit.h"
#include "operations/converge/copies.h"
#include "operations/converge/replacement.h"
#include "operations/data/inventory_report.h"
#include "operations/data/written_files.h"
#include "operations/migration/migration.h"
#include "operations/node/watchdog.h"
#include "operations/realize/action.h"
#include "operations/realize/deletion.h"
#include "operations/realize/forget_resources.h"
#include "operations/realize/forget_secrets.h"
#include "operations/realize/realize.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/uses/uses.h"

struct change {
    enum reason reason;
    const char *goal;       /* NULL: the recorded goal stays */
    const char *no_changes; /* see outcome_since */
};

/* The status while the work goes on. Resumed work keeps its status, such as "updating", if that is known. */
static const char *status_under_way(const struct change *change, json_object *record)
{
    const char *recorded = record_status(record);
    if (!change->goal && (record_is_under_way(recorded) || !strcmp(recorded, "starting")))
        return recorded;
    const char *goal = change->goal ? change->goal : record_goal(record);
    if (!strcmp(goal, "running"))
        return change->goal ? "starting" : "resuming";
    return !strcmp(goal, "deleted") ? "deleting" : "stopping";
}

static int require_power(struct session *session, const struct change *change, memories_error **error)
{
    if (change->reason != FOR_STOP || session->provider->ops.provider.power)
        return 0;
    return error_set(error, MEMORIES_UNSUPPORTED, "provider %s does not support stopping machines",
                     session->provider->name);
}

/* The last deletion that was asked for counts, also against a heal that gives nodes up. */
static int note_forgetting(struct session *session, uint32_t flags, memories_error **error)
{
    if (!(flags & MEMORIES_FORGET))
        return pending_get(session->record, PENDING_FORGETTING)
                   ? session_set_pending(session, PENDING_FORGETTING, NULL, error)
                   : 0;
    json_object *all = json_object_new_boolean(true);
    return all ? session_set_pending(session, PENDING_FORGETTING, all, error) : error_no_memory(error);
}

/* Stopping needs only the provider. A deletion checks that itself, since it may give resources up. */
static int require_plugins(struct session *session, const struct change *change, memories_error **error)
{
    const char *goal = change->goal ? change->goal : record_goal(session->record);
    if (!strcmp(goal, "deleted"))
        return 0;
    return session_require_open(session, !strcmp(goal, "running"), error);
}

/* Stopping and deleting need only the lease, not access to the nodes. */
static int lock_for(struct session *session, const struct change *change, memories_error **error)
{
    bool deletes = change->goal ? change->reason == FOR_DELETE : record_has_goal(session->record, "deleted");
    if (deletes)
        return session_lock(session, error);

    int failed = change->reason == FOR_STOP ? session_lock(session, error) : session_enter(session, error);
    if (!failed && change->goal)
        failed = session_refuse_deleted(session, error);
    return failed;
}

/* A deployment that runs again has not necessarily got the change that `resume` was meant to finish. */
static int report_rollback(struct session *session, json_object *undone, memories_error **error)
{
    if (json_object_is_type(undone, json_type_string))
        return restore_fail_undone(session, undone, error);

    const char *failure = json_object_get_string(pending_get(session->record, PENDING_ROLLED_BACK));
    if (!failure)
        return 0;
    if (!undone) {
        session_printf(session, MEMORIES_EVENT_WARNING, NULL, "the last update of %s was rolled back: %s", session->id,
                       failure);
        return 0;
    }

    error_set(error, MEMORIES_FAILED, "the interrupted update was rolled back; %s has its previous configuration",
              session->id);
    error_cause(error, "%s", failure);
    error_hint(error, "fix the cause of the failure, and update again");
    return MEMORIES_FAILED;
}

/* A person's `resume` does ask for the failed change. */
static bool ends_only_backup(const struct session *session, const struct change *change)
{
    return change->reason == FOR_RESUME && session->context->purpose.remark && after_failure_is_pending(session);
}

/* A first deployment that has failed deletes itself, and that may be finished. */
static int check_protection(const struct session *session, const struct change *change, uint32_t flags,
                            memories_error **error)
{
    if (change->reason == FOR_STOP || record_has_goal(session->record, "deleted"))
        return 0;
    if (change->reason == FOR_DELETE)
        return protection_refuse(session, "its deletion", error);
    return protection_refuse_consent(session, flags, error);
}

/* Sets *before to a copy of the record, once the session is locked. */
static int carry_out(struct session *session, const struct change *change, uint32_t flags, json_object **before,
                     memories_error **error)
{
    session_set_reason(session, change->reason);
    int failed = FIRST_FAILURE(require_plugins(session, change, error), require_power(session, change, error),
                               lock_for(session, change, error));
    *before = json_copy(session->record);
    if (!failed)
        failed = check_protection(session, change, flags, error);
    if (!failed && change->reason == FOR_DELETE && !(flags & MEMORIES_ALLOW_DATA_LOSS))
        failed = uses_refuse_deletion(session, error);
    if (!failed) /* the recorded goal may have changed before the lock was taken */
        failed = require_plugins(session, change, error);
    if (!failed && change->reason == FOR_STOP)
        failed = copies_require_saved(session, NULL, error);
    if (!failed && ends_only_backup(session, change))
        return after_failure_finish(session, error);
    if (!failed && change->reason == FOR_RESUME && !(flags & MEMORIES_NO_WAIT))
        failed = action_resume(session, error);
    if (failed)
        protection_amend_hints(session, error);
    if (failed || !session->lease)
        return failed;

    if (change->reason == FOR_STOP)
        written_files_remember(session);
    if (change->reason == FOR_DELETE && !record_has_goal(session->record, "deleted")) {
        inventory_warn_of_deletion(session, NULL);
        archiver_warn_of_deletion(session);
    }

    const char *goal = change->goal ? change->goal : record_goal(session->record);
    /* Nodes that are restarted get as much time from the topology as after a start. */
    session_set_reason(session, !change->goal && pending_restarts_nodes(session->record) ? FOR_START : change->reason);
    if (flags & MEMORIES_ALLOW_DATA_LOSS && !strcmp(goal, "running"))
        failed = replacement_allow(session, error);
    if (!failed && !strcmp(goal, "stopped") && !strcmp(record_status(session->record), "running"))
        forget_learn(session, true);
    if (!failed && change->reason == FOR_DELETE)
        failed = note_forgetting(session, flags, error);
    if (!failed)
        failed = session_set_goal(session, goal, status_under_way(change, session->record), error);
    if (failed)
        return failed;
    session_warn_missing(session);
    session_audit(session, reasons[change->reason].word, NULL);
    /* A stop or deletion with MEMORIES_NO_WAIT only records the goal; memories_resume does the work. */
    if (flags & MEMORIES_NO_WAIT && change->goal && strcmp(goal, "running") != 0)
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *undone = json_ref(restore_find_undone(session));
    failed = session_realize(session, !(flags & MEMORIES_NO_WAIT), &problem);
    goal = record_goal(session->record);
    if (!strcmp(goal, "running") && !watchdog_finishes_one_turn(session)) /* it may finish an update */
        rollback_if_due(session, true, &problem);
    else if (!strcmp(goal, "deleted"))
        deletion_name_left(session, &problem);
    error_move(error, STEAL(problem));
    if (failed || change->reason != FOR_RESUME || !record_has_goal(session->record, "running"))
        return failed;
    return report_rollback(session, undone, error);
}

/* Who names a deployment by the beginning of its id may have meant another one. */
static void say_which_is_deleted(struct session *session, const char *given)
{
    const char *name = record_name(session->record);
    if (!strcmp(given, session->id) || (name && !strcmp(given, name)))
        return;
    session_printf(session, MEMORIES_EVENT_WARNING, "loss",
                   "\"%s\" is a prefix of %s%s%s%s, which will be deleted with all its data", given, session->id,
                   name ? " (" : "", name ? name : "", name ? ")" : "");
}

static struct session *open_session(memories_context *context, const char *id, const struct change *change,
                                    uint32_t flags, memories_error **error)
{
    bool deletes = change->reason == FOR_DELETE;
    uint32_t used = MEMORIES_FROM_CACHE | (change->reason == FOR_STOP ? 0 : MEMORIES_ALLOW_DATA_LOSS);
    if (deletes ? forget_begin_change(context, flags, error) : context_begin_change(context, flags, used, error))
        return NULL;
    AUTO_ERROR memories_error *problem = NULL;
    struct session *session = forget_find_session(context, id, flags, &problem);
    AUTO_JSON json_object *record = !session && deletes ? find_record(context, id, NULL) : NULL;
    if (record && memories_error_code(problem) != MEMORIES_CANCELLED)
        deletion_offer_way_out(record_id(record), &problem);
    error_move(error, STEAL(problem));
    return session;
}

static memories_deployment *change_goal(memories_context *context, const char *id, const struct change *change,
                                        uint32_t flags, memories_error **error)
{
    AUTO_SESSION struct session *session = open_session(context, id, change, flags, error);
    if (!session)
        return NULL;
    if (change->goal && !strcmp(change->goal, "deleted"))
        say_which_is_deleted(session, id);
    if (change->reason == FOR_RESUME && migration_is_unfinished(session->record)) {
        AUTO_JSON json_object *serving = migration_resume(session, error);
        return serving && !migration_report_failure(session, error) ? outcome_of(serving, error) : NULL;
    }
    if (change->reason == FOR_RESUME && migration_guard_deletion(session, error))
        return NULL;

    AUTO_JSON json_object *before = NULL;
    int failed = carry_out(session, change, flags, &before, error);
    if (!failed && change->reason == FOR_RESUME)
        failed = migration_report_failure(session, error);
    return failed ? NULL : outcome_since(session, before, change->no_changes, error);
}

memories_deployment *memories_stop(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    static const struct change stop = { FOR_STOP, "stopped", "the deployment was already stopped" };
    return change_goal(context, id, &stop, flags, error);
}

memories_deployment *memories_start(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    static const struct change start = { FOR_START, "running", "the deployment was already running" };
    return change_goal(context, id, &start, flags, error);
}

memories_deployment *memories_delete(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    return change_goal(context, id, &(struct change){ .reason = FOR_DELETE, .goal = "deleted" }, flags, error);
}

memories_deployment *memories_resume(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    static const struct change resume = { .reason = FOR_RESUME,
                                          .no_changes = "there was no interrupted work to finish" };
    return change_goal(context, id, &resume, flags, error);
}
