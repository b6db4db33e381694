/* test_care_change.c - an update of nothing but what the agent does */
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

#define HOOK "notify: {webhook: 'secret:hook'}"

/* hook: the value of that secret, or NULL. */
static memories_config *config_of(const char *body, const char *hook)
{
    memories_config *config = api_config("fake", body);
    if (hook)
        ck_assert_int_eq(memories_config_set_secret(config, "hook", hook, NULL), 0);
    return config;
}

static memories_deployment *try_update(const char *body, const char *hook, memories_error **error)
{
    memories_config *config = config_of(body, hook);
    api_events();
    memories_deployment *updated = memories_update(context, "one", config, 0, error);
    memories_config_free(config);
    return updated;
}

static void update(const char *body, const char *hook, const char *status)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment *updated = try_update(body, hook, &error);
    api_expect(updated, error, status);
}

static bool care_has(const char *text)
{
    AUTO_FREE char *care = memories_care(context, "one", NULL);
    ck_assert_ptr_nonnull(care);
    return strstr(care, text);
}

START_TEST(it_leaves_a_lost_node_alone)
{
    api_deploy("{fake_nodes: 2, fake_data: true}");
    api_lose("node2");
    api_expect_status("degraded");
    memories_config *config = config_of("{fake_nodes: 2, fake_data: true, healing: false}", NULL);
    AUTO_FREE char *text = memories_plan_update(context, "one", config, NULL);
    memories_config_free(config);
    ck_assert_ptr_nonnull(text);
    AUTO_JSON json_object *plan = json_tokener_parse(text);
    ck_assert_uint_eq(json_count(json_get(plan, "operations")), 0);
    ck_assert_uint_eq(json_count(json_get(plan, "data_loss")), 0);
    ck_assert_uint_eq(json_count(json_get(plan, "config_changes")), 1);
    ck_assert(json_get_bool(plan, "has_effect", false) && json_get_bool(plan, "only_care", false));
    ck_assert(care_has("healing"));

    update("{fake_nodes: 2, fake_data: true, healing: false}", NULL, "running"); /* the status on record */
    ck_assert_str_eq(api_events(), "");
    ck_assert_str_eq(api_nodes(), "node1");
    ck_assert(!care_has("healing"));
}
END_TEST

START_TEST(no_update_that_leaves_the_nodes_alone_waits_for_a_silent_one)
{
    const char *config = "{fake_nodes: 2, update: {watch_s: 1}}";
    api_deploy("{fake_nodes: 2}");
    api_lose_sight_of("node2", true);
    update(config, NULL, "degraded");
    ck_assert_ptr_null(strstr(api_events(), "converge"));
    ck_assert_ptr_nonnull(strstr(api_recorded("config"), "watch_s"));
    api_lose_sight_of("node2", false);
    api_expect_status("running");
    update(config, NULL, "running");
    ck_assert_str_eq(api_events(), "converge\n");
}
END_TEST

START_TEST(it_is_a_release_that_can_be_taken_back)
{
    api_deploy("{}");
    update("{" HOOK "}", "https://example.com/first", "running");
    ck_assert_str_eq(api_events(), "");
    update("{" HOOK "}", "https://example.com/second", "running");
    ck_assert_str_eq(api_events(), "");
    ck_assert(care_has("/second"));
    ck_assert_ptr_nonnull(strstr(api_audit("update"), "notify.webhook\"]"));
    ck_assert_ptr_null(strstr(api_audit("update"), "example.com"));

    api_expect(memories_roll_back_to(context, "one", 2, 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "roll back\nconverge\n");
    ck_assert(care_has("/first"));
}
END_TEST

START_TEST(a_stopped_deployment_stays_so)
{
    api_deploy("{}");
    api_expect(memories_stop(context, "one", 0, NULL), NULL, "stopped");
    update("{healing: {after: 5m}}", NULL, "stopped");
    ck_assert_str_eq(api_events(), "");
    ck_assert(care_has("300"));
}
END_TEST

static const struct {
    const char *config, *hook, *events;
} other_updates[] = {
    { "{fake_content: 'secret:hook', " HOOK "}", NULL, "converge\n" },
    { "{fake_content: 'secret:hook', " HOOK "}", "https://example.com/first", "converge\n" },
    { "{fake_content: 'secret:hook', " HOOK "}", "https://example.com/second", "update node/node1\nconverge\n" },
    { "{fake_content: other, healing: false}", NULL, "update node/node1\nconverge\n" },
    { "{fake_content: 'secret:hook', healing: false}", "https://example.com/first", "" },
};

START_TEST(any_other_update_reaches_the_nodes)
{
    api_deploy("{}");
    update("{fake_content: 'secret:hook', " HOOK "}", "https://example.com/first", "running");
    update(other_updates[_i].config, other_updates[_i].hook, "running");
    ck_assert_str_eq(api_events(), other_updates[_i].events);
}
END_TEST

START_TEST(interrupted_work_is_finished_as_by_any_update)
{
    api_deploy("{fake_nodes: 2, fake_max_unavailable: 1}");
    api_cancel_at("stop node/node1");
    ck_assert_ptr_null(memories_restart(context, "one", NULL, 0, NULL));
    update("{fake_nodes: 2, fake_max_unavailable: 1, healing: false}", NULL, "running");
    ck_assert_str_eq(api_nodes(), "node1 node2");
}
END_TEST

static const struct {
    const char *config, *hook, *message;
} refused[] = {
    { "{" HOOK "}", NULL, "the secret hook is not given" },
    { "{fake_nodes: 2, " HOOK "}", NULL, "the secret hook is not given" },
    { "{" HOOK "}", "example.com/hook", "the webhook is not a URL" },
    { "{" HOOK "}", "https://example.com/hook\nsecond line", "the webhook is not a URL" },
    { "{" HOOK "}", "https:///hook", "the webhook is not a URL" },
    { "{notify: {webhook: 'secret:not/a/name'}}", NULL, "the webhook is not a URL" },
    { "{healing: false}", "https://example.com", "the configuration does not refer to the secret hook" },
    { "{healing: {after: 2min}}", NULL, "\"2min\" is not valid as the time before a node is healed" },
    { "{backup: {every: 1h, to: /var/backups}}", NULL, "topology fake does not support backups" },
};

START_TEST(a_wrong_one_changes_nothing)
{
    api_deploy("{}");
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(try_update(refused[_i].config, refused[_i].hook, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error), refused[_i].message);
    ck_assert_str_eq(api_recorded("config"), "{}");
    api_expect_status("running");
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("care_change");
    TCase *cases = tcase_create("care_change");
    tcase_set_timeout(cases, 60);
    tcase_add_checked_fixture(cases, api_set_up, api_tear_down);
    tcase_add_test(cases, it_leaves_a_lost_node_alone);
    tcase_add_test(cases, no_update_that_leaves_the_nodes_alone_waits_for_a_silent_one);
    tcase_add_test(cases, it_is_a_release_that_can_be_taken_back);
    tcase_add_test(cases, a_stopped_deployment_stays_so);
    tcase_add_loop_test(cases, any_other_update_reaches_the_nodes, 0, ARRAY_COUNT(other_updates));
    tcase_add_test(cases, interrupted_work_is_finished_as_by_any_update);
    tcase_add_loop_test(cases, a_wrong_one_changes_nothing, 0, ARRAY_COUNT(refused));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
