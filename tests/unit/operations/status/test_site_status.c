/* test_site_status.c - what a status and a result say of sites */
#include <check.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/run.h"
#include "operations/status/report.h"

#define NOW_MS 1000000
#define NAMED "'names': ['a.test', 'b.test']"
#define LIFE(from, until) NAMED ", 'not_before': " #from ", 'not_after': " #until
#define FRESH LIFE(990, 1110)

static const struct {
    const char *first, *second, *state, *status, *warning;
} examples[] = {
    { FRESH, LIFE(920, 1040), "valid", "running", NULL },
    { FRESH, "", "valid", "running", NULL },
    { FRESH, "'names': ['c.test'], 'problem': 'other'", "valid", "running", NULL },
    { "", "", "unknown", "running",
      "the state of the certificate of a.test/api is unknown: no gateway has reported it" },
    { NAMED, NAMED ", 'problem': 'no record'", "waiting", "running", "a.test/api has no certificate yet: no record" },
    { FRESH, NAMED, "waiting", "running", "a.test/api has no certificate yet on two" },
    { FRESH, LIFE(1, 9223372036854775807), "waiting", "running", "a.test/api has no certificate yet on two" },
    { FRESH ", 'problem': 'once', 'failures': 1", FRESH ", 'problem': 'twice', 'failures': 2", "failing", "running",
      "the certificate of a.test/api expires at 1970-01-01T00:18:30Z, and its renewal fails: twice" },
    { FRESH, LIFE(890, 1010), "failing", "running",
      "the certificate of a.test/api expires at 1970-01-01T00:16:50Z, and its renewal is overdue" },
    { FRESH, FRESH ", 'is_unwanted': true, 'problem': 'down'", "failing", "running",
      "the certificate authority requests that the certificate of a.test/api be replaced, and may have revoked it: "
      "down" },
    { LIFE(890, 1010) ", 'own': true", "", "valid", "running", NULL },
    { FRESH, LIFE(880, 1000) ", 'problem': 'refused'", "expired", "degraded",
      "the certificate of a.test/api expired at 1970-01-01T00:16:40Z: refused" },
};

START_TEST(the_worst_gateway_counts)
{
    AUTO_FREE char *text =
        text_format("[{'node': 'one', 'certificates': [{%s}]}, {'node': 'two', 'certificates': [7, {%s}]}, {}]",
                    examples[_i].first, examples[_i].second);
    AUTO_JSON json_object *gateways = json_tokener_parse(text), *status = json_tokener_parse("{'status': 'running'}");
    AUTO_JSON json_object *sites = json_tokener_parse("[{'names': ['a.test', 'b.test'], 'path': '/api'}]");
    ck_assert_ptr_nonnull(gateways);
    AUTO_JSON json_object *items = site_status_take_items(gateways);
    ck_assert_int_eq(site_status_report(sites, items, NOW_MS, "warning", status), 0);
    json_object *site = json_at(json_get(status, "sites"), 0);
    ck_assert_pstr_eq(json_get_string(site, "status"), examples[_i].state);
    ck_assert_pstr_eq(json_get_string(site, "warning"), examples[_i].warning);
    ck_assert_pstr_eq(json_get_string(status, "status"), examples[_i].status);
    const char *message = json_get_string(status, "message");
    ck_assert_pstr_eq(message ? message : json_string_at(json_get(status, "warnings"), 0), examples[_i].warning);
}
END_TEST

START_TEST(each_name_has_its_own_state_and_end)
{
    AUTO_JSON json_object *gateways = json_tokener_parse(
        "[{'node': 'one', 'certificates': [{'names': ['a', 'b', 'c', 'd'], 'by_name': ["
        "{'names': ['a'], 'not_before': 990, 'not_after': 1110}, {'names': ['b'], 'problem': 'no record'},"
        "{'names': ['c'], 'not_before': 880, 'not_after': 1000}, {'names': ['d'], 'problem': 'no record'}]}]}]");
    AUTO_JSON json_object *sites =
        json_tokener_parse("[{'names': ['a', 'b', 'c', 'd']}, {'names': ['a'], 'path': '/x'}]");
    AUTO_JSON json_object *items = site_status_take_items(gateways),
                          *status = json_tokener_parse("{'status': 'running'}");
    ck_assert_int_eq(site_status_report(sites, items, NOW_MS, "warning", status), 0);
    json_object *site = json_at(json_get(status, "sites"), 0), *names = json_get(site, "by_name");
    AUTO_FREE char *states = json_join(names, "status", " ", SIZE_MAX),
                   *warnings = json_join(names, "warning", "; ", SIZE_MAX);
    ck_assert_str_eq(states, "valid waiting expired waiting");
    ck_assert_str_eq(warnings,
                     "b has no certificate yet: no record; the certificate of c expired at 1970-01-01T00:16:40Z");
    ck_assert_pstr_eq(json_get_string(json_at(names, 0), "valid_until"), "1970-01-01T00:18:30Z");
    ck_assert(json_says(site, "status", "expired") && json_says(status, "status", "degraded"));
    ck_assert(json_says(json_at(json_get(status, "sites"), 1), "status", "valid"));
}
END_TEST

START_TEST(an_unreported_certificate_can_be_a_fault)
{
    AUTO_JSON json_object *sites = json_tokener_parse("[{'names': ['a']}]");
    AUTO_JSON json_object *status = json_tokener_parse("{'status': 'running'}");
    ck_assert_int_eq(site_status_report(sites, NULL, NOW_MS, "unknown", status), 0);
    ck_assert(json_says(status, "status", "degraded"));
}
END_TEST

#define RECORD(type, value) "{'name': 'a.test', 'type': '" type "', 'value': '" value "'}"
static const char *const records[][2] = {
    { "['192.0.2.1', '192.0.2.2']", "[" RECORD("A", "192.0.2.1") "," RECORD("A", "192.0.2.2") "]" },
    { "['2001:db8::1']", "[" RECORD("AAAA", "2001:db8::1") "]" },
    { "['1.balancer.test']", "[" RECORD("CNAME", "1.balancer.test") "]" },
    { "['192.0.2.1', 'host.test']", "[" RECORD("A", "192.0.2.1") "," RECORD("A", "the address of host.test") "]" },
    { "['a.test']", "[]" },
};

START_TEST(each_name_gets_its_records_once)
{
    AUTO_JSON json_object *sites = json_tokener_parse("[{'names': ['a.test']}, {'names': ['a.test'], 'path': '/api'}]");
    AUTO_JSON json_object *hosts = json_tokener_parse(records[_i][0]), *wanted = json_tokener_parse(records[_i][1]);
    AUTO_JSON json_object *found = entrances_dns_records(sites, hosts);
    ck_assert_str_eq(json_object_to_json_string(found), json_object_to_json_string(wanted));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("site_status");
    TCase *tests = tcase_create("site_status");
    tcase_add_test(tests, an_unreported_certificate_can_be_a_fault);
    tcase_add_loop_test(tests, the_worst_gateway_counts, 0, (int)ARRAY_COUNT(examples));
    tcase_add_test(tests, each_name_has_its_own_state_and_end);
    tcase_add_loop_test(tests, each_name_gets_its_records_once, 0, (int)ARRAY_COUNT(records));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
