/* test_data_disks.c - a provider that describes a data disk gets data that outlive their machine */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "tests/unit/support/api_fixture.h"

#define DISKS "fake_data: true, fake: {disks: true}"
#define SIZE(gb) "hardware: {storage: {data_volume: {size: " #gb "}}}"

static const char *const first[] = { "node1", NULL };

/* The provider runs a node's programs on this machine, so `sh` only notes that it was to run grow.sh. */
static void set_up(void)
{
    setenv("MEMORIES_FAKE_TYPES", "{\"fake.disk\": {\"is_data_disk\": true, \"grows\": [\"size\"]}}", 1);
    api_set_up();
    AUTO_FREE char *path = text_format("%s/sh", api_state_dir);
    FILE *script = fopen(path, "w");
    fputs("#!/bin/sh\ncase $* in *resize2fs*) ;; *) exec /bin/sh \"$@\" ;; esac\n", script);
    fprintf(script, "cd %s\necho / 500000000000 0\n", api_state_dir);
    fputs("if rm late 2>/dev/null; then echo /srv 99000000000 0; else echo /srv 100000000000 0; fi\n", script);
    fputs("echo grown >>grown\n", script);
    ck_assert(!fclose(script) && !chmod(path, 0755));
    AUTO_FREE char *search = text_format("%s:%s", api_state_dir, getenv("PATH"));
    setenv("PATH", search, 1);
}

static long times_grown(void)
{
    struct stat status;
    AUTO_FREE char *path = text_format("%s/grown", api_state_dir);
    return stat(path, &status) ? 0 : (long)((size_t)status.st_size / strlen("grown\n"));
}

static memories_deployment *update(const char *topology, const char *body, uint32_t flags, memories_error **error)
{
    memories_config *config = api_config(topology, body);
    memories_deployment *updated = memories_update(context, "one", config, flags, error);
    memories_config_free(config);
    return updated;
}

static void expect_updated(const char *topology, const char *body, uint32_t flags)
{
    memories_error *error = NULL;
    memories_deployment *updated = update(topology, body, flags, &error);
    api_expect(updated, error, "running");
}

static memories_deployment *heal(const char *const *names, uint32_t option, uint32_t flags, memories_error **error)
{
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    options.nodes = names;
    options.flags = option;
    return memories_heal(context, "one", &options, flags, error);
}

static void expect_healed(const char *const *names, uint32_t option, uint32_t flags)
{
    memories_error *error = NULL;
    memories_deployment *healed = heal(names, option, flags, &error);
    api_expect(healed, error, "running");
}

static void expect_resumed(void)
{
    memories_error *error = NULL;
    memories_deployment *resumed = memories_resume(context, "one", 0, &error);
    api_expect(resumed, error, "running");
}

START_TEST(a_successor_gets_the_disk)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1")), *machine = strdup(api_instance("node1"));
    if (_i == 0)
        expect_updated("fixed", "{" DISKS ", fake_machine: large}", 0);
    if (_i == 1)
        api_lose("node1");
    if (_i == 2)
        api_break("node1");
    if (_i >= 1) /* to allow a loss is not to ask for one */
        expect_healed(_i >= 3 ? first : NULL, 0, _i == 4 ? MEMORIES_ALLOW_DATA_LOSS : 0);
    ck_assert_str_eq(api_nodes(), "node1");
    ck_assert_str_ne(api_instance("node1"), machine);
    ck_assert_str_eq(api_instance("disk/node1"), disk);
    ck_assert_ptr_null(strstr(api_recorded("membership"), "rebuilding"));
}
END_TEST

START_TEST(a_replacement_that_is_cut_off_goes_on_once)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1"));
    api_cancel_at(_i ? "create node/node1" : "delete node/node1");
    memories_deployment_free(heal(first, 0, 0, NULL));
    api_events();
    expect_resumed();
    ck_assert_str_eq(api_events(), _i ? "converge\n" : "create node/node1\nconverge\n");
    ck_assert_str_eq(api_instance("disk/node1"), disk);
}
END_TEST

START_TEST(a_person_can_ask_for_a_new_disk)
{
    const char *topology = _i & 1 ? "fake" : "fixed";
    api_deploy_topology(topology, "{" DISKS ", fake_nodes: 3}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1")), *other = strdup(api_instance("disk/node2"));
    api_cancel_at(_i & 2 ? "delete node/node1" : NULL);
    memories_deployment_free(heal(first, MEMORIES_HEAL_NEW_DISKS, 0, NULL));
    expect_resumed();
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
    ck_assert_str_ne(api_instance("disk/node1"), disk);
    ck_assert_str_ne(api_instance("disk/node1"), "");
    ck_assert_str_eq(api_instance("disk/node2"), other);
    memories_error *error = NULL;
    memories_deployment *healed = heal(NULL, MEMORIES_HEAL_NEW_DISKS, 0, &error);
    api_expect_error(healed, error, MEMORIES_INVALID, "giving a node a new disk requires the node's name",
                     "specify the nodes: memories heal ID --node NODE --new-disk");
}
END_TEST

START_TEST(a_cluster_outlives_all_its_machines)
{
    api_deploy("{" DISKS ", fake_nodes: 3, fake_replace: false}");
    api_lose("node1");
    api_lose("node2");
    api_lose("node3");
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    AUTO_FREE char *text = memories_plan_heal(context, "one", &options, NULL);
    AUTO_JSON json_object *plan = json_tokener_parse(text);
    ck_assert_uint_eq(json_count(json_get(plan, "keep_data")), 3);
    ck_assert_uint_eq(json_count(json_get(plan, "data_loss")), 0);
    expect_healed(NULL, 0, 0);
    const char *events = api_events();
    ck_assert_msg(!strstr(events, "release") && !strstr(events, "disk/"), "%s", events);
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
}
END_TEST

/* The member that can come back is there for the majority before the other one is released. */
START_TEST(a_member_without_its_disk_joins_anew)
{
    api_deploy("{" DISKS ", fake_nodes: 3, fake_replace: false}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1"));
    api_lose("node1");
    api_lose("node2");
    api_lose("disk/node2");
    expect_healed(NULL, 0, 0);
    const char *events = api_events(), *back = strstr(events, "create node/node1\n");
    ck_assert_msg(back && strstr(back, "release: heal: node2 of") && strstr(back, "create disk/node2\n"), "%s", events);
    ck_assert_msg(!strstr(events, "delete node/node1\n"), "%s", events);
    ck_assert_str_eq(api_instance("disk/node1"), disk);
    ck_assert_str_eq(api_nodes(), "node1 node2 node3");
}
END_TEST

START_TEST(a_lost_disk_is_not_replaced_unasked)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    api_lose("node1");
    api_lose("disk/node1");
    AUTO_FREE char *message = text_format("node1 of %s has a data disk that has disappeared", api_id());
    for (int heals = 0; heals < 2; heals++) {
        memories_error *error = NULL;
        ck_assert_ptr_null(heals ? heal(NULL, 0, 0, &error) : memories_start(context, "one", 0, &error));
        ck_assert_str_eq(memories_error_message(error), message);
        memories_error_free(error);
        ck_assert_str_eq(api_instance("disk/node1"), "");
    }
    expect_healed(first, 0, 0);
    ck_assert_str_ne(api_instance("disk/node1"), "");
}
END_TEST

START_TEST(a_node_that_leaves_takes_its_disk_along)
{
    api_deploy("{" DISKS ", fake_nodes: 2}");
    expect_updated("fake", "{" DISKS ", fake_nodes: 1}", 0);
    ck_assert_str_eq(api_instance("disk/node2"), "");
    ck_assert_str_ne(api_instance("disk/node1"), "");
    memories_error *error = NULL;
    memories_deployment *deleted = memories_delete(context, "one", 0, &error);
    api_expect(deleted, error, "deleted");
}
END_TEST

START_TEST(a_disk_grows_under_its_node)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *machine = strdup(api_instance("node1"));
    api_cancel_at(_i ? "update disk/node1" : NULL);
    memories_deployment_free(update("fixed", "{" DISKS ", " SIZE(100) "}", 0, NULL));
    ck_assert_int_eq(times_grown(), !_i);
    expect_resumed();
    ck_assert_int_eq(times_grown(), 1);
    ck_assert_str_eq(api_instance("node1"), machine);
    ck_assert_ptr_null(strstr(api_events(), "node/node1"));
}
END_TEST

START_TEST(a_size_that_the_node_sees_late_is_waited_for)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *late = text_format("%s/late", api_state_dir);
    ck_assert(!fclose(fopen(late, "w")));
    expect_updated("fixed", "{" DISKS ", " SIZE(100) "}", 0);
    ck_assert_int_eq(times_grown(), 2);
}
END_TEST

START_TEST(a_file_system_that_does_not_grow_holds_nothing_up)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    memories_context_set_timeout(context, 10);
    expect_updated("fixed", "{" DISKS ", " SIZE(200) "}", 0);
    ck_assert_ptr_null(strstr(api_recorded("membership"), "growing"));
}
END_TEST

START_TEST(a_size_that_was_refused_can_be_taken_back)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1"));
    ck_assert_ptr_null(update("fixed",
                              "{fake_data: true, fake: {disks: true, fail: [{operation: update, key: disk/node1, code: "
                              "quota}]}, " SIZE(2000) "}",
                              0, NULL));
    if (_i) {
        memories_error *error = NULL;
        memories_deployment *back = memories_roll_back(context, "one", 0, &error);
        api_expect(back, error, "running");
    } else {
        expect_updated("fixed", "{" DISKS ", " SIZE(100) "}", 0);
    }
    ck_assert_ptr_null(strstr(api_recorded("resources"), "2000"));
    ck_assert_str_eq(api_instance("disk/node1"), disk);
}
END_TEST

/* The replacement or the removal of node3 is cut off between its machine and its disk. */
START_TEST(a_disk_that_was_given_up_is_not_used_again)
{
    static const char *const third[] = { "node3", NULL };
    api_deploy("{" DISKS ", fake_nodes: 3}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node3"));
    api_cancel_at("delete node/node3");
    ck_assert_ptr_null(_i ? update("fake", "{" DISKS ", fake_nodes: 2}", 0, NULL)
                          : heal(third, MEMORIES_HEAL_NEW_DISKS, 0, NULL));
    ck_assert_str_eq(api_instance("disk/node3"), disk);
    memories_error *error = NULL;
    ck_assert_ptr_null(update("fake", "{" DISKS ", fake_nodes: 3, fake_content: new}", 0, &error));
    ck_assert_ptr_nonnull(
        strstr(memories_error_message(error), "has no machine, and its data disk has yet to be deleted"));
    memories_error_free(error);
    expect_resumed();
    ck_assert_str_ne(api_instance("disk/node3"), disk);
}
END_TEST

START_TEST(a_disk_that_can_not_be_deleted_is_given_up)
{
    api_deploy("{" DISKS ", fake_nodes: 3}");
    AUTO_FREE char *gone = text_format("%s fails", api_instance("disk/node1"));
    api_cancel_at("delete node/node1");
    ck_assert_ptr_null(heal(first, MEMORIES_HEAL_NEW_DISKS, 0, NULL));
    setenv("MEMORIES_FAKE_GONE", gone, 1);
    expect_healed(first, 0, MEMORIES_FORGET | MEMORIES_ALLOW_DATA_LOSS);
    ck_assert_msg(api_audit("forgotten") && strstr(api_audit("forgotten"), "fake.disk"), "%s", api_events());
}
END_TEST

START_TEST(a_disk_does_not_shrink)
{
    api_deploy_topology("fixed", "{" DISKS "}");
    AUTO_FREE char *disk = strdup(api_instance("disk/node1"));
    expect_updated("fixed", "{" DISKS ", fake_content: new, " SIZE(100) "}", 0);
    memories_error *error = NULL;
    ck_assert_ptr_null(update("fixed", "{" DISKS ", " SIZE(50) "}", 0, &error));
    ck_assert_str_eq(memories_error_cause(error),
                     "its data disk is replaced (size changed: a disk can't shrink); the data is in /srv/data");
    ck_assert_ptr_nonnull(strstr(memories_error_hint(error), "do not make any disk smaller than its current size"));
    memories_error_free(error);
    /* The way back to the first configuration, and what follows it, leave the size as it is. */
    error = NULL;
    memories_deployment *back = memories_roll_back(context, "one", 0, &error);
    api_expect(back, error, "running");
    expect_updated("fixed", "{" DISKS ", hardware: {storage: {data_volume: {iops: 4000}}}}", 0);
    expect_healed(first, 0, 0);
    ck_assert_str_eq(api_instance("disk/node1"), disk);
    expect_updated("fixed", "{" DISKS ", " SIZE(50) "}", MEMORIES_ALLOW_DATA_LOSS);
    ck_assert_str_ne(api_instance("disk/node1"), disk);
}
END_TEST

START_TEST(a_size_that_was_kept_is_no_secret)
{
    memories_error *error = NULL;
    api_deploy_topology("fixed", "{" DISKS ", fake_content: secret, " SIZE(50) "}");
    expect_updated("fixed", "{" DISKS ", fake_content: secret, " SIZE(100) "}", 0);
    api_expect(memories_roll_back(context, "one", 0, &error), NULL, "running");
    memories_config *config = api_config("fixed", "{" DISKS ", fake_content: secret, " SIZE(300) "}");
    AUTO_FREE char *plan = memories_plan_update(context, "one", config, &error);
    memories_config_free(config);
    ck_assert_msg(plan && strstr(plan, "size: 100 -> 300"), "%s", plan);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("data disks");
    TCase *tests = tcase_create("data disks");
    tcase_add_checked_fixture(tests, set_up, api_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_loop_test(tests, a_successor_gets_the_disk, 0, 5);
    tcase_add_loop_test(tests, a_replacement_that_is_cut_off_goes_on_once, 0, 2);
    tcase_add_loop_test(tests, a_person_can_ask_for_a_new_disk, 0, 4);
    tcase_add_test(tests, a_cluster_outlives_all_its_machines);
    tcase_add_test(tests, a_member_without_its_disk_joins_anew);
    tcase_add_test(tests, a_lost_disk_is_not_replaced_unasked);
    tcase_add_test(tests, a_node_that_leaves_takes_its_disk_along);
    tcase_add_loop_test(tests, a_disk_grows_under_its_node, 0, 2);
    tcase_add_test(tests, a_size_that_the_node_sees_late_is_waited_for);
    tcase_add_test(tests, a_file_system_that_does_not_grow_holds_nothing_up);
    tcase_add_loop_test(tests, a_size_that_was_refused_can_be_taken_back, 0, 2);
    tcase_add_loop_test(tests, a_disk_that_was_given_up_is_not_used_again, 0, 2);
    tcase_add_test(tests, a_disk_that_can_not_be_deleted_is_given_up);
    tcase_add_test(tests, a_disk_does_not_shrink);
    tcase_add_test(tests, a_size_that_was_kept_is_no_secret);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
