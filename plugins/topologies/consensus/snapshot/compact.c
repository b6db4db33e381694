/*
 * compact.c - copies etcd's database without its history, see download.h
 *
 * The bucket "key" has each change under its revision, with a 't' behind that for a deletion (mvcc/kvstore.go). Only
 * the last change of each key is copied, unless it is a deletion. Leases, users and other buckets stay as they are.
 */
#include "plugins/topologies/consensus/snapshot/download.h"

#include <endian.h>
#include <errno.h>
#include <openssl/sha.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "sdk/kit/etcd/grpc.h"

#define SCHEDULED_KEY "scheduledCompactRev"
#define KEY_FIELD 1 /* of mvccpb.KeyValue */

struct change {
    unsigned char key[19]; /* of its SHA-256, so that long keys take no more memory */
    bool is_deletion;
    uint32_t position; /* in the bucket */
};

struct compaction {
    const struct bolt_reader *reader;
    struct buffer changes;
    bool *is_live; /* by position */
    uint64_t revision;
    bool was_compacted;
};

static bool has_key(const struct bolt_entry *entry, const char *key)
{
    return entry->key_bytes == strlen(key) && !memcmp(entry->key, key, entry->key_bytes);
}

static bool tells_compaction(const struct bolt_entry *entry)
{
    return (has_key(entry, COMPACTED_KEY) || has_key(entry, SCHEDULED_KEY)) && entry->value_bytes == REVISION_BYTES;
}

/* ---- What stays ---- */

static void note_revision(struct compaction *compaction, const void *bytes)
{
    uint64_t number;
    memcpy(&number, bytes, sizeof number);
    if (be64toh(number) > compaction->revision)
        compaction->revision = be64toh(number);
}

static int scan_change(void *context, const struct bolt_entry *entry)
{
    struct compaction *compaction = context;
    size_t position = compaction->changes.length / sizeof(struct change);
    bool is_deletion = entry->key_bytes == REVISION_BYTES + 1 && ((const char *)entry->key)[REVISION_BYTES] == 't';
    struct protobuf_bytes key;
    unsigned char digest[SHA256_DIGEST_LENGTH];
    if ((!is_deletion && entry->key_bytes != REVISION_BYTES) ||
        !protobuf_find((struct protobuf_bytes){ entry->value, entry->value_bytes }, KEY_FIELD, &key) || !key.count)
        return EBADMSG;
    if (position == UINT32_MAX || !SHA256(key.at, key.count, digest))
        return ENOMEM;
    struct change change = { .is_deletion = is_deletion, .position = (uint32_t)position };
    memcpy(change.key, digest, sizeof change.key);
    buffer_add_bytes(&compaction->changes, (const char *)&change, sizeof change);
    note_revision(compaction, entry->key);
    return compaction->changes.failed ? ENOMEM : 0;
}

static int scan_meta(void *context, const struct bolt_entry *entry)
{
    struct compaction *compaction = context;
    if (tells_compaction(entry)) {
        note_revision(compaction, entry->value);
        compaction->was_compacted |= has_key(entry, COMPACTED_KEY);
    }
    return 0;
}

static int scan_bucket(void *context, const struct bolt_entry *bucket)
{
    const struct compaction *compaction = context;
    bolt_visitor *visit = has_key(bucket, "key") ? scan_change : has_key(bucket, "meta") ? scan_meta : NULL;
    return visit ? bolt_walk(compaction->reader, bucket, visit, context) : 0;
}

static int by_key_and_position(const void *left, const void *right)
{
    const struct change *a = left, *b = right;
    int order = memcmp(a->key, b->key, sizeof a->key);
    return order ? order : (a->position > b->position) - (a->position < b->position);
}

static int find_live(struct compaction *compaction)
{
    struct change *changes = (void *)compaction->changes.data;
    size_t count = compaction->changes.length / sizeof *changes;
    compaction->is_live = calloc(count + 1, sizeof *compaction->is_live);
    if (!compaction->is_live)
        return ENOMEM;
    if (count)
        qsort(changes, count, sizeof *changes, by_key_and_position);
    for (size_t i = 0; i < count; i++) {
        bool is_last = i + 1 == count || memcmp(changes[i].key, changes[i + 1].key, sizeof changes->key) != 0;
        compaction->is_live[changes[i].position] = is_last && !changes[i].is_deletion;
    }
    return 0;
}

/* ---- The copy ---- */

struct copy {
    const struct compaction *compaction;
    struct bolt_tree *tree;
    size_t position;
};

static int copy_entry(void *context, const struct bolt_entry *entry)
{
    const struct copy *copy = context;
    return entry->is_bucket ? ENOTSUP : bolt_tree_add(copy->tree, entry);
}

static int copy_change(void *context, const struct bolt_entry *entry)
{
    struct copy *copy = context;
    return copy->compaction->is_live[copy->position++] ? copy_entry(copy, entry) : 0;
}

static int copy_meta(void *context, const struct bolt_entry *entry)
{
    struct copy *copy = context;
    uint64_t number = htobe64(copy->compaction->revision);
    char revision[REVISION_BYTES] = { [sizeof number] = '_' };
    memcpy(revision, &number, sizeof number);
    struct bolt_entry raised = *entry;
    raised.value = revision;
    return copy_entry(copy, tells_compaction(entry) ? &raised : entry);
}

static int copy_bucket(void *context, const struct bolt_entry *bucket)
{
    const struct copy *outer = context;
    AUTO_BOLT_TREE struct bolt_tree tree = { .writer = outer->tree->writer };
    bolt_visitor *visit = has_key(bucket, "key") ? copy_change : has_key(bucket, "meta") ? copy_meta : copy_entry;
    int failed = bolt_walk(outer->compaction->reader, bucket, visit, &(struct copy){ outer->compaction, &tree, 0 });
    if (failed)
        return failed;
    struct bolt_bucket head;
    memcpy(&head, bucket->value, sizeof head);
    failed = bolt_tree_finish(&tree, &head.root);
    const struct bolt_entry entry = { bucket->key, &head, bucket->key_bytes, sizeof head, true };
    return failed ? failed : bolt_tree_add(outer->tree, &entry);
}

/* Leaves in writer->meta what the first pages should have said. */
static int copy_all(const struct compaction *compaction, struct bolt_writer *writer)
{
    AUTO_BOLT_TREE struct bolt_tree buckets = { .writer = writer };
    int failed =
        FIRST_FAILURE(bolt_write_meta(writer),
                      bolt_walk(compaction->reader, NULL, copy_bucket, &(struct copy){ compaction, &buckets, 0 }),
                      bolt_tree_finish(&buckets, &writer->meta.buckets.root));
    writer->meta.pages = writer->pages;
    return failed;
}

int compact_database(struct bolt_reader *reader, int (*write)(void *sink, const void *bytes, size_t count), void *sink)
{
    struct compaction compaction = { .reader = reader };
    int failed = FIRST_FAILURE(bolt_open(reader), bolt_walk(reader, NULL, scan_bucket, &compaction),
                               compaction.was_compacted ? find_live(&compaction) : ENOTSUP);
    buffer_clear(&compaction.changes);
    struct bolt_writer dry_run = { .meta = reader->meta };
    if (!failed)
        failed = FIRST_FAILURE(copy_all(&compaction, &dry_run),
                               copy_all(&compaction, &(struct bolt_writer){ write, sink, .meta = dry_run.meta }));
    free(compaction.is_live);
    return failed;
}
