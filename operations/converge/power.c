/* power.c - switches the machines of a deployment on and off, see power.h */
#include "operations/converge/power.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/run.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

/* ---- Nodes that are left out ---- */

int session_add_unwanted(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *existing = session_recorded(session, error);
    if (!existing)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *wanted = json_name_set(record_resources(session->record), "node");
    AUTO_JSON json_object *others = wanted ? json_except(existing, "node", wanted) : NULL;
    AUTO_JSON json_object *unwanted = others ? json_name_set(others, "node") : NULL;
    if (!unwanted || json_set_all(nodes, unwanted))
        return error_no_memory(error);
    return 0;
}

/* ---- Switching ---- */

static bool is_switchable(struct session *session, json_object *resource)
{
    enum resource_state state = resource_state(resource);
    return engine_is_machine(session->provider, resource) && (state == RESOURCE_READY || state == RESOURCE_STOPPED) &&
           !resource_doubt(resource);
}

/* Adds the recorded machine unchanged and without dependencies, so that only its power changes. */
static int add_as_it_is(json_object *desired, json_object *resource)
{
    static const char *const members[] = { "key", "type", "node", "inputs", NULL };
    return json_take_members(json_add_new_object(desired), resource, members);
}

struct choice {
    const char *by;     /* "node" or "key" */
    json_object *names; /* {name: true} */
};

static bool is_chosen(json_object *resource, const struct choice *choice)
{
    const char *name = json_get_string(resource, choice->by);
    return name && json_get(choice->names, name);
}

/* only: those that are switched beside `wanted`; NULL: all machines. */
static int switch_machines(struct session *session, json_object *wanted, const struct choice *only, json_object *lost,
                           bool stopped, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    AUTO_JSON json_object *desired = json_object_new_array(), *keys = json_object_new_object();
    AUTO_JSON json_object *known = json_index(wanted, "key");
    int failed = !desired || !keys || !known || json_add_all(desired, wanted);
    if (!recorded)
        return MEMORIES_FAILED;
    json_each_while(recorded, resource, !failed) {
        const char *key = resource_key(resource);
        bool is_switched = is_switchable(session, resource) && (!only || is_chosen(resource, only));
        if (!json_get(known, key))
            failed = is_switched ? add_as_it_is(desired, resource) : json_set_bool(keys, key, true);
    }
    if (failed)
        return error_no_memory(error);
    return session_run_engine_except(session, desired, stopped,
                                     &(struct engine_exceptions){ .nodes = lost, .keys = keys }, error);
}

int power_switch_with_others(struct session *session, json_object *wanted, json_object *lost, bool stopped,
                             memories_error **error)
{
    return switch_machines(session, wanted, NULL, lost, stopped, error);
}

int power_switch_only(struct session *session, json_object *nodes, bool stopped, memories_error **error)
{
    return switch_machines(session, NULL, &(struct choice){ "node", nodes }, NULL, stopped, error);
}

int power_switch_keys(struct session *session, json_object *keys, bool stopped, memories_error **error)
{
    return switch_machines(session, NULL, &(struct choice){ "key", keys }, NULL, stopped, error);
}

static int refuse_switching(const struct session *session, json_object *machine, memories_error **error)
{
    const char *state = resource_doubt(machine) ? "being changed" : resource_state_name(machine);
    error_set(error, MEMORIES_CONFLICT, "can't stop and start %s of %s: the machine is %s", resource_node(machine),
              session->id, state);
    error_hint(error, "repair the node with: memories heal %s", session->id);
    return MEMORIES_CONFLICT;
}

int power_require_switchable(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    json_each(recorded, resource) {
        if (is_chosen(resource, &(struct choice){ "node", nodes }) && engine_is_machine(session->provider, resource) &&
            !is_switchable(session, resource))
            return refuse_switching(session, resource, error);
    }
    return recorded ? 0 : MEMORIES_FAILED;
}

int power_switch_all(struct session *session, json_object *lost, bool stopped, memories_error **error)
{
    json_object *wanted = record_resources(session->record);
    AUTO_JSON json_object *unwanted = json_object_new_object();
    if (session_add_unwanted(session, unwanted, error))
        return MEMORIES_FAILED;
    if (json_object_object_length(unwanted))
        return power_switch_with_others(session, wanted, lost, stopped, error);
    return session_run_engine_except(session, wanted, stopped, &(struct engine_exceptions){ .nodes = lost }, error);
}

int power_switch_others(struct session *session, bool stopped, memories_error **error)
{
    session_say(session, MEMORIES_EVENT_PHASE, stopped ? "stop" : "start",
                stopped ? "stopping the other nodes" : "starting the other nodes");
    AUTO_JSON json_object *lost = session_find_lost(session, error);
    return lost ? power_switch_all(session, lost, stopped, error) : MEMORIES_FAILED;
}

int power_switch_rest(struct session *session, json_object *left_out, bool stopped, memories_error **error)
{
    memories_error *problem = NULL;
    struct engine engine = session_engine(session);
    engine.except.nodes = left_out;
    session_mark_stale(session);
    int failed = engine_switch_rest(&engine, stopped, &problem);
    error_chain(error, problem);
    return failed;
}

bool power_is_all_off(struct session *session)
{
    AUTO_JSON json_object *recorded = session_recorded(session, NULL);
    const struct engine engine = session_engine(session);
    json_each(recorded, resource)
        if (engine_may_run(&engine, resource))
            return false;
    return recorded != NULL;
}
