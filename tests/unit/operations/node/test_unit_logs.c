/* test_unit_logs.c - what a node prints of its logs becomes a provider's stream, however it is cut into pieces */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/node/unit_logs.h"
#include "tests/unit/support/valgrind.h"

#define SEEDS SAMPLE_SIZE(2000)

static int collect(const char *node, const char *bytes, size_t count, void *text)
{
    ck_assert_str_eq(node, "node1");
    buffer_add_bytes(text, bytes, count);
    return 0;
}

/* The stream, and behind it the sizes. seed: chooses the lengths of the pieces; 0: there is one piece. */
static char *parse(const char *output, unsigned seed)
{
    struct buffer text = { 0 };
    const struct call_environment environment = { .on_stream = collect, .user_data = &text };
    AUTO_JSON json_object *sizes = json_object_new_object();
    struct unit_logs_parser parser = { .environment = &environment, .node = "node1", .sizes = sizes };
    for (unsigned state = seed; *output;) {
        size_t length = strnlen(output, seed ? 1 + (size_t)rand_r(&state) % 9 : SIZE_MAX / 2);
        ck_assert_int_eq(unit_logs_parse(output, length, &parser), 0);
        output += length;
    }
    buffer_add(&text, json_object_to_json_string_ext(sizes, JSON_C_TO_STRING_PLAIN));
    return buffer_take(&text);
}

START_TEST(logs_with_lines_get_a_header)
{
    AUTO_FREE char *stream = parse("Welcome to node1\n|stray\n\n=0 bootstrap\n=31 web\n|one\n|\n|=5 two\n"
                                   "=many db\n|of no log\n=-1 db\n|of no log\n=4 db\n|three\n",
                                   0);
    ck_assert_str_eq(stream, "==> web <==\none\n\n=5 two\n==> db <==\nthree\n{\"bootstrap\":0,\"web\":31,\"db\":4}");
}
END_TEST

START_TEST(pieces_may_end_anywhere)
{
    char long_name[400] = "";
    memset(long_name, 'a', sizeof long_name - 1);
    const char *const parts[] = { "\n=12 web\n", "\n=",    "99999999999999999999 ", "7 ", "db", "\n", "\n|",
                                  "\xc3",        long_name };
    size_t headers = 0;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct buffer text = { 0 };
        for (unsigned i = 0, state = seed; i < 20; i++)
            buffer_add(&text, parts[(size_t)rand_r(&state) % ARRAY_COUNT(parts)]);
        AUTO_FREE char *output = buffer_take(&text);
        AUTO_FREE char *whole = parse(output, 0), *cut = parse(output, seed);
        ck_assert_msg(!strcmp(whole, cut), "seed %u", seed);
        headers += strstr(whole, "==> ") != NULL;
    }
    ck_assert_uint_gt(headers, 0);
}
END_TEST

START_TEST(a_node_can_name_only_so_many_logs)
{
    struct buffer text = { 0 };
    for (int i = 1; i <= 1000; i++)
        buffer_printf(&text, "=1 log%d\n|line\n", i);
    AUTO_FREE char *output = buffer_take(&text);
    AUTO_FREE char *stream = parse(output, 0);
    ck_assert_ptr_nonnull(strstr(stream, "==> log256 <=="));
    ck_assert_ptr_null(strstr(stream, "log257"));
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("unit_logs");
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, logs_with_lines_get_a_header);
    tcase_add_test(test_case, pieces_may_end_anywhere);
    tcase_add_test(test_case, a_node_can_name_only_so_many_logs);
    Suite *suite = suite_create("unit_logs");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
