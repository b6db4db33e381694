/*
 * snapshot_write.c - writes the notes of a store as a snapshot of etcd, see transfer.h
 *
 * Each note keeps its revision. The head gets the next one, up to which the history counts as compacted.
 */
#include <endian.h>
#include <errno.h>
#include <nettle/sha2.h>

#include "common/base/array.h"
#include "common/base/bolt.h"
#include "server/log/etcd.h"
#include "server/log/wire.h"
#include "server/transfer/snapshot.h"
#include "server/transfer/transfer.h"

#define PAGE_BYTES 4096
#define CHANGES_AT_ONCE 1000
/* What a callback returns when the problem is filled in. */
#define HAS_PROBLEM ECANCELED

struct snapshot {
    struct store *store;
    FILE *output;
    struct problem *problem;
    struct sha256_ctx digest;
    int64_t head_revision;

    /* Of the bucket "key": */
    struct bolt_tree *tree;
    int64_t revision; /* of its last entry, and the number of that within it */
    uint64_t position;
};

/* ---- Keys and values ---- */

static void add_varint(struct buffer *message, uint64_t number)
{
    do {
        const char byte = (char)((number & 0x7f) | (number > 0x7f ? 0x80 : 0));
        buffer_add_bytes(message, &byte, 1);
        number >>= 7;
    } while (number);
}

static void add_number(struct buffer *message, unsigned field, int64_t number)
{
    add_varint(message, field << WIRE_TYPE_BITS | WIRE_VARINT);
    add_varint(message, (uint64_t)number);
}

static void add_text(struct buffer *message, unsigned field, const char *text)
{
    add_varint(message, field << WIRE_TYPE_BITS | WIRE_LENGTH);
    add_varint(message, strlen(text));
    buffer_add(message, text);
}

static void write_revision(int64_t revision, uint64_t position, char bytes[REVISION_BYTES])
{
    const uint64_t numbers[] = { htobe64((uint64_t)revision), htobe64(position) };
    memcpy(bytes, &numbers[0], sizeof *numbers);
    bytes[sizeof *numbers] = '_';
    memcpy(bytes + sizeof *numbers + 1, &numbers[1], sizeof *numbers);
}

/* Revisions must not fall. Returns 0 or an errno, like all functions that build trees. */
static int add_pair(struct snapshot *snapshot, int64_t revision, const char *key, const char *value)
{
    char name[REVISION_BYTES];
    snapshot->position = revision == snapshot->revision ? snapshot->position + 1 : 0;
    snapshot->revision = revision;
    write_revision(revision, snapshot->position, name);

    AUTO_BUFFER struct buffer message = { 0 };
    add_text(&message, FIELD_KEY, key);
    add_number(&message, FIELD_CREATE_REVISION, revision);
    add_number(&message, FIELD_MOD_REVISION, revision);
    add_number(&message, FIELD_VERSION, 1);
    add_text(&message, FIELD_VALUE, value);
    if (message.failed)
        return ENOMEM;
    return bolt_tree_add(snapshot->tree,
                         &(struct bolt_entry){ name, message.data, sizeof name, message.length, false });
}

static int explain(int number, struct problem *problem)
{
    if (number == HAS_PROBLEM)
        return problem->status;
    return number ? FAIL(problem, "can't write the snapshot of etcd: %s", strerror(number)) : 0;
}

static int add_change(const struct change *change, void *context, struct problem *problem)
{
    if (change->is_deletion)
        return 0;

    AUTO_BUFFER struct buffer key = { 0 }, value = { 0 };
    buffer_printf(&key, "%s%s/%s", change->is_embedding ? ETCD_VECTORS : ETCD_NOTES, change->note.space,
                  change->note.id);
    wire_write_value(&value, change);
    if (key.failed || value.failed)
        return problem_no_memory(problem);
    return explain(add_pair(context, change->note.revision, key.data, value.data), problem);
}

/* ---- The buckets ---- */

static int fill_keys(struct snapshot *snapshot, struct bolt_tree *tree)
{
    struct checkpoint reached = { 0 };
    snapshot->tree = tree;
    snapshot->revision = 0;

    do {
        const struct checkpoint after = reached;
        if (store_changes_and_embeddings(snapshot->store, NULL, &after, CHANGES_AT_ONCE, add_change, snapshot, &reached,
                                         snapshot->problem))
            return HAS_PROBLEM;
    } while (reached.revision < store_checkpoint(snapshot->store).revision);

    return add_pair(snapshot, snapshot->head_revision, ETCD_HEAD, "");
}

static int fill_meta(struct snapshot *snapshot, struct bolt_tree *tree)
{
    char revision[REVISION_BYTES];
    write_revision(snapshot->head_revision, 0, revision);
    return bolt_tree_add(
        tree, &(struct bolt_entry){ COMPACTED_KEY, revision, strlen(COMPACTED_KEY), sizeof revision, false });
}

/* In the order of their names. */
static const struct bucket {
    const char *name;
    int (*fill)(struct snapshot *snapshot, struct bolt_tree *tree); /* NULL: it is empty */
} buckets[] = {
    { "alarm", NULL },    { "auth", NULL },  { "authRoles", NULL }, { "authUsers", NULL },       { "cluster", NULL },
    { "key", fill_keys }, { "lease", NULL }, { "members", NULL },   { "members_removed", NULL }, { "meta", fill_meta },
};

static int add_bucket(struct snapshot *snapshot, const struct bucket *bucket, struct bolt_tree *root)
{
    AUTO_BOLT_TREE struct bolt_tree tree = { .writer = root->writer };
    struct bolt_bucket head = { 0 };
    const struct bolt_entry entry = { bucket->name, &head, strlen(bucket->name), sizeof head, true };
    return FIRST_FAILURE(bucket->fill ? bucket->fill(snapshot, &tree) : 0, bolt_tree_finish(&tree, &head.root),
                         bolt_tree_add(root, &entry));
}

/* Leaves in writer->meta what the first pages should have said. */
static int write_database(struct snapshot *snapshot, struct bolt_writer *writer)
{
    AUTO_BOLT_TREE struct bolt_tree root = { .writer = writer };
    int failed = bolt_write_meta(writer);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(buckets); i++)
        failed = add_bucket(snapshot, &buckets[i], &root);
    if (!failed)
        failed = bolt_tree_finish(&root, &writer->meta.buckets.root);

    writer->meta.pages = writer->pages;
    return failed;
}

static int write_pages(void *sink, const void *bytes, size_t count)
{
    struct snapshot *snapshot = sink;
    sha256_update(&snapshot->digest, count, bytes);
    return output_write(snapshot->output, bytes, count, snapshot->problem) ? HAS_PROBLEM : 0;
}

int notes_to_snapshot(struct transfer *transfer, struct store *store, struct problem *problem)
{
    struct snapshot snapshot = { .store = store, .output = transfer->output, .problem = problem };
    snapshot.head_revision = store_checkpoint(store).revision + 1;
    sha256_init(&snapshot.digest);

    struct bolt_writer dry_run = { .meta = { .magic = BOLT_MAGIC, .version = BOLT_VERSION, .page_bytes = PAGE_BYTES } };
    if (explain(write_database(&snapshot, &dry_run), problem))
        return problem->status;

    struct bolt_writer writer = { write_pages, &snapshot, .meta = dry_run.meta };
    if (explain(write_database(&snapshot, &writer), problem))
        return problem->status;

    uint8_t digest[SHA256_DIGEST_SIZE];
    sha256_digest(&snapshot.digest, sizeof digest, digest);
    return output_write(transfer->output, digest, sizeof digest, problem);
}
