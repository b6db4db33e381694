/*
 * test_kernel.c - the kernel stands alone: a program of core/ and nothing else loads a plugin and reconciles a resource
 *
 * It is linked with every object of libcore.la, so a call of anything above the kernel fails the link.
 */
#include <check.h>
#include <stdlib.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/engine/engine.h"

#define ID "kernel-fake-20260225-123456"

static char *directory;
static atomic_int cancel;
static const struct call_environment environment = { .deployment = ID, .cancel = &cancel };
static struct engine engine = { .deployment = ID, .environment = &environment };
static struct lease *lease;
static memories_error *error;

#define REQUIRE(condition) ck_assert_msg(condition, "%s", memories_error_message(error))

static void open_provider(void)
{
    const char *builddir = getenv("builddir");
    AUTO_FREE char *root = realpath(builddir ? builddir : ".", NULL);
    AUTO_FREE char *plugins = text_format("%s/tests/plugins/.libs", root);
    engine.provider = loader_open(MEMORIES_PLUGIN_PROVIDER, "fake", plugins, NULL, &error);
    REQUIRE(engine.provider);
    AUTO_JSON json_object *request =
        json_parse("{\"version\": 1, \"deployment\": \"" ID "\", \"config\": {}}", "", NULL);
    ck_assert(!json_set_string(request, "state_dir", directory));
    REQUIRE(!call_open(engine.provider, &environment, request, &engine.instance, &error));
}

static void record_deployment(void)
{
    AUTO_JSON json_object *record =
        json_parse("{\"id\": \"" ID "\", \"topology\": \"kernel\", \"provider\": \"fake\", \"status\": \"deploying\","
                   " \"goal\": \"running\", \"created_at_ms\": 1, \"updated_at_ms\": 1, \"generation\": 1}",
                   "", NULL);
    engine.store = store_open(directory, NULL, &error);
    REQUIRE(engine.store);
    REQUIRE(!store_deployment_adopt(engine.store, record, NULL, NULL, &error));
    REQUIRE(!store_lease_take(engine.store, ID, 600000, &lease, &error));
    engine.fence = lease->fence;
}

static void setup(void)
{
    const char *temporary = getenv("TMPDIR");
    directory = text_format("%s/memories-kernel-XXXXXX", temporary ? temporary : "/tmp");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    open_provider();
    record_deployment();
}

static void teardown(void)
{
    store_lease_release(engine.store, lease);
    store_close(engine.store);
    call_close(engine.provider, engine.instance);
    directory_remove(directory, NULL);
    free(directory);
}

/* Runs the engine. The store and the provider then have `count` resources. */
static void reconcile(json_object *desired, size_t count)
{
    REQUIRE(!engine_run(&engine, desired, false, &error));
    AUTO_JSON json_object *recorded = store_resource_list(engine.store, ID, &error), *found = NULL;
    REQUIRE(recorded);
    ck_assert_uint_eq(json_count(recorded), count);
    for (size_t i = 0; i < count; i++)
        ck_assert_str_eq(json_get_string(json_at(recorded, i), "state"), "ready");
    AUTO_JSON json_object *request = json_parse("{\"version\": 1, \"deployment\": \"" ID "\"}", "", NULL);
    REQUIRE(
        !call_instance_document(engine.provider, &environment, "discover", engine.instance, request, &found, &error));
    ck_assert_uint_eq(json_count(json_get(found, "resources")), count);
}

START_TEST(creates_a_resource_once_and_deletes_it)
{
    AUTO_JSON json_object *desired =
        json_parse("[{\"key\": \"network\", \"type\": \"fake.network\", \"inputs\": {}}]", "", NULL);
    reconcile(desired, 1);
    reconcile(desired, 1);
    reconcile(NULL, 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("kernel");
    TCase *alone = tcase_create("alone");
    tcase_add_checked_fixture(alone, setup, teardown);
    tcase_add_test(alone, creates_a_resource_once_and_deletes_it);
    suite_add_tcase(suite, alone);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
