/* revive.c - restarts nodes whose programs hang, see revive.h */
#include "operations/realize/revive.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/gate.h"
#include "operations/converge/restart.h"
#include "operations/node/units.h"
#include "operations/realize/release.h"
#include "operations/realize/turns.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"
#include "operations/status/inspect.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"

/* A program that has not answered for this long hangs: a busy program or an election takes less time. */
#define SILENCE_MS 10000
#define LOOK_EVERY_MS 500

/* {node: true} of those with a halted program. New reference; NULL without memory. */
static json_object *find_halted(json_object *programs)
{
    AUTO_JSON json_object *halted = json_object_new_object();
    json_each(programs, program) {
        const char *node = json_get_string(program, "node");
        if (node && json_says(program, "state", "halted") && json_set_bool(halted, node, true))
            return NULL;
    }
    return STEAL(halted);
}

/* After the start of a program, the whole needs time to work again. */
static bool has_young(json_object *programs)
{
    json_each(programs, program)
        if (json_get_int(program, "up_ms", SILENCE_MS) < SILENCE_MS)
            return true;
    return false;
}

/* Removes those from `silent` ({node: true}; NULL: all nodes) that are healthy now. A restart would not bring a
 * program the files for which it waits, and might cut off a migration. Nor does it bring a member new data. */
static json_object *find_silent(struct session *session, json_object *silent, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *status =
        resources ? inspect_status(session, resources, silent ? 0 : INSPECT_CAUSES, error) : NULL;
    AUTO_JSON json_object *left = json_object_new_object();
    if (!status)
        return NULL;
    json_each(json_get_array(status, "members"), member) {
        const char *name = json_get_string(member, "name");
        bool is_silent = name && !json_get_bool(member, "healthy", true) && (!silent || json_get(silent, name)) &&
                         !json_says(member, "program", "waiting") && !json_get_bool(member, "needs_copy", false);
        if (is_silent && json_set_bool(left, name, true))
            return error_null(error);
    }
    return STEAL(left);
}

/* A wait that the command's deadline has cut short does not prove a hang. */
static int require_full_wait(const struct wait *wait, json_object *suspects, memories_error **error)
{
    if (!json_first_entry(suspects) || wait_elapsed_ms(wait) >= SILENCE_MS)
        return 0;

    AUTO_JSON json_object *names = json_keys(suspects);
    AUTO_FREE char *listed = json_join(names, NULL, ", ", SIZE_MAX);
    if (!listed)
        return error_no_memory(error);

    error_set(error, MEMORIES_TIMEOUT, "timed out while waiting for %s to become healthy", listed);
    error_hint(error,
               "run the command again with a longer --timeout: a node is only restarted after it has been "
               "unhealthy for %d s",
               SILENCE_MS / 1000);
    return MEMORIES_TIMEOUT;
}

static int await_silence(struct session *session, json_object **silent, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, SILENCE_MS);
    json_replace(silent, find_silent(session, NULL, error));
    if (json_first_entry(*silent))
        session_say(session, MEMORIES_EVENT_PHASE, "heal", "checking the unhealthy nodes again");

    while (json_first_entry(*silent) && !wait_is_over(&wait)) {
        if (wait_pause(&wait, LOOK_EVERY_MS, error))
            return MEMORIES_CANCELLED;
        json_replace(silent, find_silent(session, *silent, error));
    }
    return *silent ? require_full_wait(&wait, *silent, error) : MEMORIES_FAILED;
}

int session_revive_halted(struct session *session, json_object *replaced, memories_error **error)
{
    if (!json_count(replaced) && !units_are_used(session))
        return 0;
    AUTO_JSON json_object *programs =
        units_are_used(session) ? programs_of_unhealthy_units(session, 0) : programs_ask_all(session, NULL);
    AUTO_JSON json_object *halted = find_halted(programs), *turn = NULL;
    json_each_string_while(replaced, node, halted)
        json_object_object_del(halted, node);
    AUTO_JSON json_object *names = halted ? json_keys(halted) : NULL;
    if (!names)
        return error_no_memory(error);
    if (!json_count(names) || gate_next_turn(session, &(struct gate){ .waiting = names }, &turn, NULL))
        return 0;
    release_expect_reunion(session, true);
    return session_restart_at_once(session, turn, error);
}

static int restart_hung(struct session *session, json_object *chosen, memories_error **error)
{
    return session_restart_nodes(session, chosen, "restarting the unhealthy nodes", error);
}

int session_revive(struct session *session, memories_error **error)
{
    const struct memories_provider_ops *provider = &session->provider->ops.provider;
    if (!provider->programs || !provider->power || !session->topology->ops.topology.status)
        return 0;
    AUTO_JSON json_object *report = NULL;
    AUTO_JSON json_object *programs = programs_ask_all(session, &report);
    bool can_tell = json_count(programs) || json_count(json_get_array(report, "silent"));
    AUTO_JSON json_object *chosen = programs ? find_halted(programs) : NULL;
    int failed = 0;
    /* The programs of a successor may keep ending until the topology has taken it in. */
    if (chosen && !json_object_object_length(chosen) && !has_young(programs) && !session->pass.has_leaving && can_tell)
        failed = await_silence(session, &chosen, error);
    if (atomic_load(&session->context->cancel))
        return session_cancelled(session, error);
    if (failed)
        return failed;

    AUTO_JSON json_object *names = chosen ? json_keys(chosen) : NULL;
    if (!names)
        return error_no_memory(error);
    return turns_take(session, names, TURNS_FOR_SICK, restart_hung, error);
}

/* ---- What belongs to no node ---- */

/* {key: true}. New reference; NULL without memory. */
static json_object *find_hung(json_object *resources)
{
    AUTO_JSON json_object *keys = json_object_new_object();
    json_each(resources, resource)
        if (resource_hang(resource) && json_set_bool(keys, resource_key(resource), true))
            return NULL;
    return STEAL(keys);
}

/* Those that hang at each look for some time: a late answer on a busy machine is no reason to cut connections. */
static json_object *await_hung(struct wait *wait, memories_error **error)
{
    struct session *session = wait->session;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    for (;;) {
        AUTO_JSON json_object *hung = resources ? find_hung(resources) : NULL;
        if (!hung)
            return error_null(error);
        if (!json_object_object_length(hung) || wait_is_over(wait))
            return STEAL(hung);
        if (wait_pause(wait, LOOK_EVERY_MS, error))
            return NULL;
        json_replace(&resources, session_refresh(session, error));
    }
}

int session_revive_others(struct session *session, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, SILENCE_MS);
    AUTO_JSON json_object *hung = await_hung(&wait, error);
    if (!hung)
        return atomic_load(&session->context->cancel) ? MEMORIES_CANCELLED : MEMORIES_FAILED;
    if (require_full_wait(&wait, hung, error))
        return MEMORIES_TIMEOUT;

    return json_object_object_length(hung)
               ? session_restart_keys(session, hung, "restarting the unhealthy nodes", error)
               : 0;
}
