/* ship_server.c - brings the Memories Server to nodes, see ship_server.h */
#include "operations/realize/ship_server.h"

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/run.h"
#include "operations/realize/ship.h"
#include "operations/session/server_secrets.h"

/* A receiver starts together with the programs that have just answered. */
#define REACH_WITHIN_MS 5000

/* That of the first node, if the server is shipped; otherwise NULL. */
static json_object *shipment_in(json_object *record)
{
    json_object *first = json_count(record_nodes(record)) ? json_object_array_get_idx(record_nodes(record), 0) : NULL;
    return shipment_is_server(shipment_of(first)) ? shipment_of(first) : NULL;
}

/* Turns what has gone wrong into a warning, unless the whole work has to end. */
static int excuse(struct session *session, const char *node, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    if (code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY || code == MEMORIES_BUSY)
        return error_move(error, problem);
    AUTO_FREE char *reason = error_reason(problem);
    bool has_arrived = pending_get(session->record, PENDING_SERVER_ARRIVED);
    session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                   "the Memories Server could not be brought to %s, which %s: %s%s; try again with: memories start %s",
                   node, has_arrived ? "goes on with what it has" : "answers only /healthz and /v1/info",
                   reason ? reason : "",
                   problem->output ? " (it installs HAProxy from the node's package mirror, and its output is in the "
                                     "log of memories-receiver)"
                                   : "",
                   session->id);
    memories_error_free(problem);
    return 0;
}

static int note_arrival(struct session *session, memories_error **error)
{
    if (pending_get(session->record, PENDING_SERVER_ARRIVED))
        return 0;
    return session_set_pending(session, PENDING_SERVER_ARRIVED, json_object_new_boolean(true), error);
}

/* A server that was removed in between counts too: its nodes start it again with the tokens that it had. */
static bool replaces_server(json_object *record)
{
    return shipment_in(record) && pending_get(record, PENDING_SERVER_ARRIVED) && pending_changes_programs(record);
}

static int bring(struct session *session, bool is_required, memories_error **error)
{
    memories_error *problem = NULL;
    json_object_put(session->shipped);
    session->shipped = json_object_new_object();
    int failed = session->shipped ? server_secrets_certify(session, RENEW_NOTHING, error) : error_no_memory(error);
    if (failed)
        return failed;
    bool takes_turns = replaces_server(session->record) && shipment_has_gateway(shipment_in(session->record));
    const struct shipping shipping = { .reach_within_ms = is_required ? 0 : REACH_WITHIN_MS,
                                       .excuse = is_required ? NULL : excuse,
                                       .reached = session->shipped,
                                       .takes_turns = takes_turns,
                                       .side_by_side = !pending_get(session->record, PENDING_SERVER_ARRIVED) };
    ship_nodes(session, &shipping, &problem);
    if (problem)
        return is_required ? error_move(error, problem) : excuse(session, session->id, problem, error);
    return json_object_object_length(session->shipped) ? note_arrival(session, error) : 0;
}

int ship_server_update(struct session *session, memories_error **error)
{
    return replaces_server(session->record) ? bring(session, true, error) : 0;
}

int ship_server(struct session *session, memories_error **error)
{
    if (!shipment_in(session->record) || session->shipped)
        return 0;
    /* The record may not know of it: it was recovered, or the node went on when its sender was interrupted. */
    int failed = json_get_bool(session->converged, "has_server", false) ? note_arrival(session, error) : 0;
    bool is_required = replaces_server(session->record) || shipment_has_gateway(shipment_in(session->record));
    if (!failed)
        failed = bring(session, is_required, error);
    return failed || !json_object_object_length(session->shipped) ? failed : session_converge(session, error);
}
