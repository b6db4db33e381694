/* test_care.c - the calls of memories/care.h: records, wishes, remarks, and work with a purpose */
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

#define REASON "restarting it, for the test"

static void assert_json(json_object *found, const char *expected)
{
    AUTO_JSON json_object *wanted = json_tokener_parse(expected);
    ck_assert_msg(wanted && json_equal(found, wanted), "%s is not %s", json_object_to_json_string(found), expected);
}

static json_object *take_json(char *text)
{
    ck_assert_ptr_nonnull(text);
    json_object *json = json_tokener_parse(text);
    memories_free(text);
    return json;
}

/* The entry of the only deployment. */
static json_object *record(void)
{
    AUTO_JSON json_object *records = take_json(memories_records(context, NULL));
    ck_assert_uint_eq(json_count(records), 1);
    return json_ref(json_object_array_get_idx(records, 0));
}

static uint64_t revision(void)
{
    AUTO_JSON json_object *entry = record();
    return (uint64_t)json_get_int(entry, "revision", 0);
}

static void set_purpose(memories_context *own, uint64_t decided_at)
{
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = "robot";
    purpose.reason = REASON;
    purpose.revision = decided_at;
    ck_assert_int_eq(memories_context_set_purpose(own, &purpose, NULL), 0);
}

static void restart(memories_context *own)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment *restarted = memories_restart(own, "one", NULL, 0, &error);
    api_expect(restarted, error, "running");
}

/* ---- Records and wishes ---- */

START_TEST(records_ask_no_provider)
{
    AUTO_JSON json_object *none = take_json(memories_records(context, NULL));
    assert_json(none, "[]");
    api_deploy("{}");
    api_lose("node1");
    AUTO_JSON json_object *entry = record();
    ck_assert_str_eq(json_get_string(entry, "id"), api_id());
    ck_assert_str_eq(json_get_string(entry, "name"), "one");
    ck_assert_str_eq(json_get_string(entry, "status"), "running");
    ck_assert_str_eq(json_get_string(entry, "goal"), "running");
    ck_assert_ptr_null(json_get(entry, "holder"));
}
END_TEST

START_TEST(the_revision_grows_with_work_and_not_with_looks)
{
    api_deploy("{}");
    uint64_t before = revision();
    ck_assert_uint_gt(before, 0);
    api_expect_status("running");
    memories_cluster_status_free(memories_status(context, "one", NULL));
    ck_assert_int_eq(memories_remark(context, "one", "robot", "looked", NULL), 0);
    ck_assert_uint_eq(revision(), before);
    api_expect(memories_stop(context, "one", 0, NULL), NULL, "stopped");
    ck_assert_uint_gt(revision(), before);
    AUTO_JSON json_object *entry = record();
    ck_assert_str_eq(json_get_string(entry, "goal"), "stopped");
}
END_TEST

START_TEST(records_follow_the_work_of_another_context)
{
    api_deploy("{}");
    uint64_t before = revision();
    ck_assert_uint_eq(revision(), before);
    memories_context *other = api_context(NULL, NULL);
    api_expect(memories_stop(other, "one", 0, NULL), NULL, "stopped");
    memories_context_free(other);
    ck_assert_uint_gt(revision(), before);
}
END_TEST

START_TEST(records_tell_of_interrupted_work)
{
    api_deploy("{fake_nodes: 2, fake_max_unavailable: 1}");
    api_cancel_at("stop node/node1");
    ck_assert_ptr_null(memories_restart(context, "one", NULL, 0, NULL));
    AUTO_JSON json_object *entry = record();
    ck_assert_str_eq(json_get_string(entry, "status"), "interrupted");
}
END_TEST

START_TEST(records_tell_whose_work_was_the_last)
{
    api_deploy("{}");
    set_purpose(context, 0);
    restart(context);
    AUTO_JSON json_object *with_purpose = record();
    assert_json(json_get(with_purpose, "last_work"), "{'is_before_boot': false, 'program': 'robot'}");
    ck_assert_int_eq(memories_context_set_purpose(context, NULL, NULL), 0);
    restart(context);
    AUTO_JSON json_object *without = record();
    assert_json(json_get(without, "last_work"), "{'is_before_boot': false}");
}
END_TEST

static const struct {
    const char *config, *care;
} wishes[] = {
    { "{}", "{'healing': {'after_s': 120}}" },
    { "{healing: true, notify: {}}", "{'healing': {'after_s': 120}}" },
    { "{healing: false}", "{}" },
    { "{healing: {after: 45}}", "{'healing': {'after_s': 45}}" },
    { "{healing: {after: 45s}}", "{'healing': {'after_s': 45}}" },
    { "{healing: {after: 3h}}", "{'healing': {'after_s': 10800}}" },
    { "{healing: {after: 999999d}}", "{'healing': {'after_s': 86399913600}}" },
    { "{healing: false, scaling: {target_cpu_utilization: 50}}", "{'scaling': true}" },
    { "{healing: false, scaling: {scale_up_cooldown: 50}}", "{}" },
    { "{healing: false, notify: {webhook: 'https://example.com/a', mail: [a@example.com]}}",
      "{'notify': {'webhook': 'https://example.com/a', 'mail': ['a@example.com']}}" },
};

START_TEST(wishes_have_their_defaults_and_times_in_seconds)
{
    api_deploy(wishes[_i].config);
    AUTO_JSON json_object *care = take_json(memories_care(context, "one", NULL));
    ck_assert(json_object_is_type(json_get(care, "is_cheap"), json_type_boolean));
    json_object_object_del(care, "is_cheap");
    assert_json(care, wishes[_i].care);
}
END_TEST

/* ---- Who looks after them ---- */

static bool status_warns(void)
{
    memories_cluster_status *status = memories_status(context, "one", NULL);
    ck_assert_ptr_nonnull(status);
    bool warns =
        strstr(memories_cluster_status_json(status), "no agent is running, but the agent is needed for `healing`;");
    memories_cluster_status_free(status);
    return warns;
}

START_TEST(one_context_at_a_time_looks_after_a_state_directory)
{
    api_deploy("{healing: true}");
    ck_assert_str_eq(memories_context_state_dir(context), api_state_dir);
    ck_assert(status_warns());
    memories_context *first = api_context(NULL, NULL);
    ck_assert_int_eq(memories_care_begin(first, NULL), 0);
    ck_assert_int_eq(memories_care_begin(first, NULL), 0);
    ck_assert(!status_warns());
    ck_assert_int_eq(memories_care_begin(context, NULL), MEMORIES_BUSY); /* the look at the lock has not ended it */
    memories_context_free(first);
    ck_assert(status_warns());
    ck_assert_int_eq(memories_care_begin(context, NULL), 0);
    ck_assert(!status_warns());
}
END_TEST

START_TEST(looking_after_ends_with_a_killed_process)
{
    pid_t child = fork();
    ck_assert_int_ge(child, 0);
    if (!child) {
        if (!memories_care_begin(api_context(NULL, NULL), NULL))
            raise(SIGKILL);
        _exit(EXIT_FAILURE);
    }
    int status;
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert(WIFSIGNALED(status));
    ck_assert_int_eq(memories_care_begin(context, NULL), 0);
}
END_TEST

/* ---- Remarks and arguments ---- */

START_TEST(a_remark_is_in_the_audit_trail)
{
    api_deploy("{}");
    ck_assert_int_eq(memories_remark(context, "one", "robot", "all is \"well\"", NULL), 0);
    AUTO_JSON json_object *detail = json_tokener_parse(api_audit("remark"));
    assert_json(detail, "{'program': 'robot', 'text': 'all is \"well\"'}");
}
END_TEST

START_TEST(wrong_arguments_are_refused)
{
    api_deploy("{}");
    AUTO_FREE char *too_long = text_format("%*s", MEMORIES_REMARK_BYTES_MAX + 1, "");
    ck_assert_int_eq(memories_remark(context, "other", "robot", "text", NULL), MEMORIES_NOT_FOUND);
    ck_assert_int_eq(memories_remark(context, NULL, "robot", "text", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark(NULL, "one", "robot", "text", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark(context, "one", NULL, "text", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark(context, "one", too_long + 1, "text", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark(context, "one", "robot", "", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark(context, "one", "robot", too_long, NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark_about(context, "one", "robot", "", NULL, "text", NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_remark_about(context, "one", "robot", "kind", too_long, "text", NULL), MEMORIES_INVALID);
    ck_assert_ptr_null(api_audit("remark"));
    ck_assert_int_eq(memories_remark(context, "one", "robot", too_long + 1, NULL), 0);

    ck_assert_ptr_null(memories_care(context, "other", NULL));
    ck_assert_ptr_null(memories_care(context, NULL, NULL));
    ck_assert_ptr_null(memories_care(NULL, "one", NULL));
    ck_assert_ptr_null(memories_records(NULL, NULL));
    ck_assert_ptr_null(memories_context_state_dir(NULL));
    ck_assert_int_eq(memories_care_begin(NULL, NULL), MEMORIES_INVALID);
    ck_assert_int_eq(memories_context_set_purpose(NULL, NULL, NULL), MEMORIES_INVALID);
}
END_TEST

static const struct memories_purpose wrong_purposes[] = {
    { sizeof(struct memories_purpose), 0, NULL, REASON, 0 },
    { sizeof(struct memories_purpose), 0, "robot", "", 0 },
    { sizeof(struct memories_purpose), 1, "robot", REASON, 0 },
    { offsetof(struct memories_purpose, revision), 0, "robot", REASON, 0 },
};

START_TEST(a_wrong_purpose_leaves_the_former_one)
{
    api_deploy("{}");
    set_purpose(context, 0);
    ck_assert_int_eq(memories_context_set_purpose(context, &wrong_purposes[_i], NULL), MEMORIES_INVALID);
    restart(context);
    ck_assert_ptr_nonnull(api_audit("remark"));
}
END_TEST

/* ---- Purposes ---- */

START_TEST(work_is_refused_if_somebody_has_come_first)
{
    api_deploy("{}");
    uint64_t decided_at = revision();
    api_expect(memories_stop(context, "one", 0, NULL), NULL, "stopped");
    uint64_t after_stop = revision();
    set_purpose(context, decided_at);
    memories_context_set_busy_timeout(context, 100000); /* to wait would not help */
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_start(context, "one", 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_BUSY);
    ck_assert_uint_eq(revision(), after_stop);
    ck_assert_ptr_null(api_audit("remark"));
    api_expect_status("stopped");

    ck_assert_int_eq(memories_context_set_purpose(context, NULL, NULL), 0);
    api_expect(memories_start(context, "one", 0, NULL), NULL, "running");
    ck_assert_ptr_null(api_audit("remark"));
}
END_TEST

START_TEST(its_own_work_does_not_outdate_a_purpose)
{
    api_deploy("{}");
    memories_context *robot = api_context(NULL, NULL);
    set_purpose(robot, revision());
    restart(robot);
    restart(robot);
    AUTO_JSON json_object *detail = json_tokener_parse(api_audit("remark"));
    assert_json(detail, "{'program': 'robot', 'text': '" REASON "'}");
    restart(context);
    ck_assert_ptr_null(memories_restart(robot, "one", NULL, 0, NULL));
    memories_context_free(robot);
}
END_TEST

/* A thread that updates the deployment, and pauses in the middle of that until it may go on. */
struct worker {
    memories_context *context;
    memories_config *config;
    pthread_t thread;
    sem_t has_lease, may_go_on;
    bool has_paused;
    int code;
};

static void pause_once(const struct memories_event *event, void *user_data)
{
    struct worker *worker = user_data;
    if (event->kind != MEMORIES_EVENT_DONE || worker->has_paused)
        return;
    worker->has_paused = true;
    sem_post(&worker->has_lease);
    sem_wait(&worker->may_go_on);
}

static void *work(void *user_data)
{
    struct worker *worker = user_data;
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment_free(memories_update(worker->context, "one", worker->config, 0, &error));
    worker->code = memories_error_code(error);
    return NULL;
}

static void worker_start(struct worker *worker, bool has_purpose, const char *config)
{
    *worker = (struct worker){ .context = api_context(pause_once, worker), .config = api_config("fake", config) };
    sem_init(&worker->has_lease, 0, 0);
    sem_init(&worker->may_go_on, 0, 0);
    if (has_purpose)
        set_purpose(worker->context, revision());
    ck_assert_int_eq(pthread_create(&worker->thread, NULL, work, worker), 0);
    sem_wait(&worker->has_lease);
}

/* Returns how its update has ended. */
static int worker_end(struct worker *worker)
{
    sem_post(&worker->may_go_on);
    pthread_join(worker->thread, NULL);
    memories_context_free(worker->context);
    memories_config_free(worker->config);
    return worker->code;
}

/* A person, who lets the worker go on when told of it. */
struct person {
    struct worker *worker;
    char *told;
};

static void listen_for_wait(const struct memories_event *event, void *user_data)
{
    struct person *person = user_data;
    if (!event->operation || strcmp(event->operation, "wait") != 0)
        return;
    ck_assert_ptr_null(person->told);
    person->told = strdup(event->text);
    sem_post(&person->worker->may_go_on);
}

START_TEST(a_person_waits_for_work_with_a_purpose)
{
    api_deploy("{}");
    struct worker worker;
    worker_start(&worker, true, "{fake_content: new}");
    AUTO_JSON json_object *entry = record();
    ck_assert_str_eq(json_get_string(json_get(entry, "holder"), "program"), "robot");
    ck_assert_str_eq(json_get_string(json_get(entry, "holder"), "reason"), REASON);

    struct person person = { .worker = &worker };
    memories_context *own = api_context(listen_for_wait, &person);
    restart(own);
    ck_assert_int_eq(worker_end(&worker), 0);
    ck_assert_str_eq(person.told, "waiting for the robot, which is " REASON);
    free(person.told);
    memories_context_free(own);
}
END_TEST

START_TEST(stop_and_delete_interrupt_work_with_a_purpose)
{
    api_deploy("{}");
    struct worker worker;
    worker_start(&worker, true, "{fake_content: new, fake_converge_ms: 100000000}");
    struct person person = { .worker = &worker };
    memories_context *own = api_context(listen_for_wait, &person);
    AUTO_ERROR memories_error *error = NULL;
    memories_deployment *ended = (_i ? memories_delete : memories_stop)(own, "one", 0, &error);
    api_expect(ended, error, _i ? "deleted" : "stopped");
    ck_assert_int_eq(worker_end(&worker), MEMORIES_CANCELLED);
    ck_assert_str_eq(person.told, "interrupting the robot, which is " REASON);
    free(person.told);
    memories_context_free(own);
}
END_TEST

static void cancel_at_wait(const struct memories_event *event, void *user_data)
{
    if (event->operation && !strcmp(event->operation, "wait"))
        memories_cancel(*(memories_context **)user_data);
}

START_TEST(a_person_can_give_up_waiting)
{
    api_deploy("{}");
    struct worker worker;
    worker_start(&worker, true, "{fake_content: new}");
    memories_context *own = api_context(cancel_at_wait, &own);
    AUTO_ERROR memories_error *cancelled = NULL, *timed_out = NULL;
    ck_assert_ptr_null(memories_restart(own, "one", NULL, 0, &cancelled));
    ck_assert_int_eq(memories_error_code(cancelled), MEMORIES_CANCELLED);
    memories_context_free(own);

    memories_context_set_timeout(context, 1);
    ck_assert_ptr_null(memories_restart(context, "one", NULL, 0, &timed_out));
    ck_assert_int_eq(memories_error_code(timed_out), MEMORIES_BUSY);
    ck_assert_str_eq(memories_error_cause(timed_out), "robot: " REASON);
    ck_assert_int_eq(worker_end(&worker), 0);
}
END_TEST

/* _i: whether the holder has a purpose too. */
START_TEST(work_with_a_purpose_neither_waits_nor_interrupts)
{
    api_deploy("{}");
    struct worker worker;
    worker_start(&worker, _i, "{fake_content: new}");
    set_purpose(context, revision());
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_stop(context, "one", 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_BUSY);
    ck_assert_int_eq(memories_remark(context, "one", "robot", "a remark needs no lease", NULL), 0);
    ck_assert_int_eq(worker_end(&worker), 0);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("care");
    TCase *cases = tcase_create("care");
    tcase_set_timeout(cases, 60);
    tcase_add_checked_fixture(cases, api_set_up, api_tear_down);
    tcase_add_test(cases, records_ask_no_provider);
    tcase_add_test(cases, the_revision_grows_with_work_and_not_with_looks);
    tcase_add_test(cases, records_follow_the_work_of_another_context);
    tcase_add_test(cases, records_tell_of_interrupted_work);
    tcase_add_test(cases, records_tell_whose_work_was_the_last);
    tcase_add_loop_test(cases, wishes_have_their_defaults_and_times_in_seconds, 0, ARRAY_COUNT(wishes));
    tcase_add_test(cases, one_context_at_a_time_looks_after_a_state_directory);
    tcase_add_test(cases, looking_after_ends_with_a_killed_process);
    tcase_add_test(cases, a_remark_is_in_the_audit_trail);
    tcase_add_test(cases, wrong_arguments_are_refused);
    tcase_add_loop_test(cases, a_wrong_purpose_leaves_the_former_one, 0, ARRAY_COUNT(wrong_purposes));
    tcase_add_test(cases, work_is_refused_if_somebody_has_come_first);
    tcase_add_test(cases, its_own_work_does_not_outdate_a_purpose);
    tcase_add_test(cases, a_person_waits_for_work_with_a_purpose);
    tcase_add_loop_test(cases, stop_and_delete_interrupt_work_with_a_purpose, 0, 2);
    tcase_add_test(cases, a_person_can_give_up_waiting);
    tcase_add_loop_test(cases, work_with_a_purpose_neither_waits_nor_interrupts, 0, 2);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
