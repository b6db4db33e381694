/* directories.c - the server's directories, see directories.h */
#include "server/main/directories.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/cleanup.h"
#include "server/base/failure.h"
#include "server/store/files.h"
#include "server/store/store.h"

#define SCRATCH_PREFIX "memories-server-tmp."
#define SCRATCH_ATTEMPTS 5
#define OPEN_DIRECTORIES_MAX 8

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *place)
{
    (void)status;
    (void)type;
    (void)place;
    return remove(path);
}

static bool remove_tree(const char *path)
{
    return !nftw(path, remove_entry, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) || errno == ENOENT;
}

/* ---- The data directory ---- */

struct layout {
    char store[PATH_MAX], snapshot[PATH_MAX];
    char draft[PATH_MAX]; /* a snapshot that is being made or removed, so that one under its own name is whole */
    int lock;             /* on the data directory */
};

static void unlock_layout(struct layout *layout)
{
    cleanup_fd(&layout->lock);
}

#define AUTO_LAYOUT __attribute__((cleanup(unlock_layout)))

static int lock_layout(const char *data, struct layout *layout, struct problem *problem)
{
    layout->lock = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (layout->lock < 0 || flock(layout->lock, LOCK_EX))
        return FAIL(problem, "--data %s: %m", data);
    if (snprintf(layout->store, PATH_MAX, "%s/notes", data) >= PATH_MAX ||
        snprintf(layout->snapshot, PATH_MAX, "%s/notes.snapshot", data) >= PATH_MAX ||
        snprintf(layout->draft, PATH_MAX, "%s/notes.draft", data) >= PATH_MAX)
        return FAIL(problem, "--data: the path is too long");
    return remove_tree(layout->draft) ? 0 : FAIL(problem, "can't remove %s: %m", layout->draft);
}

static bool is_missing(const char *path)
{
    return access(path, F_OK) && errno == ENOENT;
}

static int move(const struct layout *layout, const char *from, const char *to, struct problem *problem)
{
    return rename(from, to) || fsync(layout->lock) ? FAIL(problem, "can't rename %s to %s: %m", from, to) : 0;
}

int data_find_store(const char *data, char store[PATH_MAX], struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    if (lock_layout(data, &layout, problem))
        return problem->status;
    memcpy(store, layout.store, PATH_MAX);
    if (is_missing(layout.store) && !is_missing(layout.snapshot))
        return move(&layout, layout.snapshot, layout.store, problem);
    return 0;
}

static int drop_snapshot(const struct layout *layout, struct problem *problem)
{
    if (is_missing(layout->snapshot))
        return 0;
    if (move(layout, layout->snapshot, layout->draft, problem))
        return problem->status;
    return remove_tree(layout->draft) ? 0 : FAIL(problem, "can't remove %s: %m", layout->draft);
}

int data_count_notes(const char *data, int64_t *notes, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    *notes = 0;
    if (lock_layout(data, &layout, problem))
        return problem->status;
    if (!is_missing(layout.store))
        return store_count(layout.store, notes, problem);
    return is_missing(layout.snapshot) ? 0 : store_count(layout.snapshot, notes, problem);
}

/* Reading the copy has left SQLite's log, which is empty, and its index. */
static int tidy_draft(const struct layout *layout, struct problem *problem)
{
    static const char *const left[] = { WAL_FILE, DATABASE_FILE "-shm" };
    AUTO_FD int draft = open(layout->draft, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    for (size_t i = 0; i < ARRAY_COUNT(left); i++)
        if (draft < 0 || (unlinkat(draft, left[i], 0) && errno != ENOENT))
            return FAIL(problem, "can't remove %s/%s: %m", layout->draft, left[i]);
    return 0;
}

int data_make_snapshot(const char *data, int64_t *notes, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    *notes = 0;
    if (lock_layout(data, &layout, problem))
        return problem->status;
    if (is_missing(layout.store))
        return is_missing(layout.snapshot) ? 0 : store_count(layout.snapshot, notes, problem);
    if (drop_snapshot(&layout, problem) || store_snapshot(layout.store, layout.draft, problem) ||
        store_count(layout.draft, notes, problem) || tidy_draft(&layout, problem) ||
        move(&layout, layout.draft, layout.snapshot, problem)) {
        remove_tree(layout.draft);
        return problem->status;
    }
    return 0;
}

int data_drop_snapshot(const char *data, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    if (lock_layout(data, &layout, problem))
        return problem->status;
    return is_missing(layout.store) ? 0 : drop_snapshot(&layout, problem);
}

/* ---- The temporary directory: its server holds a lock on it, so one without a lock is abandoned ---- */

/* The descriptor; -1 unless the directory is this user's, unlocked and still there. */
static int lock_scratch(const char *path)
{
    struct stat status;
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (fd >= 0 && !fstat(fd, &status) && status.st_uid == geteuid() && !flock(fd, LOCK_EX | LOCK_NB) &&
        !is_missing(path))
        return fd;
    cleanup_fd(&fd);
    return -1;
}

static void remove_abandoned(const char *parent)
{
    DIR *directory = opendir(parent);
    if (!directory)
        return;
    for (struct dirent *entry; (entry = readdir(directory));) {
        char path[SCRATCH_PATH_BYTES];
        if (strncmp(entry->d_name, SCRATCH_PREFIX, strlen(SCRATCH_PREFIX)) ||
            snprintf(path, sizeof path, "%s/%s", parent, entry->d_name) >= (int)sizeof path)
            continue;
        AUTO_FD int lock = lock_scratch(path);
        if (lock >= 0)
            remove_tree(path);
    }
    closedir(directory);
}

int scratch_ensure(struct scratch *scratch, struct problem *problem)
{
    if (*scratch->path)
        return 0;
    const char *parent = secure_getenv("TMPDIR");
    if (!parent || *parent != '/' || strlen(parent) + sizeof "/" SCRATCH_PREFIX "XXXXXX" > sizeof scratch->path)
        parent = "/tmp";
    remove_abandoned(parent);
    /* Another server may take the directory for abandoned before it is locked. */
    for (int attempt = 0; attempt < SCRATCH_ATTEMPTS; attempt++) {
        snprintf(scratch->path, sizeof scratch->path, "%s/" SCRATCH_PREFIX "XXXXXX", parent);
        if (!mkdtemp(scratch->path))
            break;
        if ((scratch->lock = lock_scratch(scratch->path)) >= 0)
            return 0;
        rmdir(scratch->path);
    }
    *scratch->path = '\0';
    return FAIL(problem, "can't create a directory in %s: %m; set TMPDIR to one that can be written", parent);
}

void scratch_remove(struct scratch *scratch)
{
    if (!*scratch->path)
        return;
    remove_tree(scratch->path);
    close(scratch->lock);
    *scratch->path = '\0';
}
