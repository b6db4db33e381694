/* test_recovery.c - kills, damage and a full disk cost the index time, but no answer. The linker's --wrap brings the
 * index's steps on the disk here. */
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "server/index/segment/folder.h"
#include "server/index/segment/section.h"
#include "server/store/inside.h"
#include "tests/unit/server/index/world.h"
#include "tests/unit/support/valgrind.h"

#define WRAP(function) typeof(function) __real_##function, __wrap_##function
WRAP(write_all);
WRAP(folder_create);
WRAP(folder_remove);
WRAP(folder_sync_file);
WRAP(store_save_manifests);

static atomic_int steps_to_live, files_created;
static atomic_bool is_disk_full, is_held;
static const char *_Atomic thread_to_hold; /* at its next file */

static void step(void)
{
    if (!--steps_to_live)
        raise(SIGKILL);
}

int __wrap_write_all(int file, const void *bytes, size_t count)
{
    step();
    errno = ENOSPC;
    return is_disk_full ? -1 : __real_write_all(file, bytes, count);
}

int __wrap_folder_create(int directory, uint64_t *name)
{
    step();
    files_created++;
    char thread[16];
    const char *wanted = thread_to_hold;
    if (wanted && !pthread_getname_np(pthread_self(), thread, sizeof thread) && !strcmp(thread, wanted)) {
        thread_to_hold = NULL;
        is_held = true;
        AWAIT(!is_held);
    }
    return __real_folder_create(directory, name);
}

void __wrap_folder_remove(int directory, uint64_t name)
{
    step();
    __real_folder_remove(directory, name);
}

bool __wrap_folder_sync_file(int directory, uint64_t name)
{
    step();
    return __real_folder_sync_file(directory, name);
}

int __wrap_store_save_manifests(struct store *store, const struct manifest *manifests, size_t count,
                                struct problem *problem)
{
    step();
    return is_disk_full ? problem_set(problem, 507, "disk_full", "full")
                        : __real_store_save_manifests(store, manifests, count, problem);
}

/* With deletions and a patch. The search is closed afterwards. */
static void save_index(size_t notes)
{
    write_notes(0, notes);
    open_search();
    await_settling();
    delete_notes(10, 3);
    embed_notes(20, 5);
    await_settling();
    close_search();
}

/* Returns whether it was killed. */
static bool work_for(int steps)
{
    pid_t child = fork();
    if (!child) {
        steps_to_live = steps;
        open_store();
        open_search();
        await_settling();
        close_all();
        _exit(0);
    }
    int status;
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert(!status || (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL));
    return status;
}

START_TEST(a_kill_at_any_step_loses_nothing_and_leaves_nothing)
{
    int steps = 0;
    for (bool was_killed = true; was_killed; world_end(), world_begin()) {
        save_index(40);
        write_notes(35, 55);
        embed_notes(0, 9);
        close_all();
        steps += is_under_valgrind() ? 5 : 1;
        was_killed = work_for(steps);
        open_store();
        open_search();
        judge((uint64_t)steps);
        reset_notes();
        await_settling();
        close_search();
        ck_assert_uint_eq(list_files()->gl_pathc, 0);
    }
    ck_assert_int_gt(steps, 20);
}
END_TEST

static atomic_int rows_read;

static int count_row(unsigned event, void *context, void *statement, void *row)
{
    rows_read++;
    return 0;
}

static int trace_rows(sqlite3 *sqlite, char **error, const void *routines)
{
    return sqlite3_trace_v2(sqlite, SQLITE_TRACE_ROW, count_row, NULL);
}

/* After a change of its own just before the stop, one of another space only, and one that is being indexed. */
START_TEST(a_start_after_a_stop_reads_no_note_and_writes_no_file)
{
    save_index(WORLD_NOTES);
    world.settings.quiet_ms = PATIENCE_S * 1000;
    open_search();
    files_created = 0;
    write_notes(0, (size_t[]){ 2, 0, 90 }[_i]);
    AWAIT(_i < 2 || files_created);
    close_all();
    sqlite3_auto_extension((void (*)(void))trace_rows);
    open_store();
    files_created = rows_read = 0;
    open_search();
    struct query query = { .filter.space = "s", .text = "nothing", .limit = 1 };
    ck_assert_int_eq(
        search_run(world.search, &query, NULL, NULL, &(struct search_outcome){ 0 }, &(struct problem){ 0 }), 0);
    ck_assert(rows_read > 0 && rows_read < WORLD_NOTES / 4);
    judge(0);
    ck_assert_int_eq(files_created, 0);
}
END_TEST

START_TEST(what_changes_during_a_merge_is_carried_over)
{
    world.settings.forget_us = 0;
    save_index(200);
    open_search();
    await_settling();
    thread_to_hold = "index-upkeep";
    delete_notes(0, 1);
    AWAIT(is_held);
    delete_notes(30, _i ? 170 : 5);
    embed_notes(1, 25);
    judge(0);
    is_held = false;
    await_settling();
    for (uint64_t seed = 0; seed < 5; seed++)
        judge(seed);
}
END_TEST

/* The first build of the other space, and a large load into it while upkeep tries to save it. */
START_TEST(a_note_is_forgotten_while_another_space_is_built)
{
    world.settings.forget_us = 0;
    save_index(200);
    open_search();
    write_elsewhere("t", _i ? 30 : 1);
    await_settling();
    if (_i) {
        is_disk_full = true;
        files_created = 0;
        write_elsewhere("t", 1);
        AWAIT(files_created > 2); /* the catching up is over by then */
    }
    thread_to_hold = "index-build";
    write_elsewhere("t", 300);
    AWAIT(is_held);
    is_disk_full = false;
    write_elsewhere("t", 1);
    for (size_t id = 123; id < 128; id++) {
        AWAIT(files_have_note(id));
        delete_notes(id, 1);
        AWAIT(!files_have_note(id));
    }
    is_held = false;
}
END_TEST

START_TEST(searches_go_on_while_a_large_segment_leaves_the_heap)
{
    world.settings.batch_notes = 150;
    world.settings.quiet_ms = 20;
    write_notes(0, 300);
    is_disk_full = true;
    thread_to_hold = "index-upkeep";
    open_search();
    AWAIT(is_held);
    is_disk_full = false;
    delete_notes(5, 1);
    judge(0);
    is_held = false;
    await_settling();
    ck_assert(files_have_note(123));
    judge(1);
}
END_TEST

enum harm { FLIPPED, FLIPPED_AT_END, CUT, REMOVED, EXCHANGED, HARMS };

static void do_harm(enum harm harm)
{
    const glob_t *files = list_files();
    size_t which = random_below(&world.seed, files->gl_pathc);
    AUTO_FD int file = open(files->gl_pathv[which], O_RDWR | O_CLOEXEC);
    size_t length = (size_t)lseek(file, 0, SEEK_END);
    off_t at =
        (off_t)(length - 1 - random_below(&world.seed, harm == FLIPPED_AT_END ? length % CHECKED_BLOCK_BYTES : length));
    uint8_t byte;
    if (harm == CUT)
        ck_assert(!ftruncate(file, at));
    else if (harm == REMOVED)
        ck_assert(!unlink(files->gl_pathv[which]));
    else if (harm == EXCHANGED)
        ck_assert(!rename(files->gl_pathv[which], files->gl_pathv[!which]));
    else
        ck_assert(pread(file, &byte, 1, at) == 1 && pwrite(file, &(uint8_t){ byte ^ 4 }, 1, at) == 1);
}

/* In turn, a search meets the damage and the scrub does. */
START_TEST(a_harmed_file_is_built_again)
{
    save_index(400);
    for (uint64_t round = 0; round < (_i == FLIPPED ? 16 : 3); round++) {
        do_harm((enum harm)_i);
        if (round % 3 == 2)
            change_notes();
        if (round % 2) {
            world.settings.quiet_ms = PATIENCE_S * 1000;
            open_search();
            judge(round);
            close_search();
        }
        world.settings.quiet_ms = 2;
        files_created = 0;
        open_search();
        await_settling();
        ck_assert(round % 2 || files_created);
        judge(round);
        close_search();
    }
}
END_TEST

START_TEST(damage_to_a_verified_file_is_found_without_a_start)
{
    world.settings.quiet_ms = 1;
    write_notes(0, 40);
    open_search();
    await_settling();
    AUTO_FREE char *path = strdup(list_files()->gl_pathv[0]);
    AUTO_FD int file = open(path, O_WRONLY | O_CLOEXEC);
    ck_assert_int_eq(write(file, "garbled", 7), 7);
    AWAIT(access(path, F_OK));
    judge(0);
}
END_TEST

START_TEST(files_may_be_emptied_or_removed_while_they_are_mapped)
{
    save_index(400);
    open_search();
    await_settling();
    const glob_t *files = list_files();
    for (size_t i = 0; i < files->gl_pathc; i++)
        ck_assert(!(_i ? unlink(files->gl_pathv[i]) : truncate(files->gl_pathv[i], 0)));
    judge(0);
    change_notes();
    close_search();
    open_search();
    judge(1);
}
END_TEST

/* As after a replica's power failure. The store then gives other notes the numbers that the files have. */
START_TEST(files_of_a_future_that_was_undone_are_not_used)
{
    char path[PATH_MAX];
    size_t length;
    snprintf(path, sizeof path, "%s/notes.db", world.directory);
    save_index(100);
    close_all();
    AUTO_FREE char *past = fs_read(AT_FDCWD, path, SIZE_MAX / 2, &length);
    open_store();
    write_notes(100, 10);
    open_search();
    await_settling();
    close_all();
    ck_assert(!fs_replace(path, past, length, 0600, 0, NULL));
    open_store();
    write_notes(100, 10);
    open_search();
    for (uint64_t seed = 0; seed < 5; seed++)
        judge(seed);
}
END_TEST

START_TEST(on_a_full_disk_notes_are_found_and_forgotten)
{
    world.settings.forget_us = 0;
    save_index(400);
    is_disk_full = true;
    open_search();
    write_notes(400, 100);
    delete_notes(123, 1);
    judge(0);
    AWAIT(!files_have_note(123));
    close_search();
    open_search();
    judge(1);
    ck_assert(!files_have_note(456));
    is_disk_full = false;
    await_settling();
    ck_assert(files_have_note(456));
    judge(2);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("recovery");
    tcase_add_checked_fixture(tests, world_begin, world_end);
    tcase_add_test(tests, a_kill_at_any_step_loses_nothing_and_leaves_nothing);
    tcase_add_loop_test(tests, a_start_after_a_stop_reads_no_note_and_writes_no_file, 0, 3);
    tcase_add_loop_test(tests, what_changes_during_a_merge_is_carried_over, 0, 2);
    tcase_add_loop_test(tests, a_note_is_forgotten_while_another_space_is_built, 0, 2);
    tcase_add_test(tests, searches_go_on_while_a_large_segment_leaves_the_heap);
    tcase_add_test(tests, damage_to_a_verified_file_is_found_without_a_start);
    tcase_add_loop_test(tests, a_harmed_file_is_built_again, 0, HARMS);
    tcase_add_loop_test(tests, files_may_be_emptied_or_removed_while_they_are_mapped, 0, 2);
    tcase_add_test(tests, files_of_a_future_that_was_undone_are_not_used);
    tcase_add_test(tests, on_a_full_disk_notes_are_found_and_forgotten);
    return run_tests("recovery", tests);
}
