/* cache.h - keeps bytes under keys within a budget, and drops the least recently used first. Threads may share one. */
#ifndef SERVER_WORKER_STAC_CACHE_H
#define SERVER_WORKER_STAC_CACHE_H

#include <stdint.h>

#include "common/base/buffer.h"

#define CACHE_FOREVER INT64_MAX

/* NULL if memory runs out. The budget includes what the cache needs for itself; with 0 it keeps nothing. */
struct cache *cache_create(size_t budget_bytes);
void cache_destroy(struct cache *cache);

/* Adds what is kept under this key to `content`, which is empty. A key that has failed finds nothing. */
bool cache_find(struct cache *cache, const struct buffer *key, struct buffer *content);

/* Keeps a copy until this time of the monotonic clock at most, if there is memory for it. */
void cache_keep(struct cache *cache, const struct buffer *key, const void *bytes, size_t count, int64_t until_ms);

#endif
