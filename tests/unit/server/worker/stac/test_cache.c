/* test_cache.c - what the cache keeps, and what it drops */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "server/worker/stac/catalogue.h"

#define KIB 1024

static void keep(struct cache *cache, int number, size_t bytes, int64_t until_ms)
{
    static char content[64 * KIB];
    AUTO_BUFFER struct buffer key = { 0 };
    buffer_printf(&key, "%d", number);
    memset(content, number, bytes);
    cache_keep(cache, &key, content, bytes, until_ms);
}

/* The length of what it has under this number; or 0. */
static size_t find(struct cache *cache, int number)
{
    AUTO_BUFFER struct buffer key = { 0 }, content = { 0 };
    buffer_printf(&key, "%d", number);
    if (cache_find(cache, &key, &content))
        ck_assert(content.data[0] == (char)number && content.data[content.length - 1] == (char)number);
    return content.length;
}

START_TEST(the_least_recently_used_goes_first)
{
    struct cache *cache = cache_create(32 * KIB);
    for (int number = 1; number <= 3; number++)
        keep(cache, number, 10 * KIB, CACHE_FOREVER);
    ck_assert(find(cache, 1));
    keep(cache, 4, 10 * KIB, CACHE_FOREVER);
    ck_assert(find(cache, 1) && !find(cache, 2) && find(cache, 3) && find(cache, 4));

    keep(cache, 4, 9 * KIB, CACHE_FOREVER);
    keep(cache, 5, 32 * KIB, CACHE_FOREVER);
    ck_assert(find(cache, 1) && find(cache, 3) && find(cache, 4) == 9 * KIB && !find(cache, 5));
    cache_destroy(cache);
}
END_TEST

START_TEST(an_entry_ends_at_its_time)
{
    struct cache *cache = cache_create(32 * KIB);
    keep(cache, 1, 1, clock_monotonic_ms());
    ck_assert(!find(cache, 1));
    cache_destroy(cache);
}
END_TEST

START_TEST(the_budget_holds_whatever_is_kept)
{
    enum { KEYS = 100, BUDGET_BYTES = 8 * KIB };
    struct cache *cache = cache_create(BUDGET_BYTES);
    unsigned seed = 1;
    for (int round = 0; round < 300; round++) {
        int number = rand_r(&seed) % KEYS;
        size_t bytes = 1 + (size_t)rand_r(&seed) % KIB, total = 0;
        keep(cache, number, bytes, CACHE_FOREVER);
        ck_assert_uint_eq(find(cache, number), bytes);
        for (number = 0; number < KEYS; number++)
            total += find(cache, number);
        ck_assert_uint_le(total, BUDGET_BYTES);
    }
    cache_destroy(cache);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("cache");
    TCase *tests = tcase_create("cache");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, the_least_recently_used_goes_first);
    tcase_add_test(tests, an_entry_ends_at_its_time);
    tcase_add_test(tests, the_budget_holds_whatever_is_kept);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
