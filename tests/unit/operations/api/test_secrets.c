/* test_secrets.c - what a schema marks as secret stands nowhere that people look */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/secret_values.h"
#include "operations/config/config.h"
#include "tests/unit/support/api_fixture.h"

static void expect_hidden(const char *text)
{
    ck_assert_ptr_nonnull(text);
    ck_assert_msg(!strstr(text, "hunter2"), "the secret is told: %s", text);
}

static void update(const char *body)
{
    memories_error *error = NULL;
    memories_config *config = api_config("fake", body);
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
}

START_TEST(the_audit_trail_has_no_secrets)
{
    api_deploy("{fake_nodes: 2, fake_content: hunter2}");
    ck_assert_str_eq(api_audit("deploy"), "{\"fake_nodes\":2,\"fake_content\":\"(secret)\"}");
    update("{fake_nodes: 2, fake_content: hunter2-new}");
    AUTO_FREE char *id = strdup(api_id());
    memories_error *error = NULL;
    memories_deployment *deleted = memories_delete(context, "one", 0, &error);
    api_expect(deleted, error, "deleted");
    char *trail = memories_audit(context, id, NULL);
    expect_hidden(trail);
    const char *update_entry = strstr(trail, "\"event\":\"update\"");
    ck_assert_ptr_nonnull(update_entry);
    ck_assert_ptr_nonnull(strstr(update_entry, "\"fake_content\":\"(secret)\""));
    memories_free(trail);
}
END_TEST

START_TEST(a_plan_tells_a_changed_secret_without_its_value)
{
    memories_config *config = api_config("fake", "{fake_content: hunter2}");
    char *first = memories_plan(context, config, NULL);
    memories_config_free(config);
    expect_hidden(first);
    ck_assert_ptr_nonnull(strstr(first, "\"content\":\"(secret)\""));
    memories_free(first);

    api_deploy("{fake_content: hunter2}");
    config = api_config("fake", "{fake_content: hunter2-new}");
    char *text = memories_plan_update(context, "one", config, NULL);
    memories_config_free(config);
    expect_hidden(text);
    AUTO_JSON json_object *plan = json_parse(text, "plan", NULL);
    memories_free(text);
    json_object *operations = json_get_array(plan, "operations");
    ck_assert_uint_eq(json_count(operations), 1);
    ck_assert_str_eq(json_get_string(json_object_array_get_idx(operations, 0), "reason"), "bootstrap changed");
    ck_assert_uint_eq(json_count(json_get_array(plan, "resources")), 2);
}
END_TEST

/* ---- References ---- */

static memories_config *config_with(const char *body, const char *name, const char *value)
{
    memories_config *config = api_config("fake", body);
    ck_assert_int_eq(memories_config_set_secret(config, name, value, NULL), 0);
    return config;
}

static void update_with(const char *body, const char *value)
{
    memories_error *error = NULL;
    memories_config *config = config_with(body, "pw", value);
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
}

/* What the nodes were given is on record as the provider got it. */
static void expect_given(const char *content)
{
    AUTO_FREE char *part = text_format("\"content\":\"%s\"", content);
    const char *resources = api_recorded("resources");
    ck_assert_msg(strstr(resources, part), "%s is not in %s", part, resources);
}

START_TEST(a_secret_is_made_once_and_stays)
{
    api_deploy("{fake_content: 'secret:pw'}");
    char *made = memories_secret(context, "one", "pw", NULL);
    ck_assert_ptr_nonnull(made);
    ck_assert_uint_eq(strlen(made), 32);
    expect_given(made);
    ck_assert_str_eq(api_audit("deploy"), "{\"fake_content\":\"secret:pw\"}");
    ck_assert_ptr_null(strstr(api_recorded("spec"), made));

    update("{fake_content: 'secret:pw', fake_nodes: 2}");
    expect_given(made);
    update_with("{fake_content: 'secret:pw', fake_nodes: 2}", NULL);
    char *again = memories_secret(context, "one", "pw", NULL);
    ck_assert_str_ne(made, again);
    expect_given(again);
    memories_free(made);
    memories_free(again);

    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_secret(context, "one", "other", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_NOT_FOUND);
}
END_TEST

START_TEST(a_secret_that_is_given_arrives_as_it_is)
{
    api_deploy("{fake_content: 'secret:pw'}");
    update_with("{fake_content: 'secret:pw'}", "hunter2 100% %n");
    expect_given("hunter2 100%% %%n"); /* in a bootstrap, %% is a per cent sign */
    ck_assert_ptr_null(strstr(api_recorded("config"), "hunter2"));
    ck_assert_ptr_null(strstr(api_recorded("spec"), "hunter2"));

    memories_config *config = config_with("{fake_content: 'secret:pw'}", "pw", "hunter2-new");
    char *text = memories_plan_update(context, "one", config, NULL);
    memories_config_free(config);
    expect_hidden(text);
    ck_assert_ptr_nonnull(strstr(text, "\"content\":\"secret:pw\""));
    ck_assert_ptr_nonnull(strstr(text, "bootstrap changed"));
    memories_free(text);
}
END_TEST

#define BOTH_PLACES \
    "{\"bootstrap\":{\"files\":[{\"content\":\"secret:pw\"}],\"environment\":{\"content\":\"secret:pw\"}}}"
#define BYTES(literal) literal, sizeof literal - 1

static void expect_forms(json_object *values, const char *content, const char *variable)
{
    AUTO_JSON json_object *spec = json_parse(BOTH_PLACES, "spec", NULL);
    AUTO_JSON json_object *whole = secret_values_put(spec, values);
    json_object *bootstrap = json_get(whole, "bootstrap"), *files = json_get(bootstrap, "files");
    ck_assert_str_eq(json_get_string(json_get(bootstrap, "environment"), "content"), variable);
    ck_assert_int_eq(secret_values_check(spec, values, NULL), content ? 0 : MEMORIES_INVALID);
    if (content)
        ck_assert_str_eq(json_get_string(json_object_array_get_idx(files, 0), "content"), content);
}

START_TEST(a_file_gets_the_bytes_and_a_variable_the_text)
{
    static const struct {
        const char *bytes;
        size_t count;
        const char *variable;
    } cases[] = {
        { BYTES("pw\n"), "pw" },   { BYTES("\xEF\xBB\xBFpw\r\n\r\n"), "pw" }, { BYTES("\xFF\xFEp\0w\0\r\0\n\0"), "pw" },
        { BYTES(" pw "), " pw " }, { BYTES("one\r\ntwo\r\n"), "one\ntwo" },   { BYTES("one\ntwo\n\n"), "one\ntwo\n" }
    };
    AUTO_CONFIG memories_config *config = api_config("fake", "{}");
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        ck_assert_int_eq(memories_config_set_secret_bytes(config, "pw", cases[i].bytes, cases[i].count, NULL), 0);
        expect_forms(config->secrets, *cases[i].bytes == '\xFF' ? NULL : cases[i].bytes, cases[i].variable);
    }
    AUTO_JSON json_object *of_a_release = json_parse("{\"pw\": \"pw\\r\\n\"}", "values", NULL);
    expect_forms(of_a_release, "pw\r\n", "pw\r\n");

    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(memories_config_set_secret_bytes(config, "pw", BYTES("p\0w"), &error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error),
                     "the secret pw contains NUL characters, which can't be passed to programs");
    ck_assert_int_eq(memories_config_set_secret(config, "pw", "caf\xE9", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_config_set_secret(config, "pw", "\r\n", NULL), MEMORIES_INVALID);
}
END_TEST

START_TEST(a_line_end_stays_on_record_until_the_value_changes)
{
    api_deploy("{fake_content: 'secret:pw'}");
    update_with("{fake_content: 'secret:pw'}", "key\n");
    update("{fake_content: 'secret:pw', fake_nodes: 2}");
    expect_given("key\\n");
    AUTO_FREE char *revealed = memories_secret(context, "one", "pw", NULL);
    ck_assert_str_eq(revealed, "key\n");
    update_with("{fake_content: 'secret:pw', fake_nodes: 2}", "other");
    expect_given("other");
}
END_TEST

START_TEST(a_secret_without_a_place_is_refused)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = config_with("{fake_content: 'secret:pw'}", "wp", "hunter2");
    ck_assert_ptr_null(memories_deploy(context, config, 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error), "the configuration does not refer to the secret wp");
    ck_assert_int_eq(memories_config_set_secret(config, "a/b", "x", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_config_set_secret(config, "a", "", NULL), MEMORIES_INVALID);
    memories_config_free(config);
}
END_TEST

START_TEST(a_recovered_deployment_needs_its_secrets)
{
    api_deploy("{fake_content: 'secret:pw'}");
    char *made = memories_secret(context, "one", "pw", NULL);
    AUTO_FREE char *id = strdup(api_id());
    api_lose_store();
    memories_error *error = NULL;
    memories_config *config = api_config("fake", "{fake_content: 'secret:pw'}");
    memories_deployment *recovered = memories_recover(context, id, config, &error);
    api_expect_error(recovered, error, MEMORIES_INVALID, "the value of the secret pw is no longer stored",
                     "provide the value that the programs currently use: --secret pw=FILE");
    error = NULL;
    ck_assert_int_eq(memories_config_set_secret(config, "pw", made, NULL), 0);
    recovered = memories_recover(context, id, config, &error);
    api_expect(recovered, error, "running");
    memories_config_free(config);
    memories_free(made);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("secrets");
    TCase *test_case = tcase_create("secrets");
    tcase_add_checked_fixture(test_case, api_set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, the_audit_trail_has_no_secrets);
    tcase_add_test(test_case, a_plan_tells_a_changed_secret_without_its_value);
    tcase_add_test(test_case, a_secret_is_made_once_and_stays);
    tcase_add_test(test_case, a_secret_that_is_given_arrives_as_it_is);
    tcase_add_test(test_case, a_file_gets_the_bytes_and_a_variable_the_text);
    tcase_add_test(test_case, a_line_end_stays_on_record_until_the_value_changes);
    tcase_add_test(test_case, a_secret_without_a_place_is_refused);
    tcase_add_test(test_case, a_recovered_deployment_needs_its_secrets);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
