/* test_index.c - the index has just the store's notes, whatever is written, merged or restarted meanwhile */
#include <pthread.h>
#include <stdatomic.h>

#include "common/base/cleanup.h"
#include "server/index/segment/processor.h"
#include "tests/unit/server/index/world.h"
#include "tests/unit/support/valgrind.h"

static void restart(size_t changes_meanwhile)
{
    close_all();
    open_store();
    while (changes_meanwhile--)
        change_notes();
    open_search();
}

static void take_a_step(void)
{
    size_t lot = random_below(&world.seed, 100);
    if (lot < 65)
        change_notes();
    else if (lot < 85)
        judge(random_bits(&world.seed));
    else if (lot < 90)
        await_settling();
    else if (lot < 96)
        restart(lot % 2 * 3);
    else if (lot < 99)
        copy_notes(random_below(&world.seed, WORLD_NOTES), 30);
    else if (!random_below(&world.seed, 3))
        reset_notes();
}

START_TEST(searches_agree_with_the_notes_and_with_one_new_segment)
{
    world.seed = (uint64_t)_i;
    if (_i % 4 >= 2) /* its files are closed whenever they are saved */
        world.settings.files_max = 0;
    if (_i % 2)
        world.settings.forget_us = 10;
    open_search();
    write_notes(0, WORLD_NOTES / 2);
    for (int step = 0; step < 200; step++)
        take_a_step();
    uint64_t digest = digest_answers();
    close_search();
    const glob_t *files = list_files();
    for (size_t i = 0; i < files->gl_pathc; i++)
        unlink(files->gl_pathv[i]);
    world.settings = index_defaults;
    open_search();
    ck_assert_uint_eq(digest_answers(), digest);
}
END_TEST

static atomic_bool is_written;

static void *judge_until_written(void *unused)
{
    for (uint64_t seed = 0; !is_written; seed++)
        judge(seed);
    return NULL;
}

START_TEST(searches_are_right_while_others_write_and_merge)
{
    world.settings.forget_us = 0;
    world.settings.files_max = _i ? 0 : SIZE_MAX;
    open_search();
    write_notes(0, WORLD_NOTES);
    pthread_t threads[2];
    for (size_t i = 0; i < ARRAY_COUNT(threads); i++)
        ck_assert_int_eq(pthread_create(&threads[i], NULL, judge_until_written, NULL), 0);
    for (uint64_t step = 0; step < 150; step++) {
        change_notes();
        if (step % 5 == 0)
            judge(step);
    }
    is_written = true;
    for (size_t i = 0; i < ARRAY_COUNT(threads); i++)
        pthread_join(threads[i], NULL);
}
END_TEST

static void *change_and_judge(void *unused)
{
    write_notes(0, 100);
    judge(0);
    await_settling();
    return NULL;
}

static int let_others_work(const struct hit *hit, void *context, struct problem *problem)
{
    pthread_t thread;
    return pthread_create(&thread, NULL, change_and_judge, NULL) || pthread_join(thread, NULL);
}

/* Its second hit is read after all of its notes were replaced. */
START_TEST(a_slow_search_holds_up_no_write_search_or_merge)
{
    write_notes(0, 100);
    open_search();
    struct query query = { .filter.space = "s", .limit = 2 };
    struct search_outcome outcome;
    ck_assert_int_eq(search_run(world.search, &query, let_others_work, NULL, &outcome, &(struct problem){ 0 }), 0);
    ck_assert_int_eq(store_checkpoint(world.store).revision, outcome.revision + 2);
}
END_TEST

START_TEST(a_small_space_has_no_file)
{
    world.settings = index_defaults;
    open_search();
    write_notes(0, WORLD_NOTES);
    judge(0);
    ck_assert_uint_eq(search_pending(world.search), 0);
    close_search();
    ck_assert_uint_eq(list_files()->gl_pathc, 0);
}
END_TEST

START_TEST(notes_that_nobody_searches_end_in_few_files)
{
    open_search();
    for (size_t first = 0; first < WORLD_NOTES; first += 20) {
        write_notes(first, 20);
        await_settling();
    }
    ck_assert(files_have_note(WORLD_NOTES - 1));
    ck_assert_uint_le(list_files()->gl_pathc, 6);
}
END_TEST

/* By its bytes, and by the notes before and after a start. */
START_TEST(a_space_that_grows_large_is_indexed_before_its_first_search)
{
    if (_i)
        write_notes(100, 20);
    else
        world.settings.light_bytes = 512;
    open_search();
    write_notes(120, 20);
    await_settling();
    ck_assert(files_have_note(123));
}
END_TEST

START_TEST(each_of_many_spaces_gets_its_turn)
{
    for (char name[] = "A"; *name <= 'J'; ++*name) {
        if (*name == 'F')
            open_search();
        write_elsewhere(name, world.settings.batch_notes);
    }
    await_settling();
    ck_assert_uint_eq(list_files()->gl_pathc, 10);
}
END_TEST

/* While it runs, with a restart before its time has come, and behind its back. Nobody searches. */
START_TEST(a_deleted_note_leaves_the_files)
{
    if (_i == 0)
        world.settings.forget_us = 100;
    write_notes(0, WORLD_NOTES);
    open_search();
    await_settling();
    ck_assert(files_have_note(123));
    if (_i == 2)
        close_search();
    delete_notes(123, 1);
    if (_i == 1) {
        close_search();
        ck_assert(files_have_note(123));
        world.settings.forget_us = 100;
    }
    if (_i)
        open_search();
    AWAIT(!files_have_note(123));
    await_settling();
    ck_assert(files_have_note(124));
    store_refuse_reads_while_loading(world.store);
    reset_notes();
    AWAIT(!list_files()->gl_pathc);
}
END_TEST

START_TEST(closed_files_are_opened_again_and_lose_their_deleted_notes)
{
    world.settings.forget_us = 0;
    world.settings.files_max = 0;
    open_search();
    write_notes(0, WORLD_NOTES);
    await_settling();
    AWAIT(search_figures(world.search).evictions);

    ck_assert(files_have_note(123));
    delete_notes(123, 1);
    AWAIT(!files_have_note(123));
    ck_assert(files_have_note(124));
    judge(0);
}
END_TEST

START_TEST(the_checksum_is_crc32c)
{
    ck_assert_uint_eq(checksum_plain("123456789", 9), 0xE3069283);
    uint8_t bytes[100];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)random_bits(&world.seed);
    for (size_t i = 0; i <= sizeof bytes; i++)
        ck_assert_uint_eq(checksum(bytes + i, sizeof bytes - i), checksum_plain(bytes + i, sizeof bytes - i));
    uint32_t sums[CHECKSUM_LANES];
    checksum_blocks(bytes + 1, 24, sums);
    for (size_t i = 0; i < CHECKSUM_LANES; i++)
        ck_assert_uint_eq(sums[i], checksum_plain(bytes + 1 + i * 24, 24));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("index");
    tcase_add_checked_fixture(tests, world_begin, world_end);
    tcase_add_loop_test(tests, searches_agree_with_the_notes_and_with_one_new_segment, 0,
                        getenv("MEMORIES_TEST_EXHAUSTIVE") ? 60 : SAMPLE_SIZE(4));
    tcase_add_loop_test(tests, searches_are_right_while_others_write_and_merge, 0, 2);
    tcase_add_test(tests, closed_files_are_opened_again_and_lose_their_deleted_notes);
    tcase_add_test(tests, a_slow_search_holds_up_no_write_search_or_merge);
    tcase_add_test(tests, a_small_space_has_no_file);
    tcase_add_test(tests, notes_that_nobody_searches_end_in_few_files);
    tcase_add_loop_test(tests, a_space_that_grows_large_is_indexed_before_its_first_search, 0, 2);
    tcase_add_test(tests, each_of_many_spaces_gets_its_turn);
    tcase_add_loop_test(tests, a_deleted_note_leaves_the_files, 0, 3);
    tcase_add_test(tests, the_checksum_is_crc32c);
    return run_tests("index", tests);
}
