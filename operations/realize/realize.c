/* realize.c - the main path: the steps from what exists to the recorded goal, in their order */
#include "operations/realize/realize.h"

#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/hooks.h"
#include "operations/backup/restore.h"
#include "operations/context/unwell.h"
#include "operations/converge/copies.h"
#include "operations/converge/run.h"
#include "operations/converge/traffic.h"
#include "operations/logs/consoles.h"
#include "operations/logs/service_tail.h"
#include "operations/node/watchdog.h"
#include "operations/realize/action.h"
#include "operations/realize/create.h"
#include "operations/realize/deletion.h"
#include "operations/realize/forget_secrets.h"
#include "operations/realize/orphans.h"
#include "operations/realize/power.h"
#include "operations/realize/release.h"
#include "operations/realize/restarts.h"
#include "operations/realize/revive.h"
#include "operations/realize/ship.h"
#include "operations/session/addresses.h"
#include "operations/session/secrets.h"
#include "operations/shared/shared.h"
#include "operations/status/programs.h"
#include "operations/team/sharing.h"
#include "operations/uses/uses.h"

/* ---- Steps that have no file of their own ---- */

static int find_leaving(struct session *session, memories_error **error)
{
    return session_has_leaving(session, &session->has_leaving, error);
}

static int settle_unseen(struct session *session, memories_error **error)
{
    return session_settle(session, reasons[session->reason].unseen, error);
}

/* A caller who does not wait leaves the rest to memories_resume, if nodes have to be released or to take turns. */
static int leave_to_resume(struct session *session, memories_error **error)
{
    bool must_wait = session->has_leaving;
    int failed = must_wait ? 0 : create_is_in_turns(session, &must_wait, error);
    return failed || !must_wait ? failed : settle_unseen(session, error);
}

static int finish_turn(struct session *session, memories_error **error)
{
    if (!watchdog_finishes_one_turn(session))
        return 0;
    int failed = session->has_leaving ? 0 : create_interrupted(session, error); /* it would delete those that leave */
    return failed ? failed : settle_unseen(session, error);
}

/* The topology has to reach the nodes to release some: they need valid certificates, and have to be switched on. */
static int release_leaving(struct session *session, memories_error **error)
{
    bool all;
    int failed = session->has_leaving && session->certificates_ended ? renew_staying(session, &all, error) : 0;
    if (!failed && session->has_leaving && session->topology->ops.topology.release)
        failed = switch_on_members(session, error);
    return FIRST_FAILURE(failed, copies_await(session, error), session_release(session, error));
}

/* The deployment works: a later failure is not the fault of the last update. */
static int note_working(struct session *session, memories_error **error)
{
    json_object *record = session->record, *untried = pending_get(record, PENDING_UNTRIED);
    json_object *failure = json_get(untried, "failure");
    AUTO_JSON json_object *changes = json_object_new_object();
    if (!untried)
        return 0;
    if (pending_put(changes, record, PENDING_UNTRIED, NULL) ||
        (failure && pending_put(changes, record, PENDING_ROLLED_BACK, json_ref(failure))))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* Why finished work does not count as "running"; NULL if it does. dead: a failed check of an address, or NULL. */
static const char *degraded_reason(const struct session *session, bool has_its_data, json_object *dead)
{
    if (!has_its_data)
        return "its data needs attention";
    if (!json_get_bool(session->converged, "degraded", false))
        return json_get_string(dead, "message");
    return json_get_string_or(session->converged, "degraded_reason", "the topology gave no reason");
}

static void audit_running(struct session *session, const char *reason)
{
    AUTO_FREE char *message = reason ? text_format("degraded: %s", reason) : NULL;
    session_audit(session, "running", message ? json_build(JSON_TEXT("message", message)) : NULL);
}

/* Lost data and dead addresses leave no work to finish, so the record says "running". The result must not. */
static int settle_running(struct session *session, memories_error **error)
{
    bool has_its_data = copies_note(session);
    forget_learn(session, false);
    forget_secrets(session, false);
    AUTO_JSON json_object *checks = traffic_await_addresses(session, error);
    if (!checks)
        return atomic_load(&session->context->cancel) ? MEMORIES_CANCELLED : MEMORIES_FAILED;
    json_object *dead = json_find(checks, "result", "failed");
    if (dead)
        consoles_tell_unreached(session);
    const char *reason = degraded_reason(session, has_its_data, dead);
    bool is_well = !reason;
    audit_running(session, reason);
    unwell_note(session->context->state_dir, session->id, !is_well);
    int failed = session_settle(session, "running", error);
    if (!failed && json_count(checks) && json_set(record_result(session->record), "address_checks", STEAL(checks)))
        return error_no_memory(error);
    return !failed && !is_well && record_set_status(session->record, "degraded") ? error_no_memory(error) : failed;
}

static int fetch_bundles(struct session *session, memories_error **error)
{
    return shared_fetch_bundles(session->context, record_config(session->record), error);
}

static int drain_archive(struct session *session, memories_error **error)
{
    archiver_drain(session);
    return 0;
}

/* The next start restarts all nodes. */
static int drop_restart(struct session *session, memories_error **error)
{
    return pending_restarts_nodes(session->record) ? session_set_pending(session, PENDING_RESTART, NULL, error) : 0;
}

static int settle_stopped(struct session *session, memories_error **error)
{
    forget_secrets(session, true);
    session_audit(session, "stopped", NULL);
    return session_settle(session, "stopped", error);
}

/* The deployment keeps the status that it had before the update. Only a running one is rolled back. */
static int settle_beside_unseen(struct session *session, json_object *former, memories_error **error)
{
    const char *status = session->reason == FOR_ROLL_BACK ? "running" : record_status(former);
    int failed = unseen_pass_by(session, former, error);
    if (failed || !session->passes_unseen || (failed = note_working(session, error)))
        return failed;
    if (text_equals(status, "running"))
        audit_running(session, "the state of a node is unknown");
    unwell_note(session->context->state_dir, session->id, true);
    failed = session_settle(session, status, error);
    return !failed && record_set_status(session->record, "degraded") ? error_no_memory(error) : failed;
}

/* ---- The paths ---- */

enum {
    ALWAYS = 0,
    IF_WAITING = 1 << 0, /* the caller waits until the deployment works */
    IF_NOT_WAITING = 1 << 1,
    IF_START = 1 << 2,
    IF_HEAL = 1 << 3,
    ELSE_SWITCH_ON = 1 << 4, /* no condition: if the step fails, the nodes that it has not reached are switched on */
};

/* A path ends with its first failure, with a step that settles the status, or with NULL. */
struct step {
    session_step *take;
    unsigned flags;
};

static const struct step to_running[] = {
    { action_drop_if_moot, ALWAYS },
    { ship_foresee, IF_WAITING },
    { sharing_note_design, ALWAYS },
    { fetch_bundles, ALWAYS },
    { session_prepare_secrets, ALWAYS },
    { find_leaving, ALWAYS },
    { leave_to_resume, IF_NOT_WAITING | IF_START },
    { finish_turn, IF_NOT_WAITING | ELSE_SWITCH_ON },
    { release_leaving, ELSE_SWITCH_ON },
    { reservation_make, ELSE_SWITCH_ON },
    { create_before_revoking, ELSE_SWITCH_ON },
    { create_all, ELSE_SWITCH_ON },
    { uses_enter, ALWAYS },
    { growth_finish, IF_WAITING }, /* a program may have ended for want of room */
    { session_revive, IF_WAITING | IF_HEAL },
    { session_revive_others, IF_WAITING },
    { restore_fill, ALWAYS },
    { ship_all, IF_WAITING },
    { archiver_note_release, IF_WAITING },
    { restarts_take_turns, IF_WAITING },
    { session_certify_gateways, ALWAYS }, /* the nodes have their addresses only now */
    { session_converge, IF_WAITING },
    { ship_late, IF_WAITING },
    { traffic_await, IF_WAITING },
    { hooks_catch_up, IF_WAITING },
    { archiver_supply, IF_WAITING },
    { restore_end, ALWAYS },
    { renew_finish_rotation, IF_WAITING },
    { session_drop_revoked_tokens, IF_WAITING },
    { note_working, IF_WAITING },
    { uses_leave, IF_WAITING },
    { uses_warn_of_users, ALWAYS },
    { action_catch_up, IF_WAITING },
    { orphans_remove, ALWAYS },
    { orphans_stop_former, IF_WAITING },
    { kept_warn, ALWAYS },
    { settle_unseen, IF_NOT_WAITING },
    { settle_running, IF_WAITING },
    { NULL, 0 },
};

static const struct step to_stopped[] = {
    { action_drop_if_moot, ALWAYS }, /* first: it must not come back after a stop that fails */
    { uses_warn_of_users, ALWAYS },
    { drain_archive, IF_WAITING },
    { switch_off_all, ALWAYS },
    { uses_enter, ALWAYS }, /* a cloud gives the addresses of stopped nodes to strangers */
    { drop_restart, ALWAYS },
    { session_drop_revoked_tokens, ALWAYS },
    { orphans_stop_former, ALWAYS }, /* or a stopped deployment would still run somewhere */
    { settle_stopped, ALWAYS },
    { NULL, 0 },
};

static const struct step to_deleted[] = {
    { action_drop_if_moot, ALWAYS }, { uses_warn_of_users, ALWAYS },     { deletion_remove_resources, ALWAYS },
    { uses_leave, ALWAYS },          { deletion_remove_record, ALWAYS }, { NULL, 0 },
};

static int walk(struct session *session, const struct step *path, bool wait, memories_error **error)
{
    unsigned holds = ELSE_SWITCH_ON | (wait ? IF_WAITING : IF_NOT_WAITING) |
                     (session->reason == FOR_START ? IF_START : 0) | (session->reason == FOR_HEAL ? IF_HEAL : 0);
    json_object_put(STEAL(session->shipped));
    json_object_put(STEAL(session->shipped_early));
    session->ship_early = path == to_running ? ship_early : NULL;
    /* Settling gives the lease back. */
    for (const struct step *step = path; step->take && session->lease; step++) {
        int failed = step->flags & ~holds ? 0 : step->take(session, error);
        if (failed && step->flags & ELSE_SWITCH_ON)
            switch_on_others(session, error);
        if (failed)
            return failed;
    }
    return 0;
}

/* With restored data this waits in any case until the deployment works: if it does not, the former data come back. */
static int realize_running(struct session *session, json_object *former, bool wait, memories_error **error)
{
    memories_error *problem = NULL;
    struct way_back *way = NULL;
    int failed = watchdog_guard_restore(session, &way, error);
    if (failed) {
        watchdog_close(session, way, true);
        return failed;
    }
    if (pending_get(session->record, PENDING_RESTORING))
        failed = session_prepare_secrets(session, &problem);
    if (!failed)
        failed = FIRST_FAILURE(
            restore_begin(session, &problem), former ? settle_beside_unseen(session, former, &problem) : 0,
            walk(session, to_running, wait || pending_get(session->record, PENDING_RESTORING), &problem));
    bool was_tried = pending_is_restoring(session->record, "check");
    if (failed && restore_undo(session, failed, &problem)) {
        AUTO_ERROR memories_error *again = NULL;
        if (walk(session, to_running, true, &again))
            error_chain(&problem, STEAL(again));
        else
            problem = restore_blame(session, was_tried, problem);
    }
    watchdog_close(session, way, true);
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
    if (!session->lease || atomic_load(&session->lease_lost))
        return;
    if (code == MEMORIES_CANCELLED)
        session_settle(session, "interrupted", &ignored);
    else
        session_set_goal(session, NULL, "failed", &ignored); /* a first deployment may still be deleted again */
}

int session_realize(struct session *session, bool wait, memories_error **error)
{
    return session_realize_beside_nodes(session, NULL, wait, error);
}

int session_realize_beside_nodes(struct session *session, json_object *former, bool wait, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *goal = record_goal(session->record);
    int64_t suspended_before_ms = suspended_ms();
    int failed;
    session->winds_down = !strcmp(goal, "deleted") || !strcmp(record_status(session->record), "stopping");
    if (!strcmp(goal, "deleted"))
        failed = walk(session, to_deleted, wait, &problem);
    else if (!strcmp(goal, "stopped"))
        failed = walk(session, to_stopped, wait, &problem);
    else
        failed = realize_running(session, former, wait, &problem);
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
    }
    bool is_over = !session->lease; /* the deployment works, and nothing is left to do */
    note_failure(session, failed, problem);
    if (!is_over)
        error_deployment(&problem, session->id);
    error_move(error, STEAL(problem));
    return failed;
}
