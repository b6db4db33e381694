/* test_schemas.c - a context compiles each schema once, and shares none with another context */
#include <stdlib.h>

#include "core/base/error.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"
#include "tests/unit/support/api_fixture.h"

static unsigned compiled;

/* The linker's --wrap=schema_compile puts the second in front of the first, which is the core's own. */
struct schema *__real_schema_compile(json_object *document, const char *name, memories_error **error);
struct schema *__wrap_schema_compile(json_object *document, const char *name, memories_error **error);

struct schema *__wrap_schema_compile(json_object *document, const char *name, memories_error **error)
{
    compiled++;
    return __real_schema_compile(document, name, error);
}

/* How many schemas are compiled to validate a configuration. */
static unsigned validate(memories_context *with, const char *topology, const char *body, int expected)
{
    AUTO_CONFIG memories_config *config = api_config(topology, body);
    AUTO_ERROR memories_error *error = NULL;
    compiled = 0;
    ck_assert_int_eq(memories_validate(with, config, NULL, &error), expected);
    return compiled;
}

START_TEST(a_second_validation_compiles_nothing)
{
    ck_assert_uint_gt(validate(context, "fake", "{}", 0), 0);
    ck_assert_uint_eq(validate(context, "fake", "{}", 0), 0);
    ck_assert_uint_eq(validate(context, "fake", "{no_such_key: 1}", MEMORIES_INVALID), 0);
}
END_TEST

START_TEST(each_pair_of_plugins_has_its_own_schema)
{
    validate(context, "fake", "{}", 0);
    ck_assert_uint_gt(validate(context, "fixed", "{no_such_key: 1}", MEMORIES_INVALID), 0);
    ck_assert_uint_eq(validate(context, "fixed", "{no_such_key: 1}", MEMORIES_INVALID), 0);
    ck_assert_uint_eq(validate(context, "fake", "{}", 0), 0);
}
END_TEST

START_TEST(each_context_has_its_own_schemas)
{
    memories_context *other = api_context(NULL, NULL);
    validate(other, "fake", "{}", 0);
    ck_assert_uint_gt(validate(context, "fake", "{}", 0), 0);
    memories_context_free(other);
    ck_assert_uint_eq(validate(context, "fake", "{}", 0), 0);
}
END_TEST

START_TEST(an_update_compiles_nothing_after_a_deployment)
{
    api_deploy("{fake_nodes: 1}");
    AUTO_CONFIG memories_config *config = api_config("fake", "{fake_nodes: 2}");
    AUTO_ERROR memories_error *error = NULL;
    compiled = 0;
    memories_deployment *updated = memories_update(context, "one", config, 0, &error);
    api_expect(updated, error, "running");
    ck_assert_uint_eq(compiled, 0);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("schemas");
    TCase *tests = tcase_create("schemas");
    suite_add_tcase(suite, tests);
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, a_second_validation_compiles_nothing);
    tcase_add_test(tests, each_pair_of_plugins_has_its_own_schema);
    tcase_add_test(tests, each_context_has_its_own_schemas);
    tcase_add_test(tests, an_update_compiles_nothing_after_a_deployment);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
