/*
 * revision.c - gives a restored cluster revisions that no client has seen
 *
 * A snapshot is older than the last writes. So a restored cluster would use some revisions a second time, and a
 * client that watches from the last revision that it has seen would miss the writes up to that one. etcd 3.6 can
 * raise the revision during a restore (etcdutl --bump-revision --mark-compacted), 3.4 can't. But every version
 * continues after the revision of the last compaction, and tells clients that earlier revisions are compacted. So
 * this number is raised in the database: to the present time in microseconds. No cluster reaches that by writing,
 * and it is higher than after each earlier restore.
 *
 * Only this one number is written, so that nothing moves. common/base/bolt.h describes the file; its walk would read
 * all keys, where one path down each tree is enough.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/snapshot/download.h"
#include "sdk/kit/plugin.h"

/* The number is raised by this at least, in case the clock was set back since the last restore. It is a week of 1,500
 * writes a second, as etcd's documentation advises. */
#define RAISED_BY 1000000000u

struct database {
    int fd;
    uint64_t page_bytes;
};

/* A key in the file, with its value behind it. */
struct entry {
    uint64_t key_at;
    uint32_t key_bytes;
    uint32_t value_bytes;
};

static bool read_at(const struct database *database, void *into, size_t bytes, uint64_t at)
{
    return at < INT64_MAX && pread(database->fd, into, bytes, (off_t)at) == (ssize_t)bytes;
}

static int read_for_bolt(void *database, void *into, size_t bytes, uint64_t at)
{
    return read_at(database, into, bytes, at) ? 0 : EIO;
}

static bool find_root(struct database *database, uint64_t *root)
{
    off_t bytes = lseek(database->fd, 0, SEEK_END);
    struct bolt_reader reader = { read_for_bolt, database, .bytes = (uint64_t)bytes };
    if (bytes < 0 || bolt_open(&reader))
        return false;
    database->page_bytes = reader.meta.page_bytes;
    *root = reader.meta.buckets.root;
    return true;
}

/* -1, 0 or 1: the entry's key is before, equal to or after `name`. NULL is after all keys. */
static int compare(const struct database *database, uint64_t at, uint32_t bytes, const char *name)
{
    char key[32];
    if (!name)
        return -1;
    size_t length = strlen(name), common = bytes < length ? bytes : length;
    if (common > sizeof key || !read_at(database, key, common, at))
        return 1;
    int order = memcmp(key, name, common);
    return order ? (order < 0 ? -1 : 1) : (bytes > length) - (bytes < length);
}

/* Finds the last entry that is not after `name`, in the tree below the page at `at`. */
static bool find(const struct database *database, uint64_t at, const char *name, struct entry *found)
{
    for (int depth = 0; depth < BOLT_DEPTH_MAX; depth++) {
        struct bolt_head head;
        uint64_t child = 0;
        bool is_any = false;
        if (!read_at(database, &head, sizeof head, at) || !(head.flags & (BOLT_BRANCH | BOLT_LEAF)))
            return false;
        for (uint32_t i = name || !head.count ? 0 : head.count - 1u; i < head.count; i++) {
            uint64_t element_at = at + sizeof(struct bolt_head) + (uint64_t)i * sizeof(struct bolt_leaf_element);
            struct bolt_leaf_element leaf;
            struct bolt_branch_element branch;
            if (!read_at(database, &leaf, sizeof leaf, element_at))
                return false;
            memcpy(&branch, &leaf, sizeof branch);
            struct entry entry = { element_at + leaf.at, leaf.key_bytes, leaf.value_bytes };
            if (head.flags & BOLT_BRANCH)
                entry = (struct entry){ element_at + branch.at, branch.key_bytes, 0 };
            if (is_any && compare(database, entry.key_at, entry.key_bytes, name) > 0)
                break;
            is_any = true;
            *found = entry;
            child = branch.page;
        }
        if (!is_any || head.flags & BOLT_LEAF)
            return is_any;
        if (child > UINT64_MAX / database->page_bytes)
            return false;
        at = child * database->page_bytes;
    }
    return false;
}

/* Finds the page of a bucket's tree. A small bucket is in the value itself. */
static bool find_bucket(const struct database *database, uint64_t root, const char *name, uint64_t *at)
{
    struct entry entry;
    uint64_t page;
    if (!find(database, root * database->page_bytes, name, &entry) ||
        compare(database, entry.key_at, entry.key_bytes, name) != 0 || entry.value_bytes < sizeof(struct bolt_bucket) ||
        !read_at(database, &page, sizeof page, entry.key_at + entry.key_bytes))
        return false;
    *at = page ? page * database->page_bytes : entry.key_at + entry.key_bytes + sizeof(struct bolt_bucket);
    return true;
}

/* false: the file has no such number, or is not etcd's. */
static bool raise_in(struct database *database, uint64_t now_us)
{
    static const char compacted[] = COMPACTED_KEY;
    struct entry number, last;
    uint64_t root, meta_at, key_at, before, latest = 0, raised;
    if (!find_root(database, &root) || !find_bucket(database, root, "meta", &meta_at) ||
        !find_bucket(database, root, "key", &key_at) || !find(database, meta_at, compacted, &number) ||
        compare(database, number.key_at, number.key_bytes, compacted) != 0 || number.value_bytes != REVISION_BYTES ||
        !read_at(database, &before, sizeof before, number.key_at + number.key_bytes))
        return false;
    /* In a database without keys, only the last compaction has a revision. */
    if (find(database, key_at, NULL, &last) &&
        (last.key_bytes < REVISION_BYTES || !read_at(database, &latest, sizeof latest, last.key_at)))
        return false;
    before = be64toh(before);
    latest = be64toh(latest);
    latest = (latest > before ? latest : before) + RAISED_BY;
    raised = htobe64(latest > now_us ? latest : now_us);
    return pwrite(database->fd, &raised, sizeof raised, (off_t)(number.key_at + number.key_bytes)) == sizeof raised;
}

int32_t revision_raise(struct memories_call *call, const char *file, int64_t now_ms, bool *is_raised)
{
    struct database database = { .fd = open(file, O_RDWR | O_CLOEXEC | O_NOFOLLOW) };
    if (database.fd < 0)
        return plugin_fail_errno(call, errno, file, NULL, "can't open the restored database");
    *is_raised = raise_in(&database, (uint64_t)now_ms * 1000);
    int number = fsync(database.fd) ? errno : 0;
    close(database.fd);
    return number ? plugin_fail_errno(call, number, file, NULL, "can't write the restored database") : MEMORIES_OK;
}
