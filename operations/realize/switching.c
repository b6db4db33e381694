/* switching.c - the steps that switch nodes on and off, see switching.h */
#include "operations/realize/switching.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/converge/power.h"
#include "operations/realize/create.h"
#include "operations/realize/release.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

/* Waits until members that were switched on are a majority again. Whether nodes can go was decided before. */
static int await_reunion(struct session *session, memories_error **error)
{
    const char *survivor = json_object_get_string(pending_get(session->record, PENDING_SURVIVOR));
    AUTO_ERROR memories_error *problem = NULL;
    release_expect_reunion(session, true);
    int failed =
        session_release_check(session, record_spec(session->record), pending_get(session->record, PENDING_REPLACING),
                              survivor, false, NULL, &problem);
    release_expect_reunion(session, false);
    return failed == MEMORIES_CANCELLED || failed == MEMORIES_BUSY ? error_move(error, STEAL(problem)) : 0;
}

/* {node: true} of those that are to be replaced. New reference; NULL: no memory. */
static json_object *find_replaced(const struct session *session)
{
    return json_name_set(pending_get(session->record, PENDING_REPLACING), NULL);
}

/* The same of those whose data must not come back, as a new cluster is formed without them. */
static json_object *given_up(const struct session *session)
{
    return pending_get(session->record, PENDING_SURVIVOR) ? find_replaced(session) : json_object_new_object();
}

/* That a node can't be switched on may be the very reason why it is replaced. */
static int switch_on_for_release(struct session *session, json_object *left_off, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!power_switch_with_others(session, NULL, left_off, false, &problem))
        return 0;
    AUTO_JSON json_object *replaced = find_replaced(session);
    if (!replaced || json_equal(replaced, left_off) || !session_can_go_on(session, problem))
        return error_move(error, STEAL(problem));
    return power_switch_with_others(session, NULL, replaced, false, error);
}

int switch_on_members(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *left_off = given_up(session);
    AUTO_JSON json_object *recorded = left_off ? session_refresh(session, error) : NULL;
    bool is_off = false;
    if (!left_off)
        return error_no_memory(error);
    if (!recorded)
        return MEMORIES_FAILED;
    json_each(recorded, resource) {
        const char *node = resource_node(resource);
        is_off = is_off || (node && !json_get(left_off, node) && resource_state(resource) == RESOURCE_STOPPED);
    }
    if (!is_off)
        return 0;
    return FIRST_FAILURE(switch_on_for_release(session, left_off, error), await_reunion(session, error));
}

void switch_on_others(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *ignored = NULL;
    AUTO_JSON json_object *left_off = given_up(session);
    if (*error && (*error)->needs_heal && !record_has_unproven_restore(session->record)) {
        if (!power_switch_others(session, false, &ignored))
            session_advise_on_lost(session, error);
    } else if (left_off && session_can_go_on(session, *error) && !pending_get(session->record, PENDING_RESTORING)) {
        power_switch_rest(session, left_off, false, error);
    }
}

static int make_stopped(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = reservation_make_for_new_nodes(session, error);
    if (failed)
        return failed;
    if (late_addresses_are_awaited(record_choices(session->record))) /* such a design must not reach a node */
        return power_switch_with_others(session, NULL, NULL, true, error);

    failed = power_switch_all(session, NULL, true, &problem);
    if (failed && problem && problem->needs_heal)
        failed = power_switch_others(session, true, error);
    else if (failed)
        error_move(error, STEAL(problem));
    return failed;
}

int switch_off_all(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = make_stopped(session, &problem);
    if (!failed)
        return 0;
    if (!session->command.winds_down || !session_can_go_on(session, problem) ||
        power_switch_rest(session, NULL, true, &problem) || !power_is_all_off(session)) {
        error_move(error, STEAL(problem));
        return failed;
    }
    const char *where = memories_error_where(problem);
    AUTO_FREE char *reason = error_reason(problem);
    AUTO_FREE char *text =
        reason ? text_format("all nodes are stopped, but another step of the stop operation is unfinished: %s%s%s",
                             where ? where : "", where ? ": " : "", reason)
               : NULL;
    session_say(session, MEMORIES_EVENT_WARNING, NULL, text ? text : memories_error_message(problem));
    return 0;
}
