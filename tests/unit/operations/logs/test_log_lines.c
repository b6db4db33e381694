/* test_log_lines.c - memories_log_lines: the lines of all nodes in order, with the bounds that are asked for */
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call.h"
#include "operations/logs/log_names.h"
#include "operations/logs/service_logs.h"
#include "tests/unit/support/api_fixture.h"

static int collect(const struct memories_log_line *line, void *user_data)
{
    buffer_printf(user_data, "%s %s/%s %s\n", line->timestamp + strlen("1970-01-01T00:"), line->node, line->log,
                  line->text);
    return 0;
}

static char *lines_of(const struct memories_log_options *options)
{
    struct buffer text = { 0 };
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(memories_log_lines(context, "one", options, collect, &text, &error), 0);
    return buffer_take(&text);
}

START_TEST(lines_of_all_nodes_are_in_order)
{
    api_deploy("{fake_nodes: 2}");
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    options.lines = 2;
    AUTO_FREE char *all = lines_of(&options);
    ck_assert_str_eq(all, "16:40.011Z node1/web line 1\n16:40.011Z node1/db line 1\n"
                          "16:40.012Z node2/web line 1\n16:40.012Z node2/db line 1\n"
                          "16:40.021Z node1/web line 2\n16:40.021Z node1/db ==> line 2 <==\n"
                          "16:40.022Z node2/web line 2\n16:40.022Z node2/db ==> line 2 <==\n");
}
END_TEST

START_TEST(one_service_of_one_node_within_a_time)
{
    api_deploy("{fake_nodes: 2}");
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    options.node = "node2";
    options.service = "db";
    options.since = "1970-01-01T00:16:40.022Z";
    options.until = "1970-01-01T01:16:40.032+01:00";
    AUTO_FREE char *one = lines_of(&options);
    ck_assert_str_eq(one, "16:40.022Z node2/db ==> line 2 <==\n");
    options.service = "d"; /* a part of a name is none */
    AUTO_ERROR memories_error *error = NULL;
    struct buffer none = { 0 };
    ck_assert_int_eq(memories_log_lines(context, "one", &options, collect, &none, &error), MEMORIES_NOT_FOUND);
    ck_assert_uint_eq(none.length, 0);
}
END_TEST

static int stop_at_new(const struct memories_log_line *line, void *user_data)
{
    bool is_new = !strncmp(line->text, "new ", 4);
    *(size_t *)user_data += !is_new;
    return is_new;
}

START_TEST(new_lines_follow_those_that_are_there)
{
    api_deploy("{fake_nodes: 3}");
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    AUTO_ERROR memories_error *error = NULL;
    size_t old = 0;
    options.flags = MEMORIES_LOG_FOLLOW;
    memories_log_lines(context, "one", &options, stop_at_new, &old, &error);
    ck_assert_uint_eq(old, 3 * 2 * 3);
}
END_TEST

/* ---- Services of the topology ---- */

static char asked_nodes[64];

/* "node1 node2? ": the second is not ready. */
static int32_t note_nodes(struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = json_tokener_parse(request);
    json_object *nodes = json_get_array(document, "nodes");
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *node = json_object_array_get_idx(nodes, i);
        strcat(asked_nodes, json_get_string(node, "name"));
        strcat(asked_nodes, strcmp(json_get_string(node, "state"), "ready") ? "? " : " ");
    }
    return call_host()->result(call, "{\"cursor\": {}}");
}

static int ignore_text(const char *node, const char *bytes, size_t count, void *user_data)
{
    (void)node, (void)bytes, (void)count, (void)user_data;
    return 0;
}

static void expect_asked(struct service_logs *services, const char *nodes)
{
    AUTO_ERROR memories_error *error = NULL;
    atomic_bool cancelled = false;
    *asked_nodes = '\0';
    ck_assert_msg(!service_logs_ask(services, &cancelled, &error), "%s", memories_error_message(error));
    ck_assert_str_eq(asked_nodes, nodes);
}

struct following {
    struct session *session;
    struct plugin topology;
    struct service_logs services;
};

static void follow(struct following *following)
{
    static const struct log_request wanted = { .follow = true };
    AUTO_ERROR memories_error *error = NULL;
    following->session = session_find(context, "one", &error);
    ck_assert_ptr_nonnull(following->session);
    following->topology = *following->session->topology;
    following->topology.ops.topology.service_logs = note_nodes;
    following->session->topology = &following->topology;
    ck_assert(!service_logs_open(&following->services, following->session, &wanted, ignore_text, NULL, &error));
}

static void follow_no_more(struct following *following)
{
    service_logs_close(&following->services);
    session_free(following->session);
}

START_TEST(services_are_followed_on_nodes_that_come_later)
{
    api_deploy("{fake_nodes: 2}");
    AUTO_ERROR memories_error *error = NULL;
    struct following following;
    follow(&following);
    expect_asked(&following.services, "node1 node2 ");
    memories_config *config = api_config("fake", "{fake_nodes: 3}");
    api_expect(memories_update(context, "one", config, 0, &error), error, "running");
    memories_config_free(config);
    expect_asked(&following.services, "node1 node2 node3 ");
    expect_asked(&following.services, "node1 node2 node3 ");
    follow_no_more(&following);
}
END_TEST

START_TEST(nodes_are_followed_in_whatever_order_they_get_ready)
{
    api_deploy("{fake_nodes: 1}");
    struct following following;
    follow(&following);
    struct session *session = following.session;
    struct lease *lease = NULL;
    AUTO_JSON json_object *inputs = json_object_new_object(), *needs = json_object_new_array();
    struct journal_entry created[2];
    for (size_t i = 0; i < ARRAY_COUNT(created); i++)
        created[i] = (struct journal_entry){ .key = i ? "node/b" : "node/a",
                                             .type = "fake.node",
                                             .node = i ? "b" : "a",
                                             .operation = "create",
                                             .token = i ? "2" : "1",
                                             .generation = 1,
                                             .attempt = 1,
                                             .inputs = inputs,
                                             .depends_on = needs };
    ck_assert(!store_lease_take(session->store, session->id, 60000, &lease, NULL));
    ck_assert(!store_journal_intent(session->store, session->id, lease->fence, created, ARRAY_COUNT(created), NULL));
    expect_asked(&following.services, "node1 a? b? ");
    static const char *const asked[] = { "node1 a b ", "node1 a? b " };
    for (size_t i = ARRAY_COUNT(created); i--;) { /* the last one first */
        const struct journal_outcome ready = { .sequence = created[i].sequence,
                                               .key = created[i].key,
                                               .state = "ready" };
        ck_assert(!store_journal_outcome(session->store, session->id, lease->fence, &ready, 1, NULL));
        expect_asked(&following.services, asked[i]);
    }
    /* What a look at a node has found has no line in the journal. */
    const struct journal_outcome lost = { .key = "node/a", .state = "lost" };
    ck_assert(!store_journal_outcome(session->store, session->id, lease->fence, &lost, 1, NULL));
    expect_asked(&following.services, "node1 a? b ");
    store_lease_release(session->store, lease);
    follow_no_more(&following);
}
END_TEST

/* The topology names no services when it is asked, as a swarm does that is stopped. */
START_TEST(planned_services_and_their_tasks_may_be_silent)
{
    static const struct {
        const char *service;
        int code;
    } cases[] = { { "shop", 0 },
                  { "shop.2", 0 },
                  { "shop.vd3yyr7e6cx5nkc8up6ubwjmw", 0 }, /* the task of a global service */
                  { "web.1", 0 },                          /* a log of the nodes */
                  { "sho", MEMORIES_NOT_FOUND },
                  { "shop.two", MEMORIES_NOT_FOUND } };
    api_deploy("{fake_nodes: 1}");
    AUTO_ERROR memories_error *problem = NULL;
    struct session *session = session_find(context, "one", &problem);
    ck_assert_ptr_nonnull(session);
    json_object *planned = json_tokener_parse("[{\"name\": \"shop\"}]");
    ck_assert_int_eq(json_set(json_get_object(session->record, "spec"), "services", planned), 0);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_ERROR memories_error *error = NULL;
        const struct log_request wanted = { .service = cases[i].service };
        ck_assert_msg(log_names_require(session, &wanted, &error) == cases[i].code, "%s", cases[i].service);
    }
    session_free(session);
}
END_TEST

START_TEST(wrong_questions_are_refused)
{
    api_deploy("{fake_nodes: 1}");
    struct memories_log_options options = MEMORIES_LOG_OPTIONS_INIT;
    AUTO_ERROR memories_error *time = NULL, *node = NULL, *flags = NULL;
    size_t count = 0;
    options.since = "yesterday";
    ck_assert_int_eq(memories_log_lines(context, "one", &options, stop_at_new, &count, &time), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(time), "since: \"yesterday\" is not a time like 2026-02-25T12:00:00Z");
    options.since = NULL;
    options.node = "node7";
    ck_assert_int_eq(memories_log_lines(context, "one", &options, stop_at_new, &count, &node), MEMORIES_NOT_FOUND);
    options.flags = 1u << 30;
    ck_assert_int_eq(memories_log_lines(context, "one", &options, stop_at_new, &count, &flags), MEMORIES_INVALID);
    ck_assert_uint_eq(count, 0);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("log_lines");
    TCase *cases = tcase_create("log_lines");
    tcase_add_checked_fixture(cases, api_set_up, api_tear_down);
    tcase_add_test(cases, lines_of_all_nodes_are_in_order);
    tcase_add_test(cases, one_service_of_one_node_within_a_time);
    tcase_add_test(cases, new_lines_follow_those_that_are_there);
    tcase_add_test(cases, services_are_followed_on_nodes_that_come_later);
    tcase_add_test(cases, nodes_are_followed_in_whatever_order_they_get_ready);
    tcase_add_test(cases, planned_services_and_their_tasks_may_be_silent);
    tcase_add_test(cases, wrong_questions_are_refused);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
