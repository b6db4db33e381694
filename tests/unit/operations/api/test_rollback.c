/* test_rollback.c - releases, the roll-backs, and what they take from the configuration that was kept */
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/database.h"
#include "tests/unit/support/api_fixture.h"
#include "tests/unit/support/valgrind.h"

static void deploy_and_update(void)
{
    AUTO_ERROR memories_error *error = NULL;
    api_deploy("{fake_nodes: 1}");
    memories_config *config = api_config("fake", "{fake_nodes: 2}");
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
}

/* Returns the revision that the topology was asked for; -1: it was free to plan its latest one. */
static int64_t roll_back(void)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment *back = memories_roll_back(context, "one", 0, &error);
    api_expect(back, error, "running");
    ck_assert_str_eq(api_nodes(), "node1");
    AUTO_JSON json_object *record = api_record();
    return json_get_int(json_get_object(record, "spec"), "fake_revision", -1);
}

/* Makes the kept configuration one of a version that kept no spec. */
static void drop_kept_spec(void)
{
    const char *id = api_id();
    struct store *store = store_open(api_state_dir, NULL, NULL);
    struct lease *lease = NULL;
    AUTO_JSON json_object *working = NULL;
    ck_assert(store && !store_release_find(store, id, STORE_LATEST_RELEASE, &working, NULL) && working);
    json_object_object_del(working, "spec");
    json_object_object_del(working, "choices");
    ck_assert_int_eq(store_lease_take(store, id, 60000, &lease, NULL), 0);
    ck_assert_int_eq(store_release_keep(store, id, lease->fence, working, 0, NULL), 0);
    store_lease_release(store, lease);
    store_close(store);
}

START_TEST(the_nodes_are_set_up_as_they_were)
{
    deploy_and_update();
    ck_assert_int_eq(roll_back(), 0);
}
END_TEST

/* The spec on record is that of the update which is taken back, so its revision and what it has pinned must not stay.
 */
START_TEST(a_configuration_without_its_spec_is_designed_like_a_new_one)
{
    deploy_and_update();
    drop_kept_spec();
    ck_assert_int_eq(roll_back(), -1);
}
END_TEST

/* ---- Releases ---- */

/* secret: "NAME", which gets a new random value; or NULL. Returns the code of the error. */
static int update_with(const char *body, const char *secret, uint32_t flags)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = api_config("fake", body);
    ck_assert(!secret || !memories_config_set_secret(config, secret, NULL, NULL));
    memories_deployment_free(memories_update(context, "one", config, flags, &error));
    memories_config_free(config);
    return error ? memories_error_code(error) : 0;
}

static void update(const char *body)
{
    ck_assert_int_eq(update_with(body, NULL, 0), 0);
}

static int go_to(uint32_t number, uint32_t flags)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment_free(memories_roll_back_to(context, "one", number, flags, &error));
    return error ? memories_error_code(error) : 0;
}

/* The provider gives the nodes 10 s. A version that has had these is rolled back, also if it got more. */
START_TEST(a_time_limit_lengthens_the_wait)
{
    /* The limit also covers the steps before the wait, which valgrind slows down. */
    uint32_t limit_s = is_under_valgrind() ? 90 : 20;
    AUTO_FREE char *expected = text_format("did not become healthy within %u s", limit_s);
    AUTO_ERROR memories_error *error = NULL;
    api_deploy("{fake_nodes: 1}");
    memories_context_set_timeout(context, limit_s);
    memories_config *config = api_config("fake", "{fake_nodes: 2, fake_converge_ms: 3600000, update: {watch_s: 0}}");
    ck_assert_ptr_null(memories_update(context, "one", config, MEMORIES_ROLL_BACK_UNHEALTHY, &error));
    memories_config_free(config);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), expected));
    ck_assert_str_eq(api_nodes(), "node1");
}
END_TEST

static void scale(uint32_t count)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment *scaled =
        memories_scale(context, "one", &(struct memories_group_size){ "member", count }, 1, 0, &error);
    api_expect(scaled, error, "running");
}

static json_object *read_releases(void)
{
    AUTO_FREE char *text = memories_releases(context, "one", NULL);
    ck_assert_ptr_nonnull(text);
    return json_parse(text, "the releases", NULL);
}

/* expected: "1 deploy, 2 update*, untried"; the star marks the current one. */
static void expect_releases(const char *expected)
{
    AUTO_JSON json_object *answer = read_releases();
    json_object *releases = json_get_array(answer, "releases");
    struct buffer text = { 0 };
    for (size_t i = 0; i < json_count(releases); i++) {
        json_object *release = json_object_array_get_idx(releases, i);
        const char *reason = json_get_string(release, "reason");
        buffer_printf(&text, "%s%d %s%s", i ? ", " : "", (int)json_get_int(release, "number", 0), reason ? reason : "-",
                      json_get_bool(release, "current", false) ? "*" : "");
    }
    buffer_add(&text, json_get(answer, "untried") ? ", untried" : "");
    AUTO_FREE char *listed = buffer_take(&text);
    ck_assert_str_eq(listed, expected);
}

static void expect_content(const char *expected)
{
    AUTO_JSON json_object *record = api_record();
    ck_assert_pstr_eq(json_get_string(json_get(record, "config"), "fake_content"), expected);
}

START_TEST(what_has_worked_is_a_release)
{
    api_deploy("{fake_content: a}");
    expect_releases("1 deploy*");
    ck_assert_int_eq(go_to(0, 0), MEMORIES_CONFLICT);
    update("{fake_content: a}");
    expect_releases("1 deploy*");
    update("{fake_content: b}");
    update("{fake_content: c}");
    ck_assert_int_eq(go_to(1, 0), 0);
    expect_content("a");
    ck_assert_int_eq(go_to(0, 0), 0);
    expect_content("c");
    ck_assert_int_eq(go_to(5, 0), 0);
    ck_assert_int_eq(go_to(6, 0), MEMORIES_NOT_FOUND);
    expect_releases("1 deploy, 2 update, 3 update, 4 rollback, 5 rollback*");
    AUTO_JSON json_object *answer = read_releases();
    json_object *fourth = json_object_array_get_idx(json_get(answer, "releases"), 3);
    json_object *change = json_object_array_get_idx(json_get(fourth, "changes"), 0);
    ck_assert_int_eq(json_get_int(fourth, "restores", 0), 1);
    ck_assert_str_eq(json_get_string(change, "input"), "fake_content");
    ck_assert(strchr(json_get_string(fourth, "actor"), '@') && json_get_string(fourth, "at"));
}
END_TEST

START_TEST(what_has_not_worked_is_none)
{
    ck_assert_int_eq(memories_fault_plugin(context, "topology-fake:converge:3:failed", NULL), 0);
    api_deploy("{fake_content: a}");
    update("{fake_content: b}");
    /* An update that has gone back by itself is not taken back a second time. */
    ck_assert_int_eq(update_with("{fake_content: c}", NULL, MEMORIES_ROLL_BACK), MEMORIES_FAILED);
    ck_assert_int_eq(go_to(0, 0), 0);
    expect_content("b");
    ck_assert_int_eq(update_with("{fake_content: c}", NULL, MEMORIES_NO_WAIT), 0);
    expect_releases("1 deploy, 2 update, untried");
    ck_assert_int_eq(go_to(0, 0), 0);
    expect_content("b");
    expect_releases("1 deploy, 2 update*");
    memories_deployment_free(memories_stop(context, "one", 0, NULL));
    update("{fake_content: d}");
    expect_releases("1 deploy, 2 update, untried");
    memories_deployment_free(memories_start(context, "one", 0, NULL));
    expect_releases("1 deploy, 2 update, 3 update*");
}
END_TEST

START_TEST(scaling_and_healing_change_the_present_release)
{
    api_deploy("{fake_content: a, fake_nodes_max: 3}");
    update("{fake_content: b}");
    scale(2);
    scale(4);
    api_lose("node1");
    memories_deployment_free(memories_heal(context, "one", NULL, 0, NULL));
    memories_deployment_free(memories_roll_back(context, "one", 0, NULL));
    ck_assert_str_eq(api_nodes(), "node1 node2");
    expect_releases("1 deploy, 2 update*");
    ck_assert_int_eq(go_to(0, 0), 0);
    expect_content("a");
    ck_assert_str_eq(api_nodes(), "node1 node2");
    /* Only within the limits of the release; and what an update has changed goes back. */
    scale(4);
    ck_assert_int_eq(go_to(1, 0), 0);
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
    update("{fake_nodes: 1}");
    ck_assert_int_eq(go_to(0, 0), 0);
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
}
END_TEST

START_TEST(a_roll_back_loses_no_data_unasked)
{
    api_deploy("{fake_data: true}");
    ck_assert_int_eq(update_with("{fake_data: true, fake_machine: large}", NULL, MEMORIES_ALLOW_DATA_LOSS), 0);
    AUTO_FREE char *instance = strdup(api_instance("node1"));
    AUTO_FREE char *plan = memories_plan_roll_back(context, "one", 1, NULL);
    ck_assert_ptr_nonnull(strstr(plan, "\"data_loss\":[{"));
    ck_assert_int_eq(go_to(1, 0), MEMORIES_UNSUPPORTED);
    ck_assert_str_eq(api_instance("node1"), instance);
    expect_releases("1 deploy, 2 update*");
    ck_assert_int_eq(go_to(1, MEMORIES_ALLOW_DATA_LOSS), 0);
    ck_assert_str_ne(api_instance("node1"), instance);
}
END_TEST

static void expect_secret(const char *expected)
{
    AUTO_FREE char *value = memories_secret(context, "one", "key", NULL);
    ck_assert_pstr_eq(value, expected);
}

START_TEST(secrets_come_back_and_later_ones_stay)
{
    static const char with_secret[] = "{fake_content: 'secret:key'}";
    api_deploy("{}");
    update(with_secret);
    AUTO_FREE char *first = memories_secret(context, "one", "key", NULL);
    ck_assert_int_eq(update_with(with_secret, "key", 0), 0);
    AUTO_FREE char *listed = memories_releases(context, "one", NULL);
    ck_assert(first && strstr(listed, "fake_content: (secret, changed)") && !strstr(listed, first));
    ck_assert_int_eq(go_to(2, 0), 0);
    expect_secret(first);
    ck_assert_int_eq(go_to(1, 0), 0);
    update(with_secret);
    expect_secret(first);
}
END_TEST

START_TEST(the_last_ten_are_kept)
{
    api_deploy("{}");
    for (int i = 2; i <= 13; i++) {
        AUTO_FREE char *body = text_format("{fake_content: v%d}", i);
        update(body);
    }
    ck_assert_int_eq(go_to(2, 0), MEMORIES_NOT_FOUND);
    ck_assert_int_eq(go_to(3, 0), 0);
    expect_content("v3");
    /* It was not removed on the way to it. */
    ck_assert_int_eq(go_to(3, 0), 0);
}
END_TEST

START_TEST(the_first_release_keeps_its_origin_behind_a_long_trail)
{
    api_deploy("{}");
    struct store *store = store_open(api_state_dir, NULL, NULL);
    AUTO_FREE char *sql = text_format("WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < %d)"
                                      " INSERT INTO audit (deployment, at_ms, actor, event)"
                                      " SELECT id, i, 'agent', 'remark' FROM deployments, n",
                                      2 * STORE_AUDIT_KEPT);
    ck_assert_int_eq(sqlite3_exec(store->database, sql, NULL, NULL, NULL), SQLITE_OK);
    ck_assert_int_eq(store_audit_add(store, api_id(), "remark", NULL, NULL), 0); /* trims the trail */
    store_close(store);
    expect_releases("1 deploy*");
}
END_TEST

/* Makes the store what a version without releases leaves after an update. */
static void be_older(void)
{
    struct store *store = store_open(api_state_dir, NULL, NULL);
    ck_assert_int_eq(
        sqlite3_exec(store->database,
                     "CREATE TABLE working (deployment TEXT PRIMARY KEY REFERENCES deployments(id) ON DELETE CASCADE,"
                     " sealed_content BLOB) STRICT;"
                     "INSERT INTO working SELECT deployment, sealed_content FROM releases; DROP TABLE releases;"
                     "UPDATE deployments SET membership = NULL",
                     NULL, NULL, NULL),
        SQLITE_OK);
    store_close(store);
}

START_TEST(what_an_older_version_has_kept_is_a_release)
{
    api_deploy("{fake_content: a}");
    update("{fake_content: b}");
    be_older();
    expect_releases("1 -, 2 update*");
    update("{fake_content: c}");
    expect_releases("1 -, 2 update, 3 update*");
    ck_assert_int_eq(go_to(1, 0), 0);
    expect_content("a");
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("rollback");
    TCase *test_case = tcase_create("rollback");
    tcase_add_checked_fixture(test_case, api_set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, the_nodes_are_set_up_as_they_were);
    tcase_add_test(test_case, a_configuration_without_its_spec_is_designed_like_a_new_one);
    tcase_add_test(test_case, a_time_limit_lengthens_the_wait);
    tcase_add_test(test_case, what_has_worked_is_a_release);
    tcase_add_test(test_case, what_has_not_worked_is_none);
    tcase_add_test(test_case, scaling_and_healing_change_the_present_release);
    tcase_add_test(test_case, a_roll_back_loses_no_data_unasked);
    tcase_add_test(test_case, secrets_come_back_and_later_ones_stay);
    tcase_add_test(test_case, the_last_ten_are_kept);
    tcase_add_test(test_case, the_first_release_keeps_its_origin_behind_a_long_trail);
    tcase_add_test(test_case, what_an_older_version_has_kept_is_a_release);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
