/* test_slots.c - a slot is refused at the deadline, and no more threads have one than there are */
#include <check.h>
#include <sched.h>
#include <stdatomic.h>

#include "common/base/clock.h"
#include "server/worker/raster/slots.h"

#define THREADS 6
#define PATIENCE_MS 100000

static struct slots slots = SLOTS_INITIALIZER(2);
static atomic_int holders, mistakes;

static void *take_often(void *unused)
{
    struct problem problem;
    for (int round = 0; round < 50; round++) {
        mistakes += slots_take(&slots, clock_monotonic_ms() + PATIENCE_MS, &problem) || ++holders > 2;
        sched_yield();
        holders--;
        slots_give_back(&slots);
    }
    return NULL;
}

START_TEST(slots_are_neither_lost_nor_gained)
{
    struct problem problem;
    ck_assert(!slots_take(&slots, 0, &problem) && !slots_take(&slots, 0, &problem));
    ck_assert_int_eq(slots_take(&slots, clock_monotonic_ms() + 20, &problem), 503);
    slots_give_back(&slots);
    slots_give_back(&slots);

    pthread_t threads[THREADS];
    for (int i = 0; i < THREADS; i++)
        ck_assert(!pthread_create(&threads[i], NULL, take_often, NULL));
    for (int i = 0; i < THREADS; i++)
        pthread_join(threads[i], NULL);
    ck_assert(!mistakes && slots.free_count == 2 && !slots.waiters);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("slots");
    TCase *tests = tcase_create("slots");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, slots_are_neither_lost_nor_gained);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
