/* test_nodes.c - how often the provider ssh has a node read whose host does not answer */
#include <check.h>
#include <stdlib.h>

#include "plugins/providers/ssh/provider.h"
#include "tests/unit/support/fake_host.h"

static struct memories_command_result answer_login(const struct memories_command *command, void *is_refusing)
{
    (void)command;
    if (*(bool *)is_refusing)
        return (struct memories_command_result){ .exit_code = 255,
                                                 .messages = "ssh: connect to host one port 22: Connection refused" };
    return (struct memories_command_result){ .output = "\nmemories-state absent\n" };
}

static struct fake_answer read_node(struct provider *provider)
{
    const struct memories_operation operation = {
        .size = sizeof operation, .key = "node/one", .type = NODE_TYPE, .outputs = "{'ssh': 'one', 'layout': 'a'}"
    };
    struct memories_call *call = fake_call_new();
    plugin_init(fake_host(), call);
    ck_assert_int_eq(nodes_read(provider, call, (const struct memories_operation *[]){ &operation }, 1), 0);
    struct fake_answer answer = *fake_call_answer(call, 0);
    fake_call_free(call);
    return answer;
}

START_TEST(the_pause_grows_until_the_host_answers)
{
    AUTO_JSON json_object *memory = json_object_new_object(), *hosts = json_tokener_parse("['one']");
    struct provider provider = {
        .deployment = "d", .hosts = hosts, .lock = PTHREAD_MUTEX_INITIALIZER, .memory = memory
    };
    bool is_refusing = true;
    fake_host_set_run(answer_login, &is_refusing);
    for (const uint32_t *ms = (const uint32_t[]){ 2000, 4000, 8000, 10000, 10000, 0 }; *ms; ms++)
        ck_assert_uint_eq(read_node(&provider).poll_after_ms, *ms);
    is_refusing = false;
    ck_assert_uint_eq(read_node(&provider).state, MEMORIES_STATE_ABSENT);
    is_refusing = true;
    ck_assert_uint_eq(read_node(&provider).poll_after_ms, 2000);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("nodes");
    TCase *tests = tcase_create("nodes");
    tcase_add_test(tests, the_pause_grows_until_the_host_answers);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
