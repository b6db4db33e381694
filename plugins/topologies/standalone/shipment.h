/* shipment.h - a workload whose files come from the deploying machine (docs/shipping.md) */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_SHIPMENT_H
#define PLUGINS_TOPOLOGIES_STANDALONE_SHIPMENT_H

#include "plugins/common/server.h"

bool shipment_is_wanted(json_object *workload);
/* Refuses a workload that takes the port or the name of the receiver. */
int32_t shipment_check(struct spec *spec, json_object *workload, const int *ports, size_t port_count);
/* Refuses %p without a directory. The core would, too, but can't name the key of the user's file. */
int32_t shipment_check_directory(struct spec *spec, json_object *workload);
/* Adds "shipment" to a bootstrap that has its services already. */
void shipment_add(struct spec *spec, json_object *workload, json_object *bootstrap);

#endif
