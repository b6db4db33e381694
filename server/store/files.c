/* files.c - the store's directory, and the database in it, see files.h */
#include "server/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/store/rows.h"

#define NEW_SUFFIX ".new"

static const char *const sqlite_files[SQLITE_FILES] = { DATABASE_FILE, WAL_FILE, INDEX_FILE };

int files_problem(struct problem *problem, const char *verb, const char *path)
{
    bool is_full = errno == ENOSPC || errno == EDQUOT || errno == EFBIG;
    return problem_set(problem, is_full ? 507 : 500, is_full ? "disk_full" : "store_failed", "cannot %s %s: %m", verb,
                       path);
}

int files_database_problem(const struct database *database, const char *verb, const char *path, struct problem *problem)
{
    int failure = database->failure;
    if (!database_problem(database, problem))
        return 0;
    if (failure == SQLITE_CORRUPT || failure == SQLITE_NOTADB)
        return problem_set(
            problem, 500, "store_damaged",
            "%s is damaged, or is not a store of notes: %s; restore a backup, or move its directory away", path,
            database->reason);
    return problem_set(problem, problem->status, problem->code, "cannot %s %s: %s; %s", verb, path, database->reason,
                       failure == SQLITE_FULL ? "free some disk space" : "check the disk, and who owns the files");
}

int files_path(const char *directory, const char *name, char path[PATH_MAX])
{
    AUTO_FREE char *real = realpath(directory, NULL);
    if (!real)
        return -1;
    if (snprintf(path, PATH_MAX, "%s/%s", real, name) < PATH_MAX)
        return 0;
    errno = ENAMETOOLONG;
    return -1;
}

int files_sync_parent(int directory)
{
    AUTO_FD int parent = openat(directory, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (parent < 0)
        return errno == EACCES ? 0 : -1; /* somebody else has made the entry then */
    return fsync(parent);
}

int files_lock(struct files *files, const char *directory, struct problem *problem)
{
    files->directory = files->freeze = -1;
    if (mkdir(directory, 0700) && errno != EEXIST)
        return files_problem(problem, "create the directory", directory);
    files->directory = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (files->directory < 0 || files_path(directory, DATABASE_FILE, files->database_path))
        return files_problem(problem, "open the directory", directory);
    if (!flock(files->directory, LOCK_EX | LOCK_NB)) {
        files->freeze = freeze_watch(files->directory);
        return 0;
    }
    if (errno != EWOULDBLOCK)
        return files_problem(problem, "lock", directory);
    return problem_set(problem, 503, "store_in_use",
                       "another server uses the store in %s; stop it, or choose another directory", directory);
}

void files_close(struct files *files)
{
    cleanup_fd(&files->directory);
    cleanup_fd(&files->freeze);
}

int64_t files_bytes(const struct files *files, const char *name)
{
    struct stat file;
    return fstatat(files->directory, name, &file, 0) ? 0 : file.st_size;
}

int64_t files_idle_ms(const struct files *files, const char *name)
{
    struct stat file;
    if (fstatat(files->directory, name, &file, 0))
        return INT64_MAX;

    int64_t idle_ms = clock_now_ms() - ((int64_t)file.st_mtim.tv_sec * 1000 + file.st_mtim.tv_nsec / 1000000);
    return idle_ms < 0 ? INT64_MAX : idle_ms;
}

bool files_cut_reserve(const struct files *files, int64_t bytes)
{
    AUTO_FD int file = openat(files->directory, RESERVE_FILE, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
    return file >= 0 && lseek(file, 0, SEEK_END) > bytes && !ftruncate(file, (off_t)bytes);
}

int files_check_format(struct database *database, const char *path, struct problem *problem)
{
    int64_t application = database_run(database, "PRAGMA application_id", "");
    int64_t format = database_run(database, "PRAGMA user_version", "");
    if (database->failure)
        return files_database_problem(database, "read", path, problem);
    if (application != STORE_APPLICATION_ID || format < 1)
        return problem_set(problem, 500, "store_foreign",
                           "%s is not a store of notes; restore a backup, or choose another directory", path);
    if (format > STORE_FORMAT)
        return problem_set(problem, 500, "store_too_new",
                           "%s has format %" PRId64
                           ", but this server supports format %d; run the later release that wrote it",
                           path, format, STORE_FORMAT);
    return 0;
}

/* ---- Watching ---- */

/* By its path, since the directory may have been moved. */
static int find_file(const struct files *files, size_t which, struct stat *file)
{
    char path[PATH_MAX + sizeof INDEX_FILE];
    snprintf(path, sizeof path, "%s%s", files->database_path, sqlite_files[which] + strlen(DATABASE_FILE));
    return stat(path, file);
}

void files_note_places(struct files *files)
{
    for (size_t i = 0; i < SQLITE_FILES; i++) {
        struct stat file;
        if (find_file(files, i, &file))
            continue;
        files->places[i].device = file.st_dev;
        files->places[i].inode = file.st_ino;
    }
}

/* The log may have more pages than the file, or a transaction that cuts some off. */
void files_note_size(struct files *files, struct database *database)
{
    if (database->failure)
        return;
    int64_t bytes = database_run(database, "PRAGMA page_size", "") * database_run(database, "PRAGMA page_count", "");
    int64_t present_bytes = files_bytes(files, DATABASE_FILE);
    database_roll_back(database);
    files->least_bytes = MAX(files->least_bytes, MIN(bytes, present_bytes));
}

static void check_place(struct files *files, size_t which)
{
    struct stat file;
    int64_t least_before = files->least_bytes; /* the writer may change it and the file meanwhile */
    if (find_file(files, which, &file)) {
        if (errno == ENOENT || errno == ENOTDIR)
            files->are_displaced = true;
        return;
    }
    if (file.st_dev != files->places[which].device || file.st_ino != files->places[which].inode)
        files->are_displaced = true;
    else if (which == 0 && file.st_size < least_before && file.st_size < files->least_bytes)
        files->are_overwritten = true;
}

bool files_are_in_place(struct files *files)
{
    for (size_t i = 0; i < SQLITE_FILES; i++)
        if (files->places[i].inode)
            check_place(files, i);
    return !files->are_displaced && !files->are_overwritten;
}

/* ---- Creating ---- */

static int fill_new_file(const char *path, enum store_role role, struct problem *problem)
{
    AUTO_DATABASE struct database database;
    struct state state = { 0 };
    database_open(&database, path, SQLITE_OPEN_READWRITE);
    /* Vectors of the usual lengths leave a quarter of a smaller page empty. */
    database_script(&database, "PRAGMA page_size = 8192; PRAGMA journal_mode = MEMORY; PRAGMA synchronous = FULL;"
                               "PRAGMA auto_vacuum = INCREMENTAL; BEGIN");
    schema_create(&database);
    if (role == STORE_PRIMARY)
        history_begin(&database, &state);
    state_write(&database, &state);
    database_script(&database, "COMMIT");
    return files_database_problem(&database, "create", path, problem);
}

/* The file gets its name when it is complete, so one that is empty or cut short is known to be damaged. */
static int create_database(const struct files *files, enum store_role role, struct problem *problem)
{
    char path[sizeof files->database_path + sizeof NEW_SUFFIX];
    snprintf(path, sizeof path, "%s" NEW_SUFFIX, files->database_path);
    unlink(path);
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600); /* SQLite gives its other files this mode */
    if (file < 0)
        return files_problem(problem, "create", path);
    close(file);
    int status = fill_new_file(path, role, problem);
    if (!status && rename(path, files->database_path))
        status = files_problem(problem, "create", files->database_path);
    if (status)
        unlink(path);
    return status;
}

static int ensure_database(const struct files *files, enum store_role role, struct problem *problem)
{
    struct stat file;
    if (!fstatat(files->directory, DATABASE_FILE, &file, 0)) {
        if (file.st_size) /* SQLite would delete the log of an empty one */
            return 0;
        return problem_set(problem, 500, "store_damaged",
                           "%s is damaged: it is empty; restore a backup, or move its directory away",
                           files->database_path);
    }
    if (errno != ENOENT)
        return files_problem(problem, "open", files->database_path);
    if (!fstatat(files->directory, WAL_FILE, &file, 0))
        return problem_set(problem, 500, "store_damaged",
                           "%s is missing, but its write-ahead log exists; restore a backup, or move its directory "
                           "away",
                           files->database_path);
    return create_database(files, role, problem);
}

/* ---- Opening ---- */

void files_check_pages(struct database *database)
{
    sqlite3_stmt *row = database_query(database, "PRAGMA quick_check(1)", "");
    const char *verdict = database_step(database, row) ? database_text(database, row, 0) : NULL;
    if (!verdict || strcmp(verdict, "ok"))
        database_fail(database, SQLITE_CORRUPT);
    sqlite3_reset(row);
}

void files_suspect(const struct files *files)
{
    if ((mknodat(files->directory, SUSPECT_FILE, S_IFREG | 0600, 0) && errno != EEXIST) || fsync(files->directory))
        fprintf(stderr, "memories-server: can't create the file " SUSPECT_FILE " beside %s: %m\n",
                files->database_path);
}

/* A database that comes without SQLite's other files is a copy, and a restore has to fail if that is damaged. */
static bool may_check_later(const struct files *files)
{
    return files_bytes(files, DATABASE_FILE) > CHECKED_AT_ONCE_BYTES &&
           !faccessat(files->directory, INDEX_FILE, F_OK, 0) && faccessat(files->directory, SUSPECT_FILE, F_OK, 0);
}

static void check_content(struct files *files, struct database *database, struct state *state)
{
    bool is_outdated = schema_is_outdated(database);
    files->is_checked |= is_outdated;
    if (files->is_checked)
        files_check_pages(database);
    if (database->failure == SQLITE_CORRUPT)
        files_suspect(files);
    if (is_outdated) {
        database_script(database, "PRAGMA synchronous = FULL; BEGIN IMMEDIATE");
        schema_upgrade(database);
    }
    schema_check(database);
    state_read(database, state);
    if (is_outdated)
        database_script(database, "COMMIT");
    if (database->failure == SQLITE_ERROR)
        database->failure = SQLITE_CORRUPT;
}

static void configure(struct database *database, enum store_role role)
{
    sqlite3_stmt *row = database_query(database, "PRAGMA journal_mode = WAL", "");
    const char *mode = database_step(database, row) ? database_text(database, row, 0) : NULL;
    if (!mode || strcmp(mode, "wal"))
        database_fail(database, SQLITE_CANTOPEN);
    sqlite3_reset(row);
    /* With NORMAL a power failure takes the last transactions, but leaves the file sound. */
    database_script(database, role == STORE_PRIMARY ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
    database_script(database, "PRAGMA secure_delete = ON;" WRITER_MEMORY_PRAGMAS);
    database_script(database, "SELECT * FROM state"); /* opens the log */
    if (database->failure)
        return;
    /* The next start may find the disk full, and needs these files to read. */
    sqlite3_file_control(database->sqlite, "main", SQLITE_FCNTL_PERSIST_WAL, &(int){ 1 });
    sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, NULL);
    sqlite3_db_release_memory(database->sqlite);
}

static int try_database(struct files *files, enum store_role role, struct database *database, struct state *state,
                        struct problem *problem)
{
    const char *path = files->database_path;
    if (ensure_database(files, role, problem))
        return problem->status;
    if (faccessat(files->directory, DATABASE_FILE, R_OK | W_OK, AT_EACCESS)) /* SQLite would open it to read only */
        return files_problem(problem, "open", path);
    files->is_checked = !may_check_later(files);
    database_open(database, path, SQLITE_OPEN_READWRITE);
    if (files_check_format(database, path, problem))
        return problem->status;
    bool is_outdated = database_run(database, "PRAGMA user_version", "") < STORE_FORMAT;
    if (is_outdated && role == STORE_REPLICA) /* it has passed over the embeddings in its log */
        return problem_set(problem, 500, "store_outdated", "%s has the format of an earlier release", path);
    check_content(files, database, state);
    configure(database, role);
    if (database->failure)
        return files_database_problem(database, "open", path, problem);
    unlinkat(files->directory, SUSPECT_FILE, 0);
    if (fsync(files->directory) || files_sync_parent(files->directory))
        return files_problem(problem, "sync the directory of", path);
    return 0;
}

/* The log may be gone too, and these files the last that have the notes. */
static bool set_aside(const struct files *files, const struct problem *why)
{
    char name[32];
    snprintf(name, sizeof name, "aside-%lld", (long long)time(NULL));
    if (mkdirat(files->directory, name, 0700))
        return false;
    AUTO_FD int aside = openat(files->directory, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    for (size_t i = 0; i < SQLITE_FILES; i++)
        if (renameat(files->directory, sqlite_files[i], aside, sqlite_files[i]) && errno != ENOENT)
            return false;
    fprintf(stderr,
            "memories-server: %.*s; the store's files are moved to the neighbouring directory %s, and "
            "the notes are loaded again\n",
            (int)strcspn(why->message, ";"), why->message, name);
    return true;
}

/* Moves what stands in the way of a second try, if it may. */
static bool clear_the_way(const struct files *files, enum store_role role, const struct problem *problem)
{
    if (problem->status == 507)
        return files_cut_reserve(files, files_bytes(files, RESERVE_FILE) / 2);
    if (role != STORE_REPLICA || (strcmp(problem->code, "store_damaged") && strcmp(problem->code, "store_too_new") &&
                                  strcmp(problem->code, "store_foreign") && strcmp(problem->code, "store_outdated")))
        return false;
    return set_aside(files, problem);
}

int files_open_database(struct files *files, enum store_role role, struct database *database, struct state *state,
                        struct problem *problem)
{
    if (!try_database(files, role, database, state, problem))
        return 0;
    database_close(database);
    return clear_the_way(files, role, problem) ? try_database(files, role, database, state, problem) : problem->status;
}
