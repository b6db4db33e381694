/* test_worker.c - the worker and the local models in a swarm: which node gets which layers, and what replaces tasks */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"

#define MAP(name, file) "{'name':'" name "','kind':'vector','path':'bundle:" file "'}"
#define SOURCES(list) "'server':{'sources':[" list "]}"
#define MODEL(keys) "'server':{'models':[{'name':'small','file':'bundle:large'," keys "}]}"

#define expect_in(text, part) ck_assert_msg(strstr(text, part), "no \"%s\" in \"%s\"", part, text)
#define expect_not_in(text, part) ck_assert_msg(!strstr(text, part), "\"%s\" in \"%s\"", part, text)

/* The installed worker, and bundles that are named as their files. */
static void set_up(void)
{
    swarmed_set_up();
    ck_assert(!chdir(getenv("MEMORIES_IMAGE_DIR")));
    ck_assert(!system("mkdir memories-worker && echo 1 | tee memories-worker/memories-worker memories-worker/has-gdal "
                      "memories-worker/haproxy one two three >/dev/null && "
                      "seq 1000 >large && echo '[\"link\",\"a\",\"b\"]' >manifest"));
    swarmed_set_request("{'bundle_files':{'bundle:one':'one','bundle:two':'two','bundle:three':'three',"
                        "'bundle:large':'large'},"
                        "'bundle_directories':{'bundle:llama':{'manifest':'manifest','objects':'.'}}}");
}

static void tear_down(void)
{
    ck_assert(!chdir("/"));
    swarmed_tear_down();
}

static const char *converge(void)
{
    swarmed_until_done(swarmed->converge, 40);
    return fake_swarm_log();
}

static json_object *task_of(const char *service)
{
    return json_get(json_get(fake_service(service), "Spec"), "TaskTemplate");
}

static const char *image_name(const char *service)
{
    return json_get_string(json_get(task_of(service), "ContainerSpec"), "Image");
}

/* A member of what the node tells of the service's image; "null" if it lacks that. */
static const char *told(const char *node, const char *service, const char *member)
{
    json_object *image = json_get(fake_engine(node)->images, image_name(service));
    return json_object_to_json_string_ext(json_get(image, member), JSON_C_TO_STRING_PLAIN);
}

START_TEST(workers_get_the_layers_that_they_lack)
{
    swarmed_open_formed(1, 2, SOURCES(MAP("a", "one") "," MAP("b", "large")));
    ck_assert_str_eq(told("manager-1", "memories-worker", "Sent"), "null");
    ck_assert_str_eq(told("worker-2", "memories-worker", "Sent"), "[\"0.tar\",\"1.tar\",\"2.tar\"]");
    expect_not_in(json_object_to_json_string(fake_swarm.services), FAKE_TOKEN_PREFIX);
    ck_assert_str_eq(converge(), "");

    swarmed_plan(1, 2, SOURCES(MAP("a", "two") "," MAP("b", "large")));
    const char *log = converge();
    expect_in(log, "\nupdate memories-worker\n");
    expect_not_in(log, "memories-api");
    expect_not_in(log, "memories-db");
    ck_assert_str_eq(told("worker-2", "memories-worker", "Sent"), "[\"2.tar\"]");
}
END_TEST

START_TEST(only_the_image_before_stays)
{
    swarmed_open_formed(1, 1, SOURCES(MAP("a", "one")));
    AUTO_FREE char *first = strdup(image_name("memories-worker"));
    swarmed_plan(1, 1, SOURCES(MAP("a", "two")));
    converge();
    ck_assert_ptr_nonnull(json_get(fake_engine("worker-1")->images, first));
    swarmed_plan(1, 1, SOURCES(MAP("a", "three")));
    converge();
    ck_assert_ptr_null(json_get(fake_engine("worker-1")->images, first));
}
END_TEST

START_TEST(another_release_replaces_tasks_by_an_update_only)
{
    fake_swarm_open(1, 2);
    fake_engine("worker-2")->is_stranger = true;
    swarmed_plan(1, 1, SOURCES(MAP("a", "one")));
    converge();
    AUTO_JSON json_object *pinned = json_ref(json_get(swarmed_spec(), "pinned"));
    ck_assert(!system("echo 2 >memories-worker/memories-worker"));
    fake_engine("worker-2")->is_stranger = false;
    swarmed_plan(1, 2, "'server':{'replicas':2,'sources':[" MAP("a", "one") "]}");
    ck_assert(!json_set(swarmed_spec(), "pinned", json_ref(pinned)));
    expect_not_in(converge(), "update");
    ck_assert_str_eq(told("worker-2", "memories-worker", "Sent"), "[\"0.tar\",\"1.tar\"]");
    swarmed_plan(1, 2, SOURCES(MAP("a", "one")));
    expect_in(converge(), "update memories-worker");
}
END_TEST

START_TEST(a_lost_bundle_changes_no_service)
{
    swarmed_open_formed(1, 1, "");
    swarmed_plan(1, 1, SOURCES(MAP("a", "lost")));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->where, "bundle:lost");
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

START_TEST(images_of_a_change_that_has_failed_go)
{
    swarmed_open_formed(1, 1, "");
    json_object *images = fake_engine("worker-1")->images;
    swarmed_plan(1, 1,
                 "'server':{'models':[{'name':'a','file':'bundle:one','program':'bundle:llama'},"
                 "{'name':'b','file':'bundle:one','image':'none'}]}");
    swarmed_fails(swarmed->converge, MEMORIES_FAILED);
    ck_assert_int_eq(json_object_object_length(images), 2);
    swarmed_plan(1, 1, "");
    converge();
    ck_assert_int_eq(json_object_object_length(images), 1);
}
END_TEST

START_TEST(sources_need_a_worker_with_gdal)
{
    swarmed_open(1, 1, SOURCES(MAP("a", "one")));
    swarmed_set_request("{'pin':true}");
    ck_assert(!unlink("memories-worker/has-gdal"));
    expect_in(swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->message, "sources need GDAL");
    ck_assert(!system("rm -r memories-worker"));
    expect_in(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message, "can't read the worker's programs");
    expect_in(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->hint, "apt-get install memories-worker");
}
END_TEST

START_TEST(the_worker_needs_haproxy_in_its_folder)
{
    swarmed_open(1, 1, SOURCES(MAP("a", "one")));
    swarmed_set_request("{'pin':true}");
    ck_assert(!unlink("memories-worker/haproxy"));
    expect_in(swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->hint, "apt-get install haproxy");
}
END_TEST

START_TEST(a_model_is_only_in_its_nodes_network)
{
    swarmed_open_formed(1, 2, MODEL("'program':'bundle:llama'"));
    ck_assert_uint_eq(fake_running("memories-model-small"), 2);
    ck_assert_str_eq(json_object_to_json_string(json_get(task_of("memories-model-small"), "Networks")),
                     "[ { \"Target\": \"memories-models\" } ]");
    ck_assert_str_eq(told("worker-1", "memories-model-small", "Sent"), "[\"0.tar\",\"1.tar\",\"2.tar\"]");
    ck_assert_str_eq(told("worker-1", "memories-worker", "Sent"), "[]");
    swarmed_plan(1, 2, "");
    expect_in(converge(), "end network memories-models");
}
END_TEST

START_TEST(a_models_file_lies_on_the_image_that_is_pulled)
{
    swarmed_open_formed(1, 1, "");
    swarmed_plan(1, 1, MODEL("'image':'example.org/llama'"));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message,
                     "worker-1 can't pull example.org/llama: no route");
    fake_swarm.password = "any";
    converge();
    expect_in(told("worker-1", "memories-model-small", "rootfs"), "[\"sha256:pulled\",\"sha256:");
    ck_assert_str_eq(told("worker-1", "memories-model-small", "Sent"), "[\"1.tar\"]");
    expect_in(told("worker-1", "memories-model-small", "config"), "\"Entrypoint\":[\"\\/app\"]");
    expect_not_in(told("worker-1", "memories-model-small", "config"), "Healthcheck");
    ck_assert_ptr_null(json_get(fake_engine("worker-1")->images, "example.org/llama:latest"));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed worker");
    TCase *tests = tcase_create("worker");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, workers_get_the_layers_that_they_lack);
    tcase_add_test(tests, only_the_image_before_stays);
    tcase_add_test(tests, another_release_replaces_tasks_by_an_update_only);
    tcase_add_test(tests, a_lost_bundle_changes_no_service);
    tcase_add_test(tests, images_of_a_change_that_has_failed_go);
    tcase_add_test(tests, sources_need_a_worker_with_gdal);
    tcase_add_test(tests, the_worker_needs_haproxy_in_its_folder);
    tcase_add_test(tests, a_model_is_only_in_its_nodes_network);
    tcase_add_test(tests, a_models_file_lies_on_the_image_that_is_pulled);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
