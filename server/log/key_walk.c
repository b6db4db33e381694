/* key_walk.c - the ranges in which all keys with a prefix are read, see etcd.h */
#include "server/log/etcd.h"

#include <limits.h>
#include <string.h>

#define RANGE_PAGES_MAX 16

/* Ends the range behind the keys that share so many bytes with its beginning. */
static void set_end(struct key_walk *walk, size_t shared_bytes)
{
    walk->end.length = 0;
    if (walk->from.failed)
        return;
    unsigned char last = (unsigned char)(walk->from.data[shared_bytes - 1] + 1);
    buffer_add_bytes(&walk->end, walk->from.data, shared_bytes - 1);
    buffer_add_bytes(&walk->end, &last, 1);
}

void key_walk_begin(struct key_walk *walk, const char *prefix)
{
    *walk = (struct key_walk){ .prefix_bytes = strlen(prefix) };
    buffer_add(&walk->from, prefix);
    set_end(walk, walk->prefix_bytes);
}

void key_walk_pass_key(struct key_walk *walk, const char *key, size_t key_bytes, size_t pages)
{
    size_t shared_bytes = walk->end.length;
    walk->from.length = 0;
    buffer_add_bytes(&walk->from, key, key_bytes);
    buffer_add_bytes(&walk->from, "", 1);
    if (pages > RANGE_PAGES_MAX && shared_bytes < key_bytes && (unsigned char)key[shared_bytes] < UCHAR_MAX)
        set_end(walk, shared_bytes + 1);
}

void key_walk_pass_range(struct key_walk *walk)
{
    walk->is_done = walk->end.length <= walk->prefix_bytes;
    if (walk->is_done)
        return;
    walk->from.length = 0;
    buffer_add_bytes(&walk->from, walk->end.data, walk->end.length);
    set_end(walk, walk->end.length - 1);
}

void key_walk_clear(struct key_walk *walk)
{
    buffer_clear(&walk->from);
    buffer_clear(&walk->end);
}
