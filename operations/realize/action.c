/* action.c - carries out an action of the topology, see action.h */
#include "operations/realize/action.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/repeat.h"
#include "operations/realize/action_order.h"
#include "operations/realize/assess.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* Neither arguments nor result are in the audit trail: they may be secret. */
static void audit(struct session *session, const char *state, const memories_error *problem)
{
    json_object *detail = json_object_new_object();
    json_fill(detail, JSON_TEXT("key", pending_action_name(session->record)), JSON_TEXT("state", state));
    if (problem)
        json_set(detail, "error", error_to_json(problem));
    session_audit(session, "action", detail);
}

static int end(struct session *session, const char *state, const memories_error *problem, memories_error **error)
{
    audit(session, state, problem);
    return session_set_pending(session, PENDING_ACTION, NULL, error);
}

static json_object *take_steps(struct session *session, json_object *order, json_object *request,
                               memories_error **error)
{
    const struct plugin *topology = session->topology;
    if (action_order_renew(order, topology, error))
        return NULL;
    const char *name = json_get_string(order, "action");
    AUTO_JSON json_object *answer = NULL;
    AUTO_FREE char *doing = text_format("running %s", name), *too_late = text_format("did not finish %s", name);
    if (!doing || !too_late || filter_add(session, json_get(order, "secrets")) ||
        json_take_members(request, order, (const char *const[]){ "action", "arguments", "token", NULL }))
        return error_null(error);
    const struct session_steps steps = { .slot_name = "act", .request = request, .doing = doing, .too_late = too_late };
    session->environment.hidden = json_get(order, "secrets");
    int failed = session_repeat(session, &steps, &answer, error);
    session->environment.hidden = NULL;
    json_object *result = failed ? NULL : json_ensure_object(answer, "result");
    return result ? json_ref(result) : error_null(error);
}

/* Replaces the advice to resume where that would not help: it starts no node while others run. */
static void advise(const struct session *session, json_object *request, bool is_pending, memories_error **problem)
{
    const char *down = NULL;
    json_each_while(json_get(request, "nodes"), node, !down)
        if (!json_says(node, "state", "ready"))
            down = json_get_string(node, "name");
    if (!down && is_pending)
        return;
    free(STEAL((*problem)->hint));
    if (down)
        error_hint(problem, "%s is not running; if the action needs that node, repair it with: memories heal %s", down,
                   session->id);
    else
        error_hint(problem, "check the status with: memories status %s", session->id);
}

/* An action stays pending only if the caller has ended the wait. */
static json_object *run(struct session *session, json_object *order, json_object *request, memories_error **error)
{
    memories_error *problem = NULL;
    AUTO_JSON json_object *result = take_steps(session, order, request, &problem);
    if (result)
        return session->lease && end(session, "done", NULL, error) ? NULL : STEAL(result);
    filter_error(session, problem);
    filter_text(session, problem->where);
    bool is_late = problem->code == MEMORIES_TIMEOUT && session_is_out_of_time(session);
    bool is_cancelled = atomic_load(&session->context->cancel);
    bool is_pending = session->lease && (is_late || is_cancelled);
    if (problem->is_from_wait)
        advise(session, request, is_pending, &problem);
    else if (is_cancelled && !is_pending && problem->hint_needs_deployment) /* it says to resume */
        free(STEAL(problem->hint));
    if (is_pending) {
        audit(session, "interrupted", problem);
        error_deployment(&problem, session->id);
    } else if (session->lease) {
        end(session, "failed", problem, NULL);
    }
    error_move(error, problem);
    return NULL;
}

static int record_order(struct session *session, json_object *order, memories_error **error)
{
    AUTO_FREE char *text = json_text(order), *sealed = text ? store_seal(session->store, text, error) : NULL;
    AUTO_JSON json_object *pending = json_object_new_object();
    if (!sealed || json_fill(pending, JSON_TEXT("name", json_get_string(order, "action")), JSON_TEXT("sealed", sealed)))
        return error_no_memory(error);
    int failed = session_set_pending(session, PENDING_ACTION, STEAL(pending), error);
    if (!failed)
        audit(session, "begun", NULL);
    return failed;
}

json_object *action_begin(struct session *session, json_object *order, memories_error **error)
{
    AUTO_JSON json_object *request = session_refreshed_request(session, "action", error);
    if (!request || (session->lease && record_order(session, order, error)))
        return NULL;
    return run(session, order, request, error);
}

/* The result is for the caller, and does not go on record. */
static int finish(struct session *session, memories_error **error)
{
    const char *sealed = json_get_string(pending_get(session->record, PENDING_ACTION), "sealed");
    AUTO_FREE char *text = store_unseal(session->store, sealed, error);
    AUTO_JSON json_object *order = text ? json_parse(text, "the pending action", error) : NULL;
    AUTO_JSON json_object *request = order ? session_refreshed_request(session, "action", error) : NULL;
    if (!json_find(json_get(request, "nodes"), "state", "ready"))
        return request ? 0 : MEMORIES_FAILED;
    audit(session, "resumed", NULL);
    json_object *result = run(session, order, request, error);
    return !result ? MEMORIES_FAILED : record_set_action_result(session->record, result) ? error_no_memory(error) : 0;
}

int action_resume(struct session *session, memories_error **error)
{
    int failed = action_drop_if_moot(session, error);
    if (failed || !pending_action_name(session->record))
        return failed;
    failed = finish(session, error);
    if (failed || pending_action_name(session->record) || !text_equals(record_status(session->record), "running"))
        return failed;
    return FIRST_FAILURE(session_settle(session, "running", error), assess_result(session, 0, error));
}

int action_catch_up(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (pending_action_name(session->record) && finish(session, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "act", "the interrupted action could not be completed: %s",
                       memories_error_message(problem));
    return problem && atomic_load(&session->context->cancel) ? session_cancelled(session, error) : 0;
}

int action_drop_if_moot(struct session *session, memories_error **error)
{
    const char *name = pending_action_name(session->record);
    bool keeps_data = !pending_get(session->record, PENDING_ABANDONED) && !restore_refuse_pending(session, NULL);
    if (!name || (keeps_data && record_has_goal(session->record, "running")))
        return 0;
    session_printf(session, MEMORIES_EVENT_WARNING, "act", "the interrupted action %s was abandoned", name);
    return end(session, "abandoned", NULL, error);
}
