/* test_log_lines.c - any bytes of a log become lines of JSON */
#include <check.h>
#include <string.h>
#include <sys/mman.h>

#include "agent/web/routes.h"
#include "common/base/cleanup.h"

static struct log_writer open_writer(void)
{
    struct log_writer writer = { .fd = memfd_create("lines", MFD_CLOEXEC) };
    ck_assert_int_ge(writer.fd, 0);
    return writer;
}

static void write_text(struct log_writer *writer, const char *node, const char *text)
{
    ck_assert_int_eq(log_write_text(node, text, strlen(text), writer), 0);
}

/* All that was written, until the next call. */
static const char *finish(struct log_writer *writer)
{
    static char text[4 * LOG_TEXT_BYTES_MAX];
    log_writer_finish(writer, NULL);
    ssize_t count = pread(writer->fd, text, sizeof text - 1, 0);
    ck_assert_int_ge(count, 0);
    text[count] = '\0';
    close(writer->fd);
    return text;
}

START_TEST(a_line_may_have_any_bytes)
{
    static const char text[] = "a\0\"\xff\r";
    const struct memories_log_line line = { .time_ms = 5, .node = "n", .log = "l", .text = text, .length = 5 };
    struct log_writer writer = open_writer();
    ck_assert_int_eq(log_write_line(&line, &writer), 0);
    const char *written = finish(&writer);
    ck_assert_str_eq(written,
                     "{\"node\":\"n\",\"log\":\"l\",\"text\":\"a\\u0000\\\"\xEF\xBF\xBD\\r\",\"time_ms\":5}\n");
}
END_TEST

START_TEST(plain_text_is_split_by_lines_logs_and_nodes)
{
    struct log_writer writer = open_writer();
    write_text(&writer, "a", "==> web <==\n");
    write_text(&writer, "a", "caf\xC3");
    write_text(&writer, "", "");
    write_text(&writer, "a", "\xA9\n\nopen");
    write_text(&writer, "a", "==> db <==\n");
    write_text(&writer, "a", "half");
    write_text(&writer, "b", "last");
    const char *written = finish(&writer);
    ck_assert_str_eq(written, "{\"node\":\"a\",\"log\":\"web\",\"text\":\"caf\xC3\xA9\"}\n"
                              "{\"node\":\"a\",\"log\":\"web\",\"text\":\"\"}\n"
                              "{\"node\":\"a\",\"log\":\"web\",\"text\":\"open\"}\n"
                              "{\"node\":\"a\",\"log\":\"db\",\"text\":\"half\"}\n"
                              "{\"node\":\"b\",\"log\":\"\",\"text\":\"last\"}\n");
}
END_TEST

START_TEST(a_long_line_is_cut_between_characters)
{
    struct log_writer writer = open_writer();
    write_text(&writer, "a", "x");
    for (size_t i = 0; i < LOG_TEXT_BYTES_MAX; i++)
        write_text(&writer, "a", "\xC3\xA9");
    ck_assert_uint_le(writer.line.length, LOG_TEXT_BYTES_MAX + 1);
    write_text(&writer, "a", "\nnext\n");
    ck_assert(
        strstr(finish(&writer), "\xC3\xA9\",\"is_cut\":true}\n{\"node\":\"a\",\"log\":\"\",\"text\":\"next\"}\n"));
}
END_TEST

START_TEST(the_call_ends_when_nobody_reads)
{
    struct log_writer writer = { .fd = -1 };
    ck_assert_int_ne(log_write_text("a", "line\n", 5, &writer), 0);
    log_writer_finish(&writer, NULL);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("log_lines");
    TCase *cases = tcase_create("log_lines");
    tcase_set_timeout(cases, 60);
    tcase_add_test(cases, a_line_may_have_any_bytes);
    tcase_add_test(cases, plain_text_is_split_by_lines_logs_and_nodes);
    tcase_add_test(cases, a_long_line_is_cut_between_characters);
    tcase_add_test(cases, the_call_ends_when_nobody_reads);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
