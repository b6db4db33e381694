/*
 * pool.h - the contexts that visits take turns with
 *
 * A context keeps its connections open, and the TLS handshakes with a cluster's members cost more than the rest of
 * a visit. So a visit gets the context of the one before it, also after a slow visit has brought a second into use.
 * One thread calls all these functions.
 */
#ifndef AGENT_SCHEDULE_POOL_H
#define AGENT_SCHEDULE_POOL_H

#include <stdbool.h>

#include "agent/base/settings.h"

/* Visits return only to the first slots. The others fall idle after a rush, and give their memory back. */
#define POOL_STICKY_SLOTS 3
#define POOL_SLOTS 192

/* All zero is an empty one. */
struct pool {
    struct pool_slot {
        memories_context *context; /* or NULL */
        bool is_taken;
        int64_t idle_since_ms;
    } slots[POOL_SLOTS];
};

/* *slot: the one that the caller had last, or 0; it becomes the one that is taken. At least one has to be free. */
memories_context *pool_take(struct pool *pool, const struct settings *settings, size_t *slot, memories_error **error);
void pool_give_back(struct pool *pool, size_t slot, int64_t now_ms);
/* Frees the contexts that have been idle since before this time. Returns how many. */
size_t pool_trim(struct pool *pool, int64_t before_ms);

#endif
