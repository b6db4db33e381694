/* freeze.c - keeps the database's file as it is for a snapshot, see files.h */
#include "server/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>

#include "common/base/cleanup.h"

/* A snapshot that nobody drops must not let the log grow for ever. */
#define FREEZE_S (24 * 3600)

/* Its time says that there has been no snapshot. Root creates it for the account of the store. */
static int create_file(int directory)
{
    struct stat owner;
    AUTO_FD int file = openat(directory, FREEZE_FILE, O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0)
        return -1;
    bool is_foreign = geteuid() == 0 && (fstat(directory, &owner) || fchown(file, owner.st_uid, owner.st_gid));
    return is_foreign || futimens(file, (struct timespec[2]){ 0 }) ? -1 : steal_fd(&file);
}

int freeze_watch(int directory)
{
    int file = create_file(directory);
    if (file < 0)
        file = openat(directory, FREEZE_FILE, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (file >= 0)
        fcntl(file, F_OFD_SETLK, &(struct flock){ .l_type = F_RDLCK });
    return file;
}

static bool is_frozen(const struct files *files)
{
    struct stat database, freeze;
    return !fstatat(files->directory, DATABASE_FILE, &database, 0) && database.st_nlink > 1 &&
           !fstat(files->freeze, &freeze) && llabs((long long)(time(NULL) - freeze.st_mtime)) < FREEZE_S;
}

bool freeze_begin_checkpoint(const struct files *files)
{
    if (files->freeze < 0)
        return true;
    if (flock(files->freeze, LOCK_SH | LOCK_NB))
        return errno != EWOULDBLOCK;
    if (!is_frozen(files))
        return true;
    freeze_end_checkpoint(files);
    return false;
}

void freeze_end_checkpoint(const struct files *files)
{
    if (files->freeze >= 0)
        flock(files->freeze, LOCK_UN);
}

static bool is_watched(int file)
{
    struct flock lock = { .l_type = F_WRLCK };
    return !fcntl(file, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK;
}

/* A server has the directory locked. */
static bool is_unused(int directory)
{
    return !flock(directory, LOCK_SH | LOCK_NB) && !flock(directory, LOCK_UN);
}

int freeze_begin(int directory)
{
    AUTO_FD int file = openat(directory, FREEZE_FILE, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (file < 0 && errno != ENOENT)
        return -1;
    if (file < 0 || !(is_watched(file) || is_unused(directory))) {
        errno = EPROTO;
        return -1;
    }
    if (flock(file, LOCK_EX) || futimens(file, NULL))
        return -1;
    return steal_fd(&file);
}
