/* test_clock.c - any time comes back from its text, and what is no time is refused */
#include "common/base/clock.h"
#include "tests/unit/common/service/fixture.h"

#define ROUNDS 20000
#define CENTURY_MS (INT64_C(36525) * 24 * 3600 * 1000)

START_TEST(any_time_comes_back)
{
    for (int round = 0; round < ROUNDS; round++) {
        int64_t ms = (int64_t)(random_bits() % (2 * CENTURY_MS)) - CENTURY_MS / 2, back;
        char text[CLOCK_TEXT_BYTES];
        clock_format(ms, true, text);
        REQUIRE(!clock_parse(text, &back) && back == ms, "%s", text);
    }
}
END_TEST

START_TEST(offsets_count_and_a_date_is_its_midnight)
{
    int64_t ms;
    ck_assert(!clock_parse("1970-01-01T01:30:00.25+01:30", &ms) && ms == 250);
    ck_assert(!clock_parse("1970-01-02", &ms) && ms == 86400000);
}
END_TEST

static const char *const no_times[] = {
    "",          "2026-02-31", "2026-02-25T12:34:56",  "2026-02-25T24:00:00Z",
    "2026-2-25", "2026- 2-25", "2026-02-25T+1:00:00Z", "2026-02-25T12:00:00+-1:00"
};

START_TEST(what_is_no_time_is_refused)
{
    ck_assert_int_eq(clock_parse(no_times[_i], &(int64_t){ 0 }), -1);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("clock");
    tcase_add_test(tests, any_time_comes_back);
    tcase_add_test(tests, offsets_count_and_a_date_is_its_midnight);
    tcase_add_loop_test(tests, what_is_no_time_is_refused, 0, ARRAY_COUNT(no_times));
    return run_tests(tests);
}
