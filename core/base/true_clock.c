/* true_clock.c - the time that others agree with, see true_clock.h */
#include "core/base/true_clock.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "common/base/text.h"

/* Services tell whole seconds, and their answers take some time, so smaller differences mean nothing. */
#define OFFSET_LEAST_MS 5000
/* If the difference were larger, this machine would have refused the service's certificate. So the answer is wrong, and
 * not the clock. */
#define OFFSET_MOST_MS (INT64_C(30) * 24 * 3600 * 1000)

static _Atomic int64_t offset_ms;
static atomic_bool is_fixed, has_refused;
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void read_environment(void)
{
    const char *seconds = text_of_variable("MEMORIES_CLOCK_OFFSET_S");
    if (seconds)
        clock_set_offset_ms(strtoll(seconds, NULL, 10) * 1000);
}

void clock_set_offset_ms(int64_t ms)
{
    atomic_store(&offset_ms, ms);
    atomic_store(&is_fixed, true);
}

int64_t clock_true_ms(void)
{
    pthread_once(&once, read_environment);
    return clock_now_ms() + atomic_load(&offset_ms);
}

enum clock_lesson clock_learn(int64_t service_ms)
{
    pthread_once(&once, read_environment);
    int64_t found_ms = service_ms - clock_now_ms(), known_ms = atomic_load(&offset_ms);
    if (atomic_load(&is_fixed) || llabs(found_ms - known_ms) < OFFSET_LEAST_MS)
        return CLOCK_AGREES;
    if (llabs(found_ms) > OFFSET_MOST_MS)
        return atomic_exchange(&has_refused, true) ? CLOCK_AGREES : CLOCK_REFUSED;
    bool is_right = llabs(found_ms) < OFFSET_LEAST_MS; /* this machine's clock was corrected in the meantime */
    atomic_store(&offset_ms, is_right ? 0 : found_ms);
    return is_right ? CLOCK_AGREES : CLOCK_LEARNT;
}
