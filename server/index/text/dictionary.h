/* dictionary.h - gives strings of bytes the numbers 0, 1, 2, … in the order in which they come */
#ifndef SERVER_INDEX_DICTIONARY_H
#define SERVER_INDEX_DICTIONARY_H

#include <stddef.h>
#include <stdint.h>

#include "server/words/key.h"

#define NO_KEY UINT32_MAX

/* All zero is an empty one. */
struct dictionary {
    char *bytes;  /* of all keys, one behind the other */
    size_t *ends; /* of each key in `bytes` */
    size_t count, bytes_capacity, ends_capacity;
    struct bucket *buckets;
    size_t bucket_count; /* a power of two */
};

void dictionary_clear(struct dictionary *dictionary);

/* The key's number, or NO_KEY. */
uint32_t dictionary_find(const struct dictionary *dictionary, struct key key);
/* The number of the key, which is not empty, and is added if it is new. NO_KEY if memory runs out. */
uint32_t dictionary_add(struct dictionary *dictionary, struct key key);
/* It is valid until the next key is added. */
struct key dictionary_key(const struct dictionary *dictionary, uint32_t number);

#endif
