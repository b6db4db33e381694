/*
 * dictionary.c - a hash table with linear probing, see postings.h
 *
 * Clients choose the keys. So the hash is SipHash-1-3 (Aumasson and Bernstein, 2012) with a random secret, and they
 * can't make keys collide. Keys are told apart by its 64 bits alone: comparing their bytes would take two more cache
 * misses for each word of a note. Among 100,000 keys, two are confused once in four billion tables.
 */
#include "server/index/text/postings.h"

#include <endian.h>
#include <pthread.h>
#include <sys/random.h>

#include "common/base/array.h"
#include "common/base/clock.h"

#define BUCKETS_MIN 16
#define KEYS_MAX ((size_t)1 << 30)

struct __attribute__((packed, aligned(4))) bucket {
    uint64_t hash;
    uint32_t successor; /* the key's number plus 1; 0 in a free bucket */
};

static uint64_t secret[2];

static void choose_secret(void)
{
    if (getrandom(secret, sizeof secret, GRND_NONBLOCK) != sizeof secret)
        secret[0] = (uint64_t)clock_monotonic_us(); /* the machine has only just started */
}

static inline uint64_t rotate(uint64_t value, int bits)
{
    return value << bits | value >> (64 - bits);
}

static inline void sip_round(uint64_t v[4], uint64_t word)
{
    v[3] ^= word;
    v[0] += v[1];
    v[2] += v[3];
    v[1] = rotate(v[1], 13) ^ v[0];
    v[3] = rotate(v[3], 16) ^ v[2];
    v[0] = rotate(v[0], 32) + v[3];
    v[2] += v[1];
    v[1] = rotate(v[1], 17) ^ v[2];
    v[3] = rotate(v[3], 21) ^ v[0];
    v[2] = rotate(v[2], 32);
    v[0] ^= word;
}

static uint64_t hash_of(struct key key)
{
    uint64_t v[4] = { secret[0] ^ 0x736f6d6570736575, secret[1] ^ 0x646f72616e646f6d, secret[0] ^ 0x6c7967656e657261,
                      secret[1] ^ 0x7465646279746573 };
    uint64_t word;
    size_t at = 0;
    for (; key.length - at >= sizeof word; at += sizeof word) {
        memcpy(&word, key.bytes + at, sizeof word);
        sip_round(v, le64toh(word));
    }
    word = (uint64_t)key.length << 56;
    for (int shift = 0; at < key.length; at++, shift += 8)
        word |= (uint64_t)(unsigned char)key.bytes[at] << shift;
    sip_round(v, word);
    v[2] ^= 0xff;
    for (int round = 0; round < 3; round++)
        sip_round(v, 0);
    return v[0] ^ v[1] ^ v[2] ^ v[3];
}

void dictionary_clear(struct dictionary *dictionary)
{
    free(dictionary->bytes);
    free(dictionary->ends);
    free(dictionary->buckets);
    *dictionary = (struct dictionary){ 0 };
}

struct key dictionary_key(const struct dictionary *dictionary, uint32_t number)
{
    size_t begin = number ? dictionary->ends[number - 1] : 0;
    return (struct key){ dictionary->bytes + begin, dictionary->ends[number] - begin };
}

/* The key's bucket, or the free one that it would get. */
static struct bucket *bucket_of(const struct dictionary *dictionary, uint64_t hash)
{
    for (size_t at = hash;; at++) {
        struct bucket *bucket = &dictionary->buckets[at & (dictionary->bucket_count - 1)];
        if (bucket->hash == hash || !bucket->successor)
            return bucket;
    }
}

uint32_t dictionary_find(const struct dictionary *dictionary, struct key key)
{
    if (!dictionary->count)
        return NO_KEY;
    const struct bucket *bucket = bucket_of(dictionary, hash_of(key));
    return bucket->successor ? bucket->successor - 1 : NO_KEY;
}

static bool double_buckets(struct dictionary *dictionary)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, choose_secret);

    size_t count = dictionary->bucket_count ? 2 * dictionary->bucket_count : BUCKETS_MIN;
    struct bucket *buckets = calloc(count, sizeof *buckets);
    if (!buckets)
        return false;
    const struct dictionary larger = { .buckets = buckets, .bucket_count = count };
    array_each(dictionary->buckets, dictionary->bucket_count, bucket)
        if (bucket->successor)
            *bucket_of(&larger, bucket->hash) = *bucket;
    free(dictionary->buckets);
    dictionary->buckets = buckets;
    dictionary->bucket_count = count;
    return true;
}

uint32_t dictionary_add(struct dictionary *dictionary, struct key key)
{
    if (2 * dictionary->count >= dictionary->bucket_count &&
        (dictionary->count >= KEYS_MAX || !double_buckets(dictionary)))
        return NO_KEY;
    uint64_t hash = hash_of(key);
    struct bucket *bucket = bucket_of(dictionary, hash);
    if (bucket->successor)
        return bucket->successor - 1;

    size_t number = dictionary->count, begin = number ? dictionary->ends[number - 1] : 0;
    if (!ARRAY_RESERVE(dictionary->bytes, dictionary->bytes_capacity, begin + key.length) ||
        !ARRAY_RESERVE(dictionary->ends, dictionary->ends_capacity, number + 1))
        return NO_KEY;
    memcpy(dictionary->bytes + begin, key.bytes, key.length);
    dictionary->ends[number] = begin + key.length;
    *bucket = (struct bucket){ hash, (uint32_t)++dictionary->count };
    return (uint32_t)number;
}
