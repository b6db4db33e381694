/* test_assignment.c - path=value keeps text as it was typed, and reaches every key */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"

#define ROUNDS 500

static const char schema_text[] =
    "{properties: {env: {type: object, additionalProperties: {$ref: '#/$defs/text'}}, count: {type: integer},"
    " size: {anyOf: [{type: integer}, {type: string}]}, zone: {enum: ['1', '2']},"
    " list: {type: array, prefixItems: [{type: integer}], items: {type: string}}},"
    " $defs: {text: {type: string}}}";

/* The configuration after the assignments; NULL with an error. */
static json_object *assigned(const char *first, const char *second, memories_error **error)
{
    AUTO_JSON json_object *document = config_parse_text(schema_text, strlen(schema_text), "schema", NULL);
    AUTO_CONFIG memories_config *changes = memories_config_recorded(NULL);
    if (memories_config_set(changes, first, error) || (second && memories_config_set(changes, second, error)))
        return NULL;
    AUTO_CONFIG memories_config *config = config_on_top(changes, NULL, error);
    struct schema *schema = schema_compile(document, "schema", NULL);
    bool is_settled = config && !config_settle_typed(config, schema, error);
    schema_free(schema);
    return is_settled ? json_ref(config->config) : NULL;
}

START_TEST(the_schema_decides_what_is_text)
{
    static const char *const cases[][3] = {
        { "env.A=build #42", NULL, "{\"env\":{\"A\":\"build #42\"}}" },
        { "env.A=1.10", NULL, "{\"env\":{\"A\":\"1.10\"}}" },
        { "env.A=", NULL, "{\"env\":{\"A\":\"\"}}" },
        { "env.A=null", NULL, "{\"env\":{}}" },
        { "env.A='a # b'", NULL, "{\"env\":{\"A\":\"a # b\"}}" },
        { "env.A=|\n a\n b\n", NULL, "{\"env\":{\"A\":\"a\\nb\\n\"}}" },
        { "env[a.b]=1", "config.env.c\\.d=2", "{\"env\":{\"a.b\":\"1\",\"c.d\":\"2\"}}" },
        { "count=0x10", "size=16", "{\"count\":16,\"size\":16}" },
        { "zone=1", NULL, "{\"zone\":\"1\"}" },
        { "list=[1, a]", "list[2]=3", "{\"list\":[1,\"a\",\"3\"]}" },
        { "env.A=1", "env={B: b}", "{\"env\":{\"B\":\"b\"}}" },
        { "count=[hunter2", "count=2", "{\"count\":2}" },
        { "count=[hunter2", NULL,
          "count: did not find expected ',' or ']' (while parsing a flow sequence that began on line 1)" },
        { "env.A=hunter\xE9", NULL, "env.A: the value is not UTF-8 text" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_ERROR memories_error *error = NULL;
        AUTO_JSON json_object *config = assigned(cases[i][0], cases[i][1], &error);
        AUTO_FREE char *found = config ? json_text(config) : memories_error_text(error);
        ck_assert_str_eq(found, cases[i][2]);
    }
}
END_TEST

static void random_text(unsigned *seed, const char *characters, char text[static 8])
{
    size_t length = (size_t)rand_r(seed) % 8;
    for (size_t i = 0; i < length; i++)
        text[i] = characters[(size_t)rand_r(seed) % strlen(characters)];
    text[length] = '\0';
}

START_TEST(any_key_gets_any_text_without_quotes)
{
    unsigned seed = 1;
    for (int round = 0; round < ROUNDS; round++) {
        char key[8], value[8];
        random_text(&seed, "a1.=[]\\ '", key);
        random_text(&seed, "a10.e-~ #&*!%@:,[]{}=\\\t\n", value);
        AUTO_FREE char *assignment = text_format("config.env[\"%s\"]=%s", key, value);
        AUTO_JSON json_object *config = assigned(assignment, NULL, NULL);
        const char *found = json_get_string(json_get(config, "env"), key);
        ck_assert_msg(found && !strcmp(found, value), "%s gives %s", assignment, json_object_to_json_string(config));
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("assignment");
    TCase *test_case = tcase_create("assignment");
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, the_schema_decides_what_is_text);
    tcase_add_test(test_case, any_key_gets_any_text_without_quotes);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
