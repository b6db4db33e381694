/* topology_request.h - what a topology is told about the nodes of a deployment */
#ifndef OPERATIONS_SESSION_TOPOLOGY_REQUEST_H
#define OPERATIONS_SESSION_TOPOLOGY_REQUEST_H

#include <json-c/json.h>

#include "operations/session/session.h"

/* The nodes among the resources, as topologies get them: first in the order of the spec, then those that the spec does
 * not have any more. New reference; NULL: no memory. */
json_object *session_topology_nodes(struct session *session, json_object *spec, json_object *resources);

/* The request for `status`, `converge` and `release` of a topology: the nodes, with their states from `resources`, or
 * if that is NULL from the store. New reference. */
json_object *session_topology_request(struct session *session, const char *reason, json_object *resources,
                                      memories_error **error);
/* The same with the states that the provider tells now. */
json_object *session_refreshed_request(struct session *session, const char *reason, memories_error **error);
/* The same for a record that was read later than the session's. */
json_object *session_topology_request_of(struct session *session, json_object *record, const char *reason,
                                         json_object *resources, memories_error **error);

/* The answer of the topology's slot `status` (docs/sdk/documents.md). programs: as programs_ask returns them; NULL if
 * the caller does not judge its health. New reference. */
json_object *session_topology_status(struct session *session, json_object *resources, json_object *programs,
                                     memories_error **error);
/* How far a status goes. Each is a field of its request (docs/sdk/documents.md). */
enum status_depth {
    STATUS_MAY_LOG_IN = 1 << 0,
    STATUS_VERIFY = 1 << 1,
    STATUS_THOROUGH = 1 << 2,
    STATUS_PARTS = 1 << 3,
    STATUS_FOR_BACKUP = 1 << 4,
    STATUS_HELD = 1 << 5,
    STATUS_FOR_MIGRATION = 1 << 6,
};
/* The same, with some of these. user: the deployment that asks for its variables, or NULL. */
json_object *session_topology_ask(struct session *session, json_object *resources, json_object *programs,
                                  unsigned depth, json_object *user, memories_error **error);
/* The same within the few seconds that requests get after a time limit. NULL: it has failed. */
json_object *session_topology_glance(struct session *session, json_object *resources, unsigned depth);

#endif
