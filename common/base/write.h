/*
 * write.h - writes all of some bytes to a file
 *
 * Static inline, for the reasons in json.h.
 */
#ifndef COMMON_BASE_WRITE_H
#define COMMON_BASE_WRITE_H

#include <errno.h>
#include <stddef.h>
#include <unistd.h>

/* write(2) may write only a part, or be interrupted by a signal. Returns 0, or -1 with errno. */
static inline int write_all(int fd, const void *bytes, size_t count)
{
    const char *from = (const char *)bytes;
    while (count) {
        ssize_t written = write(fd, from, count);
        if (written < 0 && errno == EINTR)
            continue;
        if (written < 0)
            return -1;
        from += written;
        count -= (size_t)written;
    }
    return 0;
}

#endif
