/* test_own_programs.c - programs of the installation in a shipment */
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/bootstrap/legacy.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/own_programs.h"
#include "tests/unit/support/api_fixture.h"

#define BOOTSTRAP "'bootstrap': {'shipment': {'files': [{'path': '%c/helper', 'program': 'helper'}]}}"

static const char two_nodes[] = "{'spec': {'nodes': [{'name': 'a', " BOOTSTRAP "}, {'name': 'b', " BOOTSTRAP "}]},"
                                "'choices': {'nodes': {'b': {'architecture': 'arm64'}}}}";

static void install(const char *subdirectory, const char *name)
{
    AUTO_FREE char *images = text_format("%s/images", context->state_dir);
    AUTO_FREE char *directory = text_format("%s/%s", images, subdirectory),
                   *path = text_format("%s/%s", directory, name);
    ck_assert_int_eq(directory_make(directory, 0700, NULL), 0);
    ck_assert_int_eq(file_write(path, path, strlen(path), 0755, false, NULL), 0);
    ck_assert_int_eq(setenv("MEMORIES_IMAGE_DIR", images, 1), 0);
}

static const char *source_for(const struct own_programs *programs, json_object *node)
{
    ck_assert_int_eq(own_programs_add(programs, json_get_string(node, "name"), shipment_of(node)), 0);
    json_object *files = json_get(shipment_of(node), "files"), *file = json_at(files, 0);
    ck_assert_uint_eq(json_count(files), 1);
    ck_assert_ptr_null(json_get(file, "program"));
    ck_assert_str_eq(json_get_string(file, "mode"), "0755");
    ck_assert(text_begins_with(json_get_string(file, "source"), "bundle:"));
    return json_get_string(file, "source");
}

START_TEST(each_node_gets_the_program_for_its_cpu)
{
    install("arm64", "helper");
    install(".", "helper");
    AUTO_JSON json_object *record = json_tokener_parse(two_nodes);
    AUTO_OWN_PROGRAMS struct own_programs programs = { 0 };
    ck_assert_int_eq(own_programs_pack(&programs, context, record, NULL), 0);
    json_object *nodes = record_nodes(record);
    ck_assert_str_ne(source_for(&programs, json_at(nodes, 0)), source_for(&programs, json_at(nodes, 1)));
}
END_TEST

START_TEST(one_that_is_not_installed_is_named)
{
    install("arm64", "helper");
    AUTO_JSON json_object *record = json_tokener_parse(two_nodes);
    AUTO_OWN_PROGRAMS struct own_programs programs = { 0 };
    AUTO_ERROR memories_error *problem = NULL;
    ck_assert_int_eq(own_programs_pack(&programs, context, record, &problem), MEMORIES_UNSUPPORTED);
    ck_assert_ptr_nonnull(strstr(memories_error_message(problem), "helper"));
}
END_TEST

/* As today's release records it, and as 1.0.0d did, whose command names the server's path. */
static const struct {
    const char *files, *path;
} gateways[] = { { "{'path': '%c/own', 'program': 'memories-gateway'}", "%c/own" },
                 { "", "%c/server/memories-server" } };

START_TEST(a_gateway_needs_no_server)
{
    install(".", "memories-gateway");
    AUTO_FREE char *text = text_format(
        "{'spec': {'nodes': [{'name': 'a', 'bootstrap': {'shipment': {'has_gateway': true, 'files': [%s]}}}]}}",
        gateways[_i].files);
    AUTO_JSON json_object *record = json_tokener_parse(text);
    ck_assert_int_eq(legacy_translate(record_spec(record)), 0);
    AUTO_OWN_PROGRAMS struct own_programs programs = { 0 };
    ck_assert_int_eq(own_programs_pack(&programs, context, record, NULL), 0);
    json_object *node = json_at(record_nodes(record), 0);
    source_for(&programs, node);
    ck_assert_str_eq(json_get_string(json_at(json_get(shipment_of(node), "files"), 0), "path"), gateways[_i].path);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("own_programs");
    TCase *tests = tcase_create("own_programs");
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_add_test(tests, each_node_gets_the_program_for_its_cpu);
    tcase_add_test(tests, one_that_is_not_installed_is_named);
    tcase_add_loop_test(tests, a_gateway_needs_no_server, 0, ARRAY_COUNT(gateways));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
