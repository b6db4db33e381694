/* room.c - keeps some disk space for the store, see database.h */
#include "core/store/database.h"

#include <fcntl.h>
#include <stddef.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "common/base/text.h"

/* If less than this is free, the disk counts as full. The value is larger than the kept files, so that creating them
 * does not fill the disk. */
#define SHORT_BYTES (8u << 20)

/* Enough of the log for the records of a deletion. SQLite's index of the log grows by 32 KB at a time. */
static const struct kept {
    const char *suffix;
    off_t bytes;
    bool has_header; /* SQLite reads its content */
} files[] = { { "-wal", 4 << 20, true }, { "-shm", 32 << 10, false } };

static bool is_short(const char *path)
{
    struct statvfs disk;
    return !statvfs(path, &disk) && (uint64_t)disk.f_bavail * disk.f_frsize < SHORT_BYTES;
}

static char *kept_path(const char *path, const struct kept *kept)
{
    return text_format("%s%s.kept", path, kept->suffix);
}

static void keep(const char *path, const struct kept *kept)
{
    AUTO_FREE char *own = kept_path(path, kept);
    struct stat status;
    if (!own || (!stat(own, &status) && status.st_size == kept->bytes))
        return;
    AUTO_FD int fd = open(own, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd >= 0 && posix_fallocate(fd, 0, kept->bytes))
        unlink(own);
}

/* Whether the file is ours and empty. SQLite would replay an old log and undo newer changes, so the log's header is
 * erased first. */
static bool is_blank(const char *own, const struct kept *kept)
{
    static const char nothing[32];
    AUTO_FD int fd = kept->has_header ? open(own, O_RDWR | O_NOFOLLOW | O_CLOEXEC) : -1;
    return !kept->has_header ||
           (fd >= 0 && pwrite(fd, nothing, sizeof nothing, 0) == (ssize_t)sizeof nothing && !fdatasync(fd));
}

/* Gives the file to SQLite under its own name. If a file with this name exists, it is in use, or has what a dead
 * process has written. */
static bool lend(const char *path, const struct kept *kept)
{
    AUTO_FREE char *own = kept_path(path, kept);
    AUTO_FREE char *name = text_format("%s%s", path, kept->suffix);
    return own && name && access(name, F_OK) && is_blank(own, kept) && !link(own, name);
}

bool room_prepare(const char *path)
{
    bool full = is_short(path), lent = false;
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        if (full)
            lent |= lend(path, &files[i]);
        else
            keep(path, &files[i]);
    }
    return lent;
}

/* SQLite has no locks on its log, so closing the file here ends none. */
void room_reserve(const char *path)
{
    AUTO_FREE char *name = text_format("%s%s", path, files[0].suffix);
    AUTO_FD int fd = name ? open(name, O_RDWR | O_NOFOLLOW | O_CLOEXEC) : -1;
    if (fd >= 0)
        fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, files[0].bytes);
}

void room_release(const char *path)
{
    for (size_t i = 0; i < ARRAY_COUNT(files) && is_short(path); i++) {
        AUTO_FREE char *own = kept_path(path, &files[i]);
        struct stat status;
        if (own && !stat(own, &status) && status.st_nlink == 1)
            unlink(own);
    }
}

bool room_forget(const char *path)
{
    bool is_gone = true;
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        AUTO_FREE char *own = kept_path(path, &files[i]);
        struct stat status;
        if (!own || (!stat(own, &status) && (status.st_nlink > 1 || unlink(own))))
            is_gone = false;
    }
    return is_gone;
}
