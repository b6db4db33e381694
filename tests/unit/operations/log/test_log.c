/* test_log.c - catalog, logs and files: what they cost, what they refuse, and what a kill leaves */
#include <check.h>
#include <stdio.h>

#include "common/base/base64.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "core/base/error.h"
#include "operations/log/envelope.h"
#include "operations/log/log.h"
#include "operations/log/record.h"
#include "tests/unit/operations/log/fake_place.h"

#define PASSPHRASE "correct horse"
#define LEASED INT64_MAX
#define DAY_MS (24 * 60 * 60 * 1000)

static const struct place_limits limits;
static const char *const kept[] = { "digest" };
static char scratch[64], path[80];
static memories_error *error;
static struct team *team, *other;
static struct log shop;
static struct log_position position;
static struct buffer seen;

#define OK(call)                                                                 \
    do {                                                                         \
        int code_ = (call);                                                      \
        ck_assert_msg(!code_, "%s", error ? memories_error_message(error) : ""); \
    } while (0)

#define REFUSED(call, code, part)                                                                        \
    do {                                                                                                 \
        ck_assert_int_eq(call, code);                                                                    \
        ck_assert_msg(strstr(memories_error_message(error), part), "%s", memories_error_message(error)); \
        memories_error_free(STEAL(error));                                                               \
    } while (0)

static struct log_payload text(const char *bytes)
{
    return (struct log_payload){ bytes, strlen(bytes) };
}

static int begin(const char *id, const char *name)
{
    int code = log_new(team, id, name, &shop, &error);
    if (!code)
        code = log_begin(&shop, &position, text("a"), limits, &error);
    fake_remove(LAYOUT_LOCK_TEST); /* it is not a part of the state, whose objects the tests count */
    return code;
}

static int append(const char *changes)
{
    return log_append(&shop, &position, text(changes), LEASED, limits, &error);
}

static int compact(const char *whole)
{
    return log_compact(&shop, &position, text(whole), limits, &error);
}

static int end(enum log_end how)
{
    return log_end(&shop, &position, how, text("end"), LEASED, limits, &error);
}

static int put(int64_t at, const char *name, const char *content)
{
    OK(fs_replace(path, content, strlen(content), 0600, 0, NULL));
    return log_files_put(&shop, at, &(struct log_file){ name, path }, 1, scratch, limits, &error);
}

/* Another process: with the keys that `team` has, or without any. */
static void open_other(bool has_joined, const char *passphrase)
{
    AUTO_FREE char *saved = has_joined ? team_save(team) : NULL;
    team_close(other);
    other = team_open(&fake, saved, passphrase, &error);
    ck_assert_ptr_nonnull(other);
}

/* What the other one reads goes to `seen`, whole payloads in brackets. */
static int look(const char *wanted, const struct log_position *from)
{
    struct place_request preview;
    struct log_read read = { .from = from ? *from : (struct log_position){ 0 } };
    buffer_clear(&seen);
    buffer_add(&seen, "");
    fake.round_trips = fake.scrypts = 0;
    int code = team_refresh(other, wanted, &preview, limits, &error);
    if (!code)
        code = team_find(other, wanted, &read.log) ? log_read(&read, 1, &preview, limits, &error) : MEMORIES_NOT_FOUND;
    if (!code && read.error)
        code = memories_error_code(error = STEAL(read.error));
    for (size_t i = 0; i < read.entry_count; i++)
        buffer_printf(&seen, read.entries[i].is_whole ? "[%s]" : "%s", (const char *)read.entries[i].payload.bytes);
    log_reads_clear(&read, 1);
    place_requests_clear(&preview, 1);
    return code;
}

static int get(const char *name)
{
    struct log log = shop;
    log.team = other;
    unlink(path);
    int code = log_files_get(&log, &(struct log_file){ name, path }, 1, scratch, limits, &error);
    AUTO_FREE char *content = fs_read(AT_FDCWD, path, 1 << 20, NULL);
    ck_assert_int_eq(code == 0, content != NULL);
    buffer_printf(&seen, "<%s>", content ? content : "");
    return code;
}

static int look_at_all(const char *passphrase)
{
    open_other(false, passphrase);
    int code = look("shop", NULL);
    return code ? code : get("digest");
}

static void fill(void)
{
    OK(put(1, "digest", "hunter2") || append("b") || compact("ab") || append("hunter2") || append("d"));
}

static void setup(void)
{
    snprintf(scratch, sizeof scratch, "/tmp/memories-log-XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(scratch));
    snprintf(path, sizeof path, "%s/file", scratch);
    team = team_open(&fake, NULL, PASSPHRASE, &error);
    OK(team_create(team, limits, &error) || begin("id-1", "shop"));
    open_other(true, NULL);
}

static void teardown(void)
{
    team_close(team);
    team_close(STEAL(other));
    memories_error_free(STEAL(error));
    buffer_clear(&seen);
    fake_reset();
    unlink(path);
    ck_assert_int_eq(rmdir(scratch), 0);
}

START_TEST(a_read_takes_three_round_trips_at_most)
{
    struct log_position first = position;
    fill();
    OK(look("shop", &position));
    ck_assert_str_eq(seen.data, "");
    ck_assert_uint_eq(fake.round_trips, 2);

    OK(begin("id-2", NULL) || look("id-1", &first));
    ck_assert_str_eq(seen.data, "[ab]hunter2d");
    ck_assert_uint_eq(fake.round_trips, 3);

    open_other(false, PASSPHRASE);
    OK(look("shop", NULL));
    ck_assert_str_eq(seen.data, "[ab]hunter2d");
    ck_assert_uint_eq(fake.round_trips, 3);
    OK(append(""));
    ck_assert_uint_eq(fake.round_trips, 4);
}
END_TEST

/* The objects were made by another program, as docs/internals/formats.md describes them. */
START_TEST(format_1_stays_readable)
{
    AUTO_FREE char *file = text_format("%s/tests/data/shared-state-1.json", getenv("srcdir") ? getenv("srcdir") : ".");
    AUTO_JSON json_object *objects = json_object_from_file(file);
    fake_reset();
    fake.has_real_scrypt = true;
    json_each_member(objects, name, content) {
        const char *digits = json_object_get_string(content);
        AUTO_FREE char *bytes = malloc(strlen(digits));
        size_t count;
        ck_assert(base64_decode(bytes, &count, digits, strlen(digits), 0));
        fake_put(name, bytes, count);
    }
    open_other(false, PASSPHRASE);
    OK(look("shop", NULL) || !team_find(other, "shop", &shop) || get("digest"));
    ck_assert_str_eq(seen.data, "[ab]c<content>");
    char secret[TEAM_SECRET_BYTES], expected[TEAM_SECRET_BYTES];
    OK(!team_backup_secret(other, 1, expected) || team_backup_secret_of(PASSPHRASE, secret, &error));
    ck_assert_str_eq(secret, expected);
}
END_TEST

START_TEST(a_wrong_passphrase_is_refused_and_the_right_one_is_stretched_once)
{
    REFUSED(look_at_all("wrong"), MEMORIES_DENIED, "is wrong");
    REFUSED(look_at_all(NULL), MEMORIES_DENIED, "needs its passphrase");
    open_other(true, "wrong");
    REFUSED(look("shop", NULL), MEMORIES_DENIED, "is wrong");
    open_other(true, PASSPHRASE);
    OK(look("shop", NULL));
    ck_assert_uint_eq(fake.scrypts, 0);
    open_other(false, "another");
    REFUSED(team_create(other, limits, &error), MEMORIES_CONFLICT, "already");
    ck_assert_uint_eq(fake.count, 2);
}
END_TEST

START_TEST(each_changed_swapped_or_missing_object_is_named)
{
    fill();
    ck_assert_uint_eq(fake.count, 6);
    struct fake_object *object = &fake.objects[_i];
    size_t count = object->count;
    AUTO_FREE char *name = strdup(object->name), *bytes = memcpy(malloc(count), object->bytes, count);
    ck_assert_ptr_null(memmem(bytes, count, "hunter2", 7));
    for (size_t i = 0; i < count; i++) {
        object->bytes[i] ^= 1;
        REFUSED(look_at_all(PASSPHRASE), MEMORIES_FAILED, name);
        object->bytes[i] ^= 1;
    }
    object->bytes[strlen(ENVELOPE_MAGIC)] = '2';
    REFUSED(look_at_all(PASSPHRASE), MEMORIES_UNSUPPORTED, "a newer version of memories");
    for (size_t i = 0; i < fake.count; i++) {
        fake_put(name, bytes, count * i / fake.count);
        REFUSED(look_at_all(PASSPHRASE), MEMORIES_FAILED, name);
        fake_put(name, fake.objects[i].bytes, fake.objects[i].count);
        REFUSED(look_at_all(PASSPHRASE), MEMORIES_FAILED, name);
    }
    fake_remove(name);
    open_other(true, NULL);
    if (text_begins_with(name, LAYOUT_FILES))
        REFUSED(get("digest"), MEMORIES_FAILED, "(digest) is missing");
    else
        REFUSED(look("shop", &position), MEMORIES_FAILED, name);
    fake_put(name, bytes, count);
    OK(look_at_all(PASSPHRASE));
    ck_assert_str_eq(seen.data, "[ab]hunter2d<hunter2>");
}
END_TEST

START_TEST(a_state_that_was_set_back_or_replaced_is_refused)
{
    struct log_position first = position;
    OK(append("b"));
    struct log_position second = position;
    OK(append("c"));
    fake_remove(layout_record(&shop, 2, LAYOUT_ENTRY).text);
    position = first;
    OK(append("B"));
    REFUSED(look("shop", &second), MEMORIES_FAILED, "999999999997 was replaced");
    REFUSED(look("shop", NULL), MEMORIES_FAILED, "999999999996 does not follow");

    open_other(true, PASSPHRASE);
    fake_remove(layout_catalog(2).text);
    team_close(team);
    team = team_open(&fake, NULL, PASSPHRASE, &error);
    REFUSED(team_create(team, limits, &error), MEMORIES_FAILED, "catalog/ is missing");
    fake_reset();
    REFUSED(team_refresh(team, NULL, NULL, limits, &error), MEMORIES_NOT_FOUND, "no shared state");
    OK(team_create(team, limits, &error) || begin("id-1", "shop"));
    REFUSED(look("shop", NULL), MEMORIES_FAILED, "another shared state");
}
END_TEST

START_TEST(a_writer_that_slept_past_a_compaction_adds_nothing)
{
    struct log_position slept = position;
    OK(append("b") || append("c") || compact("abc"));
    REFUSED(log_append(&shop, &slept, text("x"), 1, limits, &error), MEMORIES_CONFLICT, "somebody else");
    ck_assert_uint_eq(fake_count(LAYOUT_LOGS), 2);
    OK(look("shop", &slept));
    ck_assert_str_eq(seen.data, "[abc]");
}
END_TEST

START_TEST(a_log_that_is_being_removed_takes_no_entry)
{
    struct log slept = shop;
    struct log_position first = position;
    OK(end(LOG_MOVED_OUT) || begin("id-1", "shop"));
    fake_put(layout_record(&slept, 2, LAYOUT_SNAPSHOT).text, "not deleted yet", 15);
    REFUSED(log_append(&slept, &first, text("x"), 0, limits, &error), MEMORIES_NOT_FOUND, "no longer");
}
END_TEST

START_TEST(a_large_payload_goes_in_parts)
{
    size_t count = 2 * LOG_PART_BYTES + (size_t)_i;
    AUTO_FREE char *large = memset(calloc(count + 1, 1), 'x', count);
    large[LOG_PART_BYTES] = large[count - 1] = 'y';
    struct log_position first = position;
    OK(append(large) || look("shop", &first));
    ck_assert(text_equals(seen.data, large));
    ck_assert_uint_eq(fake_count(LAYOUT_LOGS), 3 + (size_t)_i);
    fake_remove(fake.objects[2].name);
    REFUSED(look("shop", NULL), MEMORIES_FAILED, ".1 is missing");
}
END_TEST

START_TEST(ids_and_names_are_free_again_after_the_end)
{
    struct log first = shop;
    REFUSED(begin("id-2", "shop"), MEMORIES_CONFLICT, "already has a deployment \"shop\"");
    REFUSED(begin("id-1", "blog"), MEMORIES_CONFLICT, "already has a deployment \"id-1\"");
    REFUSED(begin("id-2", "../x"), MEMORIES_INVALID, "not a valid name");
    shop = first;
    fill();
    OK(end(LOG_MOVED_OUT) || look("id-1", NULL));
    ck_assert_str_eq(seen.data, "[end]");
    ck_assert_uint_eq(fake.count, 3);

    struct log_position former = position;
    OK(begin("id-1", "shop") || look("shop", &former));
    ck_assert_str_eq(seen.data, "[a]");
    ck_assert_uint_eq(fake.count, 2);
    for (int i = 0; i < TEAM_ENDED_KEPT + 2; i++) {
        AUTO_FREE char *id = text_format("later-%d", i);
        OK(end(LOG_DELETED) || begin(id, "shop"));
    }
    ck_assert_uint_eq(fake.count, 2 + 2 * TEAM_ENDED_KEPT);
}
END_TEST

START_TEST(a_log_that_never_began_is_swept_and_can_not_begin_then)
{
    OK(log_new(team, "slow", NULL, &shop, &error) || put(0, "digest", "x"));
    struct log slow = shop;
    OK(begin("id-2", NULL) || end(LOG_DELETED));
    ck_assert_uint_eq(fake_count(LAYOUT_FILES), 1);
    fake.now_ms = DAY_MS + 1;
    OK(begin("id-3", NULL) || end(LOG_DELETED) || look("shop", NULL));
    ck_assert_uint_eq(fake_count(LAYOUT_FILES), 0);
    REFUSED(log_begin(&slow, &position, text("a"), limits, &error), MEMORIES_BUSY, "while this command was running");
}
END_TEST

START_TEST(files_travel_together_and_a_late_sweep_spares_new_ones)
{
    char names[2 * OBJECTS_AT_ONCE][16];
    struct log_file files[ARRAY_COUNT(names)];
    for (unsigned i = 0; i < ARRAY_COUNT(names); i++) {
        snprintf(names[i], sizeof names[i], "%u", i);
        files[i] = (struct log_file){ names[i], path };
    }
    AUTO_FREE char *large = text_format("%100000d", 1), *expected = text_format("<%s><>", large);
    OK(put(1, "digest", large) || put(1, "empty", ""));
    fake.round_trips = 0;
    OK(log_files_put(&shop, 1, files, ARRAY_COUNT(files), scratch, limits, &error));
    OK(log_files_get(&shop, files, ARRAY_COUNT(files), scratch, limits, &error));
    ck_assert_uint_eq(fake.round_trips, 5);

    OK(put(10, "empty", "") || log_files_sweep(&shop, 9, kept, 1, limits, &error) || get("digest") || get("empty"));
    ck_assert(text_equals(seen.data, expected));
    ck_assert_uint_eq(fake_count(LAYOUT_FILES), 2);
}
END_TEST

/* ---- Rekey, and kills ---- */

static int rekey_log(void)
{
    struct log_read read = { .log = shop };
    int code = log_read(&read, 1, NULL, limits, &error);
    position = read.head;
    log_reads_clear(&read, 1);
    return code || append("") || log_files_rekey(&shop, position.number, kept, 1, scratch, limits, &error) ||
           compact("abhunter2d") || team_rekey_end(team, limits, &error);
}

START_TEST(a_rekey_lets_a_holder_finish_and_then_locks_it_out)
{
    struct log held, fresh;
    ck_assert(team_find(other, "shop", &held));
    OK(put(1, "digest", "hunter2") || log_new(other, "id-2", NULL, &fresh, &error));
    OK(team_rekey_begin(team, "new", limits, &error));
    OK(log_append(&held, &position, text("b"), LEASED, limits, &error));
    REFUSED(log_begin(&fresh, &position, text("a"), limits, &error), MEMORIES_DENIED, "needs its passphrase");
    REFUSED(team_rekey_end(team, limits, &error), MEMORIES_BUSY, "id-1 is still encrypted with a previous key");
    OK(append("") || compact("ab"));
    REFUSED(team_rekey_end(team, limits, &error), MEMORIES_BUSY, "previous key");
    OK(rekey_log());
    ck_assert_uint_eq(fake.count, 4);

    OK(log_append(&held, &position, text("forged"), LEASED, limits, &error));
    REFUSED(look_at_all("new"), MEMORIES_FAILED, "was changed");
    char secret[TEAM_SECRET_BYTES], expected[TEAM_SECRET_BYTES];
    ck_assert(team_backup_secret(other, 1, secret));
    OK(team_backup_secret_of(PASSPHRASE, expected, &error));
    ck_assert_str_eq(secret, expected);
    REFUSED(look_at_all(PASSPHRASE), MEMORIES_DENIED, "is wrong");
}
END_TEST

static int requests_left;

static bool serve_until_killed(struct place_request *requests, size_t count)
{
    for (size_t i = 0; i < count && requests_left > 0; i++, requests_left--)
        fake_serve(&requests[i]);
    return requests_left > 0;
}

/* Cuts `work` off after each of its requests in turn. */
static void walk(void (*work)(void), void (*go_on)(void))
{
    for (int point = 1; point == 1 || requests_left == 0; point++) {
        fill();
        requests_left = point;
        fake.serve = serve_until_killed;
        work();
        fake.serve = NULL;
        memories_error_free(STEAL(error));
        go_on();
        teardown();
        setup();
    }
}

static void start_rekey(void)
{
    requests_left += 2; /* for the test of the lock, before which the rekey has not begun */
    if (team_rekey_begin(team, "new", limits, &error) == 0)
        rekey_log();
}

static void finish_rekey(void)
{
    OK(look_at_all("new"));
    team_close(team);
    team = shop.team = STEAL(other);
    OK(rekey_log() || look_at_all("new"));
    ck_assert_str_eq(seen.data, "[abhunter2d]<hunter2>");
    ck_assert_uint_eq(fake_count(LAYOUT_FILES) + fake_count(LAYOUT_LOGS), 3);
    for (size_t i = 0; i < fake.count; i++)
        ck_assert_ptr_nonnull(strstr((const char *)fake.objects[i].bytes, ENVELOPE_BEGIN "00000002\n"));
}

START_TEST(a_rekey_can_be_finished_after_any_request)
{
    walk(start_rekey, finish_rekey);
}
END_TEST

static void start_end(void)
{
    end(LOG_DELETED);
}

static void take_name(void)
{
    OK(begin("id-2", "shop") || look("id-1", NULL));
    ck_assert_str_eq(seen.data, "[end]");
    ck_assert_uint_eq(fake.count, 4);
}

START_TEST(whoever_wants_the_name_finishes_an_end)
{
    walk(start_end, take_name);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("log");
    TCase *tests = tcase_create("log");
    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_add_test(tests, a_read_takes_three_round_trips_at_most);
    tcase_add_test(tests, format_1_stays_readable);
    tcase_add_test(tests, a_wrong_passphrase_is_refused_and_the_right_one_is_stretched_once);
    tcase_add_loop_test(tests, each_changed_swapped_or_missing_object_is_named, 0, 6);
    tcase_add_test(tests, a_state_that_was_set_back_or_replaced_is_refused);
    tcase_add_test(tests, a_writer_that_slept_past_a_compaction_adds_nothing);
    tcase_add_test(tests, a_log_that_is_being_removed_takes_no_entry);
    tcase_add_loop_test(tests, a_large_payload_goes_in_parts, 0, 2);
    tcase_add_test(tests, ids_and_names_are_free_again_after_the_end);
    tcase_add_test(tests, a_log_that_never_began_is_swept_and_can_not_begin_then);
    tcase_add_test(tests, files_travel_together_and_a_late_sweep_spares_new_ones);
    tcase_add_test(tests, a_rekey_lets_a_holder_finish_and_then_locks_it_out);
    tcase_add_test(tests, a_rekey_can_be_finished_after_any_request);
    tcase_add_test(tests, whoever_wants_the_name_finishes_an_end);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
