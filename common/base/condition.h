/* condition.h - condition variables whose timed waits do not depend on the time of day, which may jump */
#ifndef COMMON_BASE_CONDITION_H
#define COMMON_BASE_CONDITION_H

#include <pthread.h>
#include <stdint.h>
#include <time.h>

/* Its deadlines are times of CLOCK_MONOTONIC. */
void condition_init(pthread_cond_t *condition);

/* The deadline for pthread_cond_timedwait that is `ms` from now. */
struct timespec condition_deadline(int64_t ms);
/* Waits once, for at most so long. */
void condition_wait(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t ms);

#endif
