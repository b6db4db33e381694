/* member_list.c - which nodes a cluster counts as its members, see membership.h */
#include "operations/change/membership.h"

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/session/topology_request.h"

/* Nobody can ask a cluster that has never worked, nor without a client's key, which a recovered one may lack. */
static bool can_ask(struct session *session)
{
    const struct plugin *topology = session->topology;
    return topology->ops.topology.status && json_get_bool(topology->description, "lists_members", false) &&
           record_has_worked(session->record) && secrets_get(session->secrets, "secret:client/key", NULL, NULL);
}

static bool adds_nodes(const struct session *session, json_object *spec)
{
    json_object *present = choice_nodes(record_choices(session->record));
    json_each(json_get_array(spec, "nodes"), node)
        if (!json_get(present, json_get_string(node, "name")))
            return true;
    return false;
}

/* The node may have left the cluster already, and can't come back with the data that it has. */
static int refuse_unfinished(const struct session *session, json_object *replacing, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "no node can join %s before the replacement of %s is finished", session->id,
              json_string_at(replacing, 0));
    error_hint(error, "finish it with: memories resume %s", session->id);
    return MEMORIES_CONFLICT;
}

int member_list_ask(struct session *session, const struct update *update, json_object *spec, json_object **listed,
                    memories_error **error)
{
    const struct plugin *topology = session->topology;
    json_object *replacing = pending_get(session->record, PENDING_REPLACING);
    *listed = NULL;
    if (!can_ask(session) || !(update->replaced || adds_nodes(session, spec)))
        return 0;
    if (json_count(replacing) && !update->replaced && !update->former_spec)
        return refuse_unfinished(session, replacing, error);
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request = session_refreshed_request(session, "join", error);
    if (!request || !json_count(json_get_array(request, "nodes")))
        return request ? 0 : MEMORIES_FAILED;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = call_document(topology, &session->environment, "status", topology->ops.topology.status, request,
                               &answer, &problem);
    *listed = json_ref(json_get_array(answer, "listed"));
    /* After memories_recover the client's certificate may be missing. The change itself makes it. */
    return failed && failed != MEMORIES_NOT_FOUND ? error_move(error, STEAL(problem)) : 0;
}
