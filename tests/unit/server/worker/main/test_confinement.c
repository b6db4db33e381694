/* test_confinement.c - a confined process writes only where it may, and gets only so much memory */
#include <check.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/service/program/daemon.h"
#include "server/worker/main/serve.h"
#include "tests/unit/support/skip.h"
#include "tests/unit/support/valgrind.h"

static struct scratch top;
static struct problem problem;

/* These two run in the parent, which is not confined. */
static void set_up(void)
{
    ck_assert(!scratch_ensure(&top, &problem));
}

static void tear_down(void)
{
    scratch_remove(&top);
}

static bool can_write(const char *path)
{
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT, 0600);
    return fd >= 0;
}

START_TEST(it_writes_only_below_its_directories)
{
    bool has_landlock;
    ck_assert(!chdir(top.path) && !mkdir("cache", 0700) && !mkdir("scratch", 0700) && can_write("notes"));
    ck_assert(!confine_writing("cache", "scratch", &has_landlock, &problem));
    ck_assert(can_write("cache/a") && !rename("cache/a", "cache/b") && can_write("scratch/a"));
    ck_assert(!fs_remove_tree("scratch", NULL));
    if (!has_landlock) {
        skip_part("this kernel has no Landlock");
        return;
    }
    ck_assert(!can_write("notes") && !can_write("other") && unlink("notes") && link("notes", "cache/notes"));
    ck_assert(!symlink("../notes", "cache/link") && !can_write("cache/link"));
}
END_TEST

static bool can_map(size_t bytes)
{
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return memory != MAP_FAILED && !munmap(memory, bytes);
}

START_TEST(memory_is_limited)
{
    if (skip_part_if(is_under_valgrind(), "valgrind does not apply a limit on memory"))
        return;
    ck_assert(can_map(80 << 20));
    ck_assert(!confine_memory(64, &problem));
    ck_assert(can_map(48 << 20) && !can_map(80 << 20));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("confinement");
    TCase *tests = tcase_create("confinement");
    tcase_add_unchecked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, it_writes_only_below_its_directories);
    tcase_add_test(tests, memory_is_limited);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_set_fork_status(runner, CK_FORK);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
