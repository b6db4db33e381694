/* baseline.h - asks the installed plugins for the baseline of a preserved design */
#ifndef OPERATIONS_BLUEPRINT_BASELINE_H
#define OPERATIONS_BLUEPRINT_BASELINE_H

#include "core/validator/schema.h"
#include "operations/blueprint/blueprint.h"

/* Sets blueprint->baseline (preserve.h), or resets blueprint->preserved if the installed versions made that design.
 * counts: an object for preserve_find_counts. */
int baseline_plan(const struct schema *schema, const struct call_environment *environment, struct blueprint *blueprint,
                  json_object *counts, memories_error **error);

/* Lowers both the baseline and the new spec, and applies their difference to the stored resources. */
int baseline_make_resources(const struct plugin *provider, void *instance, const struct call_environment *environment,
                            struct blueprint *blueprint, memories_error **error);

#endif
