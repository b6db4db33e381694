/* test_arguments.c - what the library does with arguments that it can't use: it says so, and touches nothing */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "operations/context/context.h"
#include "tests/unit/support/api_fixture.h"

static void expect_refused(const char *call, intptr_t result, memories_error *error, const char *message)
{
    ck_assert_msg(!result || result == MEMORIES_INVALID, "%s gave %lld", call, (long long)result);
    ck_assert_msg(memories_error_code(error) == MEMORIES_INVALID, "%s: %s", call, memories_error_message(error));
    ck_assert_msg(!strcmp(memories_error_message(error), message), "%s: %s", call, memories_error_message(error));
    ck_assert_ptr_nonnull(memories_error_hint(error));
    memories_error_free(error);
}

/* `call` uses &error, and returns a pointer or a code. */
#define REFUSED(message, call)                         \
    do {                                               \
        memories_error *error = NULL;                  \
        intptr_t result = (intptr_t)(call);            \
        expect_refused(#call, result, error, message); \
    } while (0)

static int ignore_line(const struct memories_log_line *line, void *user_data)
{
    (void)line;
    (void)user_data;
    return 0;
}

static int ignore_log(const char *node, const char *bytes, size_t count, void *user_data)
{
    (void)node;
    (void)bytes;
    (void)count;
    (void)user_data;
    return 0;
}

START_TEST(null_is_refused_by_name)
{
    memories_config *config = api_config("fake", "{}");
    REFUSED("path is NULL", memories_config_load(context, NULL, &error));
    REFUSED("text is NULL", memories_config_parse(context, NULL, 0, "name", &error));
    REFUSED("name is NULL", memories_config_parse(context, "", 0, NULL, &error));
    REFUSED("config is NULL", memories_config_set(NULL, "a=b", &error));
    REFUSED("assignment is NULL", memories_config_set(config, NULL, &error));
    REFUSED("topology is NULL", memories_config_set_topology(config, NULL, &error));
    REFUSED("provider is NULL", memories_config_set_provider(config, NULL, &error));
    REFUSED("name is NULL", memories_config_set_name(config, NULL, &error));
    REFUSED("name is NULL", memories_config_set_secret(config, NULL, "value", &error));
    REFUSED("config is NULL", memories_validate(context, NULL, NULL, &error));
    REFUSED("topology is NULL", memories_schema(context, NULL, "fake", &error));
    REFUSED("provider is NULL", memories_schema(context, "fake", NULL, &error));
    REFUSED("config is NULL", memories_plan(context, NULL, &error));
    REFUSED("config is NULL", memories_plan_update(context, "one", NULL, &error));
    REFUSED("id is NULL", memories_plan_update(context, NULL, config, &error));
    REFUSED("config is NULL", memories_deploy(context, NULL, 0, &error));
    REFUSED("config is NULL", memories_update(context, "one", NULL, 0, &error));
    REFUSED("id is NULL", memories_update(context, NULL, config, 0, &error));
    REFUSED("id is NULL", memories_scale(context, NULL, &(struct memories_group_size){ "node", 1 }, 1, 0, &error));
    REFUSED("sizes is NULL", memories_scale(context, "one", NULL, 1, 0, &error));
    REFUSED("group is NULL", memories_scale(context, "one", &(struct memories_group_size){ NULL, 1 }, 1, 0, &error));
    REFUSED("id is NULL", memories_heal(context, NULL, NULL, 0, &error));
    REFUSED("id is NULL", memories_plan_heal(context, NULL, NULL, &error));
    REFUSED("id is NULL", memories_rotate(context, NULL, NULL, 0, &error));
    REFUSED("id is NULL", memories_actions(context, NULL, &error));
    REFUSED("name is NULL", memories_action(context, "x", NULL, NULL, 0, &error));
    REFUSED("id is NULL", memories_defragment(context, NULL, 0, &error));
    REFUSED("id is NULL", memories_stop(context, NULL, 0, &error));
    REFUSED("id is NULL", memories_start(context, NULL, 0, &error));
    REFUSED("id is NULL", memories_delete(context, NULL, 0, &error));
    REFUSED("id is NULL", memories_resume(context, NULL, 0, &error));
    REFUSED("config is NULL", memories_doctor(context, NULL, &error));
    REFUSED("config is NULL", memories_discover(context, NULL, &error));
    REFUSED("config is NULL", memories_recover(context, "one", NULL, &error));
    REFUSED("id is NULL", memories_recover(context, NULL, config, &error));
    REFUSED("id is NULL", memories_show(context, NULL, &error));
    REFUSED("id is NULL", memories_audit(context, NULL, &error));
    REFUSED("id is NULL", memories_audit_last(context, NULL, 1, &error));
    REFUSED("id is NULL", memories_secret(context, NULL, "name", &error));
    REFUSED("name is NULL", memories_secret(context, "one", NULL, &error));
    REFUSED("id is NULL", memories_status(context, NULL, &error));
    REFUSED("id is NULL", memories_services_get(context, NULL, &error));
    REFUSED("id is NULL", memories_metrics_get(context, NULL, NULL, NULL, NULL, 0, &error));
    REFUSED("id is NULL", memories_logs(context, NULL, NULL, 0, 0, ignore_log, NULL, &error));
    REFUSED("on_log is NULL", memories_logs(context, "one", NULL, 0, 0, NULL, NULL, &error));
    REFUSED("id is NULL", memories_log_lines(context, NULL, NULL, ignore_line, NULL, &error));
    REFUSED("on_line is NULL", memories_log_lines(context, "one", NULL, NULL, NULL, &error));
    REFUSED("plugin is NULL", memories_isolate_plugin(context, NULL, &error));
    REFUSED("plugin is NULL", memories_trace_plugin(context, NULL, 2, &error));
    REFUSED("fault is NULL", memories_fault_plugin(context, NULL, &error));
    memories_config_free(config);
}
END_TEST

/* What every call needs, through the different ways on which they come to it. */
static void expect_context_refused(memories_context *none, const char *message)
{
    memories_config *config = api_config("fake", "{}");
    REFUSED(message, memories_validate(none, config, NULL, &error));
    REFUSED(message, memories_schema(none, "fake", "fake", &error));
    REFUSED(message, memories_plan(none, config, &error));
    REFUSED(message, memories_deploy(none, config, 0, &error));
    REFUSED(message, memories_update(none, "one", config, 0, &error));
    REFUSED(message, memories_heal(none, "one", NULL, 0, &error));
    REFUSED(message, memories_delete(none, "one", 0, &error));
    REFUSED(message, memories_doctor(none, config, &error));
    REFUSED(message, memories_discover(none, config, &error));
    REFUSED(message, memories_recover(none, "fake-fake-1", config, &error));
    REFUSED(message, memories_show(none, "one", &error));
    REFUSED(message, memories_list(none, &error));
    REFUSED(message, memories_audit(none, "one", &error));
    REFUSED(message, memories_status(none, "one", &error));
    REFUSED(message, memories_logs(none, "one", NULL, 0, 0, ignore_log, NULL, &error));
    REFUSED(message, memories_plugins(none, &error));
    REFUSED(message, memories_isolate_plugin(none, "fake", &error));
    memories_config_free(config);
}

START_TEST(without_a_context_every_call_is_refused)
{
    expect_context_refused(NULL, "context is NULL");
    memories_context_free(NULL);
    memories_context_set_timeout(NULL, 1);
    memories_cancel(NULL);
}
END_TEST

START_TEST(what_is_null_has_no_fields)
{
    ck_assert_ptr_null(memories_config_topology(NULL));
    ck_assert_ptr_null(memories_config_json(NULL));
    ck_assert_ptr_null(memories_deployment_id(NULL));
    ck_assert_ptr_null(memories_deployment_json(NULL));
    ck_assert_ptr_null(memories_deployment_leader_node(NULL));
    ck_assert_ptr_null(memories_deployment_resource_key(NULL, 0));
    ck_assert_uint_eq(memories_deployment_worker_count(NULL), 0);
    ck_assert_uint_eq(memories_deployment_list_count(NULL), 0);
    ck_assert_ptr_null(memories_deployment_list_at(NULL, 0));
    ck_assert_ptr_null(memories_cluster_status_leader(NULL));
    ck_assert_uint_eq(memories_cluster_status_member_count(NULL), 0);
    ck_assert_uint_eq(memories_services_count(NULL), 0);
    ck_assert_ptr_null(memories_services_name(NULL, 0));
    ck_assert_uint_eq(memories_metrics_count(NULL), 0);
    ck_assert_ptr_null(memories_metrics_name(NULL, 0));
    ck_assert_uint_eq(memories_metrics_point_count(NULL, 0), 0);
}
END_TEST

START_TEST(options_have_a_size_that_some_version_had)
{
    struct memories_context_options options = { .state_dir = api_state_dir };
    REFUSED("the `size` field of struct memories_context_options has the invalid value 0",
            memories_context_new(&options, &error));
    struct memories_heal_options heal = { .force_new_cluster = "node1" };
    REFUSED("the `size` field of struct memories_heal_options has the invalid value 0",
            memories_heal(context, "one", &heal, 0, &error));
    struct memories_rotate_options rotation = { .flags = MEMORIES_ROTATE_AUTHORITY };
    REFUSED("the `size` field of struct memories_rotate_options has the invalid value 0",
            memories_rotate(context, "one", &rotation, 0, &error));
    struct memories_log_options logs = { .node = "node1" };
    REFUSED("the `size` field of struct memories_log_options has the invalid value 0",
            memories_log_lines(context, "one", &logs, ignore_line, NULL, &error));
    struct memories_autoscale_options loop = { .flags = MEMORIES_AUTOSCALE_ONCE };
    REFUSED("the `size` field of struct memories_autoscale_options has the invalid value 0",
            memories_autoscale(context, "one", &loop, &error));
    /* A program that was built for a later version, whose options have a field more. */
    struct {
        struct memories_context_options known;
        void *later;
    } grown = { { .size = sizeof grown, .state_dir = api_state_dir }, NULL };
    memories_context *made = memories_context_new(&grown.known, NULL);
    ck_assert_ptr_nonnull(made);
    memories_context_free(made);
    grown.later = &grown;
    REFUSED("struct memories_context_options has fields set that this version of memories does not support",
            memories_context_new(&grown.known, &error));
}
END_TEST

START_TEST(flags_of_a_later_version_do_nothing)
{
    api_deploy("{}");
    const char *message = "this version of memories does not support the flag 0x80000000 in this call";
    const uint32_t dry_run = 0x80000000 | MEMORIES_NO_WAIT;
    memories_config *config = api_config("fake", "{}");
    REFUSED(message, memories_deploy(context, config, dry_run, &error));
    REFUSED(message, memories_update(context, "one", config, dry_run, &error));
    REFUSED(message, memories_scale(context, "one", &(struct memories_group_size){ "node", 1 }, 1, dry_run, &error));
    REFUSED(message, memories_heal(context, "one", NULL, dry_run, &error));
    REFUSED(message, memories_rotate(context, "one", NULL, dry_run, &error));
    REFUSED(message, memories_stop(context, "one", dry_run, &error));
    REFUSED(message, memories_start(context, "one", dry_run, &error));
    REFUSED(message, memories_resume(context, "one", dry_run, &error));
    REFUSED(message, memories_delete(context, "one", dry_run, &error));
    memories_config_free(config);
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.flags = 0x80000000;
    REFUSED(message, memories_context_new(&options, &error));
    struct memories_heal_options heal = MEMORIES_HEAL_OPTIONS_INIT;
    heal.flags = 0x80000000;
    REFUSED(message, memories_heal(context, "one", &heal, 0, &error));
    struct memories_rotate_options rotation = MEMORIES_ROTATE_OPTIONS_INIT;
    rotation.flags = 0x80000000;
    REFUSED(message, memories_rotate(context, "one", &rotation, 0, &error));
    struct memories_autoscale_options loop = MEMORIES_AUTOSCALE_OPTIONS_INIT;
    loop.flags = 0x80000000;
    REFUSED(message, memories_autoscale(context, "one", &loop, &error));
    ck_assert_str_eq(api_events(), "");
    api_expect_status("running");
}
END_TEST

/* In a child of fork(): 0 when all is as it should be. */
static void use_inherited(memories_context *inherited)
{
    AUTO_FREE char *message = text_format(
        "this context belongs to process %d, and can't be used in a child process after fork()", (int)getppid());
    expect_context_refused(inherited, message);

    /* A child must not close the parent's database and HTTP client. This copy keeps them reachable for a leak check. */
    [[maybe_unused, gnu::used]] static volatile struct memories_context of_parent;
    of_parent = *inherited;
    memories_context_free(inherited);

    context = api_context(NULL, NULL);
    api_expect_status("running");
}

START_TEST(a_context_does_not_work_after_fork)
{
    api_deploy("{}");
    fflush(NULL);
    pid_t child = fork();
    ck_assert_int_ne(child, -1);
    if (!child) {
        use_inherited(context);
        _exit(0);
    }
    int status;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    ck_assert(WIFEXITED(status) && WEXITSTATUS(status) == 0);
    api_expect_status("running");
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("arguments");
    TCase *tests = tcase_create("arguments");
    suite_add_tcase(suite, tests);
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_add_test(tests, null_is_refused_by_name);
    tcase_add_test(tests, without_a_context_every_call_is_refused);
    tcase_add_test(tests, what_is_null_has_no_fields);
    tcase_add_test(tests, options_have_a_size_that_some_version_had);
    tcase_add_test(tests, flags_of_a_later_version_do_nothing);
    tcase_add_test(tests, a_context_does_not_work_after_fork);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
