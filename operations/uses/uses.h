/* uses.h - what a deployment does with the others that it is a client of (config.uses) */
#ifndef OPERATIONS_USES_USES_H
#define OPERATIONS_USES_USES_H

#include "operations/blueprint/used.h"
#include "operations/session/session.h"

/* After blueprint_begin: reads the used deployments and their secrets into the request, in place of the stored values.
 * name: of the deployment that is designed, or NULL. */
int uses_read(struct blueprint *blueprint, memories_context *context, const char *name, const memories_config *config,
              memories_error **error);
/* After that, for an existing deployment: keeps its route to a database as it is while one of its nodes is lost. */
int uses_postpone_route(struct session *session, struct blueprint *blueprint, memories_error **error);

/* Steps of the main path: those that are used let the nodes in, and keep an account; all others cease to. */
int uses_enter(struct session *session, memories_error **error);
int uses_leave(struct session *session, memories_error **error);
/* For a session without the lease: ends the rules and accounts of deleted users. A failure is a warning. */
void uses_revoke_ended(struct session *used);
/* A step too: notes the addresses that all running users have, so that the topology can prefer a leader there. */
int uses_note_announced(struct session *session, memories_error **error);
/* A step too: names the users that a change, a stop or the deletion cuts off. */
int uses_warn_of_users(struct session *session, memories_error **error);
/* The records of the deployments that use this one, as far as this machine has them. NULL without memory. */
json_object *uses_find_users(struct session *used);
/* The id of a user that is not among these records, and not known to be deleted; or NULL. */
const char *uses_find_absent(struct session *used, json_object *present);
/* Its name, or else its id. */
const char *uses_name_of(json_object *record);
/* MEMORIES_CONFLICT if it holds the data of a user; only a warning without RULE_PROTECT_USED_DATABASE. */
int uses_refuse_deletion(struct session *used, memories_error **error);
/* MEMORIES_CONFLICT if it has work that is not finished. */
int uses_require_rest(const struct session *session, memories_error **error);
/* Has the topology set up the accounts and passwords of this spec. user: the id of the one that it is for, or NULL. */
int uses_tell_topology(struct session *used, json_object *spec, const char *user, memories_error **error);
/* Whether a user has read its variables since the last round of a rotation. Both are records. */
bool uses_has_passwords(json_object *user, json_object *used);
/* Whether the other's record lacks one of the nodes' addresses, or the account that came with a route. */
bool uses_is_shut_out(struct session *session, json_object *other);
/* Adds "uses" to a status, and warnings of those that the programs may not reach any more. */
int uses_report(struct session *session, json_object *status, memories_error **error);

/* ---- history.c ---- */

/* The entry for the user's name in "names" of the used deployment; both are records. New reference; NULL for none. */
json_object *uses_account_to_remember(json_object *user, json_object *used);
/* Whether the last deleted deployment of this name (may be NULL) used this one, according to its audit trail. */
bool uses_had_namesake(struct session *used, const char *name);

#endif
