/* test_orphans.c - deleting a deployment while something that was asked for is in doubt */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/support/api_fixture.h"

/* For so long the cloud may hide what it has made. The deletion has to begin within that, also on a busy machine. */
#define HIDDEN_S "8"

static void set_up(void)
{
    setenv("MEMORIES_CONSISTENT_AFTER_S", HIDDEN_S, 1);
    api_set_up();
}

/* Another process ends in the middle of a request, without an answer: of its first one, or one node is there already.
 */
static void ask_and_crash(bool node_is_there, const char *request)
{
    pid_t child = fork();
    if (!child) {
        context = api_context(NULL, NULL); /* that of another process is refused */
        setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
        if (node_is_there)
            api_deploy("{fake_nodes: 1}");
        setenv("MEMORIES_FAKE_CRASH", request, 1);
        if (node_is_there)
            memories_scale(context, "one", &(struct memories_group_size){ "member", 2 }, 1, 0, NULL);
        else
            api_deploy("{fake_nodes: 1}");
        _exit(0);
    }
    int status = 0;
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert_msg(WIFSIGNALED(status), "it did not crash");
}

static void delete_one(void)
{
    memories_error *error = NULL;
    memories_deployment *deleted = memories_delete(context, "one", 0, &error);
    api_expect(deleted, error, "deleted");
}

/* Machines are billed until they are removed: none waits for what may show itself yet. What that may stand on does. */
START_TEST(what_is_there_goes_before_the_wait)
{
    ask_and_crash(true, "create node/node2");
    delete_one();
    ck_assert_str_eq(api_events(), "delete node/node1\nlook\ndelete node/node2\ndelete network\n");
}
END_TEST

START_TEST(where_nothing_else_is_there_it_only_waits)
{
    ask_and_crash(false, "create network");
    delete_one();
    ck_assert_str_eq(api_events(), "look\ndelete network\n");
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("orphans");
    TCase *test_case = tcase_create("orphans");
    tcase_add_checked_fixture(test_case, set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, what_is_there_goes_before_the_wait);
    tcase_add_test(test_case, where_nothing_else_is_there_it_only_waits);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
