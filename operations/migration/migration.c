/* migration.c - opens the two deployments, takes the phases in turn, and handles a failure; see migration.h */
#include <unistd.h>

#include "common/base/clock.h"
#include "core/base/json.h"
#include "operations/backup/restore.h"
#include "operations/converge/admit.h"
#include "operations/converge/replacement.h"
#include "operations/migration/steps.h"
#include "operations/node/watchdog.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/uses/uses.h"

/* ---- The phases ---- */

static migration_step *const steps[MIGRATION_UNDONE + 1] = {
    [MIGRATION_PREPARE] = forward_prepare, [MIGRATION_COPY] = forward_copy,    [MIGRATION_START] = forward_start,
    [MIGRATION_FINISH] = forward_finish,   [MIGRATION_ABORT] = backward_abort, [MIGRATION_LEAVE] = backward_leave,
    [MIGRATION_RETURN] = backward_return,
};

static enum migration_phase phase_of(const struct migration *migration)
{
    return migration_phase_of(migration->journal);
}

static bool is_before_finish(const struct migration *migration)
{
    return phase_of(migration) >= MIGRATION_PREPARE && phase_of(migration) < MIGRATION_FINISH;
}

static bool is_undoing(const struct migration *migration)
{
    return phase_of(migration) == MIGRATION_LEAVE || phase_of(migration) == MIGRATION_RETURN;
}

static int take_phases(struct migration *migration, memories_error **error)
{
    int failed = 0;
    while (!failed && steps[phase_of(migration)])
        failed = steps[phase_of(migration)](migration, error);
    return failed;
}

/* ---- Whether there is a way back ---- */

/* The file with the source's data, until the target has finished its restore; or NULL. Borrowed. */
static const char *copy_of_data(const struct migration *migration)
{
    json_object *restore = migration->target ? pending_get(migration->target->record, PENDING_RESTORING) : NULL;
    const char *path = json_get_string(restore, "file");
    return path && !access(path, R_OK) ? path : NULL;
}

static void name_copy_of_data(const struct migration *migration, memories_error **error)
{
    const char *path = copy_of_data(migration);
    if (path)
        error_cause(error,
                    "the migrated data is in %s, which `memories deploy --from` can read; copy that file first, "
                    "because `resume` and `delete` can remove it",
                    path);
}

static int refuse_unseen_source(const struct migration *migration, json_object *resources, memories_error **error)
{
    const char *id = migration->source->id;
    json_each(resources, resource) {
        if (!resource_is_unseen(resource))
            continue;

        error_set(error, MEMORIES_CONFLICT,
                  "the old deployment %s can't be reached, so the migration can't be undone; nothing was changed", id);
        error_cause(error, "the state of %s is unknown", resource_key(resource));
        error_hint(error, "repeat this command when its machine responds; for details, run: memories status %s", id);
        return MEMORIES_CONFLICT;
    }
    return 0;
}

static int refuse_lost_source(const struct migration *migration, json_object *resources, memories_error **error)
{
    struct session *source = migration->source;
    AUTO_JSON json_object *losses =
        replacement_losses_of(source, record_spec(source->record), record_resources(source->record), resources, error);
    json_object *loss = json_find_true(losses, "gone");
    if (!loss)
        return losses ? 0 : MEMORIES_FAILED;

    error_set(error, MEMORIES_CONFLICT,
              "the old deployment %s is lost, so the migration can't be undone; nothing was changed", source->id);
    error_cause(error, "%s %s", json_get_string(loss, "node"), json_get_string(loss, "reason"));
    const char *copy = copy_of_data(migration);
    if (migration->target && phase_of(migration) < MIGRATION_DONE)
        error_hint(error, "finish the migration with: memories resume %s", migration->target->id);
    else if (copy)
        error_hint(error,
                   "copy %s, which has the migrated data; then delete both deployments, and run: memories deploy "
                   "--from COPY --name NAME",
                   copy);
    else
        error_hint(error, "to return to a single node, deploy a backup: memories deploy --from FILE --name NEW");
    return MEMORIES_CONFLICT;
}

/* The way back first stops or deletes the target, which from the phase START on may have the last copy of the data. */
static int require_usable_source(const struct migration *migration, memories_error **error)
{
    if (phase_of(migration) < MIGRATION_START)
        return 0;

    AUTO_JSON json_object *resources = session_probe(migration->source, NULL, error);
    if (!resources)
        return MEMORIES_FAILED;
    return FIRST_FAILURE(refuse_unseen_source(migration, resources, error),
                         refuse_lost_source(migration, resources, error));
}

/* ---- A failure ---- */

/* The advice of the first error may be about a deployment that no longer exists. */
static void drop_advice(memories_error *error)
{
    for (; error; error = error->next) {
        if (error->hint_needs_deployment)
            free(STEAL(error->hint));
        error->hint_needs_deployment = false;
        free(STEAL(error->deployment_id));
    }
}

/* The journal has the cause until a user has seen it. If this process is killed, the next one passes it on. */
static int begin_rollback(struct migration *migration, const memories_error *cause, memories_error **error)
{
    struct session *source = migration->source;
    const char *detail = memories_error_cause(cause);
    AUTO_FREE char *message =
        text_format("%s%s%s", memories_error_message(cause), detail ? ": " : "", detail ? detail : "");
    if (message)
        json_set_string(migration->journal, "failure", filter_text(source, message));

    int failed = handover_enter(migration, MIGRATION_ABORT, error);
    if (!source->context->purpose.remark)
        json_object_object_del(migration->journal, "failure");
    return failed;
}

static void report_no_way_back(const struct migration *migration, int code, memories_error **error)
{
    memories_error *outcome = NULL;
    error_set(&outcome, code,
              "the migration is not rolled back, because the old deployment is lost or can't be reached");
    name_copy_of_data(migration, &outcome);
    error_hint(&outcome,
               "remove the cause, and finish with: memories resume %s; if `memories status %s` shows that the old "
               "deployment is lost permanently, first run: memories delete %s",
               migration->target->id, migration->source->id, migration->source->id);
    error_chain(error, outcome);
}

static void roll_back(struct migration *migration, int code, memories_error **error)
{
    if (migration->target && require_usable_source(migration, NULL)) {
        report_no_way_back(migration, code, error);
        return;
    }

    struct session *source = migration->source;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = FIRST_FAILURE(begin_rollback(migration, *error, &problem), take_phases(migration, &problem));
    drop_advice(*error);

    memories_error *outcome = NULL;
    if (failed) {
        error_set(&outcome, code, "rolling back to %s also failed", source->id);
        error_hint(&outcome, "fix the cause of the failure, and run: memories resume %s", source->id);
    } else {
        error_set(&outcome, code, "the migration was rolled back; %s is serving as before",
                  uses_name_of(source->record));
    }
    error_chain(error, outcome);
    error_chain(error, STEAL(problem));
}

/* The advice has the id, so that nothing adds the usual one for a failed deployment, which is to delete it. */
static void leave_to_user(struct migration *migration, int code, memories_error **error)
{
    struct session *target = migration->target;
    if (phase_of(migration) == MIGRATION_START)
        handover_enter(migration, MIGRATION_FINISH, NULL); /* if that fails, `resume` repeats the phase */

    /* A pending restore bars `update`. A live one has nothing left to do in this phase. */
    if (target->lease && restore_is_live(target->topology) && pending_is_restoring(target->record, "check"))
        restore_end(target, NULL);

    const char *id = target->id;
    bool takes_update = !pending_get(target->record, PENDING_RESTORING);
    AUTO_FREE char *update = takes_update ? text_format(", if necessary with `memories update %s FILE`", id) : NULL;

    memories_error *outcome = NULL;
    if (migration->source) {
        const char *options = forward_may_have_writes(migration) ? "--undo --allow-data-loss" : "--undo";
        error_set(&outcome, code, "the migration is not rolled back, because %s may have accepted writes",
                  uses_name_of(target->record));
        error_hint(&outcome,
                   "roll back with: memories migrate %s %s; or remove the cause%s, and finish with: memories resume %s",
                   id, options, update ? update : "", id);
    } else {
        error_set(&outcome, code, "the migration is not rolled back, because the old deployment is deleted");
        name_copy_of_data(migration, &outcome);
        error_hint(&outcome, "remove the cause%s, and finish with: memories resume %s", update ? update : "", id);
    }
    error_chain(error, outcome);
}

static void report_failed_undo(const struct migration *migration, int code, memories_error **error)
{
    const char *source = migration->source->id, *target = migration->target->id;
    const char *backup = json_get_string(migration->journal, "backup");

    memories_error *outcome = NULL;
    error_set(&outcome, code, "the rollback of the migration is not finished, so the deployment may be down");
    if (backup)
        error_cause(&outcome, "the data of the new deployment is saved in %s", backup);

    bool has_source_failed = phase_of(migration) == MIGRATION_RETURN && code != MEMORIES_CANCELLED;
    if (has_source_failed)
        error_hint(&outcome,
                   "fix the cause, and run `memories resume %s`; or delete the old deployment and its data with "
                   "`memories delete %s`, and start the new one again with `memories resume %s`",
                   source, source, target);
    else
        error_hint(&outcome, "continue with: memories resume %s", source);
    error_chain(error, outcome);
}

/* Neither Ctrl-C nor the time limit may leave the clients without a server. */
static void handle_failure(struct migration *migration, int code, memories_error **error)
{
    struct session *source = migration->source;
    struct session *any = source ? source : migration->target;
    if (code == MEMORIES_BUSY)
        return;
    if (is_undoing(migration) && source && migration->target)
        report_failed_undo(migration, code, error);
    if (phase_of(migration) > MIGRATION_FINISH)
        return;

    context_hold_cancel(any->context);
    session_set_timeout(any, 0);
    if (migration->target)
        session_adopt_limit(migration->target);

    if (source && is_before_finish(migration) && !forward_may_have_writes(migration))
        roll_back(migration, code, error);
    else if (migration->target)
        leave_to_user(migration, code, error);
    context_release_cancel(any->context);
}

/* Returns the record of the deployment that serves. */
static json_object *run(struct migration *migration, memories_error **error)
{
    memories_error *problem = NULL;
    int failed = take_phases(migration, &problem);
    if (failed)
        handle_failure(migration, failed, &problem);
    if (migration->source)
        watchdog_close(migration->source, STEAL(migration->watchdog), true);
    if (failed) {
        error_move(error, problem);
        return NULL;
    }

    struct session *serving = phase_of(migration) == MIGRATION_DONE ? migration->target : migration->source;
    session_audit(serving, "migrate", json_copy(migration->journal));
    return record_note_client(serving->record, serving->secrets, error) ? NULL : json_ref(serving->record);
}

/* ---- A new migration ---- */

static json_object *new_journal(const struct session *source, const struct session *target, json_object *forecast)
{
    static const char *const foreseen[] = { "name",     "source_name",   "target_name", "inherited",
                                            "has_data", "builds_beside", "announced",   NULL };
    AUTO_JSON json_object *journal = json_build(JSON_TEXT("source", source->id), JSON_TEXT("target", target->id));
    if (json_take_members(journal, forecast, foreseen) || migration_set_phase(journal, MIGRATION_PREPARE))
        return NULL;
    return STEAL(journal);
}

/* The source's journal comes first, so that no target exists which `resume` would not find by it. */
json_object *migration_begin(struct session *source, struct session *target, json_object *record, json_object *forecast,
                             memories_error **error)
{
    AUTO_JSON json_object *journal = new_journal(source, target, forecast);
    AUTO_JSON json_object *earlier = json_ref(pending_get(source->record, PENDING_MIGRATION));
    if (!journal || record_set_name(record, json_get_string(journal, "target_name")) ||
        pending_put(record, record, PENDING_MIGRATION, json_copy(journal)))
        return error_null(error);

    session_pass_migration(source);
    session_pass_migration(target);
    if (session_set_pending(source, PENDING_MIGRATION, json_copy(journal), error))
        return NULL;
    if (session_begin(target, record, error)) {
        session_set_pending(source, PENDING_MIGRATION, STEAL(earlier), NULL);
        return NULL;
    }

    session_audit(target, "deploy", session_shown_config(target, record_config(record)));
    return run(&(struct migration){ .source = source, .target = target, .journal = journal }, error);
}

/* ---- One that is on record ---- */

/* *partner stays NULL if the other deployment is deleted, or belongs to a later migration. */
static int open_partner(struct session *session, struct session **partner, memories_error **error)
{
    json_object *journal = pending_get(session->record, PENDING_MIGRATION);
    const char *id = json_get_string(journal, json_says(journal, "source", session->id) ? "target" : "source");
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(session->context, id, &problem);
    if (!record && memories_error_code(problem) != MEMORIES_NOT_FOUND)
        return error_move(error, STEAL(problem));

    json_object *other = pending_get(record, PENDING_MIGRATION);
    if (!json_says(other, "target", json_get_string(journal, "target")))
        return 0;

    *partner = session_for_record(session->context, record, error);
    if (!*partner)
        return MEMORIES_FAILED;
    session_pass_migration(*partner);
    session_act_on_behalf(*partner);
    if (migration_phase_of(other) == MIGRATION_ABORT)
        return session_enter(*partner, error);

    /* What is left of it may still serve. */
    return FIRST_FAILURE(session_enter(*partner, error), session_refuse_deleted(*partner, error));
}

/* *partner: the caller frees it, and the journal. */
static int open_recorded(struct migration *migration, struct session *session, struct session **partner,
                         memories_error **error)
{
    session_pass_migration(session);
    int failed = FIRST_FAILURE(session_require_open(session, true, error), session_enter(session, error),
                               session_refuse_deleted(session, error));
    if (failed)
        return failed;

    json_object *journal = pending_get(session->record, PENDING_MIGRATION);
    if (migration_phase_of(journal) == MIGRATION_NONE)
        return 0;
    failed = open_partner(session, partner, error);
    if (failed)
        return failed;
    session_act_on_behalf(session); /* its later leases belong to the same work */

    bool is_source = json_says(journal, "source", session->id);
    migration->source = is_source ? session : *partner;
    migration->target = is_source ? *partner : session;
    migration->journal = json_copy(journal);
    if (!migration->journal)
        return error_no_memory(error);

    /* The source may have been lost since the rollback was interrupted. */
    bool deletes_copy = phase_of(migration) == MIGRATION_ABORT && migration->source && migration->target &&
                        record_has_goal(migration->source->record, "stopped");
    return deletes_copy ? require_usable_source(migration, error) : 0;
}

static int refuse_without_source(const struct migration *migration, memories_error **error)
{
    const char *target = migration->target->id;
    error_set(error, MEMORIES_NOT_FOUND, "the old deployment %s, from which %s was migrated, has been deleted",
              json_get_string(migration->journal, "source"), target);

    if (is_undoing(migration))
        error_hint(error, "start the new deployment again with: memories resume %s", target);
    else
        error_hint(error,
                   "if you need the old deployment's data, deploy a backup: memories deploy --from FILE --name NEW");
    return MEMORIES_NOT_FOUND;
}

/* A migration can only go on towards a deployment that still exists. */
static int choose_direction(struct migration *migration, memories_error **error)
{
    enum migration_phase phase = phase_of(migration);
    if (!migration->source && is_undoing(migration))
        return handover_reinstate_target(migration, error);
    if (!migration->source && phase != MIGRATION_START && phase != MIGRATION_FINISH)
        return refuse_without_source(migration, error);
    if (migration->target || phase > MIGRATION_FINISH)
        return 0;

    session_printf(migration->source, MEMORIES_EVENT_WARNING, "migrate",
                   "the migration is rolled back, because its new deployment does not exist; start the migration "
                   "again");
    return handover_enter(migration, MIGRATION_ABORT, error);
}

json_object *migration_resume(struct session *session, memories_error **error)
{
    struct migration migration = { 0 };
    AUTO_SESSION struct session *partner = NULL;
    int failed = open_recorded(&migration, session, &partner, error);
    AUTO_JSON json_object *journal = migration.journal;
    if (failed)
        return NULL;
    if (!journal) /* another process has rolled it back */
        return json_ref(session->record);

    if (migration_is_unfinished(session->record) && choose_direction(&migration, error))
        return NULL;
    return run(&migration, error);
}

int migration_guard_deletion(struct session *session, memories_error **error)
{
    json_object *journal = pending_get(session->record, PENDING_MIGRATION);
    if (migration_phase_of(journal) != MIGRATION_ABORT)
        return 0;

    AUTO_JSON json_object *source = find_record(session->context, json_get_string(journal, "source"), NULL);
    bool awaits_rollback = record_has_goal(source, "stopped") && migration_holds_source(source) &&
                           json_says(pending_get(source, PENDING_MIGRATION), "target", session->id);
    if (!awaits_rollback)
        return 0;

    error_set(error, MEMORIES_CONFLICT,
              "%s is not deleted yet: until the migration is rolled back, it may have the last copy of the data",
              session->id);
    error_hint(error, "finish the rollback with: memories resume %s", record_id(source));
    return MEMORIES_CONFLICT;
}

int migration_report_failure(struct session *session, memories_error **error)
{
    if (!migration_failure(session->record) || session->context->purpose.remark)
        return 0;

    int failed = session->lease ? 0 : session_lock(session, error);
    if (failed || !migration_failure(session->record))
        return failed;

    error_set(error, MEMORIES_FAILED, "the interrupted migration was rolled back; %s is serving as before",
              uses_name_of(session->record));
    error_cause(error, "%s", migration_failure(session->record));
    error_hint(error, "fix the cause, and run again: memories migrate %s FILE", session->id);
    session_set_pending(session, PENDING_MIGRATION, NULL, NULL);
    return MEMORIES_FAILED;
}

/* After the undo nothing can start it. A start that fails ends this refusal too, so a broken target bars no way back.
 */
static int refuse_stopped_target(const struct migration *migration, memories_error **error)
{
    const char *id = migration->target->id;
    error_set(error, MEMORIES_CONFLICT, "%s is stopped, so its writes can't be saved in a backup; nothing was changed",
              id);
    error_hint(error, "run `memories start %s`, and repeat this command, even if the start fails", id);
    return MEMORIES_CONFLICT;
}

static int turn_back(struct migration *migration, uint32_t flags, memories_error **error)
{
    enum migration_phase phase = phase_of(migration);
    if (!migration->source)
        return refuse_without_source(migration, error);
    if (phase > MIGRATION_DONE)
        return 0;
    if (migration->target && store_is_shared(migration->target->store))
        return error_with_hint(
            error, MEMORIES_UNSUPPORTED, "first move the deployment out of the shared state with `memories state pull`",
            "%s is now in the shared state, so the migration can't be undone: its name can't be returned "
            "to the old deployment",
            migration->target->id);

    bool loses_writes = forward_may_have_writes(migration);
    if (loses_writes && !(flags & MEMORIES_ALLOW_DATA_LOSS))
        return error_with_hint(
            error, MEMORIES_CONFLICT,
            "to roll back anyway, add --allow-data-loss; unless the new deployment is broken, the writes "
            "that it has accepted are saved in a backup first",
            "%s lacks the writes that %s has accepted since the migration", migration->source->id,
            migration->target->id);

    if (loses_writes && record_has_goal(migration->target->record, "stopped"))
        return refuse_stopped_target(migration, error);

    int failed = FIRST_FAILURE(loses_writes ? protection_refuse_consent(migration->target, flags, error) : 0,
                               require_usable_source(migration, error));
    if (failed)
        return failed;
    if (is_before_finish(migration) && !loses_writes)
        return handover_enter(migration, MIGRATION_ABORT, error);

    if (loses_writes && json_set_bool(migration->journal, "has_writes", true))
        return error_no_memory(error);
    if (json_set_int(migration->journal, "paused_at_ms", clock_now_ms()))
        return error_no_memory(error);
    return handover_enter(migration, MIGRATION_LEAVE, error);
}

json_object *migration_undo(struct session *session, uint32_t flags, memories_error **error)
{
    if (migration_guard_deletion(session, error))
        return NULL;

    struct migration migration = { 0 };
    AUTO_SESSION struct session *partner = NULL;
    int failed = open_recorded(&migration, session, &partner, error);
    AUTO_JSON json_object *journal = migration.journal;
    if (failed)
        return NULL;
    if (!journal || phase_of(&migration) == MIGRATION_UNDONE) {
        error_set(error, MEMORIES_CONFLICT, "%s has no migration to undo", session->id);
        return NULL;
    }

    return turn_back(&migration, flags, error) ? NULL : run(&migration, error);
}
