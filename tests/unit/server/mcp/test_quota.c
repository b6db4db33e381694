/* test_quota.c - the deadline of a batch; its rates are tested with the gateway */
#include "server/mcp/tools.h"
#include "tests/unit/common/service/fixture.h"

START_TEST(no_call_but_the_first_begins_after_the_deadline)
{
    struct problem problem;
    struct quota batch = { .calls_max = 9, .writes_max = 9, .begun_ms = 1000 }, single = batch;
    ck_assert_int_eq(quota_take(&batch, false, 1000, &problem), 0);
    ck_assert_int_eq(quota_take(&batch, true, 15999, &problem), 0);
    ck_assert_int_eq(quota_take(&batch, true, 16000, &problem), 504);
    ck_assert_int_eq(batch.calls, 2);
    ck_assert_int_eq(batch.writes, 1);
    ck_assert_int_eq(quota_take(&single, true, 16000, &problem), 0);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("quota");
    tcase_add_test(tests, no_call_but_the_first_begins_after_the_deadline);
    return run_tests(tests);
}
