/* test_defragment.c - when the agent defragments a cluster */
#include <check.h>

#include "agent/base/clock.h"
#include "agent/duties/duties.h"
#include "common/base/cleanup.h"

#define NOW_MS INT64_C(1772000000000)
#define NEVER_MS NOW_MS
#define QUOTA_MIB 2000

static const struct {
    int64_t size_mib, used_mib;
    bool is_full;
    size_t member_count;
    int64_t ago_ms; /* the last time */
    bool is_due;
} cases[] = {
    /* Far from the quota: when half of the file is free, and that is much, */
    { 400, 200, false, 3, NEVER_MS, true },
    { 400, 201, false, 3, NEVER_MS, false },
    { 200, 1, false, 3, NEVER_MS, false },
    /* once a day, also if the clock was set back, */
    { 1000, 100, false, 3, DAY_MS - 1, false },
    { 1000, 100, false, 3, DAY_MS, true },
    { 1000, 100, false, 3, -30 * DAY_MS, true },
    /* and only while others answer. */
    { 1599, 100, false, 1, NEVER_MS, false },
    /* Near the quota: for a tenth of it, once an hour. */
    { 1600, 1400, false, 1, HOUR_MS, true },
    { 1600, 1401, false, 3, NEVER_MS, false },
    { 1600, 100, false, 3, HOUR_MS - 1, false },
    /* Full: at once, whatever seems to be in use. */
    { 2000, 2000, true, 1, 0, true },
    { 100, 100, true, 3, 0, true },
};

START_TEST(it_goes_by_free_room_and_the_quota)
{
    const struct room room = { .quota_bytes = (int64_t)QUOTA_MIB << 20,
                               .size_bytes = cases[_i].size_mib << 20,
                               .used_bytes = cases[_i].used_mib << 20,
                               .is_full = cases[_i].is_full,
                               .member_count = cases[_i].member_count };
    ck_assert_int_eq(defragment_is_due(&room, NOW_MS - cases[_i].ago_ms, NOW_MS), cases[_i].is_due);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("defragment");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, it_goes_by_free_room_and_the_quota, 0, ARRAY_COUNT(cases));
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
