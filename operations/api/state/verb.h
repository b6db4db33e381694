/* verb.h - what the calls of memories/state.h have in common */
#ifndef OPERATIONS_API_STATE_VERB_H
#define OPERATIONS_API_STATE_VERB_H

#include <memories/state.h>

#include "operations/session/lease_renewer.h"
#include "operations/shared/replica.h"
#include "operations/shared/state.h"

/* Begins a call, and opens this machine's store. */
int verb_begin(memories_context *context, uint32_t flags, memories_error **error);
/* The same for one that needs shared state. It sends no request. */
struct state *verb_begin_shared(memories_context *context, uint32_t flags, memories_error **error);
/* state_lock for one who removes or replaces this machine's copies. MEMORIES_BUSY: a process works with them. */
int verb_lock_keys(const memories_context *context, int *lock, memories_error **error);
/* Refuses one that the command could not be given. */
int verb_check_passphrase(const char *passphrase, memories_error **error);
void verb_warn_if_short(const struct state *state, const char *passphrase);
/* *replica: that of this id as it is now, never merely from the cache; NULL if the place has nothing of it. */
int verb_read(struct state *state, const char *id, struct replica **replica, memories_error **error);

/* ---- hold.c: the lease of a deployment, for work on its state that needs no plugin ---- */

struct hold {
    struct store *store;
    struct lease *lease;
    struct lease_renewer *renewer;
    json_object *record; /* as it was when the lease began */
};

/* Waits for another holder as long as the context allows. Call hold_end also after a failure; that may be repeated. */
int hold_begin(struct hold *hold, memories_context *context, struct store *store, const char *id,
               memories_error **error);
void hold_end(struct hold *hold);
#define AUTO_HOLD __attribute__((cleanup(hold_end)))

/* ---- cached.c: holds this machine's cache against a shared state that may have lost something ---- */

/* MEMORIES_CONFLICT unless each address that the state directory has a cache of shows all that is in it. */
int cached_require_copies(memories_context *context, memories_error **error);

/* Writes what the place lacks: the catalog, and the records and bundles of one deployment, or with `word` NULL of all.
 * may_replace: also over work that this machine has not seen. pulled: gets the ids of those that are in this machine's
 * own store; the place has made room for their push. */
int cached_put_back(struct state *state, const char *word, bool may_replace, json_object *pulled,
                    memories_error **error);

#endif
