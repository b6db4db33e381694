/*
 * key_walk.h - chooses the ranges in which all keys with a prefix are read, page by page
 *
 * etcd counts all keys of a range, whatever the limit. To ask for all the rest each time would take it quadratic time.
 * So a range with many pages is narrowed to the keys that share one more byte, and widened again when those are read.
 */
#ifndef SERVER_LOG_KEY_WALK_H
#define SERVER_LOG_KEY_WALK_H

#include "common/base/buffer.h"

struct key_walk {
    struct buffer from, end; /* the next range, without its end; see `failed` of both */
    size_t prefix_bytes;
    bool is_done;
};

/* The prefix is ASCII, and not empty. */
void key_walk_begin(struct key_walk *walk, const char *prefix);
/* The range had so many pages, and the first has ended with this key. */
void key_walk_pass_key(struct key_walk *walk, const char *key, size_t key_bytes, size_t pages);
/* The range had no further page. */
void key_walk_pass_range(struct key_walk *walk);
void key_walk_clear(struct key_walk *walk);

#endif
