/* test_rules.c - the manual and the schema agree with the table of rules */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/config/config.h"

START_TEST(the_manual_has_exactly_the_table)
{
    struct buffer table = { 0 };
    buffer_add(&table, "|---|\n");
    array_each(default_rules, default_rule_count, rule)
        buffer_printf(&table, "| `%s` | %s | %s | %s | %s |\n", rule->name, defaults_text(rule->since), rule->without,
                      rule->with, rule->is_protection ? "yes" : "no");
    buffer_add(&table, "\n");
    AUTO_FREE char *rows = buffer_take(&table);

    size_t bytes;
    AUTO_FREE char *path = text_format("%s/docs/operating/defaults.md", getenv("srcdir") ? getenv("srcdir") : ".");
    AUTO_FREE char *page = file_read(path, 1 << 20, &bytes, NULL);
    ck_assert_ptr_nonnull(page);
    if (!strstr(page, rows)) {
        fputs(rows, stderr);
        ck_abort_msg("the table in %s must have the rows above", path);
    }
}
END_TEST

START_TEST(the_schema_has_each_value)
{
    AUTO_JSON json_object *schema = config_schema_combine(NULL, NULL, NULL);
    json_object *values = json_get(json_get(json_get(schema, "properties"), DEFAULTS_KEY), "enum");
    ck_assert_uint_eq(json_count(values), DEFAULTS_COUNT - DEFAULTS_1_0);
    for (enum defaults defaults = DEFAULTS_1_0; defaults < DEFAULTS_COUNT; defaults++)
        ck_assert(json_has_string(values, defaults_text(defaults)));
    ck_assert_int_eq(defaults_parse(DEFAULTS_NEWEST), DEFAULTS_COUNT - 1);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("rules");
    tcase_add_test(tests, the_manual_has_exactly_the_table);
    tcase_add_test(tests, the_schema_has_each_value);
    Suite *suite = suite_create("config");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
