/* run.c - runs the engine for a session, and waits until the topology works as a whole */
#include "operations/converge/run.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/certificates.h"
#include "operations/converge/gate.h"
#include "operations/converge/repeat.h"
#include "operations/converge/replacement.h"
#include "operations/converge/traffic.h"
#include "operations/converge/watch.h"
#include "operations/data/data_disks.h"
#include "operations/node/watchdog.h"
#include "operations/session/addresses.h"
#include "operations/session/topology_request.h"

/* The programs are first looked at after this time, so that a deployment which works sooner needs no such call. */
#define FIRST_LOOK_MS 500
/* The default of update.watch_s. */
#define WATCH_S 10

/* The restart of a service that the topology has to do, or NULL. */
static json_object *restart_of_topology(const struct session *session)
{
    return pending_restarts_nodes(session->record) ? NULL : pending_get(session->record, PENDING_RESTART);
}

static bool has_new_programs(json_object *record)
{
    return json_get_bool(pending_get(record, PENDING_UNTRIED), "new_programs", false);
}

/* How long the nodes' programs are to be watched, because they are of a version that has not worked yet; else 0. */
static int64_t watch_ms_of(json_object *record)
{
    json_object *wish = json_get_object(record_config(record), "update");
    return has_new_programs(record) ? json_get_int(wish, "watch_s", WATCH_S) * 1000 : 0;
}

static int store_result(struct session *session, json_object *answer, memories_error **error)
{
    json_object *result = json_get_object(answer, "result");
    AUTO_JSON json_object *changes = json_object_new_object();
    AUTO_JSON json_object *resources = balancer_of(session->record) ? session_recorded(session, NULL) : NULL;
    if (record_set_result(changes, result ? json_ref(result) : json_object_new_object()) ||
        entrances_put(session, resources, record_result(changes)) ||
        (restart_of_topology(session) && pending_put(changes, session->record, PENDING_RESTART, NULL)))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}

/* Calls the topology's `converge` until the answer is "done". The nodes' resources do not change meanwhile. */
static int converge(struct session *session, bool releases_data, json_object *ignored, json_object **answer,
                    memories_error **error)
{
    json_object *unchanged = ignored ? ignored : session->engine.held_nodes;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *request = session_topology_request(session, reasons[session->reason].word, resources, error);
    if (!request)
        return MEMORIES_NO_MEMORY;
    json_object *restart = releases_data ? NULL : restart_of_topology(session);
    int64_t watch_ms = watch_ms_of(session->record);
    AUTO_JSON json_object *disks = session->has_successors ? data_disks_sound(session, resources) : NULL;
    bool is_booting = json_first_entry(disks);
    if ((releases_data && json_set_bool(request, "release_data", true)) ||
        (releases_data && !pending_get(session->record, PENDING_RESTORING) &&
         json_set_bool(request, "for_backup", true)) ||
        json_set_optional_ref(request, "restart", restart) || certificates_tell_authority(session->secrets, request) ||
        json_fill(request, JSON_OPTIONAL_REF("shipped", session->shipped),
                  JSON_OPTIONAL_REF("stopped", session->stopped), JSON_OPTIONAL_REF("unchanged", unchanged)) ||
        (!record_has_worked(session->record) && json_set_bool(request, "never_worked", true)) ||
        (is_booting && json_set_bool(request, "booting", true)) ||
        (watch_ms && json_set_int(request, "watch_ms", watch_ms)) ||
        (pending_is_restoring(session->record, "check") && json_set_bool(request, "restored", true)))
        return error_no_memory(error);
    int64_t now_ms = clock_monotonic_ms();
    AUTO_WATCH struct watch watch = { session,
                                      resources,
                                      ignored,
                                      .began_ms = now_ms,
                                      .look_ms = now_ms + FIRST_LOOK_MS,
                                      .is_new = has_new_programs(session->record) };
    const struct session_steps steps = { .slot_name = "converge",
                                         .request = request,
                                         .doing = releases_data ? "waiting until no program uses the data"
                                                                : "waiting until it works as a whole",
                                         .too_late = "did not work",
                                         .extra_ms = watch_ms,
                                         .judges_version = !releases_data,
                                         .amend = watch_programs,
                                         .user_data = &watch };
    return session_repeat(session, &steps, answer, error);
}

int session_converge(struct session *session, memories_error **error)
{
    return session_converge_except(session, NULL, error);
}

int session_converge_except(struct session *session, json_object *unchanged, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    int failed = session->topology->ops.topology.converge ? converge(session, false, unchanged, &answer, error) : 0;
    bool is_judged = failed && error && *error && (*error)->is_unhealthy;
    AUTO_JSON json_object *resources = failed == MEMORIES_TIMEOUT ? session_recorded(session, NULL) : NULL;
    if (failed && failed != MEMORIES_CANCELLED && failed != MEMORIES_BUSY && failed != MEMORIES_NO_MEMORY)
        error_from_converge(error, !session_is_cut_off_from_all(session, resources) &&
                                       (is_judged || failed != MEMORIES_TIMEOUT || !session_is_out_of_time(session)));
    json_replace(&session->converged, json_ref(answer));
    return failed ? failed : store_result(session, answer, error);
}

int session_quiesce(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    int failed = session->topology->ops.topology.converge ? converge(session, true, NULL, &answer, error) : 0;
    if (!failed && !pending_get(session->record, PENDING_RESTORING))
        session->stopped = json_ref(json_get_object(answer, "stopped"));
    return failed;
}

int session_start_stopped(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    return converge(session, false, NULL, &answer, error);
}

static int supply_changed(struct session *session, memories_error **error)
{
    return session->ship_early ? session->ship_early(session, error) : 0;
}

static int gate(void *user_data, memories_error **error)
{
    return FIRST_FAILURE(supply_changed(user_data, error), session_converge(user_data, error));
}

static json_object *choose_turn(json_object *waiting, void *user_data, memories_error **error)
{
    struct session *session = user_data;
    const struct gate next = { waiting, session->engine.max_unavailable, GATE_FOR_BOOTING };
    AUTO_JSON json_object *turn = NULL;
    if (supply_changed(session, error)) /* the last turn may be that of a run which was interrupted */
        return NULL;
    return gate_next_turn(session, &next, &turn, error) || traffic_rest(session, turn, error) ? NULL : STEAL(turn);
}

/* A node that is off for its update can't start itself. */
static int approve(const struct plan *plan, void *user_data, memories_error **error)
{
    struct session *session = user_data;
    int failed = FIRST_FAILURE(replacement_approve(plan, session, error), data_disks_note_plan(session, plan, error),
                               growth_note(session, plan, error), new_keys_make(session, plan, error));
    if (!failed && plan->unit_count && !session->watchdog)
        failed = watchdog_open(session, WATCHDOG_START, &session->watchdog, error);
    session->has_run_plans = true;
    return failed;
}

int session_run_engine(struct session *session, json_object *desired, bool stopped, memories_error **error)
{
    return session_run_engine_except(session, desired, stopped, &(struct engine_exceptions){ 0 }, error);
}

int session_run_engine_except(struct session *session, json_object *desired, bool stopped,
                              const struct engine_exceptions *exceptions, memories_error **error)
{
    session_fill_engine(session);
    session->engine.except = *exceptions;
    session->engine.gate = gate;
    session->engine.choose_turn = choose_turn;
    session->engine.approve = approve;
    session->engine.is_seen = session_has_seen(session);
    session->seen_ms = 0;
    int failed = engine_run(&session->engine, desired, stopped, error);
    watchdog_close(session, STEAL(session->watchdog), !failed || watchdog_is_for_all(session));
    if (failed == MEMORIES_CANCELLED && atomic_load(&session->lease_lost)) {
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
