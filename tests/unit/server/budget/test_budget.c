/* test_budget.c - which limit the budget follows, and how searches share it */
#include "common/base/fs.h"
#include "server/budget/allowance.h"
#include "server/budget/budget.h"
#include "tests/unit/server/store/fixture.h"

#define MIB ((size_t)1 << 20)
#define THREADS 8

static const struct {
    const char *groups;
    const char *files[3][2]; /* below /sys/fs/cgroup */
    size_t limit;
} cgroups[] = {
    { "0::/a/b\n", { { "a/b/memory.max", "max\n" } }, 0 },
    { "0::/a/b\n", { { "a/b/memory.max", "300\n" }, { "a/memory.max", "200\n" }, { "c/memory.max", "100\n" } }, 200 },
    { "0::/a\n", { { "a/memory.max", "300\n" }, { "a/memory.high", "250\n" } }, 250 },
    { "0::/\n", { { "memory.max", "300\n" } }, 300 },
    { "4:memory:/a\n0::/\n", { { "memory/a/memory.limit_in_bytes", "9223372036854771712\n" } }, 0 },
    { "5:cpu:/b\n4:memory:/a\n", { { "memory/a/memory.limit_in_bytes", "300\n" } }, 300 },
    { "4:memory:/docker/1\n", { { "memory/memory.limit_in_bytes", "300\n" } }, 300 },
    { "4:memory:/\n", { { "memory/memory.stat", "cache 1\nhierarchical_memory_limit 200\n" } }, 200 },
};

static void write_text(const char *path, const char *text)
{
    ck_assert(!fs_make_directory(SHORT_TEXT(128, "%.*s", (int)(strrchr(path, '/') - path), path), 0700, 0, NULL));
    write_file(path, text, strlen(text));
}

START_TEST(the_least_limit_of_the_cgroup_and_its_parents_counts)
{
    write_text("proc/self/cgroup", cgroups[_i].groups);
    for (size_t i = 0; i < ARRAY_COUNT(cgroups[_i].files) && cgroups[_i].files[i][0]; i++)
        write_text(SHORT_TEXT(128, "sys/fs/cgroup/%s", cgroups[_i].files[i][0]), cgroups[_i].files[i][1]);
    ck_assert_uint_eq(limit_of_cgroup("."), cgroups[_i].limit);
}

START_TEST(without_a_limit_indexes_leave_the_machine_to_others)
{
    budget_set(0, 2048 * MIB);
    ck_assert_uint_eq(budget_of(SHARE_INDEXES), 128 * MIB);
    budget_set(1024 * MIB, 2048 * MIB);
    ck_assert_uint_eq(budget_of(SHARE_INDEXES), 256 * MIB);
}

static atomic_size_t held_mib;
static atomic_bool is_wrong;

static void *work(void *unused)
{
    for (int round = 0; round < 20; round++) {
        size_t mib = 0;
        for (; allowance_take(MIB); mib++) {
            is_wrong |= ++held_mib > budget_of(SHARE_WORK) / MIB + THREADS;
            sched_yield();
        }
        is_wrong |= mib != allowance_bytes_max() / MIB || !allowance_is_exceeded();
        held_mib -= mib;
        allowance_release();
    }
    return NULL;
}

START_TEST(large_searches_take_turns)
{
    budget_set(256 * MIB, SIZE_MAX);
    pthread_t threads[THREADS];
    for (size_t i = 0; i < THREADS; i++)
        ck_assert(!pthread_create(&threads[i], NULL, work, NULL));
    for (size_t i = 0; i < THREADS; i++)
        pthread_join(threads[i], NULL);
    ck_assert(!is_wrong);
}

int main(void)
{
    TCase *tests = new_case();
    tcase_add_loop_test(tests, the_least_limit_of_the_cgroup_and_its_parents_counts, 0, ARRAY_COUNT(cgroups));
    tcase_add_test(tests, without_a_limit_indexes_leave_the_machine_to_others);
    tcase_add_test(tests, large_searches_take_turns);
    return run_case("budget", tests);
}
