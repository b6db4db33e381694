/* watchdog.c - a way back on this machine, see watchdog.h */
#include "operations/node/watchdog.h"

#include <inttypes.h>
#include <unistd.h>

#include "common/product/installation.h"
#include "core/base/error.h"
#include "operations/session/cancel.h"
#include "operations/session/lease.h"
#include "operations/session/recording.h"

/* In the background, because the program waits for this session to end. */
#define IN_BACKGROUND "{ \"$@\" </dev/null >/dev/null 2>&1 & }\n"
/* A machine that was suspended for longer has slept. */
#define SLEEP_MS 1000

static bool is_caller(const struct session *session)
{
    return json_says(session->context->purpose.remark, "program", "watchdog");
}

/* way: NULL if the program is to start now. */
int watchdog_open(struct session *session, enum watchdog_task task, struct way_back **way, memories_error **error)
{
    const memories_context *context = session->context;
    AUTO_FREE char *program = text_format("%s/memories-watchdog", installed_helpers().path);
    if (!program || is_caller(session) || access(program, X_OK)) /* one of its own would make it immortal */
        return !program ? error_no_memory(error) : way ? 0 : MEMORIES_NOT_FOUND;
    AUTO_FREE char *script =
        text_format("%s%s" IN_BACKGROUND, way ? script_way_back : "", way ? "await_operator || " : "");
    AUTO_FREE char *revision = text_format("%" PRId64, lease_revision(session->lease->fence));
    const char *how_far = task == WATCHDOG_FINISH ? "finish" : "start";
    const char *plugin_path = context->plugin_path ? context->plugin_path : "";
    const char *const command[] = {
        "sh", "-c", script, "sh", program, session->id, revision, how_far, context->state_dir, plugin_path, NULL
    };
    if (!script || !revision)
        return error_no_memory(error);
    return way ? way_back_open_here(session, command, way, error)
               : child_run(&(struct child){ .arguments = command }, &(struct child_result){ 0 });
}

bool watchdog_close(struct session *session, struct way_back *way, bool has_started)
{
    struct child_result result;
    bool is_due = way && !has_started && (session_has_lost_lease(session) || session_detect_lease_loss(session));
    if (is_due)
        way_back_leave(way);
    way_back_take(way, 0, &result);
    return is_due;
}

/* ---- Which work it takes over ---- */

bool watchdog_finishes_one_turn(const struct session *session)
{
    return is_caller(session) && session_has_turns(session);
}

bool watchdog_is_for_all(const struct session *session)
{
    return pending_get(session->record, PENDING_UNTRIED) && !session_has_turns(session);
}

static bool restores_over_data(const struct session *session)
{
    return pending_get(session->record, PENDING_RESTORING) && !pending_is_restoring(session->record, "read") &&
           record_has_worked(session->record);
}

int watchdog_guard_restore(struct session *session, struct way_back **way, memories_error **error)
{
    int failed = restores_over_data(session) ? watchdog_open(session, WATCHDOG_FINISH, way, error) : 0;
    if (*way)
        way_back_end_on_cancel(*way);
    return failed;
}

void watchdog_hand_over(struct session *session, int64_t suspended_ms, memories_error **error)
{
    if (!record_has_goal(session->record, "running") || !(watchdog_is_for_all(session) || restores_over_data(session)))
        return;
    bool is_stopped = session_is_cancelled_by_caller(session);
    bool goes_on = suspended_ms <= SLEEP_MS && !is_stopped && !watchdog_open(session, WATCHDOG_FINISH, NULL, NULL);
    memories_error *outage = NULL;
    error_set(&outage, MEMORIES_BUSY, "%s may not serve requests until this operation is finished%s", session->id,
              goes_on ? "; the operation continues in the background, unless another process has taken it over" : "");
    error_hint(&outage,
               "check the status with: memories status %s; if the shared state's bucket is unavailable, "
               "finish the operation with: memories resume %s --from-cache",
               session->id, session->id);
    error_chain(error, outage);
}
