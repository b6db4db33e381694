/* test_parts.c - small things that the providers of clouds share: times, commands, user data */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/common/cloud/nodes/user_data.h"
#include "tests/unit/support/fake_host.h"

static struct memories_call *call;

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    ck_assert_int_eq(plugin_init(fake_host(), call), MEMORIES_OK);
}

static void tear_down(void)
{
    fake_call_free(call);
}

/* ---- Times ---- */

static const struct {
    const char *text;
    int64_t ms;
} times[] = {
    { "2026-02-25T12:34:56Z", 1772022896000 },
    { "2026-02-25T12:34:56UTC", 1772022896000 },
    { "2026-02-25T12:34:56.789Z", 1772022896000 },
    { "2026-02-25T14:34:56+02:00", 1772022896000 },
    { "2026-02-25T04:34:56.000-08:00", 1772022896000 },
    { "2026-02-25", 0 },
    { "2026-02-25T12:34:56", 0 },
    { "soon", 0 },
    { NULL, 0 },
};

START_TEST(times_are_read)
{
    ck_assert_int_eq(rfc3339_parse(times[_i].text), times[_i].ms);
}
END_TEST

START_TEST(times_are_written)
{
    ck_assert_str_eq(rfc3339_format(call, 1772022896789), "2026-02-25T12:34:56Z");
}
END_TEST

/* ---- Commands ---- */

static int32_t run(const char *line, const char **output)
{
    const struct command command = { line, "the command", "profile a", 60000 };
    return command_run(call, &command, output);
}

START_TEST(a_command_prints)
{
    const char *output;
    ck_assert_int_eq(run("printf 'a\\nb'", &output), MEMORIES_OK);
    ck_assert_str_eq(output, "a\nb");
    ck_assert_int_eq(run("exit 3", &output), MEMORIES_DENIED);
    ck_assert_str_eq(fake_call_error(call)->message, "the command failed with status 3");
    ck_assert_str_eq(fake_call_error(call)->where, "profile a");
}
END_TEST

static struct memories_host host;

/* Half an hour goes by between two looks at the clock. */
static int64_t hurrying_ms(struct memories_call *of)
{
    static int64_t now_ms;
    (void)of;
    return now_ms += 1800000;
}

/* It has closed what it prints to, so that nothing more will come, and would run on for an hour. */
START_TEST(a_command_that_runs_on_is_ended)
{
    char line[256], path[] = "/tmp/memories-command.XXXXXX";
    const char *output;
    ck_assert_int_eq(close(mkstemp(path)), 0);
    snprintf(line, sizeof line, "echo $$ >%s; exec sleep 3600 >&-", path);
    host = *fake_host();
    host.monotonic_ms = hurrying_ms;
    ck_assert_int_eq(plugin_init(&host, call), MEMORIES_OK);
    ck_assert_int_eq(run(line, &output), MEMORIES_TIMEOUT);
    ck_assert_str_eq(fake_call_error(call)->message, "the command timed out after 60 s");
    snprintf(line, sizeof line, "test ! -s %s || ! kill -0 $(cat %s) 2>/dev/null", path, path);
    ck_assert_int_eq(system(line), 0);
    unlink(path);
}
END_TEST

/* ---- User data ---- */

#define BOOTSTRAP "{\"bootstrap\": {\"files\": [{\"path\": \"%%c/key\", \"secret\": \"secret:a/key\"}%s]}}"

static const char *const node = "node1";

static json_object *inputs_with(const char *more)
{
    AUTO_FREE char *text = NULL;
    ck_assert_int_gt(asprintf(&text, BOOTSTRAP, more), 0);
    json_object *inputs = json_tokener_parse(text);
    ck_assert_ptr_nonnull(inputs);
    return inputs;
}

static int32_t fit(json_object *inputs, size_t most, bool takes_gzip, const char **data, size_t *count)
{
    const struct cloud_config config = { .hostname = node, .bootstrap = json_get_object(inputs, "bootstrap") };
    const struct user_data_limit limit = { "Cumulus", most, takes_gzip };
    return user_data_fit(call, &config, node, &limit, data, count);
}

START_TEST(only_what_is_large_is_compressed)
{
    AUTO_JSON json_object *inputs = inputs_with("");
    const char *text, *packed;
    size_t length, count;
    ck_assert_int_eq(fit(inputs, 1000000, true, &text, &length), MEMORIES_OK);
    ck_assert_uint_eq(length, strlen(text));
    ck_assert_int_eq(fit(inputs, 2 * length, true, &packed, &count), MEMORIES_OK);
    ck_assert_str_eq(packed, text);
    ck_assert_int_eq(fit(inputs, length, true, &packed, &count), MEMORIES_OK);
    ck_assert_uint_lt(count, length);
    ck_assert_int_eq(memcmp(packed, "\x1f\x8b", 2), 0);
}
END_TEST

START_TEST(what_a_cloud_does_not_take_is_told)
{
    AUTO_JSON json_object *inputs = inputs_with("");
    const char *data;
    size_t length, count;
    ck_assert_int_eq(fit(inputs, 1000000, false, &data, &length), MEMORIES_OK);
    ck_assert_int_eq(fit(inputs, length - 1, false, &data, &length), MEMORIES_OK); /* without indentation */
    ck_assert_int_eq(fit(inputs, length - 1, false, &data, &length), MEMORIES_OK); /* the compact form */
    ck_assert_int_eq(fit(inputs, length - 1, false, &data, &count), MEMORIES_INVALID);
    AUTO_FREE char *message = NULL;
    ck_assert_int_gt(
        asprintf(&message,
                 "the node's user data (its first-boot configuration) is %zu bytes, but Cumulus accepts at most "
                 "%zu",
                 length, length - 1),
        0);
    ck_assert_int_eq(strncmp(fake_call_error(call)->message, message, strlen(message)), 0);
    ck_assert_str_eq(fake_call_error(call)->where, "node/node1");
}
END_TEST

START_TEST(secrets_are_read_back)
{
    AUTO_JSON json_object *inputs = inputs_with("");
    size_t most = 1000000;
    for (int packed = 0; packed < 2; packed++) {
        AUTO_JSON json_object *secrets = json_object_new_object();
        const char *data;
        size_t count;
        ck_assert_int_eq(fit(inputs, most, true, &data, &count), MEMORIES_OK);
        ck_assert_int_eq(memcmp(data, "\x1f\x8b", 2) == 0, packed);
        ck_assert_int_eq(user_data_secrets(call, plugin_base64(call, data, count, 0), inputs, secrets), 0);
        ck_assert_str_eq(json_get_string(secrets, "secret:a/key"), "fake secret:a/key");
        most = count - 1;
    }
    AUTO_JSON json_object *none = json_object_new_object();
    ck_assert_int_eq(user_data_secrets(call, "bm90IG91cnM=", inputs, none), 0);
    ck_assert_int_eq(json_object_object_length(none), 0);
}
END_TEST

START_TEST(a_fingerprint_is_of_what_counts)
{
    static const char *const members[] = { "bootstrap", "swap_gb", NULL };
    AUTO_JSON json_object *one = inputs_with(""), *other = inputs_with(""),
                          *longer = inputs_with(", {\"path\": \"/a\"}");
    const char *hash = user_data_hash(call, one, members);
    ck_assert_uint_eq(strlen(hash), 16);
    ck_assert_int_eq(json_set_int(other, "address", 1), 0);
    ck_assert_str_eq(user_data_hash(call, other, members), hash);
    ck_assert_int_eq(json_set_int(other, "swap_gb", 1), 0);
    ck_assert_str_ne(user_data_hash(call, other, members), hash);
    ck_assert_str_ne(user_data_hash(call, longer, members), hash);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("cloud parts");
    TCase *tests = tcase_create("parts");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, times_are_read, 0, (int)ARRAY_COUNT(times));
    tcase_add_test(tests, times_are_written);
    tcase_add_test(tests, a_command_prints);
    tcase_add_test(tests, a_command_that_runs_on_is_ended);
    tcase_add_test(tests, only_what_is_large_is_compressed);
    tcase_add_test(tests, what_a_cloud_does_not_take_is_told);
    tcase_add_test(tests, secrets_are_read_back);
    tcase_add_test(tests, a_fingerprint_is_of_what_counts);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
