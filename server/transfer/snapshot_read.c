/*
 * snapshot_read.c - loads the notes of etcd's snapshot into a store, see transfer.h
 *
 * The snapshot may have old revisions. They are applied in their order, as by a server that watches etcd.
 */
#include <endian.h>
#include <errno.h>
#include <sys/random.h>

#include "common/base/bolt.h"
#include "common/base/hex.h"
#include "server/log/etcd.h"
#include "server/log/wire.h"
#include "server/store/database.h"
#include "server/transfer/snapshot.h"
#include "server/transfer/transfer.h"

#define BATCH_CHANGES 1000
#define BATCH_BYTES (4u << 20)
#define SERVER_KEYS "/memories-server/"
#define HISTORY_RANDOM_BYTES 8
/* What a callback of the walk returns when the problem is filled in. */
#define HAS_PROBLEM ECANCELED

struct bytes {
    const char *at;
    size_t count;
};

struct pair {
    struct bytes key, value;
    int64_t revision;
    bool is_deletion;
};

struct load {
    struct transfer *transfer;
    struct store *store;
    struct problem *problem;
    struct bolt_reader reader;
    struct batch batch;
    size_t batch_bytes;
    int64_t revision;        /* the highest so far */
    struct database ignored; /* the present keys that are no notes */
};

/* ---- Keys and values ---- */

static bool take_varint(struct bytes *message, uint64_t *number)
{
    *number = 0;
    for (unsigned shift = 0; message->count && shift < 64; shift += 7) {
        unsigned char byte = (unsigned char)*message->at++;
        message->count--;
        *number |= (uint64_t)(byte & 0x7f) << shift;
        if (!(byte & 0x80))
            return true;
    }
    return false;
}

static bool read_key_value(struct bytes message, struct pair *pair)
{
    while (message.count) {
        uint64_t tag, number;
        if (!take_varint(&message, &tag) || !take_varint(&message, &number))
            return false;
        uint64_t field = tag >> WIRE_TYPE_BITS, type = tag - (field << WIRE_TYPE_BITS);
        if (type == WIRE_VARINT)
            continue;
        if (type != WIRE_LENGTH || number > message.count)
            return false;

        const struct bytes content = { message.at, (size_t)number };
        if (field == FIELD_KEY)
            pair->key = content;
        else if (field == FIELD_VALUE)
            pair->value = content;
        message = (struct bytes){ message.at + content.count, message.count - content.count };
    }
    return pair->key.count;
}

/* Returns the revision. */
static int64_t note_revision(struct load *load, const void *bytes)
{
    uint64_t number;
    memcpy(&number, bytes, sizeof number);

    int64_t revision = (int64_t)(be64toh(number) & INT64_MAX);
    if (revision > load->revision)
        load->revision = revision;
    return revision;
}

static bool is_named(const struct bolt_entry *entry, const char *name)
{
    return entry->key_bytes == strlen(name) && !memcmp(entry->key, name, entry->key_bytes);
}

/* ---- Changes ---- */

static int apply_batch(struct load *load, const struct checkpoint *reached)
{
    int status = store_apply(load->store, load->batch.changes, load->batch.count, reached, load->problem);
    batch_clear(&load->batch);
    load->batch_bytes = 0;
    return status;
}

static int track(struct load *load, const struct pair *pair, bool is_ignored)
{
    if (is_ignored)
        database_run(&load->ignored, "INSERT OR IGNORE INTO ignored VALUES(?)", "b", pair->key.at, pair->key.count);
    else
        database_run(&load->ignored, "DELETE FROM ignored WHERE key = ?", "b", pair->key.at, pair->key.count);
    return database_problem(&load->ignored, load->problem);
}

/* name: "SPACE/ID", which is changed. */
static bool name_note(char *name, struct note *note)
{
    note->space = strsep(&name, "/");
    note->id = name;
    return wire_names_note(note);
}

/* As for a server, a damaged value counts as a deletion. */
static int add_change(struct load *load, const struct pair *pair, struct change *change)
{
    struct problem damage = { 0 };
    const char *value = pair->value.at ? pair->value.at : "";
    if (!pair->is_deletion && wire_read_value(value, pair->value.count, &load->batch.arena, change, &damage) >= 500)
        return problem_no_memory(load->problem);
    change->is_deletion = pair->is_deletion || damage.status;

    if ((!change->is_embedding && track(load, pair, damage.status)) || batch_add(&load->batch, change, load->problem))
        return load->problem->status;

    load->batch_bytes += pair->value.count;
    if (load->batch.count < BATCH_CHANGES && load->batch_bytes < BATCH_BYTES)
        return 0;
    const struct checkpoint unchanged = store_checkpoint(load->store);
    return apply_batch(load, &unchanged);
}

static int take_pair(struct load *load, const struct pair *pair)
{
    AUTO_FREE char *key = strndup(pair->key.at, pair->key.count);
    if (!key)
        return problem_no_memory(load->problem);

    const char *of_embedding = text_after(key, ETCD_VECTORS);
    const char *name = of_embedding ? of_embedding : text_after(key, ETCD_NOTES);
    if (!name)
        return text_begins_with(key, SERVER_KEYS) ? 0 : track(load, pair, !pair->is_deletion);

    struct change change = { .is_embedding = of_embedding, .note.revision = pair->revision };
    char *kept = arena_copy(&load->batch.arena, name, strlen(name));
    if (!kept)
        return problem_no_memory(load->problem);
    if (strlen(key) != pair->key.count || !name_note(kept, &change.note))
        return track(load, pair, !pair->is_deletion);
    return add_change(load, pair, &change);
}

/* ---- The buckets ---- */

static int visit_change(void *context, const struct bolt_entry *entry)
{
    struct load *load = context;
    const char *key = entry->key;
    struct pair pair = { .is_deletion =
                             entry->key_bytes == REVISION_BYTES + 1 && key[REVISION_BYTES] == DELETION_MARK };
    if ((!pair.is_deletion && entry->key_bytes != REVISION_BYTES) ||
        !read_key_value((struct bytes){ entry->value, entry->value_bytes }, &pair))
        return EBADMSG;

    pair.revision = note_revision(load, key);
    return take_pair(load, &pair) ? HAS_PROBLEM : 0;
}

static int visit_meta(void *context, const struct bolt_entry *entry)
{
    if (is_named(entry, COMPACTED_KEY) && entry->value_bytes == REVISION_BYTES)
        note_revision(context, entry->value);
    return 0;
}

static int visit_bucket(void *context, const struct bolt_entry *bucket)
{
    struct load *load = context;
    if (is_named(bucket, "key"))
        return bolt_walk(&load->reader, bucket, visit_change, load);
    return is_named(bucket, "meta") ? bolt_walk(&load->reader, bucket, visit_meta, load) : 0;
}

static int read_source(void *context, void *into, size_t count, uint64_t at)
{
    struct load *load = context;
    return source_read(&load->transfer->source, into, count, at, load->problem) ? HAS_PROBLEM : 0;
}

static int walk(struct load *load)
{
    load->reader = (struct bolt_reader){ read_source, load, .bytes = load->transfer->source.bytes };
    errno = FIRST_FAILURE(bolt_open(&load->reader), bolt_walk(&load->reader, NULL, visit_bucket, load));
    if (errno == HAS_PROBLEM)
        return load->problem->status;
    if (errno == EBADMSG)
        return FAIL(load->problem, "the snapshot of etcd is damaged");
    return errno ? FAIL(load->problem, "can't read the snapshot of etcd: %m") : 0;
}

/* ---- All of it ---- */

static int open_ignored(struct load *load)
{
    char path[PATH_MAX];
    if (transfer_path(load->transfer, "ignored.db", path, load->problem))
        return load->problem->status;

    database_open(&load->ignored, path, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    database_script(&load->ignored, "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; BEGIN;"
                                    "CREATE TABLE ignored(key BLOB PRIMARY KEY) WITHOUT ROWID");
    return database_problem(&load->ignored, load->problem);
}

/* The store begins a history of its own, at etcd's last revision. */
static int finish(struct load *load)
{
    unsigned char name[HISTORY_RANDOM_BYTES];
    struct checkpoint reached = { .revision = load->revision };
    if (getentropy(name, sizeof name))
        return FAIL(load->problem, "can't get random bytes: %m");
    hex_write(name, sizeof name, reached.history);

    int64_t ignored = database_run(&load->ignored, "SELECT count(*) FROM ignored", "");
    if (database_problem(&load->ignored, load->problem) || apply_batch(load, &reached))
        return load->problem->status;
    return ignored ? transfer_leave_out(load->transfer, "keys of etcd that are not notes", ignored, load->problem) : 0;
}

int notes_from_snapshot(struct transfer *transfer, struct store *store, struct problem *problem)
{
    struct load load = { .transfer = transfer, .store = store, .problem = problem };
    int status = FIRST_FAILURE(open_ignored(&load), walk(&load), finish(&load));

    batch_clear(&load.batch);
    database_close(&load.ignored);
    return status;
}
