/* condition.h - condition variables whose timed waits do not depend on the time of day, which may jump */
#ifndef COMMON_BASE_CONDITION_H
#define COMMON_BASE_CONDITION_H

#include <pthread.h>
#include <stdint.h>
#include <time.h>

/* Its deadlines are times of CLOCK_MONOTONIC. */
static inline void condition_init(pthread_cond_t *condition)
{
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(condition, &attributes);
    pthread_condattr_destroy(&attributes);
}

/* The deadline for pthread_cond_timedwait that is `ms` from now. */
static inline struct timespec condition_deadline(int64_t ms)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    int64_t ns = now.tv_nsec + ms * 1000000;
    return (struct timespec){ .tv_sec = now.tv_sec + (time_t)(ns / 1000000000), .tv_nsec = (long)(ns % 1000000000) };
}

#endif
