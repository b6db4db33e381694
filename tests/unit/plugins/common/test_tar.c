/* test_tar.c - archives that come piece by piece, and those that are no such or mean two things */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/common/tar.h"
#include "tests/unit/support/tar_archive.h"

static void add_records(const char *records)
{
    archive_add("PaxHeaders.0/x", 'x', "", records, strlen(records));
}

/* ---- What is read ---- */

struct seen {
    char told[4096];
    size_t blocks; /* bytes that were handed on */
    char copy[ARCHIVE_BYTES_MAX];
};

static int on_member(void *user_data, const struct tar_member *member)
{
    struct seen *seen = user_data;
    size_t at = strlen(seen->told);
    ck_assert_uint_lt(member->at, member->end);
    snprintf(seen->told + at, sizeof seen->told - at, "%c %s%s%s %llu\n", (char)member->kind, member->name,
             *member->link ? " -> " : "", member->link, (unsigned long long)member->bytes);
    return !strcmp(member->name, "unwanted");
}

static int on_blocks(void *user_data, const char *bytes, size_t count)
{
    struct seen *seen = user_data;
    memcpy(seen->copy + seen->blocks, bytes, count);
    seen->blocks += count;
    return 0;
}

/* What comes of the archive in pieces of `step` bytes; *problem: why it ends early, or "whole" or "open". */
static struct seen *read_in(size_t step, const char **problem)
{
    struct seen *seen = calloc(1, sizeof *seen);
    struct tar_reader *reader =
        tar_reader_new(&(struct tar_listener){ .on_member = on_member, .on_blocks = on_blocks, .user_data = seen });
    int failed = 0;
    ck_assert(seen && reader);
    for (size_t at = 0; !failed && at < archive.length; at += step)
        failed = tar_reader_add(reader, archive.bytes + at, archive.length - at < step ? archive.length - at : step);
    *problem = tar_reader_problem(reader)    ? tar_reader_problem(reader)
               : failed                      ? "refused"
               : tar_reader_is_whole(reader) ? "whole"
                                             : "open";
    tar_reader_free(reader);
    return seen;
}

static const size_t steps[] = { 1, 7, 512, 513, 4096, ARCHIVE_BYTES_MAX };

START_TEST(members_arrive_in_any_pieces)
{
    char text[1000];
    memset(text, 'x', sizeof text);
    archive_add("dir/", '5', "", "", 0);
    archive_add("dir/file", '0', "", text, sizeof text);
    archive_add("dir/empty", '0', "", "", 0);
    archive_add("dir/link", '2', "../anywhere", "", 0);
    archive_add("dir/hard", '1', "dir/file", "", 0);
    add_records("26 path=dir/a longer name\n12 size=513\n20 SCHILY.xattr.a=b\n");
    char *header = archive_add("short", '0', "", text, 513);
    memcpy(header + 124, "00000000000", 11); /* the record's is the true size */
    archive_sign(header);
    header = archive_add("file", '0', "", "", 0);
    memcpy(header + 345, "a/prefix", 8);
    archive_sign(header);
    size_t members = archive.length;
    archive_end();
    const char *problem;
    AUTO_FREE struct seen *seen = read_in(steps[_i], &problem);
    ck_assert_str_eq(problem, "whole");
    ck_assert_str_eq(seen->told, "5 dir/ 0\n0 dir/file 1000\n0 dir/empty 0\n2 dir/link -> ../anywhere 0\n"
                                 "1 dir/hard -> dir/file 0\n0 dir/a longer name 513\n0 a/prefix/file 0\n");
    ck_assert_uint_eq(seen->blocks, members);
    ck_assert_mem_eq(seen->copy, archive.bytes, members);
}
END_TEST

START_TEST(a_listener_ends_the_reading)
{
    archive_add("wanted", '0', "", "", 0);
    archive_add("unwanted", '0', "", "", 0);
    archive_add("later", '0', "", "", 0);
    const char *problem;
    AUTO_FREE struct seen *seen = read_in(512, &problem);
    ck_assert_str_eq(problem, "refused");
    ck_assert_str_eq(seen->told, "0 wanted 0\n0 unwanted 0\n");
    ck_assert_uint_eq(seen->blocks, TAR_BLOCK_BYTES);
}
END_TEST

/* ---- What is refused ---- */

static void no_checksum(void)
{
    archive_add("file", '0', "", "", 0)[3] ^= 1;
}

static void other_magic(void)
{
    char *header = archive_add("file", '0', "", "", 0);
    memcpy(header + 257, "ustar  ", 8);
    archive_sign(header);
}

static void no_size(void)
{
    char *header = archive_add("file", '0', "", "", 0);
    memset(header + 124, '\xff', 12);
    archive_sign(header);
}

static void device_with_content(void)
{
    archive_add("null", '3', "", "text", 4);
}

static void contiguous(void)
{
    archive_add("file", '7', "", "", 0);
}

static void long_name_of_gnu(void)
{
    archive_add("././@LongLink", 'L', "", "name", 5);
}

static void global_header(void)
{
    archive_add("x", 'g', "", "9 path=a\n", 9);
}

static void two_headers(void)
{
    add_records("9 path=a\n");
    add_records("9 path=b\n");
}

static void header_of_nobody(void)
{
    add_records("9 path=a\n");
    archive_end();
}

static void record_too_long(void)
{
    add_records("99 path=a\n");
    archive_add("file", '0', "", "", 0);
}

static void record_without_length(void)
{
    add_records("path=a\n");
    archive_add("file", '0', "", "", 0);
}

static void record_without_end(void)
{
    add_records("8 path=a\n");
    archive_add("file", '0', "", "", 0);
}

static void empty_path(void)
{
    add_records("8 path=\n");
    archive_add("file", '0', "", "", 0);
}

static void path_with_nul(void)
{
    archive_add("x", 'x', "", "11 path=a\0b\n", 12);
    archive.bytes[TAR_BLOCK_BYTES + 1] = '2';
    archive_add("file", '0', "", "", 0);
}

static void huge_size(void)
{
    add_records("29 size=99999999999999999999\n");
    archive_add("file", '0', "", "", 0);
}

static void holes(void)
{
    add_records("22 GNU.sparse.major=1\n");
    archive_add("file", '0', "", "", 0);
}

static void no_name(void)
{
    archive_add("", '0', "", "", 0);
}

static void more_behind_one_empty_block(void)
{
    archive.length += TAR_BLOCK_BYTES;
    archive_add("file", '0', "", "", 0);
}

static void no_end(void)
{
    archive_add("file", '0', "", "", 0);
}

static const struct {
    void (*make)(void);
    const char *problem;
} refused[] = {
    { no_checksum, "the data is not a tar archive, or is damaged" },
    { other_magic, "the data is not a tar archive, or is damaged" },
    { no_size, "the archive contains an entry whose size is not a number" },
    { device_with_content, "the archive contains an entry that has content but is not a regular file" },
    { contiguous, "the archive contains an entry of an unknown type" },
    { long_name_of_gnu, "the archive contains an entry of an unknown type" },
    { global_header, "the archive contains an entry of an unknown type" },
    { two_headers, "the archive contains two pax headers for one entry" },
    { header_of_nobody, "the archive ends right after a pax header" },
    { record_too_long, "the archive contains a damaged pax header" },
    { record_without_length, "the archive contains a damaged pax header" },
    { record_without_end, "the archive contains a damaged pax header" },
    { empty_path, "the archive contains a damaged pax header" },
    { path_with_nul, "the archive contains a damaged pax header" },
    { huge_size, "the archive contains an entry whose size is not a number" },
    { holes, "the archive contains a sparse file, which is not supported" },
    { no_name, "the archive contains an entry without a name" },
    { more_behind_one_empty_block, "the archive contains data after an end-of-archive block" },
    { no_end, "open" },
};

START_TEST(what_two_readers_could_understand_in_two_ways_is_refused)
{
    refused[_i].make();
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        const char *problem;
        AUTO_FREE struct seen *seen = read_in(steps[i], &problem);
        ck_assert_str_eq(problem, refused[_i].problem);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("tar");
    TCase *tar = tcase_create("tar");
    tcase_add_checked_fixture(tar, archive_clear, NULL);
    tcase_add_loop_test(tar, members_arrive_in_any_pieces, 0, (int)ARRAY_COUNT(steps));
    tcase_add_test(tar, a_listener_ends_the_reading);
    tcase_add_loop_test(tar, what_two_readers_could_understand_in_two_ways_is_refused, 0, (int)ARRAY_COUNT(refused));
    suite_add_tcase(suite, tar);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
