/* members.c - what the core adds to the members of a status, see report.h */
#include "operations/status/report.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"
#include "operations/status/programs.h"

static bool is_unhealthy(json_object *member)
{
    return !json_get_bool(member, "healthy", true);
}

/* ---- Programs ---- */

/* The word for the worst that is known of a node's programs; NULL: they seem to run. */
static const char *trouble_of(json_object *programs)
{
    size_t halted = 0, failed = 0, troubled = 0, waiting = 0, finished = 0;
    json_each(programs, program) {
        halted += json_says(program, "state", "halted") || json_get_bool(program, "stopped", false);
        failed += json_says(program, "state", "failed");
        troubled += program_is_in_trouble(program);
        waiting += program_is_waiting(program);
        finished += program_is_finished(program);
    }
    if (halted)
        return "halted";
    if (failed || finished == json_count(programs))
        return "ended";
    return troubled ? "crashing" : waiting ? "waiting" : NULL;
}

static bool has_young(json_object *programs)
{
    json_each(programs, program) {
        int64_t up_ms = json_get_int(program, "up_ms", -1);
        if (up_ms >= 0 && up_ms < PROGRAM_STARTING_MS)
            return true;
    }
    return false;
}

static int add_programs(json_object *member, json_object *programs)
{
    const char *trouble = trouble_of(programs);
    if (json_fill(member, JSON_BOOL("reached", true), JSON_OPTIONAL_TEXT("program", trouble)))
        return MEMORIES_NO_MEMORY;
    bool may_start = !trouble || json_says(member, "program", "waiting");
    return may_start && has_young(programs) ? json_set_bool(member, "starting", true) : 0;
}

int members_add_programs(json_object *status, json_object *programs)
{
    AUTO_JSON json_object *by_node = json_object_new_object();
    int failed = by_node ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(programs, program, !failed) {
        const char *node = json_get_string(program, "node");
        failed = node ? json_add(json_ensure_array(by_node, node), json_ref(program)) : 0;
    }
    json_each_while(json_get_array(status, "members"), member, !failed) {
        const char *name = json_get_string(member, "name");
        json_object *own = name && is_unhealthy(member) ? json_get(by_node, name) : NULL;
        failed = own ? add_programs(member, own) : 0;
    }
    return failed;
}

/* ---- Nodes of which too little is known ---- */

/* names: of nodes. what: follows each name in its member's message, and the first one in that of the status. */
static int doubt_all(json_object *status, json_object *by_name, json_object *names, const char *what)
{
    int failed = 0;
    for (size_t i = json_count(names); !failed && i-- > 0;) {
        const char *name = json_string_at(names, i);
        json_object *member = name ? json_get(by_name, name) : NULL;
        AUTO_FREE char *why = text_format("%s %s", name ? name : "a node", what);
        failed =
            (member && verdict_blame(member, why)) || (!i && verdict_report(status, PART_NODE, CONDITION_UNKNOWN, why));
    }
    return failed ? MEMORIES_NO_MEMORY : 0;
}

int members_doubt(const struct session *session, json_object *resources, json_object *silent, json_object *status)
{
    AUTO_JSON json_object *by_name = json_index(json_get_array(status, "members"), "name");
    AUTO_JSON json_object *unseen = json_object_new_array();
    int failed = !by_name || !unseen;
    json_each_while(resources, resource, !failed) {
        const char *name = resource_node(resource);
        if (name && resource_is_unseen(resource) && session_type_is(session, resource, "is_node") &&
            !json_get_bool(json_get(by_name, name), "bootstrapped", false))
            failed = json_add_string(unseen, name);
    }
    if (failed ||
        doubt_all(status, by_name, silent, "does not report the state of its programs: its supervisor is unresponsive"))
        return MEMORIES_NO_MEMORY;
    return doubt_all(status, by_name, unseen,
                     "is in an unknown state: its provider can't determine the state, and the node has not responded");
}

/* ---- Nodes without a machine ---- */

static int tell_missing(const struct session *session, json_object *status, const char *first, size_t count)
{
    const char *known = json_get_string(status, "message");
    AUTO_FREE char *who =
        count > 1 ? text_format("%s and %zu more nodes have", first, count - 1) : text_format("%s has", first);
    AUTO_FREE char *text = who ? text_format("%s not been created (continue with `memories resume %s`)%s%s", who,
                                             session->id, known ? "; the other nodes: " : "", known ? known : "")
                               : NULL;
    if (!text || json_set_string(status, "message", text))
        return MEMORIES_NO_MEMORY;
    return verdict_note(status, PART_NODE, CONDITION_DEGRADED, text);
}

/* The names of the nodes that have a machine, or are members all the same, as keys. New reference. */
static json_object *find_present(const struct session *session, json_object *resources, json_object *members)
{
    AUTO_JSON json_object *present = json_index(members, "name");
    json_each_while(resources, resource, present) {
        const char *name = resource_node(resource);
        if (name && session_type_is(session, resource, "is_node") && json_set_bool(present, name, true))
            return NULL;
    }
    return STEAL(present);
}

int members_add_missing(const struct session *session, json_object *resources, json_object *status)
{
    json_object *nodes = record_nodes(session->record), *members = json_get_array(status, "members");
    if (!json_count(members) || record_is_leased(session->record) || !record_has_goal(session->record, "running"))
        return 0;
    AUTO_JSON json_object *present = find_present(session, resources, members);
    if (!present)
        return MEMORIES_NO_MEMORY;
    const char *first = NULL;
    size_t count = 0;
    json_each(nodes, node) {
        if (json_get(present, json_get_string(node, "name")))
            continue;
        if (json_add_object(members, JSON_TEXT("name", json_get_string(node, "name")), JSON_TEXT("role", "unreachable"),
                            JSON_BOOL("healthy", false), JSON_REF("address", NULL),
                            JSON_TEXT("message", "the node has not been created"), JSON_TEXT("state", "planned")))
            return MEMORIES_NO_MEMORY;
        first = count++ ? first : json_get_string(node, "name");
    }
    return count ? tell_missing(session, status, first, count) : 0;
}

/* ---- Machines that outlast a stop ---- */

const char *members_machine_left_on(const struct session *session, json_object *resources)
{
    json_each(resources, resource) {
        enum resource_state state = resource_state(resource);
        bool is_off = state == RESOURCE_STOPPED || state == RESOURCE_LOST;
        if (!is_off && session_type_is(session, resource, "ends_with_node") &&
            session_type_is(session, resource, "power"))
            return resource_key(resource);
    }
    return NULL;
}

int members_doubt_stop(const struct session *session, json_object *resources, json_object *status)
{
    const char *key = json_says(status, "status", "stopped") ? members_machine_left_on(session, resources) : NULL;
    if (!key)
        return 0;

    AUTO_FREE char *text = text_format("the programs are stopped, but %s is still powered on, and may be billed (run "
                                       "`memories stop %s`)",
                                       key, session->id);
    if (!text || json_set_string(status, "message", text))
        return MEMORIES_NO_MEMORY;
    return json_set_string(status, "status", "unavailable");
}

/* ---- Provider and load balancer ---- */

const char *resource_hang(json_object *resource)
{
    bool is_told = !resource_node(resource) && resource_state(resource) == RESOURCE_READY;
    return is_told ? json_get_string(resource_outputs(resource), "hangs") : NULL;
}

static int add_state(const struct session *session, json_object *member, json_object *node)
{
    const char *state = json_get_bool(node, "unseen", false) ? "unknown" : json_get_string(node, "state");
    /* Where reading costs nothing, no network lies between this machine and the nodes. */
    bool is_here = json_get_bool(session->provider->description, "cheap_read", false);
    if (json_set_string(member, "state", state))
        return MEMORIES_NO_MEMORY;
    return is_here && is_unhealthy(member) && json_says(member, "state", "ready")
               ? json_set_bool(member, "reached", true)
               : 0;
}

/* A balancer checks the gateway alone. So it can confirm that a node is dead, but not that it works. */
static int add_gateway(json_object *member, json_object *gateway)
{
    if (!is_unhealthy(member))
        return 0;
    if (!json_says(gateway, "gateway", "down"))
        return json_set_bool(member, "reached", true);
    bool confirms = json_says(gateway, "health", "unhealthy") && !json_get(member, "seen_by_peers");
    return confirms ? json_set_bool(member, "seen_by_peers", false) : 0;
}

int members_add_states(const struct session *session, json_object *resources, json_object *status)
{
    AUTO_JSON json_object *by_name = json_index(json_get_array(status, "members"), "name");
    json_object *gateways = json_get_array(json_get(status, "load_balancer"), "members");
    int failed = by_name ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(resources, resource, !failed) {
        const char *name = resource_node(resource);
        json_object *member = name && session_type_is(session, resource, "is_node") ? json_get(by_name, name) : NULL;
        if (member)
            failed = add_state(session, member, resource);
        else if (!name && resource_state(resource) == RESOURCE_STOPPED)
            failed = json_add_string(json_ensure_array(status, "stopped_resources"), resource_key(resource));
        else if (resource_hang(resource))
            failed = json_add_string(json_ensure_array(status, "hung"), resource_key(resource));
    }
    json_each_while(gateways, gateway, !failed)
        failed = add_gateway(json_get(by_name, json_get_string(gateway, "node")), gateway);
    return failed;
}
