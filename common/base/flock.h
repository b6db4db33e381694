/* flock.h - a file lock whose wait ends */
#ifndef COMMON_BASE_FLOCK_H
#define COMMON_BASE_FLOCK_H

#include <errno.h>
#include <sys/file.h>

#include "common/base/clock.h"

#define FLOCK_POLL_MS 2

/* The error after a wait in vain. The arguments of the format are the path and the seconds. */
#define FLOCK_BUSY_FORMAT "%s has been locked by another command for %d s"
#define FLOCK_BUSY_HINT "continue or end that command, which may be suspended, and try again"

/* As flock, but fails with EWOULDBLOCK after this time: the holder may be suspended. */
static inline int flock_within(int fd, int operation, int64_t timeout_ms)
{
    int64_t deadline_ms = clock_monotonic_ms() + timeout_ms;
    while (flock(fd, operation | LOCK_NB)) {
        if (errno != EWOULDBLOCK || clock_monotonic_ms() >= deadline_ms)
            return -1;
        clock_wait(FLOCK_POLL_MS, NULL);
    }
    return 0;
}

#endif
