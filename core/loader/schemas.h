/*
 * schemas.h - the schemas that are used with plugins, each compiled once for a context
 *
 * The plugins must be a context's copies (core/context/plugins.c), which lead to its schemas. A schema is made of JSON
 * objects, so only the thread that makes the public call may use it.
 */
#ifndef CORE_LOADER_SCHEMAS_H
#define CORE_LOADER_SCHEMAS_H

#include "core/config/schema.h"
#include "core/loader/loader.h"

/* The schema of configurations for this pair (config_schema_combine). topology may be NULL. Borrowed. */
const struct schema *schemas_config(const struct plugin *topology, const struct plugin *provider,
                                    memories_error **error);
/* text: one of schemas. name: for errors. Borrowed. */
const struct schema *schemas_document(const struct plugin *plugin, const char *text, const char *name,
                                      memories_error **error);
void schemas_free(struct known_schema *schemas);

#endif
