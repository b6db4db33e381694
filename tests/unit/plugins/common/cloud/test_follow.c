/* test_follow.c - logs out of a service that tells the events since a time */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/follow.h"
#include "tests/unit/support/fake_host.h"

#define NOW_MS 1800000000000
#define MINUTE_MS 60000LL
#define HOUR_MS (60 * MINUTE_MS)

/* The fake host puts an end of line behind each piece that it is given. */
#define SENT(text) text "\n\n"

static struct memories_call *call;
static struct memories_host host;
static int64_t clock_ms, late_ms = 30000;

/* A minute goes by between two looks at the clock, so that nothing here waits. */
static int64_t advancing_ms(struct memories_call *of)
{
    (void)of;
    return clock_ms += MINUTE_MS;
}

static int64_t standing_ms(struct memories_call *of)
{
    (void)of;
    return NOW_MS;
}

static void set_up(void)
{
    fake_host_reset();
    call = fake_call_new();
    host = *fake_host();
    host.monotonic_ms = advancing_ms;
    host.now_ms = standing_ms;
    ck_assert_int_eq(plugin_init(&host, call), MEMORIES_OK);
}

static void tear_down(void)
{
    fake_call_free(call);
}

/* What the service has; those of a later round are there from the nth question on. */
static const struct event {
    int64_t age_ms;
    const char *id, *node, *log, *text;
    int round;
} events[] = {
    { 48 * HOUR_MS, "1", "a", "web", "oldest", 0 },
    { 2 * HOUR_MS, "2", "a", "web", "old", 0 },
    { 30 * MINUTE_MS, "3", "a", "web", "second", 0 },
    { 20 * MINUTE_MS, "4", "b", "web", "other", 0 },
    { 10 * MINUTE_MS, NULL, NULL, NULL, "nobody", 0 },
    { 5 * MINUTE_MS, "5", "a", "web", "third", 0 },
    { 1000, "6", "a", "etcd", "late", 2 },
    { 500, "7", "a", "etcd", "new", 2 },
};

struct service {
    int questions;
    int cancel_at; /* question */
    int64_t asked_ms[16];
    size_t blocks[16]; /* that the call had then */
};

static json_object *events_between(void *context, int64_t since_ms, int64_t until_ms)
{
    struct service *service = context;
    json_object *found = json_object_new_array();
    service->blocks[service->questions] = fake_call_blocks(call);
    service->asked_ms[service->questions++] = NOW_MS - since_ms;
    ck_assert_ptr_nonnull(plugin_format(call, "what an answer takes"));
    for (size_t i = 0; i < ARRAY_COUNT(events); i++)
        if (events[i].age_ms <= NOW_MS - since_ms && (!until_ms || events[i].age_ms > NOW_MS - until_ms) &&
            events[i].round <= service->questions)
            ck_assert_int_eq(json_add(found, json_object_new_int((int)i)), 0);
    if (service->questions == service->cancel_at)
        fake_call_cancel(call);
    return found;
}

static bool read_event(void *context, json_object *number, struct follow_line *line)
{
    (void)context;
    const struct event *event = &events[json_object_get_int(number)];
    *line = (struct follow_line){ event->id, event->node, event->log, event->text, NOW_MS - event->age_ms };
    return event->node != NULL;
}

static void follow(struct service *service, const char *request)
{
    const struct follow_source source = { service, events_between, read_event, late_ms };
    AUTO_JSON json_object *document = json_tokener_parse(request);
    ck_assert_int_eq(follow_logs(call, &source, document), MEMORIES_OK);
}

START_TEST(the_last_lines_of_each_log_are_sent)
{
    struct service service = { 0 };
    follow(&service, "{\"lines\": 2}");
    ck_assert_str_eq(fake_call_stream(call),
                     SENT("==> web <==\nsecond") SENT("\n==> web <==\nother") SENT("\n==> web <==\nthird"));
    ck_assert_int_eq(service.questions, 1);
}
END_TEST

START_TEST(a_longer_time_is_searched_when_there_are_not_enough)
{
    struct service service = { 0 };
    follow(&service, "{\"lines\": 8}");
    ck_assert_int_eq(service.questions, 3);
    ck_assert_int_eq(service.asked_ms[0], HOUR_MS);
    ck_assert_int_eq(service.asked_ms[1], 24 * HOUR_MS);
    ck_assert_int_eq(service.asked_ms[2], 30 * 24 * HOUR_MS);
    ck_assert(fake_call_streamed(call, SENT("==> web <==\noldest") SENT("old") SENT("second")));
}
END_TEST

/* "memories logs --lines all" */
START_TEST(none_stands_for_all)
{
    struct service service = { 0 };
    follow(&service, "{\"lines\": 0}");
    ck_assert_int_le(service.questions, 11); /* few events: each time twice as long */
    ck_assert(fake_call_streamed(call, SENT("==> web <==\noldest") SENT("old") SENT("second")));
}
END_TEST

START_TEST(what_comes_is_sent_once)
{
    struct service service = { .cancel_at = 4 };
    follow(&service, "{\"lines\": 1, \"follow\": true}");
    ck_assert_int_eq(service.asked_ms[1], 30000);
    ck_assert_str_eq(fake_call_stream(call),
                     SENT("==> web <==\nother") SENT("\n==> web <==\nthird") SENT("\n==> etcd <==\nlate") SENT("new"));
}
END_TEST

/* Its windows end within the time that is asked for again when it follows. */
/* The first question is the one for the last lines. */
START_TEST(following_takes_no_more_memory_with_each_round)
{
    struct service service = { .cancel_at = 12 };
    follow(&service, "{\"lines\": 1, \"follow\": true}");
    for (int i = 2; i < service.questions; i++)
        ck_assert_uint_eq(service.blocks[i], service.blocks[1]);
    ck_assert_int_eq(service.questions, 12);
}
END_TEST

START_TEST(what_was_sent_since_a_time_is_not_sent_again)
{
    struct service service = { .cancel_at = 5 };
    AUTO_FREE char *request = NULL;
    ck_assert_int_gt(asprintf(&request, "{\"lines\": 0, \"timestamps\": true, \"since_ms\": %lld, \"follow\": true}",
                              NOW_MS - HOUR_MS - 500),
                     0);
    late_ms = 10 * MINUTE_MS;
    follow(&service, request);
    const char *first = strstr(fake_call_stream(call), " third");
    ck_assert_ptr_nonnull(first);
    ck_assert_ptr_null(strstr(first + 1, " third"));
    ck_assert_ptr_nonnull(strstr(first + 1, " new"));
}
END_TEST

START_TEST(lines_within_a_time_have_their_times)
{
    struct service service = { .cancel_at = 3 };
    AUTO_FREE char *request = NULL;
    ck_assert_int_gt(asprintf(&request, "{\"lines\": 0, \"timestamps\": true, \"since_ms\": %lld, \"until_ms\": %lld}",
                              NOW_MS - 2 * HOUR_MS, NOW_MS - 5 * MINUTE_MS),
                     0);
    follow(&service, request);
    ck_assert_str_eq(fake_call_stream(call), SENT("==> web <==") SENT("1799992800000 old") SENT("1799998200000 second")
                                                 SENT("==> web <==") SENT("1799998800000 other"));
}
END_TEST

START_TEST(what_is_new_begins_with_an_empty_piece)
{
    struct service service = { .cancel_at = 4 };
    follow(&service, "{\"lines\": 1, \"timestamps\": true, \"follow\": true}");
    ck_assert(fake_call_streamed(call, SENT("1799999700000 third") "\n" SENT("==> etcd <==") "1799999999000 late\n"));
}
END_TEST

START_TEST(patience_ends)
{
    struct follow_patience patience = { 0 };
    int tries = 1;
    while (follow_try_again(call, &patience, 0))
        tries++;
    ck_assert_int_eq(tries, 12);
    patience = (struct follow_patience){ 0 };
    fake_call_cancel(call);
    ck_assert(!follow_try_again(call, &patience, 0));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("follow");
    TCase *tests = tcase_create("follow");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, the_last_lines_of_each_log_are_sent);
    tcase_add_test(tests, a_longer_time_is_searched_when_there_are_not_enough);
    tcase_add_test(tests, none_stands_for_all);
    tcase_add_test(tests, what_comes_is_sent_once);
    tcase_add_test(tests, following_takes_no_more_memory_with_each_round);
    tcase_add_test(tests, what_was_sent_since_a_time_is_not_sent_again);
    tcase_add_test(tests, lines_within_a_time_have_their_times);
    tcase_add_test(tests, what_is_new_begins_with_an_empty_piece);
    tcase_add_test(tests, patience_ends);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
