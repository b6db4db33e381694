/* test_check.c - what swarmed says of an update beforehand, and the images that its spec pins */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"

#define SERVICES(list) "'services':[" list "]"
#define SERVICE(name, volume, more) \
    "{'name':'" name "','image':'db:1','volumes':[{'name':'" volume "','path':'/d'}]" more "}"
#define DB(more) SERVICES(SERVICE("db", "data", more))
#define ON(node) ",'placement':{'node':'" node "'}"
#define WHERE(constraint) ",'placement':{'constraints':['" constraint "']}"
#define WORKERS ",'placement':{'role':'worker'}"
#define GLOBAL ",'mode':'global'"

/* ---- Volumes ---- */

static void create_volumes(const char *name, const char *driver)
{
    for (size_t i = 0; i < fake_swarm.count; i++)
        ck_assert(!json_set_string(json_set_new_object(fake_swarm.engines[i].volumes, name), "Driver", driver));
}

/* "worker-1/data worker-2/data"; an intended loss ends with "!". */
static const char *losses_of(const char *config)
{
    static char text[256];
    swarmed_set_check(1, 2, config);
    json_object *losses = json_get_array(swarmed_call(swarmed->converge), "data_loss");
    text[0] = '\0';
    for (size_t i = 0; i < json_count(losses); i++)
        snprintf(text + strlen(text), sizeof text - strlen(text), "%s%s/%s%s", i ? " " : "",
                 json_get_string(json_at(losses, i), "node"), json_get_string(json_at(losses, i), "volume"),
                 json_get_bool(json_at(losses, i), "intended", false) ? "!" : "");
    ck_assert_str_eq(fake_swarm_log(), "");
    return text;
}

/* A task that may run on both workers is on worker-1, which has the label disk=ssd. */
static const struct {
    const char *before, *after, *lost;
} changes[] = {
    { DB(ON("worker-1")), DB(ON("worker-2")), "worker-1/data" },
    { DB(ON("worker-1")), DB(""), "worker-1/data" },
    { DB(ON("worker-1")), DB(WORKERS), "worker-1/data" },
    { DB(ON("worker-1")), DB(",'placement':{'role':'manager'}"), "worker-1/data" },
    { DB(ON("worker-1")), DB(WHERE("node.hostname == Worker-1")), "" },
    { DB(ON("worker-1")), DB(WHERE("node.labels.disk==ssd")), "" },
    { DB(ON("worker-1")), DB(WHERE("node.labels.disk!=ssd")), "worker-1/data" },
    { DB(ON("worker-1")), DB(ON("worker-1") ",'replicas':0"), "" },
    { DB(ON("worker-1")), DB(GLOBAL), "" },
    { DB(ON("worker-1")), SERVICES(SERVICE("sql", "data", ON("worker-1"))), "" },
    { DB(ON("worker-1")), SERVICES(SERVICE("db", "other", ON("worker-1"))), "worker-1/data" },
    { DB(ON("worker-1")), SERVICES("{'name':'db','image':'db:1'}"), "worker-1/data" },
    { DB(ON("worker-1")), SERVICES(""), "worker-1/data!" },
    { DB(WORKERS), DB(ON("worker-1")), "" },
    { DB(WORKERS), DB(ON("worker-2")), "worker-1/data" },
    { DB(WORKERS), DB(""), "" },
    { DB(WORKERS), DB(WHERE("node.hostname!=worker-1")), "worker-1/data" },
    { DB(WORKERS), DB(WORKERS ",'user':'1000'"), "" },
    { DB(WORKERS), SERVICES(SERVICE("sql", "data", WORKERS)), "worker-1/data" },
    { DB(WORKERS ",'replicas':2"), DB(ON("worker-1")), "worker-2/data" },
    { DB(GLOBAL), DB(GLOBAL WORKERS), "manager-1/data" },
    { DB(GLOBAL WORKERS), DB(GLOBAL), "" },
    { DB(GLOBAL WORKERS), DB(WORKERS), "worker-1/data worker-2/data" },
    { "", SERVICES(""), "" },
};

START_TEST(volumes_that_are_left_behind_are_named)
{
    swarmed_open_formed(1, 2, changes[_i].before);
    json_object *labels = json_get_object(json_get_object(fake_listed("worker-1"), "Spec"), "Labels");
    ck_assert(!json_set_string(labels, "disk", "ssd"));
    create_volumes("data", "local");
    create_volumes("memories-db", "local");
    ck_assert_str_eq(losses_of(changes[_i].after), changes[_i].lost);
}
END_TEST

START_TEST(only_what_an_engine_keeps_can_be_left_behind)
{
    swarmed_open_formed(1, 2, DB(ON("worker-1")));
    json_object_object_del(fake_engine("worker-1")->volumes, "data");
    ck_assert_str_eq(losses_of(DB(ON("worker-2"))), "");
    create_volumes("data", "share");
    ck_assert_str_eq(losses_of(SERVICES("")), "");
    ck_assert_str_eq(losses_of(DB(ON("worker-2"))), "worker-1/data");
}
END_TEST

static void switch_off(void)
{
    for (size_t i = 0; i < fake_swarm.count; i++)
        swarmed_set_state(fake_swarm.engines[i].name, "stopped");
}

START_TEST(in_a_stopped_swarm_the_data_may_be_anywhere)
{
    swarmed_open_formed(1, 2, DB(WORKERS));
    switch_off();
    ck_assert_str_eq(losses_of(DB(ON("worker-1"))), "worker-2/data");
}
END_TEST

START_TEST(no_engine_is_asked_without_need)
{
    swarmed_open_formed(1, 2, DB(ON("worker-1")));
    size_t batches = fake_host_http_batches();
    ck_assert_str_eq(losses_of(DB(ON("worker-1") ",'user':'1000'")), "");
    ck_assert_uint_eq(fake_host_http_batches(), batches);
}
END_TEST

/* ---- The swarm's own keys ---- */

#define SWARM(member) "'swarm':{'manager_nodes':1,'worker_nodes':2," member "}"

START_TEST(the_engines_port_changes_only_while_they_are_off)
{
    swarmed_open_formed(1, 2, "");
    swarmed_set_check(1, 2, SWARM("'engine_port':2380"));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->message,
                     "the Docker engines listen on port 2376, and must all change to port 2380 at the same time");
    switch_off();
    swarmed_call(swarmed->converge);
}
END_TEST

START_TEST(the_address_pool_changes_only_with_all_nodes)
{
    swarmed_open_formed(1, 2, "");
    swarmed_set_check(1, 2, SWARM("'address_pool':'10.200.0.0/16'"));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_UNSUPPORTED)->message,
                     "Docker can't change the address pool of an existing swarm; the current pool is 172.30.0.0/15");
    swarmed_set_check(1, 2, SWARM("'address_pool':'10.200.0.0/16'") ",'network':{'cidr':'172.30.0.0/16'}");
    swarmed_call(swarmed->converge);
}
END_TEST

/* ---- Images ---- */

static const char *with_archive(char digit)
{
    static char config[256];
    snprintf(config, sizeof config, SERVICES("{'name':'a','image':'a:1','image_archive':'%s','mode':'global'}"),
             swarmed_archive("agent", digit));
    return config;
}

START_TEST(an_image_that_its_archive_no_longer_has_comes_from_another_node)
{
    swarmed_open(1, 2, with_archive('b'));
    with_archive('c');
    ck_assert(!json_set_bool(fake_engine("worker-1")->images, swarmed_image('b'), true));
    swarmed_until_done(swarmed->converge, 10);
    ck_assert_uint_eq(fake_running("a"), 3);
    for (size_t i = 0; i < fake_swarm.count; i++)
        ck_assert(!json_get(fake_swarm.engines[i].images, swarmed_image('c')));
}
END_TEST

START_TEST(an_image_that_is_nowhere_is_an_error)
{
    swarmed_open(1, 2, with_archive('b'));
    with_archive('c');
    swarmed_waits(swarmed->converge);
    ck_assert_ptr_nonnull(strstr(swarmed_fails(swarmed->converge, MEMORIES_NOT_FOUND)->message,
                                 "neither the archive nor any node still has the image of service a ("));
}
END_TEST

START_TEST(an_archive_that_is_missing_is_refused_beforehand)
{
    swarmed_open_formed(1, 2, "");
    swarmed_set_check(1, 2, SERVICES("{'name':'a','image':'a:1','image_archive':'/none/a.tar'}"));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_NOT_FOUND)->where, "/none/a.tar");
}
END_TEST

START_TEST(the_swarm_tells_the_images_that_an_older_spec_has_not_pinned)
{
    swarmed_open_formed(1, 2, with_archive('b'));
    json_object_object_del(swarmed_spec(), "pinned");
    swarmed_set_check(1, 2, with_archive('c'));
    json_object *pinned = json_get_object(swarmed_call(swarmed->converge), "pinned");
    ck_assert_str_eq(json_get_string(json_get_object(pinned, "a"), "image_id"), swarmed_image('b'));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed check");
    TCase *tests = tcase_create("check");
    tcase_add_checked_fixture(tests, swarmed_set_up, swarmed_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, volumes_that_are_left_behind_are_named, 0, (int)ARRAY_COUNT(changes));
    tcase_add_test(tests, only_what_an_engine_keeps_can_be_left_behind);
    tcase_add_test(tests, in_a_stopped_swarm_the_data_may_be_anywhere);
    tcase_add_test(tests, no_engine_is_asked_without_need);
    tcase_add_test(tests, the_engines_port_changes_only_while_they_are_off);
    tcase_add_test(tests, the_address_pool_changes_only_with_all_nodes);
    tcase_add_test(tests, an_image_that_its_archive_no_longer_has_comes_from_another_node);
    tcase_add_test(tests, an_image_that_is_nowhere_is_an_error);
    tcase_add_test(tests, an_archive_that_is_missing_is_refused_beforehand);
    tcase_add_test(tests, the_swarm_tells_the_images_that_an_older_spec_has_not_pinned);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
