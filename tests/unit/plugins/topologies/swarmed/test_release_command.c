/* test_release_command.c - when a swarm runs a workload's release command, and what it concludes from the end */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "tests/unit/plugins/topologies/swarmed/fake_server.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"
#include "tests/unit/plugins/topologies/topology.h"

#define JOB "memories-release"
#define WORKLOAD(more) \
    "'workload':{'image':'shop@sha256:1','port':8080,'release':['migrate'],'release_timeout_s':60" more "}"

#define STARTED "2026-01-01T10:00:00Z"
#define OVERDUE "2026-01-01T10:02:00Z"

/* An engine's answers about a container that has ended: under its eyes, or while the engine was down. */
#define SEEN_ENDING "{\"NetworkSettings\":{\"Networks\":{\"memories\":{\"EndpointID\":\"\"}}}}"
#define FOUND_DEAD "{\"NetworkSettings\":{\"Networks\":{\"memories\":{\"EndpointID\":\"5e1f\"}}}}"

static struct fake_response inspection;
static const char *node_time;

/* ---- The job in the fake swarm ---- */

static json_object *job_task(void)
{
    return json_find(fake_swarm.tasks, "ServiceID", json_get_string(fake_service(JOB), "ID"));
}

static void end_job(int exit_code)
{
    json_object *status = json_get(job_task(), "Status");
    AUTO_FREE char *said = text_format("task: non-zero exit (%d)", exit_code);
    ck_assert(!json_set_string(status, "State", exit_code ? "failed" : "complete"));
    ck_assert(!json_set_int(json_get(status, "ContainerStatus"), "ExitCode", exit_code));
    ck_assert(!exit_code || !json_set_string(status, "Err", said));
}

/* The command handles SIGTERM, and then exits with 0. */
static void stop_job(void)
{
    json_object *container = json_get(json_get(job_task(), "Spec"), "ContainerSpec");
    if (json_says(json_get(job_task(), "Status"), "State", "running"))
        end_job(json_says(container, "StopSignal", "SIGKILL") ? 137 : 0);
}

static struct fake_response add_time(struct fake_response response)
{
    static char text[4096];
    AUTO_JSON json_object *info = json_tokener_parse(response.body);
    ck_assert(!json_set_string(info, "SystemTime", node_time));
    ck_assert_int_lt(snprintf(text, sizeof text, "%s", json_object_to_json_string(info)), sizeof text);
    return (struct fake_response){ .status = 200, .body = text };
}

static struct fake_response answer(const struct memories_http_request *request, void *user_data)
{
    const char *path = strstr(request->url, "/containers/");
    if (!path || fake_server_is_asked(path)) {
        struct fake_response response = fake_swarm_answer(request, user_data);
        return response.status == 200 && strstr(request->url, "/info") ? add_time(response) : response;
    }

    if (strstr(path, "/stop?"))
        stop_job();
    if (text_begins_with(path, "/containers/json"))
        return (struct fake_response){ .status = 200, .body = "[]" };
    return strstr(path, "/json") ? inspection : (struct fake_response){ .status = 204 };
}

static void set_up(void)
{
    swarmed_set_up();
    fake_swarm_open(1, 1);
    fake_host_set_http(answer, NULL);
    inspection = (struct fake_response){ .status = 200, .body = SEEN_ENDING };
    node_time = STARTED;
}

/* ---- Steps ---- */

static void start_job(const char *config)
{
    swarmed_plan(1, 1, config);
    for (int calls = 0; !fake_running(JOB); calls++) {
        const char *message = swarmed_waits(swarmed->converge);
        ck_assert_msg(calls < 30, "the command does not start: %s", message);
        fake_swarm_pass();
    }
    ck_assert(!json_set_string(json_get(job_task(), "Status"), "Timestamp", STARTED));
}

static void expect_failure(const char *part)
{
    const char *message = swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message;
    ck_assert_msg(strstr(message, part), "%s", message);
    ck_assert_ptr_null(fake_service("web"));
}

static void expect_only_resume_to_repeat(void)
{
    swarmed_reason = "heal";
    expect_failure("unknown outcome");

    swarmed_reason = "resume";
    swarmed_waits(swarmed->converge);
    ck_assert_ptr_null(fake_service(JOB));
    swarmed_waits(swarmed->converge);
    ck_assert_ptr_nonnull(fake_service(JOB));
}

static void finish_job(void)
{
    end_job(0);
    swarmed_until_done(swarmed->converge, 30);
    ck_assert_uint_gt(fake_running("web"), 0);
}

/* ---- Outcomes ---- */

START_TEST(a_success_starts_the_version)
{
    start_job(WORKLOAD(""));
    finish_job();
}
END_TEST

START_TEST(the_commands_own_exit_code_is_a_failure)
{
    start_job(WORKLOAD(""));
    end_job(255);
    expect_failure("failed with exit code 255");
}
END_TEST

START_TEST(a_failure_names_a_database_that_is_out_of_reach)
{
    swarmed_used = "{'environment':{},'files':[],'route':{'targets':['10.0.0.2:6543']}}";
    start_job(WORKLOAD(""));
    end_job(1);
    fake_server.failure = "no target works";
    fake_server.code = PROBE_NO_TARGET;

    const char *hint = swarmed_fails(swarmed->converge, MEMORIES_FAILED)->hint;
    ck_assert_msg(strstr(hint, "allow the interface docker_gwbridge"), "%s", hint);
}
END_TEST

static const struct {
    int exit_code;
    struct fake_response inspection;
} interruptions[] = {
    { 0, { .status = 200, .body = FOUND_DEAD } },    /* a power cut under Docker 20.10 */
    { 255, { .status = 200, .body = FOUND_DEAD } },  /* under 26.1 */
    { 137, { .status = 200, .body = SEEN_ENDING } }, /* a restart of the engine */
    { 143, { .status = 200, .body = SEEN_ENDING } }, { 0, { .status = 404, .body = "{}" } },
};

START_TEST(an_interrupted_command_has_an_unknown_outcome)
{
    start_job(WORKLOAD(""));
    end_job(interruptions[_i].exit_code);
    inspection = interruptions[_i].inspection;
    expect_failure("unknown outcome");
    expect_only_resume_to_repeat();
}
END_TEST

START_TEST(a_success_waits_for_the_engines_word)
{
    start_job(WORKLOAD(""));
    end_job(0);
    inspection = (struct fake_response){ .status = 500, .body = "{}" };
    swarmed_waits(swarmed->converge);
    ck_assert_ptr_nonnull(fake_service(JOB));

    inspection = (struct fake_response){ .status = 200, .body = SEEN_ENDING };
    finish_job();
}
END_TEST

START_TEST(a_command_that_docker_stops_can_not_claim_success)
{
    start_job(WORKLOAD(""));
    stop_job();
    expect_failure("unknown outcome");
}
END_TEST

START_TEST(an_overdue_command_does_not_become_a_success)
{
    start_job(WORKLOAD(""));
    node_time = OVERDUE;
    expect_failure("timed out after 60 s");
    expect_only_resume_to_repeat();
}
END_TEST

/* ---- What precedes it, and what makes it due ---- */

START_TEST(a_service_from_another_archive_starts_first)
{
    AUTO_FREE char *application = strdup(swarmed_archive("shop", '1'));
    AUTO_FREE char *config = text_format("'workload':{'image_archive':'%s','release':['migrate'],'services':{"
                                         "'web':['serve'],'db':{'image_archive':'%s'}}}",
                                         application, swarmed_archive("db", '2'));
    start_job(config);
    ck_assert_uint_eq(fake_running("db"), 1);
    ck_assert_ptr_null(fake_service("web"));
}
END_TEST

/* [[variable, before, after, whether it is another database]]; shipping/test_ranges.py tries a standalone with them. */
static json_object *database_changes;

static const char *with_variable(json_object *change, size_t column)
{
    static char config[512];
    snprintf(config, sizeof config, WORKLOAD(",'environment':{'%s':'%s'}"), json_string_at(change, 0),
             json_string_at(change, column));
    return config;
}

START_TEST(the_place_of_another_database_makes_it_due)
{
    json_object *change = json_at(database_changes, _i);
    start_job(with_variable(change, 1));
    finish_job();

    swarmed_plan(1, 1, with_variable(change, 2));
    swarmed_waits(swarmed->converge);
    bool is_due = fake_service(JOB);
    ck_assert_msg(is_due == json_object_get_boolean(json_at(change, 3)), "%s", json_object_to_json_string(change));
}
END_TEST

int main(void)
{
    database_changes =
        json_object_from_file(source_path("tests/unit/plugins/topologies/swarmed/database_changes.json"));
    if (!database_changes)
        return EXIT_FAILURE;

    Suite *suite = suite_create("swarmed_release_command");
    TCase *tests = tcase_create("release_command");
    tcase_add_checked_fixture(tests, set_up, swarmed_tear_down);
    tcase_add_test(tests, a_success_starts_the_version);
    tcase_add_test(tests, the_commands_own_exit_code_is_a_failure);
    tcase_add_test(tests, a_failure_names_a_database_that_is_out_of_reach);
    tcase_add_loop_test(tests, an_interrupted_command_has_an_unknown_outcome, 0, (int)ARRAY_COUNT(interruptions));
    tcase_add_test(tests, a_success_waits_for_the_engines_word);
    tcase_add_test(tests, a_command_that_docker_stops_can_not_claim_success);
    tcase_add_test(tests, an_overdue_command_does_not_become_a_success);
    tcase_add_test(tests, a_service_from_another_archive_starts_first);
    tcase_add_loop_test(tests, the_place_of_another_database_makes_it_due, 0, (int)json_count(database_changes));
    suite_add_tcase(suite, tests);

    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    json_object_put(database_changes);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
