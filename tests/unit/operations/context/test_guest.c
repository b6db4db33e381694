/* test_guest.c - a program finds itself as it was before it used the library */
#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "tests/unit/support/api_fixture.h"

static void expect_children(bool expected)
{
    errno = 0;
    pid_t found = waitpid(-1, NULL, WNOHANG);
    ck_assert_int_eq(found, expected ? 0 : -1);
    ck_assert_int_eq(errno, expected ? 0 : ECHILD);
}

static memories_context *isolating_context(void)
{
    memories_context *made = api_context(NULL, NULL);
    memories_error *error = NULL;
    ck_assert_msg(!memories_isolate_plugin(made, "provider-fake", &error), "%s", memories_error_message(error));
    memories_error *other = NULL;
    memories_deployment_list *list = memories_list(made, &other);
    ck_assert_msg(list, "%s", memories_error_message(other));
    memories_deployment_list_free(list);
    return made;
}

START_TEST(no_child_outlives_its_contexts)
{
    api_deploy("{}");
    expect_children(false);
    memories_context *first = isolating_context(), *second = isolating_context();
    expect_children(true);
    memories_context_free(first);
    expect_children(true);
    memories_context_free(second);
    expect_children(false);
    /* And it is there again when it is needed. */
    memories_context *third = isolating_context();
    memories_error *error = NULL;
    memories_deployment *stopped = memories_stop(third, "one", 0, &error);
    api_expect(stopped, error, "stopped");
    expect_children(true);
    memories_context_free(third);
    expect_children(false);
}
END_TEST

int main(void)
{
    api_begin();
    const char *builddir = getenv("builddir");
    AUTO_FREE char *here = realpath(builddir ? builddir : ".", NULL);
    AUTO_FREE char *libexec = text_format("%s/sdk", here);
    setenv("MEMORIES_LIBEXEC_DIR", libexec, 1);
    Suite *suite = suite_create("guest");
    TCase *tests = tcase_create("guest");
    suite_add_tcase(suite, tests);
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_add_test(tests, no_child_outlives_its_contexts);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
