/* leaving.h - the steps for nodes that leave or are replaced */
#ifndef OPERATIONS_REALIZE_LEAVING_H
#define OPERATIONS_REALIZE_LEAVING_H

#include "operations/session/session.h"

/* Sets pass.has_leaving. */
int leaving_find(struct session *session, memories_error **error);
/* Has the topology release these nodes, and deletes them. */
int leaving_release(struct session *session, memories_error **error);

#endif
