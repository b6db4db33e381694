/*
 * joins.h - the deployments that a configuration names in network.join
 *
 * A provider knows only its own deployment. So the core tells it which others are meant, from their records at the time
 * when the provider is opened.
 */
#ifndef OPERATIONS_BLUEPRINT_JOINS_H
#define OPERATIONS_BLUEPRINT_JOINS_H

#include "operations/config/config.h"
#include "operations/context/context.h"

/* The configuration for a provider: if that joins networks, network.join also names those of `uses`. New reference;
 * NULL without memory. */
json_object *joins_complete(const struct plugin *topology, const struct plugin *provider, json_object *config);

/* Adds "joined" to the request of `open`: [{"name": as the configuration has it, "id", "provider"}] of the named
 * deployments that are on record. If the configuration names none, nothing is added. */
int joins_add(json_object *request, memories_context *context, json_object *config, memories_error **error);

/* Refuses a configuration that names deployments if the provider can't join networks. */
int joins_check(const struct plugin *provider, const memories_config *config, memories_error **error);

#endif
