/* test_log_merge.c - lines in the order of their times, in memory and out of a file */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/api/inspect/log_merge.h"

static char directory[] = "/tmp/memories-merge.XXXXXX";
static struct log_merge *merge;

static void set_up(void)
{
    memset(directory + strlen(directory) - 6, 'X', 6);
    ck_assert_ptr_nonnull(mkdtemp(directory));
    merge = log_merge_new(directory);
    ck_assert_ptr_nonnull(merge);
}

static void tear_down(void)
{
    log_merge_free(merge);
    ck_assert_int_eq(rmdir(directory), 0); /* nothing is left there */
}

static void add(int64_t time_ms, const char *text)
{
    ck_assert_int_eq(log_merge_add(merge, time_ms, "node", "log", text, strlen(text), NULL), 0);
}

static int collect(const struct memories_log_line *line, void *user_data)
{
    ck_assert_str_eq(line->node, "node");
    ck_assert_str_eq(line->log, "log");
    ck_assert_uint_eq(strlen(line->text), line->length);
    buffer_printf(user_data, "%s ", line->text);
    return 0;
}

static void expect(int64_t until_ms, const char *expected)
{
    struct buffer text = { 0 };
    int stopped;
    ck_assert_int_eq(log_merge_emit(merge, until_ms, collect, &text, &stopped, NULL), 0);
    AUTO_FREE char *found = buffer_take(&text);
    ck_assert_str_eq(found, expected);
}

START_TEST(lines_go_out_by_time_and_then_as_they_came)
{
    expect(INT64_MAX, "");
    add(3, "c1");
    add(1, "a");
    add(3, "c2");
    add(2, "");
    expect(INT64_MAX, "a  c1 c2 ");
    expect(INT64_MAX, "");
}
END_TEST

START_TEST(what_is_later_stays)
{
    add(5, "five");
    add(1, "one");
    add(4, "four");
    expect(3, "one ");
    add(4, "four again");
    add(2, "late");
    expect(4, "late four four again ");
    expect(5, "five ");
}
END_TEST

struct order {
    int64_t last_ms;
    size_t count, stop_at;
    unsigned long last_number;
};

static int check_order(const struct memories_log_line *line, void *user_data)
{
    struct order *order = user_data;
    unsigned long number = strtoul(line->text, NULL, 10);
    ck_assert_int_ge(line->time_ms, order->last_ms);
    if (line->time_ms == order->last_ms && order->count)
        ck_assert_uint_gt(number, order->last_number);
    order->last_ms = line->time_ms;
    order->last_number = number;
    return ++order->count == order->stop_at;
}

/* Some lines are longer than what is read at once. */
static void add_many(size_t count)
{
    static char text[50000];
    unsigned random = 1;
    for (size_t i = 0; i < count; i++) {
        random = random * 1103515245 + 12345;
        int length = snprintf(text, sizeof text, "%zu ", i);
        size_t more = i % 500 ? random >> 16 & 63 : sizeof text - 100;
        memset(text + length, 'x', more);
        ck_assert_int_eq(log_merge_add(merge, random >> 20, "node1", "web", text, (size_t)length + more, NULL), 0);
    }
}

START_TEST(more_than_fits_is_merged_out_of_a_file)
{
    log_merge_set_limit(merge, 100000);
    for (int round = 0; round < 2; round++) {
        struct order order = { 0 };
        int stopped;
        add_many(20000);
        ck_assert_uint_le(log_merge_bytes(merge), 200000);
        ck_assert_int_eq(log_merge_emit(merge, INT64_MAX, check_order, &order, &stopped, NULL), 0);
        ck_assert_uint_eq(order.count, 20000);
    }
}
END_TEST

START_TEST(who_has_enough_gets_no_more)
{
    log_merge_set_limit(merge, 100000);
    struct order order = { .stop_at = 7 };
    int stopped;
    add_many(5000);
    ck_assert_int_eq(log_merge_emit(merge, INT64_MAX, check_order, &order, &stopped, NULL), 0);
    ck_assert_int_eq(stopped, 1);
    ck_assert_uint_eq(order.count, 7);
}
END_TEST

START_TEST(a_directory_that_is_gone_is_told)
{
    struct log_merge *lost = log_merge_new("/nonexistent/directory");
    AUTO_ERROR memories_error *error = NULL;
    log_merge_set_limit(lost, 1);
    ck_assert_int_eq(log_merge_add(lost, 1, "n", "l", "first", 5, &error), 0);
    ck_assert_int_ne(log_merge_add(lost, 1, "n", "l", "second", 6, &error), 0);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), "/nonexistent/directory"));
    log_merge_free(lost);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("log_merge");
    TCase *cases = tcase_create("log_merge");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, lines_go_out_by_time_and_then_as_they_came);
    tcase_add_test(cases, what_is_later_stays);
    tcase_add_test(cases, more_than_fits_is_merged_out_of_a_file);
    tcase_add_test(cases, who_has_enough_gets_no_more);
    tcase_add_test(cases, a_directory_that_is_gone_is_told);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
