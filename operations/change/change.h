/*
 * change.h - changes a deployment: another configuration, other numbers of nodes, or new nodes for lost ones
 *
 * All three are done in the same way: a configuration is designed for the existing deployment, recorded, and realized.
 */
#ifndef OPERATIONS_CHANGE_CHANGE_H
#define OPERATIONS_CHANGE_CHANGE_H

#include "operations/change/update.h"

/* Makes the change. The session must be locked. */
int change_carry_out(struct session *session, const struct update *update, uint32_t flags, memories_error **error);

#endif
