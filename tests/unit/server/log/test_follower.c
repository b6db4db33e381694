/* test_follower.c - a read that overtakes a replica's new beginning does not see its half-loaded store */
#include <check.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "server/log/log.h"

static int take_nothing(const struct note *note, void *context, struct problem *problem)
{
    return 0;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    return remove(path);
}

START_TEST(a_store_that_is_loading_refuses_reads)
{
    char directory[] = "/tmp/follower.XXXXXX", notes[PATH_MAX], no_socket[PATH_MAX];
    ck_assert_ptr_nonnull(mkdtemp(directory));
    snprintf(notes, sizeof notes, "%s/notes", directory);
    snprintf(no_socket, sizeof no_socket, "%s/primary", directory);
    struct change change = { .note = { .space = "s", .id = "a", .text = "x", .model = "", .revision = 1 } };
    struct problem problem;
    struct store *store;
    struct log *log;
    ck_assert_int_eq(store_open(notes, STORE_REPLICA, &store, &problem), 0);
    ck_assert_int_eq(store_apply(store, &change, 1, &(struct checkpoint){ "h", 1 }, &problem), 0);
    ck_assert_int_eq(log_open_primary(store, no_socket, "token", &log, &problem), 0);
    ck_assert_int_eq(log_catch_up(log, 1, &problem), 0);
    ck_assert_int_eq(store_get(store, "s", "a", take_nothing, NULL, &problem), 0);

    ck_assert_int_eq(store_reset(store, &problem), 0);
    ck_assert_int_eq(store_get(store, "s", "a", take_nothing, NULL, &problem), 503);
    ck_assert_int_eq(store_apply(store, &change, 1, &(struct checkpoint){ 0 }, &problem), 0);
    ck_assert_int_eq(store_get(store, "s", "b", take_nothing, NULL, &problem), 503);
    log_close(log);
    store_close(store);
    nftw(directory, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("follower");
    TCase *tests = tcase_create("follower");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, a_store_that_is_loading_refuses_reads);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
