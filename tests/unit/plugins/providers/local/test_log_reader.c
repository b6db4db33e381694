/* test_log_reader.c - following a local log that is rotated between two system calls of its reader */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static bool is_rotation_due;

static void append_to_log(const char *text)
{
    FILE *file = fopen("web.log", "ae");
    ck_assert_ptr_nonnull(file);
    fputs(text, file);
    ck_assert_int_eq(fclose(file), 0);
}

/* The service writes and rotates just after the reader has found the end of the file. */
static ssize_t pread_then_rotate(int fd, void *bytes, size_t count, off_t offset)
{
    ssize_t got = pread(fd, bytes, count, offset);
    if (got == 0 && is_rotation_due) {
        is_rotation_due = false;
        append_to_log("second\n");
        ck_assert_int_eq(rename("web.log", "web.log.1"), 0);
        append_to_log("third\n");
    }
    return got;
}

/* The linker's --wrap would have to know pread's symbol, which depends on the compiler's flags. */
#define pread pread_then_rotate
#include "plugins/providers/local/log_reader.c"
#undef pread

static struct buffer streamed;

static int32_t collect(struct memories_call *call, const char *node, const char *bytes, size_t count)
{
    (void)call, (void)node;
    buffer_add_bytes(&streamed, bytes, count);
    return 0;
}

START_TEST(no_line_is_lost_in_a_rotation)
{
    static const struct memories_host host = { .size = sizeof host, .stream = collect };
    struct log_reader reader = { .last = LOG_NONE, .follows = true };
    char directory[] = "/tmp/memories-log.XXXXXX";
    ck_assert(mkdtemp(directory) && !chdir(directory));
    plugin_host = &host;

    append_to_log("first\n");
    log_reader_send_new(&reader, "node1", directory, "web.log");
    is_rotation_due = true;
    log_reader_send_all_new(&reader);
    log_reader_send_all_new(&reader);
    log_reader_clear(&reader);

    ck_assert(!unlink("web.log") && !unlink("web.log.1") && !rmdir(directory));
    AUTO_FREE char *text = buffer_take(&streamed);
    ck_assert_str_eq(text, "==> web <==\nfirst\nsecond\nthird\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("log_reader");
    TCase *tests = tcase_create("following");
    tcase_add_test(tests, no_line_is_lost_in_a_rotation);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
