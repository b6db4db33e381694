/* file_lock.c - takes a lock that commands hold only briefly, see file_lock.h */
#include "core/base/file_lock.h"

#include "common/base/flock.h"
#include "core/base/error.h"

#define TIMEOUT_S 60

int file_lock(int fd, int operation, const char *path, memories_error **error)
{
    if (fd >= 0 && !flock_within(fd, operation, TIMEOUT_S * 1000))
        return 0;
    if (errno != EWOULDBLOCK)
        return error_set_errno(error, errno, "can't lock %s", path);

    return error_with_hint(error, MEMORIES_BUSY, FLOCK_BUSY_HINT, FLOCK_BUSY_FORMAT, path, TIMEOUT_S);
}
