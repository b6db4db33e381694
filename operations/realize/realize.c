/* realize.c - walks the path to the recorded goal, and handles its failure */
#include "operations/realize/realize.h"

#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/restore.h"
#include "operations/converge/copies.h"
#include "operations/logs/consoles.h"
#include "operations/logs/service_tail.h"
#include "operations/node/watchdog.h"
#include "operations/realize/paths.h"
#include "operations/realize/settle.h"
#include "operations/realize/switching.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/secrets.h"
#include "operations/status/programs.h"
#include "operations/transfer/transfer.h"

/* The flags that a step may have in order to be taken. */
static unsigned conditions_of(const struct session *session, bool wait)
{
    unsigned conditions = ELSE_SWITCH_ON;
    conditions |= wait ? IF_WAITING : IF_NOT_WAITING;
    if (session->options.reason == FOR_START)
        conditions |= IF_START;
    if (session_traits(session)->repairs)
        conditions |= IF_HEAL;
    return conditions;
}

static int walk(struct session *session, const struct step *path, bool wait, memories_error **error)
{
    reconcile_pass_clear(&session->pass);
    session->pass.leads_to_running = path == path_to_running;

    unsigned conditions = conditions_of(session, wait);
    for (const struct step *step = path; step->take && session->lease; step++) {
        if (step->flags & ~conditions)
            continue;

        int failed = step->take(session, error);
        if (failed && step->flags & ELSE_SWITCH_ON)
            switch_on_others(session, error);
        if (failed)
            return failed;
    }
    return 0;
}

static int try_running(struct session *session, json_object *previous, bool wait, memories_error **error)
{
    int failed = 0;
    if (pending_get(session->record, PENDING_RESTORING))
        failed = FIRST_FAILURE(transfer_adopt_tokens(session, error), session_prepare_secrets(session, error));
    if (!failed)
        failed = restore_begin(session, error);
    if (!failed && previous)
        failed = settle_beside_unseen(session, previous, error);
    if (failed)
        return failed;

    /* A restore always waits, because it is rolled back unless the deployment works. */
    bool must_wait = wait || pending_get(session->record, PENDING_RESTORING);
    return walk(session, path_to_running, must_wait, error);
}

/* If a restore has failed with *problem, runs the deployment with its previous data. */
static void roll_back_restore(struct session *session, int code, memories_error **problem)
{
    bool was_tried = pending_is_restoring(session->record, "check");
    if (!restore_undo(session, code, problem))
        return;

    AUTO_ERROR memories_error *again = NULL;
    if (walk(session, path_to_running, true, &again))
        error_chain(problem, STEAL(again));
    else
        *problem = restore_blame(session, was_tried, *problem);
}

static int realize_running(struct session *session, json_object *previous, bool wait, memories_error **error)
{
    struct way_back *watchdog = NULL;
    int failed = watchdog_guard_restore(session, &watchdog, error);
    if (failed) {
        watchdog_close(session, watchdog, true);
        return failed;
    }

    memories_error *problem = NULL;
    failed = try_running(session, previous, wait, &problem);
    if (failed)
        roll_back_restore(session, failed, &problem);

    watchdog_close(session, watchdog, true);
    return failed ? error_move(error, problem) : 0;
}

/* For how long this machine has slept since its boot. */
static int64_t suspended_ms(void)
{
    return clock_boot_ms() - clock_monotonic_ms();
}

/* The record says what became of a failed run, so that list shows it; the error itself is what the caller gets. */
static void note_failure(struct session *session, int code, const memories_error *error)
{
    AUTO_ERROR memories_error *ignored = NULL;
    session_audit(session, code == MEMORIES_CANCELLED ? "interrupted" : "failed", error ? error_to_json(error) : NULL);
    if (!session->lease || session_has_lost_lease(session))
        return;
    if (code == MEMORIES_CANCELLED)
        session_settle(session, "interrupted", &ignored);
    else
        session_set_goal(session, NULL, "failed", &ignored); /* a first deployment may still be deleted again */
}

int session_realize_shipments(struct session *session, const char *status, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = walk(session, path_to_shipped, true, &problem);
    if (!failed)
        return session_settle(session, status, error);

    note_failure(session, failed, problem);
    error_deployment(&problem, session->id);
    return error_move(error, STEAL(problem));
}

int session_realize(struct session *session, bool wait, memories_error **error)
{
    return session_realize_beside_nodes(session, NULL, wait, error);
}

int session_realize_beside_nodes(struct session *session, json_object *previous, bool wait, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *goal = record_goal(session->record);
    int64_t suspended_before_ms = suspended_ms();
    session->command.winds_down = !strcmp(goal, "deleted") || !strcmp(record_status(session->record), "stopping");

    int failed;
    if (!strcmp(goal, "deleted"))
        failed = walk(session, path_to_deleted, wait, &problem);
    else if (!strcmp(goal, "stopped"))
        failed = walk(session, path_to_stopped, wait, &problem);
    else
        failed = realize_running(session, previous, wait, &problem);
    if (!failed)
        return record_note_client(session->record, session->secrets, error);

    if (session->lease && store_refresh(session->store, error)) { /* whatever has failed, this is the reason */
        error_deployment(error, session->id);
        watchdog_hand_over(session, suspended_ms() - suspended_before_ms, error);
        return MEMORIES_BUSY;
    }

    if (!strcmp(goal, "running")) {
        programs_explain(session, &problem);
        service_tail_explain(session, &problem);
        copies_explain(session, &problem);
        consoles_tell(session, problem);
        protection_amend_hints(session, &problem);
    }

    bool is_over = !session->lease; /* the deployment works, and nothing is left to do */
    note_failure(session, failed, problem);
    if (!is_over)
        error_deployment(&problem, session->id);
    error_move(error, STEAL(problem));
    return failed;
}
