/* test_restart.c - memories_restart and memories_wait */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

static void restart(const char *const *nodes)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    AUTO_ERROR memories_error *error = NULL;
    options.nodes = nodes;
    api_events();
    memories_deployment *restarted = memories_restart(context, "one", &options, 0, &error);
    api_expect(restarted, error, "running");
}

START_TEST(nodes_take_turns)
{
    api_deploy("{fake_nodes: 3, fake_max_unavailable: 2}");
    restart(NULL);
    ck_assert_str_eq(api_events(),
                     "restart\nstop node/node1\nstop node/node2\nstart node/node1\nstart node/node2\nconverge\n"
                     "restart\nstop node/node3\nstart node/node3\nconverge\n");
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
}
END_TEST

START_TEST(a_topology_that_rests_is_told_before_each_turn)
{
    setenv("MEMORIES_FAKE_RESTS", "1", 1);
    api_deploy("{fake_nodes: 2, fake_max_unavailable: 1}");
    restart(NULL);
    ck_assert_str_eq(api_events(), "release: start: node1 of node1 node2\n"
                                   "restart\nstop node/node1\nstart node/node1\nconverge\n"
                                   "release: start: node2 of node1 node2\n"
                                   "restart\nstop node/node2\nstart node/node2\nconverge\n");
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = api_config("fake", "{fake_nodes: 2, fake_max_unavailable: 1, fake_content: new}");
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    memories_config_free(config);
    api_expect(updated, error, "running");
    const char *events = api_events();
    ck_assert_ptr_nonnull(strstr(events, "release: update: node1 of node1 node2\nupdate node/node1\nconverge\n"));
    ck_assert_ptr_nonnull(strstr(events, "release: update: node2 of node1 node2\nupdate node/node2\nconverge\n"));
    unsetenv("MEMORIES_FAKE_RESTS");
}
END_TEST

static void expect_seen_as(const char *word, const char *part)
{
    memories_cluster_status *status = memories_status(context, "one", NULL);
    memories_deployment_list *list = memories_list(context, NULL);
    ck_assert_str_eq(memories_cluster_status_status(status), word);
    ck_assert_ptr_nonnull(strstr(memories_cluster_status_json(status), part));
    ck_assert_str_eq(memories_deployment_status(memories_deployment_list_at(list, 0)), word);
    memories_deployment_list_free(list);
    memories_cluster_status_free(status);
    api_expect_status(word);
}

START_TEST(a_node_in_an_unknown_state_is_not_healthy)
{
    api_deploy("{fake_nodes: 2}");
    api_lose_sight_of("node2", true);
    expect_seen_as("degraded", "\"healthy\":false");
    expect_seen_as("degraded", "node2 is in an unknown state");
    api_lose_sight_of("node2", false);
    expect_seen_as("running", "\"healthy\":true");
}
END_TEST

static memories_deployment *update_to(const char *body)
{
    memories_config *config = api_config("fake", body);
    memories_deployment *updated = memories_update(context, "one", config, 0, NULL);
    memories_config_free(config);
    return updated;
}

/* followers: as JSON. NULL for both: the result has no roles. */
static void expect_roles(memories_deployment *result, const char *status, const char *leader, const char *followers)
{
    ck_assert_ptr_nonnull(result);
    AUTO_JSON json_object *json = json_tokener_parse(memories_deployment_json(result));
    json_object *listed = json_object_object_get(json, "follower_nodes");

    ck_assert_pstr_eq(memories_deployment_leader_node(result), leader);
    ck_assert_pstr_eq(listed ? json_object_to_json_string_ext(listed, JSON_C_TO_STRING_PLAIN) : NULL, followers);
    api_expect(result, NULL, status);
}

START_TEST(an_update_beside_an_unseen_leader_reports_its_successor)
{
    api_deploy("{fake_nodes: 3}");
    api_lose_sight_of("node1", true);
    expect_roles(update_to("{fake_nodes: 3, update: {watch_s: 0}}"), "degraded", "node2", "[\"node1\",\"node3\"]");
}
END_TEST

START_TEST(an_update_that_touches_no_node_reports_the_current_leader)
{
    api_deploy("{fake_nodes: 2, fake_result: {leader: node2}}"); /* `converge` still reports node1 */
    expect_roles(update_to("{fake_nodes: 2, fake_result: {leader: node2}, protect: true}"), "running", "node2",
                 "[\"node1\"]");
}
END_TEST

/* Programs for earlier releases expect a leader. */
START_TEST(show_reports_the_current_leader_or_none)
{
    bool is_strict = _i;
    api_deploy(is_strict ? "{fake_nodes: 2, defaults: \"1.2\"}" : "{fake_nodes: 2}");
    api_switch_off("node2");
    expect_roles(memories_show(context, "one", NULL), "degraded", "node1", "[\"node2\"]");

    api_lose_sight_of("node1", true);
    expect_roles(memories_show(context, "one", NULL), "degraded", is_strict ? NULL : "node1",
                 is_strict ? NULL : "[\"node2\"]");

    api_lose_sight_of("node2", false);
    expect_roles(memories_show(context, "one", NULL), "degraded", "node2", "[\"node1\"]");
    expect_roles(memories_wait(context, "one", "degraded", NULL), "degraded", "node2", "[\"node1\"]");
}
END_TEST

/* A cluster that has lost one member can't spare another. */
START_TEST(a_node_that_does_not_work_has_its_turn_first)
{
    api_deploy("{fake_nodes: 3, fake_max_unavailable: 1}");
    api_switch_off("node3");
    restart(NULL);
    ck_assert_str_eq(api_events(), "restart\nstart node/node3\nconverge\n"
                                   "restart\nstop node/node1\nstart node/node1\nconverge\n"
                                   "restart\nstop node/node2\nstart node/node2\nconverge\n");
}
END_TEST

START_TEST(one_node_is_restarted_alone)
{
    api_deploy("{fake_nodes: 3, fake_max_unavailable: 1}");
    restart((const char *const[]){ "node2", "node2", NULL });
    ck_assert_str_eq(api_events(), "restart\nstop node/node2\nstart node/node2\nconverge\n");
}
END_TEST

static memories_deployment *restart_at_once(const char *const *nodes, uint32_t flags, memories_error **error)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.flags = MEMORIES_RESTART_AT_ONCE;
    options.nodes = nodes;
    api_events();
    return memories_restart(context, "one", &options, flags, error);
}

START_TEST(at_once_nothing_else_is_touched_or_waited_for)
{
    api_deploy("{fake_nodes: 5, fake_max_unavailable: 1, fake_replace: false}");
    api_lose("node1");
    api_switch_off("node2");
    api_switch_off("node3");
    memories_error *error = NULL;
    memories_deployment *restarted = restart_at_once((const char *const[]){ "node3", "node4", NULL }, 0, &error);
    api_expect(restarted, error, "running");
    ck_assert_str_eq(api_events(), "restart\nstop node/node4\nstart node/node3\nstart node/node4\n");
    ck_assert_str_eq(api_nodes(), "node3 node4 node5");
    ck_assert_str_eq(api_recorded("status"), "\"running\"");
}
END_TEST

START_TEST(at_once_does_not_call_unchecked_nodes_running)
{
    api_deploy("{fake_nodes: 1, defaults: '1.2'}");
    memories_error *error = NULL;
    memories_deployment *restarted = restart_at_once(NULL, 0, &error);
    api_expect(restarted, error, "starting");
}
END_TEST

START_TEST(at_once_a_request_to_stop_leaves_no_node_off)
{
    api_deploy("{fake_nodes: 2}");
    api_cancel_at("stop node/node2");
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(restart_at_once((const char *const[]){ "node2", NULL }, 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_CANCELLED);
    ck_assert_str_eq(api_nodes(), "node1 node2");
}
END_TEST

START_TEST(at_once_refuses_what_it_can_not_do)
{
    api_deploy("{fake_nodes: 2}");
    api_lose("node2");
    AUTO_FREE char *message = text_format("can't stop and start node2 of %s: the machine is lost", api_id());
    AUTO_FREE char *hint = text_format("repair the node with: memories heal %s", api_id());
    memories_error *error = NULL;
    memories_deployment *restarted = restart_at_once(NULL, 0, &error);
    api_expect_error(restarted, error, MEMORIES_CONFLICT, message, hint);
    ck_assert_str_eq(api_events(), "");
    AUTO_ERROR memories_error *invalid = NULL;
    ck_assert_ptr_null(restart_at_once(NULL, MEMORIES_NO_WAIT, &invalid));
    ck_assert_int_eq(memories_error_code(invalid), MEMORIES_INVALID);
}
END_TEST

START_TEST(without_waiting_a_restart_is_only_recorded)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.nodes = (const char *const[]){ "node3", "node1", NULL };
    api_deploy("{fake_nodes: 3, fake_max_unavailable: 1}");
    api_events();
    api_expect(memories_restart(context, "one", &options, MEMORIES_NO_WAIT, NULL), NULL, "restarting");
    ck_assert_str_eq(api_events(), "");
    api_expect(memories_resume(context, "one", 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "restart\nstop node/node3\nstart node/node3\nconverge\n"
                                   "restart\nstop node/node1\nstart node/node1\nconverge\n");
    ck_assert_ptr_null(strstr(api_recorded("membership"), "restart"));
}
END_TEST

START_TEST(nodes_whose_turn_was_to_come_are_restarted_by_resume)
{
    api_deploy("{fake_nodes: 2, fake_max_unavailable: 1}");
    api_cancel_at("converge");
    ck_assert_ptr_null(memories_restart(context, "one", NULL, 0, NULL));
    api_cancel_at(NULL);
    api_events();
    api_expect(memories_resume(context, "one", 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "converge\nrestart\nstop node/node2\nstart node/node2\nconverge\n");
}
END_TEST

static void restart_later(const char *node)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.nodes = (const char *const[]){ node, NULL };
    api_expect(memories_restart(context, "one", &options, MEMORIES_NO_WAIT, NULL), NULL, "restarting");
}

START_TEST(a_second_restart_keeps_the_turns_of_the_first)
{
    api_deploy("{fake_nodes: 3, fake_max_unavailable: 1}");
    restart_later("node1");
    restart_later("node3");
    api_events();
    api_expect(memories_resume(context, "one", 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "restart\nstop node/node3\nstart node/node3\nconverge\n"
                                   "restart\nstop node/node1\nstart node/node1\nconverge\n");
}
END_TEST

START_TEST(a_stop_ends_a_restart)
{
    api_deploy("{fake_nodes: 1}");
    restart_later("node1");
    api_expect(memories_stop(context, "one", 0, NULL), NULL, "stopped");
    api_events();
    api_expect(memories_start(context, "one", 0, NULL), NULL, "running");
    ck_assert_str_eq(api_events(), "start node/node1\nconverge\n");
}
END_TEST

START_TEST(what_can_not_be_restarted_is_left_alone)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.nodes = (const char *const[]){ "node1", "node7", NULL };
    AUTO_ERROR memories_error *unknown = NULL, *stopped = NULL;
    api_deploy("{fake_nodes: 2}");
    api_events();
    ck_assert_ptr_null(memories_restart(context, "one", &options, 0, &unknown));
    ck_assert_int_eq(memories_error_code(unknown), MEMORIES_NOT_FOUND);
    ck_assert_ptr_nonnull(strstr(memories_error_message(unknown), "has no node \"node7\""));
    ck_assert_str_eq(api_events(), "");
    memories_deployment_free(memories_stop(context, "one", 0, NULL));
    ck_assert_ptr_null(memories_restart(context, "one", NULL, 0, &stopped));
    ck_assert_int_eq(memories_error_code(stopped), MEMORIES_CONFLICT);
    api_expect_status("stopped");
}
END_TEST

/* The record is what a crash leaves: whoever resumes the work finishes the restart too. */
START_TEST(a_service_is_restarted_alone_and_once)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.service = "web";
    AUTO_ERROR memories_error *error = NULL;
    api_deploy("{fake_nodes: 2, services: [{name: web}, {name: db}]}");
    api_events();
    memories_deployment *restarted = memories_restart(context, "one", &options, 0, &error);
    api_expect(restarted, error, "running");
    ck_assert_str_eq(api_events(), "converge\n");
    ck_assert_ptr_nonnull(strstr(api_recorded("result"), "\"restarted\":\"web\""));
    ck_assert_ptr_null(strstr(api_recorded("membership"), "restart"));
    options.service = "db";
    restarted = memories_restart(context, "one", &options, MEMORIES_NO_WAIT, &error);
    api_expect(restarted, error, "restarting");
    ck_assert_ptr_nonnull(strstr(api_recorded("membership"), "\"service\":\"db\""));
    restarted = memories_resume(context, "one", 0, &error);
    api_expect(restarted, error, "running");
    ck_assert_ptr_nonnull(strstr(api_recorded("result"), "\"restarted\":\"db\""));
    restarted = memories_resume(context, "one", 0, &error);
    api_expect(restarted, error, "running");
    ck_assert_ptr_null(strstr(api_recorded("result"), "restarted"));
}
END_TEST

static void expect_refusal(const char *service, const char *const *nodes, int code, const char *message,
                           const char *hint)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    AUTO_ERROR memories_error *error = NULL;
    options.service = service;
    options.nodes = nodes;
    api_events();
    ck_assert_ptr_null(memories_restart(context, "one", &options, 0, &error));
    ck_assert_int_eq(memories_error_code(error), code);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), message));
    ck_assert_ptr_nonnull(strstr(memories_error_hint(error), hint));
    ck_assert_str_eq(api_events(), "");
    api_expect_status("running");
}

START_TEST(a_service_that_can_not_be_restarted_is_left_alone)
{
    api_deploy("{services: [{name: web}, {name: db}]}");
    expect_refusal("wbe", NULL, MEMORIES_NOT_FOUND, "has no service \"wbe\"", "available services: web, db");
    expect_refusal("web", (const char *const[]){ "node1", NULL }, MEMORIES_INVALID, "on all of its nodes", "not both");
}
END_TEST

START_TEST(a_topology_may_not_know_how_to_restart_a_service)
{
    api_deploy_topology("fixed", "{services: [{name: web}]}");
    expect_refusal("web", NULL, MEMORIES_UNSUPPORTED, "topology fixed does not support restarting a single service",
                   "memories restart");
}
END_TEST

static memories_deployment *restart_web(const char *service, memories_error **error)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.service = service;
    api_events();
    return memories_restart(context, "one", &options, 0, error);
}

/* Where programs have been restarted since the last look. */
static void expect_restarted(const char *lines)
{
    AUTO_FREE char *path = text_format("%s/fake/restarted", api_state_dir);
    AUTO_FREE char *text = file_read(path, 4096, &(size_t){ 0 }, NULL);
    ck_assert_str_eq(text ? text : "", lines);
    unlink(path);
}

START_TEST(a_program_is_restarted_on_one_node_after_the_other)
{
    AUTO_ERROR memories_error *error = NULL;
    api_deploy_topology("fixed", "{fake_nodes: 3, fake_max_unavailable: 1, fake_programs: [web, db]}");
    memories_deployment *restarted = restart_web("web", &error);
    api_expect(restarted, error, "running");
    ck_assert_str_eq(api_events(), "restart\nconverge\nrestart\nconverge\nrestart\nconverge\n");
    expect_restarted("node1 web\nnode2 web\nnode3 web\n");
    ck_assert_ptr_null(strstr(api_recorded("membership"), "restart"));
    expect_refusal("wbe", NULL, MEMORIES_NOT_FOUND, "has no service \"wbe\"", "available services: web, db");
    expect_restarted("");
}
END_TEST

START_TEST(an_interrupted_restart_goes_on_with_the_other_nodes)
{
    AUTO_ERROR memories_error *error = NULL;
    api_deploy_topology("fixed", "{fake_nodes: 3, fake_max_unavailable: 1, fake_programs: [web]}");
    api_cancel_at("converge");
    ck_assert_ptr_null(restart_web("web", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_CANCELLED);
    expect_restarted("node1 web\n");
    api_cancel_at(NULL);
    api_events();
    memories_deployment *resumed = memories_resume(context, "one", 0, NULL);
    api_expect(resumed, NULL, "running");
    /* The first one may not work yet. */
    ck_assert_str_eq(api_events(), "converge\nrestart\nconverge\nrestart\nconverge\n");
    expect_restarted("node2 web\nnode3 web\n");
}
END_TEST

START_TEST(a_restart_that_is_interrupted_before_a_program_ends_goes_on_with_it)
{
    AUTO_ERROR memories_error *error = NULL;
    api_deploy_topology("fixed", "{fake_nodes: 1, fake_programs: [web]}");
    api_cancel_at("restart");
    ck_assert_ptr_null(restart_web("web", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_CANCELLED);
    expect_restarted("");
    api_cancel_at(NULL);
    memories_deployment *resumed = memories_resume(context, "one", 0, NULL);
    api_expect(resumed, NULL, "running");
    expect_restarted("node1 web\n");
}
END_TEST

START_TEST(a_program_that_can_not_be_restarted_is_tried_once)
{
    AUTO_ERROR memories_error *error = NULL;
    api_deploy_topology("fixed", "{fake_nodes: 2, fake_max_unavailable: 1, fake_programs: [broken]}");
    ck_assert_ptr_null(restart_web("broken", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_FAILED);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), "can't restart its service broken"));
    ck_assert_ptr_nonnull(strstr(memories_error_output(error), "it is broken"));
    memories_deployment *resumed = memories_resume(context, "one", 0, NULL);
    api_expect(resumed, NULL, "running");
    expect_restarted("");
}
END_TEST

static void *stop(void *user_data)
{
    (void)user_data;
    memories_context *other = api_context(NULL, NULL);
    memories_deployment_free(memories_stop(other, "one", 0, NULL));
    memories_deployment_free(memories_delete(other, "one", 0, NULL));
    memories_context_free(other);
    return NULL;
}

START_TEST(a_status_is_waited_for)
{
    AUTO_ERROR memories_error *late = NULL, *wrong = NULL, *unknown = NULL, *error = NULL;
    pthread_t thread;
    api_deploy("{fake_nodes: 2}");
    memories_deployment *seen = memories_wait(context, "one", "running", &error);
    api_expect(seen, error, "running");
    memories_context_set_timeout(context, 1);
    ck_assert_ptr_null(memories_wait(context, "one", "stopped", &late));
    ck_assert_int_eq(memories_error_code(late), MEMORIES_TIMEOUT);
    memories_context_set_timeout(context, 0);
    ck_assert_ptr_null(memories_wait(context, "one", "happy", &wrong));
    ck_assert_str_eq(memories_error_message(wrong), "\"happy\" is not a status that can be waited for");
    ck_assert_ptr_null(memories_wait(context, "two", "running", &unknown));
    ck_assert_int_eq(memories_error_code(unknown), MEMORIES_NOT_FOUND);
    ck_assert_int_eq(pthread_create(&thread, NULL, stop, NULL), 0);
    seen = memories_wait(context, api_id(), "deleted", &error);
    api_expect(seen, error, "deleted");
    pthread_join(thread, NULL);
}
END_TEST

static int count_entry(const char *entry, void *user_data)
{
    (void)entry;
    ++*(int *)user_data;
    return 0;
}

/* After a deletion in the background, the caller may come too late to see the deployment. */
START_TEST(a_deleted_deployment_is_found_by_its_name)
{
    api_deploy("{}");
    api_expect(memories_delete(context, "one", 0, NULL), NULL, "deleted");
    api_deploy("{}");
    AUTO_FREE char *last = strdup(api_id());
    api_expect(memories_delete(context, "one", 0, NULL), NULL, "deleted");
    memories_deployment *gone = memories_wait(context, "one", "deleted", NULL);
    ck_assert_pstr_eq(memories_deployment_id(gone), last);
    api_expect(gone, NULL, "deleted");
    int count = 0;
    ck_assert_int_eq(memories_events(context, "one", 0, 0, count_entry, &count, NULL), 0);
    ck_assert_int_gt(count, 0);
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_wait(context, "two", "deleted", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_NOT_FOUND);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("restart");
    TCase *cases = tcase_create("restart");
    tcase_add_checked_fixture(cases, api_set_up, api_tear_down);
    tcase_add_test(cases, nodes_take_turns);
    tcase_add_test(cases, a_topology_that_rests_is_told_before_each_turn);
    tcase_add_test(cases, a_node_in_an_unknown_state_is_not_healthy);
    tcase_add_test(cases, an_update_beside_an_unseen_leader_reports_its_successor);
    tcase_add_test(cases, an_update_that_touches_no_node_reports_the_current_leader);
    tcase_add_loop_test(cases, show_reports_the_current_leader_or_none, 0, 2);
    tcase_add_test(cases, a_node_that_does_not_work_has_its_turn_first);
    tcase_add_test(cases, one_node_is_restarted_alone);
    tcase_add_test(cases, at_once_nothing_else_is_touched_or_waited_for);
    tcase_add_test(cases, at_once_does_not_call_unchecked_nodes_running);
    tcase_add_test(cases, at_once_a_request_to_stop_leaves_no_node_off);
    tcase_add_test(cases, at_once_refuses_what_it_can_not_do);
    tcase_add_test(cases, without_waiting_a_restart_is_only_recorded);
    tcase_add_test(cases, nodes_whose_turn_was_to_come_are_restarted_by_resume);
    tcase_add_test(cases, a_second_restart_keeps_the_turns_of_the_first);
    tcase_add_test(cases, a_stop_ends_a_restart);
    tcase_add_test(cases, what_can_not_be_restarted_is_left_alone);
    tcase_add_test(cases, a_service_is_restarted_alone_and_once);
    tcase_add_test(cases, a_service_that_can_not_be_restarted_is_left_alone);
    tcase_add_test(cases, a_topology_may_not_know_how_to_restart_a_service);
    tcase_add_test(cases, a_program_is_restarted_on_one_node_after_the_other);
    tcase_add_test(cases, an_interrupted_restart_goes_on_with_the_other_nodes);
    tcase_add_test(cases, a_restart_that_is_interrupted_before_a_program_ends_goes_on_with_it);
    tcase_add_test(cases, a_program_that_can_not_be_restarted_is_tried_once);
    tcase_add_test(cases, a_status_is_waited_for);
    tcase_add_test(cases, a_deleted_deployment_is_found_by_its_name);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
