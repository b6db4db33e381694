/* test_store.c - transactions, histories, pages and threads of the store */
#include <sched.h>
#include <stdatomic.h>

#include "common/base/clock.h"
#include "server/store/private.h"
#include "tests/unit/server/store/fixture.h"

static const struct checkpoint beginning;

static int count_change(const struct change *change, void *count, struct problem *unused)
{
    ++*(size_t *)count;
    return 0;
}

static int count_note(const struct note *note, void *count, struct problem *unused)
{
    ++*(size_t *)count;
    return 0;
}

static int read_page(struct store *store, struct checkpoint *at, size_t limit)
{
    return store_changes(store, NULL, at, limit, count_change, &(size_t){ 0 }, at, &problem);
}

START_TEST(a_failed_expectation_changes_nothing)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("a", "first")));
    static const struct {
        const char *id;
        int64_t expected;
        bool is_deletion;
        int status;
        const char *part;
    } cases[] = {
        { "a", EXPECT_ABSENT, false, 412, "already" },
        { "a", 7, false, 412, "revision 1, not 7" },
        { "a", 7, true, 412, "revision 1, not 7" },
        { "b", EXPECT_PRESENT, false, 412, "no memory" },
        { "b", 1, false, 412, "no memory" },
        { "b", EXPECT_ANYTHING, true, 404, "no memory" },
        { "new", EXPECT_ANYTHING, false, 400, "twice" },
    };
    int64_t revision;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct change changes[] = { writing("new", "lost"), writing(cases[i].id, "lost") };
        changes[1].expected = cases[i].expected;
        changes[1].is_deletion = cases[i].is_deletion;
        FAILS(store_change(store, changes, 2, &revision, &problem), cases[i].status, cases[i].part);
    }
    expect_changes(store, &beginning, "1.0 default/a 'first'\n");

    struct change changes[] = { writing("b", ""), writing("a", "second") };
    changes[0].expected = EXPECT_ABSENT;
    changes[1].expected = 1;
    OK(store_change(store, changes, 2, &revision, &problem));
    ck_assert(revision == 2 && !changes[0].existed && changes[1].existed);
    expect_changes(store, &beginning, "2.0 default/b ''\n2.1 default/a 'second'\n");
    FAILS(store_get(store, "other", "a", count_note, &(size_t){ 0 }, &problem), 404, "no memory \"a\"");
    FAILS(store_reset(store, &problem), 500, "replica");
    store_close(store);
}

START_TEST(a_restored_backup_refuses_the_future_that_it_has_undone)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("a", "1")));
    OK(change_one(store, writing("b", "2")));
    struct checkpoint past = store_checkpoint(store), halfway = beginning;
    OK(change_one(store, writing("c", "3")));
    OK(store_snapshot("store", "backup", &problem));
    OK(change_one(store, writing("a", "4")));
    struct checkpoint future = store_checkpoint(store);
    OK(read_page(store, &halfway, 1));
    ck_assert_int_eq(halfway.revision, 2); /* which the backup has; but this follower has not got "a" */
    store_close(store);

    store = open_store("store", STORE_PRIMARY);
    OK(change_one(store, writing("d", "5")));
    const struct checkpoint present = store_checkpoint(store);
    ck_assert_str_ne(present.history, future.history);
    expect_changes(store, &future, "5.0 default/d '5'\n");
    expect_changes(store, &halfway, "3.0 default/c '3'\n4.0 default/a '4'\n5.0 default/d '5'\n");
    store_close(store);

    store = open_store("backup", STORE_PRIMARY);
    for (int i = 0; i < 3; i++) {
        FAILS(read_page(store, &future, 9), 410, "start again at revision 0");
        FAILS(read_page(store, &halfway, 9), 410, "start again at revision 0");
        OK(change_one(store, writing("e", "other")));
    }
    expect_changes(store, &past, "3.0 default/c '3'\n6.0 default/e 'other'\n");
    expect_changes(store, &(struct checkpoint){ "", 3 }, "6.0 default/e 'other'\n");
    static const struct checkpoint strangers[] = {
        { "", 7 }, { "", -1 }, { "another", 1 }, { ".x", 1 }, { ".1.99", 1 }
    };
    for (size_t i = 0; i < ARRAY_COUNT(strangers); i++)
        FAILS(read_page(store, (struct checkpoint[]){ strangers[i] }, 9), 410, "is not among the server");
    store_close(store);
}

START_TEST(forgotten_deletions_send_back_only_those_who_need_them)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    store->writer.deletions_kept = 2;
    static const char *const ids[] = { "a", "b", "c", "d", "e", "f", "g", "h", "i", "j" };
    for (size_t i = 0; i < ARRAY_COUNT(ids); i++)
        OK(change_one(store, writing(ids[i], "")));
    struct checkpoint before = store_checkpoint(store), at = beginning, slow = beginning;
    OK(read_page(store, &slow, 1));
    for (size_t i = 5; i < ARRAY_COUNT(ids); i++)
        OK(change_one(store, deleting(ids[i])));

    FAILS(read_page(store, &before, 9), 410, "up to revision 13 are no longer recorded");
    FAILS(read_page(store, &slow, 9), 410, "no longer recorded");
    expect_changes(store, &(struct checkpoint){ "", 13 }, "14.0 default/i\n15.0 default/j\n");
    for (int page = 0; page < 7; page++)
        OK(read_page(store, &at, 1));
    ck_assert_int_eq(at.revision, 15);
    ck_assert_str_eq(at.history, before.history);
    store_close(store);
}

START_TEST(a_replica_does_not_vouch_for_the_time_before_its_copy)
{
    struct store *store = open_store("store", STORE_REPLICA);
    struct change change = writing("a", "text");
    change.note.revision = 5;
    FAILS(change_one(store, change), 500, "primary");
    OK(store_apply(store, &change, 1, &(struct checkpoint){ "log", 9 }, &problem));
    OK(store_apply(store, NULL, 0, &(struct checkpoint){ "restarted", 11 }, &problem));
    store_close(store);

    store = open_store("store", STORE_REPLICA);
    expect_changes(store, &beginning, "5.0 default/a 'text'\n");
    expect_changes(store, &(struct checkpoint){ "log", 9 }, "");
    FAILS(read_page(store, &(struct checkpoint){ "log", 8 }, 9), 410, "no longer recorded");
    OK(store_reset(store, &problem));
    ck_assert(!*store_checkpoint(store).history && !store_checkpoint(store).revision && !store_figures(store).notes);
    expect_changes(store, &beginning, "");
    store_close(store);
}

static int refuse_note(const struct note *note, void *context, struct problem *refusal)
{
    return problem_set(refusal, 499, "gone", "the client has gone");
}

START_TEST(pages_end_at_4_mib_or_when_their_taker_says)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    static char text[NOTE_BYTES_MAX];
    memset(text, 'x', sizeof text - 1);
    for (char id[] = "0"; *id < '0' + 70; ++*id)
        OK(change_one(store, writing(id, text)));
    struct listing listing = { .filter.space = DEFAULT_SPACE, .limit = LIMIT_MAX };
    size_t notes = 0;
    OK(store_list(store, &listing, count_note, &notes, &problem));
    ck_assert(notes == 64 && listing.has_more && listing.revision == 70);
    struct checkpoint at = beginning;
    OK(read_page(store, &at, LIMIT_MAX));
    ck_assert_int_eq(at.revision, 64);
    for (int i = 0; i <= READERS_MAX; i++)
        FAILS(store_list(store, &listing, refuse_note, NULL, &problem), 499, "has gone");
    store_close(store);
}

/* ---- Threads ---- */

#define THREADS 12

struct shared {
    struct store *store;
    atomic_int next_id, commits, refusals;
    atomic_bool is_held, is_over;
    _Atomic int64_t generation;
};

static void start_threads(pthread_t *threads, int count, void *(*run)(void *), struct shared *shared)
{
    for (int i = 0; i < count; i++)
        ck_assert(!pthread_create(&threads[i], NULL, run, shared));
}

static void join_threads(const pthread_t *threads, int count)
{
    for (int i = 0; i < count; i++) {
        void *complaint;
        pthread_join(threads[i], &complaint);
        ck_assert_msg(!complaint, "%s", (const char *)complaint);
    }
}

static void observe(const struct commit *commit, void *context)
{
    struct shared *shared = context;
    shared->commits++;
    while (shared->is_held)
        usleep(1000);
    sched_yield();
    shared->generation = commit->generation;
}

/* Two threads each try to create the same id. */
static void *create_note(void *context)
{
    struct shared *shared = context;
    char id[] = { (char)('a' + shared->next_id++ / 2), '\0' };
    struct change change = writing(id, "");
    change.expected = EXPECT_ABSENT;
    int status = store_change(shared->store, &change, 1, &(int64_t){ 0 }, &(struct problem){ 0 });
    shared->refusals += status == 412;
    return status && status != 412 ? strdup("a change has failed") : NULL;
}

static int count_waiting(struct store *store)
{
    int count = 0;
    pthread_mutex_lock(&store->lock);
    for (const struct job *job = store->first_job; job; job = job->next)
        count++;
    pthread_mutex_unlock(&store->lock);
    return count;
}

START_TEST(changes_that_wait_together_share_a_commit)
{
    struct shared shared = { open_store("store", STORE_PRIMARY), .is_held = true };
    store_observe(shared.store, observe, &shared);
    pthread_t threads[THREADS];
    start_threads(threads, 1, create_note, &shared);
    while (!shared.commits)
        usleep(1000);
    start_threads(threads + 1, THREADS - 1, create_note, &shared);
    while (count_waiting(shared.store) < THREADS - 1)
        usleep(1000);
    shared.is_held = false;
    join_threads(threads, THREADS);
    ck_assert_int_eq(shared.commits, 2);
    ck_assert_int_eq(shared.refusals, THREADS / 2);
    ck_assert_int_eq(store_checkpoint(shared.store).revision, THREADS / 2);
    store_close(shared.store);
}

START_TEST(a_write_that_hangs_is_told_until_it_ends)
{
    struct shared shared = { open_store("store", STORE_PRIMARY), .is_held = true };
    store_observe(shared.store, observe, &shared);
    struct problem stall;
    OK(store_check_progress(shared.store, 0, &stall));
    pthread_t thread;
    start_threads(&thread, 1, create_note, &shared);
    while (!store_check_progress(shared.store, 10, &stall))
        usleep(1000);
    ck_assert_ptr_nonnull(strstr(stall.message, "check the server's disk"));
    OK(store_check_progress(shared.store, INT64_MAX, &stall));
    shared.is_held = false;
    join_threads(&thread, 1);
    while (store_check_progress(shared.store, 0, &stall))
        usleep(1000);
    store_close(shared.store);
}

#define SCATTERED_NOTES 1000
#define SCATTERED_TEXT_BYTES 3500

/* Deletes every other note, so that only a rewrite gains much. */
static struct store *open_scattered(enum store_role role)
{
    struct store *store = open_store("store", STORE_PRIMARY);
    store->writer.shrinking.rest_until_ms = clock_monotonic_ms() + 3600000; /* or a slow run rewrites too early */

    static char ids[SCATTERED_NOTES][8], text[SCATTERED_TEXT_BYTES];
    static struct change changes[SCATTERED_NOTES];
    memset(text, 'x', sizeof text - 1);
    for (size_t i = 0; i < SCATTERED_NOTES; i++) {
        snprintf(ids[i], sizeof ids[i], "%zu", i);
        changes[i] = writing(ids[i], text);
    }
    OK(store_change(store, changes, SCATTERED_NOTES, &(int64_t){ 0 }, &problem));

    for (size_t i = 0; i < SCATTERED_NOTES / 2; i++)
        changes[i] = deleting(ids[2 * i]);
    OK(store_change(store, changes, SCATTERED_NOTES / 2, &(int64_t){ 0 }, &problem));
    store_close(store);
    return open_store("store", role);
}

static bool is_rewritten(struct store *store)
{
    return files_bytes(&store->files, DATABASE_FILE) < SCATTERED_NOTES * SCATTERED_TEXT_BYTES;
}

static atomic_int disk_delay_us;

static ssize_t write_slowly(int file, const void *bytes, size_t count, off_t offset)
{
    if (count > 1024) /* a page */
        usleep((useconds_t)disk_delay_us);
    return pwrite(file, bytes, count, offset);
}

START_TEST(a_rewrite_that_advances_is_no_stall)
{
    sqlite3_vfs *system = sqlite3_vfs_find("unix");
    system->xSetSystemCall(system, "pwrite", (sqlite3_syscall_ptr)write_slowly);
    system->xSetSystemCall(system, "pwrite64", (sqlite3_syscall_ptr)write_slowly);
    struct store *store = open_scattered(STORE_PRIMARY);
    ck_assert(!is_rewritten(store));

    while (!is_rewritten(store)) {
        if (files_bytes(&store->files, WAL_FILE)) /* the second half has begun */
            disk_delay_us = 20000;
        OK(store_check_progress(store, 3000, &problem));
        usleep(1000);
    }

    disk_delay_us = 0;
    store_close(store);
    system->xSetSystemCall(system, NULL, NULL);
}

START_TEST(a_replica_waits_before_a_rewrite)
{
    struct store *store = open_scattered(STORE_REPLICA);
    while (!store->writer.shrinking.rest_until_ms) {
        ck_assert(!is_rewritten(store));
        usleep(1000);
    }

    while (!is_rewritten(store))
        usleep(1000);
    store_close(store);
}

static void *read_steadily(void *context)
{
    struct shared *shared = context;
    while (!shared->is_over) {
        AUTO_READER struct reader *reader = NULL;
        struct problem own;
        if (reader_borrow(shared->store, &reader, &own))
            return strdup(own.message);
        if (reader->state.generation > shared->generation)
            return strdup("a reader is ahead of the observer");
        usleep(2000); /* so that the readers overlap */
        if (database_run(&reader->database, "SELECT count(*) FROM note", "") != reader->state.checkpoint.revision)
            return strdup("a reader sees two revisions");
    }
    return NULL;
}

START_TEST(steady_readers_see_one_revision_and_leave_the_log_short)
{
    struct shared shared = { .store = open_store("store", STORE_PRIMARY) };
    shared.store->writer.room.wal_pages_max = 40;
    store_observe(shared.store, observe, &shared);
    pthread_t threads[THREADS];
    start_threads(threads, THREADS, read_steadily, &shared);
    for (int i = 0; i < 200; i++) { /* of 5 pages or more */
        char id[16];
        snprintf(id, sizeof id, "%d", i);
        OK(change_one(shared.store, writing(id, "")));
    }
    shared.is_over = true;
    join_threads(threads, THREADS);
    ck_assert_int_lt(files_bytes(&shared.store->files, WAL_FILE), 300 * 8192);
    store_close(shared.store);
}

static void *await_next(void *context)
{
    struct shared *shared = context;
    bool is_reached = store_await(shared->store, ++shared->next_id, 2000 * TIMEOUT_S);
    shared->refusals += !is_reached;
    return NULL;
}

START_TEST(a_wait_ends_with_its_revision_its_time_or_the_server)
{
    struct shared shared = { .store = open_store("store", STORE_PRIMARY) };
    ck_assert(store_await(shared.store, 0, 0) && !store_await(shared.store, 1, 10));
    pthread_t thread;
    start_threads(&thread, 1, await_next, &shared);
    OK(change_one(shared.store, writing("a", "")));
    join_threads(&thread, 1);
    ck_assert_int_eq(shared.refusals, 0);
    start_threads(&thread, 1, await_next, &shared);
    store_interrupt(shared.store);
    join_threads(&thread, 1);
    await_next(&shared);
    ck_assert_int_eq(shared.refusals, 2);
    store_close(shared.store);
}

int main(void)
{
    TCase *tests = new_case();
    tcase_add_test(tests, a_failed_expectation_changes_nothing);
    tcase_add_test(tests, a_restored_backup_refuses_the_future_that_it_has_undone);
    tcase_add_test(tests, forgotten_deletions_send_back_only_those_who_need_them);
    tcase_add_test(tests, a_replica_does_not_vouch_for_the_time_before_its_copy);
    tcase_add_test(tests, pages_end_at_4_mib_or_when_their_taker_says);
    tcase_add_test(tests, changes_that_wait_together_share_a_commit);
    tcase_add_test(tests, a_write_that_hangs_is_told_until_it_ends);
    tcase_add_test(tests, a_rewrite_that_advances_is_no_stall);
    tcase_add_test(tests, a_replica_waits_before_a_rewrite);
    tcase_add_test(tests, steady_readers_see_one_revision_and_leave_the_log_short);
    tcase_add_test(tests, a_wait_ends_with_its_revision_its_time_or_the_server);
    return run_case("store", tests);
}
