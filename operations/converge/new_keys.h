/*
 * new_keys.h - new keys for nodes that replace others
 *
 * The disk of a machine that was lost, broken or given back still has the node's private key. So the node that replaces
 * it gets another key, whatever the reason for the replacement is.
 */
#ifndef OPERATIONS_CONVERGE_NEW_KEYS_H
#define OPERATIONS_CONVERGE_NEW_KEYS_H

#include "operations/session/session.h"

/* To be called before `plan` is run. A key that several nodes share stays as it is, because the others have it too. */
int new_keys_make(struct session *session, const struct plan *plan, memories_error **error);

#endif
