/* limit.c - finds the limit of memory under which the process runs, see budget.h */
#include "server/budget/budget.h"

#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/text.h"

#define FILE_BYTES_MAX 65536
#define NO_LIMIT_BYTES ((unsigned long long)1 << 62) /* version 1 says that with a number */

/* 0 stands for no limit. */
static size_t lesser(size_t one, size_t other)
{
    return one && (!other || one < other) ? one : other;
}

/* The number behind `key` in a file; 0 for "max", and if there is none. */
static size_t read_limit(const char *directory, const char *name, const char *key)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    AUTO_FREE char *text = path ? fs_read(AT_FDCWD, path, FILE_BYTES_MAX, NULL) : NULL;
    const char *at = text ? strstr(text, key) : NULL;
    unsigned long long bytes = at ? strtoull(at + strlen(key), NULL, 10) : 0;
    return bytes < NO_LIMIT_BYTES ? (size_t)MIN(bytes, SIZE_MAX) : 0;
}

/* In a container the mount may be the cgroup itself, whatever its path is. So a level need not exist. */
static size_t limit_in_hierarchy(const char *root, const char *path, bool is_version_2)
{
    AUTO_FREE char *mount = text_format("%s/sys/fs/cgroup%s", root, is_version_2 ? "" : "/memory");
    AUTO_FREE char *directory = mount ? text_format("%s%s/", mount, path) : NULL;
    size_t least = 0;
    for (char *end; directory && (end = strrchr(directory + strlen(mount), '/'));) {
        *end = '\0';
        if (is_version_2) {
            least = lesser(least, read_limit(directory, "memory.max", ""));
            least = lesser(least, read_limit(directory, "memory.high", ""));
        } else {
            least = lesser(least, read_limit(directory, "memory.limit_in_bytes", ""));
        }
    }

    /* Only version 1 tells of the levels above the mount. */
    if (mount && !is_version_2)
        least = lesser(least, read_limit(mount, "memory.stat", "hierarchical_memory_limit "));
    return least;
}

size_t limit_of_cgroup(const char *root)
{
    AUTO_FREE char *path = text_format("%s/proc/self/cgroup", root);
    AUTO_FREE char *lines = path ? fs_read(AT_FDCWD, path, FILE_BYTES_MAX, NULL) : NULL;
    size_t least = 0;
    for (char *rest = lines, *line; (line = strsep(&rest, "\n"));) {
        strsep(&line, ":");
        const char *controllers = strsep(&line, ":");
        if (line && (!*controllers || strstr(controllers, "memory")))
            least = lesser(least, limit_in_hierarchy(root, line, !*controllers));
    }
    return least;
}

void limit_apply(size_t chosen_bytes)
{
    size_t least = lesser(chosen_bytes, limit_of_cgroup(""));
    struct rlimit data;
    if (!getrlimit(RLIMIT_DATA, &data) && data.rlim_cur != RLIM_INFINITY)
        least = lesser(least, (size_t)data.rlim_cur);

    uint64_t machine_bytes = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    budget_set(least, (size_t)MIN(machine_bytes, SIZE_MAX / 4));
}
