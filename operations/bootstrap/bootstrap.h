/* bootstrap.h - replaces the specifiers in the bootstraps of a spec (docs/documents.md) */
#ifndef OPERATIONS_BOOTSTRAP_BOOTSTRAP_H
#define OPERATIONS_BOOTSTRAP_BOOTSTRAP_H

#include <json-c/json.h>
#include <stdbool.h>

#include <memories/memories.h>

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

#endif
