/* test_plugin.c - reports and results of in-tree plugins (sdk/kit/plugin.c) */
#include <check.h>
#include <errno.h>
#include <string.h>

#include <memories/kit/run.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;

static void setup(void)
{
    fake_host_reset();
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
}

static void teardown(void)
{
    fake_call_free(call);
}

START_TEST(fail_reports_everything_and_returns_the_code)
{
    ck_assert_int_eq(plugin_fail(call, MEMORIES_INVALID, "config.x", "do y", "found %d of %s", 2, "z"),
                     MEMORIES_INVALID);
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_int_eq(error->code, MEMORIES_INVALID);
    ck_assert_str_eq(error->message, "found 2 of z");
    ck_assert_str_eq(error->where, "config.x");
    ck_assert_str_eq(error->hint, "do y");
    ck_assert_ptr_null(error->cause);
}
END_TEST

START_TEST(errno_gives_code_and_cause)
{
    ck_assert_int_eq(plugin_fail_errno(call, EACCES, "/x", NULL, "/x can't be read"), MEMORIES_DENIED);
    ck_assert_str_eq(fake_call_error(call)->cause, "Permission denied");
    ck_assert_int_eq(plugin_fail_errno(call, ENOMEM, NULL, NULL, "x"), MEMORIES_NO_MEMORY);
    ck_assert_int_eq(plugin_fail_errno(call, ENOSPC, NULL, NULL, "x"), MEMORIES_FAILED);
}
END_TEST

START_TEST(results_are_given_and_freed)
{
    json_object *document = json_object_new_object();
    ck_assert_int_eq(json_set_string(document, "path", "a/b") | json_set_int(document, "count", 3), 0);
    ck_assert_int_eq(plugin_result(call, document), MEMORIES_OK);
    ck_assert_str_eq(fake_call_result_text(call), "{\"path\":\"a/b\",\"count\":3}");
    ck_assert_int_eq(plugin_result(call, NULL), MEMORIES_NO_MEMORY);
}
END_TEST

START_TEST(operations_are_answered)
{
    json_object *outputs = json_object_new_object();
    json_set_string(outputs, "address", "127.0.0.1");
    plugin_operation_result(call, 0, MEMORIES_STATE_READY, outputs, 0);
    plugin_operation_result(call, 1, MEMORIES_STATE_PENDING, NULL, 50);
    plugin_operation_fail(call, 2, MEMORIES_CAPACITY, "node/a", NULL, "no %s", "room");
    plugin_operation_fail_errno(call, 3, EPERM, NULL, NULL, "not allowed");
    ck_assert_str_eq(json_get_string(fake_call_answer(call, 0)->outputs, "address"), "127.0.0.1");
    ck_assert_uint_eq(fake_call_answer(call, 1)->poll_after_ms, 50);
    ck_assert_ptr_null(fake_call_answer(call, 1)->outputs);
    ck_assert_int_eq(fake_call_answer(call, 2)->error.code, MEMORIES_CAPACITY);
    ck_assert_str_eq(fake_call_answer(call, 2)->error.message, "no room");
    ck_assert_int_eq(fake_call_answer(call, 3)->error.code, MEMORIES_DENIED);
    ck_assert_ptr_null(fake_call_answer(call, 4));
}
END_TEST

static const struct {
    const char *text;
    int32_t code;
    const char *message;
} bad_documents[] = {
    { "", MEMORIES_INTERNAL, "the request is not valid JSON: unexpected end of data" },
    { "{\"a\":1", MEMORIES_INTERNAL, "the request is not valid JSON: unexpected end of data" },
    { "{} x", MEMORIES_INTERNAL, "the request is not valid JSON: unexpected character" },
    { "{\"version\":2}", MEMORIES_UNSUPPORTED,
      "the request has version 2, but this plugin supports only versions up to 1" },
    { "[]", MEMORIES_INTERNAL, "the request is not a JSON object" },
};

START_TEST(bad_documents_are_refused)
{
    ck_assert_ptr_null(plugin_parse(call, bad_documents[_i].text, "request"));
    ck_assert_int_eq(fake_call_error(call)->code, bad_documents[_i].code);
    ck_assert_str_eq(fake_call_error(call)->message, bad_documents[_i].message);
}
END_TEST

START_TEST(good_documents_are_parsed)
{
    json_object *document = plugin_parse(call, "{\"version\":1,\"a\":[true,\"ü\",7,null]}", "request");
    json_object *array = json_get_array(document, "a");
    ck_assert_uint_eq(json_count(array), 4);
    ck_assert_str_eq(json_object_get_string(json_at(array, 1)), "ü");
    ck_assert_ptr_null(json_at(array, 4));
    ck_assert_ptr_null(json_get_string(document, "a"));
    ck_assert_int_eq(json_get_int(document, "b", 5), 5);
    ck_assert_ptr_null(fake_call_error(call));
    json_object_put(document);
}
END_TEST

START_TEST(setters_report_a_missing_container)
{
    ck_assert_int_eq(json_set_string(NULL, "x", "y"), MEMORIES_NO_MEMORY);
    ck_assert_int_eq(json_add_string(NULL, "y"), MEMORIES_NO_MEMORY);
    ck_assert_ptr_null(json_set_new_object(NULL, "x"));
    ck_assert_ptr_null(json_add_new_object(NULL));
}
END_TEST

/* Objects that exist have these names. */
START_TEST(short_names_never_change)
{
    ck_assert_str_eq(plugin_short_name(call, "standalone/node/node1", 21), "standalone/node/node1");
    ck_assert_str_eq(plugin_short_name(call, "standalone/node/node1", 20), "standal-7738ff098cbb");
    ck_assert_str_eq(plugin_short_name(call, "standalone/node/node2", 20), "standal-7838ff098e6e");
    ck_assert_str_eq(plugin_short_name(call, "standalone/node/node1", 13), "7738ff098cbb");
    ck_assert_str_eq(plugin_short_name(call, "standalone/node/node1", 8), "ff098cbb");
    ck_assert_str_eq(plugin_short_name(call, "größenordnung/node1", 16), "gr-6eee6f32b5dd");
    ck_assert_ptr_null(plugin_short_name(call, NULL, 20));
}
END_TEST

static int32_t run_two(struct memories_call *given, const struct memories_command *const *commands, size_t count,
                       const struct memories_command_result **results)
{
    static const struct memories_command_result ended[] = {
        { .exit_code = 2, .messages = "first\nlast\r\n\n" },
        { .exit_code = -1, .messages = "", .error = "the node is off" },
    };
    ck_assert_uint_eq(count, 2);
    ck_assert_uint_eq(commands[0]->input_bytes, 3);
    ck_assert_str_eq(commands[1]->node, "node2");
    results[0] = &ended[0];
    results[1] = &ended[1];
    return MEMORIES_OK;
}

static int32_t run_with_host_of(size_t size, const struct memories_command_result **results)
{
    static const char *const words[] = { "cat", NULL };
    static struct memories_host host;
    host = *fake_host();
    host.size = (uint32_t)size;
    host.run = run_two;
    plugin_init(&host, call);
    struct memories_command commands[] = { plugin_command(NULL, words, "key"), plugin_command("node2", words, NULL) };
    return plugin_run(call, commands, 2, results);
}

START_TEST(commands_tell_why_they_failed)
{
    const struct memories_command_result *results[2], silent = { .exit_code = 1, .messages = "" }, good = { 0 };
    ck_assert_int_eq(run_with_host_of(sizeof(struct memories_host), results), MEMORIES_OK);
    ck_assert_str_eq(plugin_run_problem(call, results[0]), "exit code 2: last");
    ck_assert_str_eq(plugin_run_problem(call, results[1]), "the node is off");
    ck_assert_str_eq(plugin_run_problem(call, &silent), "exit code 1");
    ck_assert_ptr_null(plugin_run_problem(call, &good));
}
END_TEST

START_TEST(an_older_core_runs_no_commands)
{
    const struct memories_command_result *results[2];
    ck_assert_int_eq(run_with_host_of(offsetof(struct memories_host, run), results), MEMORIES_UNSUPPORTED);
    ck_assert_ptr_nonnull(strstr(fake_call_error(call)->message, "requires plugin ABI 1.3"));
}
END_TEST

START_TEST(no_command_runs_after_memory_ran_out)
{
    const struct memories_command_result *results[2];
    fake_host_fail_allocation(1);
    ck_assert_ptr_null(plugin_copy(call, "a word"));
    ck_assert_int_eq(run_with_host_of(sizeof(struct memories_host), results), MEMORIES_NO_MEMORY);
    plugin_begin();
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("plugin");
    tcase_add_checked_fixture(test_case, setup, teardown);
    tcase_add_test(test_case, fail_reports_everything_and_returns_the_code);
    tcase_add_test(test_case, errno_gives_code_and_cause);
    tcase_add_test(test_case, results_are_given_and_freed);
    tcase_add_test(test_case, operations_are_answered);
    tcase_add_loop_test(test_case, bad_documents_are_refused, 0, (int)ARRAY_COUNT(bad_documents));
    tcase_add_test(test_case, good_documents_are_parsed);
    tcase_add_test(test_case, setters_report_a_missing_container);
    tcase_add_test(test_case, short_names_never_change);
    tcase_add_test(test_case, commands_tell_why_they_failed);
    tcase_add_test(test_case, an_older_core_runs_no_commands);
    tcase_add_test(test_case, no_command_runs_after_memory_ran_out);
    Suite *suite = suite_create("plugin_common");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
