/* notes_tar.c - the store in the backup of a standalone or a swarm, see transfer.h */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/product/notes.h"
#include "server/store/files.h"
#include "server/transfer/members.h"

/* A swarm's restore gives a volume to the one node that wants it, whatever node the backup names. */
#define NOTES_NODE "worker-1"
#define SNAPSHOT "notes.snapshot"

/* In the order in which a server that starts prefers them (server/main/directories.c). */
static const char *const stores[] = { "notes.rescued/", "notes/", SNAPSHOT "/" };

struct search {
    struct transfer *transfer;
    const char *directory;
    size_t best; /* an index of `stores`, or their number */
};

/* The path within a directory of the server's data; NULL: it lies elsewhere. */
static const char *path_in(const struct location *location, const char *directory)
{
    return strcmp(location->place, NOTES_VOLUME) ? NULL : text_after(location->path, directory);
}

static int find_store(const struct pax_member *member, void *context, struct problem *problem)
{
    struct search *search = context;
    const struct location location = member_locate(search->transfer, member->name);
    for (size_t i = 0; member->kind != PAX_DIRECTORY && i < search->best; i++)
        if (text_equals(path_in(&location, stores[i]), DATABASE_FILE))
            search->best = i;
    return 0;
}

/* The name of a file that has the notes; or NULL. */
static const char *name_in_store(const struct search *search, const struct location *location)
{
    const char *name = search->best < ARRAY_COUNT(stores) ? path_in(location, stores[search->best]) : NULL;
    return text_equals(name, DATABASE_FILE) || text_equals(name, WAL_FILE) ? name : NULL;
}

/* Earlier copies of the notes, and what a server creates again. */
static bool is_derived(const struct location *location)
{
    static const char *const beside[] = { INDEX_FILE, RESERVE_FILE, FORKED_FILE, SUSPECT_FILE, FREEZE_FILE };
    for (size_t i = 0; i < ARRAY_COUNT(stores); i++) {
        const char *name = path_in(location, stores[i]);
        if (name && text_is_among(name, beside, ARRAY_COUNT(beside)))
            return true;
    }

    const char *of_snapshot = path_in(location, SNAPSHOT "/");
    return text_equals(of_snapshot, DATABASE_FILE) || text_equals(of_snapshot, WAL_FILE) ||
           path_in(location, "notes.draft/") || path_in(location, SERVER_INDEX_PATH "/") ||
           text_equals(path_in(location, ""), "notes.begin");
}

static bool is_taken(const struct location *location, const void *search)
{
    return name_in_store(search, location) || is_derived(location);
}

static int extract(const struct pax_member *member, void *context, struct problem *problem)
{
    const struct search *search = context;
    const struct location location = member_locate(search->transfer, member->name);
    const char *name = name_in_store(search, &location);
    if (!name)
        return 0;

    /* A snapshot on a full disk shares the store's files, so one of the two may be stored as a link. */
    if (member->kind != PAX_FILE)
        return FAIL(problem, "%.200s is a link, and not a file; make another backup", member->name);
    if (!member->bytes && text_equals(name, DATABASE_FILE))
        return FAIL(problem, "%.200s is empty: the server had lost its notes", member->name);

    char target[PATH_MAX];
    FILE *file = files_path(search->directory, name, target) ? NULL : fopen(target, "wxe");
    if (!file)
        return files_problem(problem, "create a file in", search->directory);

    int status = pax_copy_content(&search->transfer->source, member, file, problem);
    if (fclose(file) && !status)
        return files_problem(problem, "write", target);
    return status;
}

int notes_from_tar(struct transfer *transfer, const char *directory, struct problem *problem)
{
    struct search search = { transfer, directory, ARRAY_COUNT(stores) };
    return FIRST_FAILURE(members_walk(transfer, find_store, &search, problem),
                         members_account(transfer, is_taken, &search, problem),
                         transfer->is_list ? 0 : pax_walk(&transfer->source, extract, &search, problem));
}

static int write_directory(FILE *output, const char *name, uint64_t mode, struct problem *problem)
{
    const struct pax_member member = {
        .name = name, .kind = PAX_DIRECTORY, .mode = mode, .time = (uint64_t)time(NULL)
    };
    return pax_write(output, &member, NULL, problem);
}

/* Closing a store does not tell whether all has left the write-ahead log. */
static int empty_log(const char *path, struct problem *problem)
{
    AUTO_DATABASE struct database database;
    database_open(&database, path, SQLITE_OPEN_READWRITE);
    if (database_run(&database, "PRAGMA wal_checkpoint(TRUNCATE)", ""))
        database_fail(&database, SQLITE_BUSY);
    return files_database_problem(&database, "complete", path, problem);
}

/* The files belong to root. A node gives them to the server's account. */
int notes_to_tar(struct transfer *transfer, const char *directory, struct problem *problem)
{
    char path[PATH_MAX];
    if (files_path(directory, DATABASE_FILE, path))
        return files_problem(problem, "find the store in", directory);
    if (empty_log(path, problem))
        return problem->status;

    struct stat info;
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0 || fstat(file, &info))
        return files_problem(problem, "open", path);

    const char *root = transfer->to == SWARMED ? NOTES_NODE "/" NOTES_VOLUME "/" : "./";
    const struct source content = { file, 0, (uint64_t)info.st_size };
    const struct pax_member database = {
        .name = SHORT_TEXT(100, "%s" SNAPSHOT "/" DATABASE_FILE, root),
        .kind = PAX_FILE,
        .mode = 0600,
        .time = (uint64_t)info.st_mtime,
        .bytes = content.bytes,
    };
    FILE *output = transfer->output;
    return FIRST_FAILURE(write_directory(output, root, 0750, problem),
                         write_directory(output, SHORT_TEXT(100, "%s" SNAPSHOT "/", root), 0700, problem),
                         pax_write(output, &database, &content, problem), pax_write_end(output, problem));
}
