/* test_hint_parts.c - the commands and options in a hint are found, and get the names of the library */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"

static const struct {
    const char *hint;
    const char *expected; /* NULL: the same */
} hints[] = {
    { "continue with: memories resume a-b-1", "continue with: memories_resume a-b-1" },
    { "`memories list` shows those that are there", "`memories_list` shows those that are there" },
    { "to lose it, add --allow-data-loss", "to lose it, add MEMORIES_ALLOW_DATA_LOSS" },
    { "choose another --name, or change that one: memories update web FILE",
      "choose another name (memories_config_set_name), or change that one: memories_update web FILE" },
    { "go back with: memories update a-1 --rollback", "go back with: memories_roll_back a-1" },
    { "memories deploy --from FILE --name NEW; memories show NEW --reveal pw",
      "memories_deploy with backup FILE (memories_config_load_backup) and name NEW (memories_config_set_name); "
      "memories_secret NEW with the secret pw" },
    { "`memories show a-1 --json` names them", "`memories_show a-1` names them" },
    { "try it with: memories exec a-1 --node n1 -- true",
      "try it with: memories_exec_command a-1 with node n1 and command true" },
    { "list them with: memories recover --provider aws",
      "list them with: memories_discover with provider aws (memories_config_set_provider)" },
    { "memories autoscale a-1 --dry-run", "memories_autoscale a-1 with MEMORIES_AUTOSCALE_DRY_RUN" },
    { "memories rollback a-1 --dry-run", "memories_plan_roll_back a-1" },
    { "start it with --install", NULL },
    { "look with --json", NULL },
    /* Other programs have options of the same names. */
    { "delete it with: az group delete --name web", NULL },
    { "aws service-quotas request-service-quota-increase --desired-value 5 --region us-west-2", NULL },
    { "grant it: eval \"$(memories env a-1)\"; etcdctl --user root", NULL },
    { "start one with: memories agent --install", NULL },
    { "install memories again", NULL },
    { "libmemories list, memories lists, --names, -- memories", NULL },
    { "", NULL },
};

START_TEST(hints_fit_a_program)
{
    AUTO_ERROR memories_error *error = NULL;
    error_set(&error, MEMORIES_FAILED, "it failed");
    ck_assert_ptr_null(memories_error_program_hint(error));
    error_hint(&error, "%s", hints[_i].hint);
    AUTO_FREE char *hint = memories_error_program_hint(error);
    ck_assert_str_eq(hint, hints[_i].expected ? hints[_i].expected : hints[_i].hint);
}
END_TEST

START_TEST(the_parts_are_the_whole_wherever_it_ends)
{
    for (size_t length = 0; length <= strlen(hints[_i].hint); length++) {
        AUTO_FREE char *hint = strndup(hints[_i].hint, length);
        AUTO_FREE char *document = memories_hint_parts(hint);
        AUTO_JSON json_object *parts = json_tokener_parse(document);
        struct buffer text = { 0 };
        for (size_t i = 0; i < json_count(parts); i++)
            buffer_add(&text, json_get_string(json_object_array_get_idx(parts, i), "text"));
        AUTO_FREE char *whole = buffer_take(&text);
        ck_assert_str_eq(whole, hint);
    }
}
END_TEST

START_TEST(a_command_ends_where_ordinary_words_follow)
{
    ck_assert_ptr_null(memories_hint_parts(NULL));
    AUTO_FREE char *parts =
        memories_hint_parts("memories heal web --node n2 --yes or give --name, memories start a-1 does");
    ck_assert_str_eq(parts, "[{\"command\":\"heal\",\"arguments\":[\"web\"],"
                            "\"options\":[{\"name\":\"node\",\"value\":\"n2\"},{\"name\":\"yes\"}],"
                            "\"text\":\"memories heal web --node n2 --yes\"},"
                            "{\"text\":\" or give \"},"
                            "{\"options\":[{\"name\":\"name\",\"value\":null}],\"text\":\"--name\"},"
                            "{\"text\":\", \"},"
                            "{\"command\":\"start\",\"arguments\":[\"a-1\"],\"options\":[],"
                            "\"text\":\"memories start a-1\"},"
                            "{\"text\":\" does\"}]");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("hint_parts");
    TCase *tests = tcase_create("hint_parts");
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, hints_fit_a_program, 0, ARRAY_COUNT(hints));
    tcase_add_loop_test(tests, the_parts_are_the_whole_wherever_it_ends, 0, ARRAY_COUNT(hints));
    tcase_add_test(tests, a_command_ends_where_ordinary_words_follow);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
