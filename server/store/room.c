/* room.c - the store's room on the disk, see private.h */
#include "server/store/private.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/statvfs.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"

#define RESERVE_BYTES_MAX ((int64_t)32 << 20)
#define RESERVE_SHARE 8 /* of a small disk it takes an eighth */
#define RESERVE_SLICES 32
#define READER_PATIENCE_MS 1000
#define READER_PAUSE_MS 2

static int64_t choose_reserve_bytes(int directory)
{
    int64_t bytes = RESERVE_BYTES_MAX;
    struct statvfs disk;
    if (!fstatvfs(directory, &disk) && disk.f_blocks &&
        (uint64_t)disk.f_blocks * disk.f_frsize / RESERVE_SHARE < (uint64_t)bytes)
        bytes = (int64_t)((uint64_t)disk.f_blocks * disk.f_frsize / RESERVE_SHARE);
    struct rlimit limit;
    if (!getrlimit(RLIMIT_FSIZE, &limit) && limit.rlim_cur / RESERVE_SHARE < (rlim_t)bytes)
        bytes = (int64_t)(limit.rlim_cur / RESERVE_SHARE);
    return bytes;
}

/* Stands in for SQLite's own checkpoints, which would come before the acknowledgement. */
static int note_wal_pages(void *context, sqlite3 *sqlite, const char *name, int pages)
{
    ((struct room *)context)->wal_pages = pages;
    return SQLITE_OK;
}

void room_open(struct room *room, struct database *database, struct files *files, enum store_role role)
{
    int64_t bytes = choose_reserve_bytes(files->directory), page_bytes = database_run(database, "PRAGMA page_size", "");
    *room = (struct room){ .database = database,
                           .files = files,
                           .reserve_bytes = role == STORE_PRIMARY ? bytes : 0,
                           .needs_reserve = role == STORE_PRIMARY,
                           .wal_pages_max = page_bytes ? (int)(bytes / 2 / page_bytes) : 0 };
    database_script(database, SHORT_TEXT(64, "PRAGMA journal_size_limit = %lld", (long long)bytes));
    sqlite3_wal_hook(database->sqlite, note_wal_pages, room);
}

void room_close(struct room *room)
{
    if (!freeze_begin_checkpoint(room->files))
        sqlite3_db_config(room->database->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    /* On a full disk the next server needs the blocks of the log. */
    if (files_bytes(room->files, RESERVE_FILE) < room->reserve_bytes)
        database_script(room->database, "PRAGMA journal_size_limit = -1");
}

/* ---- The reserve ---- */

static bool take_reserve(const struct room *room)
{
    AUTO_FD int file = openat(room->files->directory, RESERVE_FILE, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    off_t held = file < 0 ? -1 : lseek(file, 0, SEEK_END);
    if (held < 0 || held >= room->reserve_bytes)
        return held >= 0;
    /* It is of no use to take all that is free: the next transaction would give it up again. */
    uint64_t wanted = (uint64_t)(room->reserve_bytes - held + room->reserve_bytes / 4);
    struct statvfs disk;
    if (!fstatvfs(file, &disk) && disk.f_blocks && (uint64_t)disk.f_bavail * disk.f_frsize < wanted)
        return false;
    if (!posix_fallocate(file, 0, (off_t)room->reserve_bytes))
        return true;
    files_cut_reserve(room->files, held);
    return false;
}

void room_fill_reserve(struct room *room)
{
    if (room->needs_reserve)
        room->needs_reserve = !take_reserve(room);
}

int64_t room_shortfall(struct room *room)
{
    room_fill_reserve(room);
    if (!room->needs_reserve)
        return 0;
    return room->reserve_bytes - files_bytes(room->files, RESERVE_FILE) + room->reserve_bytes / 2;
}

void room_before_transaction(struct room *room, bool adds_notes)
{
    bool bars_growth = adds_notes && room->needs_reserve;
    if (bars_growth == room->is_growth_barred)
        return;
    /* SQLite raises a maximum to the present size. */
    database_script(room->database, bars_growth ? "PRAGMA max_page_count = 1" : "PRAGMA max_page_count = 2147483646");
    if (!room->database->failure)
        room->is_growth_barred = bars_growth;
}

/* ---- The log ---- */

/* A failure loses nothing: the pages stay in the log. SQLite's own waiting is not used: it would go on waiting for a
 * lock that has passed to new readers, which are not in the way. */
static bool checkpoint(struct room *room, int mode, int patience_ms)
{
    sqlite3 *sqlite = room->database->sqlite;
    int64_t deadline_ms = clock_monotonic_ms() + patience_ms;
    int code;
    if (!freeze_begin_checkpoint(room->files))
        return false;
    sqlite3_busy_timeout(sqlite, 0);
    while ((code = sqlite3_wal_checkpoint_v2(sqlite, "main", mode, NULL, NULL)) == SQLITE_BUSY &&
           !room->has_long_reader && clock_monotonic_ms() < deadline_ms)
        sqlite3_sleep(READER_PAUSE_MS);
    sqlite3_busy_timeout(sqlite, DATABASE_PATIENCE_MS);
    freeze_end_checkpoint(room->files);
    if (code == SQLITE_OK && mode != SQLITE_CHECKPOINT_PASSIVE)
        files_note_size(room->files, room->database);
    return code == SQLITE_OK;
}

void room_after_commit(struct room *room)
{
    if (room->wal_pages < room->wal_pages_max) {
        room->wal_pages_to_wait = room->wal_pages_max;
        return;
    }
    if (room->wal_pages < room->wal_pages_to_wait)
        return;
    /* The log begins again only when no reader uses it, which under steady reads never happens by itself. A reader
     * that outlasts the patience, such as a snapshot, must not delay each commit. */
    if (!checkpoint(room, SQLITE_CHECKPOINT_RESTART, READER_PATIENCE_MS))
        room->wal_pages_to_wait = room->wal_pages + room->wal_pages_max;
}

bool room_make(struct room *room, bool adds_notes)
{
    /* Half is for what the log holds. The rest goes in slices, since another process may take whatever is free. */
    int64_t held = files_bytes(room->files, RESERVE_FILE), half = room->reserve_bytes / 2;
    int64_t kept = held > half || adds_notes ? half : held - room->reserve_bytes / RESERVE_SLICES;
    bool has_given = room->reserve_bytes && files_cut_reserve(room->files, kept > 0 ? kept : 0);
    room->needs_reserve |= has_given;
    checkpoint(room, SQLITE_CHECKPOINT_RESTART, READER_PATIENCE_MS); /* the log keeps its blocks */
    return has_given;
}

bool room_empty_log(struct room *room)
{
    return checkpoint(room, SQLITE_CHECKPOINT_RESTART, READER_PATIENCE_MS / 10);
}

bool room_wipe_log(struct room *room)
{
    room_fill_reserve(room);
    sqlite3_db_release_memory(room->database->sqlite); /* cached pages would bring their gaps back, see gaps.c */
    return checkpoint(room, room->needs_reserve ? SQLITE_CHECKPOINT_PASSIVE : SQLITE_CHECKPOINT_TRUNCATE,
                      READER_PATIENCE_MS / 10) &&
           !room->needs_reserve;
}
