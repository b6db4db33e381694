/* test_log_expiry.c - old text of logs is deleted, and no other */
#include <check.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/io.h"
#include "plugins/providers/local/line_times.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/log_file.h"
#include "tests/unit/plugins/providers/local/node/node_fixture.h"

#define DAY_S 86400
#define DAY_MS (DAY_S * INT64_C(1000))
#define KEEP_DAYS 30

static void enter_directory(void)
{
    ck_assert_int_eq(chdir(fixture_directory), 0);
    ck_assert_int_eq(mkdir("logs", 0700) || chdir("logs"), 0);
}

static void append(const char *name, int day, const char *text)
{
    AUTO_FD int fd = open(name, O_WRONLY | O_CREAT | O_APPEND, 0600);
    const struct timespec times[] = { { .tv_sec = day * DAY_S }, { .tv_sec = day * DAY_S } };
    ck_assert(fd >= 0 && !write_all(fd, text, strlen(text)) && !futimens(fd, times));
}

/* As a supervisor does. */
static void append_timed(const char *name, int day, const char *text)
{
    char path[64];
    snprintf(path, sizeof path, "%s" LOG_TIMES_SUFFIX, name);
    struct stat info;
    struct log_time note = { stat(name, &info) ? 0 : (uint64_t)info.st_size, day * DAY_MS };
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
    ck_assert(fd >= 0 && !write_all(fd, &note, sizeof note));
    append(name, day, text);
}

static void expire(int day)
{
    log_expire(AT_FDCWD, ".", KEEP_DAYS * DAY_MS, day * DAY_MS + 1000);
}

static const char *text_of(const char *name)
{
    static char text[256];
    AUTO_FD int fd = open(name, O_RDONLY);
    if (fd < 0)
        return "(gone)";
    ssize_t count = pread(fd, text, sizeof text - 1, log_text_begin(fd));
    ck_assert_int_ge(count, 0);
    text[count] = '\0';
    return text;
}

START_TEST(text_with_times_expires_line_by_line)
{
    append_timed("s.log.1", 1, "one\n");
    for (int i = 0; i < 3000; i++)
        append("s.log.1", 1, "more than a block\n");
    append_timed("s.log.1", 2, "two\n");
    append_timed("s.log", 3, "three\n");
    append_timed("s.log", 4, "four\n");
    expire(30);
    ck_assert(!strncmp(text_of("s.log.1"), "one\n", 4));
    expire(31);
    ck_assert_str_eq(text_of("s.log.1"), "two\n");
    ck_assert_str_eq(text_of("s.log"), "three\nfour\n");
    expire(33);
    ck_assert_str_eq(text_of("s.log.1"), "(gone)");
    ck_assert_str_eq(text_of("s.log.1.times"), "(gone)");
    ck_assert_str_eq(text_of("s.log"), "four\n");
    expire(34);
    ck_assert_str_eq(text_of("s.log"), "");
    append_timed("s.log", 35, "later\n");
    expire(35);
    ck_assert_str_eq(text_of("s.log"), "later\n");
}
END_TEST

START_TEST(text_without_times_expires_as_it_was_seen)
{
    static const char *const lines[] = { "one\n", "two\n", "three\n" };
    for (int day = 1; day <= 3; day++) {
        append("s.log", day, lines[day - 1]);
        expire(day);
    }
    expire(31);
    ck_assert_str_eq(text_of("s.log"), "two\nthree\n");
    expire(32);
    ck_assert_str_eq(text_of("s.log"), "three\n");
    expire(33);
    ck_assert_str_eq(text_of("s.log"), "");
    ck_assert_str_eq(text_of(".ages"), "");
}
END_TEST

START_TEST(marks_follow_the_text_when_it_is_copied_away)
{
    append("s.log", 1, "one\n");
    expire(1);
    append("s.log.1", 20, "one\ntwenty\n");
    ck_assert_int_eq(truncate("s.log", 0), 0);
    append("s.log", 21, "longer than before\n");
    append("other.log", 21, "one\n");
    expire(31);
    ck_assert_str_eq(text_of("s.log.1"), "twenty\n");
    ck_assert_str_eq(text_of("s.log"), "longer than before\n");
    ck_assert_str_eq(text_of("other.log"), "one\n");
}
END_TEST

START_TEST(other_files_stay)
{
    static const char *const names[] = { "../target", "../linked", "data", "s.log.old", "s.1", NODE_BOOT_LOG };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        append(names[i], 1, "old\n");
    ck_assert(!symlink("../target", "a.log") && !link("../linked", "b.log") && !mkfifo("c.log", 0600));
    append(".ages", 1, "what a service has written here, and no marks at all");
    append("d.log", 99, "new\n");
    expire(100);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        ck_assert_str_eq(text_of(names[i]), "old\n");
    ck_assert_str_eq(text_of("d.log"), "new\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("log_expiry");
    TCase *all = node_fixture_case("all", 30);
    tcase_add_checked_fixture(all, enter_directory, NULL);
    tcase_add_test(all, text_with_times_expires_line_by_line);
    tcase_add_test(all, text_without_times_expires_as_it_was_seen);
    tcase_add_test(all, marks_follow_the_text_when_it_is_copied_away);
    tcase_add_test(all, other_files_stay);
    suite_add_tcase(suite, all);
    return node_fixture_run(suite);
}
