/* files.h - the store's directory, and the database in it */
#ifndef SERVER_STORE_FILES_H
#define SERVER_STORE_FILES_H

#include <limits.h>
#include <sys/types.h>

#include "server/store/inside.h"

#define DATABASE_FILE "notes.db"
#define WAL_FILE DATABASE_FILE "-wal"
#define INDEX_FILE DATABASE_FILE "-shm"
#define SQLITE_FILES 3
#define RESERVE_FILE "reserve"
#define FORKED_FILE "forked"
#define FREEZE_FILE "freeze"
#define SUSPECT_FILE "suspect"          /* see checker.c */
#define CHECKED_AT_ONCE_BYTES (4 << 20) /* a few milliseconds */

/* The cache holds an import's commit. If that spills, SQLite reads it back from the log to mend the checksums. */
#define WRITER_MEMORY_PRAGMAS "PRAGMA temp_store = MEMORY; PRAGMA cache_size = -24576;"
#define AUTO_VACUUM_INCREMENTAL 2

struct files {
    int directory; /* open and locked; or -1 */
    int freeze;    /* see freeze.c; or -1 */
    char database_path[PATH_MAX];
    bool is_checked; /* the pages of the database, when it was opened */

    struct {
        dev_t device;
        ino_t inode; /* 0: the file is not watched */
    } places[SQLITE_FILES];
    _Atomic int64_t least_bytes;  /* of the database; the writer sets it to 0 before it lets SQLite shrink that */
    _Atomic bool are_displaced;   /* the names lead to other files, or to none */
    _Atomic bool are_overwritten; /* the open files themselves have lost their content */
};

/* Locks the directory, which is created if need be. The files have to be closed also after a failure. */
int files_lock(struct files *files, const char *directory, struct problem *problem);
void files_close(struct files *files);
/* The size of a file in the directory; 0 if there is none. */
int64_t files_bytes(const struct files *files, const char *name);
/* How long ago it was last written; INT64_MAX if that is unknown. */
int64_t files_idle_ms(const struct files *files, const char *name);
/* Cuts the reserve down to this size. Returns whether it was larger. */
bool files_cut_reserve(const struct files *files, int64_t bytes);

/* Opens the database for the writer, or creates it. It has to be closed also after a failure. */
int files_open_database(struct files *files, enum store_role role, struct database *database, struct state *state,
                        struct problem *problem);

/* Once the database is open: notes which files it has. */
void files_note_places(struct files *files);
/* For the writer, at first and when the log is empty: raises `least_bytes`. */
void files_note_size(struct files *files, struct database *database);
/* Whether a server that starts would find those. It stays false. Any thread may ask. */
bool files_are_in_place(struct files *files);

/* Whether the open database, which messages call `path`, is a store of the format that this program knows. */
int files_check_format(struct database *database, const char *path, struct problem *problem);
/* Reads the whole database, and fails it if its structure is damaged. */
void files_check_pages(struct database *database);
/* From now on the database is opened only after it has passed that check. */
void files_suspect(const struct files *files);

/* The absolute path, without symbolic links, of a file in a directory. These two return 0, or -1 with errno. */
int files_path(const char *directory, const char *name, char path[PATH_MAX]);
int files_sync_parent(int directory);

/* The problem that errno is, for "cannot VERB PATH". */
int files_problem(struct problem *problem, const char *verb, const char *path);
/* The same for the failure of a database; 0 if it has none. */
int files_database_problem(const struct database *database, const char *verb, const char *path,
                           struct problem *problem);

/* ---- freeze.c: keeps the database's file as it is, so that a snapshot can be a hard link to it and needs no disk
 * space ----
 *
 * In WAL mode only checkpoints write to that file. The server makes none while the file has a second name and a
 * snapshot was made a short while ago: changes stay in the log. That holds across restarts, and ends with the link.
 *
 * Both sides meet at an empty file. Its time is that of the last such snapshot; its flock keeps checkpoints and the
 * making of a snapshot apart; and its record lock shows that the running server is of a release that does all this. */

/* ---- For the server ---- */

/* Returns the value of files.freeze. */
int freeze_watch(int directory);
/* Whether a checkpoint may be made. If so, nothing is frozen until freeze_end_checkpoint or files_close. */
bool freeze_begin_checkpoint(const struct files *files);
void freeze_end_checkpoint(const struct files *files);

/* ---- For a snapshot ---- */

/* Waits for the server's checkpoint, and allows no other until the returned descriptor is closed: link the database
 * before that. -1 with errno; EPROTO: the running server would not obey. */
int freeze_begin(int directory);

#endif
