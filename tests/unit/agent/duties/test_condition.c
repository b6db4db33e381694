/* test_condition.c - which trouble lasts */
#include <check.h>
#include <string.h>

#include "agent/base/clock.h"
#include "agent/duties/duties.h"
#include "common/base/cleanup.h"

/* A look each minute: x is trouble. After ">" the clock jumps a day forward, after "<" back. The verdicts are T for
 * trouble, f for fine, and - for neither. */
static const struct {
    const char *looks, *verdicts;
} cases[] = {
    { "...", "fff" },
    { "xxxxxxx....", "-----TT--ff" },
    { "xxx....xxx", "-----ff---" }, /* what has passed does not count later */
    { "x.x.x.x.x", "------T-T" },   /* trouble that keeps coming back lasts */
    { "x>xx", "- -T" },
    { "x>...", "- --f" },
    { "xxx<xxxxxx", "--- -----T" },
};

START_TEST(it_goes_by_time_and_looks)
{
    const struct condition condition = { "name", 5 * MINUTE_MS, MINUTE_MS };
    AUTO_JSON json_object *state = json_object_new_object();
    char verdicts[32] = "";
    int64_t now_ms = 1000 * DAY_MS;
    for (size_t i = 0; cases[_i].looks[i]; i++) {
        char look = cases[_i].looks[i];
        now_ms += look == '>' ? DAY_MS : look == '<' ? -DAY_MS : MINUTE_MS;
        verdicts[i] = strchr("<>", look) ? ' ' : "-Tf"[condition_judge(&condition, state, look == 'x', now_ms)];
        if (verdicts[i] == 'f')
            ck_assert_int_eq(json_object_object_length(state), 0);
    }
    ck_assert_str_eq(verdicts, cases[_i].verdicts);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("condition");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, it_goes_by_time_and_looks, 0, ARRAY_COUNT(cases));
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
