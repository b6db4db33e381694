/* jobs.h - the commands that a workload's node runs at set times (docs/application/jobs.md) */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_JOBS_H
#define PLUGINS_TOPOLOGIES_STANDALONE_JOBS_H

#include "sdk/kit/spec.h"

/* Checks the jobs, and adds them to the bootstrap's shipment. workload: may be NULL. */
int32_t jobs_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

#endif
