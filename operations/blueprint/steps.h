/* steps.h - the steps that the files behind blueprint.h share */
#ifndef OPERATIONS_BLUEPRINT_STEPS_H
#define OPERATIONS_BLUEPRINT_STEPS_H

#include "operations/blueprint/blueprint.h"

/* Sends the blueprint's request to `plan`, and sets the spec. */
int blueprint_ask_topology(const struct plugin *topology, const struct plugin *provider,
                           const struct call_environment *environment, struct blueprint *blueprint,
                           memories_error **error);
/* Replaces the spec after a change of the request. */
int blueprint_plan_again(const struct plugin *provider, const struct call_environment *environment,
                         struct blueprint *blueprint, memories_error **error);

/* From spec and choices to resources. settled: a spec that already says under which accounts the services run and
 * which bootstraps are explicit, to copy that from; NULL: it is decided here. */
int blueprint_make_resources(const struct plugin *provider, void *instance, const struct call_environment *environment,
                             struct blueprint *blueprint, json_object *settled, memories_error **error);

/* Its first half: completes the planned spec with the choices. */
int blueprint_finish_spec(const struct plugin *provider, struct blueprint *blueprint, json_object *settled,
                          memories_error **error);

#endif
