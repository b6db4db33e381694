/* test_answers.c - a provider is asked once for many pages */
#include <check.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>

#include "agent/base/clock.h"
#include "agent/web/routes.h"
#include "common/base/cleanup.h"

#define ASKERS 8

static atomic_int calls, askers;

/* Answers with the number of the call. */
static int count(void *question, struct buffer *answer, struct problem *problem)
{
    buffer_printf(answer, "%d", ++calls);
    return 0;
}

static int refuse(void *question, struct buffer *answer, struct problem *problem)
{
    return problem_set(problem, 503, "busy", "not now");
}

static int count_when_all_ask(void *question, struct buffer *answer, struct problem *problem)
{
    while (askers < ASKERS)
        sched_yield();
    return count(question, answer, problem);
}

/* The number in the answer, or the negative status. */
static long get(const char *key, int64_t keep_ms, answer_fn *ask)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    struct problem problem;
    int status = answers_get(key, keep_ms, ask, NULL, &answer, &problem);
    return status ? -status : strtol(answer.data, NULL, 10);
}

static void begin(void)
{
    answers_clear();
    calls = 0;
}

START_TEST(an_answer_is_kept_for_its_key_and_its_time)
{
    begin();
    ck_assert_int_eq(get("long", HOUR_MS, count), 1);
    ck_assert_int_eq(get("short", 0, count), 2);
    ck_assert_int_eq(get("short", 0, count), 3);
    answers_expire();
    ck_assert_int_eq(get("long", HOUR_MS, count), 1);
}
END_TEST

START_TEST(a_status_is_not_kept)
{
    begin();
    ck_assert_int_eq(get("key", HOUR_MS, refuse), -503);
    ck_assert_int_eq(get("key", HOUR_MS, count), 1);
}
END_TEST

START_TEST(the_first_to_expire_makes_room)
{
    begin();
    ck_assert_int_eq(get("long", DAY_MS, count), 1);
    ck_assert_int_eq(get("short", MINUTE_MS, count), 2);
    for (int i = 2; i <= ANSWERS_MAX; i++) {
        char key[16];
        snprintf(key, sizeof key, "%d", i);
        get(key, HOUR_MS, count);
    }
    ck_assert_int_eq(get("long", DAY_MS, count), 1);
    ck_assert_int_eq(get("short", MINUTE_MS, count), ANSWERS_MAX + 2);
}
END_TEST

static void *ask_along(void *result)
{
    askers++;
    *(long *)result = get("key", HOUR_MS, count_when_all_ask);
    return NULL;
}

START_TEST(those_who_ask_at_once_share_one_call)
{
    begin();
    pthread_t threads[ASKERS];
    long results[ASKERS];
    for (size_t i = 0; i < ASKERS; i++)
        ck_assert_int_eq(pthread_create(&threads[i], NULL, ask_along, &results[i]), 0);
    for (size_t i = 0; i < ASKERS; i++) {
        pthread_join(threads[i], NULL);
        ck_assert_int_eq(results[i], 1);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("answers");
    TCase *cases = tcase_create("answers");
    tcase_set_timeout(cases, 60);
    tcase_add_test(cases, an_answer_is_kept_for_its_key_and_its_time);
    tcase_add_test(cases, a_status_is_not_kept);
    tcase_add_test(cases, the_first_to_expire_makes_room);
    tcase_add_test(cases, those_who_ask_at_once_share_one_call);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
