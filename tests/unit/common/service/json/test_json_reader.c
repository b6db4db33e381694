/* test_json_reader.c - the reader takes what RFC 8259 allows and nothing else, and says where the error is */
#include "common/base/buffer.h"
#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "common/service/json/json_reader.h"
#include "tests/unit/common/service/fixture.h"

/* From a copy of exactly this length, so that a sanitizer sees a read beyond it. */
static int check(const char *text, size_t length, struct problem *problem)
{
    AUTO_FREE char *copy = memcpy(malloc(length ? length : 1), text, length);
    struct json_reader reader = json_reader_of(copy, length);
    json_reader_skip(&reader, NULL);
    return json_reader_finish(&reader, 0, problem);
}

static struct json_reader reader_of(const char *text)
{
    return json_reader_of(quoted(text), strlen(text));
}

START_TEST(errors_are_named_with_their_place)
{
    static const struct refusal refusals[] = {
        { "", "", "line 1, column 1: the text ends too early" },
        { "[1,\n 2,]", "", "line 2, column 4: a value is expected" },
        { "[,1]", "", "a value is expected" },
        { "[[]1]", "", "a comma or ]" },
        { "[1}", "", "a comma or ]" },
        { "[01]", "", "a comma or ]" },
        { "[1.]", "", "a digit" },
        { "[NaN]", "", "NaN" },
        { "[tru]", "", "a value is expected" },
        { "{'a':1,}", "", "a comma is not allowed" },
        { "# notes\n{}", "", "can't contain comments" },
        { "{a:1}", "", "a field name in double quotes" },
        { "{'a' 1}", "", "a colon" },
        { "{'a':1 'b':2}", "", "a comma or }" },
        { "1 // why", "", "unexpected text follows" },
        { "\f1", "", "a value is expected" },
        { "'a tab\tin a long string'", "", "column 7: a string is not closed" },
        { "'C:\\data'", "", "backslash" },
        { "'\\u12G4'", "", "backslash" },
        { "'Gr\xFCnland in Latin-1'", "", "column 4: a string is not UTF-8" },
        { "'\xC0\x80'", "", "not UTF-8" },
        { "'\xED\xA0\x80'", "", "not UTF-8" },
        { "\xFF\xFE{", "", "UTF-16" },
        { "\x1F\x8B", "", "compressed" },
    };
    struct problem problem;
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        assert_refused(check(quoted(refusals[i].input), strlen(refusals[i].input), &problem), &problem, &refusals[i]);
    ck_assert_int_eq(check("1\0", 2, &problem), 400);
}
END_TEST

START_TEST(no_beginning_of_a_text_is_valid)
{
    const char *text =
        quoted(ENCODING_MARK " {'a':[-1.25e+3,true,false,null,{},[]],\r\n\t'':'\\u00e4\\n\xC3\xA4\x7F'}");
    struct problem problem;
    ck_assert_int_eq(check(text, strlen(text), &problem), 0);
    for (size_t length = 0; length < strlen(text); length++)
        ck_assert_int_eq(check(text, length, &problem), 400);
}
END_TEST

START_TEST(depth_is_bounded)
{
    char text[2 * JSON_READER_DEPTH_MAX + 2];
    struct problem problem;
    memset(text, '[', sizeof text / 2);
    memset(text + sizeof text / 2, ']', sizeof text / 2);
    ck_assert_int_eq(check(text + 1, sizeof text - 2, &problem), 0);
    ck_assert_int_eq(check(text, sizeof text, &problem), 400);
    ck_assert(strstr(problem.message, "too deeply"));
}
END_TEST

START_TEST(a_value_of_another_kind_stays_unread)
{
    struct json_reader reader = reader_of("[ {'a': [1]} ,-9223372036854775808,9223372036854775808,1e0]");
    struct json_span span;
    int64_t integer;
    double real;
    ck_assert(json_reader_enter(&reader, JSON_KIND_ARRAY) && json_reader_item(&reader));
    ck_assert(!json_reader_string(&reader, &span) && !json_reader_null(&reader) && json_reader_skip(&reader, &span));
    ck_assert_uint_eq(span.length, 10);
    ck_assert_mem_eq(span.bytes, "{\"a\": [1]}", 10);
    ck_assert(json_reader_item(&reader) && json_reader_integer(&reader, &integer) && integer == INT64_MIN);
    for (int i = 0; i < 2; i++)
        ck_assert(json_reader_item(&reader) && !json_reader_integer(&reader, &integer) &&
                  json_reader_double(&reader, &real));
    ck_assert(!json_reader_item(&reader) && !reader.error);
}
END_TEST

START_TEST(floats_are_read_in_runs)
{
    struct json_reader reader = reader_of("[1,2, 3,4,\n5 ,6,-]");
    float values[8] = { 0 };
    size_t count = 0;
    ck_assert(json_reader_enter(&reader, JSON_KIND_ARRAY) && json_reader_item(&reader));
    ck_assert_uint_eq(count = json_reader_floats(&reader, values, 3), 3);
    while (json_reader_item(&reader))
        count += json_reader_floats(&reader, values + count, ARRAY_COUNT(values) - count);
    ck_assert(count == 6 && !memcmp(values, (float[8]){ 1, 2, 3, 4, 5, 6 }, sizeof values));
    ck_assert_str_eq(reader.error, "a digit is expected");
}
END_TEST

START_TEST(what_can_not_be_in_a_text_is_replaced)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_reader reader = reader_of("'a\\u0000\\ud83d\\u0062\\udc00\\ud83d\\uDE00\\/'");
    struct json_span string;
    bool is_mended;
    ck_assert(json_reader_string(&reader, &string));
    ck_assert_str_eq(json_span_text(string, &arena, &is_mended),
                     "a" UTF8_REPLACEMENT UTF8_REPLACEMENT "b" UTF8_REPLACEMENT "😀/");
    ck_assert(is_mended && !json_span_is(string, "a"));
    ck_assert(json_span_is((struct json_span){ "t\\u0065xt", 9 }, "text"));
    ck_assert(!json_span_is((struct json_span){ "tex", 3 }, "text"));
}
END_TEST

START_TEST(any_text_comes_back)
{
    for (int round = 0; round < 5000; round++) {
        AUTO_ARENA struct arena arena = { 0 };
        AUTO_BUFFER struct buffer json = { 0 };
        char text[200] = "", *end = text;
        for (int count = random_between(0, 40); count; count--) {
            int character = random_between(0, 9) ? random_between(1, 0x7F) : random_between(0xE000, 0x10FFFF);
            end += encoding_put(end, (uint32_t)character);
        }
        buffer_add_string(&json, text);
        struct json_reader reader = json_reader_of(json.data, json.length);
        struct json_span string;
        REQUIRE(json_reader_string(&reader, &string) && reader.at == reader.end, "%s is refused", json.data);
        REQUIRE(!strcmp(json_span_text(string, &arena, NULL), text), "%s is misread", json.data);
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("json_reader");
    tcase_add_test(tests, errors_are_named_with_their_place);
    tcase_add_test(tests, no_beginning_of_a_text_is_valid);
    tcase_add_test(tests, depth_is_bounded);
    tcase_add_test(tests, a_value_of_another_kind_stays_unread);
    tcase_add_test(tests, floats_are_read_in_runs);
    tcase_add_test(tests, what_can_not_be_in_a_text_is_replaced);
    tcase_add_test(tests, any_text_comes_back);
    return run_tests(tests);
}
