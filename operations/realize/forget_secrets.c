/* forget_secrets.c - keys and passwords leave what a cloud tells of its machines, see forget_secrets.h */
#include "operations/realize/forget_secrets.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* Whether the service shows a node's secrets, and the provider can end that while the nodes run, or are off. */
static bool can_forget(const struct session *session, json_object *resource, bool stopped)
{
    json_object *types = json_get_object(session->provider->description, "resource_types");
    const char *when = json_get_string(json_get_object(types, resource_type(resource)), "forgets_secrets");
    return when && (stopped || !strcmp(when, "running")) &&
           json_get_bool(resource_outputs(resource), "holds_secrets", false);
}

/* The recorded nodes that are in this state. If `known` ({node: inputs}) is not NULL, only nodes that still have these
 * inputs count: the others have not stored their new files yet. New reference; NULL: there are none, or the store can't
 * be read now. */
static json_object *find_nodes(struct session *session, bool stopped, enum resource_state state, json_object *known)
{
    AUTO_JSON json_object *recorded = session_recorded(session, NULL);
    AUTO_JSON json_object *nodes = json_object_new_array();
    json_each(recorded, resource) {
        const char *node = resource_node(resource);
        if (node && can_forget(session, resource, stopped) && resource_state(resource) == state &&
            (!known || json_equal(json_get(known, node), resource_inputs(resource))) &&
            json_add(nodes, json_ref(resource)))
            return NULL;
    }
    return json_count(nodes) ? STEAL(nodes) : NULL;
}

/* {node: inputs}. New reference; NULL: no memory. */
static json_object *list_inputs(json_object *nodes)
{
    AUTO_JSON json_object *inputs = json_object_new_object();
    int failed = !inputs;
    json_each_while(nodes, resource, !failed)
        failed = json_set(inputs, resource_node(resource), json_ref(resource_inputs(resource)));
    return failed ? NULL : STEAL(inputs);
}

void forget_learn(struct session *session, bool stopped)
{
    json_object_put(STEAL(session->command.bootstrapped));
    if (!session->provider->ops.provider.forget_secrets || !session->topology->ops.topology.status)
        return;
    AUTO_JSON json_object *nodes = find_nodes(session, stopped, RESOURCE_READY, NULL);
    AUTO_JSON json_object *recorded = nodes ? session_recorded(session, NULL) : NULL;
    AUTO_JSON json_object *status = recorded ? session_topology_status(session, recorded, NULL, NULL) : NULL;
    AUTO_JSON json_object *inputs = status ? list_inputs(nodes) : NULL;
    AUTO_JSON json_object *known = inputs ? json_object_new_object() : NULL;
    json_each_while(json_get_array(status, "members"), member, known) {
        const char *name = json_get_string(member, "name");
        json_object *its_inputs = name && json_get_bool(member, "bootstrapped", false) ? json_get(inputs, name) : NULL;
        if (its_inputs && json_set(known, name, json_ref(its_inputs)))
            return;
    }
    session->command.bootstrapped = STEAL(known);
}

static void tell_failure(struct session *session, bool stopped, const memories_error *problem)
{
    const char *where = memories_error_where(problem), *cause = memories_error_cause(problem);
    const char *hint = memories_error_hint(problem);
    AUTO_FREE char *again =
        stopped ? text_format("memories will try again to remove the secrets the next time that %s is started and then "
                              "stopped",
                              session->id)
                : text_format("try again with: memories resume %s", session->id);
    session_printf(session, MEMORIES_EVENT_WARNING, "note",
                   "%s%sanyone who may view machines on %s can still read the nodes' keys and passwords, which could "
                   "not be removed from the user data: %s%s%s; %s%s%s",
                   where ? where : "", where ? ": " : "", session->provider->name, memories_error_message(problem),
                   cause ? ": " : "", cause ? cause : "", hint ? hint : "", hint ? "; " : "", again ? again : "");
}

void forget_secrets(struct session *session, bool stopped)
{
    if (!session->command.bootstrapped)
        return;

    enum resource_state state = stopped ? RESOURCE_STOPPED : RESOURCE_READY;
    AUTO_JSON json_object *nodes = find_nodes(session, stopped, state, session->command.bootstrapped);
    if (!nodes)
        return;

    session_say(session, MEMORIES_EVENT_PHASE, "forget", "removing the nodes' secrets from the cloud's user data");
    struct engine engine = session_engine(session);
    AUTO_ERROR memories_error *problem = NULL;
    if (engine_forget(&engine, nodes, stopped, &problem))
        tell_failure(session, stopped, problem);
}
