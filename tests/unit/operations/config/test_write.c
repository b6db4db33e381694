/* test_write.c - trees written as YAML are read back as they were, by our own reader and by that of Python */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "tests/unit/support/skip.h"
#include "tests/unit/support/valgrind.h"

/* ---- Trees ------------------------------------------------------------------------------------------------------- */

/* What some reader takes for something else than text, and what texts of configurations are made of. */
static const char *const words[] = {
    "",
    "yes",
    "No",
    "on",
    "OFF",
    "y",
    "N",
    "true",
    "False",
    "null",
    "~",
    "Null",
    "1e3",
    "1.0e+3",
    "0x1F",
    "0o17",
    "017",
    "1_000",
    "12:30",
    "12:30:45",
    "190:20:30",
    "2026-02-25",
    "2026-02-25T12:34:56Z",
    "2001-12-14 21:59:43.10 -5",
    ".inf",
    "-.INF",
    ".nan",
    "+1",
    "-",
    "--",
    "---",
    "...",
    "- a",
    "? a",
    ": a",
    "a: b",
    "a:",
    "a #b",
    "#a",
    "[a",
    "]",
    "{a}",
    "a, b",
    "&a",
    "*a",
    "!a",
    "!!str",
    "|",
    ">",
    "%a",
    "@a",
    "`a`",
    "'a'",
    "\"a\"",
    "it's",
    "\\",
    "a\\n",
    "<<",
    "=",
    " a",
    "a ",
    "  ",
    "\t",
    "a\tb",
    "\n",
    "\n\n",
    "a\n",
    "a\nb",
    "a\nb\n",
    "a\n\nb\n\n",
    " a\nb\n",
    "a \nb",
    "a\n  b\n",
    "a\n\tb\n",
    "# a\nb: c\n",
    "a\r\nb",
    "\x01",
    "\x7F",
    "\xC2\x85",
    "a\xC2\x85"
    "b\n",
    "\xC2\xA0",
    "\xE2\x80\xA8",
    "\xEF\xBB\xBF",
    "\xEF\xBB\xBF"
    "a\nb\n",
    "\xC3\xA9t\xC3\xA9",
    "\xF0\x9F\x98\x80",
    "\xF0\x9F\x98\x80\nb\n",
    "10.0.0.0/16",
    "/var/lib",
    "redis:7",
    "secret:db-password",
    "8080",
    "0.5",
    "node1",
    "%a:%p",
    "a=b",
    "$HOME",
    "--- a\n--- b\n",
    "...\nb\n",
    "a\n...\n",
    "key: |\n  text\n",
    "a b c d e f g h i j k l m n o p q r s t u v w x y z a b c d e f g h i j k l m n o p q r s t u v w x y z",
};

static uint32_t state;

/* Any number below `limit` (xorshift). */
static uint32_t any(uint32_t limit)
{
    state ^= state << 13;
    state ^= state >> 17;
    state ^= state << 5;
    return state % limit;
}

/* A word, or several in a row: what is harmless alone may not be so behind another one. */
static char *any_text(void)
{
    struct buffer text = { 0 };
    for (uint32_t count = any(4) ? 1 : 1 + any(4); count; count--)
        buffer_add(&text, words[any(ARRAY_COUNT(words))]);
    char *whole = buffer_take(&text);
    ck_assert_ptr_nonnull(whole);
    return whole;
}

static json_object *any_number(void)
{
    static const double numbers[] = { 0.1, -0.5, 1e30, 1e-7, 1.5e300, 100000, 3, -0.0, 123456789.125 };
    switch (any(4)) {
    case 0:
        return json_object_new_int64(INT64_MIN);
    case 1:
        return json_object_new_int64((int64_t)any(100000) - 50000);
    default:
        return json_new_double(numbers[any(ARRAY_COUNT(numbers))]);
    }
}

static json_object *any_value(unsigned depth)
{
    uint32_t kind = any(depth ? 10 : 7);
    if (kind == 0)
        return any(2) ? json_object_new_boolean((json_bool)any(2)) : NULL;
    if (kind == 1)
        return any_number();
    if (kind < 7) {
        AUTO_FREE char *text = any_text();
        return json_object_new_string(text);
    }
    json_object *container = kind == 7 ? json_object_new_array() : json_object_new_object();
    for (uint32_t count = any(5); count; count--) {
        AUTO_FREE char *name = any_text();
        json_object *value = any_value(depth - 1);
        ck_assert_int_eq(kind == 7 ? json_add(container, value) : json_set(container, name, value), 0);
    }
    return container;
}

static json_object *any_tree(uint32_t seed)
{
    state = seed * 2654435761u + 1;
    json_object *tree = json_object_new_object();
    for (uint32_t count = 1 + any(6); count; count--) {
        AUTO_FREE char *name = any_text();
        ck_assert_int_eq(json_set(tree, name, any_value(4)), 0);
    }
    return tree;
}

/* ---- Reading it back --------------------------------------------------------------------------------------------- */

static void check_back(json_object *tree, const char *what)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_FREE char *yaml = config_write_text(tree);
    ck_assert_ptr_nonnull(yaml);
    AUTO_JSON json_object *read = config_parse_text(yaml, strlen(yaml), what, &error);
    AUTO_FREE char *problem = error ? memories_error_text(error) : NULL;
    ck_assert_msg(read && json_equal(read, tree), "%s: %s\n%s\nbecame\n%s\n%s", what, problem ? problem : "",
                  json_object_to_json_string(tree), yaml, json_object_to_json_string(read));
}

START_TEST(each_word)
{
    for (size_t i = 0; i < ARRAY_COUNT(words); i++) {
        AUTO_JSON json_object *tree = json_object_new_object();
        json_object *list = json_object_new_array();
        json_add_string(list, words[i]);
        json_set(tree, "list", list);
        json_set_string(tree, "text", words[i]);
        json_set_string(tree, words[i], "a key");
        check_back(tree, words[i]);
    }
}
END_TEST

START_TEST(any_trees)
{
    for (uint32_t seed = 1; seed <= SAMPLE_SIZE(3000); seed++) {
        AUTO_FREE char *what = text_format("tree %u", seed);
        AUTO_JSON json_object *tree = any_tree(seed);
        check_back(tree, what);
    }
}
END_TEST

START_TEST(as_people_write)
{
    static const char text[] = "topology: standalone\n"
                               "name: null\n"
                               "config:\n"
                               "  network:\n"
                               "    cidr: 10.0.0.0/16\n"
                               "  ports: [80, \"443\"]\n"
                               "  files:\n"
                               "  - path: /etc/a.conf\n"
                               "    content: |\n"
                               "      port 1\n"
                               "      bind *\n"
                               "    mode: \"0644\"\n"
                               "  enabled: true\n"
                               "  word: \"yes\"\n"
                               "  nothing: []\n";
    AUTO_JSON json_object *tree = config_parse_text(text, strlen(text), "file", NULL);
    AUTO_FREE char *written = config_write_text(tree);
    ck_assert_str_eq(written, text);
}
END_TEST

/* ---- Another reader ---------------------------------------------------------------------------------------------- */

/* Python's reader follows YAML 1.1, which has more words with a meaning. */
START_TEST(python)
{
    static const char script[] =
        "import json, sys, yaml\n"
        "for text, tree in json.load(open(sys.argv[1], encoding='utf-8')):\n"
        "    read = yaml.safe_load(text)\n"
        "    assert json.dumps(read, sort_keys=True) == json.dumps(tree, sort_keys=True), (text, read, tree)\n";
    if (system("python3 -c 'import yaml' 2>/dev/null")) {
        skip_part("python3-yaml is not here to read what was written");
        return;
    }
    AUTO_JSON json_object *pairs = json_object_new_array();
    for (uint32_t seed = 1; seed <= 500; seed++) {
        AUTO_JSON json_object *tree = any_tree(seed);
        AUTO_FREE char *yaml = config_write_text(tree);
        json_object *pair = json_object_new_array();
        ck_assert_int_eq(json_add_string(pair, yaml) || json_add(pair, json_ref(tree)) || json_add(pairs, pair), 0);
    }
    char directory[] = "/tmp/memories.XXXXXX";
    ck_assert_ptr_nonnull(mkdtemp(directory));
    AUTO_FREE char *path = text_format("%s/pairs.json", directory);
    AUTO_FREE char *text = json_text(pairs);
    ck_assert_int_eq(file_write(path, text, strlen(text), 0600, false, NULL), 0);
    AUTO_FREE char *command = text_format("python3 -c \"%s\" %s", script, path);
    int status = system(command);
    unlink(path);
    rmdir(directory);
    ck_assert_int_eq(status, 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("config_write");
    TCase *tests = tcase_create("write");
    tcase_add_test(tests, each_word);
    tcase_add_test(tests, any_trees);
    tcase_add_test(tests, as_people_write);
    tcase_add_test(tests, python);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
