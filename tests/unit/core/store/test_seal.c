/*
 * test_seal.c - the store keeps secrets under seal, and takes them out of what earlier versions wrote
 *
 * Linked with core/store/database.c compiled with MEMORIES_CRASH_POINTS, so that the change of format can be cut off at
 * any commit.
 */
#include <check.h>
#include <dirent.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/store.h"

#define FILE_BYTES_MAX (64 << 20)
#define POINTS_MAX 50

static char directory[128];

static void setup(void)
{
    const char *base = getenv("TMPDIR");
    snprintf(directory, sizeof directory, "%s/memories-seal-XXXXXX", base ? base : "/tmp");
    ck_assert_ptr_nonnull(mkdtemp(directory));
}

static void teardown(void)
{
    directory_remove(directory, NULL);
}

static struct store *open_store(void)
{
    memories_error *error = NULL;
    struct store *opened = store_open(directory, NULL, &error);
    AUTO_FREE char *text = error ? memories_error_text(error) : NULL;
    ck_assert_msg(opened, "%s", text);
    return opened;
}

/* Whether any file of the state directory has these bytes in it. */
static bool stands_somewhere(const char *secret)
{
    DIR *entries = opendir(directory);
    bool found = false;
    ck_assert_ptr_nonnull(entries);
    for (struct dirent *entry; (entry = readdir(entries));) {
        AUTO_FREE char *path = text_format("%s/%s", directory, entry->d_name);
        struct stat status;
        if (stat(path, &status) || !S_ISREG(status.st_mode))
            continue;
        size_t bytes = 0;
        AUTO_FREE char *content = file_read(path, FILE_BYTES_MAX, &bytes, NULL);
        ck_assert_ptr_nonnull(content);
        found |= memmem(content, bytes, secret, strlen(secret)) != NULL;
    }
    closedir(entries);
    return found;
}

/* ---- What is written today ---- */

static const char record_text[] =
    "{\"id\":\"standalone-local-20260225-123456\",\"name\":\"one\",\"topology\":\"standalone\",\"provider\":\"local\","
    "\"status\":\"running\",\"goal\":\"running\",\"created_at_ms\":5,\"updated_at_ms\":5,\"generation\":1,"
    "\"config\":{\"a\":\"hunter2-config\"},\"spec\":{\"a\":\"hunter2-spec\"},\"resources\":[\"hunter2-resources\"]}";
static const char resources_text[] =
    "[{\"key\":\"node/node1\",\"type\":\"local.node\",\"state\":\"ready\",\"inputs\":{\"a\":\"hunter2-inputs\"},"
    "\"outputs\":{},\"depends_on\":[]}]";

static void write_secrets(void)
{
    struct store *store = open_store();
    AUTO_JSON json_object *record = json_parse(record_text, "record", NULL);
    AUTO_JSON json_object *resources = json_parse(resources_text, "resources", NULL);
    ck_assert_int_eq(store_deployment_adopt(store, record, resources, NULL, NULL), 0);
    ck_assert(!stands_somewhere("hunter2")); /* with the log, which is there as long as the store is open */
    store_close(store);
}

START_TEST(secrets_are_in_no_file)
{
    write_secrets();
    ck_assert(!stands_somewhere("hunter2"));
    AUTO_FREE char *key = text_format("%s/memories.key", directory);
    struct stat status;
    ck_assert_int_eq(stat(key, &status), 0);
    ck_assert_int_eq(status.st_mode & 0777, 0600);

    struct store *store = open_store();
    AUTO_JSON json_object *found = store_deployment_find(store, "one", NULL);
    AUTO_JSON json_object *listed = store_resource_list(store, "standalone-local-20260225-123456", NULL);
    ck_assert_str_eq(json_get_string(json_get(found, "config"), "a"), "hunter2-config");
    ck_assert_str_eq(json_get_string(json_get(found, "spec"), "a"), "hunter2-spec");
    ck_assert_uint_eq(json_count(json_get(found, "resources")), 1);
    ck_assert_str_eq(json_get_string(json_get(json_object_array_get_idx(listed, 0), "inputs"), "a"), "hunter2-inputs");
    store_close(store);
}
END_TEST

/* Another one would make the records worthless for good. */
START_TEST(a_lost_key_is_told_and_not_replaced)
{
    write_secrets();
    AUTO_FREE char *key = text_format("%s/memories.key", directory);
    ck_assert_int_eq(unlink(key), 0);
    struct store *store = open_store();
    AUTO_JSON json_object *list = store_deployment_list(store, true, NULL);
    ck_assert_uint_eq(json_count(list), 1);
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(store_deployment_find(store, "one", &error));
    AUTO_FREE char *cause = text_format("the key %s is missing", key);
    ck_assert_str_eq(memories_error_cause(error), cause);
    ck_assert_ptr_nonnull(strstr(memories_error_hint(error), "restore the store's key file from a backup"));
    store_close(store);
    ck_assert_int_ne(access(key, F_OK), 0);
}
END_TEST

START_TEST(another_stores_key_is_refused)
{
    write_secrets();
    AUTO_FREE char *key = text_format("%s/memories.key", directory);
    ck_assert_int_eq(file_write(key, "0123456789abcdef0123456789abcdef", 32, 0600, false, NULL), 0);
    struct store *store = open_store();
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(store_deployment_find(store, "one", &error));
    ck_assert_ptr_nonnull(strstr(memories_error_cause(error), "is not the key that this store was written with"));
    store_close(store);
}
END_TEST

/* ---- What the first release wrote ---- */

/* A standalone on local with the password "hunter2-…" in a variable, an argument and a file, deployed and updated by
 * the first release; and one that it deleted. */
static void restore_first_release(void)
{
    const char *srcdir = getenv("srcdir");
    AUTO_FREE char *dump = text_format("%s/tests/data/store-format-3.sql", srcdir ? srcdir : ".");
    AUTO_FREE char *sql = file_read(dump, 1 << 20, NULL, NULL);
    ck_assert_msg(sql, "%s can't be read", dump);
    AUTO_FREE char *path = text_format("%s/memories.db", directory);
    sqlite3 *database = NULL;
    char *problem = NULL;
    ck_assert_int_eq(sqlite3_open(path, &database), SQLITE_OK);
    ck_assert_msg(sqlite3_exec(database, sql, NULL, NULL, &problem) == SQLITE_OK, "%s", problem);
    /* Pages that are free now keep what stood in them. */
    ck_assert_int_eq(sqlite3_exec(database,
                                  "PRAGMA secure_delete = 0; CREATE TABLE old (a TEXT);"
                                  "INSERT INTO old VALUES (replace(hex(zeroblob(9000)), '00', 'hunter2-old '));"
                                  "DROP TABLE old;",
                                  NULL, NULL, NULL),
                     SQLITE_OK);
    sqlite3_close(database);
    ck_assert(stands_somewhere("hunter2-old"));
}

static void expect_clean(void)
{
    struct store *store = open_store();
    AUTO_JSON json_object *found = store_deployment_find(store, "one", NULL);
    json_object *workload = json_get(json_get(found, "config"), "workload");
    ck_assert_str_eq(json_get_string(json_get(workload, "environment"), "DB_PASSWORD"), "hunter2-new");
    ck_assert_str_eq(json_get_string(json_get(found, "secrets"), "looks-like-one"), "secret:looks-like-one");
    const char *id = json_get_string(found, "id");
    AUTO_JSON json_object *resources = store_resource_list(store, id, NULL);
    AUTO_FREE char *inputs = json_text(resources);
    ck_assert_ptr_nonnull(strstr(inputs, "\"DB_PASSWORD\":\"hunter2-new\""));
    AUTO_JSON json_object *audit = store_audit_list(store, id, STORE_ALL, NULL);
    json_object *deployed = json_get(json_object_array_get_idx(audit, 0), "detail");
    AUTO_FREE char *detail = json_text(deployed);
    ck_assert_ptr_nonnull(strstr(detail, "\"DB_PASSWORD\":\"(secret)\""));
    ck_assert_ptr_nonnull(strstr(detail, "\"ports\":["));
    store_close(store);
    ck_assert(!stands_somewhere("hunter2"));
}

START_TEST(harmless_keys_stay_readable)
{
    static const char *const keys[] = { "region", "isolation", NULL };
    restore_first_release();
    struct store *store = store_open(directory, _i ? keys : NULL, NULL);
    AUTO_JSON json_object *audit = store_audit_list(store, "standalone-local-20261218-165925", STORE_ALL, NULL);
    ck_assert_str_eq(json_get_string(json_get(json_at(audit, 0), "detail"), "isolation"), _i ? "process" : "(secret)");
    store_close(store);
    ck_assert(!stands_somewhere("hunter2"));
}
END_TEST

START_TEST(what_the_first_release_wrote_is_cleaned)
{
    restore_first_release();
    expect_clean();
}
END_TEST

/* Begins to open the store and is killed at this point; false: there is no such point. */
static bool cut_off(int point)
{
    pid_t child = fork();
    ck_assert_int_ge(child, 0);
    if (!child) {
        AUTO_FREE char *text = text_format("%d", point);
        setenv("MEMORIES_CRASH_AT", text, 1);
        store_close(store_open(directory, NULL, NULL));
        _exit(0);
    }
    int status;
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
}

START_TEST(it_is_cleaned_after_a_kill_at_any_moment)
{
    int point = 1;
    for (;; point++) {
        ck_assert_int_lt(point, POINTS_MAX);
        restore_first_release();
        if (!cut_off(point))
            break;
        expect_clean();
        teardown();
        ck_assert_int_eq(mkdir(directory, 0700), 0);
    }
    ck_assert_int_eq(point, 5); /* round the commit, and round the writing anew */
}
END_TEST

/* It would take what it can't read for empty. */
START_TEST(an_older_memories_at_work_is_waited_for)
{
    restore_first_release();
    AUTO_FREE char *path = text_format("%s/memories.db", directory);
    sqlite3 *database = NULL;
    ck_assert_int_eq(sqlite3_open(path, &database), SQLITE_OK);
    ck_assert_int_eq(
        sqlite3_exec(database,
                     "UPDATE deployments SET lease_owner = 'elsewhere 1 1 x', lease_expires_ms = 9000000000000", NULL,
                     NULL, NULL),
        SQLITE_OK);
    sqlite3_close(database);
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(store_open(directory, NULL, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_BUSY);
    ck_assert_ptr_nonnull(
        strstr(memories_error_message(error), "an older version of memories is working on standalone-local-"));
    ck_assert(stands_somewhere("hunter2-new")); /* nothing has been changed */
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("seal");
    TCase *tests = tcase_create("seal");
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_add_test(tests, secrets_are_in_no_file);
    tcase_add_test(tests, a_lost_key_is_told_and_not_replaced);
    tcase_add_test(tests, another_stores_key_is_refused);
    tcase_add_test(tests, what_the_first_release_wrote_is_cleaned);
    tcase_add_loop_test(tests, harmless_keys_stay_readable, 0, 2);
    tcase_add_test(tests, it_is_cleaned_after_a_kill_at_any_moment);
    tcase_add_test(tests, an_older_memories_at_work_is_waited_for);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
