/* folder.c - the files of segments, see folder.h */
#include "server/index/segment/folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"

#define SUFFIX ".segment"
/* More than the store's reserve and log (store/room.c): what it gives up for deletions must not go to the index. */
#define SPARE_BYTES ((uint64_t)96 << 20)

struct path {
    char text[sizeof INDEX_FOLDER "/0123456789abcdef" SUFFIX];
};

static struct path path_of(uint64_t name)
{
    struct path path;
    snprintf(path.text, sizeof path.text, INDEX_FOLDER "/%016" PRIx64 SUFFIX, name);
    return path;
}

int folder_create(int directory, uint64_t *name)
{
    if (getrandom(name, sizeof *name, 0) != sizeof *name)
        return -1;
    if (mkdirat(directory, INDEX_FOLDER, 0700) && errno != EEXIST)
        return -1;
    return openat(directory, path_of(*name).text, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
}

int folder_open(int directory, uint64_t name)
{
    return openat(directory, path_of(name).text, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}

void folder_remove(int directory, uint64_t name)
{
    unlinkat(directory, path_of(name).text, 0);
}

bool folder_sync_file(int directory, uint64_t name)
{
    AUTO_FD int file = folder_open(directory, name);
    return file >= 0 && !fsync(file);
}

static int open_folder(int directory)
{
    return openat(directory, INDEX_FOLDER, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

bool folder_sync(int directory)
{
    AUTO_FD int folder = open_folder(directory);
    return folder >= 0 && !fsync(folder) && !fsync(directory);
}

uint64_t folder_room(int directory)
{
    uint64_t room = UINT64_MAX;
    struct statvfs disk;
    if (!fstatvfs(directory, &disk) && disk.f_blocks) {
        uint64_t available = (uint64_t)disk.f_bavail * disk.f_frsize;
        room = available - MIN(available, SPARE_BYTES);
    }
    struct rlimit limit; /* beyond it, SIGXFSZ would end the process */
    return getrlimit(RLIMIT_FSIZE, &limit) ? room : MIN(room, limit.rlim_cur);
}

void folder_sweep(int directory, uint64_t *kept, size_t count)
{
    AUTO_FD int folder = open_folder(directory);
    DIR *listing = folder < 0 ? NULL : fdopendir(folder);
    if (!listing)
        return;
    folder = -1;
    array_sort(kept, count, sizeof *kept, compare_uint64);
    for (const struct dirent *entry; (entry = readdir(listing));) {
        char *suffix;
        uint64_t name = strtoull(entry->d_name, &suffix, 16);
        if (!strcmp(suffix, SUFFIX) && !(count && bsearch(&name, kept, count, sizeof name, compare_uint64)))
            folder_remove(directory, name);
    }
    closedir(listing);
}
