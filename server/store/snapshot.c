/* snapshot.c - copies a store that a server may be using, see store.h */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "server/store/files.h"

static int copy_pages(struct database *source, const char *path, struct problem *problem)
{
    struct database copy;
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
    int status = files_database_problem(&copy, "copy the store to", path, problem);
    database_close(&copy);
    return status;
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

static int write_copy(struct database *source, const struct stat *owner, const char *target, struct problem *problem)
{
    if (mkdir(target, 0700))
        return files_problem(problem, "create the directory", target);
    AUTO_FD int directory = open(target, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (directory < 0)
        return files_problem(problem, "open the directory", target);
    int status = fill_directory(source, owner, directory, target, problem);
    if (!status && files_sync_parent(directory))
        status = files_problem(problem, "sync the directory above", target);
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
    struct database source;
    database_open(&source, path, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOFOLLOW);
    int status = files_check_format(&source, path, problem);
    if (!status)
        status = write_copy(&source, &owner, target, problem);
    database_close(&source);
    return status;
}

int store_count(const char *directory, int64_t *notes, struct problem *problem)
{
    char path[PATH_MAX];
    if (files_path(directory, DATABASE_FILE, path))
        return files_problem(problem, "find a store in", directory);
    struct database source;
    database_open(&source, path, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOFOLLOW);
    int status = files_check_format(&source, path, problem);
    if (!status) {
        *notes = database_run(&source, "SELECT sum(notes) FROM space", "");
        status = files_database_problem(&source, "read", path, problem);
    }
    database_close(&source);
    return status;
}
