/* given_secrets.h - secrets of the core's keys that others have made, and for which a random password is of no use */
#ifndef OPERATIONS_BLUEPRINT_GIVEN_SECRETS_H
#define OPERATIONS_BLUEPRINT_GIVEN_SECRETS_H

#include "operations/blueprint/blueprint.h"

/* Before the blueprint's secrets are settled: adds a warning to its notes for each one that is neither in `given` nor
 * on record. 0 or non-zero. */
int given_secrets_warn(struct blueprint *blueprint, json_object *given);

/* Refuses a certificate that a gateway could not use. With `given`, only those that are in it or in the configuration
 * itself are looked at; with NULL, all. */
int given_secrets_check(const struct blueprint *blueprint, json_object *given, memories_error **error);

/* Adds to the warnings of a status the record's certificates that end soon. */
int given_secrets_report(json_object *record, json_object *status, memories_error **error);

#endif
