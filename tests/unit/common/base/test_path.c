/* test_path.c - an address is told from a path */
#include <check.h>

#include "common/base/cleanup.h"
#include "common/base/path.h"
#include "tests/unit/common/service/fixture.h"

static const char *const addresses[] = {
    "s3://bucket/x", "sftp://me:word@vault/x", "vault:backups",    "remote:",   "me@10.0.0.1:/srv",
    "[::1]:x",       "//no-such-server/share", "\\\\vault\\share", "s3:/bucket"
};
static const char *const paths[] = {
    "", "backups", "./vault:backups", "/srv/a:b", "a/b:c", "//tmp/backups", ":x", "one-2026-02-25T12:34:56Z.backup"
};

START_TEST(addresses_are_recognized)
{
    for (size_t i = 0; i < ARRAY_COUNT(addresses); i++)
        ck_assert_msg(path_is_address(addresses[i]), "%s", addresses[i]);
    for (size_t i = 0; i < ARRAY_COUNT(paths); i++)
        ck_assert_msg(!path_is_address(paths[i]), "%s", paths[i]);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("path");
    tcase_add_test(tests, addresses_are_recognized);
    return run_tests(tests);
}
