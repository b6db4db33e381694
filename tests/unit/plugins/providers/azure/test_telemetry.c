/* test_telemetry.c - metrics and logs of nodes, out of Azure Monitor and Log Analytics */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#define METRICS \
    AZURE_ARM "/subscriptions/s1/providers/Microsoft.Insights/metrics?api-version=2023-10-01&region=westeurope"
#define SIZES \
    AZURE_ARM "/subscriptions/s1/providers/Microsoft.Compute/locations/westeurope/vmSizes?api-version=2023-09-01"
#define QUERY "https://api.loganalytics.io/v1/workspaces/w1/query"
#define MACHINE(name) "/subscriptions/s1/resourceGroups/G/providers/Microsoft.Compute/virtualMachines/" name
#define NODE(name)                                                                                                     \
    "{\"key\": \"node/" name "\", \"type\": \"azure.machine\", \"node\": \"" name                                      \
    "\", \"outputs\": {\"id\": \"" MACHINE(name) "\", \"vm_size\": \"Standard_D2s_v3\", \"home\": {\"subscription\": " \
                                                 "\"s1\", \"region\": \"westeurope\"}}}"

/* From 12:30:00.5 on */
static int32_t measure(const char *metric, int period_s, const char *resources)
{
    return azure_metrics(&provider, call,
                         plugin_format(call,
                                       "{\"metrics\": [\"%s\"], \"start_ms\": 1772022600500, \"end_ms\": %lld, "
                                       "\"period_s\": %d, \"resources\": [%s]}",
                                       metric, 1772022600500 + 2000LL * period_s, period_s, resources));
}

#define POINT(time, value) "{\"timeStamp\": \"2026-02-25T" time "Z\"" value "}"
#define OF(id, points)                                                                         \
    "{\"metadatavalues\": [{\"name\": {\"value\": \"microsoft.resourceid\"}, \"value\": \"" id \
    "\"}], \"data\": [" points "]}"
#define METRIC(name, series) "{\"name\": {\"value\": \"" name "\"}, \"timeseries\": [" series "]}"

static void measured(const char *metric, const char *wanted)
{
    json_object *nodes = json_get_array(json_get_object(fake_call_result(call), "metrics"), metric);
    ck_assert_str_eq(json_object_to_json_string_ext(nodes, JSON_C_TO_STRING_PLAIN), wanted);
}

/* ---- Metrics ---- */

START_TEST(nodes_are_known_by_their_machines)
{
    static const struct cloud_step step = {
        METRICS "&timespan=2026-02-25T12%3A30%3A00Z%2F2026-02-25T12%3A32%3A00Z&interval=PT1M"
                "&metricnamespace=Microsoft.Compute%2FvirtualMachines&metricnames=Percentage%20CPU"
                "&aggregation=average%2Ctotal&top=50",
        "{\"filter\":\"Microsoft.ResourceId eq '" MACHINE("a") "' or Microsoft.ResourceId eq '" MACHINE("b") "'\"}",
        NULL,
        200,
        "{\"value\": [" METRIC("Percentage CPU",
                               OF("/subscriptions/s1/resourcegroups/g/providers/microsoft.compute/virtualmachines/b",
                                  POINT("12:30:00", ", \"average\": 25") "," POINT(
                                      "12:31:01", ", \"average\": 50") "," POINT("12:32:00", "")) //
                               "," OF("/other", POINT("12:30:00", ", \"average\": 1"))) "]}",
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(measure("cpu_utilization", 60, NODE("a") ", " NODE("b")), 0);
    cloud_script_done();
    measured("cpu_utilization", "[{\"node\":\"b\",\"points\":[{\"timestamp_ms\":1772022600500,\"value\":25.0},"
                                "{\"timestamp_ms\":1772022660500,\"value\":50.0}]}]");
}
END_TEST

/* Both directions, by the second; of several points in a period their mean. */
START_TEST(totals_become_rates)
{
    static const struct cloud_step step = {
        METRICS,
        "&interval=PT5M&",
        NULL,
        200,
        "{\"value\": [" METRIC("Disk Read Bytes", OF(MACHINE("a"), POINT("12:30:01", ", \"total\": 3000") "," //
                                                     POINT("12:35:01", ", \"total\": 9000"))) ","             //
        METRIC("Disk Write Bytes", OF(MACHINE("a"), POINT("12:30:01", ", \"total\": 300"))) "]}",
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(measure("disk_io", 600, NODE("a")), 0);
    cloud_script_done();
    measured("disk_io", "[{\"node\":\"a\",\"points\":[{\"timestamp_ms\":1772022600500,\"value\":21.0}]}]");
}
END_TEST

/* Azure measures what is free. */
START_TEST(memory_is_that_of_the_size_without_what_is_free)
{
    static const struct cloud_step steps[] = {
        { SIZES, NULL, NULL, 200, "{\"value\": [{\"name\": \"Standard_D2s_v3\", \"memoryInMB\": 8192}]}", { 0 } },
        { METRICS,
          "&metricnames=Available%20Memory%20Bytes&",
          NULL,
          200,
          "{\"value\": [" METRIC("Available Memory Bytes",
                                 OF(MACHINE("a"), POINT("12:30:01", ", \"average\": 7589934592"))) "]}",
          { 0 } },
    };
    cloud_script(steps, 2);
    ck_assert_int_eq(measure("memory_usage", 60, NODE("a")), 0);
    cloud_script_done();
    json_object *nodes = json_get_array(json_get_object(fake_call_result(call), "metrics"), "memory_usage");
    json_object *point = json_at(json_get_array(json_at(nodes, 0), "points"), 0);
    ck_assert_double_eq_tol(json_object_get_double(json_get(point, "value")), 1, 1e-9);
}
END_TEST

START_TEST(many_nodes_are_asked_for_in_parts)
{
    static const struct cloud_step steps[] = {
        { METRICS, "/n49'\"", "/n50'", 200, "{}", { 0 } },
        { METRICS,
          "\"filter\":\"Microsoft.ResourceId eq '/n50' or Microsoft.ResourceId eq '/n51'\"",
          NULL,
          200,
          "{}",
          { 0 } },
    };
    struct buffer resources = plugin_buffer(call);
    for (int i = 0; i < 52; i++)
        buffer_printf(&resources,
                      "%s{\"node\": \"n%d\", \"outputs\": {\"id\": \"/n%d\", \"home\": {\"subscription\": \"s1\", "
                      "\"region\": \"westeurope\"}}}",
                      i ? ", " : "", i, i);
    cloud_script(steps, 2);
    ck_assert_int_eq(measure("cpu_utilization", 60, buffer_text(&resources)), 0);
    cloud_script_done();
    ck_assert_uint_eq(fake_host_http_batches(), 1);
}
END_TEST

START_TEST(what_monitoring_refuses_is_told)
{
    static const struct cloud_step step = {
        METRICS,
        NULL,
        NULL,
        403,
        "{\"error\": {\"code\": \"AuthorizationFailed\", \"message\": \"The client 'a' does not have authorization to "
        "perform action 'Microsoft.Insights/metrics/read' over scope 'b'\"}}",
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(measure("cpu_utilization", 60, NODE("a")), MEMORIES_DENIED);
    ck_assert_ptr_nonnull(strstr(cloud_error()->hint, "Microsoft.Insights/metrics/read"));
}
END_TEST

START_TEST(without_nodes_there_is_nothing_to_ask)
{
    ck_assert_int_eq(measure("cpu_utilization", 60, ""), 0);
    measured("cpu_utilization", "[]");
}
END_TEST

/* ---- Logs ---- */

#define WORKSPACE "{\"key\": \"logs\", \"type\": \"azure.workspace\", \"outputs\": {\"customer_id\": \"w1\"}}"
#define ROW(machine, computer, service, text) \
    "[\"2026-02-25T12:34:00Z\", \"" machine "\", \"" computer "\", \"" service "\", \"" text "\"]"
#define TABLE(rows) "{\"tables\": [{\"name\": \"PrimaryResult\", \"columns\": [], \"rows\": [" rows "]}]}"

static int32_t read_logs(const char *node, const char *resources)
{
    return azure_logs(&provider, call,
                      plugin_format(call, "{\"node\": %s, \"lines\": 4, \"resources\": [%s]}", node, resources));
}

/* The same line twice in a second is two lines. */
START_TEST(lines_are_those_of_nodes)
{
    static const struct cloud_step step = {
        QUERY,
        "\n\n{\"query\":\"Syslog | where Facility == \\\"local6\\\" and TimeGenerated >= "
        "datetime(2026-02-25T11:34:56Z) | "
        "order by TimeGenerated asc | project TimeGenerated, _ResourceId, Computer, ProcessName, SyslogMessage\"}",
        NULL,
        200,
        TABLE(ROW("/subscriptions/s1/resourcegroups/g/providers/microsoft.compute/virtualmachines/a", "vm-a", "web",
                  "one") ","                                                                            //
              ROW(MACHINE("a"), "vm-a", "web", "same") "," ROW(MACHINE("a"), "vm-a", "web", "same") "," //
              ROW("", "vm-gone", "etcd", "gone") ", [null, null, null, null, null]"),
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(read_logs("null", NODE("a") ", " WORKSPACE), 0);
    cloud_script_done();
    const char *text = fake_call_stream(call);
    const char *same = strstr(text, "==> web <==\none\n") ? strstr(text, "\nsame\n") : NULL;
    ck_assert_msg(same && strstr(same + 1, "\nsame\n") && strstr(text, "==> etcd <==\ngone\n"), "%s", text);
}
END_TEST

START_TEST(one_node_is_asked_for_alone)
{
    static const struct cloud_step step = {
        QUERY,
        " and _ResourceId =~ \\\"" MACHINE("b") "\\\" | order",
        NULL,
        200,
        TABLE(ROW(MACHINE("b"), "vm-b", "web", "1") "," ROW(MACHINE("b"), "vm-b", "web", "2") "," //
              ROW(MACHINE("b"), "vm-b", "web", "3") "," ROW(MACHINE("b"), "vm-b", "web", "4")),
        { 0 }
    };
    cloud_script(&step, 1);
    ck_assert_int_eq(read_logs("\"b\"", NODE("a") ", " NODE("b") ", " WORKSPACE), 0);
    cloud_script_done();
}
END_TEST

START_TEST(a_new_workspace_has_no_lines)
{
#define UNKNOWN                                                                                          \
    {                                                                                                    \
        QUERY, NULL, NULL, 404, "{\"error\": {\"code\": \"PathNotFoundError\", \"message\": \"none\"}}", \
        {                                                                                                \
            0                                                                                            \
        }                                                                                                \
    }
    static const struct cloud_step steps[] = { UNKNOWN, UNKNOWN, UNKNOWN }; /* of an hour, a day, a month */
    cloud_script(steps, 3);
    ck_assert_int_eq(read_logs("null", NODE("a") ", " WORKSPACE), 0);
    cloud_script_done();
    ck_assert_str_eq(fake_call_stream(call), "");
}
END_TEST

START_TEST(logs_that_nobody_collects_are_not_there)
{
    ck_assert_int_eq(read_logs("null", NODE("a")), MEMORIES_UNSUPPORTED);
    ck_assert_int_eq(read_logs("\"b\"", NODE("a") ", " WORKSPACE), MEMORIES_NOT_FOUND);
}
END_TEST

START_TEST(rsyslog_reads_the_log_of_each_service)
{
    AUTO_JSON json_object *services = json_tokener_parse("[{\"name\": \"web\"}]");
    ck_assert_str_eq(azure_syslog_configuration(call, services),
                     "module(load=\"imfile\")\n"
                     "input(type=\"imfile\" File=\"/var/log/memories/bootstrap.log\" Tag=\"bootstrap:\" "
                     "Facility=\"local6\" Severity=\"info\" reopenOnTruncate=\"on\")\n"
                     "input(type=\"imfile\" File=\"/var/log/memories/web.log\" Tag=\"web:\" Facility=\"local6\" "
                     "Severity=\"info\" reopenOnTruncate=\"on\")\n"
                     "local6.* stop\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("azure_telemetry");
    TCase *cases = tcase_create("telemetry");
    tcase_add_checked_fixture(cases, azure_set_up_client, azure_tear_down_client);
    tcase_add_test(cases, nodes_are_known_by_their_machines);
    tcase_add_test(cases, totals_become_rates);
    tcase_add_test(cases, memory_is_that_of_the_size_without_what_is_free);
    tcase_add_test(cases, many_nodes_are_asked_for_in_parts);
    tcase_add_test(cases, what_monitoring_refuses_is_told);
    tcase_add_test(cases, without_nodes_there_is_nothing_to_ask);
    tcase_add_test(cases, lines_are_those_of_nodes);
    tcase_add_test(cases, one_node_is_asked_for_alone);
    tcase_add_test(cases, a_new_workspace_has_no_lines);
    tcase_add_test(cases, logs_that_nobody_collects_are_not_there);
    tcase_add_test(cases, rsyslog_reads_the_log_of_each_service);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
