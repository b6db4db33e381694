/* test_revision.c - the number behind which a restored etcd goes on, in databases of bbolt's format and in
 * damaged ones */
#include <check.h>
#include <endian.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/fnv.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/support/fake_host.h"

#define PAGE 4096
#define PAGES 8
#define MAGIC 0xed0cdaedu
#define SEED 20261223u
#define DAMAGED 20000
#define NOW_MS 1772022896000

static char path[64];
static unsigned char file[PAGES * PAGE];

static void put(size_t at, const void *bytes, size_t count)
{
    memcpy(file + at, bytes, count);
}

static void put_meta(unsigned page, uint64_t transaction, uint64_t root)
{
    const uint32_t head[4] = { MAGIC, 2, PAGE, 0 };
    const uint64_t rest[5] = { root, 0, 0, PAGES, transaction };
    put((size_t)page * PAGE + 16, head, sizeof head);
    put((size_t)page * PAGE + 32, rest, sizeof rest);
    const uint64_t checksum = fnv1a_64(FNV1A_64_START, file + (size_t)page * PAGE + 16, sizeof head + sizeof rest);
    put((size_t)page * PAGE + 32 + sizeof rest, &checksum, sizeof checksum);
}

static void put_page(size_t at, uint16_t flags, uint16_t count)
{
    put(at + 8, &flags, sizeof flags);
    put(at + 10, &count, sizeof count);
}

/* Element `index` of a leaf, with key and value at `content` bytes from the page's beginning. */
static void put_leaf(size_t page, unsigned index, uint32_t content, const void *key, uint32_t key_bytes,
                     const void *value, uint32_t value_bytes)
{
    uint32_t element_at = 16 + 16 * index;
    const uint32_t element[4] = { 0, content - element_at, key_bytes, value_bytes };
    put(page + element_at, element, sizeof element);
    put(page + content, key, key_bytes);
    put(page + content + key_bytes, value, value_bytes);
}

static void revision_bytes(uint64_t revision, unsigned char bytes[17])
{
    uint64_t big = htobe64(revision);
    memset(bytes, 0, 17);
    memcpy(bytes, &big, sizeof big);
    bytes[8] = '_';
}

/* Buckets "key", a branch with two leaves, and "meta", which lies in its own value. The other root is of an older
 * state. */
static void make_database(uint64_t latest)
{
    unsigned char revision[17], meta[16 + 256] = { 0 };
    const uint64_t key_root[2] = { 3, 0 };
    memset(file, 0, sizeof file);
    put_meta(0, 7, 2);
    put_meta(1, 6, 5);
    /* the inline page of "meta", made in page 6 and moved */
    put_page((size_t)6 * PAGE, 2, 2);
    put_leaf((size_t)6 * PAGE, 0, 48, "consistent_index", 16, "12345678", 8);
    revision_bytes(1, revision);
    put_leaf((size_t)6 * PAGE, 1, 80, "finishedCompactRev", 18, revision, 17);
    memcpy(meta + 16, file + (size_t)6 * PAGE, 256);
    memset(file + (size_t)6 * PAGE, 0, PAGE);
    put_page((size_t)2 * PAGE, 2, 2);
    put_leaf((size_t)2 * PAGE, 0, 100, "key", 3, key_root, sizeof key_root);
    put_leaf((size_t)2 * PAGE, 1, 200, "meta", 4, meta, sizeof meta);
    put_page((size_t)3 * PAGE, 1, 2);
    for (uint32_t i = 0; i < 2; i++) {
        const uint32_t element[2] = { 100 + 17 * i - (16 + 16 * i), 17 };
        const uint64_t child = 4 + i;
        put((size_t)3 * PAGE + 16 + (size_t)16 * i, element, sizeof element);
        put((size_t)3 * PAGE + 24 + (size_t)16 * i, &child, sizeof child);
        revision_bytes(i ? latest : 2, revision);
        put((size_t)3 * PAGE + 100 + (size_t)17 * i, revision, 17);
        put_page((size_t)(4 + i) * PAGE, 2, 1);
        put_leaf((size_t)(4 + i) * PAGE, 0, 100, revision, 17, "value", 5);
    }
}

static bool raise_file(void)
{
    bool is_raised = false;
    struct memories_call *call = fake_call_new();
    int fd = open(path, O_WRONLY); /* after O_TRUNC, ext4 would write each version to the disk */
    ck_assert_int_eq(write(fd, file, sizeof file), sizeof file);
    close(fd);
    ck_assert_int_eq(revision_raise(call, path, NOW_MS, &is_raised), 0);
    fake_call_free(call);
    return is_raised;
}

/* The number as it stands in the file now. */
static uint64_t read_back(void)
{
    static const char name[] = "finishedCompactRev";
    uint64_t found;
    int fd = open(path, O_RDONLY);
    ck_assert_int_eq(read(fd, file, sizeof file), sizeof file);
    close(fd);
    const unsigned char *at = memmem(file, sizeof file, name, strlen(name));
    ck_assert_ptr_nonnull(at);
    memcpy(&found, at + strlen(name), sizeof found);
    return be64toh(found);
}

static void set_up(void)
{
    snprintf(path, sizeof path, "/tmp/memories-revision.XXXXXX");
    close(mkstemp(path));
}

static void tear_down(void)
{
    unlink(path);
}

START_TEST(it_is_the_time)
{
    make_database(40);
    ck_assert(raise_file());
    ck_assert_uint_eq(read_back(), (uint64_t)NOW_MS * 1000);
}
END_TEST

START_TEST(it_never_goes_back)
{
    uint64_t latest = (uint64_t)NOW_MS * 2000;
    make_database(latest);
    ck_assert(raise_file());
    ck_assert_uint_gt(read_back(), latest);
}
END_TEST

START_TEST(without_a_place_nothing_is_written)
{
    make_database(40);
    file[0 * PAGE + 16] ^= 1;
    ck_assert(!raise_file());
    ck_assert_uint_eq(read_back(), 1);
}
END_TEST

START_TEST(damaged_files_end_well)
{
    srand(SEED);
    for (int i = 0; i < DAMAGED; i++) {
        make_database(40);
        for (int k = rand() % 4; k >= 0; k--)
            file[(size_t)(rand() % 7) * PAGE + (size_t)rand() % 300] = (unsigned char)rand();
        raise_file();
    }
}
END_TEST

int main(void)
{
    plugin_init(fake_host(), NULL);
    Suite *suite = suite_create("consensus revision");
    TCase *revision = tcase_create("revision");
    tcase_add_checked_fixture(revision, set_up, tear_down);
    tcase_add_test(revision, it_is_the_time);
    tcase_add_test(revision, it_never_goes_back);
    tcase_add_test(revision, without_a_place_nothing_is_written);
    tcase_add_test(revision, damaged_files_end_well);
    suite_add_tcase(suite, revision);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
