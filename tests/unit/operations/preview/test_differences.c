/* test_differences.c - old and new values of what differs between two documents, and no secret among them */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/preview/differences.h"

/* The texts of all lines, one below the other. shown_…: NULL: all of it may be seen. */
static char *lines_of(const char *before, const char *shown_before, const char *after, const char *shown_after)
{
    AUTO_JSON json_object *old_real = json_tokener_parse(before);
    AUTO_JSON json_object *new_real = json_tokener_parse(after);
    AUTO_JSON json_object *old_shown = json_tokener_parse(shown_before ? shown_before : before);
    AUTO_JSON json_object *new_shown = json_tokener_parse(shown_after ? shown_after : after);
    AUTO_JSON json_object *lines = json_object_new_array();
    struct buffer text = { 0 };
    ck_assert_int_eq(
        differences_add(lines, "", (struct version){ old_real, old_shown }, (struct version){ new_real, new_shown }),
        0);
    for (size_t i = 0; i < json_count(lines); i++) {
        json_object *line = json_object_array_get_idx(lines, i);
        ck_assert_ptr_nonnull(json_get_string(line, "input"));
        buffer_printf(&text, "%s%s", json_get_string(line, "text"),
                      json_get_bool(line, "secret", false) ? " !\n" : "\n");
    }
    /* Whoever reads the fields sees no more than whoever reads the text. */
    ck_assert_ptr_null(strstr(json_object_to_json_string(lines), "hunter"));
    return buffer_take(&text);
}

START_TEST(values)
{
    static const struct {
        const char *before, *after, *expected;
    } cases[] = {
        { "{\"a\": 1}", "{\"a\": 1.0}", "" },
        { "{\"a\": 1, \"b\": {\"c\": true}}", "{\"b\": {\"c\": false, \"d\": \"x\"}}",
          "a: 1 -> (none)\nb.c: true -> false\nb.d: (none) -> x\n" },
        { "{\"a\": [1, 2]}", "{\"a\": [1, 3]}", "a[1]: 2 -> 3\n" },
        { "{\"a\": [1, 2]}", "{\"a\": []}", "a: [1,2] -> []\n" },
        { "{\"a\": {\"b\": 1}}", "{\"a\": \"b\"}", "a: {\"b\":1} -> b\n" },
        { "{\"a\": [{\"name\": \"x\", \"v\": 1}, {\"name\": \"y\", \"v\": 1}]}",
          "{\"a\": [{\"name\": \"y\", \"v\": 2}, {\"name\": \"z\"}]}",
          "a[x]: {\"name\":\"x\",\"v\":1} -> (none)\na[y].v: 1 -> 2\na[z]: (none) -> {\"name\":\"z\"}\n" },
        { "{\"a\": [{\"path\": \"x\"}, {\"path\": \"x\"}]}", "{\"a\": [{\"path\": \"x\"}, {\"path\": \"y\"}]}",
          "a[1].path: x -> y\n" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *found = lines_of(cases[i].before, NULL, cases[i].after, NULL);
        ck_assert_str_eq(found, cases[i].expected);
    }
}
END_TEST

START_TEST(secrets)
{
    AUTO_FREE char *changed = lines_of(
        "{\"env\": {\"A\": \"hunter1\", \"B\": \"hunter\"}}", "{\"env\": {\"A\": \"(secret)\", \"B\": \"secret:b\"}}",
        "{\"env\": {\"A\": \"hunter2\", \"B\": \"hunter3\"}}", "{\"env\": {\"A\": \"(secret)\", \"B\": \"secret:b\"}}");
    ck_assert_str_eq(changed, "env.A: (secret, changed) !\nenv.B: (secret, changed) !\n");
    AUTO_FREE char *added =
        lines_of("{\"args\": [\"x\"]}", NULL, "{\"args\": [\"x\", \"hunter2\"]}", "{\"args\": [\"x\", \"(secret)\"]}");
    ck_assert_str_eq(added, "args: [\"x\"] -> [\"x\",\"(secret)\"] !\n");
    /* What nobody can tell to be harmless is not shown. */
    AUTO_FREE char *unknown = lines_of("{\"a\": \"hunter1\"}", "{}", "{\"a\": \"hunter2\"}", "{}");
    ck_assert_str_eq(unknown, "a: (secret, changed) !\n");
}
END_TEST

START_TEST(long_texts)
{
    char before[2100], after[2100];
    memset(before, 'x', sizeof before);
    memcpy(before, "{\"a\": \"", 7);
    memcpy(before + sizeof before - 3, "\"}", 3);
    memcpy(after, before, sizeof before);
    after[2000] = 'y';
    AUTO_FREE char *same = lines_of(before, NULL, after, NULL);
    ck_assert_str_eq(same, "a: the value changed, but its first 1000 bytes are the same\n");
    memcpy(after + 7, "\xC3\xA9", 2);
    AUTO_FREE char *cut = lines_of("{\"a\": 1}", NULL, after, NULL);
    ck_assert_uint_lt(strlen(cut), 100);
    ck_assert_ptr_nonnull(strstr(cut, "a: 1 -> \xC3\xA9xxx"));
}
END_TEST

/* A long command whose end changes, as most do. */
START_TEST(long_texts_begin_at_their_difference)
{
#define BEGIN        \
    "{\"command\": " \
    "[\"redis-server\",\"--bind\",\"%a\",\"--port\",\"6379\",\"--dir\",\"%d\",\"--protected-mode\",\"no\""
    AUTO_FREE char *command = lines_of(BEGIN "]}", NULL, BEGIN ",\"--maxmemory\",\"1mb\"]}", NULL);
    ck_assert_str_eq(command,
                     "command: ...protected-mode\",\"no\"] -> ...protected-mode\",\"no\",\"--maxmemory\",\"1mb\"]\n");
#define A10 "aaaaaaaaaa"
#define A70 A10 A10 A10 A10 A10 A10 A10
    /* No half character in front, and nothing is left out of what is short enough. */
    AUTO_FREE char *accent = lines_of("{\"a\": \"" A70 "\xC3\xA9" A10 "123456789x\"}", NULL,
                                      "{\"a\": \"" A70 "\xC3\xA9" A10 "123456789y\"}", NULL);
    ck_assert_str_eq(accent, "a: ...\xC3\xA9" A10 "123456789x -> ...\xC3\xA9" A10 "123456789y\n");
    AUTO_FREE char *brief = lines_of("{\"a\": \"" A70 "1\"}", NULL, "{\"a\": \"" A70 "2\"}", NULL);
    ck_assert_str_eq(brief, "a: " A70 "1 -> " A70 "2\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("differences");
    TCase *tests = tcase_create("differences");
    tcase_add_test(tests, values);
    tcase_add_test(tests, secrets);
    tcase_add_test(tests, long_texts);
    tcase_add_test(tests, long_texts_begin_at_their_difference);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
