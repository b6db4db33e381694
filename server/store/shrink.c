/*
 * shrink.c - gives the disk space of deleted notes back, see private.h and https://sqlite.org/lang_vacuum.html
 *
 * Free pages are cut off the file in small steps, which need next to no disk space. That takes SQLite's pointer maps,
 * which the stores of earlier releases lack, and gains nothing from pages that are partly empty. In these two cases the
 * file is rewritten. Either is one transaction in the log, so a kill loses nothing, and either begins only when the log
 * is empty, so it waits for a snapshot, a freeze or a long read.
 */
#include <stdio.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "server/store/private.h"

#define GAIN_BYTES_MIN ((int64_t)1 << 20)
#define CUT_SHARE 32      /* of the file: fewer free pages are left to new notes */
#define STEPS_PER_LOG 4   /* a moved page changes a few others */
#define STEP_PAUSE_MS 10  /* in which the writer takes other work */
#define REWRITE_SHARE 0.2 /* of the file: the least gain */
#define SAMPLED_PAGES 512
#define LOOK_SHARE 16     /* of the notes: after so many removals, pages are sampled again */
#define DELETING_SHARE 64 /* of the notes: if so many have just gone, more will */
#define PATIENCE_MS 3000  /* of a write that waits for the copy */
#define BACKOFF_MS_MIN 60000
#define BACKOFF_MS_MAX 3600000
#define SPREAD_MS_PER_MIB 500 /* many times what a rewrite takes */
#define STEPS_PER_CALL 10000  /* of SQLite's virtual machine, for its progress handler */

struct size {
    int64_t page_bytes, bytes, free_bytes;
    bool can_cut;
};

static struct size measure(struct database *database)
{
    int64_t page_bytes = database_run(database, "PRAGMA page_size", "");
    struct size size = { .page_bytes = page_bytes,
                         .bytes = page_bytes * database_run(database, "PRAGMA page_count", ""),
                         .free_bytes = page_bytes * database_run(database, "PRAGMA freelist_count", ""),
                         .can_cut = database_run(database, "PRAGMA auto_vacuum", "") == AUTO_VACUUM_INCREMENTAL };
    bool has_failed = database->failure;
    database_roll_back(database);
    return has_failed ? (struct size){ 0 } : size;
}

/* Runs a statement after which the file may be shorter. Returns SQLite's code. */
static int run_shrinking(struct store *store, const char *sql)
{
    struct writer *writer = &store->writer;
    room_before_transaction(&writer->room, false);
    store->files.least_bytes = 0;
    database_script(&writer->database, sql);
    int failure = writer->database.failure;
    database_roll_back(&writer->database);

    room_empty_log(&writer->room);
    if (!writer->wipe_at_ms)
        writer->wipe_at_ms = clock_monotonic_ms() + WIPE_DELAY_MS;
    return failure;
}

/* ---- Cutting off free pages ---- */

/* On a full disk, new notes can use free pages, but no free blocks until the reserve is whole again. */
static bool is_worth_cutting(struct writer *writer, const struct size *size)
{
    if (!size->can_cut || !size->free_bytes)
        return false;
    if (writer->shrinking.is_cutting)
        return true;
    return size->free_bytes >= MAX(GAIN_BYTES_MIN, size->bytes / CUT_SHARE) &&
           size->free_bytes >= room_shortfall(&writer->room);
}

static int64_t cut(struct store *store)
{
    struct room *room = &store->writer.room;
    if (!room_empty_log(room))
        return WIPE_DELAY_MS;

    int pages = MAX(1, room->wal_pages_max / STEPS_PER_LOG);
    int failure = run_shrinking(store, SHORT_TEXT(64, "PRAGMA incremental_vacuum(%d)", pages));
    if (failure == SQLITE_FULL && room_make(room, false))
        return STEP_PAUSE_MS;
    return failure ? BACKOFF_MS_MIN : STEP_PAUSE_MS;
}

/* ---- Rewriting the file ---- */

/* The share of the file that is free, or would hold further rows. The log is empty. */
static double estimate_waste(const struct store *store, const struct size *size)
{
    AUTO_FREE uint8_t *page = malloc((size_t)size->page_bytes);
    int64_t pages = size->bytes / size->page_bytes, samples = MIN(pages, SAMPLED_PAGES);
    size_t vacant_bytes = 0;
    for (int64_t i = 0; page && i < samples; i++) {
        off_t offset = (off_t)(i * pages / samples * size->page_bytes);
        if (pread(store->pages.file, page, (size_t)size->page_bytes, offset) == size->page_bytes)
            vacant_bytes += gaps_vacant_bytes(page, (size_t)size->page_bytes);
    }
    return (double)size->free_bytes / (double)size->bytes + (double)vacant_bytes / (double)(samples * size->page_bytes);
}

static bool has_disk_space(struct store *store, int64_t bytes)
{
    struct statvfs disk;
    if (room_shortfall(&store->writer.room))
        return false;
    return fstatvfs(store->files.directory, &disk) || !disk.f_blocks ||
           (uint64_t)disk.f_bavail * disk.f_frsize >= (uint64_t)bytes;
}

static int must_give_way(void *context)
{
    struct store *store = context;
    struct shrinking *shrinking = &store->writer.shrinking;
    LOCK_SCOPE(&store->lock);
    store->writing_since_ms = clock_monotonic_ms();
    if (!store->first_job)
        shrinking->unhindered_ms = store->writing_since_ms;
    return store->is_closing || store->writing_since_ms - shrinking->unhindered_ms > PATIENCE_MS;
}

/* The copy is a file without a name beside the database. No other connection has temporary files. */
static int rewrite(struct store *store)
{
    struct database *database = &store->writer.database;
    const char *path = store->files.database_path;
    char *sql = sqlite3_mprintf("PRAGMA temp_store = FILE; PRAGMA temp_store_directory = '%.*q';"
                                "PRAGMA cache_size = -2048; PRAGMA auto_vacuum = INCREMENTAL; VACUUM",
                                (int)(strlen(path) - strlen(DATABASE_FILE)), path);
    if (!sql)
        return SQLITE_NOMEM;

    store->writer.shrinking.unhindered_ms = clock_monotonic_ms();
    sqlite3_progress_handler(database->sqlite, STEPS_PER_CALL, must_give_way, store);
    int failure = run_shrinking(store, sql);
    sqlite3_progress_handler(database->sqlite, 0, NULL, NULL);
    sqlite3_free(sql);

    database_script(database, "PRAGMA temp_store_directory = '';" WRITER_MEMORY_PRAGMAS);
    database_roll_back(database);
    return failure;
}

/* It is logged once, until a rewrite succeeds. */
static void report_delay(struct store *store, int64_t waste_bytes, const char *why)
{
    if (!store->writer.shrinking.is_reported)
        fprintf(stderr,
                "memories-server: %s can't release about %lld MiB of deleted notes' disk space yet, because "
                "%s\n",
                store->files.database_path, (long long)(waste_bytes >> 20), why);
    store->writer.shrinking.is_reported = true;
}

/* The replicas of a log see the same deletions at the same moment. A random wait keeps them from pausing together. */
static int64_t draw_turn(struct shrinking *shrinking, const struct size *size)
{
    uint32_t random;
    sqlite3_randomness(sizeof random, &random);
    int64_t spread_ms = MIN((size->bytes >> 20) * SPREAD_MS_PER_MIB, BACKOFF_MS_MAX);
    int64_t wait_ms = WIPE_DELAY_MS + random % (spread_ms + 1);

    shrinking->has_turn = true;
    shrinking->rest_until_ms = clock_monotonic_ms() + wait_ms;
    return wait_ms;
}

static int64_t try_rewrite(struct store *store, const struct size *size, double waste)
{
    struct shrinking *shrinking = &store->writer.shrinking;
    if (store->role == STORE_REPLICA && !shrinking->has_turn)
        return draw_turn(shrinking, size);

    int64_t waste_bytes = (int64_t)(waste * (double)size->bytes);
    int64_t needed_bytes = (size->bytes - waste_bytes) * 5 / 2 + GAIN_BYTES_MIN; /* for the copy, and the log */
    if (!has_disk_space(store, needed_bytes)) {
        report_delay(store, waste_bytes,
                     SHORT_TEXT(96, "rewriting the file needs %lld MiB of free disk space; free that much",
                                (long long)(needed_bytes >> 20) + 1));
        return BACKOFF_MS_MIN;
    }

    int failure = rewrite(store);
    if (failure) {
        report_delay(
            store, waste_bytes,
            failure == SQLITE_INTERRUPT
                ? "rewriting the file needs a pause in the writes; the server will retry"
                : SHORT_TEXT(128, "rewriting the file has failed: %s; check the disk", sqlite3_errstr(failure)));
        shrinking->backoff_ms = MIN(MAX(2 * shrinking->backoff_ms, BACKOFF_MS_MIN), BACKOFF_MS_MAX);
        shrinking->rest_until_ms = clock_monotonic_ms() + shrinking->backoff_ms;
        return shrinking->backoff_ms;
    }

    double gain = 1 - (double)measure(&store->writer.database).bytes / (double)size->bytes;
    *shrinking = (struct shrinking){ .notes = shrinking->notes, .misjudged_waste = MAX(0, waste - gain) };
    return 0;
}

static int64_t consider_rewrite(struct store *store, const struct size *size)
{
    struct shrinking *shrinking = &store->writer.shrinking;
    int64_t notes = store->state.notes, removals = store->state.last_number - notes;
    bool is_deleting = shrinking->notes - notes > notes / DELETING_SHARE;
    shrinking->notes = notes;
    if (size->bytes < GAIN_BYTES_MIN || removals - shrinking->removals <= notes / LOOK_SHARE)
        return 0;
    int64_t rest_ms = shrinking->rest_until_ms - clock_monotonic_ms();
    if (rest_ms > 0)
        return rest_ms;
    if (is_deleting || !room_empty_log(&store->writer.room))
        return WIPE_DELAY_MS;

    double waste = estimate_waste(store, size), likely_gain = waste - shrinking->misjudged_waste;
    bool is_worthwhile = likely_gain >= REWRITE_SHARE && likely_gain * (double)size->bytes >= GAIN_BYTES_MIN;
    int64_t again_ms = is_worthwhile ? try_rewrite(store, size, waste) : 0;
    if (!again_ms)
        shrinking->removals = removals;
    return again_ms;
}

int64_t shrink_step(struct store *store)
{
    struct writer *writer = &store->writer;
    if (store->checker.is_pending)
        return WIPE_DELAY_MS;
    if (store->checker.suspects_damage || !files_are_in_place(&store->files))
        return 0;

    struct size size = measure(&writer->database);
    writer->shrinking.is_cutting = is_worth_cutting(writer, &size);
    return writer->shrinking.is_cutting ? cut(store) : consider_rewrite(store, &size);
}
