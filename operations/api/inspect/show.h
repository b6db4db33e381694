/* show.h - memories_show for functions that are part of another call */
#ifndef OPERATIONS_API_INSPECT_SHOW_H
#define OPERATIONS_API_INSPECT_SHOW_H

#include "operations/session/session.h"

/* awaited: NULL, or the status that the caller polls for. With another status, no request is spent on the leader.
 * verdict: NULL, or gets the status document, a new reference, if the parts were checked. */
memories_deployment *show_deployment(struct session *session, const char *awaited, json_object **verdict,
                                     memories_error **error);

#endif
