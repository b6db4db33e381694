/* test_secrets_file.c - dotenv files as people write them give the right values, or a reason and a line */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"

#define PEM "-----BEGIN KEY-----\nhushAB==\n-----END KEY-----"

static memories_config *parsed(const char *text, size_t count, memories_error **error)
{
    memories_config *config = memories_config_recorded(NULL);
    memories_config_parse_secrets(config, text, count, ".env", error);
    return config;
}

/* The value of A, and a part of its warning. */
static const struct {
    const char *text, *value, *warning;
} taken[] = {
    { "A=b", "b", NULL },
    { "# comment\n\n  \t\nexport  A = b c \t\n", "b c", NULL },
    { "\xEF\xBB\xBF"
      "A=b\r\nB=c\r\n",
      "b", NULL },
    { "A: b", "b", NULL },
    { "A=b # it's a comment", "b", NULL },
    { "A=b\t# comment", "b", NULL },
    { "A= # comment", "", NULL },
    { "A=YQ==", "YQ==", NULL },
    { "A=db://u:p@h/d?x=1&y=2", "db://u:p@h/d?x=1&y=2", NULL },
    { "A=a\\nb\\", "a\\nb\\", NULL },
    { "A=it's \"so\"", "it's \"so\"", NULL },
    { "A=5$ $1", "5$ $1", NULL },
    { "A=\" b # c \" # comment", " b # c ", NULL },
    { "A='$2b$12$Ab#\\n\"'#comment", "$2b$12$Ab#\\n\"", NULL },
    { "A=\"a\\nb\\r\\n\"", "a\nb\r\n", NULL },
    { "A=\"^\\d+\"", "^\\d+", NULL },
    { "A=\"" PEM "\n\"\nB=c", PEM "\n", NULL },
    { "A='a\r\n# b\r\nC=d'\r\n", "a\n# b\nC=d", NULL },
    { "A=-----BEGIN KEY-----\\nAB\\n-----END KEY----- # key", "-----BEGIN KEY-----\\nAB\\n-----END KEY-----", NULL },
    { "HOME='$x'\nA=\"${HOME}/${UNSET_HERE:-d}\"", "$x/d", NULL },
    { "A=b\nA=b", "b", NULL },
    { "A=b\nA=c", "c", "earlier line" },
    { "A=b#c", "b#c", "contains #" },
    { "B=b#c\nA=${B}", "b#c", "contains #" },
    { "A=\"{\\\"a\\\": \\\"\\\\\\t\\\"}\"", "{\"a\": \"\\\t\"}", "one character" },
    { "A='it\\'s'", "it's", "quotation mark" },
    { "A='a\\\\b'", "a\\\\b", "two backslashes" },
    { "B=b\nA='${B}'", "${B}", "single quotes" },
    { "A=${FROM_OUTSIDE}", "outside", "environment" },
};

START_TEST(a_value_is_taken)
{
    setenv("FROM_OUTSIDE", "outside", 1);
    AUTO_CONFIG memories_config *config = parsed(taken[_i].text, strlen(taken[_i].text), NULL);
    json_object *entry = json_get(config->secret_entries, "A");
    ck_assert_pstr_eq(json_get_string(entry, "value"), taken[_i].value);
    ck_assert_pstr_eq(json_get_string(entry, "problem"), NULL);
    if (taken[_i].warning)
        ck_assert_ptr_nonnull(strstr(json_get_string_or(entry, "warning", ""), taken[_i].warning));
    else
        ck_assert_pstr_eq(json_get_string(entry, "warning"), NULL);
}
END_TEST

static const struct {
    const char *text, *problem;
} ambiguous[] = {
    { "A=pa$word", "contains a $" },
    { "A=\"pa$$\"", "contains a $" },
    { "A=$(op read key)", "not run" },
    { "A=${UNSET_HERE}", "neither on an earlier line" },
    { "A=${LATER}\nLATER=b", "neither on an earlier line" },
    { "A=${B", "contains a ${" },
    { "B=b\nA=${B:+c}", "contains a ${" },
    { "B=b\nA=${B:?}", "contains a ${" },
    { "A=\"${UNSET_HERE-d}\"", "contains a ${" },
    { "B=$x\nA=${B}", "earlier entry" },
    { "A=\"a\\$\"", "backslash escape" },
    { "A=\"C:\\bin\"", "backslash escape" },
    { "A=`b`", "backticks" },
    { "A=\u201Cb\u201D", "typographic" },
    { "A=b\xC2\xA0", "no-break space" },
    { "A=" PEM, "several lines" },
};

START_TEST(an_ambiguous_value_spoils_only_its_entry)
{
    AUTO_FREE char *text = text_format("%s\nZ=z\n", ambiguous[_i].text);
    AUTO_CONFIG memories_config *config = parsed(text, strlen(text), NULL);
    const char *problem = json_get_string_or(json_get(config->secret_entries, "A"), "problem", "");
    ck_assert_msg(strstr(problem, ambiguous[_i].problem), "the problem is \"%s\"", problem);
    ck_assert_pstr_eq(json_get_string(json_get(config->secret_entries, "Z"), "value"), "z");
}
END_TEST

#define BYTES(text) text, sizeof text - 1
static const struct {
    const char *text;
    size_t count;
    const char *where, *cause;
} refused[] = {
    { BYTES("A='a\nb'\n\nhush\n"), ".env:4", "NAME=VALUE" },
    { BYTES("A=b\nhttps://hush\n"), ".env:2", "NAME=VALUE" },
    { BYTES("=hush"), ".env:1", "NAME=VALUE" },
    { BYTES("A=AAAA\nhushAB==\n"), ".env:2", "NAME=VALUE" },
    { BYTES("A=AAAA\nhushAbCdEfGh1jKlMnO=\n"), ".env:2", "NAME=VALUE" },
    { BYTES("A=b\nB=\"hush\n"), ".env:2", "no closing" },
    { BYTES("A=\"hush\nB=\"hush\"\n"), ".env:1", "more text" },
    { BYTES("A=-----BEGIN KEY-----\nhush=\n"), ".env:1", "END line" },
    { BYTES("A=b\nB=hush\xE4\n"), ".env:2", "UTF-8" },
    { BYTES("A\0=\0b\0"), ".env:1", "UTF-16" },
    { BYTES("A=hush\rB=c\r"), ".env:1", "carriage return" },
    { BYTES("# nothing\n"), NULL, "no secrets" },
};

START_TEST(a_broken_file_is_refused)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = parsed(refused[_i].text, refused[_i].count, &error);
    ck_assert_int_eq(memories_error_code(error), MEMORIES_INVALID);
    ck_assert_pstr_eq(error->where, refused[_i].where);
    ck_assert_msg(strstr(error->message, refused[_i].cause), "the message is \"%s\"", error->message);
    ck_assert_ptr_null(strstr(error->message, "hush"));
    ck_assert_ptr_null(config->secret_entries);
}
END_TEST

START_TEST(utf16_gives_the_same_value)
{
    AUTO_CONFIG memories_config *config = parsed(BYTES("\xFF\xFE"
                                                       "A\0=\0\xE4\0\r\0\n\0"),
                                                 NULL);
    ck_assert_pstr_eq(json_get_string(json_get(config->secret_entries, "A"), "value"), "\u00E4");
}
END_TEST

START_TEST(files_and_their_variables_have_limits)
{
    AUTO_BUFFER struct buffer text = { 0 };
    buffer_add(&text, "A=xx\n");
    for (int i = 0; i < 60; i++)
        buffer_add(&text, "A=${A}${A}\n");
    AUTO_CONFIG memories_config *doubling = parsed(text.data, text.length, NULL);
    ck_assert_ptr_nonnull(json_get(json_get(doubling->secret_entries, "A"), "problem"));

    AUTO_ERROR memories_error *error = NULL;
    buffer_printf(&text, "%*s", 256 << 10, "");
    AUTO_CONFIG memories_config *large = parsed(text.data, text.length, &error);
    ck_assert_ptr_nonnull(strstr(memories_error_message(error), "256 KiB"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("secrets_file");
    TCase *test_case = tcase_create("secrets_file");
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, a_value_is_taken, 0, ARRAY_COUNT(taken));
    tcase_add_loop_test(test_case, an_ambiguous_value_spoils_only_its_entry, 0, ARRAY_COUNT(ambiguous));
    tcase_add_loop_test(test_case, a_broken_file_is_refused, 0, ARRAY_COUNT(refused));
    tcase_add_test(test_case, utf16_gives_the_same_value);
    tcase_add_test(test_case, files_and_their_variables_have_limits);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
