/*
 * passwords.h - gives a deployment with `accounts` or `rotation` new passwords, and hands them to its users
 *
 * An account has one password at a time. So the users change to stand-ins, the accounts get their new passwords, the
 * users change back, and the stand-ins go. The spec tells how far that has got, and the next call goes on from there.
 *
 * Tokens take the same three rounds, each a rolling update: the spare gets the new value; the two swap, and the users
 * follow; the spare gets a value that nobody uses.
 *
 * The passwords that a node generates take one round: the register revokes them, and the next shipment replaces them.
 */
#ifndef OPERATIONS_CHANGE_PASSWORDS_H
#define OPERATIONS_CHANGE_PASSWORDS_H

#include "operations/session/session.h"

/* cuts_off: users that can't be updated don't hold it up. Returns the deployment's record, a new reference. */
json_object *passwords_rotate(memories_context *context, const char *id, bool cuts_off, memories_error **error);

#endif
