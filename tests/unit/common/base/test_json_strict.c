/* test_json_strict.c - the same documents are accepted and refused with every json-c, and escapes lose no character */
#include <check.h>
#include <errno.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uchar.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_strict.h"

#define DEPTH_MAX 3

static const struct {
    const char *text, *key, *value;
} accepted[] = {
    { "{\"city\": \"Zürich\"}", "city", "Zürich" },
    { "{\n\t\"größe\": \"€ 🌷\"\r\n}\n", "größe", "€ 🌷" },
    { "{\"a\": \"\\u00fc ü \\\" \\\\ü\"}", "a", "ü ü \" \\ü" },
    { "{\"a\": \"\xF0\xAD\xA0\x80\"}", "a", "\xF0\xAD\xA0\x80" }, /* U+2D800 */
    /* Plugins that write their JSON by hand have passed with these. */
    { "{\"a\": \"one\ntwo\tthree\x01\x7F\"}", "a", "one\ntwo\tthree\x01\x7F" },
};

START_TEST(strings_arrive_as_they_are)
{
    AUTO_JSON json_object *json = NULL;
    struct json_syntax_error error;
    ck_assert_msg(json_parse_strict(accepted[_i].text, DEPTH_MAX, &json, &error) == 0, "%s", error.reason);
    ck_assert_pstr_eq(json_get_string(json, accepted[_i].key), accepted[_i].value);
}
END_TEST

static const struct {
    const char *text, *reason;
    size_t offset_bytes;
} refused[] = {
    { "[\"ü\", \"caf\xE9!\"]", "invalid utf-8 string", 12 },
    { "[\"\x80\"]", "invalid utf-8 string", 2 },
    { "[\"ü\",]", "unexpected character", 6 },
    { "[\"ü\", 'a']", "unexpected character", 7 },
    { "[\"ü\" /* a */]", "array value separator ',' expected", 6 },
    { "[\"ü\", TRUE]", "boolean expected", 7 },
    { "[\"ü\",\x01 1]", "unexpected character", 6 },
    { "[\"ü\"] x", "unexpected character", 7 },
    { "[\"\\ü\"]", "invalid string sequence", 3 },
    { "[\"ü\", [[1]]]", "nesting too deep", 9 },
    { "[\"ü\"", "unexpected end of data", 5 },
};

START_TEST(mistakes_are_found_behind_any_text)
{
    json_object *json;
    struct json_syntax_error error;
    ck_assert_int_eq(json_parse_strict(refused[_i].text, DEPTH_MAX, &json, &error), EINVAL);
    ck_assert_ptr_null(json);
    ck_assert_str_eq(error.reason, refused[_i].reason);
    ck_assert_uint_eq(error.offset_bytes, refused[_i].offset_bytes);
}
END_TEST

static char *escape(const char *text)
{
    char *escaped = malloc(JSON_ESCAPED_BYTES(strlen(text)));
    ck_assert_ptr_nonnull(escaped);
    json_escape_non_ascii(text, escaped);
    return escaped;
}

START_TEST(only_whole_characters_are_escaped)
{
    AUTO_FREE char *escaped = escape("{\"ü\": \"€\\n🌷 caf\xE9 \xE2\x82\"}"), *longest = escape("ü🌷");
    ck_assert_str_eq(escaped, "{\"\\u00fc\": \"\\u20ac\\n\\ud83c\\udf37 caf\xE9 \xE2\x82\"}");
    ck_assert_str_eq(longest, "\\u00fc\\ud83c\\udf37");
}
END_TEST

/* One plane of Unicode in each round. */
START_TEST(every_character_is_read_back)
{
    static char text[4 * 0x10000 + sizeof "\"\""] = "\"";
    ck_assert_ptr_nonnull(setlocale(LC_CTYPE, "C.UTF-8"));
    size_t length = 1;
    for (char32_t point = _i ? (char32_t)_i << 16 : 0x80; point >> 16 == (char32_t)_i; point++)
        if (point < 0xD800 || point > 0xDFFF)
            length += c32rtomb(text + length, point, NULL);
    memcpy(text + length, "\"", sizeof "\"");
    AUTO_FREE char *escaped = escape(text);
    AUTO_JSON json_object *json = json_tokener_parse(escaped);
    ck_assert_uint_eq((size_t)json_object_get_string_len(json), length - 1);
    ck_assert(!memcmp(json_object_get_string(json), text + 1, length - 1));
}
END_TEST

/* scripts/debian13-json-c.sh says which version it has put in place of the system's. */
START_TEST(the_intended_library_is_loaded)
{
    ck_assert_str_eq(json_c_version(), getenv("MEMORIES_TEST_JSON_C"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("json_strict");
    TCase *test_case = tcase_create("json_strict");
    tcase_add_loop_test(test_case, strings_arrive_as_they_are, 0, ARRAY_COUNT(accepted));
    tcase_add_loop_test(test_case, mistakes_are_found_behind_any_text, 0, ARRAY_COUNT(refused));
    tcase_add_test(test_case, only_whole_characters_are_escaped);
    tcase_add_loop_test(test_case, every_character_is_read_back, 0, 17);
    if (getenv("MEMORIES_TEST_JSON_C"))
        tcase_add_test(test_case, the_intended_library_is_loaded);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
