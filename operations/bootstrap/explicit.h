/*
 * explicit.h - makes a bootstrap bring along what it relies on, for providers that do not promise it
 *
 * Topologies and users rely on more than a bootstrap says: programs start in %d, find the system's programs, and so on
 * (docs/sdk/nodes.md). A provider promises all that with "plain_bootstraps". Any other one gets a bootstrap that says
 * it in the terms of ABI 1.0.
 *
 * A node of a spec records in "memories_explicit" what its provider gets in that form, as in
 * {"commands": true, "services": true, "users": {"patroni": "own"}, "ports": [8437]}. The bootstrap on record stays as
 * it was planned.
 */
#ifndef OPERATIONS_BOOTSTRAP_EXPLICIT_H
#define OPERATIONS_BOOTSTRAP_EXPLICIT_H

#include <json-c/json.h>

#include "core/loader/loader.h"

/* Decides for each node of a finished spec. planned: the same spec before its users were settled. earlier: the spec
 * that the deployment has now, or NULL; what a node has already stays as it is until it changes. replaced: the names
 * of the nodes that get new machines, and so have nothing; or NULL. 0 or MEMORIES_NO_MEMORY. */
int explicit_decide(json_object *spec, json_object *planned, json_object *earlier, json_object *replaced,
                    const struct plugin *provider);

/* Copies the decisions from another spec. 0 or MEMORIES_NO_MEMORY. */
int explicit_copy(json_object *spec, json_object *from);

/* A copy of a spec without the decisions, as earlier releases have recorded it. NULL without memory. */
json_object *explicit_without(json_object *spec);
/* Whether a bootstrap of the spec is to be rewritten. */
bool explicit_has_any(json_object *spec);

/* The spec with the bootstraps rewritten as decided. New reference; NULL without memory, or if spec is NULL. */
json_object *explicit_apply(json_object *spec);

/* Adds the words that take a command of the slot `enter` to %d, if the node needs any. They read a variable that all
 * its services have: if *service is NULL, it becomes one that has no other variables. 0 or non-zero. */
int explicit_add_login_words(json_object *words, json_object *node, const char **service);

#endif
