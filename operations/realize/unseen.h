/* unseen.h - an update that does not need the nodes goes on while the state of one is unknown */
#ifndef OPERATIONS_REALIZE_UNSEEN_H
#define OPERATIONS_REALIZE_UNSEEN_H

#include "operations/session/session.h"

/* Such an update may be what a heal needs first, as when it adds a spare machine. This changes the resources that
 * belong to no node; the members that were healthy have to stay so. If all nodes are seen, or one has to change, it
 * does nothing, and session->passes_unseen is false. former: the record before the update. */
int unseen_pass_by(struct session *session, json_object *former, memories_error **error);

#endif
