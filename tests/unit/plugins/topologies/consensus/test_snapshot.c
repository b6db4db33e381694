/* test_snapshot.c - compacted copies of random histories and of damaged databases, and the file that they pass */
#include <check.h>
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "plugins/topologies/consensus/snapshot/download.h"

#define SEED 20261229u
#define KEYS 4000
#define VALUE_BYTES_MAX 9000
#define PAGE_BYTES 1024

/* Of each key the revision of its value; 0: it has none. */
static uint64_t expected[KEYS], found[KEYS], compacted;

static int read_bytes(void *source, void *into, size_t count, uint64_t at)
{
    const struct buffer *file = source;
    if (at > file->length || count > file->length - at)
        ck_abort_msg("a read beyond the end");
    memcpy(into, file->data + at, count);
    return 0;
}

static int add_bytes(void *sink, const void *bytes, size_t count)
{
    buffer_add_bytes(sink, bytes, count);
    return 0;
}

/* A KeyValue with the fields 1 and 5, whose length and filling follow from the revision. */
static size_t make_value(unsigned char *value, unsigned key, uint64_t revision)
{
    size_t bytes = 128 + revision * 131 % (VALUE_BYTES_MAX - 200);
    const unsigned char head[] = {
        0x0a, 2, key & 0xff, (key >> 8) & 0xff, 0x2a, (bytes & 0x7f) | 0x80, (bytes >> 7) & 0x7f
    };
    memcpy(value, head, sizeof head);
    memset(value + sizeof head, (int)(revision & 0xff), bytes);
    return sizeof head + bytes;
}

static void add_bucket(struct bolt_tree *buckets, const char *name, struct bolt_tree *tree)
{
    struct bolt_bucket head = { 0 };
    ck_assert(!bolt_tree_finish(tree, &head.root));
    ck_assert(!bolt_tree_add(buckets, &(struct bolt_entry){ name, &head, strlen(name), sizeof head, true }));
}

/* The last change is a deletion, so that no key of the copy has the latest revision. */
static void write_history(struct bolt_writer *writer, unsigned changes)
{
    AUTO_BOLT_TREE struct bolt_tree buckets = { .writer = writer }, keys = buckets, meta = buckets;
    unsigned char revision[REVISION_BYTES + 1] = { [7] = 1, '_', [REVISION_BYTES] = 't' }, value[VALUE_BYTES_MAX];
    unsigned seed = SEED;
    memset(expected, 0, sizeof expected);
    bolt_write_meta(writer);
    bolt_tree_add(&meta, &(struct bolt_entry){ COMPACTED_KEY, revision, strlen(COMPACTED_KEY), REVISION_BYTES, false });
    for (uint64_t number = 2; number < changes + 2; number++) {
        unsigned key = (unsigned)rand_r(&seed) % (changes / 2 + 1);
        bool deletes = rand_r(&seed) % 4 == 0 || number == changes + 1;
        memcpy(revision, &(uint64_t){ htobe64(number) }, sizeof number);
        expected[key] = deletes ? 0 : number;
        bolt_tree_add(&keys, &(struct bolt_entry){ revision, value, REVISION_BYTES + (size_t)deletes,
                                                   make_value(value, key, number), false });
    }
    add_bucket(&buckets, "key", &keys);
    add_bucket(&buckets, "meta", &meta);
    ck_assert(!bolt_tree_finish(&buckets, &writer->meta.buckets.root));
    writer->meta.pages = writer->pages;
}

static struct bolt_reader make_database(struct buffer *file, unsigned changes)
{
    struct bolt_writer dry_run = { .meta = { BOLT_MAGIC, BOLT_VERSION, .page_bytes = PAGE_BYTES } };
    write_history(&dry_run, changes);
    write_history(&(struct bolt_writer){ add_bytes, file, .meta = dry_run.meta }, changes);
    return (struct bolt_reader){ read_bytes, file, .bytes = file->length };
}

static uint64_t number_at(const void *bytes)
{
    uint64_t number;
    memcpy(&number, bytes, sizeof number);
    return be64toh(number);
}

static int note_entry(void *reader, const struct bolt_entry *entry)
{
    if (entry->is_bucket)
        return bolt_walk(reader, entry, note_entry, reader);
    const unsigned char *value = entry->value;
    if (entry->value_bytes == REVISION_BYTES) {
        compacted = number_at(value);
        return 0;
    }
    unsigned char right[VALUE_BYTES_MAX];
    unsigned key = value[2] + 256u * value[3];
    ck_assert_uint_eq(found[key], 0);
    found[key] = number_at(entry->key);
    ck_assert(entry->value_bytes == make_value(right, key, found[key]) && !memcmp(value, right, entry->value_bytes));
    return 0;
}

/* The last has two levels of branches. */
static const unsigned histories[] = { 0, 1, 7, 300, 2 * KEYS - 2 };

START_TEST(a_copy_has_the_last_value_of_each_key_and_the_latest_revision)
{
    AUTO_BUFFER struct buffer file = { 0 }, copy = { 0 };
    struct bolt_reader reader = make_database(&file, histories[_i]);
    ck_assert_int_eq(compact_database(&reader, add_bytes, &copy), 0);
    reader = (struct bolt_reader){ read_bytes, &copy, .bytes = copy.length };
    memset(found, 0, sizeof found);
    ck_assert(!bolt_open(&reader) && !bolt_walk(&reader, NULL, note_entry, &reader));
    ck_assert_mem_eq(found, expected, sizeof found);
    ck_assert_uint_eq(compacted, histories[_i] + 1);
    ck_assert_uint_eq(reader.meta.pages * PAGE_BYTES, copy.length);
}
END_TEST

START_TEST(damage_is_refused_before_anything_is_written)
{
    AUTO_BUFFER struct buffer file = { 0 };
    struct bolt_reader reader = make_database(&file, 34);
    unsigned seed = SEED, refused = 0;
    for (int i = 0; i < 3000; i++) {
        AUTO_BUFFER struct buffer copy = { 0 };
        size_t page = (size_t)rand_r(&seed) % (file.length / PAGE_BYTES);
        char *byte = file.data + page * PAGE_BYTES + rand_r(&seed) % 80, before = *byte;
        *byte = (char)rand_r(&seed);
        bool is_refused = compact_database(&reader, add_bytes, &copy);
        ck_assert(is_refused == !copy.length);
        refused += is_refused;
        *byte = before;
    }
    ck_assert_uint_gt(refused, 50);
}
END_TEST

START_TEST(a_spool_is_read_at_any_place_and_is_not_plain_on_the_disk)
{
    static const char text[] = "what was deleted must not reach the blocks of this disk";
    char back[sizeof text];
    AUTO_SPOOL struct spool spool, large;
    ck_assert_int_eq(spool_open(&large, UINT64_MAX), ENOSPC);
    ck_assert(!spool_open(&spool, 0) && !spool_add(&spool, text, 21) &&
              !spool_add(&spool, text + 21, sizeof text - 21));
    for (size_t at = 0; at < sizeof text; at++) {
        ck_assert(!spool_read(&spool, back, sizeof text - at, at));
        ck_assert_str_eq(back, text + at);
    }
    ck_assert_int_eq(pread(spool.fd, back, sizeof back, 0), sizeof back);
    ck_assert_ptr_null(memmem(back, sizeof back, "deleted", 7));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("snapshot");
    TCase *all = tcase_create("snapshot");
    tcase_set_timeout(all, 120);
    tcase_add_loop_test(all, a_copy_has_the_last_value_of_each_key_and_the_latest_revision, 0,
                        sizeof histories / sizeof *histories);
    tcase_add_test(all, damage_is_refused_before_anything_is_written);
    tcase_add_test(all, a_spool_is_read_at_any_place_and_is_not_plain_on_the_disk);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
