/* lease.c - a session takes the lease of its deployment, see lease.h */
#include "operations/session/lease.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "operations/record/find.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/lease_renewer.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/wait.h"
#include "operations/shared/shared.h"

#define BUSY_LOOK_MS 100 /* the pause between two looks whether another process still works on the deployment */
/* How long a call waits at least for work that a program does of its own accord. */
#define GIVE_WAY_MS (10 * 60 * 1000)

/* Stops the work: after the lease is lost, the store would refuse every write. */
static void end_work(enum lease_end end, void *user_data)
{
    struct session *session = user_data;
    if (end == LEASE_LOST) {
        if (!atomic_exchange(&session->renewal.is_lost, 1))
            atomic_store(&session->renewal.was_cancelled, atomic_load(&session->context->cancel));
        context_release_cancel(session->context);
    }

    memories_cancel(session->context);
}

bool session_has_lost_lease(const struct session *session)
{
    return atomic_load(&session->renewal.is_lost);
}

bool session_detect_lease_loss(struct session *session)
{
    if (!store_has_lost_lease(session->store))
        return false;

    end_work(LEASE_LOST, session);
    return true;
}

static int keep_lease(struct session *session, memories_error **error)
{
    session->renewal.renewer =
        lease_renewer_new(session->store, session->lease, store_lease_ms(session->store), end_work, session, error);
    return session->renewal.renewer ? 0 : MEMORIES_NO_MEMORY;
}

/* Work with a purpose gives way to work without one (memories_context_set_purpose). Returns whether the holder of
 * the lease does. */
static bool claim_way(struct session *session, json_object *holder, bool is_first)
{
    if (session->context->purpose.remark || !json_get(holder, "reason"))
        return false;

    bool interrupts = session_traits(session)->is_urgent;
    if (is_first)
        session_printf(session, MEMORIES_EVENT_WARNING, "wait", "%s the %s, which is %s",
                       interrupts ? "interrupting" : "waiting for", json_get_string(holder, "program"),
                       json_get_string(holder, "reason"));
    if (interrupts) /* each time: a request ends with the lease, and the program may have taken another one */
        store_lease_interrupt(session->store, session->id, NULL);
    return true;
}

static int take_lease(struct session *session, memories_error **error)
{
    struct lease_purpose any_revision = { .remark = session->context->purpose.remark };
    struct lease_purpose *purpose = session->options.is_on_behalf ? &any_revision : &session->context->purpose;
    int64_t began_ms = clock_monotonic_ms();
    for (bool has_claimed = false;;) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = store_lease_take_for(session->store, session->id, purpose, store_lease_ms(session->store),
                                          &session->lease, &problem);
        int64_t patience_ms = purpose->revision ? 0 : session->context->busy_patience_ms;
        if (claim_way(session, problem ? problem->holder : NULL, !has_claimed)) {
            has_claimed = true;
            patience_ms = patience_ms > GIVE_WAY_MS ? patience_ms : GIVE_WAY_MS;
        }

        AUTO_WAIT struct wait wait = wait_at_most(session, began_ms + patience_ms - clock_monotonic_ms());
        if (failed != MEMORIES_BUSY || wait_is_over(&wait))
            return failed ? error_move(error, STEAL(problem)) : 0;
        if (wait_pause(&wait, BUSY_LOOK_MS, NULL))
            return error_set(error, MEMORIES_CANCELLED, "stopped on request, before any change was made to %s",
                             session->id);
    }
}

/* If an interrupted deployment has the same name, the error says so: somebody may have run the command again. */
static int explain_conflict(struct session *session, json_object *record, memories_error *problem,
                            memories_error **error)
{
    const char *name = record_name(record);
    AUTO_JSON json_object *other = name ? find_record(session->context, name, NULL) : NULL;
    if (!other || !record_is_interrupted(other))
        return error_move(error, problem);

    error_set(error, MEMORIES_CONFLICT, "%s", memories_error_message(problem));
    error_hint(error, "the operation was interrupted: finish it with memories resume %s", name);
    memories_error_free(problem);
    return MEMORIES_CONFLICT;
}

int session_begin(struct session *session, json_object *record, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = FIRST_FAILURE(
        shared_place_new(session->context, record, &session->store, &problem),
        store_deployment_begin(session->store, record, store_lease_ms(session->store), &session->lease, &problem));
    if (failed == MEMORIES_CONFLICT)
        return explain_conflict(session, record, STEAL(problem), error);
    if (failed)
        return error_move(error, STEAL(problem));

    session->admission.is_new = true;
    failed = FIRST_FAILURE(session_use_record(session, json_ref(record), error), keep_lease(session, error));
    if (failed)
        store_deployment_delete(session->store, session->id, session->lease->fence, NULL);
    return failed;
}

/* The previous holder of the lease may have changed the record, the secrets and the configuration. */
static int reload(struct session *session, memories_error **error)
{
    json_object *record = store_deployment_find(session->store, session->id, error);
    if (!record)
        return MEMORIES_NOT_FOUND;

    json_object *config = record_config(record);
    bool is_stale = session->plugins.follows_record && !json_object_equal(config, record_config(session->record));
    bool passes = session->options.knows_migration || session->options.reason == FOR_DELETE ||
                  (session->options.reason == FOR_STOP && migration_has_retired(record));
    int failed =
        FIRST_FAILURE(session_use_record(session, record, error), pending_refuse_moving(record, error),
                      passes ? 0 : migration_refuse_work(record, error), shared_load_secrets(session->store, error));
    if (failed)
        return failed;

    secrets_forget(session->secrets);
    return is_stale ? session_use_config(session, config, error) : 0;
}

int session_lock(struct session *session, memories_error **error)
{
    int failed = take_lease(session, error);
    if (failed) {
        shared_offer_cache(session->store, error);
        return failed;
    }

    failed = FIRST_FAILURE(keep_lease(session, error), shared_note_offline(session->store, error));
    if (failed)
        return failed;

    if (session->context->purpose.remark)
        session_audit(session, "remark", json_ref(session->context->purpose.remark));
    return reload(session, error);
}

void session_unlock(struct session *session)
{
    lease_renewer_free(STEAL(session->renewal.renewer));
    if (session->lease)
        store_lease_release(session->store, STEAL(session->lease));
}

int session_unlock_with(struct session *session, json_object *changes, memories_error **error)
{
    lease_renewer_free(STEAL(session->renewal.renewer));

    int failed = store_deployment_settle(session->store, session->lease, changes, error);
    if (!failed)
        session->lease = NULL;
    return failed;
}
