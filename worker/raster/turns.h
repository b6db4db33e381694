/* turns.h - large readings take turns, so that many clients at once can't use up the worker's memory */
#ifndef WORKER_RASTER_TURNS_H
#define WORKER_RASTER_TURNS_H

#include <stdint.h>

#include "server/base/problem.h"

/* 503 if none is free by the deadline, which is of the monotonic clock. */
int turn_take(int64_t deadline_ms, struct problem *problem);
void turn_give_back(void);

#endif
