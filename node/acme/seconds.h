/* seconds.h - the clocks in seconds, the unit of the renewal schedule */
#ifndef NODE_ACME_SECONDS_H
#define NODE_ACME_SECONDS_H

#include <stdint.h>

#include "common/base/clock.h"

static inline int64_t now_s(void)
{
    return clock_now_ms() / 1000;
}

/* Seconds since *since_ms, which the first call sets. */
static inline int64_t seconds_since(int64_t *since_ms)
{
    if (!*since_ms)
        *since_ms = clock_monotonic_ms();
    return (clock_monotonic_ms() - *since_ms) / 1000;
}

#endif
