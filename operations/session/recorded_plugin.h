/* recorded_plugin.h - loads the plugins of an existing deployment, and explains which one is missing */
#ifndef OPERATIONS_SESSION_RECORDED_PLUGIN_H
#define OPERATIONS_SESSION_RECORDED_PLUGIN_H

#include "operations/context/context.h"

struct recorded_plugins {
    const struct plugin *topology, *provider; /* NULL if it can't be loaded */
};

/* kind: MEMORIES_PLUGIN_TOPOLOGY or _PROVIDER. config: decides whether the plugin is isolated. The error names the
 * recorded version, path and homepage. */
const struct plugin *recorded_plugin_load(memories_context *context, json_object *record, uint32_t kind,
                                          json_object *config, memories_error **error);

/* Tries both, and chains an error for each that fails. Returns 0 or the first error's code. */
int recorded_plugins_load(memories_context *context, json_object *record, json_object *config,
                          struct recorded_plugins *plugins, memories_error **error);

/* Whether the plugin's file is found. It is not loaded. */
bool recorded_plugin_is_installed(memories_context *context, json_object *record, uint32_t kind);

/* Such errors with their causes and hints, as one line. New string; NULL without memory. */
char *recorded_plugins_explain(const memories_error *error);

#endif
