/* test_bootstrap.c - the bootstraps of a spec: their specifiers, accounts and explicit form */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/archive_service.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/explicit.h"
#include "operations/bootstrap/legacy.h"
#include "operations/bootstrap/shipment.h"

static const char choices_text[] =
    "{\"nodes\": {\"node1\": {\"address\": \"10.0.0.1\"}, \"node2\": {\"address\": \"10.0.0.2\"}}}";

/* A spec with this service command of node1, resolved. */
static json_object *resolve_with(const char *string, const char *chosen, memories_error **error)
{
    AUTO_JSON json_object *name = json_object_new_string(string);
    AUTO_FREE char *text = text_format(
        "{\"nodes\": [{\"name\": \"node1\", \"bootstrap\": {\"services\": [{\"command\": [%s]}]}}], \"version\": 1}",
        json_object_to_json_string(name));
    AUTO_JSON json_object *spec = json_parse(text, "spec", NULL);
    AUTO_JSON json_object *choices = json_parse(chosen, "choices", NULL);
    return bootstrap_resolve(spec, choices, error);
}

static json_object *resolve(const char *string, memories_error **error)
{
    return resolve_with(string, choices_text, error);
}

static const char *command_of(json_object *spec)
{
    json_object *node = json_object_array_get_idx(json_get(spec, "nodes"), 0);
    json_object *service = json_object_array_get_idx(json_get(json_get(node, "bootstrap"), "services"), 0);
    return json_object_get_string(json_object_array_get_idx(json_get(service, "command"), 0));
}

static const struct {
    const char *given, *expected;
} good[] = {
    { "plain", "plain" },
    { "", "" },
    { "%n", "node1" },
    { "https://%a:2379", "https://10.0.0.1:2379" },
    { "%{node2}", "10.0.0.2" },
    { "https://%r:2379", "https://10.0.0.1:2379" },
    { "node1=%{node1},node2=%{node2}", "node1=10.0.0.1,node2=10.0.0.2" },
    { "%c/tls %d/data %l/log", "%c/tls %d/data %l/log" },
    { "100%%n", "100%%n" },
    { "%%%n", "%%node1" },
    { "{node2}", "{node2}" },
};

START_TEST(specifiers_are_replaced)
{
    memories_error *error = NULL;
    AUTO_JSON json_object *spec = resolve(good[_i].given, &error);
    ck_assert_msg(spec != NULL, "%s", memories_error_message(error));
    ck_assert_str_eq(command_of(spec), good[_i].expected);
    ck_assert_int_eq(json_get_int(spec, "version", 0), 1);
}
END_TEST

/* Clients outside a node's network reach it by another address than the other nodes do. */
START_TEST(a_node_is_reached_by_its_access_address)
{
    static const char chosen[] =
        "{\"nodes\": {\"node1\": {\"address\": \"10.0.0.1\", \"access_address\": \"100.64.7.11\"}}}";
    memories_error *error = NULL;
    AUTO_JSON json_object *spec = resolve_with("%a %r %{node1}", chosen, &error);
    ck_assert_msg(spec != NULL, "%s", memories_error_message(error));
    ck_assert_str_eq(command_of(spec), "10.0.0.1 100.64.7.11 10.0.0.1");
}
END_TEST

START_TEST(an_ipv6_address_has_brackets_in_a_url_and_before_a_port)
{
    static const char chosen[] = "{\"nodes\": {\"node1\": {\"address\": \"fd00::1\"}}}";
    AUTO_JSON json_object *spec = resolve_with("%a,%r %a:80 [%a]:80 http://%r/ https://%{node1}:443", chosen, NULL);
    ck_assert_ptr_nonnull(spec);
    ck_assert_str_eq(command_of(spec),
                     "fd00::1,fd00::1 [fd00::1]:80 [fd00::1]:80 http://[fd00::1]/ https://[fd00::1]:443");
}
END_TEST

START_TEST(an_address_that_is_yet_to_be_reserved_is_left_to_the_provider)
{
    static const char chosen[] =
        "{\"nodes\": {\"node1\": {\"address\": \"10.0.0.1\", \"access_resource\": \"address/node1\"}}}";
    memories_error *error = NULL;
    AUTO_JSON json_object *spec = resolve_with("%a %r %%r", chosen, &error);
    ck_assert_msg(spec != NULL, "%s", memories_error_message(error));
    ck_assert_str_eq(command_of(spec), "10.0.0.1 %r %%r");
}
END_TEST

/* What no distribution has comes as a file, unless the provider brings it. */
START_TEST(programs_of_memories_are_brought)
{
    static const char spec_text[] =
        "{\"nodes\": [{\"name\": \"node1\", \"bootstrap\": {\"packages\": [{\"name\": \"nginx\"},"
        " {\"name\": \"memories-server\", \"commands\": [\"memories-server\"]}]}},"
        " {\"name\": \"node2\"}]}";
    AUTO_JSON json_object *spec = json_parse(spec_text, "spec", NULL);
    AUTO_JSON json_object *own = json_parse("{\"own_packages\": [\"memories-server\"]}", "description", NULL);
    AUTO_JSON json_object *untouched = json_copy(spec);
    AUTO_JSON json_object *choices = json_parse(choices_text, "choices", NULL);
    memories_error *error = NULL;
    ck_assert_int_eq(legacy_replace_package(spec, own), 0);
    ck_assert(json_equal(spec, untouched));
    ck_assert_int_eq(legacy_replace_package(spec, NULL), 0);
    /* As text for people and for nodes: no character of it is taken for a specifier. */
    AUTO_JSON json_object *resolved = bootstrap_resolve(spec, choices, &error);
    ck_assert_msg(resolved != NULL, "%s", memories_error_message(error));
    json_object *bootstrap = json_get(json_object_array_get_idx(json_get(resolved, "nodes"), 0), "bootstrap");
    ck_assert_str_eq(json_object_to_json_string_ext(json_get(bootstrap, "packages"), JSON_C_TO_STRING_PLAIN),
                     "[{\"name\":\"nginx\"},{\"name\":\"python3\",\"commands\":[\"python3\"]}]");
    json_object *file = json_object_array_get_idx(json_get(bootstrap, "files"), 0);
    ck_assert_str_eq(json_get_string(file, "path"), "/usr/local/bin/memories-server");
    ck_assert_str_eq(json_get_string(file, "mode"), "0755");
    ck_assert(!strncmp(json_get_string(file, "content"), "#!/usr/bin/env python3\n", 23));
    ck_assert_ptr_null(strchr(json_get_string(file, "content"), '%'));
}
END_TEST

/* ---- Shipments with a stand-in, as the topologies of 1.0.0 plan them and as its records have them ---- */

static const char planned_by_release[] =
    "{'memories_server': {'tokens': ['first']}, 'nodes': [{'name': 'a', 'bootstrap': {"
    " 'services': [{'name': 'memories-server', 'command': ['memories-server', '--bare'], 'stop_timeout_ms': 9}],"
    " 'memories_server': {'receiver_port': 8437, 'arguments': ['--more'],"
    "  'files': [{'path': '%c/key', 'secret': 'secret:gateway/key'}],"
    "  'worker': {'services': [{'name': 'memories-worker', 'command': ['memories-worker']}],"
    "             'files': [{'path': '%c/w', 'content': 'w'}], 'trees': []}}}}]}";

static const char recorded_by_release[] =
    "{'memories_server': {'tokens': ['first']}, 'nodes': [{'name': 'a', 'bootstrap': {'shipment': {"
    " 'port': 8437, 'is_server': true, 'has_worker': true, 'trees': [],"
    " 'services': [{'name': 'memories-server', 'command': ['%c/server/memories-server', '--bare', '--more'],"
    "               'environment': {'MEMORIES_SERVER_PROGRAM': '%c/server/memories-server'}, 'restart': 'always',"
    "               'stop_timeout_ms': 9}, {'name': 'memories-worker', 'command': ['%p/run']}],"
    " 'files': [{'path': '%c/key', 'content': 'secret:gateway/key', 'service': 'memories-server'},"
    "           {'path': '%c/w', 'content': 'w'}]}}}]}";

static json_object *placed(const char *choices)
{
    json_object *spec = json_tokener_parse(planned_by_release);
    AUTO_JSON json_object *chosen = json_tokener_parse(choices);
    ck_assert_int_eq(legacy_translate(spec), 0);
    ck_assert_int_eq(shipments_split(spec, NULL), 0);
    ck_assert_int_eq(shipments_place_stand_ins(spec, chosen), 0);
    return spec;
}

static void assert_member(json_object *spec, const char *pointer, const char *text)
{
    json_object *found = NULL;
    AUTO_JSON json_object *expected = json_tokener_parse(text);
    json_pointer_get(spec, pointer, &found);
    ck_assert_msg(json_equal(found, expected), "%s is %s", pointer, json_object_to_json_string(found));
}

/* Otherwise the first update after an upgrade would count as one of the programs. */
START_TEST(a_record_of_a_release_becomes_what_is_planned_today)
{
    AUTO_JSON json_object *planned = placed("{}"), *recorded = json_tokener_parse(recorded_by_release);
    json_object *shipment = shipment_of(json_at(json_get(planned, "nodes"), 0));
    ck_assert_uint_eq(json_count(json_get(shipment, "commands")), 1);
    json_object_object_del(shipment, "commands");
    for (int pass = 0; pass < 2; pass++) {
        ck_assert_int_eq(legacy_translate(recorded), 0);
        assert_member(recorded, "/nodes/0/bootstrap/shipment", json_object_to_json_string(shipment));
    }
    assert_member(recorded, "/nodes/0/bootstrap/shipment/program", "'memories-worker'");
    assert_member(recorded, "/nodes/0/bootstrap/shipment/files/0/program", "'memories-server'");
    assert_member(recorded, "/own_program/name", "'memories-server'");
    assert_member(recorded, "/tokens", "['first']");
}
END_TEST

START_TEST(a_stand_in_that_is_the_program_runs_directly)
{
    AUTO_JSON json_object *spec = placed("{'own_programs': true}");
    assert_member(spec, "/nodes/0/bootstrap/services/0/command", "['memories-server', '--bare', '--more']");
    assert_member(spec, "/nodes/0/bootstrap/files/0", "{'path': '%c/key', 'secret': 'secret:node/a/key'}");
    assert_member(spec, "/nodes/0/bootstrap/shipment",
                  "{'port': 8437, 'services': [{'name': 'memories-worker', 'command': ['memories-worker']}],"
                  " 'files': [{'path': '%c/w', 'content': 'w'}], 'trees': []}");
}
END_TEST

static const struct {
    const char *given, *message;
} bad[] = {
    { "%x", "the specifier %x is not known" },
    { "ends with %", "the specifier % is not known" },
    { "%{node2", "the specifier %{ without } is not known" },
    { "%{node9}", "there is no address for node node9" },
    { "%{}", "there is no address for node " },
};

START_TEST(unknown_specifiers_are_errors)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *spec = resolve(bad[_i].given, &error);
    ck_assert_ptr_null(spec);
    ck_assert_str_eq(memories_error_message(error), bad[_i].message);
    ck_assert_str_eq(memories_error_where(error), "bootstrap of node node1, services[0].command[0]");
}
END_TEST

START_TEST(the_given_spec_is_not_changed)
{
    AUTO_JSON json_object *spec =
        json_parse("{\"nodes\": [{\"name\": \"node1\", \"bootstrap\": {\"commands\": [[\"%n\"]], \"ports\": [1]}}]}",
                   "spec", NULL);
    AUTO_JSON json_object *before = json_copy(spec);
    AUTO_JSON json_object *choices = json_parse(choices_text, "choices", NULL);
    AUTO_JSON json_object *resolved = bootstrap_resolve(spec, choices, NULL);
    ck_assert_ptr_nonnull(resolved);
    ck_assert(json_equal(spec, before));
    ck_assert(!json_equal(spec, resolved));
}
END_TEST

/* What an earlier version has deployed as root; the last service has changed since. */
static const char settled_text[] =
    "{\"nodes\": [{\"name\": \"old\", \"bootstrap\": {\"services\": [{\"name\": \"a\", \"command\": [\"a\"]},"
    " {\"name\": \"b\", \"command\": [\"b\"]}]}}]}";

static const struct {
    const char *member; /* of service a, in the new spec */
    bool has_accounts;
    const char *on_old, *on_new, *b; /* its user on the old node and on a new one; that of b, which has changed */
    const char *note;                /* how the note about a begins; NULL: there is none */
} users[] = {
    { "\"default_user\": \"own\"", true, NULL, "own", "own", "keeps running as root on old, " },
    { "\"user\": \"own\"", true, "own", "own", "own", NULL },
    { "\"user\": \"root\"", true, NULL, "root", "own", NULL },
    { "\"user\": \"www-data\"", true, "www-data", "www-data", "own", NULL },
    { "\"restart\": \"always\"", true, NULL, NULL, "own", NULL }, /* of a topology that knows no accounts */
    { "\"default_user\": \"own\"", false, NULL, NULL, NULL, NULL },
    { "\"user\": \"root\"", false, NULL, NULL, NULL, NULL },
    { "\"user\": \"www-data\"", false, NULL, NULL, NULL,
      "the service's key `user` is stored but has no effect on old and 1 more node: " },
};

static const char *user_of(json_object *spec, size_t node, size_t service)
{
    json_object *bootstrap = json_get(json_object_array_get_idx(json_get(spec, "nodes"), node), "bootstrap");
    json_object *found = json_object_array_get_idx(json_get(bootstrap, "services"), service);
    ck_assert_ptr_null(json_get(found, "default_user"));
    return json_get_string(found, "user");
}

static void check_user(const char *found, const char *expected)
{
    ck_assert_msg(found == expected || (found && expected && !strcmp(found, expected)), "%s in place of %s",
                  found ? found : "none", expected ? expected : "none");
}

START_TEST(services_that_run_as_root_stay_so_until_they_change)
{
    AUTO_FREE char *text = text_format(
        "{\"nodes\": [{\"name\": \"old\", \"bootstrap\": {\"services\": [{\"name\": \"a\", \"command\": [\"a\"], %s},"
        " {\"name\": \"b\", \"command\": [\"b\", \"more\"], \"default_user\": \"own\"}]}},"
        " {\"name\": \"new\", \"bootstrap\": {\"services\": [{\"name\": \"a\", \"command\": [\"a\"], %s}]}}]}",
        users[_i].member, users[_i].member);
    AUTO_JSON json_object *spec = json_parse(text, "spec", NULL), *earlier = json_parse(settled_text, "spec", NULL);
    AUTO_JSON json_object *again = json_parse(text, "spec", NULL), *notes = json_object_new_array();
    AUTO_JSON json_object *choices =
        json_parse(users[_i].has_accounts ? "{\"accounts\": true}" : "{}", "choices", NULL);
    ck_assert_int_eq(bootstrap_settle_users(spec, choices, earlier, notes), 0);
    check_user(user_of(spec, 0, 0), users[_i].on_old);
    check_user(user_of(spec, 0, 1), users[_i].b);
    check_user(user_of(spec, 1, 0), users[_i].on_new);
    ck_assert_int_eq(bootstrap_has_users(spec), users[_i].has_accounts);
    ck_assert_uint_eq(json_count(notes), users[_i].note != NULL);
    const char *note = json_get_string(json_object_array_get_idx(notes, 0), "text");
    ck_assert_msg(!users[_i].note || !strncmp(note, users[_i].note, strlen(users[_i].note)), "%s", note);
    /* Planned again, nothing changes; and what people are shown is the same. */
    ck_assert_int_eq(bootstrap_copy_users(again, spec), 0);
    ck_assert(json_equal(again, spec));
    json_object_put(again);
    again = json_parse(text, "spec", NULL);
    ck_assert_int_eq(bootstrap_settle_users(again, choices, spec, notes), 0);
    ck_assert(json_equal(again, spec));
}
END_TEST

/* A parsed number carries its own text, which a copy must do without. */
START_TEST(a_parsed_number_is_copied)
{
    AUTO_JSON json_object *parsed = json_parse("{\"swap\": 1.50, \"ram\": [0.1, 2.0]}", "spec", NULL);
    AUTO_JSON json_object *copy = json_copy(parsed);
    json_object_put(STEAL(parsed));
    AUTO_FREE char *text = json_text(copy);
    ck_assert_str_eq(text, "{\"swap\":1.5,\"ram\":[0.1,2.0]}");
}
END_TEST

/* ---- Explicit bootstraps ---- */

/* A spec with a gateway at this port, after explicit_decide for a provider that promises nothing. */
static json_object *decide(int port, json_object *earlier, json_object *replaced)
{
    static const struct plugin provider = { .abi_minor = 3 };
    AUTO_FREE char *text = text_format(
        "{\"load_balancer\": {\"check_port\": 8430, \"ports\": [{\"node_port\": %d}]}, \"nodes\": [{\"name\": "
        "\"node1\","
        " \"bootstrap\": {\"commands\": [[\"true\"]], \"services\": [{\"name\": \"web\", \"command\": [\"web\"]}],"
        " \"shipment\": {\"port\": 8437, \"has_gateway\": true}}}]}",
        port);
    json_object *spec = json_parse(text, "spec", NULL);
    ck_assert_int_eq(explicit_decide(spec, spec, earlier, replaced, &provider), 0);
    return spec;
}

/* The bootstrap that the provider gets. New reference. */
static json_object *applied(json_object *spec)
{
    AUTO_JSON json_object *rewritten = explicit_apply(spec);
    return json_ref(json_get(json_at(json_get(rewritten, "nodes"), 0), "bootstrap"));
}

START_TEST(another_port_of_the_gateway_changes_no_bootstrap)
{
    AUTO_JSON json_object *first = decide(8080, NULL, NULL), *second = decide(443, first, NULL);
    AUTO_JSON json_object *before = applied(first), *after = applied(second);
    AUTO_FREE char *ports = json_text(json_get(before, "ports"));
    ck_assert_str_eq(ports, "[8437,8430,8080]");
    ck_assert(json_equal(before, after));
}
END_TEST

START_TEST(a_low_port_of_the_gateway_is_not_for_the_application)
{
    AUTO_JSON json_object *spec = decide(443, NULL, NULL), *bootstrap = applied(spec);
    ck_assert(!json_get_bool(json_at(json_get(bootstrap, "services"), 0), "low_ports", true));
}
END_TEST

START_TEST(a_node_of_an_earlier_release_stays_plain_until_it_is_replaced)
{
    AUTO_JSON json_object *first = decide(8080, NULL, NULL), *earlier = explicit_without(first);
    AUTO_JSON json_object *names = json_parse("[\"node1\"]", "names", NULL);
    AUTO_JSON json_object *kept = decide(8080, earlier, NULL), *replaced = decide(8080, earlier, names);
    ck_assert(!explicit_has_any(kept));
    ck_assert(json_equal(replaced, first));
}
END_TEST

START_TEST(the_gateway_of_an_older_topology_follows_site_features)
{
    AUTO_JSON json_object *spec = json_tokener_parse(
        "{'memories_rules': {}, 'nodes': [{'name': 'a', 'bootstrap': {'services': [], 'memories_gateway': {"
        "'files': [{'path': '%c/routes.json', 'content': '{\"sites\": {}}'}]}}}]}");
    json_set_bool(json_get(spec, "memories_rules"), "site_features", _i);
    ck_assert_int_eq(gateways_place(spec, NULL), 0);

    json_object *file = json_at(json_get(shipment_of(json_at(json_get(spec, "nodes"), 0)), "files"), 0);
    AUTO_JSON json_object *settings = json_tokener_parse(json_get_string(file, "content"));
    ck_assert_pstr_eq(json_get_string(settings, "request_log"), _i ? NULL : "off");
}
END_TEST

static const char *next_to_stop(json_object *spec, const char *name)
{
    json_object *bootstrap = json_get(json_at(json_get(spec, "nodes"), 0), "bootstrap");
    return json_get_string(json_find(json_get(bootstrap, "services"), "name", name), "stops_before");
}

START_TEST(the_archive_stops_after_the_cache_and_before_the_database)
{
    AUTO_JSON json_object *spec = json_tokener_parse(
        "{'archive': {'files': {}, 'database': {'service': 'db'}}, 'nodes': [{'name': 'a', 'bootstrap': {'services': ["
        "{'name': 'web', 'stops_before': 'db'}, {'name': 'db', 'stops_before': 'cache'}, {'name': 'cache'}]}}]}");
    ck_assert_int_eq(archive_service_place(spec), 0);

    ck_assert_pstr_eq(next_to_stop(spec, "web"), "cache");
    ck_assert_pstr_eq(next_to_stop(spec, "cache"), ARCHIVE_SERVICE);
    ck_assert_pstr_eq(next_to_stop(spec, ARCHIVE_SERVICE), "db");
    ck_assert_pstr_eq(next_to_stop(spec, "db"), NULL);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("bootstrap");
    TCase *specifiers = tcase_create("specifiers");
    tcase_add_test(specifiers, programs_of_memories_are_brought);
    tcase_add_test(specifiers, a_record_of_a_release_becomes_what_is_planned_today);
    tcase_add_test(specifiers, a_stand_in_that_is_the_program_runs_directly);
    tcase_add_loop_test(specifiers, specifiers_are_replaced, 0, (int)ARRAY_COUNT(good));
    tcase_add_test(specifiers, a_node_is_reached_by_its_access_address);
    tcase_add_test(specifiers, an_ipv6_address_has_brackets_in_a_url_and_before_a_port);
    tcase_add_test(specifiers, an_address_that_is_yet_to_be_reserved_is_left_to_the_provider);
    tcase_add_loop_test(specifiers, unknown_specifiers_are_errors, 0, (int)ARRAY_COUNT(bad));
    tcase_add_test(specifiers, the_given_spec_is_not_changed);
    tcase_add_loop_test(specifiers, services_that_run_as_root_stay_so_until_they_change, 0, (int)ARRAY_COUNT(users));
    tcase_add_test(specifiers, a_parsed_number_is_copied);
    tcase_add_loop_test(specifiers, the_gateway_of_an_older_topology_follows_site_features, 0, 2);
    tcase_add_test(specifiers, the_archive_stops_after_the_cache_and_before_the_database);
    suite_add_tcase(suite, specifiers);
    TCase *explicit = tcase_create("explicit");
    tcase_add_test(explicit, another_port_of_the_gateway_changes_no_bootstrap);
    tcase_add_test(explicit, a_low_port_of_the_gateway_is_not_for_the_application);
    tcase_add_test(explicit, a_node_of_an_earlier_release_stays_plain_until_it_is_replaced);
    suite_add_tcase(suite, explicit);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
