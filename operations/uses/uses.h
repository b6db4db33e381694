/* uses.h - what a deployment does with the others that it is a client of (config.uses) */
#ifndef OPERATIONS_USES_USES_H
#define OPERATIONS_USES_USES_H

#include "operations/blueprint/used.h"
#include "operations/session/session.h"

/* Has the design read the used deployments again, as they are in this context, and the secrets for them. */
void uses_read_again(struct blueprint *blueprint, memories_context *context);

/* Steps of the main path: the firewalls of those that are used let the nodes in; those of all others cease to. */
int uses_enter(struct session *session, memories_error **error);
int uses_leave(struct session *session, memories_error **error);
/* A step too: names the users that a change, a stop or the deletion cuts off. */
int uses_warn_of_users(struct session *session, memories_error **error);
/* The records of the deployments that use this one, as far as this machine has them. NULL without memory. */
json_object *uses_find_users(struct session *used);
/* Whether the firewall in the other's record lacks one of the nodes' addresses. */
bool uses_is_shut_out(struct session *session, json_object *other);
/* Adds "uses" to a status, and warnings of those that the programs may not reach any more. */
int uses_report(struct session *session, json_object *status, memories_error **error);

#endif
