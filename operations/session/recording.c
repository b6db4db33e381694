/* recording.c - keeps a session's record equal to the stored one, see recording.h */
#include "operations/session/recording.h"

#include "core/base/json.h"
#include "operations/packing/packing.h"
#include "operations/record/upgrade.h"
#include "operations/session/filter.h"
#include "operations/session/lease.h"
#include "operations/shared/shared.h"

int session_use_record(struct session *session, json_object *record, memories_error **error)
{
    json_replace(&session->record, record);
    admission_learn(&session->admission, record);
    session->environment.admission = session->tunnels ? NULL : &session->admission;

    if (record_upgrade(record))
        return error_no_memory(error);

    /* A deployment whose rows can't be read can still be stopped and deleted. */
    bool is_damaged = filter_learn(session, REGISTER_WITH_ROWS, NULL);
    return is_damaged ? filter_learn(session, REGISTER_CURRENT, error) : 0;
}

static int note_changes(struct session *session, json_object *changes, memories_error **error)
{
    if (json_set_all(session->record, changes))
        return error_no_memory(error);
    if (record_choices(changes))
        admission_learn(&session->admission, session->record);
    return filter_learn(session, REGISTER_CURRENT, error);
}

int session_update(struct session *session, json_object *changes, memories_error **error)
{
    AUTO_JSON json_object *owned = changes;
    const struct secret_register secrets = session_register(session);
    bool has_late_readers = filter_has_late_readers(session, owned);

    int failed =
        FIRST_FAILURE(shared_upload_bundles(session->store, record_config(owned), error),
                      register_preserve(&secrets, session->lease->fence, owned, error),
                      store_deployment_update(session->store, session->id, session->lease->fence, owned, error),
                      note_changes(session, owned, error));
    if (failed || !has_late_readers)
        return failed;
    return filter_await_readers(session, error);
}

int session_set_pending(struct session *session, enum pending work, json_object *value, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (pending_put(changes, session->record, work, value))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* PENDING_FAILURE belongs to the work that has set the previous status. */
static int put_status(const struct session *session, json_object *changes, const char *status)
{
    if (pending_get(session->record, PENDING_FAILURE) && pending_put(changes, session->record, PENDING_FAILURE, NULL))
        return MEMORIES_NO_MEMORY;
    return record_set_status(changes, status);
}

int session_set_goal(struct session *session, const char *goal, const char *status, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if ((goal && record_set_goal(changes, goal)) || put_status(session, changes, status))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

int session_settle(struct session *session, const char *status, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (put_status(session, changes, status))
        return error_no_memory(error);

    shared_sweep_bundles(session->store);
    return FIRST_FAILURE(session_unlock_with(session, changes, error), note_changes(session, changes, error));
}

int session_put_sources(const struct session *session, json_object *changes)
{
    const struct packing *packing = session->context->packing;
    AUTO_JSON json_object *sources = NULL;
    int failed =
        sources_merge(pending_get(session->record, PENDING_SOURCES), packing ? packing->sources : NULL, &sources);
    if (failed || !sources)
        return failed;
    return pending_put(changes, session->record, PENDING_SOURCES, json_ref(sources));
}

int session_refuse_deleted(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "deleted"))
        return 0;

    error_set(error, MEMORIES_CONFLICT, "%s is being deleted", session->id);
    error_hint(error, "finish with: memories delete %s", session->id);
    return MEMORIES_CONFLICT;
}

int session_require_running(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "stopped"))
        return 0;

    error_set(error, MEMORIES_CONFLICT, "%s is stopped", session->id);
    error_hint(error, "start the deployment first: memories start %s", session->id);
    return MEMORIES_CONFLICT;
}

bool session_has_turns(const struct session *session)
{
    return session->topology->ops.topology.status && json_count(record_nodes(session->record)) > 1 &&
           json_get_int(json_get_object(record_spec(session->record), "rollout"), "max_unavailable", 0);
}
