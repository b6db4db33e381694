/* billing.h - what a provider bills for a design, by "billed" in its resource types (docs/sdk/documents.md) */
#ifndef OPERATIONS_PREVIEW_BILLING_H
#define OPERATIONS_PREVIEW_BILLING_H

#include <json-c/json.h>

/* Adds "billed": [{"text", "count", "before"}] and "billed_by_use" to a plan, if the provider's description has them.
 * former: the resources of the recorded design, or NULL; only then there is no "before". 0 or MEMORIES_NO_MEMORY. */
int billing_add(json_object *provider, json_object *resources, json_object *former, json_object *plan);

#endif
