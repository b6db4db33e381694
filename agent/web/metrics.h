/* metrics.h - what the agent has last seen, in the text format of Prometheus */
#ifndef AGENT_WEB_METRICS_H
#define AGENT_WEB_METRICS_H

#include <json-c/json.h>

#include "common/base/buffer.h"

/* entries: of overview_read. incidents: of incidents_list. */
void metrics_write(struct buffer *text, json_object *entries, json_object *incidents);

#endif
