/* bootstrap.h - replaces the specifiers in the bootstraps of a spec (docs/sdk/documents.md) */
#ifndef OPERATIONS_BOOTSTRAP_BOOTSTRAP_H
#define OPERATIONS_BOOTSTRAP_BOOTSTRAP_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "core/base/json.h"

/* A copy of `spec` in which %n, %a, %r and %{NAME} of every bootstrap are replaced, with the help of choices.nodes.
 * Directories and %% are left to the provider. For an unknown node or specifier the error names the node and the text.
 */
json_object *bootstrap_resolve(json_object *spec, json_object *choices, memories_error **error);

/* Copies the `user` of each service from another spec. 0 or MEMORIES_NO_MEMORY. */
int bootstrap_copy_users(json_object *spec, json_object *from);

/* Decides under which `user` each service runs; none means root (users.c). earlier: the spec that the deployment has
 * now; NULL: it is new. Adds a note if a service does not get the account that was asked for. 0 or MEMORIES_NO_MEMORY.
 */
int bootstrap_settle_users(json_object *spec, json_object *choices, json_object *earlier, json_object *notes);

/* Takes the `user` from each service that has none in `earlier`, which may be NULL. 0 or MEMORIES_NO_MEMORY. */
int bootstrap_keep_root(json_object *spec, json_object *earlier);

/* Whether a service runs under an account that is not root. */
bool bootstrap_has_users(json_object *spec);

/* ---- architecture.c: whether the nodes' processors can run a spec's `executables`, and what the core ships ---- */

/* Fails with MEMORIES_INVALID if a node is known to have another architecture; for a program that has a stand-in it
 * adds a note. description: the provider's. choices: its choices; with NULL only what the description tells is known.
 * is_first: the deployment is about to be created, so a program that is not installed counts too
 * (MEMORIES_UNSUPPORTED). */
int architecture_check(json_object *config, json_object *spec, json_object *description, json_object *choices,
                       bool is_first, json_object *notes, memories_error **error);

/* The architecture that all nodes will have, going by the choices (or NULL) and the provider's description. NULL: they
 * differ, or neither tells. Borrowed. */
const char *architecture_expected(json_object *spec, json_object *description, json_object *choices);

/* Adds `lacking` to the request of a provider's doctor (docs/sdk/documents.md). 0 or non-zero. */
int architecture_tell_lacking(json_object *request);

#endif
