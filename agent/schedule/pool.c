/* pool.c - the contexts that visits take turns with, see jobs.h */
#include "agent/schedule/jobs.h"

#include "common/base/cleanup.h"

static bool is_idle(const struct pool_slot *slot)
{
    return slot->context && !slot->is_taken;
}

static size_t choose(const struct pool *pool, size_t last)
{
    if (last < POOL_STICKY_SLOTS && is_idle(&pool->slots[last]))
        return last;
    size_t first = 0;
    while (pool->slots[first].is_taken)
        first++;
    return first;
}

memories_context *pool_take(struct pool *pool, const struct settings *settings, size_t *slot, memories_error **error)
{
    *slot = choose(pool, *slot);
    struct pool_slot *chosen = &pool->slots[*slot];
    if (!chosen->context)
        chosen->context = settings_new_context(settings, error);
    chosen->is_taken = chosen->context != NULL;
    return chosen->context;
}

void pool_give_back(struct pool *pool, size_t slot, int64_t now_ms)
{
    pool->slots[slot].is_taken = false;
    pool->slots[slot].idle_since_ms = now_ms;
}

size_t pool_trim(struct pool *pool, int64_t before_ms)
{
    size_t count = 0;
    for (struct pool_slot *slot = pool->slots; slot < pool->slots + POOL_SLOTS; slot++) {
        if (!is_idle(slot) || slot->idle_since_ms >= before_ms)
            continue;
        memories_context_free(STEAL(slot->context));
        count++;
    }
    return count;
}
