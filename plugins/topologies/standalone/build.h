/* build.h - workload.build: what the node makes of the shipped directory; node/updater/build.py runs it */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_BUILD_H
#define PLUGINS_TOPOLOGIES_STANDALONE_BUILD_H

#include "sdk/kit/spec.h"

/* Adds the build, if the workload has one, to the bootstrap's shipment, and its tools to the packages. */
int32_t build_plan(struct spec *spec, json_object *workload, json_object *bootstrap);

#endif
