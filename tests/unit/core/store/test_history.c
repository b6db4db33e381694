/* test_history.c - core/store/history.c: the audit trail and the journal are bounded, and keep what is still needed */
#include <check.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/store.h"

#define ID "web"
#define OTHER "other"
#define LEASE_MS 60000
/* Begins a statement in which the table `numbers` has the rows n = 1 to %d. */
#define NUMBERS "WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < %d) "

static char directory[512];
static struct store *store;
static sqlite3 *database; /* a second connection, which writes a long past at once */

static void insert(const char *id)
{
    AUTO_JSON json_object *record =
        json_tokener_parse("{\"topology\":\"standalone\",\"provider\":\"local\",\"status\":\"running\","
                           "\"goal\":\"running\",\"created_at_ms\":5,\"updated_at_ms\":5,\"generation\":1}");
    json_set_string(record, "id", id);
    ck_assert_int_eq(store_deployment_adopt(store, record, NULL, NULL, NULL), 0);
}

static void setup(void)
{
    const char *base = getenv("TMPDIR");
    snprintf(directory, sizeof directory, "%s/memories-history-XXXXXX", base ? base : "/tmp");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    store = store_open(directory, NULL, NULL);
    ck_assert_ptr_nonnull(store);
    AUTO_FREE char *path = text_format("%s/memories.db", directory);
    ck_assert_int_eq(sqlite3_open(path, &database), SQLITE_OK);
    sqlite3_exec(database, "PRAGMA synchronous = OFF", NULL, NULL, NULL);
    insert(ID);
    insert(OTHER);
}

static void teardown(void)
{
    sqlite3_close(database);
    store_close(store);
    directory_remove(directory, NULL);
}

/* Returns the number that the statement gives, or 0. */
PRINTF_LIKE(1, 2) static int64_t sql(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    AUTO_FREE char *text = text_vformat(format, arguments);
    va_end(arguments);
    sqlite3_stmt *statement = NULL;
    int code = sqlite3_prepare_v2(database, text, -1, &statement, NULL) ? SQLITE_ERROR : sqlite3_step(statement);
    ck_assert_msg(code == SQLITE_ROW || code == SQLITE_DONE, "%s: %s", text, sqlite3_errmsg(database));
    int64_t number = code == SQLITE_ROW ? sqlite3_column_int64(statement, 0) : 0;
    sqlite3_finalize(statement);
    return number;
}

static int64_t count(const char *table, const char *id)
{
    return sql("SELECT count(*) FROM %s WHERE deployment = '%s'", table, id);
}

/* ---- The audit trail ---- */

static void add_remarks(const char *id, int number)
{
    sql(NUMBERS "INSERT INTO audit (deployment, at_ms, actor, event) SELECT '%s', n, 'me', 'remark' FROM numbers",
        number, id);
}

static const char *event_at(json_object *trail, size_t index)
{
    return json_get_string(json_object_array_get_idx(trail, index), "event");
}

START_TEST(a_trail_keeps_its_first_entry_and_its_last_ones)
{
    ck_assert_int_eq(store_audit_add(store, ID, "deploy", NULL, NULL), 0);
    add_remarks(OTHER, 2 * STORE_AUDIT_KEPT);
    add_remarks(ID, 2 * STORE_AUDIT_KEPT);
    int64_t after = 0;
    json_object_put(store_audit_after(store, ID, &after, NULL));
    ck_assert_int_eq(store_audit_add(store, ID, "stop", NULL, NULL), 0);

    AUTO_JSON json_object *trail = store_audit_list(store, ID, STORE_ALL, NULL);
    ck_assert_uint_eq(json_count(trail), 1 + STORE_AUDIT_KEPT);
    ck_assert_str_eq(event_at(trail, 0), "deploy");
    ck_assert_str_eq(event_at(trail, STORE_AUDIT_KEPT), "stop");
    ck_assert_int_eq(count("audit", OTHER), 2 * (int64_t)STORE_AUDIT_KEPT);
    AUTO_JSON json_object *news = store_audit_after(store, ID, &after, NULL);
    ck_assert_uint_eq(json_count(news), 1);
}
END_TEST

START_TEST(the_file_stops_growing)
{
    int64_t settled_pages = 0;
    for (int round = 1; round <= 30; round++) {
        add_remarks(ID, STORE_AUDIT_KEPT);
        ck_assert_int_eq(store_audit_add(store, ID, "stop", NULL, NULL), 0);
        if (round == 10)
            settled_pages = sql("PRAGMA page_count");
    }
    ck_assert_int_le(sql("PRAGMA page_count"), settled_pages + 2); /* larger numbers take a byte more */
}
END_TEST

/* ---- Deleted deployments ---- */

static void delete_deployment(const char *id)
{
    struct lease *lease = NULL;
    ck_assert_int_eq(store_lease_take(store, id, LEASE_MS, &lease, NULL), 0);
    ck_assert_int_eq(store_audit_add(store, id, "deleted", NULL, NULL), 0);
    ck_assert_int_eq(store_deployment_delete(store, id, lease->fence, NULL), 0);
    store_lease_release(store, lease);
}

static int64_t count_gone(int number)
{
    return sql("SELECT count(*) FROM audit WHERE deployment = 'gone%d'", number);
}

START_TEST(deleted_deployments_are_forgotten_in_two_steps)
{
    const int gone = STORE_DELETED_NAMES_KEPT + 5;
    add_remarks(OTHER, 3); /* the oldest trail, but of one that exists */
    add_remarks(ID, 3);    /* as old, but it is deleted last */
    sql(NUMBERS "INSERT INTO audit (deployment, at_ms, actor, event) SELECT 'gone' || n, n, 'me', event"
                " FROM numbers, (SELECT 1 AS step, 'deploy' AS event UNION SELECT 2, 'deleted') ORDER BY n, step",
        gone);
    delete_deployment(ID);

    ck_assert_int_eq(count("audit", OTHER), 3);
    ck_assert_int_eq(count("audit", ID), 4);
    int last_without_trail = gone + 1 - STORE_DELETED_TRAILS_KEPT, last_forgotten = gone + 1 - STORE_DELETED_NAMES_KEPT;
    ck_assert_int_eq(count_gone(last_without_trail + 1), 2);
    ck_assert_int_eq(count_gone(last_without_trail), 1);
    ck_assert_int_eq(count_gone(last_forgotten + 1), 1);
    ck_assert_int_eq(count_gone(last_forgotten), 0);

    /* An old id does not come to mean another deployment. */
    insert("gone500-2");
    ck_assert_ptr_null(store_deployment_find(store, "gone500", NULL));
}
END_TEST

/* ---- The journal ---- */

static void add_line(const char *key, const char *operation, const char *token, int generation, const char *state)
{
    sql("INSERT INTO journal (deployment, key, operation, token, generation, attempt, state, at_ms)"
        " VALUES ('" ID "', '%s', '%s', '%s', %d, 1, '%s', 1)",
        key, operation, token, generation, state);
}

static void add_starts(const char *id, int number, int64_t at_ms)
{
    sql(NUMBERS "INSERT INTO journal (deployment, key, operation, generation, attempt, state, at_ms, finished_at_ms)"
                " SELECT '%s', 'node/a', 'start', 1, 1, 'done', 1, %lld FROM numbers",
        number, id, (long long)at_ms);
}

static void begin_work(void)
{
    struct lease *lease = NULL;
    ck_assert_int_eq(store_lease_take(store, ID, LEASE_MS, &lease, NULL), 0);
    store_lease_release(store, lease);
}

/* What the engine takes from the journal. */
static char *describe_journal(void)
{
    AUTO_JSON json_object *doubts = store_doubt_list(store, ID, NULL);
    AUTO_JSON json_object *generations = store_generation_map(store, ID, NULL);
    return text_format("%s %s", json_object_to_json_string(doubts), json_object_to_json_string(generations));
}

static void trim_keeps_meaning(void)
{
    AUTO_FREE char *before = describe_journal();
    begin_work();
    AUTO_FREE char *after = describe_journal();
    ck_assert_str_eq(after, before);
}

START_TEST(a_journal_keeps_generations_and_doubts)
{
    add_line("node/a", "create", "a1", 1, "intent");  /* goes: it has got an answer */
    add_line("node/a", "create", "a1", 1, "done");    /* goes */
    add_line("node/a", "delete", "a1", 1, "intent");  /* goes */
    add_line("node/a", "create", "a2", 2, "intent");  /* stays: in doubt */
    add_line("node/a", "create", "a3", 3, "failed");  /* stays: the last generation */
    add_line("node/b", "create", "b1", 1, "pending"); /* stays: or the request below would be in doubt */
    add_line("node/b", "create", "b2", 2, "done");    /* stays: the last generation */
    add_starts(OTHER, STORE_JOURNAL_KEPT + 1, 1);
    add_starts(ID, 2 * STORE_JOURNAL_KEPT, 1);
    add_line("node/b", "create", "b1", 1, "intent");
    trim_keeps_meaning();
    ck_assert_int_eq(count("journal", ID), STORE_JOURNAL_KEPT + 4);
    ck_assert_int_eq(count("journal", OTHER), STORE_JOURNAL_KEPT + 1);
}
END_TEST

START_TEST(any_journal_keeps_its_meaning)
{
    static const char *const states[] = { "intent", "intent", "failed", "pending", "done" };
    unsigned seed = (unsigned)_i;
    for (int round = 0; round < 4; round++) {
        for (int line = 0; line < 40; line++) {
            char key[16], token[32];
            int node = rand_r(&seed) % 5, generation = round + rand_r(&seed) % 4;
            snprintf(key, sizeof key, "node/%d", node);
            snprintf(token, sizeof token, "%d.%d", node, generation);
            add_line(key, rand_r(&seed) % 4 ? "create" : "delete", token, generation,
                     states[(size_t)rand_r(&seed) % ARRAY_COUNT(states)]);
        }
        add_starts(ID, STORE_JOURNAL_KEPT - 20, 1);
        trim_keeps_meaning();
    }
    ck_assert_int_lt(count("journal", ID), STORE_JOURNAL_KEPT + 80);
}
END_TEST

START_TEST(fresh_lines_stay_for_those_who_follow)
{
    add_starts(ID, 10, clock_now_ms() - 2 * (int64_t)STORE_JOURNAL_FRESH_MS);
    add_starts(ID, STORE_JOURNAL_KEPT + 500, clock_now_ms());
    begin_work();
    ck_assert_int_eq(count("journal", ID), STORE_JOURNAL_KEPT + 500);
}
END_TEST

START_TEST(work_goes_on_if_nothing_can_be_removed)
{
    add_starts(ID, 2 * STORE_JOURNAL_KEPT, 1);
    add_remarks(ID, 2 * STORE_AUDIT_KEPT);
    sql("CREATE TRIGGER a BEFORE DELETE ON audit BEGIN SELECT raise(FAIL, 'no room'); END");
    sql("CREATE TRIGGER j BEFORE DELETE ON journal BEGIN SELECT raise(FAIL, 'no room'); END");
    begin_work();
    ck_assert_int_eq(store_audit_add(store, ID, "stop", NULL, NULL), 0);
    ck_assert_int_eq(count("audit", ID), 2 * STORE_AUDIT_KEPT + 1);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("history");
    TCase *tests = tcase_create("history");
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, a_trail_keeps_its_first_entry_and_its_last_ones);
    tcase_add_test(tests, the_file_stops_growing);
    tcase_add_test(tests, deleted_deployments_are_forgotten_in_two_steps);
    tcase_add_test(tests, a_journal_keeps_generations_and_doubts);
    tcase_add_loop_test(tests, any_journal_keeps_its_meaning, 0, 5);
    tcase_add_test(tests, fresh_lines_stay_for_those_who_follow);
    tcase_add_test(tests, work_goes_on_if_nothing_can_be_removed);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
