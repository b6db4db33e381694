/* care_lock.c - whether a program looks after the deployments of a state directory, see care_lock.h */
#include "operations/context/care_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>

#include "core/base/error.h"

/* How many contexts of this process have the lock of a state directory. */
static atomic_int held_count;

static char *lock_path(const memories_context *context)
{
    return text_format("%s/care.lock", context->state_dir);
}

/* A lock of the open file, unlike one of the process, survives when care_lock_is_held closes the same file. */
static const struct flock whole_file = { .l_type = F_WRLCK, .l_whence = SEEK_SET };

bool care_lock_is_held(const memories_context *context)
{
    AUTO_FREE char *path = lock_path(context);
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    struct flock lock = whole_file;
    return fd >= 0 && fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool care_lock_is_ours(void)
{
    return held_count > 0;
}

void care_lock_release(memories_context *context)
{
    if (context->care_lock_fd >= 0)
        held_count--;
    cleanup_fd(&context->care_lock_fd);
}

static int refuse(const memories_context *context, const char *path, int reason, memories_error **error)
{
    if (reason == EAGAIN) {
        error_set(error, MEMORIES_BUSY, "another process already manages the deployments of %s", context->state_dir);
        error_hint(error,
                   "only one process can manage these deployments; to replace the running process, stop the "
                   "process that has the file %s open",
                   path);
        return MEMORIES_BUSY;
    }
    error_set(error, MEMORIES_FAILED, "can't lock the state directory");
    error_where(error, "%s", path);
    error_cause(error, "%s", strerror(reason));
    return MEMORIES_FAILED;
}

int memories_care_begin(memories_context *context, memories_error **error)
{
    context_begin(context);
    if (context_check(context, error))
        return MEMORIES_INVALID;
    if (!context_store(context, error)) /* it creates the directory */
        return MEMORIES_FAILED;
    if (context->care_lock_fd >= 0)
        return 0;
    AUTO_FREE char *path = lock_path(context);
    if (!path)
        return error_no_memory(error);
    AUTO_FD int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct flock lock = whole_file;
    if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) != 0)
        return refuse(context, path, errno, error);
    context->care_lock_fd = steal_fd(&fd);
    held_count++;
    store_stay_open(context->store);
    return 0;
}
