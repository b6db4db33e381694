/*
 * test_power.c - the power fails at each step of a store's work
 *
 * A shim between SQLite and the system records each write, truncation and sync. From that record the disk is rebuilt as
 * it may be after any step: with all that was synced, and with none, or some of the sectors, of the rest.
 */
#include "tests/unit/server/store/fixture.h"

#define TRANSACTIONS 9
#define STEPS_MAX 4000
#define SECTOR_BYTES 512

enum file { DATABASE, WAL, FILES, OTHER_FILE };

struct step {
    enum { WRITE, TRUNCATE, SYNC } kind;
    enum file file;
    size_t offset, length;
    const char *bytes;
    int64_t acknowledged; /* the last revision that was, before the next step */
};

static struct step steps[STEPS_MAX];
static size_t step_count;
static struct arena arena;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

/* ---- Recording ---- */

static sqlite3_vfs *system_vfs;
static const sqlite3_io_methods *system_methods[FILES];
static sqlite3_io_methods shim_methods[FILES];

static const sqlite3_io_methods *record(sqlite3_file *file, struct step step)
{
    step.file = file->pMethods == &shim_methods[WAL] ? WAL : DATABASE; /* gaps.c wraps the database's */
    pthread_mutex_lock(&lock);
    if (step_count == STEPS_MAX)
        abort();
    step.bytes = arena_copy(&arena, step.bytes, step.length);
    step.acknowledged = step_count ? steps[step_count - 1].acknowledged : 0;
    steps[step_count++] = step;
    pthread_mutex_unlock(&lock);
    return system_methods[step.file];
}

static int shim_write(sqlite3_file *file, const void *bytes, int count, sqlite3_int64 offset)
{
    return record(file, (struct step){ WRITE, .offset = (size_t)offset, .length = (size_t)count, .bytes = bytes })
        ->xWrite(file, bytes, count, offset);
}

static int shim_truncate(sqlite3_file *file, sqlite3_int64 size)
{
    return record(file, (struct step){ TRUNCATE, .offset = (size_t)size })->xTruncate(file, size);
}

static int shim_sync(sqlite3_file *file, int flags)
{
    record(file, (struct step){ .kind = SYNC });
    return SQLITE_OK;
}

static int shim_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags, int *given_flags)
{
    int code = system_vfs->xOpen(system_vfs, name, file, flags, given_flags);
    enum file kind = flags & SQLITE_OPEN_MAIN_DB ? DATABASE : flags & SQLITE_OPEN_WAL ? WAL : OTHER_FILE;
    if (code || kind == OTHER_FILE || !strstr(name, "/recorded/"))
        return code;
    system_methods[kind] = file->pMethods;
    shim_methods[kind] = *file->pMethods;
    shim_methods[kind].xWrite = shim_write;
    shim_methods[kind].xTruncate = shim_truncate;
    shim_methods[kind].xSync = shim_sync;
    file->pMethods = &shim_methods[kind];
    return code;
}

static void install_shim(void)
{
    static sqlite3_vfs shim;
    system_vfs = system_vfs ? system_vfs : sqlite3_vfs_find(NULL);
    sqlite3_vfs_unregister(&shim);
    shim = *system_vfs;
    shim.zName = "recorder";
    shim.xOpen = shim_open;
    ck_assert(!sqlite3_vfs_register(&shim, true));
}

/* These two stand in for the C library's: they note what is synced, and spare the real disk. */
static ino_t synced[16];
static size_t synced_count;

int fsync(int fd)
{
    struct stat file;
    pthread_mutex_lock(&lock);
    if (!fstat(fd, &file) && synced_count < ARRAY_COUNT(synced))
        synced[synced_count++] = file.st_ino;
    pthread_mutex_unlock(&lock);
    return 0;
}

int fdatasync(int fd)
{
    return fsync(fd);
}

/* ---- The work ---- */

static struct buffer contents[TRANSACTIONS + 1]; /* all changes, at each revision */

static void describe_store(struct store *store, struct buffer *lines)
{
    struct checkpoint at = { 0 };
    struct summary summary;
    OK(store_changes(store, NULL, &at, SIZE_MAX, describe_change, lines, &at, &problem));
    struct filter filter = { DEFAULT_SPACE, .box = &(struct box){ 0, 0, 5, 5 } };
    OK(store_summarize(store, &filter, false, &summary, &problem));
    buffer_printf(lines, "%" PRId64 " in the box", summary.count);
}

static void write_revision(struct store *store, int revision)
{
    static const char *const ids[] = { "a", "b", "c", "d" };
    static char text[10000];
    memset(text, 'a' + revision, sizeof text - 1);
    struct change changes[] = { writing(ids[revision % 4], text), writing(ids[(revision + 1) % 4], "short"),
                                deleting(ids[(revision + 3) % 4]) };
    changes[1].note.place = "{\"type\":\"Point\",\"coordinates\":[1,2]}";
    OK(store_change(store, changes, revision % 3 ? 2 : 3, &(int64_t){ 0 }, &problem));
}

/* Returns the number of steps until the store was open. The work has checkpoints, a restart and a stop. */
static size_t work(bool is_syncing)
{
    struct store *store = NULL;
    size_t opening_steps = 0;
    for (int revision = 0; revision <= TRANSACTIONS; revision++) {
        if (revision % 7 == 0) {
            store_close(store);
            store = open_store("recorded", STORE_PRIMARY);
            store->writer.room.wal_pages_max = 20;
            if (!is_syncing)
                database_script(&store->writer.database, "PRAGMA synchronous = OFF");
        }
        if (revision)
            write_revision(store, revision);
        pthread_mutex_lock(&lock);
        steps[step_count - 1].acknowledged = revision;
        opening_steps = revision ? opening_steps : step_count;
        pthread_mutex_unlock(&lock);
        describe_store(store, &contents[revision]);
    }
    store_close(store);
    return opening_steps;
}

/* ---- The failure ---- */

struct image {
    char bytes[1 << 20];
    size_t length;
};

/* Each sector arrives with a chance of `percent`. */
static void replay(struct image *image, const struct step *step, uint32_t percent, uint64_t *seed)
{
    if (step->offset + step->length > sizeof image->bytes)
        abort();
    if (step->kind == TRUNCATE && random_below(seed, 100) < percent && step->offset < image->length)
        image->length = step->offset;
    for (size_t at = step->offset, end = at + step->length, next; at < end; at = next) {
        next = (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
        next = next < end ? next : end;
        if (random_below(seed, 100) >= percent)
            continue;
        if (at > image->length)
            memset(image->bytes + image->length, 0, at - image->length);
        memcpy(image->bytes + at, step->bytes + (at - step->offset), next - at);
        image->length = next > image->length ? next : image->length;
    }
}

static void rebuild_file(enum file file, size_t count, uint32_t percent, uint64_t *seed)
{
    static struct image image;
    size_t safe = 0;
    for (size_t i = 0; i < count; i++)
        if (steps[i].file == file && steps[i].kind == SYNC)
            safe = i;
    image.length = 0;
    for (size_t i = 0; i < count; i++)
        if (steps[i].file == file)
            replay(&image, &steps[i], i < safe ? 100 : percent, seed);
    write_file(file == WAL ? "found/" WAL_FILE : "found/" DATABASE_FILE, image.bytes, image.length);
}

/* Whether the store is found exactly at the acknowledged revision, or at the one that was under way. */
static bool survives(size_t count, uint32_t percent)
{
    uint64_t seed = count;
    mkdir("found", 0700);
    rebuild_file(DATABASE, count, percent, &seed);
    rebuild_file(WAL, count, percent, &seed);
    struct store *store;
    if (store_open("found", STORE_PRIMARY, &store, &problem))
        return false;
    int64_t revision = store_checkpoint(store).revision, ahead = revision - steps[count - 1].acknowledged;
    AUTO_BUFFER struct buffer lines = { 0 };
    if (ahead == 0 || ahead == 1)
        describe_store(store, &lines);
    store_close(store);
    return lines.data && !strcmp(lines.data, contents[revision].data);
}

/* The first number of steps after which a failure of the power loses something, or 0. */
static size_t find_loss(bool is_syncing)
{
    install_shim();
    size_t loss = 0;
    for (size_t count = work(is_syncing); count <= step_count && !loss; count++) {
        static const uint32_t percents[] = { 50, 98, 100 };
        const struct step *last = &steps[count - 1];
        bool is_promise = last->kind == SYNC || last->acknowledged != last[-1].acknowledged;
        if ((is_promise && !survives(count, 0)) || !survives(count, percents[count % ARRAY_COUNT(percents)]))
            loss = count;
    }
    ck_assert_uint_gt(step_count, 200);
    for (size_t i = 0; i <= TRANSACTIONS; i++)
        buffer_clear(&contents[i]);
    arena_clear(&arena);
    step_count = 0;
    return loss;
}

START_TEST(what_was_acknowledged_survives)
{
    ck_assert_uint_eq(find_loss(true), 0);
}

START_TEST(without_syncing_it_does_not)
{
    ck_assert_uint_ne(find_loss(false), 0);
}

static void expect_synced(const char *path)
{
    struct stat file;
    ck_assert(!stat(path, &file));
    for (size_t i = 0; i < synced_count; i++)
        if (synced[i] == file.st_ino)
            return;
    ck_abort_msg("%s was not synced", path);
}

START_TEST(new_names_are_synced)
{
    synced_count = 0;
    struct store *store = open_store("store", STORE_PRIMARY);
    expect_synced(".");
    expect_synced("store");
    synced_count = 0;
    OK(store_snapshot("store", "copy", &problem));
    expect_synced(".");
    expect_synced("copy");
    expect_synced("copy/" DATABASE_FILE);
    store_close(store);
}

int main(void)
{
    TCase *tests = new_case();
    tcase_add_test(tests, what_was_acknowledged_survives);
    tcase_add_test(tests, without_syncing_it_does_not);
    tcase_add_test(tests, new_names_are_synced);
    return run_case("power", tests);
}
