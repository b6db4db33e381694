/* trial_offer.h - what a trial of a provider would deploy, and what that costs at most */
#ifndef SDK_TRIAL_TRIAL_OFFER_H
#define SDK_TRIAL_TRIAL_OFFER_H

#include "core/context/context.h"

/* The workload of the node: memories-server, which answers with this role. New reference. */
json_object *trial_workload(const char *role);

/* The configuration of the trial's deployment: the caller says the provider and the place, the provider's description
 * says the rest. *cost: {"currency", "per_hour"}, a new reference; NULL: unknown. */
memories_config *trial_config(memories_context *context, const memories_config *given, json_object **cost,
                              memories_error **error);

/* {"provider", "plugin", "topology", "name", "limit_s", "cost", "resources": [{"type", "title", "count"}], "notes"}.
 * Asks the provider whether this deployment is possible, and changes nothing. New reference. */
json_object *trial_offer(memories_context *context, const memories_config *config, json_object *cost, int64_t limit_ms,
                         memories_error **error);

#endif
