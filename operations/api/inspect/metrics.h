/* metrics.h - the provider's measurements of the nodes, for functions that are part of another call */
#ifndef OPERATIONS_API_INSPECT_METRICS_H
#define OPERATIONS_API_INSPECT_METRICS_H

#include "operations/session/session.h"

/* The values of one metric between two times, one for each node and period: [{"node", "points": [{"timestamp_ms",
 * "value"}]}] as in docs/sdk/documents.md. New reference. */
json_object *metrics_of_nodes(struct session *session, const char *metric, int64_t start_ms, int64_t end_ms,
                              uint32_t period_s, memories_error **error);

#endif
