/* test_pool.c - visits find their connections again, and contexts that a rush has needed go */
#include <check.h>

#include "agent/schedule/jobs.h"

static struct pool pool;

static memories_context *take(size_t *slot)
{
    static const struct settings settings = { .state_dir = "/nonexistent" }; /* nothing opens it */
    memories_context *context = pool_take(&pool, &settings, slot, NULL);
    ck_assert_ptr_nonnull(context);
    return context;
}

static memories_context *visit(size_t *slot, int64_t now_ms)
{
    memories_context *context = take(slot);
    pool_give_back(&pool, *slot, now_ms);
    return context;
}

START_TEST(a_slow_visit_moves_only_those_beside_it)
{
    size_t slow = 0, beside = 0, other = 0;
    memories_context *first = visit(&other, 1);
    ck_assert_ptr_eq(take(&slow), first);
    memories_context *second = take(&beside);
    ck_assert_ptr_ne(second, first);
    pool_give_back(&pool, _i ? beside : slow, 2);
    pool_give_back(&pool, _i ? slow : beside, 3);

    ck_assert_ptr_eq(visit(&other, 4), first);
    ck_assert_ptr_eq(visit(&beside, 5), second);
    ck_assert_ptr_eq(visit(&slow, 6), first);
    ck_assert_uint_eq(pool_trim(&pool, INT64_MAX), 2);
}
END_TEST

START_TEST(few_contexts_outlast_a_rush)
{
    size_t slots[POOL_SLOTS] = { 0 };
    for (size_t i = 0; i < POOL_SLOTS; i++)
        take(&slots[i]);
    ck_assert_uint_eq(pool_trim(&pool, INT64_MAX), 0);
    for (size_t i = 0; i < POOL_SLOTS; i++)
        pool_give_back(&pool, slots[i], 1);
    for (size_t i = 0; i < POOL_SLOTS; i++)
        visit(&slots[i], 2);
    ck_assert_uint_eq(pool_trim(&pool, 2), POOL_SLOTS - POOL_STICKY_SLOTS);
    ck_assert_uint_eq(pool_trim(&pool, 3), POOL_STICKY_SLOTS);

    /* Nobody returns to a slot whose context is gone. */
    for (size_t i = 0; i < POOL_SLOTS; i++)
        visit(&slots[i], 4);
    ck_assert_uint_eq(pool_trim(&pool, INT64_MAX), 1);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("pool");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, a_slow_visit_moves_only_those_beside_it, 0, 2);
    tcase_add_test(all, few_contexts_outlast_a_rush);
    suite_add_tcase(suite, all);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
