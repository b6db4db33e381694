/* verb.h - what the calls of memories/state.h have in common */
#ifndef OPERATIONS_API_STATE_VERB_H
#define OPERATIONS_API_STATE_VERB_H

#include <memories/state.h>

#include "operations/shared/replica.h"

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

#endif
