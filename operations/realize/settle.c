/* settle.c - the steps that end a path: they store the status and release the lease, see settle.h */
#include "operations/realize/settle.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/restore.h"
#include "operations/context/unwell.h"
#include "operations/converge/traffic.h"
#include "operations/logs/consoles.h"
#include "operations/node/watchdog.h"
#include "operations/realize/assess.h"
#include "operations/realize/create.h"
#include "operations/realize/forget_secrets.h"
#include "operations/realize/realize.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/status/roles.h"

int settle_note_working(struct session *session, memories_error **error)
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

static void audit_running(struct session *session, const char *reason)
{
    AUTO_FREE char *message = reason ? text_format("degraded: %s", reason) : NULL;
    session_audit(session, "running", message ? json_build(JSON_TEXT("message", message)) : NULL);
}

int settle_running(struct session *session, memories_error **error)
{
    forget_learn(session, false);
    forget_secrets(session, false);

    AUTO_JSON json_object *checks = traffic_await_addresses(session, error);
    if (!checks)
        return atomic_load(&session->context->cancel) ? MEMORIES_CANCELLED : MEMORIES_FAILED;

    if (json_find(checks, "result", "failed"))
        consoles_tell_unreached(session);

    AUTO_JSON json_object *verdict = assess_converged(session, checks, error);
    if (!verdict)
        return MEMORIES_FAILED;

    const char *reason = json_get_string(verdict, "message");
    audit_running(session, reason);
    unwell_note(session->context->state_dir, session->id, reason != NULL);

    int failed = FIRST_FAILURE(restore_report_undone(session, error), session_settle(session, "running", error));
    if (failed)
        return failed;

    if (json_count(checks) && json_set(record_result(session->record), "address_checks", STEAL(checks)))
        return error_no_memory(error);
    if (record_set_status(session->record, assess_summary(verdict)))
        return error_no_memory(error);
    return 0;
}

int settle_stopped(struct session *session, memories_error **error)
{
    forget_secrets(session, true);
    session_audit(session, "stopped", NULL);
    return session_settle(session, "stopped", error);
}

int settle_untouched(struct session *session, bool wait, memories_error **error)
{
    int failed = session_settle(session, record_status(session->record), error);
    if (failed || !wait)
        return failed;

    bool is_cheap = json_get_bool(session->provider->description, "cheap_read", false);
    return is_cheap || unwell_is_noted(session->context->state_dir, session->id) ? assess_result(session, 0, error) : 0;
}

int settle_beside_unseen(struct session *session, json_object *previous, memories_error **error)
{
    /* Only a running deployment is rolled back. */
    const char *status = session->options.reason == FOR_ROLL_BACK ? "running" : record_status(previous);
    AUTO_JSON json_object *seen = NULL;
    int failed = unseen_pass_by(session, previous, &seen, error);
    if (failed || !session->command.passes_unseen)
        return failed;

    failed = settle_note_working(session, error);
    if (failed)
        return failed;

    if (text_equals(status, "running"))
        audit_running(session, "the state of a node is unknown");
    unwell_note(session->context->state_dir, session->id, true);

    failed = session_settle(session, status, error);
    if (failed)
        return failed;

    if (roles_refresh(session->record, seen) || record_set_status(session->record, "degraded"))
        return error_no_memory(error);
    return 0;
}

int settle_unchecked(struct session *session, memories_error **error)
{
    return session_settle(session, session_traits(session)->unseen, error);
}

int settle_if_rolling(struct session *session, memories_error **error)
{
    bool must_wait = session->pass.has_leaving;
    int failed = must_wait ? 0 : create_is_in_turns(session, &must_wait, error);
    return failed || !must_wait ? failed : settle_unchecked(session, error);
}

int settle_after_batch(struct session *session, memories_error **error)
{
    if (!watchdog_finishes_one_turn(session))
        return 0;

    int failed =
        session->pass.has_leaving ? 0 : create_interrupted(session, error); /* it would delete those that leave */
    return failed ? failed : settle_unchecked(session, error);
}
