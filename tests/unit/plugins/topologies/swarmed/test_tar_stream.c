/* test_tar_stream.c - archives that are read while they are sent, as a reader of tar sees them */
#include <check.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "plugins/topologies/swarmed/images/tar_stream.h"
#include "tests/unit/support/fake_host.h"

#define MEMBERS 200
#define NAME_BYTES_MAX 1100 /* the length of a record in an extended header gets its fourth digit below this */

static struct memories_call *call;
static struct tar_entry entries[MEMBERS];
static size_t seen;

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    plugin_init(fake_host(), call);
    seen = 0;
}

static void tear_down(void)
{
    fake_call_free(call);
}

static const char *letters(size_t count)
{
    char *text = plugin_allocate(call, count + 1);
    for (size_t i = 0; i < count; i++)
        text[i] = (char)('a' + random() % 26);
    return text;
}

static int expect_member(void *unused, const struct tar_member *member)
{
    const struct tar_entry *entry = &entries[seen++];
    (void)unused;
    ck_assert_str_eq(member->name, entry->name);
    ck_assert_str_eq(member->link, entry->link ? entry->link : "");
    ck_assert_int_eq(member->kind, entry->kind);
    ck_assert_uint_eq(member->bytes, entry->stream ? entry->stream->bytes : entry->bytes);
    return 0;
}

/* Reads at most `most` bytes, in pieces of any size. Returns their number. */
static uint64_t read_members(const struct tar_stream *stream, uint64_t most)
{
    struct tar_reader *reader = tar_reader_new(&(struct tar_listener){ .on_member = expect_member });
    struct tar_cursor cursor = TAR_CURSOR(stream);
    char bytes[2000];
    uint64_t all = 0;
    for (int64_t count = 1; count && all < most; all += (uint64_t)count) {
        count = tar_stream_read(&cursor, bytes, 1 + (size_t)random() % sizeof bytes);
        ck_assert(count >= 0 && !tar_reader_add(reader, bytes, (size_t)count));
    }
    ck_assert(all >= most || tar_reader_is_whole(reader));
    tar_reader_free(reader);
    return all;
}

START_TEST(members_of_any_length_come_back)
{
    struct tar_stream stream = TAR_STREAM(call), inner = TAR_STREAM(call);
    srandom((unsigned)_i);
    tar_stream_add(&inner, &(struct tar_entry){ .name = "a", .kind = TAR_FILE, .text = "b" });
    tar_stream_end(&inner);
    for (size_t i = 0; i < MEMBERS; i++) {
        struct tar_entry *entry = &entries[i];
        *entry = (struct tar_entry){ .name = letters(i % 2 ? i : NAME_BYTES_MAX - i), .kind = TAR_FILE };
        if (random() % 3 == 0)
            entry->kind = TAR_SYMBOLIC_LINK, entry->link = letters(1 + (size_t)random() % 200);
        else if (random() % 2)
            entry->path = "/dev/zero", entry->bytes = (uint64_t)random() % 5 * 256;
        else
            entry->stream = &inner;
        tar_stream_add(&stream, entry);
    }
    tar_stream_end(&stream);
    ck_assert_uint_eq(read_members(&stream, UINT64_MAX), stream.bytes);
    ck_assert_uint_eq(seen, MEMBERS);
}
END_TEST

START_TEST(a_file_may_have_more_than_8_gib)
{
    struct tar_stream stream = TAR_STREAM(call);
    entries[0] = (struct tar_entry){
        .name = "model", .kind = TAR_FILE, .path = "/dev/zero", .bytes = (UINT64_C(1) << 33) - 1 + (uint64_t)_i
    };
    tar_stream_add(&stream, entries);
    read_members(&stream, 4 * TAR_BLOCK_BYTES);
    ck_assert_uint_eq(seen, 1);
}
END_TEST

START_TEST(a_file_that_is_gone_or_shorter_is_named)
{
    const char *path = _i ? "/dev/null" : "/there-is-none", *digest;
    struct tar_stream stream = TAR_STREAM(call);
    tar_stream_add(&stream, &(struct tar_entry){ .name = "a", .kind = TAR_FILE, .path = path, .bytes = 1 });
    ck_assert_int_eq(tar_stream_digest(&stream, &digest), MEMORIES_FAILED);
    ck_assert_str_eq(fake_call_error(call)->where, path);
    ck_assert_ptr_nonnull(strstr(fake_call_error(call)->message, _i ? "truncated" : strerror(ENOENT)));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed tar_stream");
    TCase *tests = tcase_create("tar_stream");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, members_of_any_length_come_back, 0, 3);
    tcase_add_loop_test(tests, a_file_may_have_more_than_8_gib, 0, 2);
    tcase_add_loop_test(tests, a_file_that_is_gone_or_shorter_is_named, 0, 2);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
