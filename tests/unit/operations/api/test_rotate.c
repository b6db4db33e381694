/* test_rotate.c - memories_rotate where the certificate authority is lost, and what is done before it has ended */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

#define THREE "fake_nodes: 3, fake_certificates: true, fake_max_unavailable: 1"

static char *secret_path(const char *name)
{
    return text_format("%s/secrets/%s/%s", api_state_dir, api_id(), name);
}

static void lose_secret(const char *name)
{
    AUTO_FREE char *path = secret_path(name);
    ck_assert_int_eq(unlink(path), 0);
}

static bool has_begun(void)
{
    AUTO_FREE char *path = secret_path("rotation");
    return !access(path, F_OK);
}

static memories_deployment *rotate(uint32_t what, memories_error **error)
{
    struct memories_rotate_options options = MEMORIES_ROTATE_OPTIONS_INIT;
    options.flags = what;
    return memories_rotate(context, "one", &options, 0, error);
}

static void expect_rotated(const char *status)
{
    memories_error *error = NULL;
    memories_deployment *rotated = rotate(MEMORIES_ROTATE_AUTHORITY, &error);
    api_expect(rotated, error, status);
}

/* All nodes are to get certificates of another authority at the same time, and the work is cut off after the first. */
static void cut_off(const char *body)
{
    api_deploy(body);
    lose_secret("ca.key");
    api_cancel_at("update node/node1");
    memories_error *error = NULL;
    ck_assert_ptr_null(rotate(MEMORIES_ROTATE_AUTHORITY, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_CANCELLED);
    memories_error_free(error);
    ck_assert(has_begun());
    api_events();
}

START_TEST(without_its_certificate_the_key_is_of_no_use)
{
    api_deploy("{" THREE "}");
    lose_secret("ca.crt");
    AUTO_FREE char *directory = text_format("%s/secrets/%s", api_state_dir, api_id());
    AUTO_FREE char *message =
        text_format("the certificate of the certificate authority of %s is not on this machine", api_id());
    AUTO_FREE char *hint = text_format("copy %s from the machine that created the deployment, or replace the "
                                       "certificate authority, with downtime: memories rotate %s --ca",
                                       directory, api_id());
    memories_error *error = NULL;
    memories_deployment *rotated = rotate(0, &error);
    api_expect_error(rotated, error, MEMORIES_UNSUPPORTED, message, hint);
    expect_rotated("running");
    ck_assert(!has_begun());
}
END_TEST

/* Nobody could sign for those, and the ones that are on record may be too few to go on without them. */
START_TEST(nodes_that_are_not_on_record_are_not_shut_out)
{
    api_deploy("{fake_nodes: 5, fake_certificates: true}");
    AUTO_FREE char *secrets = text_format("%s/secrets", api_state_dir), *id = strdup(api_id());
    api_lose_store();
    ck_assert_int_eq(directory_remove(secrets, NULL), 0);
    memories_error *error = NULL;
    memories_config *config = api_config("fake", "{fake_nodes: 2, fake_certificates: true}");
    ck_assert_int_eq(memories_config_set_name(config, "one", NULL), 0);
    memories_deployment *recovered = memories_recover(context, id, config, &error);
    memories_config_free(config);
    api_expect(recovered, error, "running");
    AUTO_FREE char *message = text_format("%s has 5 nodes, but its stored configuration lists 2", id);
    const char *hint =
        "run `memories recover` again, with MEMORIES_STATE_DIR set to an empty directory and a configuration file "
        "that lists all 5 nodes";
    memories_deployment *rotated = rotate(MEMORIES_ROTATE_AUTHORITY, &error);
    api_expect_error(rotated, error, MEMORIES_CONFLICT, message, hint);
    ck_assert(!has_begun());
    ck_assert_str_eq(api_nodes(), "node1 node2 node3 node4 node5");
    api_expect_status("running");
    /* Nor are they deleted when all is switched off. */
    error = NULL;
    memories_deployment *stopped = memories_stop(context, "one", 0, &error);
    api_expect(stopped, error, "stopped");
    ck_assert_ptr_null(strstr(api_events(), "delete"));
    ck_assert_str_ne(api_instance("node5"), "");
}
END_TEST

START_TEST(what_is_off_gets_them_when_it_is_started)
{
    api_deploy("{" THREE "}");
    memories_error *error = NULL;
    memories_deployment *stopped = memories_stop(context, "one", 0, &error);
    api_expect(stopped, error, "stopped");
    lose_secret("ca.key");
    api_events();
    expect_rotated("stopped");
    ck_assert_str_eq(api_events(), "");
    ck_assert(has_begun());
    memories_deployment *started = memories_start(context, "one", 0, &error);
    api_expect(started, error, "running");
    ck_assert_ptr_nonnull(strstr(api_events(), "update node/node3\n"));
    ck_assert(!has_begun());
}
END_TEST

/* What was begun ends first. After that nodes are changed in turns. */
START_TEST(an_update_in_between_takes_turns)
{
    cut_off("{" THREE "}");
    memories_error *error = NULL;
    memories_config *config = api_config("fake", "{" THREE ", fake_content: new}");
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
    const char *events = api_events(), *rest = strstr(events, "converge\n");
    ck_assert_ptr_nonnull(rest);
    ck_assert_str_eq(rest, "converge\nupdate node/node1\nconverge\nupdate node/node2\nconverge\nupdate node/node3\n"
                           "converge\n");
    ck_assert(!has_begun());
}
END_TEST

/* Those that were just restarted need not be a majority yet when they are asked whether the lost one can go. */
START_TEST(a_lost_node_is_replaced_in_between)
{
    cut_off("{" THREE ", fake_release_reunites: true}");
    AUTO_FREE char *first = strdup(api_instance("node1"));
    api_lose("node2");
    memories_error *error = NULL;
    memories_deployment *healed = memories_heal(context, "one", NULL, 0, &error);
    api_expect(healed, error, "running");
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
    ck_assert_str_eq(api_instance("node1"), first);
    ck_assert(!has_begun());
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("rotate");
    TCase *test_case = tcase_create("rotate");
    tcase_add_checked_fixture(test_case, api_set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, without_its_certificate_the_key_is_of_no_use);
    tcase_add_test(test_case, nodes_that_are_not_on_record_are_not_shut_out);
    tcase_add_test(test_case, what_is_off_gets_them_when_it_is_started);
    tcase_add_test(test_case, an_update_in_between_takes_turns);
    tcase_add_test(test_case, a_lost_node_is_replaced_in_between);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
