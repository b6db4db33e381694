/* slots.h - bounds how many threads do a costly thing at once. The others wait, and get their turns in order. */
#ifndef SERVER_WORKER_RASTER_SLOTS_H
#define SERVER_WORKER_RASTER_SLOTS_H

#include <pthread.h>
#include <stdint.h>

#include "common/service/support/problem.h"

struct slots {
    pthread_mutex_t mutex;
    unsigned free_count;
    struct waiter *waiters;
};

#define SLOTS_INITIALIZER(count)                 \
    {                                            \
        PTHREAD_MUTEX_INITIALIZER, (count), NULL \
    }

/* 503 `busy` if none is free by this time of the monotonic clock. */
int slots_take(struct slots *slots, int64_t deadline_ms, struct problem *problem);
void slots_give_back(struct slots *slots);

#endif
