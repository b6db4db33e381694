/* bolt_write.c - builds trees from their leaves up, see bolt.h */
#include <errno.h>
#include <string.h>

#include "common/base/bolt.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"

/* Leaves end as in etcd's defragmentation (bbolt's node.splitIndex). A tighter file would grow by that, maybe beyond
 * the quota. */
#define LEAF_FILL_PERCENT 90
#define LEAF_ENTRIES_MIN 2
#define CHILDREN_MAX 100
/* bbolt then finds the free pages itself, as etcd always lets it. */
#define NO_FREELIST UINT64_MAX
#define ELEMENT_BYTES sizeof(struct bolt_leaf_element)

/* A node that is written, and the length of its first key. */
struct child {
    uint64_t page;
    size_t key_bytes;
};

static int write_pages(struct bolt_writer *writer, struct bolt_head head, const void *first, size_t first_bytes,
                       const struct buffer *rest)
{
    size_t page_bytes = writer->meta.page_bytes, bytes = sizeof head + first_bytes + rest->length;
    size_t pages = (bytes + page_bytes - 1) / page_bytes;
    head.page = writer->pages;
    head.overflow = (uint32_t)(pages - 1);
    writer->pages += pages;
    if (!writer->write)
        return 0;
    AUTO_FREE char *node = calloc(pages, page_bytes);
    if (!node)
        return ENOMEM;
    memcpy(node, &head, sizeof head);
    if (first_bytes)
        memcpy(node + sizeof head, first, first_bytes);
    if (rest->length)
        memcpy(node + sizeof head + first_bytes, rest->data, rest->length);
    return writer->write(writer->sink, node, pages * page_bytes);
}

int bolt_write_meta(struct bolt_writer *writer)
{
    struct bolt_meta meta = writer->meta;
    meta.freelist = NO_FREELIST;
    int failed = 0;
    for (meta.transaction = 0; !failed && meta.transaction < BOLT_META_PAGES; meta.transaction++) {
        meta.checksum = fnv1a_64(FNV1A_64_START, &meta, offsetof(struct bolt_meta, checksum));
        failed =
            write_pages(writer, (struct bolt_head){ .flags = BOLT_META }, &meta, sizeof meta, &(struct buffer){ 0 });
    }
    return failed;
}

/* Until now `at` was counted from the beginning of the contents. Returns the length of the first key. */
static size_t settle_elements(struct buffer *elements, uint16_t kind)
{
    struct bolt_leaf_element *leaf = (void *)elements->data;
    struct bolt_branch_element *branch = (void *)elements->data;
    for (size_t i = 0; i < elements->length / ELEMENT_BYTES; i++)
        *(kind == BOLT_LEAF ? &leaf[i].at : &branch[i].at) += (uint32_t)(elements->length - i * ELEMENT_BYTES);
    return !elements->length ? 0 : kind == BOLT_LEAF ? leaf->key_bytes : branch->key_bytes;
}

static int end_node(struct bolt_tree *tree, uint16_t kind)
{
    if (tree->elements.failed || tree->contents.failed)
        return ENOMEM;
    const struct child child = { tree->writer->pages, settle_elements(&tree->elements, kind) };
    buffer_add_bytes(&tree->children, (const char *)&child, sizeof child);
    if (child.key_bytes)
        buffer_add_bytes(&tree->keys, tree->contents.data, child.key_bytes);
    const struct bolt_head head = { .flags = kind, .count = (uint16_t)(tree->elements.length / ELEMENT_BYTES) };
    int failed = write_pages(tree->writer, head, tree->elements.data, tree->elements.length, &tree->contents);
    buffer_truncate(&tree->elements, 0);
    buffer_truncate(&tree->contents, 0);
    return tree->children.failed || tree->keys.failed ? ENOMEM : failed;
}

int bolt_tree_add(struct bolt_tree *tree, const struct bolt_entry *entry)
{
    size_t bytes = sizeof(struct bolt_head) + tree->elements.length + tree->contents.length + ELEMENT_BYTES +
                   entry->key_bytes + entry->value_bytes;
    bool is_full = tree->elements.length >= LEAF_ENTRIES_MIN * ELEMENT_BYTES &&
                   bytes > tree->writer->meta.page_bytes * LEAF_FILL_PERCENT / 100;
    int failed = is_full ? end_node(tree, BOLT_LEAF) : 0;
    const struct bolt_leaf_element element = { entry->is_bucket, (uint32_t)tree->contents.length,
                                               (uint32_t)entry->key_bytes, (uint32_t)entry->value_bytes };
    buffer_add_bytes(&tree->elements, (const char *)&element, sizeof element);
    buffer_add_bytes(&tree->contents, entry->key, entry->key_bytes);
    buffer_add_bytes(&tree->contents, entry->value, entry->value_bytes);
    return failed;
}

/* The children are shared out evenly, because bbolt can't rebalance below a branch that has only one. */
static int write_parents(struct bolt_tree *tree)
{
    size_t count = tree->children.length / sizeof(struct child), next = 0;
    AUTO_FREE struct child *children = (void *)buffer_take(&tree->children);
    AUTO_FREE char *keys = buffer_take(&tree->keys);
    const char *key = keys;
    int failed = 0;
    for (size_t parents = (count + CHILDREN_MAX - 1) / CHILDREN_MAX; !failed && parents; parents--) {
        for (size_t end = next + (count - next) / parents; next < end; key += children[next++].key_bytes) {
            const struct bolt_branch_element element = { (uint32_t)tree->contents.length,
                                                         (uint32_t)children[next].key_bytes, children[next].page };
            buffer_add_bytes(&tree->elements, (const char *)&element, sizeof element);
            buffer_add_bytes(&tree->contents, key, element.key_bytes);
        }
        failed = end_node(tree, BOLT_BRANCH);
    }
    return failed;
}

int bolt_tree_finish(struct bolt_tree *tree, uint64_t *root)
{
    int failed = end_node(tree, BOLT_LEAF);
    while (!failed && tree->children.length > sizeof(struct child))
        failed = write_parents(tree);
    if (!failed)
        memcpy(root, tree->children.data + offsetof(struct child, page), sizeof *root);
    return failed;
}

void bolt_tree_clear(struct bolt_tree *tree)
{
    buffer_clear(&tree->elements);
    buffer_clear(&tree->contents);
    buffer_clear(&tree->children);
    buffer_clear(&tree->keys);
}
