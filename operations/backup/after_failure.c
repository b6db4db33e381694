/* after_failure.c - ends a backup without applying the recorded design, see after_failure.h */
#include "operations/backup/after_failure.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/hooks.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/converge.h"
#include "operations/converge/power.h"
#include "operations/session/lease.h"
#include "operations/session/recording.h"

static int record_backup(struct session *session, const char *status, json_object *stopped, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    json_object *work = json_build(JSON_TEXT("status", status), JSON_OPTIONAL_REF("stopped", stopped));
    if (!work || pending_put(changes, session->record, PENDING_FAILURE, work) || record_set_status(changes, status))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

int after_failure_record(struct session *session, const char *status, memories_error **error)
{
    return record_backup(session, status, session->command.stopped, error);
}

int after_failure_record_halt(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *way_back = NULL;
    if (restore_is_live(session->topology)) /* the halt reports a failure */
        restore_live_ask_way_back(session, &way_back, NULL);
    return record_backup(session, "stopping", json_get_object(way_back, "stopped"), error);
}

/* Earlier releases leave the entry in the record when they begin other work. */
bool after_failure_is_pending(const struct session *session)
{
    json_object *work = pending_get(session->record, PENDING_FAILURE);
    if (!json_says(work, "status", record_status(session->record)) || !record_has_goal(session->record, "running"))
        return false;
    return !restore_is_live(session->topology) || json_get(work, "stopped");
}

/* The failed change may be why they don't work, so this is not repeated. */
static int start_programs(struct session *session, memories_error **error)
{
    session_recall_stopped(session, json_get(pending_get(session->record, PENDING_FAILURE), "stopped"));
    int failed = session_start_stopped(session, error);
    if (failed && !session_has_lost_lease(session))
        session_settle(session, "failed", NULL);
    return failed;
}

static int start(struct session *session, memories_error **error)
{
    if (restore_is_live(session->topology))
        return start_programs(session, error);
    if (hooks_are_given(session))
        return hooks_end(session, NULL, error);
    if (node_data_are_here(session->provider))
        return power_switch_with_others(session, NULL, NULL, false, error);
    if (pending_is_restoring(session->record, "read"))
        return restore_method_of(session)->fill(session, error);
    return 0;
}

int after_failure_finish(struct session *session, memories_error **error)
{
    return FIRST_FAILURE(start(session, error), session_settle(session, "failed", error));
}
