/* overlap.h - a service whose new version starts beside the old one (docs/application/updates.md) */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_OVERLAP_H
#define PLUGINS_TOPOLOGIES_STANDALONE_OVERLAP_H

#include "sdk/kit/spec.h"

#define OVERLAP_SLOTS 2

/* Before the network is planned. If a service of the workload, in its long form, overlaps, this adds spec.overlap, and
 * has a gateway take the service's port. `ports` are all of the workload; `health_port` may be 0. */
int32_t overlap_choose(struct spec *spec, json_object *workload, const int *ports, size_t port_count, int health_port);

/* Where the program listens in this slot, if it is known by `port` and overlaps; otherwise 0. */
int overlap_port(json_object *spec, int port, size_t slot);

/* When the spec has its gateway: tells the node's updater, and lets the health check reach both slots. */
void overlap_add(struct spec *spec, json_object *bootstrap);

#endif
