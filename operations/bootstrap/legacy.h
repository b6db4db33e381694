/* legacy.h - all that the library knows of the Memories Server by name, for the plugins and records of releases */
#ifndef OPERATIONS_BOOTSTRAP_LEGACY_H
#define OPERATIONS_BOOTSTRAP_LEGACY_H

#include <json-c/json.h>

/* Both change the spec in place, and return 0 or MEMORIES_NO_MEMORY. */

/* Puts the general members in the place of those that name the server, in a spec that a topology has just planned or
 * one on record. A spec in today's form is not written to. */
int legacy_translate(json_object *spec);

/* The package memories-server is in no distribution. Unless the provider's description has it in own_packages, it
 * becomes a file with the server's stand-in. */
int legacy_replace_package(json_object *spec, json_object *description);

#endif
