/* test_replacement.c - data is lost only when the caller has said so: MEMORIES_ALLOW_DATA_LOSS */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/preview/service_changes.h"
#include "tests/unit/support/api_fixture.h"

static memories_deployment *update(const char *topology, const char *body, uint32_t flags, memories_error **error)
{
    memories_config *config = api_config(topology, body);
    memories_deployment *updated = memories_update(context, "one", config, flags, error);
    memories_config_free(config);
    return updated;
}

static void expect_updated(const char *topology, const char *body, uint32_t flags)
{
    memories_error *error = NULL;
    memories_deployment *updated = update(topology, body, flags, &error);
    api_expect(updated, error, "running");
}

static void expect_refused(const char *topology, const char *body, const char *nodes)
{
    AUTO_FREE char *message =
        text_format("the change replaces %s of %s, and the data stored there will be lost", nodes, api_id());
    AUTO_FREE char *hint = text_format("to keep the data, deploy the new configuration alongside %s and move the data "
                                       "over; to discard the data, add --allow-data-loss",
                                       api_id());
    memories_error *error = NULL;
    memories_deployment *updated = update(topology, body, 0, &error);
    api_expect_error(updated, error, MEMORIES_UNSUPPORTED, message, hint);
}

START_TEST(a_change_that_loses_data_is_refused)
{
    api_deploy_topology("fixed", "{fake_data: true}");
    AUTO_FREE char *first = strdup(api_instance("node1"));
    AUTO_FREE char *before = strdup(api_recorded("config"));
    expect_refused("fixed", "{fake_data: true, fake_machine: large}", "node1");
    ck_assert_str_eq(api_events(), "");
    ck_assert_str_eq(api_recorded("config"), before);
    ck_assert_str_eq(api_instance("node1"), first);
    /* What keeps the node is nobody's loss, and the flag alone replaces nothing. */
    expect_updated("fixed", "{fake_data: true, fake_content: other}", MEMORIES_ALLOW_DATA_LOSS);
    ck_assert_str_eq(api_instance("node1"), first);
}
END_TEST

START_TEST(a_loss_is_allowed_for_one_change)
{
    api_deploy_topology("fixed", "{fake_data: true, fake_nodes: 2}");
    AUTO_FREE char *first = strdup(api_instance("node1"));
    expect_updated("fixed", "{fake_data: true, fake_nodes: 2, fake_machine: large}", MEMORIES_ALLOW_DATA_LOSS);
    AUTO_FREE char *second = strdup(api_instance("node1"));
    ck_assert_str_ne(first, second);
    ck_assert_str_eq(api_nodes(), "node1 node2");
    ck_assert_ptr_null(strstr(api_recorded("membership"), "replacing"));
    expect_refused("fixed", "{fake_data: true, fake_nodes: 2, fake_machine: small}", "node1 and node2");
    ck_assert_str_eq(api_instance("node1"), second);
}
END_TEST

START_TEST(a_change_that_was_allowed_goes_on)
{
    api_deploy_topology("fixed", "{fake_data: true, fake_nodes: 2}");
    api_cancel_at("delete node/node1");
    memories_error *error = NULL;
    memories_deployment *updated =
        update("fixed", "{fake_data: true, fake_nodes: 2, fake_machine: large}", MEMORIES_ALLOW_DATA_LOSS, &error);
    ck_assert_ptr_null(updated);
    ck_assert_int_eq(memories_error_code(error), MEMORIES_CANCELLED);
    memories_error_free(error);
    error = NULL;
    memories_deployment *resumed = memories_resume(context, "one", 0, &error);
    api_expect(resumed, error, "running");
    ck_assert_str_eq(api_nodes(), "node1 node2");
}
END_TEST

/* A new node in the place of a lost one is empty: nobody gets that by a mere start. */
START_TEST(a_lost_node_does_not_come_back_empty_unasked)
{
    static const char *const names[] = { "node1", NULL };
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    api_deploy_topology("fixed", "{fake_data: true}");
    if (_i)
        api_break("node1");
    else
        api_lose("node1");
    AUTO_FREE char *message = text_format("node1 of %s %s", api_id(), _i ? "is broken" : "has disappeared");
    AUTO_FREE char *hint = text_format("to replace the node and discard its data, run `memories heal %s --node node1`, "
                                       "or repeat your command with --allow-data-loss",
                                       api_id());
    memories_error *error = NULL;
    memories_deployment *started = memories_start(context, "one", 0, &error);
    ck_assert_str_eq(memories_error_cause(error),
                     "a replacement for node1 starts without its data, which was in /srv/data");
    api_expect_error(started, error, MEMORIES_CONFLICT, message, hint);
    error = NULL;
    memories_deployment *healed = memories_heal(context, "one", NULL, 0, &error);
    api_expect_error(healed, error, MEMORIES_CONFLICT, message, hint);
    error = NULL;
    started = memories_start(context, "one", MEMORIES_ALLOW_DATA_LOSS, &error);
    api_expect(started, error, "running");
    ck_assert_str_eq(api_nodes(), "node1");
    api_lose("node1");
    options.nodes = names;
    healed = memories_heal(context, "one", &options, 0, &error);
    api_expect(healed, error, "running");
    ck_assert_str_eq(api_nodes(), "node1");
}
END_TEST

/* Members of a cluster begin as those of a first deployment: there is nobody whom they could join. */
START_TEST(a_cluster_that_loses_all_begins_again)
{
    api_deploy("{fake_nodes: 3, fake_replace: false}");
    AUTO_FREE char *first = strdup(api_instance("node1"));
    expect_refused("fake", "{fake_nodes: 3, fake_replace: false, fake_machine: large}", "node1, node2 and 1 more node");
    expect_updated("fake", "{fake_nodes: 3, fake_replace: false, fake_machine: large}", MEMORIES_ALLOW_DATA_LOSS);
    ck_assert_str_ne(api_instance("node1"), first);
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
    ck_assert_ptr_null(strstr(api_events(), "release"));
    ck_assert_str_eq(api_joined(), "");
    /* It is a cluster like any other afterwards. */
    memories_error *error = NULL;
    const struct memories_group_size size = { "member", 4 };
    memories_deployment *scaled = memories_scale(context, "one", &size, 1, 0, &error);
    api_expect(scaled, error, "running");
    ck_assert_str_eq(api_joined(), "{\"node4\":[\"node1\",\"node2\",\"node3\",\"node4\"]}");
}
END_TEST

START_TEST(a_plan_names_the_data)
{
    api_deploy_topology("fixed", "{fake_data: true}");
    memories_config *config = api_config("fixed", "{fake_data: true, fake_machine: large}");
    memories_error *error = NULL;
    char *text = memories_plan_update(context, "one", config, &error);
    memories_config_free(config);
    ck_assert_msg(text, "%s", memories_error_message(error));
    ck_assert_msg(strstr(text, "\"data_loss\":[{\"paths\":[\"/srv/data\"],\"node\":\"node1\",\"key\":\"node/node1\","
                               "\"reason\":\""),
                  "%s", text);
    memories_free(text);
}
END_TEST

START_TEST(changed_services_are_named_without_secrets)
{
    AUTO_JSON json_object *before = json_parse(
        "{\"services\": [{\"name\": \"api\", \"image\": \"a:1\", \"env\": {\"PASSWORD\": \"old\", \"LEVEL\": "
        "\"info\"}},"
        " {\"name\": \"same\", \"replicas\": 1}, {\"name\": \"more\", \"replicas\": 1}, {\"name\": \"old\"}]}",
        "before", NULL);
    AUTO_JSON json_object *after = json_parse(
        "{\"services\": [{\"name\": \"api\", \"image\": \"a:2\", \"env\": {\"PASSWORD\": \"new\", \"LEVEL\": "
        "\"info\"}},"
        " {\"name\": \"same\", \"replicas\": 1}, {\"name\": \"more\", \"replicas\": 2}, {\"name\": \"new\"}]}",
        "after", NULL);
    AUTO_JSON json_object *shown =
        json_parse("{\"services\": [{\"name\": \"api\", \"env\": {\"PASSWORD\": \"(secret)\"}}]}", "shown", NULL);
    json_object *api = json_object_array_get_idx(json_get(shown, "services"), 0);
    json_set_string(api, "image", "a:1");
    AUTO_JSON json_object *shown_after = json_copy(shown);
    json_set_string(json_object_array_get_idx(json_get(shown_after, "services"), 0), "image", "a:2");
    AUTO_JSON json_object *changes =
        service_changes((struct version){ before, shown }, (struct version){ after, shown_after }, NULL);
    ck_assert_str_eq(json_object_to_json_string_ext(changes, JSON_C_TO_STRING_PLAIN),
                     "[{\"inputs\":[\"image\",\"env.PASSWORD\"],\"service\":\"api\",\"change\":\"change\",\"changes\":["
                     "{\"input\":\"image\",\"before\":\"a:1\",\"after\":\"a:2\",\"text\":\"image: a:1 -> a:2\"},"
                     "{\"input\":\"env.PASSWORD\",\"before\":\"(secret)\",\"after\":\"(secret)\",\"secret\":true,"
                     "\"text\":\"env.PASSWORD: (secret, changed)\"}],\"restarts\":true},"
                     "{\"inputs\":[\"replicas\"],\"service\":\"more\",\"change\":\"change\",\"changes\":["
                     "{\"input\":\"replicas\",\"before\":\"(secret)\",\"after\":\"(secret)\",\"secret\":true,"
                     "\"text\":\"replicas: (secret, changed)\"}],\"restarts\":false},"
                     "{\"inputs\":[],\"service\":\"new\",\"change\":\"add\",\"restarts\":false},"
                     "{\"inputs\":[],\"service\":\"old\",\"change\":\"remove\",\"restarts\":false}]");
}
END_TEST

/* One text that names two deployments would reach the wrong one. */
START_TEST(a_name_is_nobody_elses_id)
{
    api_deploy("{}");
    memories_config *config = api_config("fake", "{}");
    ck_assert_int_eq(memories_config_set_name(config, api_id(), NULL), 0);
    AUTO_FREE char *message = text_format("the name %s is the id of another deployment", api_id());
    memories_error *error = NULL;
    memories_deployment *made = memories_deploy(context, config, 0, &error);
    memories_config_free(config);
    api_expect_error(made, error, MEMORIES_CONFLICT, message, "choose another --name");
    api_expect_status("running");
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("replacement");
    TCase *test_case = tcase_create("replacement");
    tcase_add_checked_fixture(test_case, api_set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, a_change_that_loses_data_is_refused);
    tcase_add_test(test_case, a_loss_is_allowed_for_one_change);
    tcase_add_test(test_case, a_change_that_was_allowed_goes_on);
    tcase_add_loop_test(test_case, a_lost_node_does_not_come_back_empty_unasked, 0, 2);
    tcase_add_test(test_case, a_cluster_that_loses_all_begins_again);
    tcase_add_test(test_case, a_plan_names_the_data);
    tcase_add_test(test_case, changed_services_are_named_without_secrets);
    tcase_add_test(test_case, a_name_is_nobody_elses_id);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
