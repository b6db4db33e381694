/* directory.c - whether a directory can take backups, see directory.h */
#include "agent/backups/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <sys/statvfs.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/product/own_files.h"

#define MIB_BYTES (INT64_C(1) << 20)

/* Returns 0 or an errno. */
static int mark(const char *directory)
{
    AUTO_FREE char *marker = text_format("%s/" BACKUPS_MARKER, directory);
    if (!marker)
        return ENOMEM;
    AUTO_FD int fd = open(marker, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd >= 0 ? fs_sync_name(marker) : errno == EEXIST ? 0 : errno;
}

bool directory_claim(const char *directory, char **why)
{
    int failed = FIRST_FAILURE(fs_make_directory(directory, 0700, FS_SYNC_NAME, NULL), mark(directory));
    if (failed)
        *why = text_format("can't write to %s: %s (give the agent's user write access, or change backup.to)", directory,
                           strerror(failed));
    return !failed;
}

bool directory_is_marked(const char *directory, char **why)
{
    AUTO_FREE char *marker = text_format("%s/" BACKUPS_MARKER, directory);
    if (!marker)
        return false;
    if (access(marker, F_OK) == 0)
        return true;
    if (errno != ENOENT)
        *why = text_format("can't read the directory %s: %s", directory, strerror(errno));
    else if (access(directory, F_OK) != 0)
        *why = text_format("the backup directory %s is missing (mount its disk; if the directory was removed, create "
                           "it again with the empty file " BACKUPS_MARKER ")",
                           directory);
    else
        *why = text_format("%s is not the directory that received the earlier backups (mount its disk; to use it as "
                           "a new backup directory, create the empty file %s)",
                           directory, marker);
    return false;
}

bool directory_has_room(const char *directory, int64_t bytes, char **why)
{
    struct statvfs disk;
    if (statvfs(directory, &disk) != 0 || !disk.f_blocks) /* some file systems in user space tell no size */
        return true;
    uint64_t free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
    if (free_bytes >= (uint64_t)bytes)
        return true;
    *why = text_format("the disk of %s has %" PRIu64 " MiB free, and about %" PRId64
                       " MiB are needed (free some space there)",
                       directory, free_bytes / MIB_BYTES, (bytes + MIB_BYTES - 1) / MIB_BYTES);
    return false;
}

/* What the library appends to a backup's name until the file is whole: six characters of mkstemp, or PID-FD. */
static bool is_draft_ending(const char *ending)
{
    return fnmatch(".@([[:alnum:]][[:alnum:]][[:alnum:]][[:alnum:]][[:alnum:]][[:alnum:]]|+([0-9])-+([0-9]))", ending,
                   FNM_EXTMATCH) == 0;
}

/* If the backup exists, such a file is somebody else's. */
void directory_remove_drafts(const char *path)
{
    const char *slash = strrchr(path, '/');
    if (!slash || access(path, F_OK) == 0)
        return;
    AUTO_FREE char *directory = strndup(path, (size_t)(slash - path) + 1);
    AUTO_DIR DIR *entries = directory ? opendir(directory) : NULL;
    size_t length = strlen(slash + 1);
    for (const struct dirent *entry; (entry = entries_next(entries));)
        if (strncmp(entry->d_name, slash + 1, length) == 0 && is_draft_ending(entry->d_name + length))
            unlinkat(dirfd(entries), entry->d_name, 0);
}
