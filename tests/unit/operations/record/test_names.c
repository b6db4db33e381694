/* test_names.c - which node a message names */
#include <check.h>
#include <stdlib.h>

#include "operations/record/names.h"

START_TEST(only_a_whole_name_counts)
{
    ck_assert(names_is_in_text("node1", "node1"));
    ck_assert(names_is_in_text("node1", "waiting for node10, node1: no answer"));
    ck_assert(!names_is_in_text("node1", "waiting for node10"));
    ck_assert(!names_is_in_text("node1", "waiting for db-node1"));
    ck_assert(!names_is_in_text("", "waiting"));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("names");
    tcase_add_test(tests, only_a_whole_name_counts);
    Suite *suite = suite_create("record");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
