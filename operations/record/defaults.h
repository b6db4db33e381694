/* defaults.h - which defaults a deployment has, and where they are stored (docs/operating/defaults.md) */
#ifndef OPERATIONS_RECORD_DEFAULTS_H
#define OPERATIONS_RECORD_DEFAULTS_H

#include "operations/config/config.h"

/* The value in a spec or in a request of `plan`; DEFAULTS_UNKNOWN if there is none. */
enum defaults defaults_stored(json_object *document);
/* Stores the value there, with the rules in which it differs from DEFAULTS_IMPLICIT. 0 or MEMORIES_NO_MEMORY. */
int defaults_store(json_object *document, enum defaults defaults);

/* The stored value, or else that of the release which wrote the record. */
enum defaults defaults_of_record(json_object *record);
/* Adds the value to the spec of a record that has none. 0 or MEMORIES_NO_MEMORY. */
int defaults_complete(json_object *record);

/* The value of the key; DEFAULTS_UNKNOWN if the key is missing or invalid, or belongs to one of the plugins. */
enum defaults defaults_of_config(json_object *config, const struct plugin *topology, const struct plugin *provider);

/* Sets config->defaults from the first of: the key, the record, the backup, MEMORIES_DEFAULTS. With none of these the
 * field stays as it is. record: NULL for a new deployment, whose configuration must name both plugins. */
int defaults_choose(memories_context *context, memories_config *config, json_object *record, memories_error **error);

#endif
