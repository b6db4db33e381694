/* omitted_parts.h - refuses a design that needs a part which was omitted from this build */
#ifndef OPERATIONS_BLUEPRINT_OMITTED_PARTS_H
#define OPERATIONS_BLUEPRINT_OMITTED_PARTS_H

#include "operations/blueprint/blueprint.h"

/* Both need the blueprint's config and spec, and return 0, MEMORIES_UNSUPPORTED or MEMORIES_NO_MEMORY. Each missing
 * part is chained to *error. */

/* Checks the programs that the nodes get from this machine: the server and the node gateway. */
int omitted_parts_check_programs(const struct plugin *provider, const struct blueprint *blueprint,
                                 memories_error **error);

/* Checks the keys that only an agent acts on. They are accepted if another program can take the agent's place: one that
 * has called memories_care_begin, or an agent on another machine of a shared state. context may be NULL. */
int omitted_parts_check_agent(const memories_context *context, const struct plugin *topology,
                              const struct plugin *provider, const struct blueprint *blueprint, memories_error **error);

/* Checks the programs that the nodes of an existing deployment run straight from this installation. Without those, a
 * node that is stopped can't start again. */
int omitted_parts_check_record(const struct plugin *provider, json_object *record, memories_error **error);

#endif
