/* target.c - where a new backup goes, see target.h */
#include "operations/archive/target.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/path.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/archive/format.h"

#define LINKS_MAX 40
#define CHUNK_BYTES (1u << 16)
#define LOOK_MS 100

/* ---- Where the name leads ---- */

static char *directory_of(const char *path)
{
    AUTO_FREE char *copy = strdup(path);
    return copy ? strdup(dirname(copy)) : NULL;
}

static bool is_own_descriptors(const char *directory)
{
    AUTO_FREE char *real = realpath(directory, NULL), *own = realpath("/proc/self/fd", NULL);
    return real && own && !strcmp(real, own);
}

/* Follows links one by one, unlike realpath: the last may lead to a file that is not there yet, or to a descriptor.
 * Sets `path` or `output`. Returns 0 or errno. */
static int follow(struct backup_target *target)
{
    char content[PATH_MAX];
    AUTO_FREE char *path = strdup(target->name);
    for (int links = 0; path && links <= LINKS_MAX; links++) {
        ssize_t length = readlink(path, content, sizeof content - 1);
        if (length < 0) {
            target->path = STEAL(path);
            return 0;
        }
        content[length] = '\0';
        AUTO_FREE char *directory = directory_of(path);
        if (!directory)
            return ENOMEM;
        if (is_own_descriptors(directory)) {
            target->output = (int)strtol(basename(path), NULL, 10);
            return 0;
        }
        free(path);
        path = *content == '/' ? strdup(content) : text_format("%s/%s", directory, content);
    }
    return path ? ELOOP : ENOMEM;
}

static int resolve(struct backup_target *target, memories_error **error)
{
    struct stat info;
    if (!strcmp(target->name, "-")) {
        target->name = "standard output";
        target->output = STDOUT_FILENO;
        return 0;
    }
    if (path_is_address(target->name))
        return error_with_hint(error, MEMORIES_INVALID,
                               "write the URL as ssh://HOST/PATH or s3://BUCKET/PATH; if you mean a local path, put "
                               "./ before it",
                               "the backup destination is neither a file nor a supported URL");
    /* stat, because the kernel refuses links that others have laid in a shared directory, and readlink does not */
    int number = stat(target->name, &info) && (errno != ENOENT || !*target->name) ? errno : follow(target);
    return number ? error_set_errno(error, number, "can't write %s", target->name) : 0;
}

/* ---- What is there ---- */

static int check_output(const struct backup_target *target, memories_error **error)
{
    /* A descriptor that is closed on exec was not inherited: it may be the store's. */
    if (fcntl(target->output, F_GETFD) != 0 || (fcntl(target->output, F_GETFL) & O_ACCMODE) == O_RDONLY)
        return error_set(error, MEMORIES_INVALID, "%s was not opened for writing when this program was started",
                         target->name);
    if (!isatty(target->output))
        return 0;
    return error_with_hint(error, MEMORIES_INVALID, "redirect the output to a file or a pipe, or specify a file",
                           "%s is a terminal, and a backup is binary data", target->name);
}

static int refuse_kind(const struct backup_target *target, mode_t mode, memories_error **error)
{
    const char *kind = S_ISDIR(mode)    ? "a directory"
                       : S_ISFIFO(mode) ? "a named pipe"
                       : S_ISSOCK(mode) ? "a socket"
                                        : "a device";
    error_set(error, MEMORIES_INVALID, "%s already exists, and is not a file but %s", target->name, kind);
    error_hint(error, "%s",
               S_ISDIR(mode) ? "specify a file in that directory" : "specify a file, or - for standard output");
    return MEMORIES_INVALID;
}

static int open_former(struct backup_target *target, memories_error **error)
{
    struct stat info;
    char begin[sizeof BACKUP_MAGIC] = "";
    if (stat(target->path, &info))
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't write %s", target->name);
    if (!S_ISREG(info.st_mode))
        return refuse_kind(target, info.st_mode, error);
    if (!info.st_size)
        return 0;
    target->former = open(target->path, O_RDONLY | O_CLOEXEC);
    if (target->former < 0 || pread(target->former, begin, sizeof begin - 1, 0) < 0)
        return error_set_errno(error, errno, "can't check whether %s is a backup that may be replaced", target->name);
    if (!strcmp(begin, BACKUP_MAGIC))
        return 0;
    return error_with_hint(error, MEMORIES_CONFLICT, "choose another name, or move that file away first",
                           "%s already exists, and is not a backup", target->name);
}

/* ---- The temporary file ---- */

/* It has no name if the file system allows that: then nothing is left if the process is killed. */
static int open_beside(struct backup_target *target, const char *path, memories_error **error)
{
    AUTO_FREE char *directory = directory_of(path), *temporary = text_format("%s.XXXXXX", path);
    if (!directory || !temporary)
        return error_no_memory(error);
    target->fd = open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    if (target->fd >= 0)
        return 0;
    target->fd = mkostemp(temporary, O_CLOEXEC);
    if (target->fd < 0)
        return error_set_errno(error, errno, "can't create a temporary file next to %s", path);
    target->temporary = STEAL(temporary);
    return 0;
}

static int open_spool(struct backup_target *target, const char *spool, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/backup", spool);
    int failed = path ? open_beside(target, path, error) : error_no_memory(error);
    if (target->temporary && !unlink(target->temporary))
        free(STEAL(target->temporary));
    return failed;
}

int backup_target_open(struct backup_target *target, const char *name, const char *spool, memories_error **error)
{
    *target = (struct backup_target)BACKUP_TARGET_INIT;
    target->name = name;
    int failed =
        FIRST_FAILURE(resolve(target, error), target->path ? open_former(target, error) : check_output(target, error));
    if (failed)
        return failed;
    if (target->path && target->path[strlen(target->path) - 1] == '/')
        return error_set_errno(error, ENOENT, "can't write into %s", name);
    return target->path ? open_beside(target, target->path, error) : open_spool(target, spool, error);
}

int backup_target_open_as(struct backup_target *target, const char *path, const char *name, memories_error **error)
{
    *target = (struct backup_target)BACKUP_TARGET_INIT;
    target->name = name;
    int failed = text_keep(&target->path, path) ? open_former(target, error) : error_no_memory(error);
    return failed ? failed : open_beside(target, path, error);
}

void backup_target_close(struct backup_target *target)
{
    if (target->temporary)
        unlink(target->temporary);
    cleanup_fd(&target->fd);
    cleanup_fd(&target->former);
    free(target->temporary);
    free(target->path);
    *target = (struct backup_target)BACKUP_TARGET_INIT;
}

/* ---- Delivering it ---- */

/* Gives the file a temporary name, because a link can't replace the file at `path`. Returns 0, or -1 with errno. */
static int give_name(struct backup_target *target)
{
    if (target->temporary)
        return 0;
    const char *own = SHORT_TEXT(32, "/proc/self/fd/%d", target->fd);
    target->temporary = text_format("%s.%d-%d", target->path, (int)getpid(), target->fd);
    if (!target->temporary)
        return -1;
    unlink(target->temporary); /* left by an earlier process with the same id */
    return linkat(AT_FDCWD, own, AT_FDCWD, target->temporary, AT_SYMLINK_FOLLOW);
}

int backup_target_commit(struct backup_target *target, memories_error **error)
{
    if (fsync(target->fd) || give_name(target) || rename(target->temporary, target->path))
        return error_set_errno(error, errno, "can't write %s", target->name);
    free(STEAL(target->temporary));
    return file_sync_name(target->path, error);
}

static int send_chunk(const struct backup_target *target, const char *bytes, size_t count, const atomic_int *cancel,
                      memories_error **error)
{
    while (count) {
        if (atomic_load(cancel))
            return error_set(error, MEMORIES_CANCELLED, "stopped on request; %s contains only part of the backup",
                             target->name);
        if (poll(&(struct pollfd){ .fd = target->output, .events = POLLOUT }, 1, LOOK_MS) <= 0)
            continue;
        ssize_t written = write(target->output, bytes, count);
        if (written < 0 && errno != EINTR && errno != EAGAIN)
            return error_set_errno(error, errno, "can't write the backup to %s", target->name);
        bytes += written > 0 ? written : 0;
        count -= written > 0 ? (size_t)written : 0;
    }
    return 0;
}

int backup_target_send(struct backup_target *target, const atomic_int *cancel, memories_error **error)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    int failed = chunk ? 0 : error_no_memory(error);
    ssize_t got = 1;
    for (off_t at = 0; !failed && got; at += got) {
        got = pread(target->fd, chunk, CHUNK_BYTES, at);
        failed = got < 0
                     ? error_set_errno(error, errno, "can't read the temporary copy of the backup to write it to %s",
                                       target->name)
                     : send_chunk(target, chunk, (size_t)got, cancel, error);
    }
    /* pipes and sockets have nothing to sync */
    if (!failed && fsync(target->output) && errno != EINVAL && errno != EROFS)
        failed = error_set_errno(error, errno, "can't write the backup to %s", target->name);
    return failed;
}
