/*
 * uses.h - a deployment that is a client of others (config.uses)
 *
 * Both sides keep what they know of each other in their specs, so that no design but an update's needs the other side.
 * The member USES has:
 *
 *     "used"    {"names", "ids", "environment", "files"}: those that it uses, and what its programs get of them
 *     "ever"    the ids of all that it has used, whose firewalls may still let it in
 *     "users"   {id: [CIDR]} of those that use it
 */
#ifndef OPERATIONS_BLUEPRINT_USES_H
#define OPERATIONS_BLUEPRINT_USES_H

#include "operations/blueprint/blueprint.h"

#define USES "memories_uses"
/* So begin the names of the secrets that are copies of the others' tokens. */
#define USES_SECRET "memories.uses."
/* The same for one of the others, as a format for its index. */
#define USES_SECRETS_OF USES_SECRET "%zu."

struct session;

/* config.uses, if the topology gives the key this meaning. Borrowed. */
json_object *uses_names(const struct plugin *topology, json_object *config);
/* A member of USES. Borrowed. */
json_object *uses_get(json_object *spec, const char *member);
/* Whether a key of a record's secrets names one that is the user's to give. */
bool uses_is_own_secret(const char *name);

/* Adds "used" of a spec to a request of `plan`. 0 or non-zero. */
int uses_recall(json_object *request, json_object *spec);
/* Adds USES to the spec that the topology has just planned. 0 or non-zero. */
int uses_note(struct blueprint *blueprint);
/* The spec with a firewall rule for its users. New reference; NULL without memory. */
json_object *uses_with_rule(json_object *spec);

/* ---- What opens the other deployments; sdk/uses implements it ---- */

/* Reads "used" of the blueprint's request again, and the secrets for it. */
int uses_read(struct blueprint *blueprint, const struct plugin *provider, memories_error **error);
/* Steps of the main path: the firewalls of those that are used let the nodes in; those of all others cease to. */
int uses_enter(struct session *session, memories_error **error);
int uses_leave(struct session *session, memories_error **error);
/* A step too: names the users that a change, a stop or the deletion cuts off. */
int uses_warn_of_users(struct session *session, memories_error **error);
/* Whether the firewall in the other's record lacks one of the nodes' addresses. */
bool uses_is_shut_out(struct session *session, json_object *other);
/* Adds "uses" to a status, and warnings of those that the programs may not reach any more. */
int uses_report(struct session *session, json_object *status, memories_error **error);

#endif
