/* allowance.c - shares the memory for work among the threads, see allowance.h */
#include "server/budget/allowance.h"

#include <pthread.h>

#include "common/base/cleanup.h"
#include "server/budget/budget.h"

#define FREE_BYTES ((size_t)512 << 10) /* so a small search neither takes the lock nor waits for large ones */
#define STEP_BYTES ((size_t)128 << 10)
#define NOTABLE_SHARE 16 /* of SHARE_WORK: malloc may keep less for the next search */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for these three */
static pthread_cond_t released = PTHREAD_COND_INITIALIZER;
static size_t common_bytes;
static bool has_large_work;

static thread_local struct allowance {
    size_t bytes, common_bytes; /* all that was taken; its part of the common third */
    bool is_large, is_exceeded;
} own;

size_t allowance_bytes_max(void)
{
    return budget_of(SHARE_WORK) / 3 * 2;
}

/* With the lock. */
static void leave_common(void)
{
    common_bytes -= own.common_bytes;
    own.common_bytes = 0;
    pthread_cond_broadcast(&released);
}

static void await_memory(size_t missing_bytes)
{
    LOCK_SCOPE(&lock);
    while (common_bytes + missing_bytes > budget_of(SHARE_WORK) / 3) {
        if (!has_large_work) {
            own.is_large = has_large_work = true;
            leave_common();
            return;
        }
        pthread_cond_wait(&released, &lock);
    }
    common_bytes += missing_bytes;
    own.common_bytes += missing_bytes;
}

bool allowance_take(size_t bytes)
{
    own.is_exceeded |= own.bytes + bytes > allowance_bytes_max();
    if (own.is_exceeded)
        return false;

    own.bytes += bytes;
    size_t granted_bytes = FREE_BYTES + own.common_bytes;
    if (!own.is_large && own.bytes > granted_bytes)
        await_memory(own.bytes - granted_bytes + STEP_BYTES);
    return true;
}

bool allowance_is_exceeded(void)
{
    return own.is_exceeded;
}

void allowance_release(void)
{
    if (own.bytes > budget_of(SHARE_WORK) / NOTABLE_SHARE)
        budget_note_freed(own.bytes);
    budget_trim_heap();

    if (own.is_large || own.common_bytes) {
        LOCK_SCOPE(&lock);
        has_large_work &= !own.is_large;
        leave_common();
    }
    own = (struct allowance){ 0 };
}
