/* test_data.c - what the topology postgres tells of its copies, as the core's rules judge it */
#include <check.h>

#include "operations/record/lineage.h"
#include "plugins/topologies/postgres/data.h"

#define RECORD "{'data': {'database': {'lineage': '7', 'revision': 100}}}"
#define PRIMARY(system, at) "{'database_system_identifier': '" #system "', 'xlog': {'location': " #at "}}"
#define STANDBY(at) "{'database_system_identifier': '7', 'xlog': {'replayed_location': " #at "}}"
#define EMPTY "{'database_system_identifier': '7', 'role': 'uninitialized'}"
#define SILENT "null"

/* The first node is the primary if it says so; the second one then is its synchronous standby if it runs. */
static const struct {
    const char *answers[NODES_MIN];
    int64_t revision;
    bool is_lost;
} cases[] = {
    { { PRIMARY(7, 300), STANDBY(200), STANDBY(250) }, 200, false }, /* a failover may drop the rest */
    { { PRIMARY(7, 300), SILENT, STANDBY(250) }, 100, false },
    { { PRIMARY(7, 300), STANDBY(50), SILENT }, 100, false }, /* it replays again after a restart */
    { { PRIMARY(7, 300), EMPTY, EMPTY }, 100, false },
    { { SILENT, SILENT, STANDBY(50) }, 100, false },
    { { PRIMARY(7, 90), STANDBY(90), STANDBY(90) }, 100, true },
    { { PRIMARY(8, 300), SILENT, SILENT }, 100, true },
    { { EMPTY, EMPTY, STANDBY(300) }, 100, true },
};

START_TEST(only_confirmed_writes_can_be_lost)
{
    struct node nodes[] = { { .name = "node1" }, { .name = "node2" }, { .name = "node3" } };
    AUTO_POSTGRES struct postgres cluster = { .request = json_tokener_parse(RECORD), .nodes = nodes };
    for (; cluster.count < COUNT_OF(nodes); cluster.count++)
        nodes[cluster.count].patroni = json_tokener_parse(cases[_i].answers[cluster.count]);
    cluster.primary = postgres_position(&nodes[0]) > 0 ? &nodes[0] : NULL;
    nodes[1].is_synchronous = cluster.primary && postgres_position(&nodes[1]) > 0;

    AUTO_JSON json_object *status = json_object_new_object();
    ck_assert_int_eq(postgres_tell_data(&cluster, status), 0);
    json_object *set = postgres_data_record(&cluster);
    ck_assert_int_eq(lineage_observe(set, json_get(json_get(json_get(status, "data"), "database"), "copies"), false),
                     0);
    ck_assert_int_eq(json_get_int(set, "revision", 0), cases[_i].revision);
    ck_assert_int_eq(lineage_is_lost(set), cases[_i].is_lost);
}
END_TEST

START_TEST(the_primary_has_the_best_copy)
{
    struct node nodes[] = {
        { .name = "node1", .patroni = json_tokener_parse(STANDBY(250)) },
        { .name = "node2", .patroni = json_tokener_parse(STANDBY(200)), .is_synchronous = true },
        { .name = "node3", .patroni = json_tokener_parse(PRIMARY(7, 300)) },
    };
    AUTO_POSTGRES struct postgres cluster = { .request = json_tokener_parse(RECORD), .nodes = nodes, .count = 3 };
    cluster.primary = &nodes[2];
    AUTO_JSON json_object *status = json_object_new_object();
    ck_assert_int_eq(postgres_tell_data(&cluster, status), 0);
    json_object *copies = json_get(json_get(json_get(status, "data"), "database"), "copies");
    ck_assert_uint_eq(json_count(copies), 3);
    ck_assert_str_eq(json_get_string(lineage_best(postgres_data_record(&cluster), copies), "node"), "node3");
}
END_TEST

static const struct {
    const char *probed, *best;
} rescues[] = {
    { "{'node1': '7 00000002 0/FF000000', 'node2': '7 00000002 1/00000028'}", "node2" },
    { "{'node1': '7 00000009 5/00000028', 'node2': '7 0000000A 1/00000028'}", "node2" },
    { "{'node1': '7', 'node2': '8 00000002 1/00000028'}", "node1" },
    { "{'node1': ''}", NULL },
};

START_TEST(the_copy_with_the_latest_log_is_rescued)
{
    struct node nodes[] = { { .name = "node1" }, { .name = "node2" } };
    AUTO_POSTGRES struct postgres cluster = { .request = json_tokener_parse(RECORD), .nodes = nodes, .count = 2 };
    AUTO_JSON json_object *probed = json_tokener_parse(rescues[_i].probed);
    ck_assert_ptr_eq(postgres_find_furthest(&cluster, probed), postgres_find(&cluster, rescues[_i].best));
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("data");
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, only_confirmed_writes_can_be_lost, 0, (int)COUNT_OF(cases));
    tcase_add_test(test_case, the_primary_has_the_best_copy);
    tcase_add_loop_test(test_case, the_copy_with_the_latest_log_is_rescued, 0, (int)COUNT_OF(rescues));
    Suite *suite = suite_create("postgres_data");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
