/* condition.c - condition variables whose timed waits do not depend on the time of day, which may jump */
#include "common/base/condition.h"

void condition_init(pthread_cond_t *condition)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(condition, &attributes);
    pthread_condattr_destroy(&attributes);
}

struct timespec condition_deadline(int64_t ms)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    int64_t ns = now.tv_nsec + ms * 1000000;
    return (struct timespec){ .tv_sec = now.tv_sec + (time_t)(ns / 1000000000), .tv_nsec = (long)(ns % 1000000000) };
}

void condition_wait(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t ms)
{
    struct timespec deadline = condition_deadline(ms);
    pthread_cond_timedwait(condition, mutex, &deadline);
}
