/* test_files.c - the store's files: their format, who may use them, and what stays in them */
#include <dirent.h>

#include "tests/unit/server/store/fixture.h"
#include "tests/unit/support/skip.h"
#include "tests/unit/support/valgrind.h"

#define DATABASE "store/" DATABASE_FILE
#define OTHER_ACCOUNT 65534

static char format_1_path[PATH_MAX];

static void create_store(void)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("a", "text")));
    store_close(store);
}

static void run_sql(const char *sql)
{
    sqlite3 *sqlite;
    ck_assert(!sqlite3_open(DATABASE, &sqlite));
    ck_assert_msg(!sqlite3_exec(sqlite, sql, NULL, NULL, NULL), "%s", sqlite3_errmsg(sqlite));
    sqlite3_close(sqlite);
}

static const struct {
    const char *sql;
    size_t kept_bytes, spoiled_byte; /* without SQL */
    const char *part;
} harms[] = {
    { "PRAGMA user_version = 3", .part = "notes.db has format 3, but this server supports format 2" },
    { "PRAGMA application_id = 7; PRAGMA journal_mode = DELETE", .part = "notes.db is not a store of notes" },
    { "DROP TABLE state", .part = "notes.db is damaged" },
    { "DROP TABLE tag", .part = "notes.db is damaged" },
    { "DELETE FROM state", .part = "notes.db is damaged" },
    { .kept_bytes = 0, .part = "notes.db is damaged: it is empty" },
    { .kept_bytes = 3 * 8192, .part = "notes.db is damaged" },
    { .kept_bytes = SIZE_MAX, .spoiled_byte = 1, .part = "notes.db is damaged" },
    { .kept_bytes = SIZE_MAX, .spoiled_byte = 6 * 8192, .part = "notes.db is damaged" },
};

START_TEST(a_primary_leaves_a_bad_file_alone_and_a_replica_begins_again)
{
    create_store();
    if (harms[_i].sql)
        run_sql(harms[_i].sql);
    AUTO_BUFFER struct buffer before = { 0 }, after = { 0 };
    read_file(DATABASE, &before);
    if (!harms[_i].sql) {
        before.data[harms[_i].spoiled_byte] ^= 0x55;
        before.length = harms[_i].kept_bytes < before.length ? harms[_i].kept_bytes : before.length;
        write_file(DATABASE, before.data, before.length);
    }
    struct store *store;
    FAILS(store_open("store", STORE_PRIMARY, &store, &problem), 500, harms[_i].part);
    read_file(DATABASE, &after);
    ck_assert(after.length == before.length && !memcmp(text_of(&after), before.data, after.length));

    store = open_store("store", STORE_REPLICA);
    ck_assert(!*store_checkpoint(store).history && !store_figures(store).notes);
    store_close(store);
}

static void create_large_store(void)
{
    create_store();
    run_sql("INSERT INTO vector VALUES(1000, zeroblob(5 << 20))");
    store_close(open_store("store", STORE_PRIMARY)); /* leaves SQLite's other files */
}

/* A second call mends it. */
static void spoil_page(const char *path)
{
    AUTO_BUFFER struct buffer content = { 0 };
    read_file(path, &content);
    content.data[CHECKED_AT_ONCE_BYTES] ^= 0x55;
    write_file(path, content.data, content.length);
}

static bool passes_check(struct store *store)
{
    while (store_figures(store).is_checking)
        usleep(1000);
    bool passes = !store_is_suspect(store);
    store_close(store);
    return passes;
}

START_TEST(a_large_store_is_checked_after_opening_and_then_refused_until_it_is_sound)
{
    struct store *store;
    create_large_store();
    spoil_page(DATABASE);
    ck_assert(!passes_check(open_store("store", STORE_PRIMARY)));
    FAILS(store_open("store", STORE_PRIMARY, &store, &problem), 500, "notes.db is damaged");
    spoil_page(DATABASE);
    ck_assert(passes_check(open_store("store", STORE_PRIMARY)));
    store = open_store("store", STORE_PRIMARY);
    ck_assert(!store->files.is_checked && passes_check(store));
}

static _Atomic int checks_begun;

/* The first check goes on only when it is broken off. */
static int hold_check(unsigned event, void *context, void *statement, void *unused)
{
    struct store *store = context;
    for (bool holds = strstr(sqlite3_sql(statement), "quick_check") && !checks_begun++; holds; usleep(1000)) {
        pthread_mutex_lock(&store->lock);
        holds = !store->checker.is_interrupted;
        pthread_mutex_unlock(&store->lock);
    }
    return 0;
}

START_TEST(a_check_gives_way_to_a_long_log_or_to_closing_and_raises_no_suspicion)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    checks_begun = 0;
    store->writer.room.wal_pages_max = 4;
    sqlite3_trace_v2(store->readers[0].reader.database.sqlite, SQLITE_TRACE_STMT, hold_check, store);
    ck_assert(!checker_start(store));
    while (!checks_begun)
        usleep(1000);
    if (_i) {
        store_close(store);
    } else {
        for (int i = 0; i < 40; i++)
            OK(change_one(store, writing("a", "text")));
        ck_assert_int_lt(files_bytes(&store->files, WAL_FILE), 100 * 8192);
        ck_assert(passes_check(store) && checks_begun > 1);
    }
    ck_assert(access("store/" SUSPECT_FILE, F_OK));
}

START_TEST(a_large_copy_is_checked_before_it_is_opened)
{
    struct store *store;
    create_large_store();
    OK(store_snapshot("store", "copy", &problem));
    spoil_page("copy/" DATABASE_FILE);
    for (int start = 0; start < 2; start++)
        FAILS(store_open("copy", STORE_PRIMARY, &store, &problem), 500, "notes.db is damaged");
}

START_TEST(a_large_replica_knows_at_once_that_an_earlier_release_has_written)
{
    create_large_store();
    if (_i)
        run_sql("DELETE FROM supplement");
    store_close(open_store("store", STORE_REPLICA));
    struct store *store = open_store("store", STORE_REPLICA);
    ck_assert(!store->files.is_checked && store_lacks_supplements(store) == _i);
    store_close(store);
}

START_TEST(a_lost_database_is_not_taken_for_a_new_store)
{
    create_store();
    unlink(DATABASE);
    struct store *store;
    FAILS(store_open("store", STORE_PRIMARY, &store, &problem), 500, "notes.db is missing");
    FAILS(store_snapshot("store", "copy", &problem), 500, "cannot find a store in store");
    FAILS(store_open("none/store", STORE_PRIMARY, &store, &problem), 500, "cannot create the directory none/store");
    ck_assert(access("copy", F_OK) && access(DATABASE, F_OK));
}

START_TEST(one_server_at_a_time_has_a_directory)
{
    struct store *first = open_store("store", STORE_PRIMARY), *second;
    OK(change_one(first, writing("a", "text")));
    FAILS(store_open("store", STORE_PRIMARY, &second, &problem), 503, "another server uses the store in store");
    FAILS(store_open("store", STORE_REPLICA, &second, &problem), 503, "another server");
    OK(store_snapshot("store", "copy", &problem));
    FAILS(store_snapshot("store", "copy", &problem), 500, "cannot create the directory copy");
    store_close(first);
    store_close(open_store("store", STORE_PRIMARY));
    second = open_store("copy", STORE_PRIMARY);
    ck_assert_int_eq(store_figures(second).notes, 1);
    store_close(second);
}

static void expect_private(const char *path, uid_t owner)
{
    DIR *directory = opendir(path);
    for (struct dirent *entry; (entry = readdir(directory));) {
        struct stat file;
        ck_assert(!fstatat(dirfd(directory), entry->d_name, &file, 0));
        ck_assert_msg(!strcmp(entry->d_name, "..") || (!(file.st_mode & 077) && file.st_uid == owner), "%s/%s", path,
                      entry->d_name);
    }
    closedir(directory);
}

START_TEST(the_files_are_their_owners_alone)
{
    umask(0);
    struct store *store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("a", "text")));
    OK(store_snapshot("store", "copy", &problem));
    expect_private("store", geteuid());
    expect_private("copy", geteuid());
    store_close(store);

    if (chown("copy", OTHER_ACCOUNT, OTHER_ACCOUNT) || chown("copy/" DATABASE_FILE, OTHER_ACCOUNT, OTHER_ACCOUNT)) {
        skip_part("only root can give a file away");
        return;
    }
    OK(store_snapshot("copy", "second", &problem));
    store_close(open_store("second", STORE_PRIMARY));
    expect_private("copy", OTHER_ACCOUNT);
    expect_private("second", OTHER_ACCOUNT);
}

static bool holds(const char *path, const char *word)
{
    AUTO_BUFFER struct buffer content = { 0 };
    read_file(path, &content);
    return memmem(text_of(&content), content.length, word, strlen(word));
}

START_TEST(what_is_deleted_or_replaced_leaves_the_files)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    static char text[30000];
    for (size_t i = 0; i < sizeof text - 1; i++)
        text[i] = "secret "[i % 7];
    struct change tagged = writing("b", "secret");
    tagged.note.tags =
        (struct tag[]){ { "who", "secret", .is_listed = true }, { "who", "secret too", .is_listed = true } };
    tagged.note.tag_count = 2;
    OK(change_one(store, writing("a", text)));
    OK(change_one(store, tagged));
    ck_assert(holds("store/" WAL_FILE, "secret"));
    store_close(store);
    ck_assert(holds(DATABASE, "secret"));

    store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("c", "secret")));
    OK(change_one(store, writing("a", "public")));
    OK(change_one(store, deleting("b")));
    OK(change_one(store, deleting("c")));
    while (files_bytes(&store->files, WAL_FILE))
        usleep(20000);
    ck_assert(!holds(DATABASE, "secret") && holds(DATABASE, "public"));
    store_close(store);
}

/* Deletions between rows of many lengths make SQLite rebuild pages. */
START_TEST(rows_that_were_moved_leave_no_copies)
{
    enum { BATCH = 100, NOTES = 10000, ROUNDS = 10, KEPT_FROM = 7 };
    static char ids[NOTES][12], texts[BATCH][1000];
    static int round_of[NOTES];
    static struct change batch[BATCH];
    struct store *store = open_store("store", STORE_PRIMARY);
    int64_t revision;
    unsigned seed = 1;
    for (int i = 0; i < NOTES; i++) {
        round_of[i] = rand_r(&seed) % ROUNDS;
        snprintf(ids[i], sizeof *ids, "%d", i);
        snprintf(texts[i % BATCH], sizeof *texts, "%-*s", rand_r(&seed) % 900,
                 round_of[i] < KEPT_FROM ? "secret" : "public");
        batch[i % BATCH] = writing(ids[i], texts[i % BATCH]);
        if (i % BATCH == BATCH - 1)
            OK(store_change(store, batch, BATCH, &revision, &problem));
    }
    for (int round = 0; round < KEPT_FROM; round++)
        for (int i = 0; i < NOTES;) {
            size_t count = 0;
            for (; i < NOTES && count < BATCH; i++)
                if (round_of[i] == round)
                    batch[count++] = deleting(ids[i]);
            if (count)
                OK(store_change(store, batch, count, &revision, &problem));
        }
    store_close(store);
    ck_assert(!holds(DATABASE, "secret") && holds(DATABASE, "public"));
    store_close(open_store("store", STORE_PRIMARY)); /* checks the pages */
}

static void expect_count(struct store *store, struct filter filter, int64_t count)
{
    struct summary summary;
    filter.space = DEFAULT_SPACE;
    OK(store_summarize(store, &filter, false, &summary, &problem));
    ck_assert_int_eq(summary.count, count);
}

static void expect_filters(struct store *store, int64_t count)
{
    expect_count(store, (struct filter){ .box = &(struct box){ 15.0999, 48.6599, 15.1001, 48.6601 } }, count);
    expect_count(store, (struct filter){ .box = &(struct box){ -179.6, -17.1, -179.4, -16.9 } }, count);
    expect_count(
        store,
        (struct filter){ .period = &(struct period){ .begins_us = 1777816800000000, .ends_us = 1777816800000000 } },
        count);
    expect_count(store, (struct filter){ .period = &(struct period){ .begins_us = -5, .ends_us = 5 } }, count);
    expect_count(store, (struct filter){ .tags = &(struct tag){ .name = "parcel", .value = "17" }, .tag_count = 1 },
                 count);
}

static void create_format_1(void)
{
    AUTO_BUFFER struct buffer dump = { 0 };
    read_file(format_1_path, &dump);
    mkdir("store", 0700);
    run_sql(dump.data);
}

START_TEST(a_replica_of_format_1_begins_again)
{
    create_format_1();
    struct store *store = open_store("store", STORE_REPLICA);
    ck_assert(!*store_checkpoint(store).history && !store_figures(store).notes);
    store_close(store);
}

START_TEST(a_store_of_format_1_opens_whole)
{
    create_format_1();
    struct store *store = open_store("store", STORE_PRIMARY);
    expect_changes(
        store, &(struct checkpoint){ "", 0 },
        "1.0 default/hail 'Hail; a third of the maize is down' {\"type\":\"Point\",\"coordinates\":[15.1,48.66]}"
        " 2026-05-03T14:00:00Z 1777816800000000 1777816800000000 crop=maize parcel=17 small1 -0.5 0.25\n"
        "1.1 default/ferry 'Fähre' {\"type\":\"LineString\",\"coordinates\":[[179,-17],[-179,-17]]}"
        " ../2000-01-01T00:00:00Z -9223372036854775808 946684800000000\n"
        "2.0 team/hail ''\n"
        "3.0 default/gone\n");
    expect_changes(store, &(struct checkpoint){ "1111111111111111", 2 }, "3.0 default/gone\n");
    ck_assert_int_eq(store_figures(store).notes, 3);
    expect_filters(store, 1);
    store_close(store);

    store = open_store("store", STORE_PRIMARY);
    struct embedding_figures figures;
    OK(store_embedding_figures(store, "small", &figures, &problem));
    ck_assert_int_eq(figures.waiting, 1); /* of the others one has a vector, and one no text */
    OK(change_one(store, deleting("hail")));
    OK(change_one(store, deleting("ferry")));
    expect_filters(store, 0);
    store_close(store);
}

START_TEST(the_first_writing_of_an_old_note_stays_unknown)
{
    const struct period always = { .begins_us = INT64_MIN, .ends_us = INT64_MAX };
    create_format_1();
    struct store *store = open_store("store", STORE_PRIMARY);
    expect_count(store, (struct filter){ .updated = &always }, 0);
    OK(change_one(store, writing("hail", "again")));
    expect_count(store, (struct filter){ .updated = &always }, 1);
    expect_count(store, (struct filter){ .created = &always }, 0);
    store_close(store);
}

START_TEST(a_release_without_lists_deletes_all_their_values)
{
    const struct tag tags[] = { { "who", "ann", .is_listed = true }, { "who", "bob", .is_listed = true } };
    struct change tagged = writing("a", "");
    tagged.note.tags = tags;
    tagged.note.tag_count = 2;
    struct store *store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, tagged));
    expect_count(store, (struct filter){ .tags = &tags[1], .tag_count = 1 }, 1);
    store_close(store);

    run_sql("DELETE FROM tag WHERE value = 'ann'; DELETE FROM note WHERE id = 'a'");
    store = open_store("store", STORE_PRIMARY);
    expect_count(store, (struct filter){ .tags = &tags[1], .tag_count = 1 }, 0);
    expect_count(store, (struct filter){ .updated = &(struct period){ .ends_us = INT64_MAX } }, 0);
    store_close(store);
}

START_TEST(points_and_instants_are_found_and_deleted_in_any_stripe)
{
    const struct period instant = { .begins_us = 5000000, .ends_us = 5000000 };
    const struct filter at_place = { .box = &(struct box){ 15, 48, 15, 48 } }, at_time = { .period = &instant };
    store_close(open_store("store", STORE_PRIMARY));
    for (int i = 0; i < 18; i++) {
        run_sql("UPDATE state SET last_number = last_number + 65536");
        struct change change = writing(SHORT_TEXT(16, "%d", i), "");
        change.note.place = "{\"type\":\"Point\",\"coordinates\":[15,48]}";
        change.note.time = "1970-01-01T00:00:05Z";
        change.note.period = instant;
        struct store *store = open_store("store", STORE_PRIMARY);
        OK(change_one(store, change));
        OK(change_one(store, change));
        expect_count(store, at_place, i + 1);
        expect_count(store, at_time, i + 1);
        expect_count(store, (struct filter){ .box = &(struct box){ 15.000001, 48, 16, 49 } }, 0);
        expect_count(store, (struct filter){ .period = &(struct period){ .begins_us = 5000001, .ends_us = 6000000 } },
                     0);
        store_close(store);
    }
    run_sql("DELETE FROM period WHERE level = 0; DELETE FROM note"); /* as a release without stripes does */
    struct store *store = open_store("store", STORE_PRIMARY);
    expect_count(store, at_time, 0);
    store_close(store);
}

START_TEST(a_file_that_is_cut_under_its_mapping_gives_an_error)
{
    create_store();
    struct store *store = open_store("store", STORE_PRIMARY);
    if (skip_part_if(is_under_valgrind() && !store->pages.mapping, "valgrind refuses the store's mapping of 64 GiB")) {
        store_close(store);
        return;
    }

    AUTO_ARENA struct arena arena = { 0 };
    struct reader *reader;
    struct note note;
    OK(reader_borrow(store, &reader, &problem));
    reader_use_mapping(reader);
    OK(reader_note(reader, 1, false, &arena, &note, &problem));
    ck_assert(!truncate(DATABASE, 8192));
    FAILS(reader_note(reader, 1, false, &arena, &note, &problem), 500, "the store");
    ck_assert(store->pages.has_failed);
    reader_return(&reader);
    store_close(store);
}

int main(void)
{
    const char *srcdir = getenv("srcdir");
    if (files_path(srcdir ? srcdir : ".", "tests/data/notes-format-1.sql", format_1_path))
        return 99;
    TCase *tests = new_case();
    tcase_add_loop_test(tests, a_primary_leaves_a_bad_file_alone_and_a_replica_begins_again, 0, ARRAY_COUNT(harms));
    tcase_add_test(tests, a_large_store_is_checked_after_opening_and_then_refused_until_it_is_sound);
    tcase_add_loop_test(tests, a_check_gives_way_to_a_long_log_or_to_closing_and_raises_no_suspicion, 0, 2);
    tcase_add_test(tests, a_large_copy_is_checked_before_it_is_opened);
    tcase_add_loop_test(tests, a_large_replica_knows_at_once_that_an_earlier_release_has_written, 0, 2);
    tcase_add_test(tests, a_lost_database_is_not_taken_for_a_new_store);
    tcase_add_test(tests, one_server_at_a_time_has_a_directory);
    tcase_add_test(tests, the_files_are_their_owners_alone);
    tcase_add_test(tests, what_is_deleted_or_replaced_leaves_the_files);
    tcase_add_test(tests, rows_that_were_moved_leave_no_copies);
    tcase_add_test(tests, a_replica_of_format_1_begins_again);
    tcase_add_test(tests, a_store_of_format_1_opens_whole);
    tcase_add_test(tests, the_first_writing_of_an_old_note_stays_unknown);
    tcase_add_test(tests, a_release_without_lists_deletes_all_their_values);
    tcase_add_test(tests, points_and_instants_are_found_and_deleted_in_any_stripe);
    tcase_add_test(tests, a_file_that_is_cut_under_its_mapping_gives_an_error);
    return run_case("files", tests);
}
