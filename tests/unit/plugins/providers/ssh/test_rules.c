/* test_rules.c - the table that the provider ssh writes for nft */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/ssh/firewall.h"
#include "plugins/providers/ssh/sites.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;

static void set_up(void)
{
    call = fake_call_new();
    plugin_init(fake_host(), call);
}

static void tear_down(void)
{
    fake_call_free(call);
}

/* NULL: refused. */
static const char *table_of(const char *rule, const char *more)
{
    AUTO_JSON json_object *spec = json_tokener_parse(plugin_format(
        call,
        "{'nodes': [{'name': 'a', 'bootstrap': {'ports': [70, 71]}}, {'name': 'b', 'bootstrap': {'ports': [71]}}],"
        "'operators': {'rules': ['managers']}, 'network': {'firewall': {'rules': [%s]}} %s}",
        rule, more));
    AUTO_JSON json_object *choices =
        json_tokener_parse("{'layout': 'x', 'operators': ['192.0.2.7/32'], 'nodes': {'a': {'address': '10.0.0.1'},"
                           "'b': {'address': '10.0.0.2'}, 'gone': {'address': '10.0.0.3'}}}");
    ck_assert(spec && choices);
    const char *text = NULL;
    return rules_write(call, spec, choices, &text) ? NULL : text;
}

#define assert_has(text, part) ck_assert_msg(strstr(text, part), "%s lacks %s", text, part)

static const struct {
    const char *rule, *line; /* NULL: refused */
} rules[] = {
    { "{'protocol': 'tcp', 'ports': ['80'], 'source_ranges': ['0.0.0.0/0']}", "tcp dport 80 accept" },
    { "{'protocol': 'udp', 'ports': ['010-20'], 'source_ranges': ['network']}",
      "ip saddr @nodes udp dport 10-20 accept\n        ip6 saddr @nodes6 udp dport 10-20 accept" },
    { "{'protocol': 'all', 'source_ranges': ['fd00::/64']}", "ip6 saddr fd00::/64 th dport 0-65535 accept" },
    { "{'name': 'managers', 'protocol': 'tcp', 'ports': ['9'], 'source_ranges': ['0.0.0.0/0']}",
      "ip saddr @nodes tcp dport 9 accept\n        ip6 saddr @nodes6 tcp dport 9 accept\n"
      "        ip saddr 192.0.2.7/32 tcp dport 9 accept" },
    { "{'name': 'memories-bypass-2', 'protocol': 'tcp', 'ports': ['9'], 'source_ranges': ['0.0.0.0/0']}",
      "ip saddr @nodes tcp dport 9 accept\n        ip6 saddr @nodes6 tcp dport 9 accept\n        tcp dport 9 drop" },
    { "{'protocol': 'tcp', 'ports': ['1-20', '8']}, {'name': 'memories-direct', 'protocol': 'tcp', 'ports': ['8']}",
      "tcp dport 8 accept\n        ip saddr @nodes tcp dport 8 accept\n        ip6 saddr @nodes6 tcp dport 8 accept\n"
      "        tcp dport 8 drop\n        tcp dport 1-20 accept" },
    { "{'protocol': '50'}, {'protocol': 'icmp'}, {'protocol': '6'}", "tcp dport 0-65535 accept" },
    { "{'ports': ['80; flush ruleset']}", NULL },
    { "{'ports': ['20-10']}", NULL },
    { "{'ports': ['65536']}", NULL },
    { "{'source_ranges': ['10.0.0.0/33']}", NULL },
    { "{'source_ranges': ['10.0.0.0/8 accept']}", NULL },
    { "{'source_ranges': ['host.example']}", NULL },
};

START_TEST(a_rule_is_the_only_way_in)
{
    const char *table = table_of(rules[_i].rule, "");
    ck_assert_int_eq(!table, !rules[_i].line);
    if (table)
        assert_has(table,
                   plugin_format(call, "\"docker_gwbridge\" } accept\n        %s\n        drop\n", rules[_i].line));
}
END_TEST

START_TEST(only_listeners_are_filtered_and_never_ssh)
{
    const char *table = table_of("{'protocol': 'tcp', 'ports': ['22', '5432'], 'source_ranges': ['network']}",
                                 ", 'listeners': [{'port': 22, 'protocol': 'tcp'}, {'port': 80, 'protocol': 'tcp'}, "
                                 "{'port': 4789, 'protocol': 'udp'}]");
    ck_assert_ptr_nonnull(table);
    assert_has(table, "policy accept;\n        tcp dport { 80 } jump admit\n        udp dport { 4789 } jump admit\n"
                      "        ct state new jump services\n    }\n}\n");
    assert_has(table, "elements = { 10.0.0.1, 10.0.0.2 }");
}
END_TEST

START_TEST(without_close_ports_plain_and_undeclared_ports_stay_open)
{
    const char *table =
        table_of("{'name': 'memories-bypass', 'protocol': 'tcp', 'ports': ['9'], 'source_ranges': ['192.0.2.0/24']}",
                 ", 'memories_rules': {'close_ports': false}");
    ck_assert_ptr_nonnull(table);
    assert_has(table, "ip saddr 192.0.2.0/24 tcp dport 9 accept\n        drop\n");
    ck_assert_ptr_null(strstr(table, "jump services"));
}
END_TEST

START_TEST(without_listeners_the_bootstraps_tell_the_ports)
{
    const char *table = table_of("", "");
    ck_assert_ptr_nonnull(table);
    assert_has(table, "policy accept;\n        tcp dport { 70, 71 } jump admit\n        ct state new");
}
END_TEST

static const struct {
    const char *name, *source, *claim; /* NULL: refused */
} claims[] = {
    { "a.test", "0.0.0.0/0", "format 1\nname a.test\nfrom 443 0.0.0.0/0\nport 443 8433\n" },
    { "*.b.test", "network", "format 1\nname a.test\nname *.b.test\nfrom 443 10.0.0.1/32\nport 443 8433\n" },
    { "b.test c.test", "network", NULL },
    { "b.test", "host.example", NULL },
};

START_TEST(the_rules_of_sites_are_in_their_claim)
{
    AUTO_JSON json_object *spec = json_tokener_parse(plugin_format(
        call,
        "{'nodes': [{'name': 'a'}], 'load_balancer': {'shared': true, 'sites': [{'names': ['a.test', '%s']}],"
        "'ports': [{'port': 9}, {'port': 443, 'node_port': 8433, 'sites': true, 'source_ranges': ['%s']}]}}",
        claims[_i].name, claims[_i].source));
    AUTO_JSON json_object *choices = json_tokener_parse("{'nodes': {'a': {'address': '10.0.0.1'}}}");
    const char *claim;
    ck_assert_int_eq(sites_write_claim(call, spec, choices, &claim), claims[_i].claim ? 0 : MEMORIES_INVALID);
    ck_assert_pstr_eq(claim, claims[_i].claim);
}
END_TEST

/* The text of the first node's resource, in a deployment whose rules and claim name all nodes. */
static const char *first_of(int count)
{
    AUTO_JSON json_object *spec = json_tokener_parse(
        "{'nodes': [], 'load_balancer': {'shared': true, 'sites': [{'names': ['a.test']}],"
        "'ports': [{'port': 443, 'node_port': 8433, 'sites': true, 'source_ranges': ['network']}]}}");
    AUTO_JSON json_object *choices = json_tokener_parse("{'layout': 'x', 'nodes': {}}");
    AUTO_JSON json_object *resources = json_object_new_array();
    for (int i = 0; i < count; i++) {
        const char *name = plugin_format(call, "n%d", i);
        json_set_string(json_add_new_object(json_get(spec, "nodes")), "name", name);
        json_set_string(json_set_new_object(json_get(choices, "nodes"), name), "address",
                        plugin_format(call, "10.0.%d.%d", i / 250, i % 250));
        json_add(resources, json_tokener_parse(plugin_format(call, "{'node': '%s', 'inputs': {}}", name)));
    }
    ck_assert_int_eq(firewall_lower(call, spec, choices, resources), MEMORIES_OK);
    return plugin_json_text(call, json_at(resources, 0));
}

START_TEST(a_node_does_not_grow_with_the_others)
{
    ck_assert_uint_eq(strlen(first_of(1000)), strlen(first_of(1)));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("rules");
    TCase *tests = tcase_create("rules");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, a_rule_is_the_only_way_in, 0, (int)ARRAY_COUNT(rules));
    tcase_add_test(tests, only_listeners_are_filtered_and_never_ssh);
    tcase_add_test(tests, without_close_ports_plain_and_undeclared_ports_stay_open);
    tcase_add_test(tests, without_listeners_the_bootstraps_tell_the_ports);
    tcase_add_loop_test(tests, the_rules_of_sites_are_in_their_claim, 0, (int)ARRAY_COUNT(claims));
    tcase_add_test(tests, a_node_does_not_grow_with_the_others);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
