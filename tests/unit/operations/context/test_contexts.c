/* test_contexts.c - several contexts and one deployment: who has it, who waits, who stops whom; and what a program
 * reads */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

static memories_deployment *deploy(memories_context *with, const char *body, memories_error **error)
{
    memories_config *config = api_config("fake", body);
    ck_assert_int_eq(memories_config_set_name(config, "one", NULL), 0);
    memories_deployment *made = memories_deploy(with, config, 0, error);
    memories_config_free(config);
    return made;
}

static bool is_converging(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_PHASE && event->operation && !strcmp(event->operation, "converge");
}

/* ---- Who has it -------------------------------------------------------------------------------------------------- */

static void expect_this_process(int found, const struct memories_holder *holder)
{
    ck_assert_int_eq(found, 1);
    ck_assert_uint_eq(holder->pid, (uint32_t)getpid());
    ck_assert_ptr_nonnull(holder->user);
    ck_assert_ptr_nonnull(holder->host);
    ck_assert_uint_eq(strlen(holder->since), strlen("2026-02-25T12:34:56Z"));
}

static void look_and_interrupt(const struct memories_event *event, void *user_data)
{
    if (!is_converging(event))
        return;
    memories_context *other = *(memories_context **)user_data;
    struct memories_holder holder = MEMORIES_HOLDER_INIT;
    memories_deployment *shown = memories_show(other, "one", NULL);
    expect_this_process(memories_deployment_holder(shown, &holder), &holder);
    memories_deployment_free(shown);
    memories_deployment_list *list = memories_list(other, NULL);
    expect_this_process(memories_deployment_holder(memories_deployment_list_at(list, 0), &holder), &holder);
    memories_deployment_list_free(list);
    memories_cluster_status *status = memories_status(other, "one", NULL);
    expect_this_process(memories_cluster_status_holder(status, &holder), &holder);
    memories_cluster_status_free(status);

    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_delete(other, "one", 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_BUSY);
    expect_this_process(memories_error_holder(error, &holder), &holder);
    ck_assert_ptr_nonnull(strstr(memories_error_hint(error), "memories_interrupt"));
    ck_assert_int_eq(memories_interrupt(other, "one", NULL), 0);
}

START_TEST(another_context_sees_the_holder_and_stops_it)
{
    memories_context *other = api_context(NULL, NULL);
    memories_context *maker = api_context(look_and_interrupt, &other);
    memories_error *error = NULL;
    ck_assert_ptr_null(deploy(maker, "{fake_converge_ms: 600000}", &error));
    ck_assert_msg(memories_error_code(error) == MEMORIES_CANCELLED, "%s", memories_error_message(error));
    ck_assert_int_eq(memories_error_holder(error, NULL), 0);
    memories_error_free(error);
    memories_deployment *shown = memories_show(other, "one", NULL);
    ck_assert_str_eq(memories_deployment_status(shown), "interrupted");
    ck_assert_int_eq(memories_deployment_holder(shown, NULL), 0);
    memories_deployment_free(shown);
    /* Nobody is there to be stopped, and the next one is not. */
    ck_assert_int_eq(memories_interrupt(other, "one", NULL), 0);
    ck_assert_int_eq(memories_interrupt(other, "two", NULL), MEMORIES_NOT_FOUND);
    error = NULL;
    memories_deployment *gone = memories_delete(other, "one", 0, &error);
    api_expect(gone, error, "deleted");
    memories_context_free(maker);
    memories_context_free(other);
}
END_TEST

/* ---- Who waits --------------------------------------------------------------------------------------------------- */

struct waiter {
    memories_context *context;
    pthread_t thread;
    bool started;
};

static void *stop_it(void *user_data)
{
    struct waiter *waiter = user_data;
    memories_error *error = NULL;
    memories_deployment *stopped = memories_stop(waiter->context, "one", 0, &error);
    api_expect(stopped, error, "stopped");
    return NULL;
}

static void start_waiter(const struct memories_event *event, void *user_data)
{
    struct waiter *waiter = user_data;
    if (!is_converging(event) || waiter->started)
        return;
    waiter->started = true;
    ck_assert_int_eq(pthread_create(&waiter->thread, NULL, stop_it, waiter), 0);
}

START_TEST(a_busy_deployment_is_waited_for)
{
    struct waiter waiter = { .context = api_context(NULL, NULL) };
    memories_context_set_busy_timeout(waiter.context, 60);
    memories_context *maker = api_context(start_waiter, &waiter);
    memories_error *error = NULL;
    memories_deployment *made = deploy(maker, "{fake_converge_ms: 300}", &error);
    api_expect(made, error, "running");
    ck_assert_int_eq(pthread_join(waiter.thread, NULL), 0);
    api_expect_status("stopped");
    memories_context_free(maker);
    memories_context_free(waiter.context);
}
END_TEST

/* Between the moment when a call has read the record and that when it has the lease. */
static void update_meanwhile(const struct memories_event *event, void *user_data)
{
    int *updates = user_data;
    if (event->kind != MEMORIES_EVENT_LOG || strcmp(event->text, "opened") || (*updates)++)
        return;
    memories_config *config = api_config("fake", "{fake_nodes: 2, fake_machine: large}");
    memories_error *error = NULL;
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    api_expect(updated, error, "running");
    memories_config_free(config);
}

START_TEST(scaling_keeps_what_was_changed_meanwhile)
{
    api_deploy("{fake_nodes: 2, fake: {log_open: true}}");
    int updates = 0;
    memories_context *scaling = api_context(update_meanwhile, &updates);
    memories_error *error = NULL;
    memories_deployment *scaled =
        memories_scale(scaling, "one", &(struct memories_group_size){ "member", 3 }, 1, 0, &error);
    api_expect(scaled, error, "running");
    ck_assert_int_eq(updates, 1);
    ck_assert_str_eq(api_recorded("config"), "{\"fake_nodes\":3,\"fake_machine\":\"large\"}");
    memories_context_free(scaling);
}
END_TEST

static void cancel_a_waiter(const struct memories_event *event, void *user_data)
{
    struct waiter *waiter = user_data;
    if (!is_converging(event) || waiter->started)
        return;
    waiter->started = true;
    /* One that has a second, and waits no longer. */
    memories_context_set_busy_timeout(waiter->context, 1);
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_stop(waiter->context, "one", 0, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_BUSY);
}

START_TEST(waiting_ends_when_its_time_is_over)
{
    struct waiter waiter = { .context = api_context(NULL, NULL) };
    memories_context *maker = api_context(cancel_a_waiter, &waiter);
    memories_error *error = NULL;
    memories_deployment *made = deploy(maker, "{fake_converge_ms: 10}", &error);
    api_expect(made, error, "running");
    ck_assert(waiter.started);
    memories_context_free(maker);
    memories_context_free(waiter.context);
}
END_TEST

/* ---- What a program reads ---------------------------------------------------------------------------------------- */

struct seen {
    uint32_t done, total;
    double progress;
};

static void expect_no_way_back(const struct memories_event *event, void *user_data)
{
    struct seen *seen = user_data;
    ck_assert_msg(event->done >= seen->done && event->total >= seen->total && event->progress >= seen->progress,
                  "after %u of %u (%g) came %s", seen->done, seen->total, seen->progress, event->json);
    ck_assert(event->done <= event->total && event->progress <= 1);
    *seen = (struct seen){ event->done, event->total, event->progress };
}

START_TEST(progress_never_goes_back)
{
    struct seen seen = { 0 };
    memories_context *watched = api_context(expect_no_way_back, &seen);
    memories_error *error = NULL;
    memories_deployment *made = deploy(watched, "{fake_nodes: 3, fake_converge_ms: 20}", &error);
    api_expect(made, error, "running");
    ck_assert_uint_eq(seen.done, 4); /* three nodes and their network */
    ck_assert_uint_eq(seen.total, 4);
    ck_assert_double_ge(seen.progress, 0.9);
    /* Nodes that go are another plan than those that come. */
    seen = (struct seen){ 0 };
    memories_config *config = api_config("fake", "{fake_nodes: 2, fake_machine: large}");
    memories_deployment *updated = memories_update(watched, "one", config, 0, &error);
    api_expect(updated, error, "running");
    ck_assert_uint_gt(seen.done, 0);
    memories_config_free(config);
    memories_context_free(watched);
}
END_TEST

START_TEST(endpoints_files_and_notes_have_accessors)
{
    memories_error *error = NULL;
    memories_deployment *made = deploy(context, "{fake_result: {endpoints: ['https://a:1', 'https://b:1']}}", &error);
    ck_assert_msg(made, "%s", memories_error_message(error));
    memories_deployment *shown = memories_show(context, "one", NULL);
    memories_deployment *const both[] = { made, shown };
    for (size_t i = 0; i < ARRAY_COUNT(both); i++) {
        ck_assert_uint_eq(memories_deployment_endpoint_count(both[i]), 2);
        ck_assert_str_eq(memories_deployment_endpoint(both[i], 1), "https://b:1");
        ck_assert_ptr_null(memories_deployment_endpoint(both[i], 2));
        ck_assert_int_eq(access(memories_deployment_ca_certificate_file(both[i]), R_OK), 0);
        ck_assert_int_eq(access(memories_deployment_client_certificate_file(both[i]), R_OK), 0);
        ck_assert_int_eq(access(memories_deployment_client_key_file(both[i]), R_OK), 0);
        ck_assert_uint_eq(memories_deployment_note_count(both[i]), 0);
        ck_assert_ptr_null(memories_deployment_note(both[i], 0));
        memories_deployment_free(both[i]);
    }
    ck_assert_uint_eq(memories_version_number(), MEMORIES_VERSION_NUMBER);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("contexts");
    TCase *tests = tcase_create("contexts");
    suite_add_tcase(suite, tests);
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, another_context_sees_the_holder_and_stops_it);
    tcase_add_test(tests, a_busy_deployment_is_waited_for);
    tcase_add_test(tests, scaling_keeps_what_was_changed_meanwhile);
    tcase_add_test(tests, waiting_ends_when_its_time_is_over);
    tcase_add_test(tests, progress_never_goes_back);
    tcase_add_test(tests, endpoints_files_and_notes_have_accessors);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
