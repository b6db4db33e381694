/* restart.c - switches machines off and on again, see restart.h */
#include "operations/converge/restart.h"

#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/blueprint.h"
#include "operations/converge/power.h"
#include "operations/converge/run.h"
#include "operations/node/watchdog.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"

typedef int switch_fn(struct session *session, json_object *chosen, bool stopped, memories_error **error);

/* What was switched off is switched on again also after a request to stop, and by the watchdog after a kill. */
static int restart(struct session *session, json_object *chosen, switch_fn *switch_chosen, const char *doing,
                   memories_error **error)
{
    AUTO_JSON json_object *names = json_keys(chosen);
    AUTO_FREE char *listed = names ? json_join(names, NULL, ", ", SIZE_MAX) : NULL;
    if (!listed)
        return error_no_memory(error);

    session_printf(session, MEMORIES_EVENT_PHASE, "restart", "%s: %s", doing, listed);
    session_audit(session, "restart", json_ref(chosen));
    struct way_back *way = NULL;
    int failed =
        FIRST_FAILURE(watchdog_open(session, WATCHDOG_START, &way, error), switch_chosen(session, chosen, true, error),
                      switch_chosen(session, chosen, false, error));
    if (failed && atomic_load(&session->context->cancel) && !session_has_lost_lease(session)) {
        memories_error *problem = NULL;
        context_hold_cancel(session->context);
        if (switch_chosen(session, chosen, false, &problem))
            error_chain(error, problem);
        context_release_cancel(session->context);
    }

    watchdog_close(session, way, !failed);
    return failed;
}

/* {key: true} of the resources that belong to no node, such as a load balancer. New reference. */
static json_object *find_shared(json_object *resources)
{
    AUTO_JSON json_object *keys = json_object_new_object();
    json_each(resources, resource)
        if (!resource_node(resource) && json_set_bool(keys, resource_key(resource), true))
            return NULL;
    return STEAL(keys);
}

/* Unlike power_switch_only, this also brings the nodes to their desired state. */
static int switch_as_desired(struct session *session, json_object *chosen, bool stopped, memories_error **error)
{
    AUTO_JSON json_object *nodes = json_except(record_nodes(session->record), "name", chosen);
    AUTO_JSON json_object *others = nodes ? json_name_set(nodes, "name") : NULL;
    json_object *desired = record_resources(session->record);
    AUTO_JSON json_object *shared = find_shared(desired);
    if (!others || !shared)
        return error_no_memory(error);

    const struct engine_exceptions exceptions = { .nodes = others, .kept_running = shared };
    return session_run_engine_except(session, desired, stopped, &exceptions, error);
}

int session_restart_nodes(struct session *session, json_object *chosen, const char *doing, memories_error **error)
{
    return restart(session, chosen, switch_as_desired, doing, error);
}

int session_restart_at_once(struct session *session, json_object *chosen, memories_error **error)
{
    int failed = power_require_switchable(session, chosen, error);
    return failed ? failed : restart(session, chosen, power_switch_only, "restarting", error);
}

int session_restart_keys(struct session *session, json_object *keys, const char *doing, memories_error **error)
{
    return restart(session, keys, power_switch_keys, doing, error);
}

int session_require_restartable(struct session *session, memories_error **error)
{
    if (!blueprint_is_on_this_machine(session->provider))
        return 0;

    AUTO_BLUEPRINT struct blueprint blueprint = { .spec = json_ref(record_spec(session->record)),
                                                  .notes = json_object_new_array(),
                                                  .reason = "restart" };
    if (!blueprint.notes)
        return error_no_memory(error);
    return blueprint_prepare(session->provider, session->instance, &session->environment,
                             record_choices(session->record), &blueprint, error);
}
