/* test_utf8.c - any bytes become UTF-8, good text stays whole, and files are read as editors save them */
#include <check.h>
#include <iconv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

#define ROUNDS 2000
#define BAD UTF8_REPLACEMENT

/* The C library's conversion, as a judge. Returns the length; -1: the text is not valid. */
static ssize_t convert(const char *to, const char *text, char *out, size_t room)
{
    iconv_t converter = iconv_open(to, "UTF-8");
    char *in = (char *)text, *end = out;
    size_t left = strlen(text), result = iconv(converter, &in, &left, &end, &room);
    iconv_close(converter);
    return result == (size_t)-1 ? -1 : end - out;
}

static size_t random_text(unsigned *seed, char text[static 33])
{
    static const char *const characters[] = { "a", "\n", "é", "€", "\xED\x9F\xBF", "🌷", "\xF4\x8F\xBF\xBF" };
    size_t length = 0;
    for (int i = 0; i < 8; i++) {
        const char *character = characters[(size_t)rand_r(seed) % ARRAY_COUNT(characters)];
        length += (size_t)snprintf(text + length, 33 - length, "%s", character);
    }
    return length;
}

START_TEST(each_broken_character_is_replaced_once)
{
    static const char *const cases[][2] = {
        { "caf\xE9!", "caf" BAD "!" },   { "\xE2\x82", BAD },
        { "\xF0\x9F\x8C€", BAD "€" },    { "\xC0\xAF", BAD BAD },
        { "\xED\xA0\x80", BAD BAD BAD }, { "\xF4\x90\x80\x80", BAD BAD BAD BAD },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *repaired = utf8_repair(cases[i][0]);
        ck_assert_str_eq(repaired, cases[i][1]);
    }
}
END_TEST

START_TEST(only_damaged_text_is_changed)
{
    unsigned seed = 1;
    for (int round = 0; round < ROUNDS; round++) {
        char text[33], wide[256];
        size_t length = random_text(&seed, text);
        for (int i = 0; i < round % 3; i++)
            text[(size_t)rand_r(&seed) % length] = (char)(1 + rand_r(&seed) % 255);
        bool is_valid = convert("UTF-16LE", text, wide, sizeof wide) >= 0;
        AUTO_FREE char *repaired = utf8_repair(text);
        ck_assert(utf8_is_valid(text, length) == is_valid && !strcmp(repaired, text) == is_valid &&
                  convert("UTF-16LE", repaired, wide, sizeof wide) >= 0);
    }
}
END_TEST

START_TEST(a_stream_is_cut_between_characters)
{
    unsigned seed = 2;
    for (int round = 0; round < ROUNDS; round++) {
        char text[33];
        size_t length = random_text(&seed, text), read = (size_t)rand_r(&seed) % (length + 1);
        ck_assert_uint_eq(utf8_uncut_bytes(text, read), utf8_valid_bytes(text, read));
    }
}
END_TEST

START_TEST(a_text_is_the_same_however_it_was_saved)
{
    static const char *const encodings[] = { "UTF-8", "UTF-16LE", "UTF-16BE" };
    unsigned seed = 3;
    for (size_t round = 0; round < ROUNDS; round++) {
        char text[33], marked[80] = ENCODING_MARK, saved[256], *end = marked + strlen(ENCODING_MARK);
        size_t length = random_text(&seed, text);
        for (size_t i = 0; i <= length; i++) {
            if (text[i] == '\n' && round % 2)
                *end++ = '\r';
            *end++ = text[i];
        }
        size_t count = (size_t)convert(encodings[round % 3], marked, saved, sizeof saved);
        AUTO_FREE char *read = encoding_read_lines(saved, &count);
        ck_assert(!strcmp(read, text) && count == length);
    }
}
END_TEST

START_TEST(documents_are_utf8)
{
    AUTO_JSON json_object *document = json_object_new_object();
    ck_assert_int_eq(json_set_string(document, "caf\xE9", "\xE2\x82\""), 0);
    AUTO_FREE char *text = json_text(document);
    ck_assert_str_eq(text, "{\"caf" BAD "\":\"" BAD "\\\"\"}");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("utf8");
    TCase *test_case = tcase_create("utf8");
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, each_broken_character_is_replaced_once);
    tcase_add_test(test_case, only_damaged_text_is_changed);
    tcase_add_test(test_case, a_stream_is_cut_between_characters);
    tcase_add_test(test_case, a_text_is_the_same_however_it_was_saved);
    tcase_add_test(test_case, documents_are_utf8);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
