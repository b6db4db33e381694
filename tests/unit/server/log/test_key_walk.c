/* test_key_walk.c - each key is read once, and etcd need not count the rest for each page */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/log/etcd.h"

#define KEYS 20000
#define PAGE_KEYS 20
#define KEY_BYTES_MAX 24
#define STEM "p/notes/"

static struct key {
    char bytes[KEY_BYTES_MAX + 1];
    size_t length;
} keys[KEYS];
static size_t key_count;

static const struct {
    const char *letters;
    size_t count;
} alphabets[] = {
    { "0123456789", 10 },
    { "0123456789abcdefghijklmnopqrstuvwxyz", 36 },
    { "\x00\x01\x7f\x80\xfe\xff", 6 },
};

static int compare(const void *one, const void *other)
{
    const struct key *a = one, *b = other;
    int order = memcmp(a->bytes, b->bytes, a->length < b->length ? a->length : b->length);
    return order ? order : (int)a->length - (int)b->length;
}

static void make_keys(unsigned seed, const char *letters, size_t letter_count)
{
    for (size_t i = 0; i < KEYS; i++) {
        keys[i] = (struct key){ STEM, strlen(STEM) };
        for (int left = rand_r(&seed) % 16; left; left--)
            keys[i].bytes[keys[i].length++] = letters[(size_t)rand_r(&seed) % letter_count];
    }
    qsort(keys, KEYS, sizeof *keys, compare);
    key_count = 1;
    for (size_t i = 1; i < KEYS; i++)
        if (compare(&keys[i], &keys[key_count - 1]))
            keys[key_count++] = keys[i];
}

static size_t count_before(const struct buffer *bound)
{
    struct key key = { .length = bound->length };
    memcpy(key.bytes, bound->data, bound->length);
    size_t low = 0, high = key_count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (compare(&keys[middle], &key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

START_TEST(each_key_is_read_once_and_few_are_counted)
{
    size_t alphabet = (size_t)_i % ARRAY_COUNT(alphabets), taken = 0, counted = 0, requests = 0;
    make_keys((unsigned)_i, alphabets[alphabet].letters, alphabets[alphabet].count);
    size_t pages = key_count / PAGE_KEYS;
    struct key_walk walk;
    for (key_walk_begin(&walk, "p/"); !walk.is_done; requests++) {
        ck_assert_uint_lt(requests, 2 * pages);
        ck_assert_uint_eq(count_before(&walk.from), taken);
        size_t count = count_before(&walk.end) - taken;
        counted += count;
        taken += count < PAGE_KEYS ? count : PAGE_KEYS;
        if (count > PAGE_KEYS)
            key_walk_pass_key(&walk, keys[taken - 1].bytes, keys[taken - 1].length, count / PAGE_KEYS);
        else
            key_walk_pass_range(&walk);
    }
    key_walk_clear(&walk);
    ck_assert_uint_eq(taken, key_count);
    size_t counted_without_narrowing = pages * key_count / 2;
    ck_assert_uint_lt(counted, counted_without_narrowing / 8);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("key_walk");
    TCase *tests = tcase_create("key_walk");
    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, each_key_is_read_once_and_few_are_counted, 0, 9);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
