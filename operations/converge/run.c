/* run.c - runs the engine for a session */
#include "operations/converge/run.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/converge.h"
#include "operations/converge/gate.h"
#include "operations/converge/preflight.h"
#include "operations/converge/replacement.h"
#include "operations/converge/shipping.h"
#include "operations/converge/traffic.h"
#include "operations/data/data_disks.h"
#include "operations/node/watchdog.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/resources.h"

/* The user data of the engine's hooks. */
struct run {
    struct session *session;
    struct engine engine;
    struct way_back *watchdog;     /* open while running nodes are changed, or NULL */
    struct drain_renewer *renewer; /* for the nodes of the current batch, or NULL */
};

static void on_event(const struct engine_event *event, void *user_data)
{
    struct run *run = user_data;
    session_on_engine_event(event, run->session);
}

static int supply_changed(struct session *session, memories_error **error)
{
    return session->pass.leads_to_running ? ship_early(session, error) : 0;
}

static int gate(void *user_data, memories_error **error)
{
    struct run *run = user_data;
    return FIRST_FAILURE(supply_changed(run->session, error),
                         session_converge_batch(run->session, run->engine.held_nodes, error));
}

static json_object *choose_turn(json_object *waiting, void *user_data, memories_error **error)
{
    struct run *run = user_data;
    drain_renewer_clear(&run->renewer);
    if (supply_changed(run->session, error)) /* the previous batch may be that of an interrupted run */
        return NULL;

    const struct gate next = { waiting, run->engine.max_unavailable, GATE_FOR_BOOTING };
    AUTO_JSON json_object *turn = NULL;
    int failed = FIRST_FAILURE(gate_next_turn(run->session, &next, &turn, error),
                               traffic_rest(run->session, turn, &run->renewer, error));
    return failed ? NULL : STEAL(turn);
}

static int approve(const struct plan *plan, void *user_data, memories_error **error)
{
    struct run *run = user_data;
    struct session *session = run->session;
    int failed = FIRST_FAILURE(preflight_approve(session, plan, error),
                               replacement_approve(session, plan, &run->engine.except, error),
                               data_disks_note_plan(session, plan, error), growth_note(session, plan, error),
                               new_keys_make(session, plan, error));

    /* A node that is off for its update can't start itself. */
    if (!failed && plan->unit_count && !run->watchdog)
        failed = watchdog_open(session, WATCHDOG_START, &run->watchdog, error);

    session->command.has_run_plans = true;
    session->command.has_operations |= plan->count > 0;
    return failed;
}

int session_run_engine(struct session *session, json_object *desired, bool stopped, memories_error **error)
{
    return session_run_engine_except(session, desired, stopped, &(struct engine_exceptions){ 0 }, error);
}

int session_run_engine_except(struct session *session, json_object *desired, bool stopped,
                              const struct engine_exceptions *exceptions, memories_error **error)
{
    struct run run = { .session = session, .engine = session_engine(session) };
    run.engine.except = *exceptions;
    run.engine.is_seen = session_has_seen(session);
    run.engine.on_event = on_event;
    run.engine.gate = gate;
    run.engine.choose_turn = choose_turn;
    run.engine.approve = approve;
    run.engine.user_data = &run;

    session_mark_stale(session);
    int failed = engine_run(&run.engine, desired, stopped, error);
    drain_renewer_clear(&run.renewer);
    watchdog_close(session, run.watchdog, !failed || watchdog_is_for_all(session));

    if (failed == MEMORIES_CANCELLED && session_has_lost_lease(session)) {
        if (error)
            memories_error_free(STEAL(*error));
        return session_cancelled(session, error);
    }
    return failed;
}

json_object *desired_as_recorded(json_object *recorded)
{
    static const char *const members[] = { "key", "type", "node", "inputs", "depends_on", NULL };
    AUTO_JSON json_object *desired = json_object_new_array();
    json_each(recorded, resource)
        if (json_take_members(json_add_new_object(desired), resource, members))
            return NULL;
    return STEAL(desired);
}
