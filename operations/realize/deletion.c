/* deletion.c - deletes a deployment as far as that is possible, see deletion.h */
#include "operations/realize/deletion.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/restore_record.h"
#include "operations/context/unwell.h"
#include "operations/converge/power.h"
#include "operations/converge/run.h"
#include "operations/packing/packing.h"
#include "operations/realize/forget_resources.h"
#include "operations/realize/orphans.h"
#include "operations/record/fingerprints.h"
#include "operations/record/warnings.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/tunnel/forwarder.h"

#define KEYS_NAMED_MAX 20

/* The name goes to the audit trail, by which `wait` and `events` still find the deployment. */
static void audit_deletion(struct session *session)
{
    const char *name = record_name(session->record);
    session_audit(session, "deleted", name ? json_build(JSON_TEXT("name", name)) : NULL);
}

static int delete_recorded(struct session *session, memories_error **error)
{
    return session_run_engine(session, NULL, false, error);
}

static int delete_resources(struct session *session, memories_error **error)
{
    static session_step *const steps[] = { orphans_await, delete_recorded, orphans_remove_last };
    AUTO_ERROR memories_error *problems = NULL;
    int failed = 0;
    bool goes_on = true;
    for (size_t i = 0; goes_on && i < ARRAY_COUNT(steps); i++) {
        memories_error *problem = NULL;
        int code = steps[i](session, &problem);
        goes_on = !code || session_can_go_on(session, problem);
        if (!failed)
            failed = code;
        error_chain(&problems, problem);
    }
    error_move(error, STEAL(problems));
    return failed;
}

/* A deployment that is being deleted can't be stopped, so machines that may not be deleted would run on for good. */
static void stop_left(struct session *session, const memories_error *problem)
{
    bool is_denied = false, can_go_on = session->provider->ops.provider.power;
    for (; problem; problem = memories_error_next(problem)) {
        is_denied = is_denied || memories_error_code(problem) == MEMORIES_DENIED;
        can_go_on = can_go_on && session_can_go_on(session, problem);
    }
    if (is_denied && can_go_on)
        power_switch_rest(session, NULL, true, NULL); /* a failure is an event; the error is that of the deletion */
}

static int delete_or_stop(struct session *session, memories_error **error)
{
    int failed = session_require_open(session, false, error);
    if (failed)
        return failed;
    if (record_has_worked(session->record) && !forget_is_for_all(session))
        archiver_drain(session);
    if ((failed = delete_resources(session, error)))
        stop_left(session, *error);
    return failed;
}

int deletion_remove_resources(struct session *session, memories_error **error)
{
    return forget_is_for_all(session) ? forget_all(session, delete_or_stop, error) : delete_or_stop(session, error);
}

int deletion_remove_record(struct session *session, memories_error **error)
{
    const struct secret_register secrets = session_register(session);
    fingerprints_add_register(&secrets);

    int failed = secrets_remove(session->secrets, error);
    if (failed)
        return failed;
    restore_forget(session);
    forwarders_stop(session->context->state_dir, session->id);
    unwell_note(session->context->state_dir, session->id, false);
    warnings_write(session->context->state_dir, session->id, NULL, NULL);
    AUTO_FREE char *measured = text_format("%s" WARNINGS_SPACE, session->id);
    warnings_write(session->context->state_dir, measured ? measured : session->id, NULL, NULL);
    audit_deletion(session);
    failed = store_deployment_delete(session->store, session->id, session->lease->fence, error);
    if (failed)
        return failed;
    packing_sweep(session->context);
    return record_set_status(session->record, "deleted") ? error_no_memory(error) : 0;
}

char *deletion_list_left(struct session *session)
{
    AUTO_JSON json_object *left = session_recorded(session, NULL);
    return json_count(left) ? json_join(left, "key", ", ", KEYS_NAMED_MAX) : strdup("only the deployment's record");
}

#define FORGET_HINT "abandon resources that are permanently gone with: memories delete %s --forget"

void deletion_offer_way_out(const char *id, memories_error **error)
{
    memories_error *more = NULL;
    error_set(&more, memories_error_code(*error), "%s can't be deleted without working plugins and credentials", id);
    error_hint(&more, "fix the cause of the error, or " FORGET_HINT, id);
    error_chain(error, more);
}

void deletion_name_left(struct session *session, memories_error **error)
{
    if (*error && (*error)->locks_out) {
        deletion_offer_way_out(session->id, error);
        return;
    }
    bool is_late = *error && session_is_out_of_time(session);
    AUTO_FREE char *left = is_late || session_can_go_on(session, *error) ? deletion_list_left(session) : NULL;
    if (!left)
        return;
    memories_error *more = NULL;
    error_set(&more, memories_error_code(*error), "%s was only partly deleted; remaining: %s", session->id, left);
    error_hint(&more, "%sfinish with: memories delete %s; or " FORGET_HINT,
               is_late ? "" : "fix the cause of the error, then ", session->id, session->id);
    error_chain(error, more);
}
