/*
 * bolt.h - reads and writes the file of bbolt, which is etcd's database (go.etcd.io/bbolt: page.go, bucket.go, db.go)
 *
 * The first two pages name the root of a B+ tree, whose entries name the trees of the buckets. A node takes one or more
 * pages: a head, elements, and the keys that these point to, each with its value behind it. Numbers have the machine's
 * byte order.
 */
#ifndef COMMON_BASE_BOLT_H
#define COMMON_BASE_BOLT_H

#include <stdint.h>

#include "common/base/buffer.h"

/* ---- The format ---- */

#define BOLT_MAGIC 0xed0cdaedu
#define BOLT_VERSION 2
#define BOLT_META_PAGES 2
#define BOLT_PAGE_BYTES_MIN 1024
#define BOLT_PAGE_BYTES_MAX 65536
#define BOLT_DEPTH_MAX 32

enum { BOLT_BRANCH = 1, BOLT_LEAF = 2, BOLT_META = 4 };

struct bolt_head {
    uint64_t page;
    uint16_t flags;
    uint16_t count;
    uint32_t overflow; /* further pages */
};

/* The value of an entry that is a bucket. */
struct bolt_bucket {
    uint64_t root; /* 0: its only leaf follows in the value itself */
    uint64_t sequence;
};

struct bolt_meta {
    uint32_t magic;
    uint32_t version;
    uint32_t page_bytes;
    uint32_t flags;
    struct bolt_bucket buckets;
    uint64_t freelist;
    uint64_t pages;
    uint64_t transaction;
    uint64_t checksum; /* FNV-1a of the above */
};

/* In both kinds of element, `at` is counted from the element itself. */
struct bolt_leaf_element {
    uint32_t is_bucket;
    uint32_t at;
    uint32_t key_bytes;
    uint32_t value_bytes;
};

struct bolt_branch_element {
    uint32_t at;
    uint32_t key_bytes;
    uint64_t page;
};

/* ---- bolt_read.c. Functions and callbacks return 0 or an errno; EBADMSG: the file is damaged. ---- */

struct bolt_entry {
    const void *key, *value;
    size_t key_bytes, value_bytes;
    bool is_bucket;
};

struct bolt_reader {
    int (*read)(void *source, void *into, size_t count, uint64_t at);
    void *source;
    uint64_t bytes;
    struct bolt_meta meta; /* set by bolt_open */
};

/* The entry lives until it returns. */
typedef int bolt_visitor(void *context, const struct bolt_entry *entry);

int bolt_open(struct bolt_reader *reader);
/* Visits the entries of a bucket in the order of their keys; with NULL, the buckets. */
int bolt_walk(const struct bolt_reader *reader, const struct bolt_entry *bucket, bolt_visitor *visit, void *context);

/* ---- bolt_write.c: a file from front to back, without free pages ---- */

struct bolt_writer {
    int (*write)(void *sink, const void *bytes, size_t count); /* NULL: the pages are only counted */
    void *sink;
    struct bolt_meta meta;
    uint64_t pages; /* so far */
};

/* A tree that is being written. It begins with `writer`, and zeros. */
struct bolt_tree {
    struct bolt_writer *writer;
    struct buffer elements, contents; /* of the node that is being filled */
    struct buffer children, keys;     /* of the nodes that have no parent yet */
};

/* Comes first, and so needs the `buckets` and `pages` that a run without `write` has found. */
int bolt_write_meta(struct bolt_writer *writer);
/* In the order of the keys. */
int bolt_tree_add(struct bolt_tree *tree, const struct bolt_entry *entry);
int bolt_tree_finish(struct bolt_tree *tree, uint64_t *root);
void bolt_tree_clear(struct bolt_tree *tree);
#define AUTO_BOLT_TREE __attribute__((cleanup(bolt_tree_clear)))

#endif
