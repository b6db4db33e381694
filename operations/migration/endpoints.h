/* endpoints.h - whether clients find the new deployment under the names and at the ports of the old one */
#ifndef OPERATIONS_MIGRATION_ENDPOINTS_H
#define OPERATIONS_MIGRATION_ENDPOINTS_H

#include "operations/blueprint/blueprint.h"

/* record: of the old one. Unless *are_kept, a warning among the design's notes names the change. Non-zero: no memory.
 */
int endpoints_compare(json_object *record, const struct blueprint *design, bool *are_kept);

#endif
