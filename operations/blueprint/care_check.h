/*
 * care_check.h - what the schema can't check of the keys healing, backup and notify
 *
 * Their secrets are shared with somebody else, or needed when this machine is gone. So a random value is of no use.
 */
#ifndef OPERATIONS_BLUEPRINT_CARE_CHECK_H
#define OPERATIONS_BLUEPRINT_CARE_CHECK_H

#include "operations/blueprint/blueprint.h"

/* After the blueprint's secrets are settled. Takes back random values, and leaves null in their place, which a backup
 * may still fill. recorded: the secrets as they were before; may be NULL. */
int care_check(const struct plugin *topology, const struct plugin *provider, const memories_config *config,
               json_object *recorded, struct blueprint *blueprint, memories_error **error);

/* Refuses a blueprint in which such a null is left. */
int care_require_secrets(const struct blueprint *blueprint, memories_error **error);

#endif
