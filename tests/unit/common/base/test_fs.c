/* test_fs.c - files are read and replaced whole, trees are made and removed, and a failure says where it was */
#include <errno.h>
#include <glob.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/text.h"
#include "tests/unit/common/service/fixture.h"
#include "tests/unit/support/skip.h"

static char *top;

static void enter(void)
{
    top = text_format("%s/memories-fs.XXXXXX", getenv("TMPDIR") ?: "/tmp");
    ck_assert(mkdtemp(top) && !chdir(top));
}

static void leave(void)
{
    ck_assert_int_eq(fs_remove_tree(top, NULL), 0);
    free(top);
}

static mode_t mode_of(const char *path)
{
    struct stat info;
    return lstat(path, &info) ? 0 : info.st_mode & 07777;
}

static size_t count_of(const char *pattern)
{
    glob_t found = { 0 };
    size_t count = glob(pattern, 0, NULL, &found) ? 0 : found.gl_pathc;
    globfree(&found);
    return count;
}

static void assert_read(int fd, const char *wanted, size_t count)
{
    size_t found;
    AUTO_FREE char *bytes = read_to_end(fd, count, &found);
    ck_assert(bytes && found == count && !memcmp(bytes, wanted, count) && !bytes[count]);
}

static const size_t sizes[] = { 0, 1, 4095, 4096, 4097, 8192, 20000 };

START_TEST(files_and_pipes_are_read_up_to_the_limit)
{
    char bytes[20000] = { 0 };
    size_t count = sizes[_i];
    for (size_t i = 0; i < count; i++)
        bytes[i] = (char)random_bits();
    ck_assert_int_eq(fs_replace("file", bytes, count, 0600, 0, NULL), 0);
    AUTO_FD int file = open("file", O_RDONLY);
    assert_read(file, bytes, count);
    ck_assert(!count || (!fs_read(AT_FDCWD, "file", count - 1, NULL) && errno == EFBIG));
    int ends[2];
    ck_assert(!pipe(ends) && !write_all(ends[1], bytes, count) && !close(ends[1]));
    assert_read(ends[0], bytes, count);
    close(ends[0]);
}
END_TEST

START_TEST(what_is_no_file_is_not_read)
{
    ck_assert(!fs_read(AT_FDCWD, "missing", SIZE_MAX, NULL) && errno == ENOENT);
    ck_assert(!fs_read(AT_FDCWD, ".", SIZE_MAX, NULL) && errno == EISDIR);
    ck_assert(!fs_read(AT_FDCWD, "/dev/zero", 100000, NULL) && errno == EFBIG);
}
END_TEST

START_TEST(a_file_is_replaced_and_no_draft_is_left)
{
    unsigned flags = _i ? FS_DURABLE | FS_SOLE_WRITER : 0;
    struct fs_fault fault;
    umask(077);
    ck_assert_int_eq(fs_replace("file", "former", 6, 0644, flags, NULL), 0);
    ck_assert_uint_eq(mode_of("file"), 0644);
    AUTO_FD int reader = open("file", O_RDONLY);
    ck_assert_int_eq(fs_replace("file", "new", 3, FS_OWNER_ONLY, flags, NULL), 0);
    ck_assert_uint_eq(mode_of("file"), 0600);
    assert_read(reader, "former", 6);
    ck_assert_int_eq(fs_replace("file", "closed", 6, 0, flags, NULL), 0);
    ck_assert_uint_eq(mode_of("file"), 0);
    ck_assert(fs_replace("missing/file", "", 0, 0600, flags, &fault) == ENOENT && fault.step == FS_CREATING);
    ck_assert(!mkdir("directory", 0700));
    ck_assert(fs_replace("directory", "", 0, 0600, flags, &fault) == EISDIR && fault.step == FS_WRITING);
    ck_assert_uint_eq(count_of("*"), 2);
}
END_TEST

START_TEST(parents_are_made)
{
    struct fs_fault fault;
    ck_assert_int_eq(fs_make_directory("a//b/c/", 0700, FS_SYNC_NAME, NULL), 0);
    ck_assert_int_eq(fs_make_directory("a/b/c", 0755, 0, NULL), 0);
    ck_assert(mode_of("a") == 0700 && mode_of("a/b/c") == 0700);
    ck_assert_int_eq(fs_make_directory("", 0700, 0, NULL), ENOENT);
    ck_assert_int_eq(fs_replace("a/file", "", 0, 0600, 0, NULL), 0);
    ck_assert_int_eq(fs_make_directory("a/file/d/e", 0700, 0, &fault), ENOTDIR);
    ck_assert_str_eq(fault.name, "a/file/d");
}
END_TEST

START_TEST(removing_follows_no_link)
{
    ck_assert(!fs_make_directory("tree/a/b", 0700, 0, NULL) && !fs_make_directory("other/kept", 0700, 0, NULL));
    ck_assert(!symlink("../../other", "tree/a/link") && !symlink("other", "link") && !mkdir("tree/closed", 0));
    ck_assert(!fs_remove_tree("tree", NULL) && !fs_remove_tree("link", NULL) && !fs_remove_tree("missing", NULL));
    ck_assert(count_of("*") == 1 && count_of("other/kept") == 1);
}
END_TEST

START_TEST(its_owner_removes_a_read_only_directory)
{
    uid_t own = geteuid();
    ck_assert(!chmod(".", 0777) && (own || !seteuid(65534) || errno == EINVAL));
    ck_assert(!fs_make_directory("tree/a/b", 0700, 0, NULL) && !chmod("tree/a", 0) && !chmod("tree", 0555));
    int number = fs_remove_tree("tree", NULL);
    ck_assert(!seteuid(own));
    ck_assert_int_eq(number, 0);
    ck_assert_uint_eq(count_of("*"), 0);
}
END_TEST

START_TEST(removing_ends_at_a_mount_point)
{
    struct fs_fault fault;
    ck_assert_int_eq(fs_make_directory("tree/disk", 0700, 0, NULL), 0);
    if (unshare(CLONE_NEWNS) || mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL) ||
        mount("tmpfs", "tree/disk", "tmpfs", 0, NULL)) {
        skip_part("only root mounts");
        return;
    }
    ck_assert(!mkdir("tree/disk/kept", 0700));
    ck_assert(fs_remove_tree("tree", &fault) == EBUSY && fault.step == FS_CROSSING_MOUNT);
    ck_assert_str_eq(fault.name, "disk");
    ck_assert(count_of("tree/disk/kept") == 1 && !umount("tree/disk"));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("fs");
    tcase_add_checked_fixture(tests, enter, leave);
    tcase_add_loop_test(tests, files_and_pipes_are_read_up_to_the_limit, 0, ARRAY_COUNT(sizes));
    tcase_add_test(tests, what_is_no_file_is_not_read);
    tcase_add_loop_test(tests, a_file_is_replaced_and_no_draft_is_left, 0, 2);
    tcase_add_test(tests, parents_are_made);
    tcase_add_test(tests, removing_follows_no_link);
    tcase_add_test(tests, its_owner_removes_a_read_only_directory);
    tcase_add_test(tests, removing_ends_at_a_mount_point);
    return run_tests(tests);
}
