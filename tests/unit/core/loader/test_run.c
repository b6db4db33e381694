/* test_run.c - host->run: input and output, limits, what a command leaves behind, logins, and the rules */
#include <check.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/resource.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/run.h"
#include "operations/pki/pki.h"
#include "tests/unit/support/valgrind.h"

#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })
#define SCRIPT(text) .words = WORDS("sh", "-c", text)
#define COMMAND(...) (&(struct memories_command){ .size = sizeof(struct memories_command), __VA_ARGS__ })

static struct plugin plugin;
static struct call_environment environment;
static struct memories_call call;
static atomic_int cancel;
static char directory[32];

/* The node is this machine, and the way to it fails like ssh. */
static int log_in(struct session *session, json_object *node, json_object *planned,
                  const struct memories_command *command, struct login *login, memories_error **error)
{
    *login = (struct login){ .arguments = calloc(4, sizeof(char *)), .exit_code = 255, .denied = "denied" };
    memcpy(login->arguments, command->words, 3 * sizeof(char *));
    return 0;
}

static void setup(void)
{
    static const struct invocation invocation = { .request = "{\"nodes\": [{\"name\": \"one\"}]}" };
    cancel = 0;
    plugin = (struct plugin){ .kind = MEMORIES_PLUGIN_TOPOLOGY, .name = (char *)"test" };
    environment = (struct call_environment){ .cancel = &cancel, .log_in = log_in };
    call = (struct memories_call){ &plugin, &environment, &invocation, .slot = "converge",
                                   .lock = PTHREAD_MUTEX_INITIALIZER };
    snprintf(directory, sizeof directory, "/tmp/memories-run-XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    ck_assert_int_eq(chdir(directory), 0);
}

static void teardown(void)
{
    call_object_clear(&call);
    directory_remove(directory, NULL);
}

static const struct memories_command_result *run(const struct memories_command *command)
{
    const struct memories_command_result *result;
    ck_assert_int_eq(call_host()->run(&call, &command, 1, &result), 0);
    return result;
}

static void assert_error(const struct memories_command *command, int32_t code, uint32_t reached, const char *text)
{
    const struct memories_command_result *result = run(command);
    ck_assert_int_eq(result->exit_code, -1);
    ck_assert_int_eq(result->error_code, code);
    ck_assert_uint_eq(result->reached, reached);
    ck_assert_str_eq(result->error, text);
}

static void assert_defect(const struct memories_command *command, const char *part)
{
    const struct memories_command *commands[] = { COMMAND(SCRIPT(": >ran")), command };
    const struct memories_command_result *results[2];
    ck_assert_int_eq(call_host()->run(&call, commands, 2, results), MEMORIES_INTERNAL);
    ck_assert_msg(strstr(memories_error_message(call.defect), part), "%s", memories_error_message(call.defect));
    ck_assert_int_ne(access("ran", F_OK), 0);
    memories_error_free(STEAL(call.defect));
}

static int32_t count_down(void *user_data, const char *bytes, size_t count)
{
    int64_t *left = user_data;
    *left -= (int64_t)count;
    return *left < 0;
}

START_TEST(streamed_output_has_no_limit)
{
    int64_t left = 3000000;
    struct memories_command *command =
        COMMAND(SCRIPT("head -c 3000000 /dev/zero"), .on_output = count_down, .user_data = &left);
    const struct memories_command_result *result = run(command);
    ck_assert_int_eq(result->exit_code, 0);
    ck_assert_uint_eq(result->output_bytes, 0);
    ck_assert_int_eq(left, 0);

    assert_error(command, MEMORIES_FAILED, 1, "the caller stopped reading the output of sh");

    command->size = offsetof(struct memories_command, on_output);
    assert_error(command, MEMORIES_FAILED, 1, "sh has written more than 1048576 bytes of output");
}
END_TEST

START_TEST(bytes_go_in_and_come_out)
{
    static char input[1 << 20];
    arc4random_buf(input, sizeof input);
    const struct memories_command_result *result =
        run(COMMAND(SCRIPT("cat; echo said >&2; exit 255"), .input = input, .input_bytes = sizeof input));
    ck_assert_int_eq(result->exit_code, 255);
    ck_assert(result->reached && !result->error_code && !result->error);
    ck_assert_uint_eq(result->output_bytes, sizeof input);
    ck_assert(!memcmp(result->output, input, sizeof input) && !result->output[sizeof input]);
    ck_assert_str_eq(result->messages, "said\n");
    ck_assert_str_eq(run(COMMAND(SCRIPT("printf 'as\\r\\nssh\\r\\n' >&2")))->messages, "as\nssh\n");
    ck_assert_int_eq(run(COMMAND(.words = WORDS("true"), .input = input, .input_bytes = sizeof input))->exit_code, 0);
    ck_assert_str_eq(run(COMMAND(.words = WORDS("cat")))->output, "");
}
END_TEST

START_TEST(only_the_last_messages_are_kept)
{
    const char *messages =
        run(COMMAND(SCRIPT("yes flood | head -n 2000000 >&2; test -p /dev/stderr && echo end >&2")))->messages;
    ck_assert_uint_eq(strlen(messages), 4090);
    ck_assert_mem_eq(messages, "flood\n", 6);
    ck_assert_str_eq(messages + 4086, "end\n");
}
END_TEST

START_TEST(ends_without_an_exit_code)
{
    if (can_test_failed_spawn())
        assert_error(COMMAND(.words = WORDS("/none")), MEMORIES_NOT_FOUND, 0,
                     "can't run /none: No such file or directory");
    assert_error(COMMAND(.words = WORDS("yes"), .max_output_bytes = 9), MEMORIES_FAILED, 1,
                 "yes has written more than 9 bytes of output");
    assert_error(COMMAND(SCRIPT("kill -9 $$")), MEMORIES_FAILED, 1, "sh ended with signal 9");
    assert_error(COMMAND(SCRIPT("yes >&2"), .timeout_ms = 100), MEMORIES_TIMEOUT, 1,
                 "sh did not finish within its time limit");
    assert_error(COMMAND(SCRIPT(":"), .node = "two"), MEMORIES_NOT_FOUND, 0, "there is no node \"two\"");
    assert_error(COMMAND(SCRIPT("exit 255"), .node = "one"), MEMORIES_TRANSIENT, 0, "memories can't log in to one");
    assert_error(COMMAND(SCRIPT("echo denied >&2; exit 255"), .node = "one"), MEMORIES_DENIED, 0,
                 "memories can't log in to one");
}
END_TEST

START_TEST(a_daemon_survives_and_is_not_waited_for)
{
    ck_assert_int_eq(run(COMMAND(SCRIPT("mkfifo pipe; (echo alive >pipe) &")))->exit_code, 0);
    ck_assert_str_eq(run(COMMAND(.words = WORDS("cat", "pipe")))->output, "alive\n");
}
END_TEST

START_TEST(there_is_no_terminal)
{
    ck_assert_int_eq(run(COMMAND(SCRIPT("test \"$(cut -d ' ' -f 6,7 /proc/$$/stat)\" = \"$$ 0\"")))->exit_code, 0);
}
END_TEST

static void ask_to_stop(int number)
{
    cancel = 1;
}

START_TEST(cancelling_ends_the_whole_group)
{
    const struct memories_command *command = COMMAND(SCRIPT("sleep 900 & echo $! >pid; kill -USR1 $PPID; wait"));
    const struct memories_command_result *result;
    signal(SIGUSR1, ask_to_stop);
    ck_assert_int_eq(call_host()->run(&call, &command, 1, &result), MEMORIES_CANCELLED);
    ck_assert_int_eq(memories_error_code(call.failure), MEMORIES_CANCELLED);
    cancel = 0;
    pid_t pid = (pid_t)strtol(run(COMMAND(.words = WORDS("cat", "pid")))->output, NULL, 10);
    ck_assert_int_gt(pid, 0);
    AUTO_FD int process = pidfd_open(pid, 0);
    ck_assert(process < 0 || poll(&(struct pollfd){ .fd = process, .events = POLLIN }, 1, -1) == 1);
}
END_TEST

START_TEST(the_deadline_ends_those_that_run_and_those_that_wait)
{
    const struct memories_command *sleep = COMMAND(.words = WORDS("sleep", "900"), .timeout_ms = 900000);
    const struct memories_command *commands[CHILDREN_AT_ONCE + 1];
    const struct memories_command_result *results[ARRAY_COUNT(commands)];
    for (size_t i = 0; i < ARRAY_COUNT(commands); i++)
        commands[i] = sleep;
    environment.deadline_ms = 1;
    ck_assert_int_eq(call_host()->run(&call, commands, ARRAY_COUNT(commands), results), 0);
    for (size_t i = 0; i < ARRAY_COUNT(commands); i++)
        ck_assert_int_eq(results[i]->error_code, MEMORIES_TIMEOUT);
    ck_assert(!results[CHILDREN_AT_ONCE]->reached);
}
END_TEST

/* The first one ends only when the last one has run. */
START_TEST(many_run_side_by_side_with_few_descriptors)
{
    enum { COUNT = 200 };
    struct memories_command cats[COUNT];
    const struct memories_command *commands[COUNT];
    const struct memories_command_result *results[COUNT];
    const char *const *cat = WORDS("cat");
    char texts[COUNT][8];
    for (int i = 0; i < COUNT; i++) {
        int bytes = snprintf(texts[i], sizeof texts[i], "%d", i);
        cats[i] = *COMMAND(.words = cat, .input = texts[i], .input_bytes = (uint32_t)bytes);
        commands[i] = &cats[i];
    }
    run(COMMAND(.words = WORDS("mkfifo", "pipe")));
    cats[0].words = WORDS("cat", "-", "pipe");
    cats[COUNT - 1].words = WORDS("sh", "-c", "cat; : >pipe");
    struct rlimit files;
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &files), 0);
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 40, files.rlim_max }), 0);
    ck_assert_int_eq(call_host()->run(&call, commands, COUNT, results), 0);
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
    for (int i = 0; i < COUNT; i++) {
        ck_assert_int_eq(results[i]->exit_code, 0);
        ck_assert_str_eq(results[i]->output, texts[i]);
    }
}
END_TEST

START_TEST(secret_arguments_of_actions_stay_out_of_words)
{
    AUTO_JSON json_object *hidden = environment.hidden = json_tokener_parse("[\"correct horse\"]");
    assert_defect(COMMAND(.words = WORDS("true", "-pcorrect horse")), "ran command 1 with a secret in its arguments");
    environment.hidden = NULL;
}
END_TEST

START_TEST(secrets_stay_out_of_words)
{
    environment.secrets = secrets_open(directory, "d", NULL);
    environment.get_secret = secrets_get;
    ck_assert_int_eq(secrets_renew(environment.secrets, NULL, NULL, 0, RENEW_NOTHING, NULL), 0);
    const char *key = call_host()->secret(&call, "secret:client/key", NULL);
    const char *certificate = call_host()->secret(&call, "secret:client/certificate", NULL);
    run_remember_secret(&call, "true");
    AUTO_FREE char *option = text_format("--key=%.*s", (int)strlen(key) - 1, key);
    assert_defect(COMMAND(.words = WORDS("true", option)), "ran command 1 with a secret in its arguments");
    ck_assert_int_eq(
        run(COMMAND(.words = WORDS("true", certificate), .input = key, .input_bytes = (uint32_t)strlen(key)))
            ->exit_code,
        0);
    secrets_free(environment.secrets);
}
END_TEST

START_TEST(broken_rules_run_nothing)
{
    assert_defect(NULL, "without a complete struct");
    assert_defect(&(struct memories_command){ .size = 8 }, "without a complete struct");
    assert_defect(COMMAND(.words = NULL), "without a program");
    assert_defect(COMMAND(SCRIPT(":"), .service = "web"), "without specifying the node");
    plugin.kind = MEMORIES_PLUGIN_PROVIDER;
    assert_defect(COMMAND(SCRIPT(":"), .node = "one"), "only topology plugins");
    for (const char *const *slot = WORDS("describe", "plan", "lower"); *slot; slot++) {
        call.slot = *slot;
        assert_defect(COMMAND(SCRIPT(":")), "must have no side effects");
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("run");
    TCase *tests = tcase_create("run");
    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_add_test(tests, bytes_go_in_and_come_out);
    tcase_add_test(tests, streamed_output_has_no_limit);
    tcase_add_test(tests, only_the_last_messages_are_kept);
    tcase_add_test(tests, ends_without_an_exit_code);
    tcase_add_test(tests, a_daemon_survives_and_is_not_waited_for);
    tcase_add_test(tests, there_is_no_terminal);
    tcase_add_test(tests, cancelling_ends_the_whole_group);
    tcase_add_test(tests, the_deadline_ends_those_that_run_and_those_that_wait);
    tcase_add_test(tests, many_run_side_by_side_with_few_descriptors);
    tcase_add_test(tests, secrets_stay_out_of_words);
    tcase_add_test(tests, secret_arguments_of_actions_stay_out_of_words);
    tcase_add_test(tests, broken_rules_run_nothing);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
