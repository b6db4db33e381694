/* test_series.c - points of a cloud's service become those that were asked for */
#include <check.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/series.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;
static struct series series;

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
}

static void tear_down(void)
{
    series_clear(&series);
    fake_call_free(call);
}

static json_object *request(int64_t start_ms, int64_t end_ms, int64_t period_s)
{
    json_object *made = json_object_new_object(), *metrics = json_set_new_array(made, "metrics");
    ck_assert_int_eq(json_set_int(made, "start_ms", start_ms) | json_set_int(made, "end_ms", end_ms) |
                         json_set_int(made, "period_s", period_s) | json_add_string(metrics, "disk_io") |
                         json_add_string(metrics, "memory_usage"),
                     0);
    return made;
}

START_TEST(what_falls_into_a_period_is_added_up)
{
    AUTO_JSON json_object *asked = request(1000000, 1180000, 60);
    ck_assert_int_eq(series_begin(&series, call, asked), MEMORIES_OK);
    ck_assert(series_is_wanted(&series, "disk_io") && !series_is_wanted(&series, "cpu_utilization"));
    series_add(&series, "disk_io", "node1", 1060000, 4);
    series_add(&series, "disk_io", "node1", 1000000, 1);
    series_add(&series, "disk_io", "node1", 1059999, 2);
    series_add(&series, "disk_io", "node1", 999000, 8);    /* its step began earlier */
    series_add(&series, "disk_io", "node1", 1180000, 100); /* behind the end */
    series_add(&series, "disk_io", "node2", 1179999, 0.5);
    ck_assert_int_eq(series_finish(&series), MEMORIES_OK);
    ck_assert_str_eq(json_object_to_json_string_ext(fake_call_result(call), JSON_C_TO_STRING_PLAIN),
                     "{\"metrics\":{\"disk_io\":["
                     "{\"node\":\"node1\",\"points\":[{\"timestamp_ms\":1000000,\"value\":11.0},"
                     "{\"timestamp_ms\":1060000,\"value\":4.0}]},"
                     "{\"node\":\"node2\",\"points\":[{\"timestamp_ms\":1120000,\"value\":0.5}]}],"
                     "\"memory_usage\":[]}}");
}
END_TEST

START_TEST(a_step_is_whole_and_no_shorter_than_the_period)
{
    static const struct {
        int64_t period_s, least_s, step_s;
    } steps[] = { { 60, 60, 60 }, { 1, 60, 60 }, { 90, 60, 120 }, { 300, 60, 300 }, { 60, 3600, 3600 } };
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        AUTO_JSON json_object *asked = request(0, 1000, steps[i].period_s);
        ck_assert_int_eq(series_begin(&series, call, asked), MEMORIES_OK);
        ck_assert_int_eq(series_step_s(&series, steps[i].least_s), steps[i].step_s);
        series_clear(&series);
    }
}
END_TEST

START_TEST(no_time_is_refused)
{
    AUTO_JSON json_object *no_period = request(0, 1000, 0), *backwards = request(1000, 999, 60);
    ck_assert_int_eq(series_begin(&series, call, no_period), MEMORIES_INVALID);
    series_clear(&series);
    ck_assert_int_eq(series_begin(&series, call, backwards), MEMORIES_INVALID);
    ck_assert_str_eq(fake_call_error(call)->message,
                     "the metrics query needs a period above 0, and an end time that is not before its start time");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("series");
    TCase *tests = tcase_create("series");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, what_falls_into_a_period_is_added_up);
    tcase_add_test(tests, a_step_is_whole_and_no_shorter_than_the_period);
    tcase_add_test(tests, no_time_is_refused);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
