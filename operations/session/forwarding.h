/* forwarding.h - makes the addresses of memories_environment usable where only a login reaches the management ports */
#ifndef OPERATIONS_SESSION_FORWARDING_H
#define OPERATIONS_SESSION_FORWARDING_H

#include "operations/session/session.h"

/* Replaces the unreachable addresses in the document's "variables" with those of forwarders, and adds "forwarded":
 * {direct endpoint: local endpoint}. A forwarder that can't start causes only a warning. */
int forwarding_apply(struct session *session, json_object *document, memories_error **error);

#endif
