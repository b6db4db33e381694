/* test_moment.c - the times of --at */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/terminal/when.h"
#include "common/base/cleanup.h"
#include "tests/unit/support/valgrind.h"

#define NOW_US INT64_C(1772033696000000) /* Wednesday, 2026-02-25T15:34:56Z */
#define BERLIN "CET-1CEST,M3.5.0,M10.5.0/3"

static void use_zone(const char *zone)
{
    setenv("TZ", zone, 1);
    tzset();
}

/* expected: the time, or a part of the refusal. */
static void check(const char *text, const char *expected)
{
    int64_t us = 0;
    const char *problem = moment_parse(text, NOW_US, &us);
    const struct moment_text time = moment_utc(us);
    ck_assert_msg(problem ? !!strstr(problem, expected) : !strcmp(time.text, expected), "\"%s\" in %s: %s, not %s",
                  text, getenv("TZ"), problem ? problem : time.text, expected);
}

START_TEST(times_as_people_type_them)
{
    static const char *const same[] = { "14:05",
                                        "14:05:00",
                                        "2:05pm",
                                        "2:05 PM",
                                        "today 14:05",
                                        "Wednesday 14:05",
                                        "2026-02-25 14:05",
                                        "2026-02-25T14:05",
                                        "2026-02-25t13:05:00z",
                                        "13:05 UTC",
                                        "14:05 cet",
                                        "15:05 UTC+2",
                                        "18:35+0530",
                                        "9:35 -03:30",
                                        "20260225T130500Z",
                                        "Feb 25 14:05",
                                        "Wed Feb 25 02:05:00 PM CET 2026",
                                        "Wed 25 Feb 13:05:00 GMT 2026",
                                        "Wed, 25 Feb 2026 14:05:00 +0100",
                                        "@1772024700",
                                        "2h29m56s ago",
                                        "2 hours 29 min 56 seconds ago",
                                        "2026-02-25 08:05:00 EST -0500" };
    use_zone(BERLIN);
    for (size_t i = 0; i < ARRAY_COUNT(same); i++)
        check(same[i], "2026-02-25T13:05:00Z");
    check("2pm", "2026-02-25T13:00:00Z");
    check("12am", "2026-02-24T23:00:00Z");
    check("yesterday 14:05", "2026-02-24T13:05:00Z");
    check("tuesday 9:00", "2026-02-24T08:00:00Z");
    check("yesterday at noon", "2026-02-24T11:00:00Z");
    check("Dec 31 14:05:01", "2025-12-31T13:05:01Z");
    check("31/Dec/2025:14:05:01 +0000", "2025-12-31T14:05:01Z");
    check("wed 23:00", "2026-02-18T22:00:00Z");
    check("0:10 +09", "2026-02-25T15:10:00Z"); /* it is the 26th there */
    check("2026-02-25 14:05:30.123+01", "2026-02-25T13:05:30.123Z");
    check("2026-02-25T14:05:30,000001999+01:00", "2026-02-25T13:05:30.000001Z");
    check("2025-10-26 02:30 CEST", "2025-10-26T00:30:00Z");
    check("2025-10-26 02:30 CET", "2025-10-26T01:30:00Z");
    if (!access("/usr/share/zoneinfo/America/New_York", R_OK))
        check("8:05 America/New_York", "2026-02-25T13:05:00Z");
    ck_assert_str_eq(getenv("TZ"), BERLIN);
}
END_TEST

START_TEST(nothing_is_guessed)
{
    static const char *const wrong[] = { "",
                                         "14",
                                         "1405",
                                         "24:00",
                                         "14:60",
                                         "14:05.5",
                                         "14:05 pm",
                                         "14:05 14:06",
                                         "14:05 (UTC)",
                                         "14:05 +1 +2",
                                         "14:05 +01:",
                                         "1 month ago",
                                         "10ms ago",
                                         "ago",
                                         "@",
                                         "@1x",
                                         "02/03/2026 14:05",
                                         "25 14:05",
                                         "yesterday 2026-02-24 14:05",
                                         "tomorrow 14:05" };
    use_zone(BERLIN);
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++)
        check(wrong[i], "is not a time");
    check("2026-02-24", "whole day");
    check("yesterday", "whole day");
    check("17:00", "future");
    check("2025-10-26 02:30", "twice");
    check("2025-03-30 02:30", "did not occur");
    check("2025-02-29 12:00", "does not exist");
    check("Mon 2026-02-24 12:00", "does not exist");
    check("14:05 IST", "zone");
    check("14:05 CEST", "zone");
    check("14:05 Europe/Berlim", "unknown");
    check("999999w", "1970");
}
END_TEST

START_TEST(what_is_printed_is_read_again)
{
    static const char *const zones[] = { BERLIN,
                                         "UTC0",
                                         "NST3:30NDT,M3.2.0,M11.1.0",
                                         "GMT0BST,M3.5.0/1,M10.5.0",
                                         "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0",
                                         "<+14>-14" };
    unsigned seed = 81;
    for (int round = 0; round < SAMPLE_SIZE(5000); round++) {
        /* Half of them lie around the end of Europe's summer time. */
        time_t seconds = round % 2 ? 1761440400 - 7200 + rand_r(&seed) % 14400 : 1772033695 - rand_r(&seed) % 900000000;
        const struct moment_text whole = moment_utc(seconds * INT64_C(1000000));
        const struct moment_text exact = moment_utc(seconds * INT64_C(1000000) + rand_r(&seed) % 1000000);
        const struct moment_text shown = moment_in_full(exact.text, NOW_US);
        use_zone(zones[(size_t)rand_r(&seed) % ARRAY_COUNT(zones)]);
        check(shown.text, exact.text);
        check(exact.text, exact.text);
        check(moment_local(exact.text).text, exact.text);
        char text[64];
        int64_t us;
        struct tm tm;
        strftime(text, sizeof text, "%a %b %e %T %Z %Y", localtime_r(&seconds, &tm));
        check(text, whole.text);
        size_t length = strftime(text, sizeof text, "%F %T", &tm);
        check(text, moment_parse(text, NOW_US, &us) ? "twice" : whole.text);
        text[(size_t)rand_r(&seed) % length] = (char)rand_r(&seed);
        ck_assert(moment_parse(text, NOW_US, &us) || (us >= 0 && us <= NOW_US));
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("moment");
    TCase *tests = tcase_create("moment");
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, times_as_people_type_them);
    tcase_add_test(tests, nothing_is_guessed);
    tcase_add_test(tests, what_is_printed_is_read_again);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
