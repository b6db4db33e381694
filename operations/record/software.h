/*
 * software.h - the versions of memories and of the plugins that designed a deployment
 *
 *     {"memories": VERSION, "topology": PLUGIN, "provider": PLUGIN}
 *     PLUGIN: {"name", "version", "path", and if known "digest": "sha256:…" of that file, "homepage"}
 *
 * Records of releases up to 1.1.0 have none.
 */
#ifndef OPERATIONS_RECORD_SOFTWARE_H
#define OPERATIONS_RECORD_SOFTWARE_H

#include "core/loader/loader.h"

/* Adds the running versions to `changes` of the record, which may be the record itself. 0 or MEMORIES_NO_MEMORY. */
int software_put(json_object *changes, json_object *record, const struct plugin *topology,
                 const struct plugin *provider);

/* The recorded PLUGIN of a kind, such as MEMORIES_PLUGIN_TOPOLOGY; NULL if it is unknown. Borrowed. */
json_object *software_plugin(json_object *record, uint32_t kind);
/* The recorded version of memories; NULL if it is unknown. Borrowed. */
const char *software_release(json_object *record);
/* Sets {"topology": VERSION, "provider": VERSION} of the recorded plugins as `key`, if they are known. 0 or non-zero.
 */
int software_put_plugin_versions(json_object *document, const char *key, json_object *record);
/* Whether the plugin has the recorded version and digest. */
bool software_has_plugin(json_object *record, const struct plugin *plugin);
/* Whether this memories and these plugins are known to have designed the deployment. */
bool software_is_recorded(json_object *record, const struct plugin *topology, const struct plugin *provider);

/* Whether `version` precedes `other`, as in 1.9 < 1.10-rc.1 < 1.10. False if either is NULL or is
 * not a version number, as a commit hash is not. */
bool software_is_older(const char *version, const char *other);

#endif
