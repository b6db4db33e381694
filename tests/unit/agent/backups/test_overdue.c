/* test_overdue.c - results that stay away are incidents, and saved times in the future count as now */
#include <check.h>
#include <string.h>

#include "agent/backups/backups.h"
#include "common/base/fs.h"

#define BEGIN_MS (1000 * DAY_MS)

static char directory[] = "/tmp/memories-overdue.XXXXXX";
static struct settings settings = { .directory = directory };
static struct visit visit;
static json_object *done;

static void set_up(void)
{
    strcpy(strchr(directory, '.'), ".XXXXXX");
    ck_assert(mkdtemp(directory) && incidents_open(&settings));
    visit = (struct visit){
        .id = "one",
        .record = json_tokener_parse("{'id': 'one', 'goal': 'running', 'status': 'running'}"),
        .care = json_tokener_parse("{'backup': {'every_s': 3600, 'to': '/a', 'copy': ['cp'], 'copy_timeout_s': 3600,"
                                   "'prove_every_s': 86400}}"),
        .backups = json_tokener_parse("{'backup': {'directory': '/a', 'last_file': '/a/1'}}"),
        .state = json_object_new_object(),
    };
    done = json_get(visit.backups, "backup");
}

static void tear_down(void)
{
    json_object_put(visit.record);
    json_object_put(visit.care);
    json_object_put(visit.backups);
    json_object_put(visit.state);
    incidents_close();
    fs_remove_tree(directory, NULL);
}

static void back_up(int64_t hour)
{
    json_set_int(done, "last_ms", BEGIN_MS + hour * HOUR_MS);
    json_set_int(done, "last_number", hour + 1);
}

static bool is_told(const char *key, int64_t minute)
{
    visit.now_ms = BEGIN_MS + minute * MINUTE_MS;
    overdue_run(&visit);
    AUTO_JSON json_object *incidents = incidents_list();
    return json_find(incidents, "key", key) != NULL;
}

START_TEST(a_backup_is_overdue_at_twice_its_period)
{
    back_up(0);
    ck_assert(!is_told("overdue/backup", 60) && !is_told("overdue/backup", 119));
    ck_assert(is_told("overdue/backup", 120) && is_told("overdue/backup", 500));
    back_up(9);
    ck_assert(!is_told("overdue/backup", 541));
}
END_TEST

START_TEST(the_time_of_a_stop_does_not_count)
{
    back_up(0);
    ck_assert(!is_told("overdue/backup", 60) && is_told("overdue/backup", 120));
    json_set_string(visit.record, "goal", "stopped");
    ck_assert(!is_told("overdue/backup", 121));
    json_set_string(visit.record, "goal", "running");
    ck_assert(!is_told("overdue/backup", 5000) && is_told("overdue/backup", 5060));
}
END_TEST

START_TEST(new_backups_hide_no_missing_copy_or_restore_test)
{
    for (int64_t hour = 0; hour <= 24; hour++) {
        back_up(hour);
        json_set_int(done, "copied_number", hour + 1); /* each was gone before its copy */
        ck_assert(!is_told("overdue/backup", hour * 60));
        ck_assert(is_told("overdue/copy", hour * 60) == (hour >= 2));
        ck_assert(is_told("overdue/proof", hour * 60) == (hour == 24));
    }
    json_set_int(done, "copied_ms", visit.now_ms);
    json_set_int(done, "proven_number", 25);
    ck_assert(!is_told("overdue/copy", 24 * 60) && !is_told("overdue/proof", 24 * 60));
}
END_TEST

START_TEST(a_time_in_the_future_counts_as_now)
{
    AUTO_JSON json_object *state =
        json_tokener_parse("{'a': {'last_ms': 900, 'bytes': 950, 'b': [{'since_ms': 600}]}, 'for_ms': 5}");
    AUTO_JSON json_object *limited =
        json_tokener_parse("{'a': {'last_ms': 500, 'bytes': 950, 'b': [{'since_ms': 500}]}, 'for_ms': 5}");
    ck_assert_int_eq(clock_limit_times(state, 500), 400);
    ck_assert(json_equal(state, limited));
    ck_assert_int_eq(clock_limit_times(state, 500), 0);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("overdue");
    TCase *all = tcase_create("all");
    tcase_set_timeout(all, 120);
    tcase_add_checked_fixture(all, set_up, tear_down);
    tcase_add_test(all, a_backup_is_overdue_at_twice_its_period);
    tcase_add_test(all, the_time_of_a_stop_does_not_count);
    tcase_add_test(all, new_backups_hide_no_missing_copy_or_restore_test);
    tcase_add_test(all, a_time_in_the_future_counts_as_now);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
