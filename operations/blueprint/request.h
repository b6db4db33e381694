/* request.h - builds the request of a topology's `plan` */
#ifndef OPERATIONS_BLUEPRINT_REQUEST_H
#define OPERATIONS_BLUEPRINT_REQUEST_H

#include "operations/blueprint/blueprint.h"

/* In the request and the spec of a deployment that `migrate` has made: its predecessor's port for the web. */
#define INHERITED_PORT "inherited_port"

/* Sets blueprint->request for a checked configuration. membership: as for blueprint_plan. counts: of
 * preserve_find_counts. Non-zero: no memory. */
int plan_request_make(struct blueprint *blueprint, const struct call_environment *environment,
                      const memories_config *config, json_object *membership, json_object *counts);

/* The request that the record's design answers. New reference; NULL without memory. */
json_object *plan_request_of_record(json_object *record);

#endif
