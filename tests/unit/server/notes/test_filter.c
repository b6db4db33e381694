/* test_filter.c - times, boxes and searches */
#include <stdio.h>
#include <time.h>

#include "server/notes/filter.h"
#include "tests/unit/common/service/fixture.h"

#define SECOND_US INT64_C(1000000)
#define DAY_US (86400 * SECOND_US)

static struct problem problem;

START_TEST(times_are_periods)
{
    static const struct {
        const char *text;
        int64_t ends_us[2];
    } cases[] = {
        { "1970-01-01t00:00:00.5z", { 500000, 500000 } },
        { "1970-01-01 01:30:00.123456789+01:30", { 123456, 123456 } },
        { "1969-12-31T23:59:60Z", { -1, -1 } },
        { "1969-12-31", { -DAY_US, -1 } },
        { "1970-01-01/1970-01-02", { 0, 2 * DAY_US - 1 } },
        { "../1970-01-01T00:00:00Z", { INT64_MIN, 0 } },
        { "1970-01-01/", { 0, INT64_MAX } },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct period period;
        ck_assert_msg(!period_parse(cases[i].text, &period, &problem), "%s", problem.message);
        ck_assert_msg(period.begins_us == cases[i].ends_us[0] && period.ends_us == cases[i].ends_us[1], "%s",
                      cases[i].text);
    }
}
END_TEST

START_TEST(instants_agree_with_the_c_library)
{
    for (int round = 0; round < 20000; round++) {
        bool is_wide = sizeof(time_t) > 4;
        struct tm parts = { .tm_year = is_wide ? random_between(-1900, 8099) : random_between(2, 136),
                            .tm_mon = random_between(0, 11),
                            .tm_mday = random_between(1, 31),
                            .tm_hour = random_between(0, 23),
                            .tm_min = random_between(0, 59),
                            .tm_sec = random_between(0, 59) };
        int day = parts.tm_mday, offset = random_between(-1439, 1439);
        char text[100];
        snprintf(text, sizeof text, "%04d-%02d-%02dT%02d:%02d:%02d%c%02d:%02d", parts.tm_year + 1900, parts.tm_mon + 1,
                 day, parts.tm_hour, parts.tm_min, parts.tm_sec, offset < 0 ? '-' : '+', abs(offset) / 60,
                 abs(offset) % 60);
        int64_t expected_us = (timegm(&parts) - offset * 60) * SECOND_US;
        struct period period;
        int status = period_parse(text, &period, &problem);
        REQUIRE(parts.tm_mday == day ? !status && period.begins_us == expected_us : status, "%s", text);
    }
}
END_TEST

START_TEST(wrong_times_are_refused)
{
    static const struct refusal refusals[] = {
        { "", "", "write it as" },
        { "..", "", "write it as" },
        { "03/05/2026", "", "write it as" },
        { "2026-05-03x", "", "write it as" },
        { "2026-05-03/../..", "", "write it as" },
        { "1900-02-29", "", "no such day" },
        { "2026-05-03T14:00:00", "", "a time zone" },
        { "2026-05-03T14:00.5Z", "", "a time zone" },
        { "2026-05T14:00Z", "", "write it as" },
        { "2026-13", "", "no such day" },
        { "20260503", "", "write it as" },
        { "nowhere", "", "write it as" },
        { "2026-05-03T24:00:00Z", "", "23:59:59" },
        { "2026-05-03T14:00:00.Z", "", "write it as" },
        { "2026-05-03T14:00:00 02:00", "", "%2B" },
        { "2026-05-04/2026-05-03", "", "ends before it begins" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        assert_refused(period_parse(refusals[i].input, &(struct period){ 0 }, &problem), &problem, &refusals[i]);
}
END_TEST

START_TEST(a_box_has_several_forms)
{
    static const char *const texts[] = { "{'bbox':[170,-2.5,-170,3]}", "{'bbox':[170,-2.5,0,-170,3,900]}",
                                         "{'bbox':'170, -2.5, -1.7e2, 3'}", "{'bbox':'170,-2.5,0,-170,3,900'}" };
    AUTO_ARENA struct arena arena = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        struct query query;
        ck_assert_int_eq(query_parse(quoted(texts[i]), strlen(texts[i]), &arena, &query, &problem), 0);
        ck_assert(!memcmp(query.filter.box, &(struct box){ 170, -2.5, -170, 3 }, sizeof(struct box)));
        ck_assert(query.limit == 10 && !query.text && !*query.model);
    }
}
END_TEST

START_TEST(a_search_has_all_its_members)
{
    const char *text = quoted("{'query':'\\u0000\\ud800','vector':[1,2],'model':'m','datetime':'1970-01-01',"
                              "'tags':{'b':2,'a':'1'},'limit':1e30,'bbox':null}");
    AUTO_ARENA struct arena arena = { 0 };
    struct query query;
    ck_assert_int_eq(query_parse(text, strlen(text), &arena, &query, &problem), 0);
    ck_assert_str_eq(query.text, "\uFFFD\uFFFD");
    ck_assert(query.dimensions == 2 && query.vector[1] == 2 && !strcmp(query.model, "m"));
    ck_assert(query.limit == LIMIT_MAX && !query.filter.box && query.filter.period->ends_us == DAY_US - 1);
    ck_assert(query.filter.tag_count == 2 && !strcmp(query.filter.tags[1].value, "2"));
}
END_TEST

START_TEST(wrong_searches_are_refused)
{
    static const struct refusal refusals[] = {
        { "{'q':'a'}", "q", "query, vector, model" },
        { "{'exact':0}", "exact", "true or false" },
        { "{'limit':0}", "limit", "whole number" },
        { "{'limit':1.5}", "limit", "whole number" },
        { "{'bbox':[1,2,3]}", "bbox", "4 numbers" },
        { "{'bbox':[1,2,3,4,5,6,7]}", "bbox", "4 numbers" },
        { "{'bbox':'1,2,3,4,5,6,7'}", "bbox", "4 numbers" },
        { "{'bbox':'1,2,3,4,'}", "bbox", "4 numbers" },
        { "{'bbox':'1,2,3,nan'}", "bbox", "4 numbers" },
        { "{'bbox':[170,0,190,1]}", "bbox", "west is greater than east" },
        { "{'bbox':[0,2,1,1]}", "bbox", "the order is" },
        { "{'datetime':'today'}", "datetime", "not a time" },
    };
    AUTO_ARENA struct arena arena = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++) {
        const char *text = quoted(refusals[i].input);
        assert_refused(query_parse(text, strlen(text), &arena, &(struct query){ 0 }, &problem), &problem, &refusals[i]);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("filter");
    tcase_add_test(tests, times_are_periods);
    tcase_add_test(tests, instants_agree_with_the_c_library);
    tcase_add_test(tests, wrong_times_are_refused);
    tcase_add_test(tests, a_box_has_several_forms);
    tcase_add_test(tests, a_search_has_all_its_members);
    tcase_add_test(tests, wrong_searches_are_refused);
    return run_tests(tests);
}
