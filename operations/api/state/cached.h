/* cached.h - holds this machine's cache against a shared state that may have lost something */
#ifndef OPERATIONS_API_STATE_CACHED_H
#define OPERATIONS_API_STATE_CACHED_H

#include "operations/shared/state.h"

/* MEMORIES_CONFLICT unless each address that the state directory has a cache of shows all that is in it. */
int cached_require_copies(memories_context *context, memories_error **error);

/* Writes what the place lacks: the catalog, and the records and bundles of one deployment, or with `word` NULL of all.
 * may_replace: also over work that this machine has not seen. pulled: gets the ids of those that are in this machine's
 * own store; the place has made room for their push. */
int cached_put_back(struct state *state, const char *word, bool may_replace, json_object *pulled,
                    memories_error **error);

#endif
