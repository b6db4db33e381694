/* test_static_ips.c - network.static_ips with a provider that does not know it; the clouds have end-to-end tests */
#include <stdlib.h>
#include <string.h>

#include "tests/unit/support/api_fixture.h"

START_TEST(a_note_says_that_it_has_no_effect)
{
    api_deploy("{fake_static_ips: true}");
    api_expect_status("running");
    ck_assert_ptr_nonnull(strstr(api_recorded("notes"), "config.network.static_ips"));
    ck_assert_ptr_nonnull(strstr(api_recorded("notes"), "stored but has no effect"));
}
END_TEST

START_TEST(there_is_no_note_if_no_node_asks_for_it)
{
    api_deploy("{}");
    ck_assert_ptr_null(strstr(api_recorded("notes"), "static_ips"));
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("static_ips");
    TCase *tests = tcase_create("static_ips");
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_add_test(tests, a_note_says_that_it_has_no_effect);
    tcase_add_test(tests, there_is_no_note_if_no_node_asks_for_it);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
