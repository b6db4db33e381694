/* directories.c - the notes, their copies, and an order about them, see directories.h */
#include "server/main/directories.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/service/support/problem.h"
#include "server/store/files.h"

#define ORDER_FILE "notes.begin"
#define REST_S 2

struct layout {
    char store[PATH_MAX], snapshot[PATH_MAX], rescued[PATH_MAX];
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

static bool join(char path[PATH_MAX], const char *directory, const char *name)
{
    return snprintf(path, PATH_MAX, "%s/%s", directory, name) < PATH_MAX;
}

static int lock_layout(const char *data, const char *output, struct layout *layout, struct problem *problem)
{
    layout->lock = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (layout->lock < 0 || flock(layout->lock, LOCK_EX))
        return FAIL(problem, "--data %s: %m", data);
    if (!join(layout->store, data, "notes") || !join(layout->rescued, data, "notes.rescued") ||
        !join(layout->snapshot, output ? output : data, "notes.snapshot") ||
        !join(layout->draft, output ? output : data, "notes.draft"))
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

/* ---- The order ---- */

int data_give_order(const char *data, struct problem *problem)
{
    char path[PATH_MAX];
    errno = ENAMETOOLONG;
    AUTO_FD int file =
        join(path, data, ORDER_FILE) ? open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600) : -1;
    return file < 0 ? FAIL(problem, "can't create " ORDER_FILE " in %s: %m", data) : 0;
}

bool data_has_order(const char *data)
{
    char path[PATH_MAX];
    return join(path, data, ORDER_FILE) && !access(path, F_OK);
}

bool data_take_order(const char *data)
{
    char path[PATH_MAX];
    return join(path, data, ORDER_FILE) && !unlink(path);
}

/* ---- The store ---- */

/* A file that can't be looked at counts: opening it tells what is wrong. */
static bool has_content(const char *directory, const char *name)
{
    char path[PATH_MAX];
    struct stat file;
    return join(path, directory, name) && (stat(path, &file) ? errno != ENOENT : file.st_size > 0);
}

/* Not for a process that has the store open: closing the file would end SQLite's locks. */
static bool has_damaged_header(const char *directory, const char *name)
{
    static const char magic[] = "SQLite format 3";
    char path[PATH_MAX], header[sizeof magic] = "";
    AUTO_FD int file = join(path, directory, name) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
    return file >= 0 && read(file, header, sizeof header) >= 0 && memcmp(header, magic, sizeof magic) != 0;
}

/* SQLite's log may have a sound copy of the header. */
static bool has_store(const char *store)
{
    struct problem problem;
    int64_t notes;
    if (!has_content(store, DATABASE_FILE))
        return false;
    if (!has_damaged_header(store, DATABASE_FILE) || !store_count(store, &notes, &problem))
        return true;
    fprintf(stderr, "memories-server: %s\n", problem.message);
    return false;
}

static int clear_place(const struct layout *layout, struct problem *problem)
{
    char aside[PATH_MAX + 32];
    char reserve[PATH_MAX];
    if (join(reserve, layout->store, RESERVE_FILE))
        unlink(reserve);
    if (!rmdir(layout->store) || errno == ENOENT)
        return 0;
    snprintf(aside, sizeof aside, "%s.aside-%lld", layout->store, (long long)time(NULL));
    fprintf(stderr, "memories-server: setting %s aside by renaming it to %s\n", layout->store, aside);
    return move(layout, layout->store, aside, problem);
}

int data_find_store(const char *data, struct finding *finding, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    if (lock_layout(data, NULL, &layout, problem))
        return problem->status;
    memcpy(finding->store, layout.store, PATH_MAX);
    if (!is_missing(layout.rescued) &&
        (clear_place(&layout, problem) || move(&layout, layout.rescued, layout.store, problem)))
        return problem->status;
    finding->is_restored = is_missing(layout.store) && !is_missing(layout.snapshot);
    if (finding->is_restored && move(&layout, layout.snapshot, layout.store, problem))
        return problem->status;
    finding->has_store = has_store(layout.store);
    finding->is_ordered = data_take_order(data);
    return finding->is_ordered && !finding->has_store ? clear_place(&layout, problem) : 0;
}

bool data_has_store_at_rest(const char *data)
{
    static const char *const names[] = { "notes", "notes/" DATABASE_FILE, "notes/" WAL_FILE };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        char path[PATH_MAX];
        struct stat file;
        if (join(path, data, names[i]) && !stat(path, &file) && llabs(time(NULL) - file.st_ctime) < REST_S)
            return false;
    }
    return has_content(data, "notes/" DATABASE_FILE) && !has_damaged_header(data, "notes/" DATABASE_FILE);
}

int data_rescue(const char *data, struct store *store, bool *is_new, struct problem *problem)
{
    *is_new = !has_content(data, "notes.rescued/" DATABASE_FILE);
    if (!*is_new)
        return 0;
    mkdir(data, 0700); /* it may be gone too; if it stays so, the next step tells */
    AUTO_LAYOUT struct layout layout;
    return FIRST_FAILURE(lock_layout(data, NULL, &layout, problem), store_copy(store, layout.draft, problem),
                         move(&layout, layout.draft, layout.rescued, problem));
}

/* ---- The snapshot ---- */

/* From here on `store` is where the notes are. */
static int lock_notes(const char *data, const char *output, struct layout *layout, struct problem *problem)
{
    if (lock_layout(data, output, layout, problem))
        return problem->status;
    if (!is_missing(layout->rescued))
        memcpy(layout->store, layout->rescued, PATH_MAX);
    return 0;
}

static int drop_snapshot(const struct layout *layout, struct problem *problem)
{
    if (is_missing(layout->snapshot))
        return 0;
    return FIRST_FAILURE(move(layout, layout->snapshot, layout->draft, problem), remove_draft(layout, problem));
}

int data_count_notes(const char *data, int64_t *notes, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    *notes = 0;
    if (lock_notes(data, NULL, &layout, problem))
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

int data_make_snapshot(const char *data, const char *output, int64_t *notes, struct problem *problem)
{
    int number = output ? fs_make_directory(output, 0755, 0, NULL) : 0;
    if (number)
        return FAIL(problem, "--output %s: %s", output, strerror(number));
    AUTO_LAYOUT struct layout layout;
    *notes = 0;
    if (lock_notes(data, output, &layout, problem))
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

int data_drop_snapshot(const char *data, const char *output, struct problem *problem)
{
    AUTO_LAYOUT struct layout layout;
    if (lock_notes(data, output, &layout, problem))
        return problem->status;
    return has_store(layout.store) ? drop_snapshot(&layout, problem) : 0;
}
