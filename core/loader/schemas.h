/*
 * schemas.h - the schemas that are used with plugins, each compiled once for a context
 *
 * The plugins must be a context's copies (operations/context/plugins.c), which lead to its schemas. A schema is made of
 * JSON objects, so only the thread that makes the public call may use it.
 */
#ifndef CORE_LOADER_SCHEMAS_H
#define CORE_LOADER_SCHEMAS_H

#include "core/loader/loader.h"
#include "core/validator/schema.h"

/* Makes a JSON Schema of two plugins' descriptions; the topology's may be NULL. New reference. */
typedef json_object *schemas_combiner(json_object *topology, json_object *provider, memories_error **error);

/* The one schema of a pair, which `combine` makes at the first call. topology may be NULL. name: for errors. Borrowed.
 */
const struct schema *schemas_of_pair(const struct plugin *topology, const struct plugin *provider,
                                     schemas_combiner *combine, const char *name, memories_error **error);
/* Checks a document that a plugin has returned. schema_text: is compiled in. what: the document's name, for errors. A
 * mismatch is a defect of the plugin, not the user's fault: MEMORIES_INTERNAL. */
int document_check(const char *schema_text, json_object *document, const struct plugin *plugin, const char *what,
                   memories_error **error);
void schemas_free(struct known_schema *schemas);

#endif
