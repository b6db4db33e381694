/* test_paths.c - the order of the steps agrees with their prerequisites */
#include <check.h>
#include <stdlib.h>

#include "operations/realize/paths.h"
#include "operations/realize/settle.h"

static const struct step *const paths[] = { path_to_running, path_to_shipped, path_to_stopped, path_to_deleted };

static bool precedes(const struct step *path, const struct step *step, session_step *take)
{
    for (const struct step *earlier = path; earlier < step; earlier++)
        if (earlier->take == take)
            return true;
    return false;
}

static bool is_prerequisite(const struct step *path, session_step *take)
{
    for (const struct step *step = path; step->take; step++)
        for (size_t i = 0; i < STEP_PREREQUISITES_MAX; i++)
            if (step->after[i] == take)
                return true;
    return false;
}

START_TEST(each_step_follows_its_prerequisites)
{
    const struct step *path = paths[_i];

    for (const struct step *step = path; step->take; step++)
        for (size_t i = 0; i < STEP_PREREQUISITES_MAX && step->after[i]; i++)
            ck_assert_msg(precedes(path, step, step->after[i]), "row %td does not follow its prerequisite %zu",
                          step - path + 1, i + 1);
}
END_TEST

/* Otherwise a step could move behind the end of the walk, and never run. */
START_TEST(each_step_leads_to_the_end)
{
    const struct step *path = paths[_i];

    for (const struct step *step = path; step[1].take; step++) {
        bool is_end = step->take == settle_unchecked;
        ck_assert_msg(is_end || is_prerequisite(path, step->take), "no step lists row %td in .after", step - path + 1);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("paths");
    TCase *tests = tcase_create("paths");
    tcase_add_loop_test(tests, each_step_follows_its_prerequisites, 0, ARRAY_COUNT(paths));
    tcase_add_loop_test(tests, each_step_leads_to_the_end, 0, ARRAY_COUNT(paths));
    suite_add_tcase(suite, tests);

    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
