/*
 * standalone.h - the parts of the standalone topology: one node that runs a workload
 *
 * plan.c turns a configuration into a spec; status.c checks whether the workload answers. docs/topologies/standalone.md
 * describes the topology.
 */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_H
#define PLUGINS_TOPOLOGIES_STANDALONE_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stdint.h>

#include <memories/plugin.h>

#define NODE "node1"
#define PORTS_MAX 64
/* After a configured start_period_s the health check may fail for so much longer: one slow answer is no failure. */
#define HEALTH_GRACE_S 5

/* plan.c */
int32_t standalone_plan(struct memories_call *call, const char *request);

/* status.c */
int32_t standalone_converge(struct memories_call *call, const char *request);
int32_t standalone_status(struct memories_call *call, const char *request);
/* Whether an answer with this HTTP status passes the check of a spec. */
bool health_passes(json_object *health, int status);

#endif
