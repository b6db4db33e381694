/* units_watch.c - looks at the programs of a node's own systemd while a change waits, see watch.h */
#include "operations/converge/watch.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/enter.h"
#include "operations/node/units.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/status/programs.h"

/* How long a machine that runs may take until it lets somebody in, and until it knows the keys once it answers. */
#define BOOT_MS 120000
#define KEYS_MS 10000
/* units.sh counts whole seconds, so a program may have been running for almost this much less than it says. */
#define ROUNDING_MS 1000
#define LAST_LINES 10

/* The unit that sets a node up: it installs the packages, and then starts the services. */
static bool is_setup(json_object *program)
{
    return json_says(program, "name", "bootstrap");
}

static bool is_being_set_up(json_object *seen)
{
    json_each(seen, program)
        if (is_setup(program))
            return !program_is_finished(program) || !json_get(program, "started_ms");
    return false;
}

/* After an update a node starts its services at once, and may install their packages only then. Until that is over,
 * the only news is that the setup has failed, or that an awaited program runs. */
static bool counts(json_object *program, bool is_early, bool is_awaited)
{
    if (is_setup(program))
        return program_is_in_trouble(program);
    return !is_early || (is_awaited && !program_is_in_trouble(program));
}

/* Lowers "up_ms" to what is certain. While systemd cleans up after a program, it has ended and does not wait yet: that
 * must not pass for one that has been running long enough. */
static int lower_uptime(json_object *program)
{
    int64_t up_ms = json_get_int(program, "up_ms", -1);
    if (up_ms < 0 && json_says(program, "state", "running") && json_get(program, "exit"))
        return json_set_int(program, "up_ms", 0);
    return up_ms >= ROUNDING_MS ? json_set_int(program, "up_ms", up_ms - ROUNDING_MS) : 0;
}

/* Adds those of one node's programs that count. */
static int add_counting(json_object *programs, json_object *seen, bool is_awaited)
{
    bool is_early = is_being_set_up(seen);
    json_each(seen, program)
        if (lower_uptime(program) || (counts(program, is_early, is_awaited) && json_add(programs, json_ref(program))))
            return MEMORIES_NO_MEMORY;
    return 0;
}

/* ---- Nodes that let nobody in ---- */

static int64_t patience_ms(const struct session *session, const memories_error *problem)
{
    if (memories_error_code(problem) == MEMORIES_UNSUPPORTED || problem->is_node_untrusted)
        return 0;
    /* Nobody has asked for logins with the deployment's own key, and port 22 may be out of reach for good. */
    if (login_has_own_key(session) && !problem->is_login_denied)
        return 0;
    int64_t own_ms = problem->is_login_denied ? KEYS_MS : BOOT_MS;
    /* The caller's time limit must not end for this. */
    int64_t half_left_ms = (session_deadline_ms(session) - clock_monotonic_ms()) / 2;
    return session->options.timeout_ms && half_left_ms < own_ms ? half_left_ms : own_ms;
}

/* That nobody can ever log in is said only when the programs may be new. */
static void warn_unchecked(struct session *session, const memories_error *problem)
{
    bool may_be_new = session->options.reason == FOR_DEPLOY || session_traits(session)->changes_nodes;
    if (memories_error_code(problem) == MEMORIES_UNSUPPORTED && !may_be_new)
        return;
    const char *hint = memories_error_hint(problem);
    session_printf(session, MEMORIES_EVENT_WARNING, "note", "can't check that the programs keep running: %s%s%s",
                   memories_error_message(problem), hint ? "; " : "", hint ? hint : "");
}

/* Whether it is worth trying again. */
static bool may_pass(struct units_watch *watch, struct session *session, const memories_error *problem)
{
    int64_t now_ms = clock_monotonic_ms(), until_ms = now_ms + patience_ms(session, problem);
    if (!watch->give_up_ms || until_ms < watch->give_up_ms)
        watch->give_up_ms = until_ms;
    return now_ms < watch->give_up_ms;
}

/* A machine that its provider can't reach either may well be off. */
static bool has_unseen_machine(struct session *session)
{
    AUTO_JSON json_object *resources = session_probe(session, NULL, NULL);
    json_each(resources, resource)
        if (resource_is_unseen(resource) && session_type_is(session, resource, "is_node"))
            return true;
    return false;
}

/* ---- Looking ---- */

/* The name of a service of the node's bootstrap that systemd has not started yet, or NULL. */
static const char *find_unstarted(json_object *node, json_object *programs)
{
    json_each(json_get_array(json_get_object(node, "bootstrap"), "services"), service) {
        json_object *name = json_get(service, "name");
        bool is_started = false;
        json_each_while(programs, program, !is_started)
            is_started = json_equal(json_get(program, "node"), json_get(node, "name")) &&
                         json_equal(json_get(program, "name"), name) && json_get(program, "started_ms");
        if (!is_started)
            return json_object_get_string(name);
    }
    return NULL;
}

/* Adds the programs of all nodes that have some. pending: as in units_watch_look; NULL: the topology's answer does not
 * depend on them. */
static int ask_all(struct session *session, json_object *resources, json_object *nodes, json_object *programs,
                   char **pending, memories_error **error)
{
    json_each(nodes, node) {
        const char *name = json_get_string(node, "name");
        if (!json_count(json_get_array(json_get_object(node, "bootstrap"), "services")))
            continue;
        AUTO_JSON json_object *seen = json_object_new_array();
        int failed =
            FIRST_FAILURE(exec_check(session, error), units_ask_node(session, resources, name, 0, NULL, seen, error),
                          add_counting(programs, seen, pending != NULL) ? error_no_memory(error) : 0);
        if (failed)
            return failed;
        const char *unstarted = pending && !*pending ? find_unstarted(node, programs) : NULL;
        if (unstarted && !(*pending = text_format("waiting for %s to finish its setup and start %s", name, unstarted)))
            return error_no_memory(error);
    }
    return 0;
}

json_object *units_watch_look(struct units_watch *watch, struct session *session, json_object *resources,
                              json_object *answer, char **pending)
{
    AUTO_JSON json_object *programs = json_object_new_array();
    json_object *nodes = record_nodes(session->record);
    bool is_needed = json_get_bool(answer, "done", false) && json_get_int(answer, "steady_ms", 0) > 0;
    if (!programs || watch->is_blind || json_count(nodes) > UNITS_NODES_MAX ||
        (!is_needed && !json_get(answer, "start_period_ms")))
        return STEAL(programs);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = ask_all(session, resources, nodes, programs, is_needed ? pending : NULL, &problem);
    if (failed == MEMORIES_NO_MEMORY)
        return NULL;
    if (!failed)
        watch->give_up_ms = 0;
    if (!failed || !is_needed || *pending)
        return STEAL(programs);
    if (failed == MEMORIES_CANCELLED || may_pass(watch, session, problem) || has_unseen_machine(session)) {
        *pending = text_format("waiting to check the programs on the nodes: %s", memories_error_message(problem));
        return *pending ? STEAL(programs) : NULL;
    }
    watch->is_blind = true;
    warn_unchecked(session, problem);
    return STEAL(programs);
}

int units_watch_add_unhealthy(struct session *session, json_object *resources, json_object *programs)
{
    AUTO_JSON json_object *status =
        exec_check(session, NULL) ? NULL : session_topology_status(session, resources, NULL, NULL);
    const char *node = NULL;
    bool has_healthy = false;
    json_each(json_get_array(status, "members"), member) {
        bool is_healthy = json_get_bool(member, "healthy", false);
        has_healthy |= is_healthy;
        node = node || is_healthy ? node : json_get_string(member, "name");
    }
    AUTO_JSON json_object *seen = json_object_new_array();
    if (!seen || !node || !has_healthy || units_ask_node(session, resources, node, LAST_LINES, NULL, seen, NULL))
        return seen ? 0 : MEMORIES_NO_MEMORY;
    return add_counting(programs, seen, false);
}
