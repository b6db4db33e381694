/* bootstrap_effects.h - what a node does with a changed bootstrap, where the changed values alone don't tell it */
#ifndef OPERATIONS_PREVIEW_BOOTSTRAP_EFFECTS_H
#define OPERATIONS_PREVIEW_BOOTSTRAP_EFFECTS_H

#include <json-c/json.h>

/* Adds {"input", "text", "effect": true} to the lines of differences.h. provider: its description. The bootstraps may
 * be NULL. 0 or MEMORIES_NO_MEMORY. */
int bootstrap_effects_add(json_object *lines, json_object *provider, json_object *before, json_object *after);

#endif
