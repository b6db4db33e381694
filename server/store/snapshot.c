/* snapshot.c - copies a store that a server may be using, see store.h */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/store/files.h"
#include "server/store/private.h"

#define SPARE_BYTES (1 << 20) /* a copy leaves the server this much, and an eighth of its size */
#define SETTLE_MS 1000
#define SETTLE_PAUSE_MS 2

/* ---- A copy ---- */

static int copy_pages(struct database *source, const char *path, struct problem *problem)
{
    AUTO_DATABASE struct database copy;
    database_open(&copy, path, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOFOLLOW);
    database_script(&copy, "PRAGMA journal_mode = MEMORY; PRAGMA synchronous = FULL");
    sqlite3_backup *backup = copy.failure ? NULL : sqlite3_backup_init(copy.sqlite, "main", source->sqlite, "main");
    if (backup) {
        errno = 0;
        int code = sqlite3_backup_step(backup, -1); /* all pages within one read transaction */
        database_fail(&copy, code == SQLITE_DONE ? SQLITE_OK : code);
        database_fail(&copy, sqlite3_backup_finish(backup));
    } else {
        database_fail(&copy, SQLITE_ERROR);
    }
    return files_database_problem(&copy, "copy the store to", path, problem);
}

/* Root's copy is for the account of the server. SQLite does the same for the files that it adds to the source. */
static int hand_over(int file, const struct stat *owner)
{
    return geteuid() == 0 && fchown(file, owner->st_uid, owner->st_gid) ? -1 : fsync(file);
}

static int fill_directory(struct database *source, const struct stat *owner, int directory, const char *name,
                          struct problem *problem)
{
    char path[PATH_MAX];
    AUTO_FD int file = openat(directory, DATABASE_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0 || files_path(name, DATABASE_FILE, path))
        return files_problem(problem, "create a file in", name);
    if (copy_pages(source, path, problem))
        return problem->status;
    return hand_over(file, owner) || hand_over(directory, owner) ? files_problem(problem, "write", path) : 0;
}

/* A copy that fills the disk would make the server refuse writes. */
static bool has_room(const char *directory, const struct stat *database)
{
    struct statvfs disk;
    uint64_t bytes = (uint64_t)database->st_size;
    return statvfs(directory, &disk) || !disk.f_blocks ||
           (uint64_t)disk.f_bavail * disk.f_frsize >= bytes + bytes / 8 + SPARE_BYTES;
}

static int write_copy(struct database *source, const struct stat *owner, const char *target, struct problem *problem)
{
    if (mkdir(target, 0700))
        return files_problem(problem, "create the directory", target);
    AUTO_FD int directory = open(target, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (directory < 0)
        return files_problem(problem, "open the directory", target);
    int status = fill_directory(source, owner, directory, target, problem);
    if (!status && files_sync_parent(directory))
        status = files_problem(problem, "sync the parent directory of", target);
    if (status) {
        unlinkat(directory, DATABASE_FILE, 0);
        rmdir(target);
    }
    return status;
}

int store_snapshot(const char *directory, const char *target, struct problem *problem)
{
    char path[PATH_MAX];
    struct stat owner;
    if (files_path(directory, DATABASE_FILE, path) || lstat(path, &owner))
        return files_problem(problem, "find a store in", directory);
    AUTO_DATABASE struct database source;
    database_open(&source, path, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOFOLLOW);
    int status = files_check_format(&source, path, problem);
    if (!status && !has_room(directory, &owner))
        status = problem_set(problem, 507, "disk_full", "there is not enough disk space for a copy of %s", path);
    return status ? status : write_copy(&source, &owner, target, problem);
}

int store_copy(struct store *store, const char *target, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (store->files.are_overwritten)
        return problem_set(problem, 500, "store_damaged", "%s was overwritten", store->files.database_path);
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    return write_copy(&reader->database, &(struct stat){ .st_uid = geteuid(), .st_gid = getegid() }, target, problem);
}

/* ---- Links ---- */

/* Moves the log's pages into the database, as far as readers and the disk allow. If some stay (*needs_log), the log
 * does not begin again while the database is frozen: it is only added to, and can be read meanwhile. */
static int settle_log(const char *path, bool *needs_log, struct problem *problem)
{
    AUTO_DATABASE struct database source;
    database_open(&source, path, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOFOLLOW);
    int status = files_check_format(&source, path, problem);
    for (int64_t deadline_ms = clock_monotonic_ms() + SETTLE_MS; !status; sqlite3_sleep(SETTLE_PAUSE_MS)) {
        int pages, moved;
        int code = sqlite3_wal_checkpoint_v2(source.sqlite, "main", SQLITE_CHECKPOINT_PASSIVE, &pages, &moved);
        bool is_stuck = (code & 0xff) == SQLITE_FULL || (code & 0xff) == SQLITE_IOERR;
        *needs_log = is_stuck || moved < pages;
        database_fail(&source, is_stuck ? SQLITE_OK : code);
        status = files_database_problem(&source, "checkpoint the write-ahead log of", path, problem);
        if (is_stuck || !*needs_log || clock_monotonic_ms() >= deadline_ms)
            break;
    }
    return status;
}

/* Even a directory takes a block, which the reserve can spare. */
static int make_directory(int store, const char *target)
{
    const struct files files = { .directory = store };
    if (!mkdir(target, 0700))
        return 0;
    if (errno != ENOSPC && errno != EDQUOT)
        return -1;
    files_cut_reserve(&files, files_bytes(&files, RESERVE_FILE) / 8 * 7);
    return mkdir(target, 0700);
}

static int link_files(int store, bool needs_log, const struct stat *owner, const char *target, struct problem *problem)
{
    if (make_directory(store, target))
        return files_problem(problem, "create the directory", target);
    AUTO_FD int directory = open(target, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (directory < 0 || linkat(store, DATABASE_FILE, directory, DATABASE_FILE, 0) ||
        (needs_log && linkat(store, WAL_FILE, directory, WAL_FILE, 0)) || hand_over(directory, owner) ||
        files_sync_parent(directory))
        return files_problem(problem, "hard-link the store's files into", target);
    return 0;
}

int store_share(const char *directory, const char *target, struct problem *problem)
{
    char path[PATH_MAX];
    struct stat owner;
    AUTO_FD int store = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (store < 0 || files_path(directory, DATABASE_FILE, path) || lstat(path, &owner))
        return files_problem(problem, "find a store in", directory);
    AUTO_FD int freeze = freeze_begin(store);
    if (freeze < 0 && errno == EPROTO)
        return problem_set(problem, 507, "disk_full",
                           "there is not enough disk space for a copy of %s, and the running server's version can make "
                           "a snapshot only by copying the file; restart the server, or free some disk space",
                           path);
    if (freeze < 0)
        return files_problem(problem, "freeze", path);
    bool needs_log = false;
    return settle_log(path, &needs_log, problem) ? problem->status
                                                 : link_files(store, needs_log, &owner, target, problem);
}

/* ---- Counting ---- */

int store_count(const char *directory, int64_t *notes, struct problem *problem)
{
    char path[PATH_MAX];
    if (files_path(directory, DATABASE_FILE, path))
        return files_problem(problem, "find a store in", directory);
    AUTO_DATABASE struct database source;
    database_open(&source, path, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOFOLLOW);
    if (files_check_format(&source, path, problem))
        return problem->status;
    *notes = database_run(&source, "SELECT sum(notes) FROM space", "");
    return files_database_problem(&source, "read", path, problem);
}
