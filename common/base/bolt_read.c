/* bolt_read.c - walks the trees of a file that may be damaged, see bolt.h */
#include <errno.h>
#include <string.h>

#include "common/base/bolt.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"

/* bbolt splits a node of more than four entries, and etcd's values end at 1.5 MiB. */
#define NODE_BYTES_MAX (16u << 20)

struct walk {
    const struct bolt_reader *reader;
    bolt_visitor *visit;
    void *context;
    uint64_t pages_left; /* a tree has no page twice, so this ends a cycle */
    struct buffer last_key;
};

static int read_meta(const struct bolt_reader *reader, uint64_t page_at, struct bolt_meta *meta)
{
    uint64_t at = page_at + sizeof(struct bolt_head);
    int failed = at + sizeof *meta > reader->bytes ? EBADMSG : reader->read(reader->source, meta, sizeof *meta, at);
    if (failed)
        return failed;
    bool is_sound = meta->magic == BOLT_MAGIC && meta->version == BOLT_VERSION &&
                    meta->checksum == fnv1a_64(FNV1A_64_START, meta, offsetof(struct bolt_meta, checksum)) &&
                    meta->page_bytes >= BOLT_PAGE_BYTES_MIN && meta->page_bytes <= BOLT_PAGE_BYTES_MAX &&
                    meta->pages <= reader->bytes / meta->page_bytes;
    return is_sound ? 0 : EBADMSG;
}

int bolt_open(struct bolt_reader *reader)
{
    struct bolt_meta first, second;
    int failed = FIRST_FAILURE(read_meta(reader, 0, &first), read_meta(reader, first.page_bytes, &second));
    if (!failed)
        reader->meta = second.transaction > first.transaction ? second : first;
    return failed;
}

static bool is_after(const struct bolt_entry *entry, const struct buffer *key)
{
    size_t common = entry->key_bytes < key->length ? entry->key_bytes : key->length;
    int order = common ? memcmp(entry->key, key->data, common) : 0;
    return order ? order > 0 : entry->key_bytes > key->length;
}

/* bytes: from the element to the end of its node. */
static int visit_entry(struct walk *walk, const char *at, size_t bytes)
{
    struct bolt_leaf_element element;
    memcpy(&element, at, sizeof element);
    if ((uint64_t)element.at + element.key_bytes + element.value_bytes > bytes)
        return EBADMSG;
    const struct bolt_entry entry = { at + element.at, at + element.at + element.key_bytes, element.key_bytes,
                                      element.value_bytes, element.is_bucket };
    if (!is_after(&entry, &walk->last_key) || (entry.is_bucket && entry.value_bytes < sizeof(struct bolt_bucket)))
        return EBADMSG;
    buffer_truncate(&walk->last_key, 0);
    buffer_add_bytes(&walk->last_key, entry.key, entry.key_bytes);
    return walk->last_key.failed ? ENOMEM : walk->visit(walk->context, &entry);
}

static int walk_page(struct walk *walk, uint64_t page, int depth);

static int walk_node(struct walk *walk, const char *node, size_t bytes, int depth)
{
    struct bolt_head head;
    struct bolt_branch_element element;
    if (bytes < sizeof head)
        return EBADMSG;
    memcpy(&head, node, sizeof head);
    size_t end = sizeof head + head.count * sizeof element;
    if (end > bytes || (head.flags != BOLT_LEAF && head.flags != BOLT_BRANCH))
        return EBADMSG;
    int failed = 0;
    for (size_t at = sizeof head; !failed && at < end; at += sizeof element) {
        memcpy(&element, node + at, sizeof element);
        failed = head.flags == BOLT_LEAF ? visit_entry(walk, node + at, bytes - at)
                                         : walk_page(walk, element.page, depth + 1);
    }
    return failed;
}

static int walk_page(struct walk *walk, uint64_t page, int depth)
{
    const struct bolt_reader *reader = walk->reader;
    if (page >= reader->meta.pages || depth >= BOLT_DEPTH_MAX)
        return EBADMSG;
    struct bolt_head head;
    uint64_t at = page * reader->meta.page_bytes;
    int failed = reader->read(reader->source, &head, sizeof head, at);
    if (failed)
        return failed;
    uint64_t pages = (uint64_t)head.overflow + 1, bytes = pages * reader->meta.page_bytes;
    if (head.page != page || pages > reader->meta.pages - page || pages > walk->pages_left || bytes > NODE_BYTES_MAX)
        return EBADMSG;
    walk->pages_left -= pages;
    AUTO_FREE char *node = malloc((size_t)bytes);
    failed = node ? reader->read(reader->source, node, (size_t)bytes, at) : ENOMEM;
    return failed ? failed : walk_node(walk, node, (size_t)bytes, depth);
}

int bolt_walk(const struct bolt_reader *reader, const struct bolt_entry *bucket, bolt_visitor *visit, void *context)
{
    struct walk walk = { reader, visit, context, .pages_left = reader->meta.pages };
    struct bolt_bucket head = reader->meta.buckets;
    if (bucket && !bucket->is_bucket)
        return EBADMSG;
    if (bucket)
        memcpy(&head, bucket->value, sizeof head);
    int failed = bucket && !head.root
                     ? walk_node(&walk, (const char *)bucket->value + sizeof head, bucket->value_bytes - sizeof head, 0)
                     : walk_page(&walk, head.root, 0);
    buffer_clear(&walk.last_key);
    return failed;
}
