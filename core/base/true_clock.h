/* true_clock.h - the time that others agree with, for the dates of certificates */
#ifndef CORE_BASE_TRUE_CLOCK_H
#define CORE_BASE_TRUE_CLOCK_H

#include "common/base/clock.h"

/* This machine's clock may be wrong, so this one follows the services that it speaks with, as soon as one has told its
 * time. Until then it is the same as clock_now_ms. */
int64_t clock_true_ms(void);
enum clock_lesson {
    CLOCK_AGREES,  /* the two clocks agree, or this was known */
    CLOCK_LEARNT,  /* clock_true_ms() follows the service from now on */
    CLOCK_REFUSED, /* the difference is too large to be believed; returned once for each process */
};
/* service_ms: the present time according to a service that has proved its identity. */
enum clock_lesson clock_learn(int64_t service_ms);
/* For tests: sets how far clock_true_ms() is ahead of clock_now_ms(). If MEMORIES_CLOCK_OFFSET_S is set in the
 * environment, it gives this at the start, and clock_learn does nothing. */
void clock_set_offset_ms(int64_t offset_ms);

#endif
