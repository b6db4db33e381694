/* test_backups.c - when backups and proofs are due, which files are kept, and how a command of the user's is run */
#include <check.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "agent/backups/backups.h"
#include "agent/backups/command.h"
#include "agent/backups/directory.h"
#include "agent/backups/replica.h"
#include "agent/backups/series.h"
#include "common/base/fs.h"
#include "tests/unit/support/valgrind.h"

#define TEST_TIMEOUT_S 120
#define FILES_MAX 16
#define NO_LIMIT_MS HOUR_MS

static char directory[] = "/tmp/memories-backups.XXXXXX";
static const atomic_bool never;

static void set_up(void)
{
    strcpy(strchr(directory, '.'), ".XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
    ck_assert_int_eq(chdir(directory), 0);
}

static void tear_down(void)
{
    fs_remove_tree(directory, NULL);
}

/* json-c takes single quotes too. */
static json_object *parse(const char *text)
{
    json_object *json = json_tokener_parse(text);
    ck_assert_msg(json, "%s is not JSON", text);
    return json;
}

static void create(const char *name)
{
    FILE *file = fopen(name, "w");
    ck_assert(file && fclose(file) == 0);
}

/* ---- Backups ---- */

START_TEST(a_backup_is_due_by_the_last_one)
{
    AUTO_JSON json_object *wish = parse("{'every_s': 60, 'to': '/a'}"), *moved = parse("{'every_s': 60, 'to': '/b'}");
    AUTO_JSON json_object *done = parse("{'directory': '/a', 'last_ms': 1000000}");
    ck_assert_int_eq(backup_due_in_ms(wish, NULL, 1000000), 0);
    ck_assert_int_eq(backup_due_in_ms(wish, done, 1000000), 60000);
    ck_assert_int_eq(backup_due_in_ms(wish, done, 1059999), 1);
    ck_assert_int_eq(backup_due_in_ms(wish, done, 1060000), 0);
    ck_assert_int_eq(backup_due_in_ms(moved, done, 1000000), 0);
    ck_assert_int_eq(backup_due_in_ms(wish, done, 999000), 61000); /* the clock was set back a little */
    ck_assert_int_eq(backup_due_in_ms(wish, done, 1), 0);          /* and much */
}
END_TEST

START_TEST(a_backup_waits_for_the_deployment_but_not_for_ever)
{
    static const struct {
        const char *recorded, *seen;
        enum readiness at_first, in_the_end;
    } cases[] = {
        { "running", "running", BACKUP_NOW, BACKUP_NOW },
        { "running", "degraded", BACKUP_LATER, BACKUP_NOW },
        { "running", "unavailable", BACKUP_LATER, BACKUP_NOW },
        { "running", NULL, BACKUP_LATER, BACKUP_NOW },
        { "running", "stopped", BACKUP_LATER, BACKUP_IMPOSSIBLE },
        { "interrupted", "running", BACKUP_LATER, BACKUP_IMPOSSIBLE },
        { "failed", "running", BACKUP_LATER, BACKUP_NOW },
        { "failed", "degraded", BACKUP_LATER, BACKUP_NOW },
        { "failed", "stopped", BACKUP_LATER, BACKUP_IMPOSSIBLE },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        ck_assert_msg(backup_readiness(cases[i].recorded, cases[i].seen, false) == cases[i].at_first, "case %zu", i);
        ck_assert_msg(backup_readiness(cases[i].recorded, cases[i].seen, true) == cases[i].in_the_end, "case %zu", i);
    }
}
END_TEST

START_TEST(slow_work_lets_one_more_begin)
{
    struct slots slots = SLOTS_INIT;
    struct visit visit = { .pause_ms = HOUR_MS };
    for (int i = 0; i < 4; i++)
        ck_assert(slots_take(&slots, &visit));
    ck_assert(!slots_take(&slots, &visit));
    ck_assert_int_lt(visit.pause_ms, MINUTE_MS);
    slots_give_back(&slots);
    ck_assert(slots_take(&slots, &visit));
    slots.taken_ms -= MINUTE_MS;
    ck_assert(slots_take(&slots, &visit));
    ck_assert(!slots_take(&slots, &visit));
}
END_TEST

/* ---- Their files ---- */

START_TEST(only_names_of_the_series_are_found_in_the_order_of_their_numbers)
{
    static const char *const others[] = {
        "web.id-2.000003.20260225T123456Z.backup",
        "www.id.000003.20260225T123456Z.backup",
        "web.id.000003.20260225T123456Z.backup.sha256",
        "web.id.3.20260225T123456Z.backup",
        "web.id.000003.2026-02-25.backup",
        "web.id.000003.20260225T",
        "web.id.99999999999999999999.20260225T123456Z.backup",
    };
    for (size_t i = 0; i < ARRAY_COUNT(others); i++)
        create(others[i]);
    AUTO_JSON json_object *record = parse("{'id': 'id', 'name': 'web'}"), *nameless = parse("{'id': 'id'}");
    AUTO_FREE char *old = series_path(".", record, 999999, 1772022896000, false, 0);
    AUTO_FREE char *young = series_path(".", record, 1000000, 0, true, 0),
                   *other = series_path(".", nameless, 1, 0, false, 0);
    ck_assert_str_eq(old, "./web.id.999999.20260225T123456Z.backup");
    ck_assert_str_eq(young, "./web.id.1000000.19700101T000000Z.empty.backup");
    ck_assert_str_eq(other, "./id.000001.19700101T000000Z.backup");
    create(old);
    create(young);
    create(other);
    AUTO_SERIES struct series series, missing;
    AUTO_FREE char *why = NULL, *url = series_path("azblob://c/?storage_account=a", nameless, 1, 0, false, 2);
    ck_assert_str_eq(url, "azblob://c/id.000001.19700101T000000Z.after-loss-2.backup?storage_account=a");
    ck_assert(!series_read(&missing, NULL, "missing", record, &why));
    ck_assert_str_eq(why, "can't read missing: No such file or directory");
    ck_assert(series_read(&series, NULL, ".", record, &why));
    ck_assert_uint_eq(series.count, 2);
    ck_assert_str_eq(series.files[0].path, old);
    ck_assert(!series.files[0].is_empty && series.files[1].is_empty);
    ck_assert_int_eq(series.files[1].number, 1000000);
}
END_TEST

START_TEST(thinning_keeps_the_newest_with_data_and_the_proven_one)
{
    /* The oldest first: d has data, p is proven too, e is empty; a dot is removed. */
    static const struct {
        int64_t keep;
        const char *before, *after;
    } cases[] = {
        { 1, "d", "d" },       { 2, "dd", "dd" },       { 2, "dddd", "..dd" },   { 2, "dpddd", ".p.dd" },
        { 2, "ddpd", "..pd" }, { 1, "e", "e" },         { 3, "eee", "..e" },     { 2, "ddeee", "dd..e" },
        { 1, "ddde", "ddde" }, { 2, "ddeed", ".d..d" }, { 1, "peeed", "p...d" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *before = cases[i].before, *proven = strchr(before, 'p');
        struct series_file files[FILES_MAX];
        const struct series series = { files, strlen(before) };
        for (size_t k = 0; k < series.count; k++)
            files[k] = (struct series_file){ .number = (int64_t)k + 1, .is_empty = before[k] == 'e' };
        bool is_kept[FILES_MAX];
        char after[FILES_MAX] = "";
        const struct retention retention = { .keep = cases[i].keep, .proven_number = proven ? proven - before + 1 : 0 };
        thinning_choose(&series, &retention, is_kept);
        for (size_t k = 0; k < series.count; k++)
            after[k] = is_kept[k] ? before[k] : '.';
        ck_assert_str_eq(after, cases[i].after);
    }
}
END_TEST

START_TEST(thinning_spares_the_backups_of_data_that_were_lost)
{
    /* The oldest first: a digit counts the losses before it, and B is three times as big as a 0. */
    static const struct {
        struct retention retention;
        const char *before, *after;
    } cases[] = {
        { { .keep = 2, .are_lost = true }, "00111", "00.11" },
        { { .keep = 2 }, "00111", ".0.11" },
        { { .keep = 1 }, "0011222", ".0.1..2" },
        { { .keep = 2 }, "001100", "....00" }, /* restored */
        { { .keep = 1 }, "0100011", "....0.1" },
        { { .keep = 2 }, "BB000", ".B.00" },
        { { .keep = 2 }, "B000B", "...0B" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *before = cases[i].before;
        struct series_file files[FILES_MAX];
        const struct series series = { files, strlen(before) };
        for (size_t k = 0; k < series.count; k++)
            files[k] = (struct series_file){ .number = (int64_t)k + 1,
                                             .losses = before[k] == 'B' ? 0 : before[k] - '0',
                                             .bytes = before[k] == 'B' ? 3000 : 1000 };
        bool is_kept[FILES_MAX];
        char after[FILES_MAX] = "";
        thinning_choose(&series, &cases[i].retention, is_kept);
        for (size_t k = 0; k < series.count; k++)
            after[k] = is_kept[k] ? before[k] : '.';
        ck_assert_str_eq(after, cases[i].after);
    }
}
END_TEST

/* Makes a backup each hour from Thursday, 2026-01-01 on, and thins after each. Gives the ages of the rest in hours. */
static void check_ages(struct retention retention, const char *keep_by, int hours, const char *expected)
{
    struct series_file files[32];
    bool is_kept[ARRAY_COUNT(files)];
    struct series series = { files, 0 };
    AUTO_JSON json_object *periods = retention.keep_by = json_tokener_parse(keep_by);
    for (int hour = 0; hour < hours; hour++) {
        ck_assert(series.count < ARRAY_COUNT(files));
        files[series.count++] = (struct series_file){ .number = hour + 1, .time_s = 1767225600 + hour * 3600 };
        thinning_choose(&series, &retention, is_kept);
        size_t count = 0;
        for (size_t i = 0; i < series.count; i++)
            if (is_kept[i])
                files[count++] = files[i];
        series.count = count;
    }
    char ages[256] = "";
    for (size_t i = series.count; i-- > 0;)
        snprintf(ages + strlen(ages), sizeof ages - strlen(ages), " %d", hours - (int)files[i].number);
    ck_assert_str_eq(ages + 1, expected);
}

START_TEST(thinning_goes_by_age)
{
    const struct retention one = { .keep = 1 };
    const int hours = 69 * 24 + 12; /* until Wednesday, March 11, 11:00 */
    check_ages(one, "{\"hourly\": 3, \"daily\": 3}", hours, "0 1 2 12 36");
    check_ages(one, "{\"weekly\": 3, \"monthly\": 3}", hours, "0 60 228 252 924");
    check_ages(one, "{\"yearly\": 2}", hours, "0 1667");
    check_ages((struct retention){ .keep = 2, .proven_number = 1 }, "{\"daily\": 1}", 50, "0 1 49");
    check_ages((struct retention){ .keep = 1, .keep_s = 3 * 3600 }, "{}", 50, "0 1 2 3");
    check_ages((struct retention){ .keep = 1, .keep_s = 60 }, "{}", 50, "0 1");
}
END_TEST

START_TEST(drafts_are_removed_only_of_a_backup_that_does_not_exist)
{
    static const char *const stay[] = { "a.backup", "a.backup.sha256", "b.backups", "b.backup.keep", "b.backup.gz" };
    for (size_t i = 0; i < ARRAY_COUNT(stay); i++)
        create(stay[i]);
    create("b.backup.Xy12Zq");
    create("b.backup.4711-9");
    directory_remove_drafts("./a.backup");
    directory_remove_drafts("./b.backup");
    for (size_t i = 0; i < ARRAY_COUNT(stay); i++)
        ck_assert_int_eq(access(stay[i], F_OK), 0);
    ck_assert_int_ne(access("b.backup.Xy12Zq", F_OK), 0);
    ck_assert_int_ne(access("b.backup.4711-9", F_OK), 0);
}
END_TEST

/* ---- Proofs ---- */

static bool is_proof_due(const char *done_text)
{
    AUTO_JSON json_object *wish = parse("{'every_s': 3600, 'prove_every_s': 86400}");
    AUTO_JSON json_object *done = parse(done_text);
    return proof_is_due(wish, done);
}

#define SECOND "{'last_file': 'f', 'last_number': 2, "
#define AFTER_PROOF SECOND "'proven_number': 1, 'proven_of_ms': 0, "

START_TEST(a_proof_follows_the_backup_that_is_nearest_to_its_time)
{
    ck_assert(!is_proof_due("{}"));
    ck_assert(is_proof_due(SECOND "'last_ms': 0}"));
    ck_assert(!is_proof_due(SECOND "'last_is_empty': true}"));
    ck_assert(!is_proof_due(SECOND "'proven_number': 2, 'proven_of_ms': 0, 'last_ms': 0}"));
    ck_assert(!is_proof_due(AFTER_PROOF "'last_ms': 82800000}"));
    ck_assert(is_proof_due(AFTER_PROOF "'last_ms': 86399000}"));
}
END_TEST

START_TEST(a_workload_is_isolated)
{
    static const char *const cases[][2] = {
        { "{'provider': 'local', 'config': {'workload': {}, 'isolation': 'process'}}", "namespace" },
        { "{'provider': 'local', 'config': {'workload': {}}}", "namespace" },
        { "{'provider': 'local', 'config': {'workload': {}, 'isolation': 'machine'}}", "machine" },
        { "{'provider': 'aws', 'config': {'workload': {}}}", "machine" },
        { "{'provider': 'aws', 'config': {}}", NULL },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_JSON json_object *original = parse(cases[i][0]);
        ck_assert_pstr_eq(replica_isolation(original), cases[i][1]);
    }
}
END_TEST

/* ---- Copies ---- */

START_TEST(the_path_takes_the_place_of_its_placeholder)
{
    static const char *const cases[][2] = {
        { "%f", "/a %f" }, { "--from=%f,%f", "--from=/a %f,/a %f" }, { "%%f %%%f", "%f %/a %f" }, { "%d 5%", "%d 5%" },
        { "", "" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_FREE char *word = copy_expand(cases[i][0], "/a %f");
        ck_assert_str_eq(word, cases[i][1]);
    }
}
END_TEST

static struct command_result result;

static void run_script(const char *script, int64_t limit_ms, const atomic_bool *is_cancelled, enum command_end end)
{
    command_run((const char *const[]){ "sh", "-c", script, NULL }, limit_ms, is_cancelled, &result);
    ck_assert_int_eq(result.end, end);
}

START_TEST(a_command_tells_how_it_has_ended)
{
    run_script("pwd; cat; printf 'a\\0b' >&2; exit 3", NO_LIMIT_MS, &never, COMMAND_EXITED);
    ck_assert_int_eq(result.number, 3);
    ck_assert_str_eq(result.output, "/\na b");
    run_script("kill -KILL $$", NO_LIMIT_MS, &never, COMMAND_SIGNALLED);
    ck_assert_int_eq(result.number, SIGKILL);
    run_script("exec sleep infinity", 1, &never, COMMAND_LATE);
    atomic_bool cancelled = true;
    run_script("exec sleep infinity", NO_LIMIT_MS, &cancelled, COMMAND_CANCELLED);

    if (!can_test_failed_spawn())
        return;
    command_run((const char *const[]){ "/missing/program", NULL }, NO_LIMIT_MS, &never, &result);
    ck_assert_int_eq(result.end, COMMAND_NOT_STARTED);
    ck_assert_int_eq(result.number, ENOENT);
}
END_TEST

START_TEST(the_end_of_long_output_is_kept_and_a_child_is_not_waited_for)
{
    run_script("sleep infinity & seq 100000", NO_LIMIT_MS, &never, COMMAND_EXITED);
    ck_assert_int_eq(result.number, 0);
    ck_assert_uint_ge(result.output_bytes, COMMAND_OUTPUT_BYTES / 2);
    ck_assert_str_eq(result.output + result.output_bytes - strlen("99999\n100000\n"), "99999\n100000\n");
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("backups");
    tcase_set_timeout(tests, TEST_TIMEOUT_S);
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, a_backup_is_due_by_the_last_one);
    tcase_add_test(tests, a_backup_waits_for_the_deployment_but_not_for_ever);
    tcase_add_test(tests, slow_work_lets_one_more_begin);
    tcase_add_test(tests, only_names_of_the_series_are_found_in_the_order_of_their_numbers);
    tcase_add_test(tests, thinning_keeps_the_newest_with_data_and_the_proven_one);
    tcase_add_test(tests, thinning_spares_the_backups_of_data_that_were_lost);
    tcase_add_test(tests, thinning_goes_by_age);
    tcase_add_test(tests, drafts_are_removed_only_of_a_backup_that_does_not_exist);
    tcase_add_test(tests, a_proof_follows_the_backup_that_is_nearest_to_its_time);
    tcase_add_test(tests, a_workload_is_isolated);
    tcase_add_test(tests, the_path_takes_the_place_of_its_placeholder);
    tcase_add_test(tests, a_command_tells_how_it_has_ended);
    tcase_add_test(tests, the_end_of_long_output_is_kept_and_a_child_is_not_waited_for);
    Suite *suite = suite_create("agent");
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
