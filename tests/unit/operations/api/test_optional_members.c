/* test_optional_members.c - what plugins tell the core of firewalls, addresses, logins, containers and their groups of
 * nodes (docs/sdk/documents.md): with values of their own, without them, and with wrong ones */
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

/* A plugin is described once in a process, so this has to come before a test's first call. */
static void describe_types(const char *types)
{
    ck_assert_int_eq(setenv("MEMORIES_FAKE_TYPES", types, 1), 0);
}

static void expect_defect(const memories_error *error, const char *where)
{
    ck_assert_ptr_nonnull(error);
    AUTO_FREE char *text = memories_error_text(error);
    ck_assert_msg(memories_error_code(error) == MEMORIES_INTERNAL && strstr(text, where), "%s", text);
}

static memories_error *refused_deployment(const char *body)
{
    memories_error *error = NULL;
    memories_config *config = api_config("fake", body);
    ck_assert_ptr_null(memories_deploy(context, config, 0, &error));
    memories_config_free(config);
    return error;
}

/* ---- A provider's types ---- */

static const struct {
    const char *firewall;
    bool is_balancer_first;
} admissions[] = { { "{\"admits\": true}", false }, { "{}", true } };

START_TEST(only_firewalls_are_changed_first)
{
    AUTO_FREE char *types = text_format("{\"fake.balancer\": {}, \"fake.firewall\": %s}", admissions[_i].firewall);
    describe_types(types);
    api_deploy("{fake_nodes: 2, fake: {operators: [192.0.2.1/32]}}");
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = api_config("fake", "{fake_nodes: 1, fake: {operators: [192.0.2.2/32]}}");
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
    const char *events = api_events(), *release = strstr(events, "release:");
    const char *firewall = strstr(events, "update firewall"), *balancer = strstr(events, "update balancer");
    ck_assert_msg(release && firewall && balancer && firewall < release, "%s", events);
    ck_assert_msg((balancer < release) == admissions[_i].is_balancer_first, "%s", events);
}
END_TEST

static void describe_addresses(const char *holder, const char *node)
{
    AUTO_FREE char *types = text_format("{\"fake.address\": %s, \"fake.node\": %s}", holder, node);
    describe_types(types);
}

START_TEST(a_reserved_address_is_read_from_the_output_that_its_type_names)
{
    describe_addresses(_i ? "{\"static_address\": {\"output\": \"ip\"}}" : "{}", "{}");
    api_deploy(_i ? "{fake: {address_output: ip}}" : "{fake: {address_output: public_ip}}");
    AUTO_FREE char *path = text_format("%s/secrets/%s/nodes/node1.crt", api_state_dir, api_id());
    BIO *file = BIO_new_file(path, "r");
    X509 *certificate = file ? PEM_read_bio_X509(file, NULL, NULL, NULL) : NULL;
    ck_assert_ptr_nonnull(certificate);
    ck_assert_int_eq(X509_check_ip_asc(certificate, "203.0.113.7", 0), 1);
    X509_free(certificate);
    BIO_free(file);
}
END_TEST

START_TEST(a_reserved_address_that_is_not_told_is_a_defect)
{
    describe_addresses("{\"static_address\": {\"output\": \"floating_ip\"}}", "{}");
    AUTO_ERROR memories_error *error = refused_deployment("{fake_certificates: true, fake: {address_output: ip}}");
    expect_defect(error, "address/node1 lacks the output \"floating_ip\"");
}
END_TEST

START_TEST(a_node_that_tells_the_address_that_it_was_given_stays)
{
    describe_addresses("{}", _i ? "{\"static_address\": {\"input\": \"floating\", \"output\": \"public_ip\"}}"
                                : "{\"static_address\": {\"output\": \"address\"}}");
    api_deploy("{fake: {address_output: public_ip}}");
    api_expect(memories_resume(context, "one", 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "converge\n");
}
END_TEST

/* Its output `address` is the private one, whatever the update does. */
START_TEST(a_node_that_tells_another_address_is_updated)
{
    describe_addresses("{}", "{\"static_address\": {\"input\": \"floating\", \"output\": \"address\"}}");
    AUTO_ERROR memories_error *error = refused_deployment("{fake: {address_output: public_ip}}");
    expect_defect(error, "the update operation on node/node1 is still pending (has lost its static address)");
}
END_TEST

static const struct {
    const char *type, *where;
} wrong_types[] = {
    { "{\"admits\": 1}", "admits" },
    { "{\"static_address\": \"ip\"}", "static_address" },
    { "{\"static_address\": {}}", "output" },
    { "{\"static_address\": {\"output\": \"\"}}", "static_address.output" },
    { "{\"static_address\": {\"input\": 0, \"output\": \"ip\"}}", "static_address.input" },
};

START_TEST(a_provider_with_a_wrong_type_is_not_loaded)
{
    describe_addresses(wrong_types[_i].type, "{}");
    AUTO_ERROR memories_error *error = refused_deployment("{}");
    AUTO_FREE char *text = memories_error_text(error);
    ck_assert_msg(strstr(text, wrong_types[_i].where), "%s", text);
}
END_TEST

/* ---- The result of enter ---- */

#define ENDS(message, code) "command: [sh, -c, 'echo \"" message "\" >&2; exit " #code "']"
#define OWN_FAILURES "failures: {exit_code: 7, denied: bad token, untrusted: bad server, hint: open the gate}"

/* A restart of a program is the shortest way to a command on a node. */
static memories_error *failed_login(const char *answer)
{
    AUTO_FREE char *body = text_format("{fake_programs: [web], fake: {enter: {%s}}}", answer);
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    memories_error *error = NULL;
    options.service = "web";
    api_deploy_topology("fixed", body);
    ck_assert_ptr_null(memories_restart(context, "one", &options, 0, &error));
    return error;
}

static const struct login {
    const char *answer;
    const char *hint; /* its beginning; NULL: the program has failed, not the login */
    bool is_denied, is_untrusted;
} logins[] = {
    { ENDS("a bad token", 7) ", " OWN_FAILURES, "open the gate: test the login with", .is_denied = true },
    { ENDS("a bad server", 7) ", " OWN_FAILURES, "open the gate: test the login with", .is_untrusted = true },
    { ENDS("a bad token", 255) ", " OWN_FAILURES, .hint = NULL },
    { ENDS("Permission denied (publickey)", 7) ", failures: {exit_code: 7}", .hint = "test the login with" },
    { ENDS("Permission denied (publickey)", 255) ", failures: {}", .hint = NULL },
    { ENDS("Permission denied (publickey)", 255), "port 22 must be open", .is_denied = true },
    { ENDS("Host key verification failed.", 255), "port 22 must be open", .is_untrusted = true },
};

START_TEST(a_failed_login_is_told_from_a_failed_program)
{
    const struct login *login = &logins[_i];
    AUTO_ERROR memories_error *error = failed_login(login->answer);
    ck_assert_int_eq(memories_error_code(error), login->hint ? MEMORIES_TRANSIENT : MEMORIES_FAILED);
    ck_assert(!login->hint || !strncmp(memories_error_hint(error), login->hint, strlen(login->hint)));
    ck_assert_int_eq(error->is_login_denied, login->is_denied);
    ck_assert_int_eq(error->is_node_untrusted, login->is_untrusted);
}
END_TEST

static const struct {
    const char *answer, *where;
} wrong_logins[] = {
    { "command: [null]", "command[0]" },
    { "failures: 255", "failures" },
    { "failures: {exit_code: '7'}", "failures.exit_code" },
    { "failures: {exit_code: 0}", "failures.exit_code" },
    { "failures: {exit_code: 256}", "failures.exit_code" },
    { "failures: {exit_code: 7, denied: ''}", "failures.denied" }, /* every message would contain it */
};

START_TEST(a_wrong_result_of_enter_is_a_defect)
{
    AUTO_ERROR memories_error *error = failed_login(wrong_logins[_i].answer);
    expect_defect(error, wrong_logins[_i].where);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), "plugin fake returned an invalid document"));
}
END_TEST

/* ---- A topology's status ---- */

/* The words that run `id` in a container, as the provider gets them. New reference. */
static json_object *container_words(const char *status, uint32_t flags, memories_error **error)
{
    AUTO_FREE char *body = text_format("{services: [{name: web}], fake_result: {%s}, "
                                       "fake_services: [{name: web, tasks: [{node: node1, container: c1}]}]}",
                                       status);
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    options.service = "web";
    options.command = (const char *const[]){ "id", NULL };
    options.flags = flags;
    api_deploy(body);
    char *text = memories_exec_command(context, "one", &options, error);
    AUTO_JSON json_object *result = text ? json_parse(text, "the result", NULL) : NULL;
    memories_free(text);
    return json_ref(json_get(result, "command"));
}

#define OWN_EXEC "exec: {command: [jail, run], input: [--stdin], terminal: [--pty, new]}"

static const struct {
    const char *status;
    uint32_t flags;
    const char *words;
} containers[] = {
    { OWN_EXEC, 0, "['jail', 'run', 'c1', 'id']" },
    { OWN_EXEC, MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL,
      "['jail', 'run', '--stdin', '--pty', 'new', 'c1', 'id']" },
    { "exec: {command: [jail]}", MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL, "['jail', 'c1', 'id']" },
    { "", MEMORIES_EXEC_INPUT, "['docker', '--host', 'unix:///run/docker.sock', 'exec', '-i', 'c1', 'id']" },
};

START_TEST(a_container_is_entered_as_its_topology_says)
{
    AUTO_JSON json_object *words = container_words(containers[_i].status, containers[_i].flags, NULL);
    AUTO_JSON json_object *expected = json_tokener_parse(containers[_i].words);
    ck_assert_str_eq(json_object_to_json_string(words), json_object_to_json_string(expected));
}
END_TEST

static const char *const wrong_containers[] = {
    "exec: jail", "exec: {}", "exec: {command: []}", "exec: {command: [null]}", "exec: {command: [jail], input: -i}",
};

START_TEST(a_wrong_way_into_containers_is_a_defect)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(container_words(wrong_containers[_i], 0, &error));
    expect_defect(error, "exec");
}
END_TEST

/* ---- A spec ---- */

static const struct {
    const char *key, *events;
} joins[] = {
    { "", "create node/node3\nconverge\ncreate node/node4\nconverge\ncreate node/node5\nconverge\nupdate " },
    { "fake_max_joining: 2", "create node/node3\ncreate node/node4\nconverge\ncreate node/node5\nconverge\nupdate " },
};

START_TEST(replaced_nodes_join_as_many_at_a_time_as_the_spec_says)
{
    AUTO_FREE char *body =
        text_format("{fake_nodes: 5, fake_certificates: true, fake_revocations: true, %s}", joins[_i].key);
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    options.nodes = (const char *const[]){ "node3", "node4", "node5", NULL };
    api_deploy(body);
    api_expect(memories_heal(context, "one", &options, 0, NULL), NULL, "running");
    const char *events = api_events();
    ck_assert_msg(strstr(events, joins[_i].events), "%s", events);
}
END_TEST

START_TEST(the_hint_names_the_key_of_the_missing_bound)
{
    struct memories_autoscale_options options = MEMORIES_AUTOSCALE_OPTIONS_INIT;
    AUTO_ERROR memories_error *error = NULL;
    options.flags = MEMORIES_AUTOSCALE_ONCE;
    api_deploy("{fake_max_config: fake_nodes_max, scaling: {target_cpu_utilization: 60}}");
    ck_assert_int_eq(memories_autoscale(context, "one", &options, &error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_hint(error), "set config.fake_nodes_max (memories update)");
}
END_TEST

static const struct {
    const char *body, *where;
} wrong_specs[] = {
    { "{fake_max_joining: 0}", "rollout.max_joining" },
    { "{fake_max_joining: {}}", "rollout.max_joining" },
    { "{fake_max_config: 0}", "member.max_config" },
    { "{fake_max_config: ''}", "member.max_config" },
};

START_TEST(a_wrong_spec_is_a_defect)
{
    AUTO_ERROR memories_error *error = refused_deployment(wrong_specs[_i].body);
    expect_defect(error, wrong_specs[_i].where);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("optional_members");
    TCase *cases = tcase_create("optional_members");
    tcase_add_checked_fixture(cases, api_set_up, api_tear_down);
    tcase_set_timeout(cases, 60);
    tcase_add_loop_test(cases, only_firewalls_are_changed_first, 0, ARRAY_COUNT(admissions));
    tcase_add_loop_test(cases, a_reserved_address_is_read_from_the_output_that_its_type_names, 0, 2);
    tcase_add_test(cases, a_reserved_address_that_is_not_told_is_a_defect);
    tcase_add_loop_test(cases, a_node_that_tells_the_address_that_it_was_given_stays, 0, 2);
    tcase_add_test(cases, a_node_that_tells_another_address_is_updated);
    tcase_add_loop_test(cases, a_provider_with_a_wrong_type_is_not_loaded, 0, ARRAY_COUNT(wrong_types));
    tcase_add_loop_test(cases, a_failed_login_is_told_from_a_failed_program, 0, ARRAY_COUNT(logins));
    tcase_add_loop_test(cases, a_wrong_result_of_enter_is_a_defect, 0, ARRAY_COUNT(wrong_logins));
    tcase_add_loop_test(cases, a_container_is_entered_as_its_topology_says, 0, ARRAY_COUNT(containers));
    tcase_add_loop_test(cases, a_wrong_way_into_containers_is_a_defect, 0, ARRAY_COUNT(wrong_containers));
    tcase_add_loop_test(cases, replaced_nodes_join_as_many_at_a_time_as_the_spec_says, 0, ARRAY_COUNT(joins));
    tcase_add_test(cases, the_hint_names_the_key_of_the_missing_bound);
    tcase_add_loop_test(cases, a_wrong_spec_is_a_defect, 0, ARRAY_COUNT(wrong_specs));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_set_fork_status(runner, CK_FORK); /* for describe_types */
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
