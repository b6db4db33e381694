/* test_parse.c - text to tree, its limits, lines; whole files and bare ones; path=value */
#include <check.h>
#include <locale.h>
#include <stdlib.h>
#include <time.h>

#include "core/base/error.h"
#include "tests/unit/operations/config/cases.h"

/* ---- The table --------------------------------------------------------------------------------------------------- */

/* The tree as JSON, or the error. */
static char *parse(const char *text, size_t bytes)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *tree = config_parse_text(text, bytes, "file", &error);
    ck_assert((tree == NULL) == (error != NULL));
    return tree ? json_text(tree) : memories_error_text(error);
}

START_TEST(texts)
{
    AUTO_JSON json_object *file = cases_load("parse.yaml");
    json_object *cases = json_get_array(file, "cases");
    unsigned differing = 0;
    ck_assert_uint_ge(json_count(cases), 60);
    for (size_t i = 0; i < json_count(cases); i++) {
        json_object *one = json_object_array_get_idx(cases, i);
        const char *text = json_get_string(one, "text");
        AUTO_FREE char *found = parse(text, strlen(text));
        differing += cases_differ(one, found);
    }
    ck_assert_msg(differing == 0, "%u of %zu cases differ", differing, json_count(cases));
}
END_TEST

/* ---- Bytes that a text file can't hold --------------------------------------------------------------------------- */

#define SAVE_AS_UTF8                                                                    \
    "\n  save the file as UTF-8; older Windows programs write another encoding, which " \
    "`iconv -f WINDOWS-1252 -t UTF-8` converts"

START_TEST(not_utf8)
{
    static const struct {
        const char *text, *expected;
    } cases[] = {
        { "a: 1\nb: x\xff\n", "file:2:5: this is not UTF-8 text" SAVE_AS_UTF8 },
        { "a: \xc3(\n", "file:1:5: this is not UTF-8 text" SAVE_AS_UTF8 },
        { "a: \xc0\xaf\n", "file:1:4: this is not UTF-8 text" SAVE_AS_UTF8 },
        { "\xff\xfe"
          "a\0:\0",
          "file:1:1: this is not UTF-8 text" SAVE_AS_UTF8 },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *found = parse(cases[i].text, strlen(cases[i].text));
        ck_assert_str_eq(found, cases[i].expected);
    }
}
END_TEST

START_TEST(a_nul_byte)
{
    AUTO_FREE char *found = parse("a: 1\0b: 2\n", 10);
    ck_assert_str_eq(found,
                     "file:1:5: found a NUL character\n  if the file is UTF-16 without a byte order mark, save it "
                     "as UTF-8");
}
END_TEST

/* The bytes of a text in UTF-16 with its mark; it has characters up to U+FFFF, and U+1F600 as \x01. */
static size_t to_utf16(const char *text, bool big_endian, char *bytes)
{
    uint16_t units[64] = { 0xFEFF };
    size_t count = 1;
    for (const unsigned char *at = (const unsigned char *)text; *at; at++) {
        if (*at == 1) {
            units[count++] = 0xD83D;
            units[count++] = 0xDE00;
        } else if (*at >= 0xC0) {
            units[count++] = (uint16_t)((*at & 0x1F) << 6 | (at[1] & 0x3F));
            at++;
        } else {
            units[count++] = *at;
        }
    }
    for (size_t i = 0; i < count; i++) {
        bytes[2 * i + !big_endian] = (char)(units[i] >> 8);
        bytes[2 * i + big_endian] = (char)(units[i] & 0xFF);
    }
    return 2 * count;
}

/* As Notepad, PowerShell and others do it. */
START_TEST(saved_by_other_programs)
{
    static const char *const saved[] = { "a: Gr\xc3\xbc\xc3\x9f\x01\r\nb: [1]\r\n",
                                         "{\"a\": \"Gr\xc3\xbc\xc3\x9f\x01\",\r\n\"b\": [1]}" };
    static const char expected[] = "{\"a\":\"Gr\u00fc\u00df\U0001F600\",\"b\":[1]}";
    char bytes[128];
    for (size_t i = 0; i < ARRAY_COUNT(saved); i++) {
        for (int big_endian = 0; big_endian < 2; big_endian++) {
            size_t count = to_utf16(saved[i], big_endian, bytes);
            AUTO_FREE char *found = parse(bytes, count);
            AUTO_FREE char *cut = parse(bytes, count - 1);
            ck_assert_str_eq(found, expected);
            ck_assert_msg(strstr(cut, "this is not UTF-8 text") != NULL, "%s", cut);
        }
    }
    AUTO_FREE char *marked = parse("\xEF\xBB\xBF"
                                   "a: 1\r\nb: [\r\n  x]\r\n",
                                   21);
    AUTO_FREE char *marked_json = parse("\xEF\xBB\xBF{\"a\": \"\\ud83d\\ude00\"}", 24);
    /* A half of a pair, on the second line */
    AUTO_FREE char *half = parse("\xFF\xFE#\0\n\0a\0:\0 \0\x3D\xD8\n\0", 16);
    ck_assert_str_eq(marked, "{\"a\":1,\"b\":[\"x\"]}");
    ck_assert_str_eq(marked_json, "{\"a\":\"\U0001F600\"}");
    ck_assert_str_eq(half, "file:2:4: this is not UTF-8 text" SAVE_AS_UTF8);
}
END_TEST

/* ---- Limits ------------------------------------------------------------------------------------------------------ */

/* Nine levels of ten aliases each: a thousand million values from ten lines. */
START_TEST(billion_laughs)
{
    struct buffer text = { 0 };
    buffer_add(&text, "a0: &a0 lol\n");
    for (int i = 1; i < 10; i++) {
        buffer_printf(&text, "a%d: &a%d [", i, i);
        for (int j = 0; j < 10; j++)
            buffer_printf(&text, "%s*a%d", j ? ", " : "", i - 1);
        buffer_add(&text, "]\n");
    }
    AUTO_FREE char *bytes = buffer_take(&text);
    AUTO_FREE char *found = parse(bytes, strlen(bytes));
    ck_assert_str_eq(found, "file:6:45: there are more than 100000 values (with all aliases expanded)");
}
END_TEST

static char *repeat(const char *first, const char *again, unsigned count, const char *last)
{
    struct buffer text = { 0 };
    buffer_add(&text, first);
    for (unsigned i = 0; i < count; i++)
        buffer_add(&text, again);
    buffer_add(&text, last);
    return buffer_take(&text);
}

/* 100 KB of text and 1,000 aliases of it */
START_TEST(aliases_of_a_long_text)
{
    AUTO_FREE char *first = repeat("a: &a ", "x", 100000, "\nb:\n");
    AUTO_FREE char *text = repeat(first, "  - *a\n", 1000, "");
    AUTO_FREE char *keys = repeat("a: &a {", "x", 1000, ": 1}\nb:\n");
    AUTO_FREE char *with_keys = repeat(keys, "  - *a\n", 5000, "");
    AUTO_FREE char *found = parse(text, strlen(text));
    AUTO_FREE char *found_keys = parse(with_keys, strlen(with_keys));
    ck_assert_str_eq(found, "file:44:5: there are more than 4194304 bytes of text (with all aliases expanded)");
    ck_assert_str_eq(found_keys, "file:4197:5: there are more than 4194304 bytes of text (with all aliases expanded)");
}
END_TEST

START_TEST(too_many_values)
{
    AUTO_FREE char *most = repeat("a: [", "1, ", CONFIG_VALUES_MAX - 2, "]");
    AUTO_FREE char *more = repeat("a: [", "1, ", CONFIG_VALUES_MAX - 1, "]");
    AUTO_FREE char *tree = parse(most, strlen(most));
    AUTO_FREE char *found = parse(more, strlen(more));
    ck_assert_int_eq(tree[0], '{');
    ck_assert_str_eq(found, "file:1:299999: there are more than 100000 values (with all aliases expanded)");
}
END_TEST

START_TEST(too_deep)
{
    AUTO_FREE char *deepest = repeat("a: ", "[", JSON_DEPTH_MAX - 1, "");
    AUTO_FREE char *most = repeat(deepest, "]", JSON_DEPTH_MAX - 1, "");
    AUTO_FREE char *more = repeat("a: ", "[", JSON_DEPTH_MAX, "");
    AUTO_FREE char *very_much_more = repeat("a: ", "[", 500000, "");
    AUTO_FREE char *tree = parse(most, strlen(most));
    AUTO_FREE char *found = parse(more, strlen(more));
    AUTO_FREE char *found_much = parse(very_much_more, strlen(very_much_more));
    ck_assert_int_eq(tree[0], '{');
    ck_assert_str_eq(found, "file:1:67: values are nested more than 64 deep");
    ck_assert_str_eq(found_much, "file:1:67: values are nested more than 64 deep");
}
END_TEST

START_TEST(too_deep_by_aliases)
{
    struct buffer text = { 0 };
    buffer_add(&text, "a0: &a0 1\n");
    for (int i = 1; i < 70; i++)
        buffer_printf(&text, "a%d: &a%d [*a%d]\n", i, i, i - 1);
    AUTO_FREE char *bytes = buffer_take(&text);
    AUTO_FREE char *found = parse(bytes, strlen(bytes));
    ck_assert_str_eq(found, "file:64:12: values are nested more than 64 deep");
}
END_TEST

START_TEST(too_large)
{
    AUTO_FREE char *most = repeat("a: 1 #", "x", CONFIG_BYTES_MAX - 6, "");
    AUTO_FREE char *more = repeat("a: 1 #", "x", CONFIG_BYTES_MAX - 5, "");
    AUTO_FREE char *tree = parse(most, strlen(most));
    AUTO_FREE char *found = parse(more, strlen(more));
    ck_assert_str_eq(tree, "{\"a\":1}");
    ck_assert_str_eq(found, "file: the configuration has 1048577 bytes; the limit is 1048576");
}
END_TEST

/* ---- Numbers in every locale ------------------------------------------------------------------------------------- */

START_TEST(a_decimal_comma)
{
    static const char *const locales[] = { "de_DE.UTF-8", "fr_FR.UTF-8", "de_DE.utf8", "C.UTF-8" };
    for (size_t i = 0; i < ARRAY_COUNT(locales) && !setlocale(LC_ALL, locales[i]); i++)
        continue;
    AUTO_FREE char *found = parse("a: 1.5\nb: 1e-7\n", 15);
    setlocale(LC_ALL, "C");
    ck_assert_str_eq(found, "{\"a\":1.5,\"b\":1e-07}");
}
END_TEST

/* ---- Lines ------------------------------------------------------------------------------------------------------- */

START_TEST(lines)
{
    static const char text[] = "# comment\n"    /* 1 */
                               "a:\n"           /* 2 */
                               "  b: &b\n"      /* 3 */
                               "    c: 5\n"     /* 4 */
                               "  d:\n"         /* 5 */
                               "    - x\n"      /* 6 */
                               "    - y: 1\n"   /* 7 */
                               "      z: 2.5\n" /* 8 */
                               "e: *b\n";       /* 9 */
    AUTO_JSON json_object *tree = config_parse_text(text, strlen(text), "file", NULL);
    json_object *a = json_get(tree, "a"), *b = json_get(a, "b"), *d = json_get(a, "d");
    json_object *second = json_object_array_get_idx(d, 1);
    ck_assert_uint_eq(config_line(tree), 2);
    ck_assert_ptr_null(json_object_get_userdata(tree)); /* json-c 0.19 would follow them when it frees the tree */
    ck_assert_ptr_null(json_object_get_userdata(d));
    ck_assert_uint_eq(config_line(a), 2);
    ck_assert_uint_eq(config_line(b), 3);
    ck_assert_uint_eq(config_line(json_get(b, "c")), 4);
    ck_assert_uint_eq(config_line(d), 5);
    ck_assert_uint_eq(config_line(json_object_array_get_idx(d, 0)), 6);
    ck_assert_uint_eq(config_line(second), 7);
    ck_assert_uint_eq(config_line(json_get(second, "y")), 7);
    ck_assert_uint_eq(config_line(json_get(second, "z")), 8);
    ck_assert_uint_eq(config_line(json_get(tree, "e")), 9);
    ck_assert_uint_eq(config_line(json_get(json_get(tree, "e"), "c")), 4);
    ck_assert_uint_eq(config_line(NULL), 0);
    AUTO_JSON json_object *copy = json_copy(tree);
    ck_assert_uint_eq(config_line(copy), 0);
}
END_TEST

/* ---- Files ------------------------------------------------------------------------------------------------------- */

/* The configuration as one line of JSON, or the error. */
static char *load_as(const char *text, const char *name)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = memories_config_parse(NULL, text, strlen(text), name, &error);
    if (!config)
        return memories_error_text(error);
    AUTO_FREE char *pretty = memories_config_json(config);
    AUTO_JSON json_object *tree = json_tokener_parse(pretty);
    memories_config_free(config);
    return json_text(tree);
}

static char *load(const char *text)
{
    return load_as(text, "file.yaml");
}

/* What a program has written has no lines that a person could look at. */
START_TEST(text_without_a_name)
{
    AUTO_FREE char *key = load_as("topology: standalone\nprovidr: aws\n", "");
    ck_assert_str_eq(key, "providr: `providr` is not a known key\n  did you mean `provider`?");
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = memories_config_parse(NULL, "{}", 2, "", &error);
    ck_assert_int_eq(config_settle_pair(config, &error), MEMORIES_INVALID);
    ck_assert_ptr_null(memories_error_where(error));
    memories_config_free(config);
}
END_TEST

START_TEST(whole_and_bare_files)
{
    static const struct {
        const char *text, *expected;
    } cases[] = {
        { "region: x\n", "{\"topology\":null,\"provider\":null,\"name\":null,\"config\":{\"region\":\"x\"}}" },
        { "topology: standalone\nprovider: aws\nname: web\nconfig: {region: x}\n",
          "{\"topology\":\"standalone\",\"provider\":\"aws\",\"name\":\"web\",\"config\":{\"region\":\"x\"}}" },
        { "topology: standalone\n", "{\"topology\":\"standalone\",\"provider\":null,\"name\":null,\"config\":{}}" },
        { "config:\n", "{\"topology\":null,\"provider\":null,\"name\":null,\"config\":{}}" },
        { "topology: standalone\nprovidr: aws\n",
          "file.yaml:2: providr: `providr` is not a known key\n  did you mean `provider`?" },
        { "topology: standalone\nregion: x\n",
          "file.yaml:2: region: `region` is not a known key\n  except for `topology`, `provider` and `name`, all keys "
          "belong under `config`" },
        { "topology: 5\n", "file.yaml:1: topology: expected a string, found 5" },
        { "topology: Standalone\n",
          "file.yaml:1: topology: \"Standalone\" is not a valid name for a topology\n  use at most 31 lower-case "
          "letters, digits and underscores, and start with a letter" },
        { "provider: ../aws\n",
          "file.yaml:1: provider: \"../aws\" is not a valid name for a provider\n  use at most 31 lower-case "
          "letters, digits and underscores, and start with a letter" },
        { "name: web-\n",
          "file.yaml:1: name: \"web-\" is not a valid name for a deployment\n  use at most 63 lower-case letters, "
          "digits and hyphens; start with a letter, and do not end with a hyphen" },
        { "config: [1]\n", "file.yaml:1: config: expected a mapping, found a list" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *found = load(cases[i].text);
        ck_assert_str_eq(found, cases[i].expected);
    }
}
END_TEST

START_TEST(no_file)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(memories_config_load(NULL, "/nowhere/x.yaml", &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_NOT_FOUND);
    ck_assert_str_eq(memories_error_message(error), "can't open /nowhere/x.yaml");
}
END_TEST

/* ---- path=value -------------------------------------------------------------------------------------------------- */

#define NO_PATH                                                                                     \
    " is not a valid key path\n  write network.cidr=10.0.0.0/16, node_specs[0].zone=us-west1-a or " \
    "workload.environment[log.level]=info"

START_TEST(assignments)
{
    static const struct {
        const char *assignment, *expected;
    } cases[] = {
        { "region=us-west1", "{\"list\":[{\"id\":\"a\"}],\"n\":5,\"region\":\"us-west1\"}" },
        { "config.region=us-west1", "{\"list\":[{\"id\":\"a\"}],\"n\":5,\"region\":\"us-west1\"}" },
        { "n=6", "{\"list\":[{\"id\":\"a\"}],\"n\":6}" },
        { "n='6'", "{\"list\":[{\"id\":\"a\"}],\"n\":\"6\"}" },
        { "n=", "{\"list\":[{\"id\":\"a\"}],\"n\":null}" },
        { "n=a=b", "{\"list\":[{\"id\":\"a\"}],\"n\":\"a=b\"}" },
        { "n=[1, {a: true}]", "{\"list\":[{\"id\":\"a\"}],\"n\":[1,{\"a\":true}]}" },
        { "network.subnets.public.cidr=10.0.1.0/24",
          "{\"list\":[{\"id\":\"a\"}],\"n\":5,\"network\":{\"subnets\":{\"public\":{\"cidr\":\"10.0.1.0/24\"}}}}" },
        { "list[0].zone=z", "{\"list\":[{\"id\":\"a\",\"zone\":\"z\"}],\"n\":5}" },
        { "list[1].id=b", "{\"list\":[{\"id\":\"a\"},{\"id\":\"b\"}],\"n\":5}" },
        { "list[0]=x", "{\"list\":[\"x\"],\"n\":5}" },
        { "new[0][0].a=1", "{\"list\":[{\"id\":\"a\"}],\"n\":5,\"new\":[[{\"a\":1}]]}" },
        { "list[2].id=b", "list[2].id: there is no item [2]: the list has 1" },
        { "new[1]=b", "new[1]: there is no item [1]: the list has 0" },
        { "n.x=1", "n.x: can't set the key `x`: the parent value is not a mapping" },
        { "list[x]=1", "list[x]: can't set the key `x`: the parent value is not a mapping" },
        { "n[0]=1", "n[0]: can't set the item [0]: the parent value is not a list" },
        { "n", "n: the value is missing\n  write n=VALUE" },
        { "n:hunter2", "n: the value is missing\n  write n=VALUE" },
        { "=1", "\"\"" NO_PATH },
        { "a..b=1", "a..b: \"a..b\"" NO_PATH },
        { "a.=1", "a.: \"a.\"" NO_PATH },
        { "list[0=1", "list[0: \"list[0\"" NO_PATH },
        { "list[0]id=1", "list[0]id: \"list[0]id\"" NO_PATH },
        { "n=\"\\q\"", "n: found unknown escape character\n  use single quotes: they treat a backslash as plain text" },
    };
    static const char text[] = "list: [{id: a}]\nn: 5\n";
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_ERROR memories_error *error = NULL;
        memories_config *config = memories_config_parse(NULL, text, strlen(text), "file", NULL);
        int failed = memories_config_set(config, cases[i].assignment, &error);
        AUTO_FREE char *found = failed ? memories_error_text(error) : json_text(config->config);
        ck_assert_str_eq(found, cases[i].expected);
        /* A failed assignment leaves everything as it was. */
        AUTO_FREE char *after = json_text(config->config);
        ck_assert(!failed || !strcmp(after, "{\"list\":[{\"id\":\"a\"}],\"n\":5}"));
        memories_config_free(config);
    }
}
END_TEST

START_TEST(a_thousand_nodes)
{
    struct buffer text = { 0 };
    buffer_add(&text, "node_specs:\n");
    for (int i = 0; i < 1000; i++)
        buffer_printf(&text, "  - id: node%d\n    machine_type: n2-standard-2\n    zone: us-west1-a\n", i);
    AUTO_FREE char *bytes = buffer_take(&text);
    AUTO_FREE char *found = parse(bytes, strlen(bytes));
    ck_assert_int_eq(found[0], '{');
}
END_TEST

int main(void)
{
    setvbuf(stdout, NULL, _IOLBF, 0); /* a failing test ends without flushing */
    Suite *suite = suite_create("config parse");
    TCase *tests = tcase_create("config parse");
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, texts);
    tcase_add_test(tests, not_utf8);
    tcase_add_test(tests, a_nul_byte);
    tcase_add_test(tests, saved_by_other_programs);
    tcase_add_test(tests, billion_laughs);
    tcase_add_test(tests, aliases_of_a_long_text);
    tcase_add_test(tests, too_many_values);
    tcase_add_test(tests, too_deep);
    tcase_add_test(tests, too_deep_by_aliases);
    tcase_add_test(tests, too_large);
    tcase_add_test(tests, a_decimal_comma);
    tcase_add_test(tests, lines);
    tcase_add_test(tests, text_without_a_name);
    tcase_add_test(tests, whole_and_bare_files);
    tcase_add_test(tests, no_file);
    tcase_add_test(tests, assignments);
    tcase_add_test(tests, a_thousand_nodes);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
