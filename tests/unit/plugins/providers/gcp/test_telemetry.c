/* test_telemetry.c - metrics and logs of nodes, out of Cloud Monitoring and Cloud Logging */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/inspect/inspect.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#define SERIES "https://monitoring.googleapis.com/v3/projects/p1/timeSeries?"
#define ENTRIES "https://logging.googleapis.com/v2/entries:list"

#define NODE(name, id, type)                                                                         \
    "{\"key\": \"node/" name "\", \"type\": \"gcp.instance\", \"node\": \"" name "\", \"outputs\": " \
    "{\"instance_id\": \"" id "\", \"machine_type\": \"" type "\", \"home\": {\"project\": \"p1\"}}}"

/* Two minutes from 12:30:00.5 on */
static int32_t measure(const char *metric, const char *resources)
{
    return gcp_metrics(&provider, call,
                       plugin_format(call,
                                     "{\"metrics\": [\"%s\"], \"start_ms\": 1772022600500, \"end_ms\": 1772022720500, "
                                     "\"period_s\": 60, \"resources\": [%s]}",
                                     metric, resources));
}

#define POINT(time, value) "{\"interval\": {\"endTime\": \"2026-02-25T" time "Z\"}, \"value\": {" value "}}"
#define OF(id, points)                                                                                                 \
    "{\"resource\": {\"type\": \"gce_instance\", \"labels\": {\"instance_id\": \"" id "\"}}, \"points\": [" points "]" \
    "}"

static void measured(const char *metric, const char *wanted)
{
    json_object *nodes = json_get_array(json_get_object(fake_call_result(call), "metrics"), metric);
    ck_assert_str_eq(json_object_to_json_string_ext(nodes, JSON_C_TO_STRING_PLAIN), wanted);
}

/* ---- Metrics ---- */

START_TEST(fractions_become_percent)
{
    static const struct cloud_step step = {
        SERIES "filter=metric.type%20%3D%20%22compute.googleapis.com%2Finstance%2Fcpu%2Futilization%22%20AND%20"
               "resource.type%20%3D%20%22gce_instance%22%20AND%20"
               "resource.labels.instance_id%20%3D%20one_of%28%2211%22%2C%2222%22%29&"
               "interval.startTime=2026-02-25T12%3A30%3A00Z&interval.endTime=2026-02-25T12%3A32%3A00Z&"
               "aggregation.alignmentPeriod=60s&aggregation.perSeriesAligner=ALIGN_MEAN&view=FULL",
        NULL,
        NULL,
        200,
        "{\"timeSeries\": [" OF(
            "22", POINT("12:32:00", "\"doubleValue\": 0.5") ", " POINT("12:31:00", "\"doubleValue\": 0.25")) ", " //
        OF("33", POINT("12:31:00", "\"doubleValue\": 1")) "]}",
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(measure("cpu_utilization", NODE("a", "11", "e2-small") ", " NODE("b", "22", "n2-standard-2")), 0);
    cloud_script_done();
    measured("cpu_utilization", "[{\"node\":\"b\",\"points\":[{\"timestamp_ms\":1772022600500,\"value\":25.0},"
                                "{\"timestamp_ms\":1772022660500,\"value\":50.0}]}]");
}
END_TEST

/* Both directions, of all disks; whole numbers come as texts. */
START_TEST(what_makes_up_one_metric_is_added)
{
    static const struct cloud_step steps[] = {
        { SERIES,
          "read_bytes_count",
          NULL,
          200,
          "{\"timeSeries\": [" OF("11", POINT("12:31:00", "\"int64Value\": \"1000\"")) ", " //
          OF("11", POINT("12:31:00", "\"doubleValue\": 10")) "]}",
          { 0 } },
        { SERIES,
          "write_bytes_count",
          NULL,
          200,
          "{\"timeSeries\": [" OF("11", POINT("12:31:00", "\"doubleValue\": 1")) "]}",
          { 0 } },
    };
    cloud_script(steps, 2);
    ck_assert_int_eq(measure("disk_io", NODE("a", "11", "e2-small")), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 1);
    measured("disk_io", "[{\"node\":\"a\",\"points\":[{\"timestamp_ms\":1772022600500,\"value\":1011.0}]}]");
}
END_TEST

/* E2 machines are measured from outside. Of others an agent tells, and where none ever did there is no such metric. */
START_TEST(memory_is_measured_in_two_ways)
{
    static const struct cloud_step steps[] = {
        { SERIES,
          "ram_used%22%20AND%20resource.type%20%3D%20%22gce_instance%22%20AND%20resource.labels.instance_id%20%3D"
          "%20one_of%28%2211%22%29&",
          NULL,
          200,
          "{\"timeSeries\": [" OF("11", POINT("12:31:00", "\"doubleValue\": 1500000000")) "]}",
          { 0 } },
        { SERIES,
          "one_of%28%2222%22%29%20AND%20metric.labels.state%20%3D%20%22used%22&",
          NULL,
          404,
          "{\"error\": {\"code\": 404, \"status\": \"NOT_FOUND\", \"message\": \"Cannot find metric(s)\"}}",
          { 0 } },
    };
    cloud_script(steps, 2);
    ck_assert_int_eq(measure("memory_usage", NODE("a", "11", "e2-small") ", " NODE("b", "22", "n2-standard-2")), 0);
    cloud_script_done();
    measured("memory_usage", "[{\"node\":\"a\",\"points\":[{\"timestamp_ms\":1772022600500,\"value\":1.5}]}]");
}
END_TEST

START_TEST(many_nodes_are_asked_for_in_parts)
{
    static const struct cloud_step steps[] = {
        { SERIES, "%22100079%22%29", "%22100080%22", 200, "{}", { 0 } },
        { SERIES, "one_of%28%22100080%22%2C%22100081%22%29", NULL, 200, "{}", { 0 } },
    };
    struct buffer resources = plugin_buffer(call);
    for (int i = 0; i < 82; i++)
        buffer_printf(&resources,
                      "%s{\"node\": \"n%d\", \"outputs\": {\"instance_id\": \"%d\", \"home\": {\"project\": "
                      "\"p1\"}}}",
                      i ? ", " : "", i, 100000 + i);
    cloud_script(steps, 2);
    ck_assert_int_eq(measure("cpu_utilization", buffer_text(&resources)), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 1);
}
END_TEST

START_TEST(what_monitoring_refuses_is_told)
{
    static const struct cloud_step step = { SERIES,
                                            NULL,
                                            NULL,
                                            403,
                                            "{\"error\": {\"status\": \"PERMISSION_DENIED\", \"message\": \"Permission "
                                            "monitoring.timeSeries.list denied\"}}",
                                            { 0 } };
    cloud_script(&step, 1);
    ck_assert_int_eq(measure("cpu_utilization", NODE("a", "11", "e2-small")), MEMORIES_DENIED);
    ck_assert_ptr_nonnull(strstr(cloud_error()->hint, "monitoring.timeSeries.list"));
}
END_TEST

/* ---- Logs ---- */

#define BUCKET                                                                   \
    "{\"key\": \"logs\", \"type\": \"gcp.log_bucket\", \"outputs\": {\"path\": " \
    "\"projects/p1/locations/us-west1/buckets/b1\"}}"
#define ENTRY(id, instance, log, text)                                                                           \
    "{\"insertId\": \"" id "\", \"logName\": \"projects/p1/logs/" log "\", \"resource\": {\"labels\": "          \
    "{\"instance_id\": \"" instance "\"}}, \"labels\": {\"compute.googleapis.com/resource_name\": \"i-" instance \
    "\"}, " text "}"

static int32_t read_logs(const char *node, const char *resources)
{
    return gcp_logs(&provider, call,
                    plugin_format(call, "{\"node\": %s, \"lines\": 2, \"resources\": [%s]}", node, resources));
}

START_TEST(lines_are_those_of_nodes)
{
    static const struct cloud_step steps[] = {
        { ENTRIES,
          "{\"resourceNames\":[\"projects/p1/locations/us-west1/buckets/b1/views/_AllLogs\"],\"filter\":\"timestamp >= "
          "\\\"2026-02-25T11:34:56Z\\\"\",\"orderBy\":\"timestamp asc\",\"pageSize\":1000}",
          NULL,
          200,
          "{\"entries\": [" ENTRY("1", "11", "web", "\"textPayload\": \"first\"") ", " //
          ENTRY("2", "99", "x%2Fetcd", "\"jsonPayload\": {\"message\": \"gone\"}") "], \"nextPageToken\": \"n\"}",
          { 0 } },
        { ENTRIES,
          "\"pageToken\":\"n\"",
          NULL,
          200,
          "{\"entries\": [" ENTRY("3", "11", "web", "\"jsonPayload\": {\"message\": \"second\"}") ", " //
          ENTRY("4", "11", "audit", "\"protoPayload\": {}") "]}",
          { 0 } },
    };
    cloud_script(steps, 2);
    ck_assert_int_eq(read_logs("null", NODE("a", "11", "e2-small") ", " BUCKET), 0);
    cloud_script_done();
    const char *text = fake_call_stream(call);
    const char *first = strstr(text, "==> web <==\nfirst\n"), *gone = strstr(text, "==> etcd <==\ngone\n");
    const char *second = strstr(text, "==> web <==\nsecond\n");
    ck_assert_msg(first && gone && second && first < gone && gone < second, "%s", text);
    ck_assert_ptr_null(strstr(text, "audit"));
}
END_TEST

START_TEST(one_node_is_asked_for_alone)
{
    static const struct cloud_step step = { ENTRIES,
                                            "Z\\\" AND resource.labels.instance_id = \\\"22\\\"\"",
                                            NULL,
                                            200,
                                            "{\"entries\": [" ENTRY("1", "22", "web", "\"textPayload\": \"x\"") ", " //
                                            ENTRY("2", "22", "web", "\"textPayload\": \"y\"") "]}",
                                            { 0 } };
    cloud_script(&step, 1);
    ck_assert_int_eq(read_logs("\"b\"", NODE("a", "11", "e2-small") ", " NODE("b", "22", "e2-small") ", " BUCKET), 0);
    cloud_script_done();
}
END_TEST

/* As long as logs are followed, another instance may take this one's place, and its name. */
START_TEST(a_replaced_node_is_the_same_node)
{
    static const struct cloud_step step = { ENTRIES,
                                            "AND (resource.labels.instance_id = \\\"22\\\" OR "
                                            "labels.\\\"compute.googleapis.com/resource_name\\\" = \\\"i-33\\\")\"",
                                            NULL,
                                            200,
                                            "{\"entries\": [" ENTRY("1", "22", "web", "\"textPayload\": \"x\"") ", " //
                                            ENTRY("2", "33", "web", "\"textPayload\": \"y\"") "]}",
                                            { 0 } };
    cloud_script(&step, 1);
    ck_assert_int_eq(read_logs("\"b\"",
                               "{\"type\": \"gcp.instance\", \"node\": \"b\", \"inputs\": {\"name\": \"i-33\"}, "
                               "\"outputs\": {\"instance_id\": \"22\"}}, " BUCKET),
                     0);
    cloud_script_done();
    const char *text = fake_call_stream(call), *last = strstr(text, "\ny\n");
    ck_assert_msg(last && !strstr(text + 1, "==>"), "%s", text); /* another node would have a header of its own */
}
END_TEST

START_TEST(logs_that_nobody_collects_are_not_there)
{
    ck_assert_int_eq(read_logs("null", NODE("a", "11", "e2-small")), MEMORIES_UNSUPPORTED);
    ck_assert_ptr_nonnull(strstr(cloud_error()->hint, "cloud_logging"));
}
END_TEST

START_TEST(a_node_without_an_instance_has_no_logs)
{
    ck_assert_int_eq(read_logs("\"b\"", NODE("a", "11", "e2-small") ", " BUCKET), MEMORIES_NOT_FOUND);
    ck_assert_ptr_nonnull(strstr(cloud_error()->message, "node b "));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("gcp_telemetry");
    TCase *cases = tcase_create("telemetry");
    tcase_add_checked_fixture(cases, gcp_set_up_client, gcp_tear_down_client);
    tcase_add_test(cases, fractions_become_percent);
    tcase_add_test(cases, what_makes_up_one_metric_is_added);
    tcase_add_test(cases, memory_is_measured_in_two_ways);
    tcase_add_test(cases, many_nodes_are_asked_for_in_parts);
    tcase_add_test(cases, what_monitoring_refuses_is_told);
    tcase_add_test(cases, lines_are_those_of_nodes);
    tcase_add_test(cases, one_node_is_asked_for_alone);
    tcase_add_test(cases, a_replaced_node_is_the_same_node);
    tcase_add_test(cases, logs_that_nobody_collects_are_not_there);
    tcase_add_test(cases, a_node_without_an_instance_has_no_logs);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
