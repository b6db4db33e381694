/*
 * libc.c - tells watch.h when a plugin sleeps or connects
 *
 * The dynamic linker finds these functions before those of the C library (see sdk.mk). Outside of a slot they only pass
 * the call on.
 */
#undef _FORTIFY_SOURCE /* it defines some of them inline */
#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <sys/select.h>
#include <sys/single_threaded.h>
#include <sys/socket.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#include "sdk/check/watch/watch.h"

#define EXPORTED __attribute__((visibility("default")))
#define REAL(function) (__extension__(typeof(&function)) dlsym(RTLD_NEXT, #function))

/* Rounded up. NULL: for ever. */
static int64_t ms_of(const struct timespec *span)
{
    return span && span->tv_sec < INT32_MAX ? (int64_t)span->tv_sec * 1000 + (span->tv_nsec + 999999) / 1000000
                                            : INT32_MAX;
}

EXPORTED unsigned sleep(unsigned seconds)
{
    return watch_pause(__func__, (int64_t)seconds * 1000) ? 0 : REAL(sleep)(seconds);
}

EXPORTED int usleep(useconds_t us)
{
    return watch_pause(__func__, ((int64_t)us + 999) / 1000) ? 0 : REAL(usleep)(us);
}

EXPORTED int nanosleep(const struct timespec *span, struct timespec *left)
{
    return watch_pause(__func__, ms_of(span)) ? 0 : REAL(nanosleep)(span, left);
}

EXPORTED int thrd_sleep(const struct timespec *span, struct timespec *left)
{
    return watch_pause(__func__, ms_of(span)) ? 0 : REAL(thrd_sleep)(span, left);
}

EXPORTED int clock_nanosleep(clockid_t clock, int flags, const struct timespec *span, struct timespec *left)
{
    struct timespec from = { 0, 0 };
    if (flags & TIMER_ABSTIME)
        clock_gettime(clock, &from);
    return watch_pause(__func__, ms_of(span) - ms_of(&from)) ? 0 : REAL(clock_nanosleep)(clock, flags, span, left);
}

EXPORTED int poll(struct pollfd *fds, nfds_t count, int ms)
{
    return !count && watch_pause(__func__, ms) ? 0 : REAL(poll)(fds, count, ms);
}

EXPORTED int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *span, const sigset_t *mask)
{
    return !count && watch_pause(__func__, ms_of(span)) ? 0 : REAL(ppoll)(fds, count, span, mask);
}

EXPORTED int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *span)
{
    int64_t ms = ms_of(span ? &(struct timespec){ span->tv_sec, span->tv_usec * 1000 } : NULL);
    bool is_idle = !count || (!reads && !writes && !errors);
    return is_idle && watch_pause(__func__, ms) ? 0 : REAL(select)(count, reads, writes, errors, span);
}

EXPORTED int pselect(int count, fd_set *reads, fd_set *writes, fd_set *errors, const struct timespec *span,
                     const sigset_t *mask)
{
    bool is_idle = !count || (!reads && !writes && !errors);
    return is_idle && watch_pause(__func__, ms_of(span)) ? 0 : REAL(pselect)(count, reads, writes, errors, span, mask);
}

/* Without another thread, only the time limit can end such a wait. */
EXPORTED int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until)
{
    if (__libc_single_threaded && watch_pause(__func__, 1))
        return ETIMEDOUT;
    return REAL(pthread_cond_timedwait)(condition, mutex, until);
}

EXPORTED clock_t clock(void)
{
    watch_clock_read();
    return REAL(clock)();
}

EXPORTED int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t bytes)
{
    watch_connection();
    return REAL(connect)(fd, address, bytes);
}
