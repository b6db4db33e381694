/* path_check.c - tells a node that hangs from one whose ports this machine can't reach, see report.h */
#include "operations/status/report.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/login.h"
#include "operations/session/topology_request.h"
#include "operations/session/verdict.h"
#include "operations/status/programs.h"
#include "operations/tunnel/tunnels.h"

/* The tunnel_command_fn for a provider without the slot `tunnel`. */
static json_object *enter(json_object *node, json_object *words, void *session, memories_error **error)
{
    const struct login_request request = { node, words, .is_unattended = true, .is_optional = true };
    AUTO_LOGIN struct login login = { 0 };
    return login_ask(&login, session, &request, error) ? NULL : json_ref(login.answer);
}

/* Whether its node has told of programs that all seem to run, while it has not answered itself. */
static bool seems_hung(json_object *member, json_object *programs)
{
    const char *name = json_get_string(member, "name");
    json_each(programs, program)
        if (json_says(program, "node", name) && program_is_in_trouble(program))
            return false;
    return !json_get_bool(member, "healthy", true) && !json_get(member, "reached") && json_find(programs, "node", name);
}

int path_check(struct session *session, json_object *resources, json_object *programs, json_object *status)
{
    AUTO_JSON json_object *suspects = json_object_new_object();
    json_each(json_get(status, "members"), member)
        if (seems_hung(member, programs) && json_set(suspects, json_get_string(member, "name"), json_ref(member)))
            return MEMORIES_NO_MEMORY;
    /* With tunnels the check was made on the node already, and without a network there is no path. */
    bool is_near = session->tunnels || json_get_bool(session->provider->description, "cheap_read", false);
    if (is_near || !json_first_entry(suspects))
        return 0;
    AUTO_JSON json_object *all = session_topology_nodes(session, record_spec(session->record), resources);
    AUTO_JSON json_object *nodes = all ? json_only(all, "name", suspects) : NULL;
    struct tunnels *tunnels = nodes ? tunnels_new(enter, session) : NULL;
    int failed = !tunnels || tunnels_learn(tunnels, nodes, json_get(record_spec(session->record), "redirects"));
    struct admission *admission = STEAL(session->environment.admission); /* or it would count this machine as let in */
    session->environment.router = tunnels_router(tunnels);
    AUTO_JSON json_object *inside = failed ? NULL : session_topology_status(session, resources, NULL, NULL);
    session->environment.router = NULL;
    session->environment.admission = admission;
    const char *advice = session->admission.advice ? session->admission.advice : "see network.security.rules";
    json_each_while(nodes, node, !failed) {
        const char *name = json_get_string(node, "name");
        AUTO_FREE char *problem = tunnels_problem(tunnels, json_get_string(json_get(node, "outputs"), "address"));
        if (!problem && !json_get_bool(json_find(json_get(inside, "members"), "name", name), "healthy", false))
            continue;
        AUTO_FREE char *why =
            problem
                ? text_format("%s can't be checked by logging in: %s", name, problem)
                : text_format("%s passes its health check when checked from the node itself, so a firewall is blocking "
                              "this machine (%s)",
                              name, advice);
        failed = json_set_bool(json_get(suspects, name), "path_fault", true) ||
                 verdict_report(status, PART_NODE, CONDITION_UNKNOWN, why);
    }
    tunnels_free(tunnels);
    return failed;
}
