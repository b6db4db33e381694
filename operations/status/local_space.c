/* local_space.c - measures a file system of this machine without starting a program, see local_space.h */
#include "operations/status/local_space.h"

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

/* Rounded up, as in df. */
static int percent_used(uintmax_t used, uintmax_t available)
{
    uintmax_t total = used + available;
    return total ? (int)((100 * used + total - 1) / total) : 0;
}

static uintmax_t kib_of(uintmax_t blocks, const struct statvfs *disk)
{
    return (blocks * disk->f_frsize + 1023) / 1024;
}

/* NULL on failure, and before Linux 5.8. */
static char *find_mount_point(const char *directory)
{
    AUTO_FREE char *path = realpath(directory, NULL);
    struct statx info;
    while (path && *path) {
        if (statx(AT_FDCWD, path, 0, 0, &info) || !(info.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT))
            return NULL;
        if (info.stx_attributes & STATX_ATTR_MOUNT_ROOT)
            return STEAL(path);

        *strrchr(path, '/') = '\0';
    }
    return path ? strdup("/") : NULL;
}

/* Leaves a number unchanged if the kernel does not report it. */
static void read_memory(long long *size_kib, long long *available_kib)
{
    AUTO_FILE FILE *file = fopen("/proc/meminfo", "re");
    char line[128];
    while (file && fgets(line, sizeof line, file)) {
        sscanf(line, "MemTotal: %15lld", size_kib);
        sscanf(line, "MemAvailable: %15lld", available_kib);
    }
}

char *local_space_measure(const char *directory, int low_percent)
{
    struct statvfs disk;
    if (statvfs(directory, &disk) || disk.f_bfree > disk.f_blocks || disk.f_ffree > disk.f_files)
        return NULL;

    int bytes_percent = percent_used(disk.f_blocks - disk.f_bfree, disk.f_bavail);
    int inodes_percent = percent_used(disk.f_files - disk.f_ffree, disk.f_ffree);
    if (bytes_percent >= low_percent || inodes_percent >= low_percent)
        return NULL;

    long long memory_kib = -1;
    long long available_kib = -1;
    read_memory(&memory_kib, &available_kib);

    AUTO_FREE char *mount_point = find_mount_point(directory);
    if (!mount_point || memory_kib < 0 || available_kib < 0)
        return NULL;

    return text_format("=space %ju %ju %d %d 0 %s\n=memory %lld %lld\n", kib_of(disk.f_blocks, &disk),
                       kib_of(disk.f_bavail, &disk), bytes_percent, inodes_percent, text_make_printable(mount_point),
                       memory_kib, available_kib);
}
