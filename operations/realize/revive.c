/* revive.c - restarts nodes whose programs hang, see revive.h */
#include "operations/realize/revive.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/run.h"
#include "operations/node/watchdog.h"
#include "operations/realize/power.h"
#include "operations/realize/turns.h"
#include "operations/status/inspect.h"
#include "operations/status/members.h"
#include "operations/status/programs.h"

/* A program that has not answered for this long hangs: a busy program or an election takes less time. */
#define SILENCE_MS 10000
#define LOOK_EVERY_MS 500

/* {node: true} of halted programs. *is_young: a program was started a moment ago, and the whole needs time to work
 * again. */
static json_object *find_halted(json_object *programs, bool *is_young)
{
    AUTO_JSON json_object *halted = json_object_new_object();
    *is_young = false;
    for (size_t i = 0; i < json_count(programs); i++) {
        json_object *program = json_object_array_get_idx(programs, i);
        const char *state = json_get_string(program, "state"), *node = json_get_string(program, "node");
        int64_t up_ms = json_get_int(program, "up_ms", -1);
        *is_young = *is_young || (up_ms >= 0 && up_ms < SILENCE_MS);
        if (state && node && !strcmp(state, "halted") && json_set_bool(halted, node, true))
            return NULL;
    }
    return STEAL(halted);
}

/* Removes those from `silent` ({node: true}; NULL: all nodes) that are healthy now. A restart would not bring a
 * program the files for which it waits, and might cut off a migration. Nor does it bring a member new data. */
static json_object *find_silent(struct session *session, json_object *silent, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *status =
        resources ? inspect_status_with(session, resources, silent ? 0 : INSPECT_CAUSES, error) : NULL;
    AUTO_JSON json_object *left = json_object_new_object();
    json_object *members = json_get_array(status, "members");
    if (!status)
        return NULL;
    for (size_t i = 0; i < json_count(members); i++) {
        json_object *member = json_object_array_get_idx(members, i);
        const char *name = json_get_string(member, "name");
        bool is_silent = name && !json_get_bool(member, "healthy", true) && (!silent || json_get(silent, name)) &&
                         !json_says(member, "program", "waiting") && !json_get_bool(member, "needs_copy", false);
        if (is_silent && json_set_bool(left, name, true))
            return error_null(error);
    }
    return STEAL(left);
}

static json_object *await_silence(struct session *session, memories_error **error)
{
    int64_t began_ms = clock_monotonic_ms();
    json_object *silent = find_silent(session, NULL, error);
    if (silent && json_object_object_length(silent))
        session_say(session, MEMORIES_EVENT_PHASE, "heal", "asking the nodes again that did not answer");
    while (silent && json_object_object_length(silent) && clock_monotonic_ms() - began_ms < SILENCE_MS) {
        session_wait(session, LOOK_EVERY_MS);
        json_object *left = atomic_load(&session->context->cancel) ? NULL : find_silent(session, silent, error);
        json_object_put(silent);
        silent = left;
    }
    return silent;
}

/* {node: true} of all nodes that are not in `chosen`. */
static json_object *others_than(struct session *session, json_object *chosen)
{
    json_object *nodes = record_nodes(session->record);
    AUTO_JSON json_object *others = json_object_new_object();
    for (size_t i = 0; i < json_count(nodes); i++) {
        const char *name = json_get_string(json_object_array_get_idx(nodes, i), "name");
        if (!json_get(chosen, name) && json_set_bool(others, name, true))
            return NULL;
    }
    return STEAL(others);
}

static void tell(struct session *session, json_object *chosen, const char *doing)
{
    struct buffer text = { 0 };
    json_each_member(chosen, name, unused) {
        buffer_printf(&text, "%s%s%s", text.length ? "" : doing, text.length ? ", " : ": ", name);
    }
    AUTO_FREE char *line = buffer_take(&text);
    if (line)
        session_say(session, MEMORIES_EVENT_PHASE, "restart", line);
    session_audit(session, "restart", json_ref(chosen));
}

/* Nodes that were switched off are switched on again also after a request to stop. */
static int switch_off_and_on(struct session *session, json_object *others, memories_error **error)
{
    json_object *resources = record_resources(session->record);
    const struct engine_exceptions exceptions = { .nodes = others, .stops_only_nodes = true };
    int failed = session_run_engine_except(session, resources, true, &exceptions, error);
    if (!failed)
        failed = session_run_engine_except(session, resources, false, &exceptions, error);
    if (failed != MEMORIES_CANCELLED)
        return failed;
    memories_error *problem = NULL;
    context_hold_cancel(session->context);
    if (session_run_engine_except(session, resources, false, &exceptions, &problem))
        error_chain(error, problem);
    context_release_cancel(session->context);
    return failed;
}

int session_restart_nodes(struct session *session, json_object *chosen, const char *doing, memories_error **error)
{
    tell(session, chosen, doing);
    AUTO_JSON json_object *others = others_than(session, chosen);
    if (!others)
        return error_no_memory(error);
    struct way_back *way = NULL;
    int failed = watchdog_open(session, WATCHDOG_START, &way, error);
    if (!failed)
        failed = switch_off_and_on(session, others, error);
    watchdog_close(session, way, !failed);
    return failed;
}

int session_restart_at_once(struct session *session, json_object *names, memories_error **error)
{
    AUTO_JSON json_object *chosen = json_object_new_object();
    int failed = !chosen;
    for (size_t i = 0; i < json_count(names); i++)
        failed |= json_set_bool(chosen, json_string_at(names, i), true);
    if (failed)
        return error_no_memory(error);
    failed = power_require_switchable(session, chosen, error);
    if (failed)
        return failed;
    tell(session, chosen, "restarting");
    failed = power_switch_only(session, chosen, true, error);
    return failed ? failed : power_switch_only(session, chosen, false, error);
}

static int restart_hung(struct session *session, json_object *chosen, memories_error **error)
{
    return session_restart_nodes(session, chosen, "restarting what hangs", error);
}

int session_revive(struct session *session, memories_error **error)
{
    const struct memories_provider_ops *provider = &session->provider->ops.provider;
    if (!provider->programs || !provider->power || !session->topology->ops.topology.status)
        return 0;
    bool is_young;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *report = NULL;
    AUTO_JSON json_object *programs = resources ? programs_ask(session, resources, 0, &report) : NULL;
    bool can_tell = json_count(programs) || json_count(json_get_array(report, "silent"));
    AUTO_JSON json_object *chosen = programs ? find_halted(programs, &is_young) : NULL;
    /* The programs of a successor may keep ending until the topology has taken it in. */
    if (chosen && !json_object_object_length(chosen) && !is_young && !session->has_leaving && can_tell) {
        json_object_put(chosen);
        chosen = await_silence(session, error);
    }
    if (atomic_load(&session->context->cancel))
        return session_cancelled(session, error);
    AUTO_JSON json_object *names = chosen ? json_keys(chosen) : NULL;
    if (!names)
        return error_no_memory(error); /* error_no_memory changes nothing if there is another error already */
    return turns_take(session, names, TURNS_FOR_SICK, restart_hung, error);
}

/* ---- What belongs to no node ---- */

/* {key: true}. New reference; NULL without memory. */
static json_object *find_hung(json_object *resources)
{
    AUTO_JSON json_object *keys = json_object_new_object();
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *resource = json_object_array_get_idx(resources, i);
        if (resource_hang(resource) && json_set_bool(keys, json_get_string(resource, "key"), true))
            return NULL;
    }
    return STEAL(keys);
}

/* Those that hang at each look for some time: a late answer on a busy machine is no reason to cut connections. */
static json_object *await_hung(struct session *session, memories_error **error)
{
    int64_t began_ms = clock_monotonic_ms();
    AUTO_JSON json_object *resources = session_recorded(session, error);
    for (;;) {
        AUTO_JSON json_object *hung = resources ? find_hung(resources) : NULL;
        if (!hung)
            return error_null(error);
        if (!json_object_object_length(hung) || clock_monotonic_ms() - began_ms >= SILENCE_MS)
            return STEAL(hung);
        session_wait(session, LOOK_EVERY_MS);
        if (atomic_load(&session->context->cancel)) {
            session_cancelled(session, error);
            return NULL;
        }
        json_object_put(resources);
        resources = session_refresh(session, error);
    }
}

int session_revive_others(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *hung = await_hung(session, error);
    if (!hung)
        return atomic_load(&session->context->cancel) ? MEMORIES_CANCELLED : MEMORIES_FAILED;
    if (!json_object_object_length(hung))
        return 0;
    tell(session, hung, "restarting what hangs");
    int failed = power_switch_keys(session, hung, true, error);
    return failed ? failed : power_switch_keys(session, hung, false, error);
}
