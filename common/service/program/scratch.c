/* scratch.c - a program's temporary directory. It holds a lock on it, so one without a lock is abandoned. */
#include "common/service/program/daemon.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"

#define SCRATCH_PREFIX "memories-server-tmp."
#define SCRATCH_ATTEMPTS 5

/* The descriptor; -1 unless the directory is this user's, unlocked and still there. */
static int lock_scratch(const char *path)
{
    struct stat status;
    AUTO_FD int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    bool is_locked = fd >= 0 && !fstat(fd, &status) && status.st_uid == geteuid() && !flock(fd, LOCK_EX | LOCK_NB);
    return is_locked && !access(path, F_OK) ? steal_fd(&fd) : -1;
}

static void remove_abandoned(const char *parent)
{
    AUTO_DIR DIR *directory = opendir(parent);
    for (struct dirent *entry; (entry = entries_next(directory));) {
        char path[SCRATCH_PATH_BYTES];
        if (strncmp(entry->d_name, SCRATCH_PREFIX, strlen(SCRATCH_PREFIX)) ||
            snprintf(path, sizeof path, "%s/%s", parent, entry->d_name) >= (int)sizeof path)
            continue;
        AUTO_FD int lock = lock_scratch(path);
        if (lock >= 0)
            fs_remove_tree(path, NULL);
    }
}

int scratch_ensure(struct scratch *scratch, struct problem *problem)
{
    if (*scratch->path)
        return 0;
    const char *parent = secure_getenv("TMPDIR");
    if (!parent || *parent != '/' || strlen(parent) + sizeof "/" SCRATCH_PREFIX "XXXXXX" > sizeof scratch->path)
        parent = "/tmp";
    remove_abandoned(parent);
    /* Another program may take the directory for abandoned before it is locked. */
    for (int attempt = 0; attempt < SCRATCH_ATTEMPTS; attempt++) {
        snprintf(scratch->path, sizeof scratch->path, "%s/" SCRATCH_PREFIX "XXXXXX", parent);
        if (!mkdtemp(scratch->path))
            break;
        if ((scratch->lock = lock_scratch(scratch->path)) >= 0)
            return 0;
        rmdir(scratch->path);
    }
    *scratch->path = '\0';
    return FAIL(problem, "can't create a directory in %s: %m; set TMPDIR to a writable directory", parent);
}

void scratch_remove(struct scratch *scratch)
{
    if (!*scratch->path)
        return;
    fs_remove_tree(scratch->path, NULL);
    close(scratch->lock);
    *scratch->path = '\0';
}
