/*
 * sharing.h - what the machines that share a deployment know of each other
 *
 * With the session of a deployment that is not shared, a function does nothing, and returns NULL or 0.
 */
#ifndef OPERATIONS_TEAM_SHARING_H
#define OPERATIONS_TEAM_SHARING_H

#include "operations/session/session.h"

/* "ops1-3fa9c2d7": this machine with its state directory. New string; NULL: no memory. */
char *sharing_machine_name(const memories_context *context);
/* Sets blueprint->machine. */
int sharing_put_machine(const struct session *session, struct blueprint *blueprint, memories_error **error);

/* {"machine", "warnings"} of the program that looks after the deployment from another machine. New reference. */
json_object *sharing_other_claim(const struct session *session);

#endif
