/* keeper.c - whether a program looks after the deployments of a state directory, see keeper.h */
#include "operations/context/keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"

/* How many contexts of this process have the lock of a state directory. */
static atomic_int keeper_count;

static char *lock_path(const memories_context *context)
{
    return text_format("%s/care.lock", context->state_dir);
}

/* A lock of the open file, unlike one of the process, survives when keeper_runs closes the same file. */
static struct flock whole_file(void)
{
    return (struct flock){ .l_type = F_WRLCK, .l_whence = SEEK_SET };
}

bool keeper_runs(const memories_context *context)
{
    AUTO_FREE char *path = lock_path(context);
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    struct flock lock = whole_file();
    return fd >= 0 && fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool keeper_is_this_process(void)
{
    return keeper_count > 0;
}

void keeper_end(memories_context *context)
{
    if (context->keeper_fd >= 0)
        keeper_count--;
    cleanup_fd(&context->keeper_fd);
}

static int refuse(const memories_context *context, const char *path, int reason, memories_error **error)
{
    if (reason == EAGAIN) {
        error_set(error, MEMORIES_BUSY, "another process looks after the deployments of %s", context->state_dir);
        error_hint(error, "one is enough; to replace it, end the process that has %s open", path);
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
    if (context->keeper_fd >= 0)
        return 0;
    AUTO_FREE char *path = lock_path(context);
    if (!path)
        return error_no_memory(error);
    AUTO_FD int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    struct flock lock = whole_file();
    if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) != 0)
        return refuse(context, path, errno, error);
    context->keeper_fd = fd;
    fd = -1;
    keeper_count++;
    store_stay_open(context->store);
    return 0;
}
