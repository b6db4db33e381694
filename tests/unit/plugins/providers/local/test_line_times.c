/* test_line_times.c - when the lines of a local log were written: the supervisor's notes, and text without them */
#include <check.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "plugins/providers/local/line_times.h"

static char directory[] = "/tmp/memories-times.XXXXXX";
static char log_path[64], notes_path[sizeof log_path + sizeof LOG_TIMES_SUFFIX];
static struct line_times times;
static int fd;

static void set_up(void)
{
    memset(directory + strlen(directory) - 6, 'X', 6);
    ck_assert_ptr_nonnull(mkdtemp(directory));
    snprintf(log_path, sizeof log_path, "%s/web.log", directory);
    snprintf(notes_path, sizeof notes_path, "%s" LOG_TIMES_SUFFIX, log_path);
}

static void tear_down(void)
{
    line_times_close(&times);
    close(fd);
    unlink(log_path);
    unlink(notes_path);
    ck_assert_int_eq(rmdir(directory), 0);
}

static void write_file(const char *path, const void *bytes, size_t count)
{
    FILE *file = fopen(path, "w");
    ck_assert_ptr_nonnull(file);
    ck_assert_uint_eq(fwrite(bytes, 1, count, file), count);
    ck_assert_int_eq(fclose(file), 0);
}

static void open_log(const char *text, const struct log_time *notes, size_t count)
{
    write_file(log_path, text, strlen(text));
    if (notes)
        write_file(notes_path, notes, count * sizeof *notes);
    fd = open(log_path, O_RDONLY);
    ck_assert_int_ge(fd, 0);
    ck_assert_int_eq(futimens(fd, (struct timespec[]){ { .tv_sec = 7 }, { .tv_sec = 7 } }), 0);
    line_times_open(&times, log_path, fd);
}

static int64_t at(off_t offset)
{
    return line_times_at(&times, offset, "text", 4);
}

START_TEST(lines_have_the_time_of_their_note)
{
    static const struct log_time notes[] = { { 0, 100 }, { 4, 200 }, { 10, 300 }, { 10, 310 } };
    open_log("one\ntwo\nthree\nfour\n", notes, ARRAY_COUNT(notes));
    ck_assert_int_eq(at(0), 100);
    ck_assert_int_eq(at(4), 200);
    ck_assert_int_eq(at(8), 200); /* it began before the third note */
    ck_assert_int_eq(at(14), 310);
    line_times_close(&times);
    line_times_open(&times, log_path, fd);
    ck_assert_int_eq(at(14), 310); /* without having seen the others */
}
END_TEST

START_TEST(the_first_line_of_a_time_is_found)
{
    static const struct log_time notes[] = { { 0, 100 }, { 4, 200 }, { 10, 300 } };
    open_log("one\ntwo\nthree\nfour\n", notes, ARRAY_COUNT(notes));
    ck_assert_int_eq(line_times_find(&times, fd, 1), 0);
    ck_assert_int_eq(line_times_find(&times, fd, 100), 0);
    ck_assert_int_eq(line_times_find(&times, fd, 101), 4);
    ck_assert_int_eq(line_times_find(&times, fd, 300), 14); /* "three" began before */
    ck_assert_int_eq(line_times_find(&times, fd, 301), 19);
}
END_TEST

START_TEST(text_without_notes_has_its_own_times)
{
    static const char text[] = "starting\n"
                               "{\"level\":\"info\",\"ts\":\"1970-01-01T00:00:20.5Z\"}\n"
                               "  more of it\n"
                               "time=\"1970-01-01T01:00:30+01:00\" level=info\n";
    open_log(text, NULL, 0);
    const char *second = strchr(text, '\n') + 1, *third = strchr(second, '\n') + 1, *fourth = strchr(third, '\n') + 1;
    ck_assert_int_eq(line_times_at(&times, 0, text, strlen(text)), 7000); /* the file's last change */
    ck_assert_int_eq(line_times_at(&times, second - text, second, strlen(second)), 20500);
    ck_assert_int_eq(line_times_at(&times, third - text, third, strlen(third)), 20500);
    ck_assert_int_eq(line_times_at(&times, fourth - text, fourth, strlen(fourth)), 30000);
    ck_assert_int_eq(line_times_find(&times, fd, 20501), fourth - text);
    ck_assert_int_eq(line_times_find(&times, fd, 30001), (off_t)strlen(text));
}
END_TEST

/* An older supervisor had begun the log. */
START_TEST(notes_may_begin_later)
{
    static const struct log_time notes[] = { { 30, 40000 } };
    open_log("1970-01-01T00:00:10Z the first\nsecond\nthird\n", notes, 1);
    ck_assert_int_eq(line_times_find(&times, fd, 10001), 31);
    ck_assert_int_eq(line_times_find(&times, fd, 5000), 0);
    ck_assert_int_eq(at(31), 40000);
}
END_TEST

static const struct {
    const char *line;
    int64_t time_ms;
} lines[] = {
    { "1970-01-02 00:00:00.001Z", 86400001 },
    { "a-b 1970-01-01T00:00:01,25Z x", 1250 },
    { "1970-01-01T00:00:01-0030 x", 1801000 },
    { "1970-01-01T00:00:01 of an unknown zone", 0 },
    { "1970-01-01", 0 },
    { "-", 0 },
    { "", 0 },
};

START_TEST(times_are_found_in_lines)
{
    ck_assert_int_eq(line_times_read(lines[_i].line, strlen(lines[_i].line)), lines[_i].time_ms);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("line_times");
    TCase *files = tcase_create("files"), *texts = tcase_create("texts");
    tcase_add_checked_fixture(files, set_up, tear_down);
    tcase_add_test(files, lines_have_the_time_of_their_note);
    tcase_add_test(files, the_first_line_of_a_time_is_found);
    tcase_add_test(files, text_without_notes_has_its_own_times);
    tcase_add_test(files, notes_may_begin_later);
    tcase_add_loop_test(texts, times_are_found_in_lines, 0, (int)ARRAY_COUNT(lines));
    suite_add_tcase(suite, files);
    suite_add_tcase(suite, texts);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
