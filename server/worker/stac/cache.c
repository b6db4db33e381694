/* cache.c - a hash table whose entries are also in a list by their last use, see catalogue.h */
#include "server/worker/stac/catalogue.h"

#include <nettle/sha2.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"

#define BUDGET_BYTES_PER_BUCKET 1024
#define MALLOC_OVERHEAD_BYTES 16

/* It stands for the key, which is long, and which clients could choose so that a weaker hash collides. */
struct digest {
    uint8_t bytes[SHA256_DIGEST_SIZE];
};

struct entry {
    LIST_ENTRY(entry) in_bucket;
    TAILQ_ENTRY(entry) by_use;
    struct digest digest;
    int64_t until_ms;
    size_t count;
    char bytes[];
};

LIST_HEAD(bucket, entry);

struct cache {
    pthread_mutex_t mutex;
    TAILQ_HEAD(, entry) by_use; /* the least recently used first */
    size_t room_bytes, used_bytes;
    size_t bucket_count;
    struct bucket buckets[];
};

struct cache *cache_create(size_t budget_bytes)
{
    size_t bucket_count = budget_bytes / BUDGET_BYTES_PER_BUCKET + 1;
    size_t own_bytes = sizeof(struct cache) + bucket_count * sizeof(struct bucket);
    struct cache *cache = calloc(1, own_bytes);
    if (!cache)
        return NULL;
    pthread_mutex_init(&cache->mutex, NULL);
    TAILQ_INIT(&cache->by_use);
    cache->room_bytes = budget_bytes > own_bytes ? budget_bytes - own_bytes : 0;
    cache->bucket_count = bucket_count;
    return cache;
}

static size_t cost_bytes(size_t count)
{
    return MALLOC_OVERHEAD_BYTES + sizeof(struct entry) + count;
}

static void drop(struct cache *cache, struct entry *entry)
{
    LIST_REMOVE(entry, in_bucket);
    TAILQ_REMOVE(&cache->by_use, entry, by_use);
    cache->used_bytes -= cost_bytes(entry->count);
    free(entry);
}

void cache_destroy(struct cache *cache)
{
    if (!cache)
        return;
    for (struct entry *entry = TAILQ_FIRST(&cache->by_use), *next; entry; entry = next) {
        next = TAILQ_NEXT(entry, by_use);
        free(entry);
    }
    pthread_mutex_destroy(&cache->mutex);
    free(cache);
}

static struct digest digest_of(const struct buffer *key)
{
    struct sha256_ctx context;
    struct digest digest;
    sha256_init(&context);
    sha256_update(&context, key->length, (const uint8_t *)key->data);
    sha256_digest(&context, sizeof digest.bytes, digest.bytes);
    return digest;
}

static struct bucket *bucket_of(struct cache *cache, const struct digest *digest)
{
    size_t hash;
    memcpy(&hash, digest->bytes, sizeof hash);
    return &cache->buckets[hash % cache->bucket_count];
}

static struct entry *look_up(struct cache *cache, const struct digest *digest)
{
    struct entry *entry = LIST_FIRST(bucket_of(cache, digest));
    while (entry && memcmp(&entry->digest, digest, sizeof *digest))
        entry = LIST_NEXT(entry, in_bucket);
    return entry;
}

bool cache_find(struct cache *cache, const struct buffer *key, struct buffer *content)
{
    if (key->failed)
        return false;
    struct digest digest = digest_of(key);
    pthread_mutex_lock(&cache->mutex);
    struct entry *entry = look_up(cache, &digest);
    bool is_found = entry && clock_monotonic_ms() < entry->until_ms;
    if (is_found) {
        TAILQ_REMOVE(&cache->by_use, entry, by_use);
        TAILQ_INSERT_TAIL(&cache->by_use, entry, by_use);
        buffer_add_bytes(content, entry->bytes, entry->count);
    }
    pthread_mutex_unlock(&cache->mutex);
    if (!content->failed)
        return is_found;
    buffer_clear(content);
    return false;
}

void cache_keep(struct cache *cache, const struct buffer *key, const void *bytes, size_t count, int64_t until_ms)
{
    struct entry *entry = key->failed || cost_bytes(count) > cache->room_bytes ? NULL : malloc(sizeof *entry + count);
    if (!entry)
        return;
    *entry = (struct entry){ .digest = digest_of(key), .until_ms = until_ms, .count = count };
    memcpy(entry->bytes, bytes, count);

    LOCK_SCOPE(&cache->mutex);
    struct entry *former = look_up(cache, &entry->digest);
    if (former)
        drop(cache, former);
    while (cache->used_bytes + cost_bytes(count) > cache->room_bytes)
        drop(cache, TAILQ_FIRST(&cache->by_use));
    LIST_INSERT_HEAD(bucket_of(cache, &entry->digest), entry, in_bucket);
    TAILQ_INSERT_TAIL(&cache->by_use, entry, by_use);
    cache->used_bytes += cost_bytes(count);
}
