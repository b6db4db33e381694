/* renew.c - brings new certificates to the nodes, see realize.h */
#include "operations/realize/realize.h"

#include "core/base/error.h"
#include "operations/converge/converge.h"
#include "operations/converge/power.h"
#include "operations/converge/run.h"
#include "operations/pki/sites.h"
#include "operations/realize/create.h"
#include "operations/realize/ship.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

int renew_staying(struct session *session, bool *all, memories_error **error)
{
    AUTO_JSON json_object *others = session_find_lost(session, error);
    if (!others || session_add_unwanted(session, others, error))
        return MEMORIES_FAILED;
    *all = !json_object_object_length(others);
    return session_run_engine_except(session, record_resources(session->record), false,
                                     &(struct engine_exceptions){ .nodes = others }, error);
}

/* Nodes that were all restarted work together again before one of them is changed for another reason: then they take
 * turns. What keeps them from working may be what the caller is about to change. */
static int settle_renewal(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = session_converge(session, &problem);
    if (failed == MEMORIES_CANCELLED || failed == MEMORIES_BUSY)
        return error_move(error, STEAL(problem));
    if (failed) {
        session_say(session, MEMORIES_EVENT_WARNING, NULL, memories_error_message(problem));
        return 0;
    }
    if (secrets_rotation(session->secrets) == ROTATION_AT_ONCE)
        failed = session_advance_rotation(session, error);
    return failed ? failed : session_judge_certificates(session, error);
}

int renew_if_expired(struct session *session, memories_error **error)
{
    bool all = false;
    int failed = session_judge_certificates(session, error);
    if (failed || !session->command.certificates_ended)
        return failed;
    failed = FIRST_FAILURE(session_prepare_secrets(session, error), renew_staying(session, &all, error));
    return !failed && all ? settle_renewal(session, error) : failed;
}

static int distribute_round(struct session *session, memories_error **error)
{
    session_say(session, MEMORIES_EVENT_PHASE, "rotate",
                secrets_rotation(session->secrets) == ROTATION_SIGN
                    ? "giving all nodes certificates from the new certificate authority"
                    : "the old certificate authority is no longer trusted");
    int failed = FIRST_FAILURE(session_prepare_secrets(session, error), create_all(session, error),
                               session_certify_gateways(session, error), session_converge(session, error));

    ship_mark_outdated(session); /* the shipments have the certificate of the previous round */
    if (!failed)
        failed = ship_late(session, error);
    if (!failed && !session->pass.shipped && sites_in(record_spec(session->record)))
        failed = ship_all(session, error);
    return failed;
}

int renew_finish_rotation(struct session *session, memories_error **error)
{
    int failed = 0;
    while (!failed && secrets_rotation(session->secrets) != ROTATION_NONE) {
        if (secrets_rotation(session->secrets) == ROTATION_SIGN) /* earlier, a restart would cut off their orders */
            failed = sites_rotate_keys(session->secrets, record_spec(session->record), error);
        if (!failed)
            failed = session_advance_rotation(session, error);
        if (!failed && secrets_rotation(session->secrets) != ROTATION_NONE)
            failed = distribute_round(session, error);
    }
    return failed;
}
