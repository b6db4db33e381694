/* key.h - borrowed bytes by which something is looked up */
#ifndef SERVER_WORDS_KEY_H
#define SERVER_WORDS_KEY_H

#include <stdint.h>
#include <string.h>

struct key {
    const char *bytes;
    size_t length;
};

static inline bool key_equals(struct key a, struct key b)
{
    return a.length == b.length && memcmp(a.bytes, b.bytes, a.length) == 0;
}

/* The same on all machines; its high bits are the best. Not for tables that clients could fill with collisions. */
static inline uint32_t key_fingerprint(struct key key)
{
    uint32_t hash = 0;
    for (size_t i = 0; i < key.length; i++)
        hash = (hash + (unsigned char)key.bytes[i]) * 2654435761u;
    return hash;
}

#endif
