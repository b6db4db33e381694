/* cancel.c - cancellation, and the errors that end all work, see cancel.h */
#include "operations/session/cancel.h"

#include "operations/session/lease.h"
#include "operations/session/options.h"

bool session_is_cancelled_by_caller(const struct session *session)
{
    if (session_has_lost_lease(session))
        return atomic_load(&session->renewal.was_cancelled);
    return atomic_load(&session->context->cancel);
}

int session_cancelled(struct session *session, memories_error **error)
{
    if (session_has_lost_lease(session)) {
        store_refresh(session->store, error); /* a shared store knows why */
        return error_set(error, MEMORIES_BUSY, "another process has taken over the work on %s", session->id);
    }

    error_set(error, MEMORIES_CANCELLED, "stopped on request");
    error_deployment_hint(error, "continue with: memories resume %s", session->id);
    return MEMORIES_CANCELLED;
}

bool session_can_go_on(const struct session *session, const memories_error *error)
{
    if (!error || error->locks_out || session_is_out_of_time(session))
        return false;

    int code = memories_error_code(error);
    return code != MEMORIES_CANCELLED && code != MEMORIES_BUSY && code != MEMORIES_NO_MEMORY;
}
