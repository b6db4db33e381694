/* test_care_keys.c - whose the keys healing, backup and notify are, and where their paths begin */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/config/care_keys.h"
#include "operations/record/care.h"

/* Names that a plugin may have chosen before the core had these keys. */
static const char older_topology[] =
    "{'version': 1, 'summary': 'older', 'schema': {'properties': {'backup': {'$ref': '#/$defs/backup'}},"
    " '$defs': {'backup': {'type': 'object'}, 'duration': {'type': 'number'}, 'notify': {}, 'healing': {}}}}";

static memories_config config_of(const char *text, const char *directory)
{
    json_object *tree = config_parse_text(text, strlen(text), "test.yaml", NULL);
    ck_assert_ptr_nonnull(tree);
    return (memories_config){ .file = (char *)"test.yaml", .directory = (char *)directory, .config = tree };
}

START_TEST(a_plugin_keeps_a_key_of_the_same_name)
{
    AUTO_JSON json_object *topology = json_tokener_parse(older_topology);
    AUTO_JSON json_object *document = config_schema_combine(topology, NULL, NULL);
    ck_assert_ptr_nonnull(document);
    struct schema *schema = schema_compile(document, "schema", NULL);
    ck_assert_ptr_nonnull(schema);
    memories_config config = config_of("{backup: {to: bucket, nightly: true}, healing: false}", "/etc");
    AUTO_JSON json_object *record = json_object_new_object();
    ck_assert_int_eq(json_set(record, "config", config.config), 0);
    ck_assert_int_eq(config_check(&config, schema, NULL), 0);
    schema_free(schema);
    ck_assert_int_eq(care_keys_settle(&config, topology, NULL, NULL), 0);

    AUTO_JSON json_object *others = care_keys_without(config.config, topology, NULL);
    AUTO_JSON json_object *care = care_of(record, topology, NULL);
    AUTO_FREE char *others_text = json_text(others), *care_text = json_text(care);
    ck_assert_str_eq(others_text, "{\"backup\":{\"to\":\"bucket\",\"nightly\":true}}");
    ck_assert_str_eq(care_text, "{\"is_cheap\":false}");
}
END_TEST

static const struct {
    const char *directory, *written, *settled;
} paths[] = {
    { "/srv/app", "backups", "/srv/app/backups" },
    { "/srv/app", "./backups", "/srv/app/backups" },
    { "/srv/app", ".", "/srv/app" },
    { "/srv/app", ".hidden", "/srv/app/.hidden" },
    { "/srv/app", "...", "/srv/app/..." },
    { "/srv/app", "..//./backups", "/srv/backups" },
    { "/srv/app", "../../../backups", "/backups" },
    { "/srv/app", "../..", "/" },
    { "/srv/app", "link/../backups", "/srv/app/link/../backups" },
    { "/srv/app", "/var/backups", "/var/backups" },
    { "/", "backups", "/backups" },
    { "/", "../backups", "/backups" },
    { "/", ".", "/" },
    { NULL, "backups", "/usr/backups" },
};

START_TEST(a_relative_path_begins_at_the_file)
{
    ck_assert_int_eq(chdir("/usr"), 0);
    char text[100];
    snprintf(text, sizeof text, "{backup: {to: '%s'}}", paths[_i].written);
    memories_config config = config_of(text, paths[_i].directory);
    AUTO_JSON json_object *tree = config.config;
    ck_assert_int_eq(care_keys_settle(&config, NULL, NULL, NULL), 0);
    ck_assert_str_eq(json_get_string(json_get(tree, "backup"), "to"), paths[_i].settled);
}
END_TEST

/* The schema is checked later. */
static const char *const left_alone[] = {
    "{backup: {copy: [rclone, ./config]}}",
    "{backup: {to: 5, copy: []}}",
    "{backup: {to: '', copy: [null]}}",
    "{backup: {to: [a/b], copy: [[a/b]]}}",
    "{backup: true}",
};

START_TEST(other_values_stay_as_they_are)
{
    memories_config config = config_of(left_alone[_i], "/srv");
    AUTO_JSON json_object *tree = config.config, *before = json_copy(tree);
    ck_assert_int_eq(care_keys_settle(&config, NULL, NULL, NULL), 0);
    ck_assert(json_equal(tree, before));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("care_keys");
    TCase *cases = tcase_create("care_keys");
    tcase_add_test(cases, a_plugin_keeps_a_key_of_the_same_name);
    tcase_add_loop_test(cases, a_relative_path_begins_at_the_file, 0, ARRAY_COUNT(paths));
    tcase_add_loop_test(cases, other_values_stay_as_they_are, 0, ARRAY_COUNT(left_alone));
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
