/* directories.c - the notes and their snapshot in the data directory, see directories.h */
#include "server/main/directories.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/service/support/failure.h"
#include "server/store/files.h"
#include "server/store/store.h"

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

static int remove_draft(const struct layout *layout, struct problem *problem)
{
    int number = fs_remove_tree(layout->draft, NULL);
    return number ? FAIL(problem, "can't remove %s: %s", layout->draft, strerror(number)) : 0;
}

static int lock_layout(const char *data, struct layout *layout, struct problem *problem)
{
    layout->lock = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (layout->lock < 0 || flock(layout->lock, LOCK_EX))
        return FAIL(problem, "--data %s: %m", data);
    if (snprintf(layout->store, PATH_MAX, "%s/notes", data) >= PATH_MAX ||
        snprintf(layout->snapshot, PATH_MAX, "%s/notes.snapshot", data) >= PATH_MAX ||
        snprintf(layout->draft, PATH_MAX, "%s/notes.draft", data) >= PATH_MAX)
        return FAIL(problem, "--data: the path is too long");
    return remove_draft(layout, problem);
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
    return remove_draft(layout, problem);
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

/* A draft that shares the store's files is never opened as a database, which would have a log of its own. */
static int make_draft(const struct layout *layout, int64_t *notes, struct problem *problem)
{
    int status = store_snapshot(layout->store, layout->draft, problem);
    if (status == 507)
        return store_share(layout->store, layout->draft, problem) ? problem->status
                                                                  : store_count(layout->store, notes, problem);
    return status || store_count(layout->draft, notes, problem) ? problem->status : tidy_draft(layout, problem);
}

int data_make_snapshot(const char *data, int64_t *notes, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    *notes = 0;
    if (lock_layout(data, &layout, problem))
        return problem->status;
    if (is_missing(layout.store))
        return is_missing(layout.snapshot) ? 0 : store_count(layout.snapshot, notes, problem);
    if (drop_snapshot(&layout, problem) || make_draft(&layout, notes, problem) ||
        move(&layout, layout.draft, layout.snapshot, problem)) {
        fs_remove_tree(layout.draft, NULL);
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
