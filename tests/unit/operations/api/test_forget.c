/* test_forget.c - what can't be deleted is given up on request, and only then: MEMORIES_FORGET */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <memories/care.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

#define HAS(text, part) ck_assert_msg(strstr(text, part), "\"%s\" lacks \"%s\"", text, part)

static char gone_id[64];

/* how: as MEMORIES_FAKE_GONE has it. */
static void cut_off(const char *node, const char *how)
{
    snprintf(gone_id, sizeof gone_id, "%s", api_instance(node));
    AUTO_FREE char *wish = text_format("%s %s", gone_id, how);
    setenv("MEMORIES_FAKE_GONE", wish, 1);
}

static void expect_failure(memories_deployment *deployment, memories_error **error, const char *part)
{
    ck_assert_ptr_null(deployment);
    AUTO_FREE char *text = memories_error_text(*error);
    HAS(text, part);
    memories_error_free(STEAL(*error));
}

/* Returns "forgotten" of the result. */
static json_object *expect_forgotten(memories_deployment *deployment, memories_error **error, const char *status)
{
    AUTO_JSON json_object *json = deployment ? json_tokener_parse(memories_deployment_json(deployment)) : NULL;
    api_expect(deployment, *error, status);
    return json_ref(json_get_array(json, "forgotten"));
}

static void expect_only_machine(json_object *forgotten, const char *node)
{
    ck_assert_uint_eq(json_count(forgotten), 1);
    json_object *entry = json_at(forgotten, 0), *outputs = json_get(entry, "outputs");
    ck_assert_str_eq(json_get_string(entry, "node"), node);
    ck_assert_str_eq(json_get_string(outputs, "instance_id"), gone_id);
    ck_assert(json_has_string(json_get(entry, "may_hold"), "data"));
    HAS(json_get_string(entry, "message"), gone_id);
    HAS(json_get_string(entry, "message"), json_get_string(outputs, "address"));
}

/* In the cloud of a deployment that is not on record any more. */
static size_t count_objects(void)
{
    AUTO_FREE char *path = text_format("%s/fake/%s.json", api_state_dir, api_id());
    AUTO_JSON json_object *cloud = json_object_from_file(path);
    AUTO_JSON json_object *ids = json_keys(json_get_object(cloud, "objects"));
    return json_count(ids);
}

static memories_deployment *heal(const char *node, uint32_t flags, memories_error **error)
{
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    options.nodes = (const char *const[]){ node, NULL };
    return memories_heal(context, "one", &options, flags, error);
}

static const struct {
    const char *how, *reason;
} silences[] = {
    { "fails", "it does not answer" },
    { "unknown", "did not finish within" },
    { "blocks", "provider fake hangs" },
};

START_TEST(all_else_is_deleted)
{
    memories_error *error = NULL;
    api_deploy("{fake_nodes: 3}");
    cut_off("node1", silences[_i].how);
    memories_context_set_timeout(context, _i ? 2 : 0);
    AUTO_JSON json_object *forgotten =
        expect_forgotten(memories_delete(context, "one", MEMORIES_FORGET, &error), &error, "deleted");
    expect_only_machine(forgotten, "node1");
    HAS(json_get_string(json_at(forgotten, 0), "reason"), silences[_i].reason);
    ck_assert_uint_eq(count_objects(), 1);
    AUTO_FREE char *trail = memories_audit(context, api_id(), NULL);
    HAS(trail, "is no longer tracked by memories, but was not deleted");
}
END_TEST

START_TEST(what_can_be_deleted_is_not_forgotten)
{
    memories_error *error = NULL;
    api_deploy("{fake_nodes: 2}");
    ck_assert_ptr_null(expect_forgotten(memories_delete(context, "one", MEMORIES_FORGET, &error), &error, "deleted"));
    ck_assert_uint_eq(count_objects(), 0);
}
END_TEST

START_TEST(a_deletion_needs_no_plugins)
{
    memories_error *error = NULL;
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    api_deploy("{fake_nodes: 2}");
    size_t count = count_objects();
    options.state_dir = options.plugin_path = api_state_dir;
    memories_context *bare = memories_context_new(&options, NULL);
    expect_failure(memories_delete(bare, "one", 0, &error), &error, "--forget");
    AUTO_JSON json_object *forgotten =
        expect_forgotten(memories_delete(bare, "one", MEMORIES_FORGET, &error), &error, "deleted");
    ck_assert_uint_eq(json_count(forgotten), count);
    memories_context_free(bare);
}
END_TEST

START_TEST(only_a_person_finishes_giving_up)
{
    memories_error *error = NULL;
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = purpose.reason = "agent";
    api_deploy("{fake_nodes: 2}");
    cut_off("node2", "fails");
    const uint32_t later = MEMORIES_FORGET | MEMORIES_NO_WAIT;
    api_expect(memories_delete(context, "one", later, NULL), NULL, "deleting");
    expect_failure(memories_delete(context, "one", 0, &error), &error, "--forget");
    expect_failure(memories_resume(context, "one", 0, &error), &error, "--forget");

    api_expect(memories_delete(context, "one", later, NULL), NULL, "deleting");
    ck_assert(!memories_context_set_purpose(context, &purpose, NULL));
    expect_failure(memories_delete(context, "one", MEMORIES_FORGET, &error), &error, "allowed in automated calls");
    expect_failure(memories_resume(context, "one", 0, &error), &error, "it does not answer");
    ck_assert(!memories_context_set_purpose(context, NULL, NULL));
    AUTO_JSON json_object *forgotten = expect_forgotten(memories_resume(context, "one", 0, &error), &error, "deleted");
    expect_only_machine(forgotten, "node2");
}
END_TEST

START_TEST(a_node_is_released_and_replaced)
{
    memories_error *error = NULL;
    api_deploy("{fake_nodes: 3}");
    cut_off("node2", "fails");
    expect_failure(heal("node2", 0, &error), &error, "--node node2 --forget");
    expect_failure(memories_heal(context, "one", NULL, MEMORIES_FORGET, &error), &error, "--node");
    api_events();
    if (_i)
        api_expect(heal("node2", MEMORIES_FORGET | MEMORIES_NO_WAIT, NULL), NULL, "healing");
    memories_deployment *healed =
        _i ? memories_resume(context, "one", 0, &error) : heal("node2", MEMORIES_FORGET, &error);
    AUTO_JSON json_object *forgotten = expect_forgotten(healed, &error, "running");
    expect_only_machine(forgotten, "node2");
    const char *events = api_events();
    HAS(events, ": node2 of node1 node2 node3\ncreate node/node2\nconverge\n");
    ck_assert_ptr_null(strstr(api_recorded("membership"), "giving_up"));
    api_expect_status("running");
}
END_TEST

START_TEST(an_only_copy_needs_consent)
{
    memories_error *error = NULL;
    api_deploy_topology("fixed", "{fake_data: true}");
    cut_off("node1", "fails");
    expect_failure(heal("node1", MEMORIES_FORGET, &error), &error, "--allow-data-loss");
    ck_assert_ptr_null(strstr(api_recorded("membership"), "giving_up"));
    AUTO_JSON json_object *forgotten =
        expect_forgotten(heal("node1", MEMORIES_FORGET | MEMORIES_ALLOW_DATA_LOSS, &error), &error, "running");
    expect_only_machine(forgotten, "node1");
}
END_TEST

int main(void)
{
    api_begin();
    AUTO_FREE char *helpers = realpath("sdk", NULL); /* memories-plugin-host */
    if (helpers)
        setenv("MEMORIES_LIBEXEC_DIR", helpers, 1);
    Suite *suite = suite_create("forget");
    TCase *test_case = tcase_create("forget");
    tcase_add_checked_fixture(test_case, api_set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, all_else_is_deleted, 0, ARRAY_COUNT(silences));
    tcase_add_test(test_case, what_can_be_deleted_is_not_forgotten);
    tcase_add_test(test_case, a_deletion_needs_no_plugins);
    tcase_add_test(test_case, only_a_person_finishes_giving_up);
    tcase_add_loop_test(test_case, a_node_is_released_and_replaced, 0, 2);
    tcase_add_test(test_case, an_only_copy_needs_consent);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
