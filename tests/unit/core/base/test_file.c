/* test_file.c - directories that are made belong to whom they should, and errors name the file */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/text.h"
#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "tests/unit/support/skip.h"

#define SOMEBODY 65534

static uid_t owner_of(const char *home, const char *name)
{
    struct stat info;
    AUTO_FREE char *path = text_format("%s/%s", home, name);
    ck_assert_int_eq(stat(path, &info), 0);
    return info.st_uid;
}

/* sudo -E keeps HOME: a user must not be shut out of their own ~/.local by it. */
START_TEST(root_leaves_homes_to_their_users)
{
    char home[] = "/tmp/memories-file.XXXXXX";
    ck_assert_ptr_nonnull(mkdtemp(home));
    if (geteuid() == 0)
        ck_assert_int_eq(chown(home, SOMEBODY, SOMEBODY), 0);
    else
        skip_part("only root makes directories of others");
    AUTO_FREE char *path = text_format("%s/.local/state/memories", home);
    ck_assert_int_eq(directory_make(path, 0700, NULL), 0);
    ck_assert_int_eq(directory_make(path, 0700, NULL), 0);
    uid_t user = owner_of(home, "");
    ck_assert_uint_eq(owner_of(home, ".local"), user);
    ck_assert_uint_eq(owner_of(home, ".local/state"), user);
    ck_assert_uint_eq(owner_of(home, ".local/state/memories"), geteuid());
    ck_assert_int_eq(directory_remove(home, NULL), 0);
}
END_TEST

static ino_t last_synced;

/* In place of the system's. */
int fsync(int fd)
{
    struct stat info;
    ck_assert_int_eq(fstat(fd, &info), 0);
    last_synced = info.st_ino;
    return 0;
}

START_TEST(a_new_directory_and_a_removal_outlast_a_power_cut)
{
    char home[] = "/tmp/memories-file.XXXXXX";
    struct stat info;
    ck_assert_ptr_nonnull(mkdtemp(home));
    ck_assert_int_eq(stat(home, &info), 0);
    AUTO_FREE char *directory = text_format("%s/secrets", home), *file = text_format("%s/joined", home);

    ck_assert_int_eq(file_put(file, "text", false, NULL), 0);
    last_synced = 0;
    ck_assert_int_eq(_i ? file_put(file, NULL, true, NULL) : directory_make(directory, 0700, NULL), 0);
    ck_assert_uint_eq(last_synced, info.st_ino);

    ck_assert_int_eq(directory_remove(home, NULL), 0);
}
END_TEST

START_TEST(an_error_is_utf8_whatever_the_name_is)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(file_read("/missing/caf\xE9", 1, NULL, &error));
    ck_assert_str_eq(memories_error_message(error), "can't open /missing/caf" UTF8_REPLACEMENT);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("file");
    TCase *tests = tcase_create("directories");
    tcase_add_test(tests, root_leaves_homes_to_their_users);
    tcase_add_loop_test(tests, a_new_directory_and_a_removal_outlast_a_power_cut, 0, 2);
    tcase_add_test(tests, an_error_is_utf8_whatever_the_name_is);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
