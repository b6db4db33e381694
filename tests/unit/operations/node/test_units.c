/* test_units.c - what a node says about its units becomes programs, whatever else it prints */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/node/units.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"
#include "tests/unit/support/valgrind.h"

#define SEEDS SAMPLE_SIZE(2000)

START_TEST(programs_come_with_their_lines)
{
    char output[] = "Welcome to node1\n|stray\n"
                    "web waiting 6 5 1767225600 -1 exit 3\n|db failed 0 0 -1 -1\n|caf\xe9\n"
                    "db running 0 0 -1 12 \n";
    AUTO_JSON json_object *programs = json_object_new_array();
    ck_assert_int_eq(units_parse(output, "node1", programs), 0);
    AUTO_FREE char *text = json_text(programs);
    ck_assert_str_eq(text,
                     "[{\"node\":\"node1\",\"name\":\"web\",\"state\":\"waiting\",\"exit\":\"exit 3\",\"restarts\":6,"
                     "\"short_runs\":5,\"up_ms\":null,\"started_ms\":1767225600000,"
                     "\"last_lines\":\"db failed 0 0 -1 -1\\ncaf\xEF\xBF\xBD\\n\"},"
                     "{\"node\":\"node1\",\"name\":\"db\",\"state\":\"running\",\"exit\":null,\"restarts\":0,"
                     "\"short_runs\":0,\"up_ms\":12000,\"last_lines\":null}]");
}
END_TEST

START_TEST(a_launcher_is_a_program_that_waits)
{
    char output[] = "web launching 1 0 1767225600 40 signal 15\n";
    AUTO_JSON json_object *programs = json_object_new_array();
    ck_assert_int_eq(units_parse(output, "node1", programs), 0);
    ck_assert(program_is_waiting(json_at(programs, 0)) && !program_is_in_trouble(json_at(programs, 0)));
}
END_TEST

START_TEST(restarts_that_are_due_become_one_warning)
{
    static const char well[] = "bootstrap exited 0 0 -1 -1\netcd running 0 0 -1 9\n|!node\n";
    static const char replaced[] = "bootstrap exited 0 0 -1 -1\netcd running 0 0 -1 9\n|a line\n!program\n";
    static const char reboot[] = "bootstrap exited 0 0 -1 -1\n!node\netcd running 0 0 -1 9\n!node\n";
    static const struct {
        const char *node1, *node2, *members, *warning;
    } cases[] = {
        { well, well, "{\"members\": [1, 2, 3]}", NULL },
        { well, replaced, "{\"members\": [1, 2]}",
          "a restart is required on node2 (etcd has not been restarted since its executable or a library was "
          "replaced); run: memories restart one --node node2" },
        { reboot, replaced, "{\"members\": [1, 2]}",
          "a restart is required on node1 (an update needs a reboot), node2 (etcd has not been restarted since its "
          "executable or a library was replaced); run: memories restart one" },
        { reboot, well, "{\"members\": [1, 2, 3]}",
          "a restart is required on node1 (an update needs a reboot), and probably on other nodes: 2 of 3 nodes were "
          "checked; run: memories restart one" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_JSON json_object *programs = json_object_new_array(), *status = json_tokener_parse(cases[i].members);
        AUTO_FREE char *first = strdup(cases[i].node1), *second = strdup(cases[i].node2);
        ck_assert(!units_parse(first, "node1", programs) && !units_parse(second, "node2", programs));
        ck_assert_int_eq(due_restarts_warn(status, "one", programs), 0);
        json_object *warnings = json_get_array(status, "warnings");
        ck_assert_uint_eq(json_count(warnings), cases[i].warning != NULL);
        if (cases[i].warning)
            ck_assert_str_eq(json_object_get_string(json_object_array_get_idx(warnings, 0)), cases[i].warning);
    }
}
END_TEST

START_TEST(changes_of_a_host_become_warnings)
{
    char output[] = "~stray before any program\nweb running 0 0 -1 9\n|~build a line of the log\n!program\n"
                    "~build it is old\n~later_kind mend it\033[2J\n~packages no restart yet\n";
    AUTO_JSON json_object *programs = json_object_new_array();
    AUTO_JSON json_object *status = json_tokener_parse("{\"members\": [{\"name\": \"node1\"}]}");
    ck_assert_int_eq(units_parse(output, "node1", programs), 0);
    ck_assert(!host_changes_report(status, "one", programs) && !due_restarts_warn(status, "one", programs));
    AUTO_FREE char *warnings = json_text(json_get(status, "warnings"));
    ck_assert_str_eq(warnings, "[\"node1: it is old; to build it again, run: memories update one\",\"node1: mend it\","
                               "\"node1: no restart yet\"]");
    ck_assert_str_eq(json_get_string(json_at(json_get(status, "host_changes"), 1), "kind"), "later_kind");
    ck_assert(json_get_bool(json_at(json_get(status, "members"), 0), "outdated", false));
}
END_TEST

START_TEST(any_output_gives_valid_json)
{
    static const char *const parts[] = {
        "web running 1 2 ", "3 4 ", "-1 ", "99999999999999999999 ", "exit 1", "\n", "\n|", "\xc3", "\xa9", "\""
    };
    size_t found = 0;
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        struct buffer text = { 0 };
        for (unsigned i = 0, state = seed; i < 30; i++)
            buffer_add(&text, parts[(size_t)rand_r(&state) % ARRAY_COUNT(parts)]);
        AUTO_FREE char *output = buffer_take(&text);
        AUTO_JSON json_object *programs = json_object_new_array();
        ck_assert_int_eq(units_parse(output, "node1", programs), 0);
        AUTO_FREE char *written = json_text(programs);
        AUTO_JSON json_object *read = json_parse(written, "the programs", NULL);
        ck_assert_msg(read && json_count(read) == json_count(programs), "seed %u", seed);
        found += json_count(programs);
    }
    ck_assert_uint_gt(found, 0);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("units");
    tcase_add_test(test_case, programs_come_with_their_lines);
    tcase_add_test(test_case, a_launcher_is_a_program_that_waits);
    tcase_add_test(test_case, restarts_that_are_due_become_one_warning);
    tcase_add_test(test_case, changes_of_a_host_become_warnings);
    tcase_add_test(test_case, any_output_gives_valid_json);
    Suite *suite = suite_create("units");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
