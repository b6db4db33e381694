/* test_metrics.c - from the board's entries to the samples of /metrics */
#include <check.h>
#include <string.h>

#include "agent/base/text.h"
#include "agent/web/routes.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define RUNS "'goal': 'running', 'status': 'running'"
#define LABELS "{deployment=\"d\",name=\"n\""
#define STATUS(word) "memories_deployment_status" LABELS ",status=\"" word "\"} 1\n"
#define UP(value) "memories_deployment_up" LABELS "} " value "\n"
#define MEMBERS "'members': [{'name': 'a', 'healthy': true}, {'name': 'b', 'healthy': false}, {'name': 'c'}]"

static const struct {
    const char *entry, *present, *absent;
} examples[] = {
    { RUNS, STATUS("running"), "\nmemories_deployment_up" }, /* not visited yet */
    { RUNS ", 'seen': {'status': 'running'}", UP("1"), "\nmemories_backup" },
    { RUNS ", 'seen': {'status': 'degraded'}", STATUS("degraded"), UP("1") },
    { RUNS ", 'error': 'throttled'", STATUS("unknown"), UP("1") },
    { RUNS ", 'error': 'throttled'", UP("0"), "\nmemories_deployment_nodes" },
    { "'goal': 'running', 'status': 'healing', 'holder': {}, 'seen': {'status': 'degraded'}", STATUS("healing"),
      "busy" LABELS "} 0" },
    { "'goal': 'running', 'status': 'failed', 'seen': {'status': 'running'}", STATUS("failed"), NULL },
    { "'goal': 'stopped', 'status': 'stopped', 'seen': {'status': 'running', " MEMBERS "}", STATUS("stopped"),
      "\nmemories_node" },
    { RUNS ", 'seen': {" MEMBERS "}", "healthy_nodes" LABELS "} 1\n", "node=\"c\"" },
    { RUNS ", 'seen': {'space': [{'node': 'a', 'path': '/', 'free_bytes': 7}, {'node': 'b'}]}",
      "memories_node_disk_free_bytes" LABELS ",node=\"a\",mountpoint=\"/\"} 7\n", "node=\"b\"" },
    { RUNS ", 'seen': {" MEMBERS "}", "memories_node_healthy" LABELS ",node=\"b\"} 0\n", NULL },
    { RUNS ", 'seen': {'services': [{'name': 'a\\\\\\\"\\n', 'replicas': 3, 'running': 2}]}",
      "running_replicas" LABELS ",service=\"a\\\\\\\"\\n\"} 2\n", NULL },
    { RUNS ", 'seen': {'certificates': {'valid_until': '2001-09-09T01:46:40Z'}}",
      "expiry_timestamp_seconds" LABELS "} 1000000000\n", NULL },
    { RUNS ", 'seen': {'sites': [{'name': 'a.test', 'status': 'waiting', 'valid_until': null}]}",
      "site_certificate_healthy" LABELS ",site=\"a.test\"} 0\n", "\nmemories_site_certificate_expiry" },
    { RUNS ", 'seen': {'sites': [{'name': 'a.test', 'status': 'valid', 'valid_until': '2001-09-09T01:46:40Z'}]}",
      "expiry_timestamp_seconds" LABELS ",site=\"a.test\"} 1000000000\n", "a.test\"} 0" },
    { RUNS ", 'duties': {'backup': {'last_ms': 7500}}", "memories_backup_timestamp_seconds" LABELS "} 7\n",
      "\nmemories_backup_proven" },
    { RUNS ", 'duties': {'healing': {'attempts': 2}, 'start': {}}", "attempts" LABELS ",duty=\"healing\"} 2\n",
      "\"start\"" },
    { RUNS, "memories_deployment_incidents" LABELS "} 2\n", "\nmemories_agent_incidents 0" },
};

START_TEST(an_entry_has_these_samples)
{
    AUTO_FREE char *json = text_format("[{'id': 'd', 'name': 'n', %s}]", examples[_i].entry);
    AUTO_JSON json_object *entries = json_tokener_parse(json);
    AUTO_JSON json_object *incidents = json_tokener_parse(
        "[{'deployment_id': 'd'}, {'deployment_id': null}, {'deployment_id': 'other'}, {'deployment_id': 'd'}]");
    ck_assert(entries && incidents);
    ck_assert_int_eq(overview_judge(json_object_array_get_idx(entries, 0)), 0);
    AUTO_BUFFER struct buffer text = { 0 };
    metrics_write(&text, entries, incidents);
    ck_assert_msg(strstr(text.data, examples[_i].present), "missing: %s", examples[_i].present);
    ck_assert(!examples[_i].absent || !strstr(text.data, examples[_i].absent));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("metrics");
    TCase *cases = tcase_create("metrics");
    tcase_set_timeout(cases, 60);
    tcase_add_loop_test(cases, an_entry_has_these_samples, 0, (int)ARRAY_COUNT(examples));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
