/* users.h - updates a deployment that uses another one, so that it reads that one's variables again */
#ifndef OPERATIONS_CHANGE_USERS_H
#define OPERATIONS_CHANGE_USERS_H

#include "operations/session/session.h"

/* Whether it has no work to finish. The update of a stopped one is tried only when it starts. */
bool user_is_settled(json_object *record);
/* Changes nothing else of its design, and rolls it back after a failure. */
int user_update(memories_context *context, json_object *record, memories_error **error);
/* The same for one that is locked. It is not so afterwards. */
int user_update_locked(struct session *user, memories_error **error);

#endif
