/* cleanup.h - variables that release what they hold at the end of their scope (gcc and clang) */
#ifndef COMMON_BASE_CLEANUP_H
#define COMMON_BASE_CLEANUP_H

#include <json-c/json.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <memories/kit/cleanup.h>

static inline void cleanup_free(void *pointer)
{
    free(*(void **)pointer);
}

static inline void cleanup_fd(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

/* Defines a function for the attribute `cleanup` of a `type *`, which hands it to `release` unless it is NULL. */
#define DEFINE_CLEANUP(name, type, release)  \
    static inline void name(type **variable) \
    {                                        \
        if (*variable)                       \
            release(*variable);              \
    }

DEFINE_CLEANUP(cleanup_lock, pthread_mutex_t, pthread_mutex_unlock)
DEFINE_CLEANUP(cleanup_file, FILE, fclose)

/* Holds a mutex from here to the end of the scope. The value of a `return` is computed while it is held. */
#define LOCK_SCOPE(mutex)                                                      \
    __attribute__((cleanup(cleanup_lock))) pthread_mutex_t *locked_ = (mutex); \
    pthread_mutex_lock(locked_)

/* "unused": clang warns about a variable that is only there to be cleaned up. */
#define AUTO_FREE __attribute__((cleanup(cleanup_free), unused))
#define AUTO_FD __attribute__((cleanup(cleanup_fd), unused))
#define AUTO_FILE __attribute__((cleanup(cleanup_file))) /* for reading: nobody learns whether closing fails */

/* Passes a variable's value out of its scope: `return STEAL(result);` */
#define STEAL(variable)                      \
    __extension__({                          \
        typeof(variable) stolen_ = variable; \
        (variable) = NULL;                   \
        stolen_;                             \
    })

static inline int steal_fd(int *fd)
{
    int stolen = *fd;
    *fd = -1;
    return stolen;
}

/* Runs up to nine steps in their order until one returns non-zero, which is then the result. More do not compile. */
#define FIRST_FAILURE(...) FIRST_FAILURE_OF(__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0, 0, 0)
#define FIRST_FAILURE_OF(a, b, c, d, e, f, g, h, i, end, ...) \
    __extension__((a) ?: (b) ?: (c) ?: (d) ?: (e) ?: (f) ?: (g) ?: (h) ?: (i) ?: 0##end)

#define ARRAY_COUNT(array) (sizeof(array) / sizeof((array)[0]))

#endif
