/*
 * used.h - what a spec says of the deployments that it uses (config.uses), and of those that use it
 *
 * Both sides keep what they know of each other in their specs, so that no design but an update's needs the other side.
 * The member USES has:
 *
 *     "used"       {"names", "ids", "environment", "files"}: those that it uses, and what its programs get of them. It
 *                  may have a "route", config.uses as "asked", and by their ids their "accounts" for it and "passwords"
 *     "ever"       the ids of all that it has used, which may still let it in
 *     "users"      {id: [CIDR]} of those that use it
 *     "accounts"   {id: account} of the same, if its topology has accounts
 *     "names"      {name: account} of present and previous users; {} for one that had no account
 *     "serials"    {account's name: the "serial" for its next holder}, which grows whenever a user gives it up
 *     "nodes"      [CIDR] of its own nodes' public addresses, if a rule has that source
 *     "passwords"  {"generation", "stand_ins"}, see operations/change/passwords.h
 */
#ifndef OPERATIONS_BLUEPRINT_USED_H
#define OPERATIONS_BLUEPRINT_USED_H

#include "operations/blueprint/blueprint.h"

#define USES "memories_uses"
/* So begin the names of the secrets that are copies of the others' tokens. */
#define USES_SECRET "memories.uses."
/* The same for one of the others, as a format for its index. */
#define USES_SECRETS_OF USES_SECRET "%zu."

/* config.uses, if the topology gives the key this meaning. Borrowed. */
json_object *uses_entries(const struct plugin *topology, json_object *config);
/* The deployment that one of these names. */
const char *uses_entry_name(json_object *entry);
/* Whether a user is known to have been deleted. If the used one is shared, a user may be on another machine only. */
bool uses_is_gone(memories_context *context, const char *user);
/* A member of USES. Borrowed. */
json_object *uses_get(json_object *spec, const char *member);
/* Whether a key of a record's secrets names one that is the user's to give. */
bool uses_is_own_secret(const char *name);

/* Adds "used" of a spec to a request of `plan`. 0 or non-zero. */
int uses_recall(json_object *request, json_object *spec);
/* Adds USES to the spec that the topology has just planned. 0 or non-zero. */
int uses_note(struct blueprint *blueprint);
/* Notes in "serials" that a user has given up this account. 0 or non-zero. */
int uses_end_account(json_object *spec, json_object *account);
/* Adds the tokens of its "passwords" to those of a spec. 0 or non-zero. */
int uses_add_tokens(json_object *spec);
/* Adds the CIDR of just this address to an array, if it is an IP address. 0 or non-zero. */
int uses_add_block(json_object *blocks, const char *address);
/* The first firewall rule with the source "nodes", or NULL. Borrowed. */
json_object *uses_rule_for_nodes(json_object *spec);
/* The spec with a firewall rule for its users, and CIDRs for "nodes". New reference; NULL without memory. */
json_object *uses_with_rule(json_object *spec);

#endif
