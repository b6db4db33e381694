/* files.c - the agent's own files, see files.h */
#include "agent/base/files.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/write.h"

#define OPEN_DIRECTORIES_MAX 16

int file_sync_name(const char *path)
{
    AUTO_FREE char *copy = strdup(path);
    AUTO_FD int fd = copy ? open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    return fd < 0 || fsync(fd) != 0 ? errno : 0;
}

static int make_parent(const char *path)
{
    AUTO_FREE char *copy = strdup(path);
    return copy ? directory_make(dirname(copy)) : ENOMEM;
}

int directory_make(const char *path)
{
    int failed = mkdir(path, 0700) == 0 ? 0 : errno;
    if (failed == ENOENT && *path) {
        failed = make_parent(path);
        if (!failed && mkdir(path, 0700) != 0)
            failed = errno;
    }
    return failed == EEXIST ? 0 : failed ? failed : file_sync_name(path);
}

static int write_file(const char *path, const char *text)
{
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    return fd < 0 || write_all(fd, text, strlen(text)) != 0 || fsync(fd) != 0 ? errno : 0;
}

int file_replace(const char *path, const char *text)
{
    AUTO_FREE char *draft = text_format("%s.new", path);
    int failed = draft ? make_parent(path) : ENOMEM;
    if (failed)
        return failed;
    failed = write_file(draft, text);
    if (!failed && rename(draft, path) != 0)
        failed = errno;
    if (failed)
        unlink(draft);
    return failed ? failed : file_sync_name(path);
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    return remove(path) == 0 || errno == ENOENT ? 0 : -1;
}

int directory_remove(const char *path)
{
    int failed = nftw(path, remove_entry, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
    return !failed || errno == ENOENT ? 0 : errno;
}
