/* receiver_query.h - asks a node's receiver a question that changes nothing */
#ifndef OPERATIONS_NODE_RECEIVER_QUERY_H
#define OPERATIONS_NODE_RECEIVER_QUERY_H

#include "operations/session/session.h"

/* node: of the spec. question: "jobs", "written", or "volumes" with details. Waits a few seconds at most. New
 * reference; NULL without an error if the node does not run. */
json_object *receiver_query(struct session *session, json_object *resources, json_object *node, const char *question,
                            json_object *details, memories_error **error);

#endif
