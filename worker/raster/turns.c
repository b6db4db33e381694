/* turns.c - large readings take turns, see turns.h */
#include "worker/raster/turns.h"

#include <pthread.h>
#include <stdbool.h>
#include <time.h>

#define TURNS 4

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t freed = PTHREAD_COND_INITIALIZER;
static int free_count = TURNS;

int turn_take(int64_t deadline_ms, struct problem *problem)
{
    const struct timespec deadline = { .tv_sec = deadline_ms / 1000, .tv_nsec = deadline_ms % 1000 * 1000000 };
    pthread_mutex_lock(&lock);
    while (!free_count && !pthread_cond_clockwait(&freed, &lock, CLOCK_MONOTONIC, &deadline))
        continue;
    bool is_free = free_count;
    free_count -= is_free;
    pthread_mutex_unlock(&lock);
    return is_free ? 0 : problem_set(problem, 503, "busy", "the worker is reading other large boxes; try again later");
}

void turn_give_back(void)
{
    pthread_mutex_lock(&lock);
    free_count++;
    pthread_cond_signal(&freed);
    pthread_mutex_unlock(&lock);
}
