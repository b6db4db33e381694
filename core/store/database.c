/* database.c - the SQLite file behind the store: opening, schema, transactions, statements */
#include "core/store/database.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/file_lock.h"
#include "core/base/json.h"
#include "core/base/user.h"
#include "core/store/seal.h"

/* How long a write waits for another process's transaction. Such a transaction takes milliseconds. */
#define BUSY_TIMEOUT_MS 10000
/* The versions of the store's format: from the first one on secrets are encrypted, from the second one on old pages
 * have none either. */
#define FORMAT_SEALED 4
#define FORMAT_NEWEST 5
/* SQLite's log starts again from its beginning after this many pages, which is half of the room that is kept for it
 * (room.c); and sooner if it is known that it can't grow. */
#define LOG_PAGES 128
#define LENT_LOG_PAGES 64

/* Each entry changes the database from the version that is the entry's position to the next one. Entries are never
 * changed; new ones are added at the end. */
static const char *const migrations[] = {
    "CREATE TABLE deployments ("
    "  id TEXT PRIMARY KEY, name TEXT UNIQUE, topology TEXT NOT NULL, provider TEXT NOT NULL, status TEXT NOT NULL,"
    "  goal TEXT NOT NULL, created_at_ms INTEGER NOT NULL, updated_at_ms INTEGER NOT NULL, generation INTEGER NOT NULL,"
    "  config TEXT, spec TEXT, choices TEXT, resources TEXT, result TEXT, notes TEXT,"
    "  lease_owner TEXT, lease_since_ms INTEGER NOT NULL DEFAULT 0, lease_expires_ms INTEGER NOT NULL DEFAULT 0,"
    "  lease_fence INTEGER NOT NULL DEFAULT 0) STRICT;"
    "CREATE TABLE resources ("
    "  deployment TEXT NOT NULL REFERENCES deployments(id) ON DELETE CASCADE, position INTEGER NOT NULL,"
    "  key TEXT NOT NULL, type TEXT NOT NULL, node TEXT, state TEXT NOT NULL, generation INTEGER NOT NULL,"
    "  token TEXT, inputs TEXT, outputs TEXT, depends_on TEXT, doubt TEXT,"
    "  PRIMARY KEY (deployment, key)) STRICT;"
    "CREATE INDEX resources_by_position ON resources(deployment, position);"
    "CREATE TABLE journal ("
    "  sequence INTEGER PRIMARY KEY AUTOINCREMENT,"
    "  deployment TEXT NOT NULL REFERENCES deployments(id) ON DELETE CASCADE, key TEXT NOT NULL,"
    "  operation TEXT NOT NULL, token TEXT, generation INTEGER NOT NULL, attempt INTEGER NOT NULL,"
    "  state TEXT NOT NULL, error TEXT, at_ms INTEGER NOT NULL, finished_at_ms INTEGER) STRICT;"
    "CREATE INDEX journal_by_deployment ON journal(deployment, sequence);"
    "CREATE TABLE audit ("
    "  sequence INTEGER PRIMARY KEY AUTOINCREMENT, deployment TEXT NOT NULL, at_ms INTEGER NOT NULL,"
    "  actor TEXT NOT NULL, event TEXT NOT NULL, detail TEXT) STRICT;"
    "CREATE INDEX audit_by_deployment ON audit(deployment, sequence);",
    /* nodes that join and leave */
    "ALTER TABLE deployments ADD COLUMN membership TEXT;"
    "ALTER TABLE deployments ADD COLUMN scaled TEXT;",
    /* deployments that were recovered */
    "ALTER TABLE deployments ADD COLUMN recovered TEXT;",
    /* Encrypted secrets. The columns have new names, so that an older memories that is running at the same time does
     * not take them for an empty configuration. */
    "ALTER TABLE deployments ADD COLUMN sealed_config BLOB;"
    "ALTER TABLE deployments ADD COLUMN sealed_spec BLOB;"
    "ALTER TABLE deployments ADD COLUMN sealed_resources BLOB;"
    "ALTER TABLE deployments ADD COLUMN sealed_secrets BLOB;"
    "ALTER TABLE resources ADD COLUMN sealed_inputs BLOB;"
    "UPDATE deployments SET sealed_config = seal(config), sealed_spec = seal(spec), sealed_resources = seal(resources),"
    "  sealed_secrets = seal(plain_secrets(config));"
    "UPDATE resources SET sealed_inputs = seal(inputs);"
    "ALTER TABLE deployments DROP COLUMN config;"
    "ALTER TABLE deployments DROP COLUMN spec;"
    "ALTER TABLE deployments DROP COLUMN resources;"
    "ALTER TABLE resources DROP COLUMN inputs;"
    "UPDATE audit SET detail = clean_detail(event, detail) WHERE detail IS NOT NULL;"
    "UPDATE journal SET error = clean_error(error) WHERE error IS NOT NULL;",
};
static_assert(ARRAY_COUNT(migrations) == FORMAT_SEALED, "FORMAT_NEWEST is the same without old pages");

/* Only in test builds (tests/tests.mk): kills the process at the n-th point. There is a point before and after each
 * commit. MEMORIES_CRASH_COUNT=FILE gets the number of points so far. */
static void crash_point(void)
{
#ifdef MEMORIES_CRASH_POINTS
    static int passed;
    const char *at = getenv("MEMORIES_CRASH_AT"), *file = getenv("MEMORIES_CRASH_COUNT");
    if (!at && !file)
        return;
    passed++;
    FILE *count = file ? fopen(file, "w") : NULL;
    if (count) {
        fprintf(count, "%d\n", passed);
        fclose(count);
    }
    if (at && strtol(at, NULL, 10) == passed)
        kill(getpid(), SIGKILL);
#endif
}

/* SQLite reports a full disk for the database file only; growing its shared-memory file fails with an I/O error. */
static bool is_out_of_space(const struct store *store, int code)
{
    struct statvfs disk;
    return code == SQLITE_FULL || (code == SQLITE_IOERR && !statvfs(store->path, &disk) && !disk.f_bavail);
}

int database_error(struct store *store, const char *doing, memories_error **error)
{
    int code = sqlite3_extended_errcode(store->database);
    int ours = (code & 0xff) == SQLITE_BUSY ? MEMORIES_BUSY : MEMORIES_FAILED;
    error_set(error, ours, "can't %s", doing);
    error_where(error, "%s", store->path);
    error_cause(error, "%s", sqlite3_errmsg(store->database));
    if (is_out_of_space(store, code & 0xff))
        error_hint(error, "the disk is full: free some space and run the command again");
    else if ((code & 0xff) == SQLITE_AUTH)
        error_hint(error,
                   "restore the store's key file from a backup; without a backup, move the database %s away and "
                   "record the existing deployments again with: memories recover",
                   store->path);
    else if ((code & 0xff) == SQLITE_CORRUPT || (code & 0xff) == SQLITE_NOTADB)
        error_hint(error, "the database file is damaged: restore it from a backup, or move it away to start with an "
                          "empty store");
    return ours;
}

int database_execute(struct store *store, const char *sql, const char *doing, memories_error **error)
{
    return sqlite3_exec(store->database, sql, NULL, NULL, NULL) == SQLITE_OK ? 0
                                                                             : database_error(store, doing, error);
}

static int read_version(struct store *store, int *version, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *statement = database_prepare(store, "PRAGMA user_version", error);
    if (!statement)
        return MEMORIES_FAILED;
    if (sqlite3_step(statement) != SQLITE_ROW)
        return database_error(store, "read the store's version", error);
    *version = sqlite3_column_int(statement, 0);
    return 0;
}

static int too_new(struct store *store, int version, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED,
              "the store has format %d; this version of memories supports formats up to %d", version, FORMAT_NEWEST);
    error_where(error, "%s", store->path);
    error_hint(error, "a newer version of memories wrote this store: use that version");
    return MEMORIES_UNSUPPORTED;
}

/* Refuses to change the store's format while an older version works with it, because that version could not read it
 * afterwards. */
static int refuse_older_at_work(struct store *store, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *statement = database_prepare(
        store, "SELECT id, lease_owner, lease_expires_ms FROM deployments WHERE lease_owner IS NOT NULL", error);
    if (!statement)
        return MEMORIES_FAILED;
    while (sqlite3_step(statement) == SQLITE_ROW) {
        if (!lease_is_alive(store, column_text(statement, 1), sqlite3_column_int64(statement, 2)))
            continue;
        error_set(error, MEMORIES_BUSY, "an older version of memories is working on %s", column_text(statement, 0));
        error_where(error, "%s", store->path);
        error_hint(error, "wait until that process has finished: the store (the state directory's database) will be "
                          "upgraded to a format that the older version can't read");
        return MEMORIES_BUSY;
    }
    return 0;
}

static int migrate_tables(struct store *store, int version, memories_error **error)
{
    int failed = version ? refuse_older_at_work(store, error) : 0;
    if (!failed)
        failed = clean_prepare(store, error);
    for (int at = version; !failed && at < FORMAT_SEALED; at++)
        failed = database_execute(store, migrations[at], "upgrade the store", error);
    const char *pragma = SHORT_TEXT(48, "PRAGMA user_version = %d", version ? FORMAT_SEALED : FORMAT_NEWEST);
    return failed ? failed : database_execute(store, pragma, "upgrade the store", error);
}

/* Secrets that earlier versions wrote may still be in free pages and in the log, so both are written again. If another
 * process is reading at this moment, or the disk is full, this is left to the next time. */
static void drop_old_pages(struct store *store)
{
    static const char mark[] = "PRAGMA user_version = " MEMORIES_STRINGIFY(FORMAT_NEWEST);
    if (sqlite3_exec(store->database, "VACUUM", NULL, NULL, NULL) != SQLITE_OK)
        return;
    crash_point();
    AUTO_STATEMENT sqlite3_stmt *statement = database_prepare(store, "PRAGMA wal_checkpoint(TRUNCATE)", NULL);
    bool is_done = statement && sqlite3_step(statement) == SQLITE_ROW && !sqlite3_column_int(statement, 0);
    sqlite3_reset(statement);
    crash_point();
    if (is_done && room_forget(store->path))
        sqlite3_exec(store->database, mark, NULL, NULL, NULL);
}

/* The lock of lock_directory keeps other processes from opening the store meanwhile. */
static int migrate(struct store *store, int version, memories_error **error)
{
    if (version < FORMAT_SEALED) {
        int failed = database_execute(store, "BEGIN IMMEDIATE", "prepare the store", error);
        if (failed)
            return failed;
        failed = migrate_tables(store, version, error);
        if (version)
            crash_point();
        if (!failed)
            failed = database_execute(store, "COMMIT", "upgrade the store", error);
        if (failed) {
            sqlite3_exec(store->database, "ROLLBACK", NULL, NULL, NULL);
            return failed;
        }
        if (version)
            crash_point();
    }
    if (version && version < FORMAT_NEWEST)
        drop_old_pages(store);
    return 0;
}

/* Whether the store has no encrypted text yet. */
static bool is_unsealed(struct store *store, int version)
{
    AUTO_STATEMENT sqlite3_stmt *statement =
        version < FORMAT_SEALED ? NULL : database_prepare(store, "SELECT 1 FROM deployments LIMIT 1", NULL);
    return version < FORMAT_SEALED || (statement && sqlite3_step(statement) == SQLITE_DONE);
}

static int bring_up_to_date(struct store *store, const char *directory, memories_error **error)
{
    int version = 0;
    return FIRST_FAILURE(
        read_version(store, &version, error), version > FORMAT_NEWEST ? too_new(store, version, error) : 0,
        seal_open(store, directory, is_unsealed(store, version), error), migrate(store, version, error));
}

/* Only one thread of one process opens the store at a time: two can't switch a new file to WAL mode at once. */
static int lock_directory(const char *directory, int *fd, memories_error **error)
{
    *fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (*fd < 0)
        return error_set_errno(error, errno, "can't open the state directory %s", directory);
    return file_lock(*fd, LOCK_EX, directory, error);
}

/* SQLite creates its -wal and -shm files with the mode of the main file, so that one is created here. An existing file
 * is not opened here: closing it would end the locks that this process holds on it through SQLite
 * (sqlite.org/howtocorrupt.html, 2.2). */
static int create_private(const char *path, memories_error **error)
{
    const char *hint = "you must own the state directory and be able to write to it; to choose another directory, "
                       "use --state-dir, or set MEMORIES_STATE_DIR";
    AUTO_FD int fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    bool is_there = fd >= 0 || errno == EEXIST;
    if (is_there && !chmod(path, 0600))
        return 0;
    bool is_read_only = errno == EROFS, is_refused = is_there || errno == EACCES || errno == EPERM;
    int code = is_read_only ? error_set_errno(error, errno, "can't use the store %s", path)
               : is_there   ? error_set_errno(error, errno, "can't restrict the permissions of the store %s", path)
                            : error_set_errno(error, errno, "can't create the store %s", path);
    if (is_read_only)
        hint = "even read-only commands write to the state directory: make the file system writable, or "
               "copy the directory and select the copy with --state-dir, or with MEMORIES_STATE_DIR";
    if (is_read_only || is_refused)
        error_hint(error, "%s", hint);
    return code;
}

static int open_database(struct store *store, const char *directory, memories_error **error)
{
    AUTO_FD int guard = -1;
    int failed = FIRST_FAILURE(lock_directory(directory, &guard, error), create_private(store->path, error));
    if (failed)
        return failed;
    store->room_lent = room_prepare(store->path);
    if (sqlite3_open_v2(store->path, &store->database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL) != SQLITE_OK)
        return database_error(store, "open the store", error);
    sqlite3_extended_result_codes(store->database, 1);
    sqlite3_busy_timeout(store->database, BUSY_TIMEOUT_MS);
    sqlite3_wal_autocheckpoint(store->database, store->room_lent ? LENT_LOG_PAGES : LOG_PAGES);
    /* A node's row has some kilobytes. With larger pages several rows share one, and a commit writes fewer pages. */
    failed = database_execute(store,
                              "PRAGMA page_size = 16384; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"
                              "PRAGMA foreign_keys = ON;",
                              "open the store", error);
    return failed ? failed : bring_up_to_date(store, directory, error);
}

static char *describe_actor(const char *user)
{
    char host[256] = "";
    gethostname(host, sizeof host - 1);
    return text_format("%s@%s", user, host);
}

/* Takes `path` over, which is NULL without memory. */
static struct store *store_new(char *path, memories_error **error)
{
    struct store *store = calloc(1, sizeof *store);
    if (!store) {
        free(path);
        return error_null(error);
    }
    pthread_mutex_init(&store->lock, NULL);
    store->path = path;
    store->user = user_acting(error);
    if (!store->user) {
        store_close(store);
        return NULL;
    }
    store->actor = describe_actor(store->user);
    if (store->path && store->actor)
        return store;
    store_close(store);
    return error_null(error);
}

struct store *store_open(const char *directory, const char *const *harmless_keys, memories_error **error)
{
    struct store *store = store_new(text_format("%s/memories.db", directory), error);
    if (!store)
        return NULL;
    store->harmless_keys = harmless_keys;
    if (open_database(store, directory, error))
        store_close(STEAL(store));
    return store;
}

static int open_in_memory(struct store *store, memories_error **error)
{
    /* The pages become snapshots, which should be small, and have nothing that was deleted. */
    static const char settings[] = "PRAGMA page_size = 1024; PRAGMA auto_vacuum = FULL; PRAGMA secure_delete = ON;"
                                   "PRAGMA temp_store = MEMORY; PRAGMA foreign_keys = ON;";
    if (sqlite3_open_v2(":memory:", &store->database, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL) != SQLITE_OK)
        return database_error(store, "open the store", error);

    int failed = database_execute(store, settings, "open the store", error);
    if (!failed)
        failed = seal_open(store, NULL, false, error);
    if (!failed)
        failed = migrate_tables(store, 0, error);
    if (!failed)
        failed = rows_open(store, error);
    return failed;
}

struct store *store_open_replica(const char *name, const struct replica_ops *ops, struct replica *replica,
                                 memories_error **error)
{
    struct store *store = store_new(strdup(name), error);
    if (!store)
        return NULL;
    store->ops = ops;
    store->replica = replica;
    if (open_in_memory(store, error))
        store_close(STEAL(store));
    return store;
}

bool store_is_shared(const struct store *store)
{
    return store->replica;
}

int store_refresh(struct store *store, memories_error **error)
{
    return store->replica ? store->ops->refresh(store->replica, error) : 0;
}

bool store_has_lost_lease(struct store *store)
{
    return store->replica && store->ops->has_lost_lease(store->replica);
}

int64_t store_now_ms(const struct store *store)
{
    return store->replica ? store->ops->now_ms(store->replica) : clock_now_ms();
}

void store_stay_open(struct store *store)
{
    room_reserve(store->path);
}

void store_close(struct store *store)
{
    if (!store)
        return;
    rows_close(store);
    for (sqlite3_stmt *kept; store->database && (kept = sqlite3_next_stmt(store->database, NULL));)
        sqlite3_finalize(kept);
    sqlite3_close(store->database);
    free(store->memo);
    seal_close(store);
    pthread_mutex_destroy(&store->lock);
    free(store->actor);
    free(store->user);
    free(store->path);
    free(store);
}

static int begin_in_file(struct store *store, memories_error **error)
{
    pthread_mutex_lock(&store->lock);
    if (!store->room_lent)
        room_release(store->path);
    return database_execute(store, "BEGIN IMMEDIATE", "write to the store", error);
}

static int begin_in_replica(struct store *store, memories_error **error)
{
    int failed = store->ops->begin(store->replica, error);
    return failed ? failed : database_execute(store, "SAVEPOINT work", "write to the store", error);
}

int database_begin(struct store *store, memories_error **error)
{
    int failed = store->replica ? begin_in_replica(store, error) : begin_in_file(store, error);
    if (failed)
        pthread_mutex_unlock(&store->lock);
    return failed;
}

int database_end(struct store *store, enum commit commit, int failed, memories_error **error)
{
    if (!failed) {
        crash_point();
        failed = database_execute(store, store->replica ? "RELEASE work" : "COMMIT", "write to the store", error);
    }
    if (failed)
        sqlite3_exec(store->database, store->replica ? "ROLLBACK TO work; RELEASE work" : "ROLLBACK", NULL, NULL, NULL);
    else if (store->replica)
        failed = store->ops->commit(store->replica, commit, error);
    if (!failed)
        crash_point();
    pthread_mutex_unlock(&store->lock);
    return failed;
}

int database_has_table(struct store *store, const char *name, bool *exists, memories_error **error)
{
    AUTO_RESET sqlite3_stmt *statement =
        database_prepare_kept(store, "SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?1", error);
    if (!statement)
        return MEMORIES_FAILED;
    bind_text(statement, 1, name);
    int code = sqlite3_step(statement);
    *exists = code == SQLITE_ROW;
    return *exists || code == SQLITE_DONE ? 0 : database_error(store, "read the store's tables", error);
}

sqlite3_stmt *database_prepare(struct store *store, const char *sql, memories_error **error)
{
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(store->database, sql, -1, &statement, NULL) != SQLITE_OK) {
        database_error(store, "use the store", error);
        return NULL;
    }
    return statement;
}

sqlite3_stmt *database_prepare_kept(struct store *store, const char *sql, memories_error **error)
{
    for (sqlite3_stmt *kept = NULL; (kept = sqlite3_next_stmt(store->database, kept));)
        if (!strcmp(sqlite3_sql(kept), sql))
            return kept;
    return database_prepare(store, sql, error);
}

void bind_text(sqlite3_stmt *statement, int number, const char *text)
{
    sqlite3_bind_text(statement, number, text, -1, SQLITE_TRANSIENT);
}

int bind_json(sqlite3_stmt *statement, int number, json_object *json)
{
    AUTO_FREE char *text = json ? json_text(json) : NULL;
    bind_text(statement, number, text);
    return json && !text ? MEMORIES_NO_MEMORY : 0;
}

const char *column_text(sqlite3_stmt *statement, int column)
{
    return (const char *)sqlite3_column_text(statement, column);
}

int column_json(const struct store *store, sqlite3_stmt *statement, int column, json_object **json,
                memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *text = column_text(statement, column);
    *json = text ? json_parse(text, "its text", &problem) : NULL;
    if (!problem || memories_error_code(problem) == MEMORIES_NO_MEMORY)
        return error_move(error, STEAL(problem));

    /* json-c also writes values that strict JSON lacks, such as NaN. */
    *json = json_tokener_parse(text);
    AUTO_FREE char *rewritten = *json ? json_text(*json) : NULL;
    if (text_equals(rewritten, text))
        return 0;
    json_object_put(STEAL(*json));

    error_set(error, MEMORIES_FAILED, "the stored document \"%s\" is damaged", sqlite3_column_name(statement, column));
    error_where(error, "%s", store->path);
    error_cause(error, "%s", memories_error_message(problem));
    error_hint(error, "restore the database file from a backup, or move the file away and record each deployment "
                      "again with: memories recover");
    return MEMORIES_FAILED;
}

int put_column(json_object *object, const char *name, sqlite3_stmt *statement, int column)
{
    switch (sqlite3_column_type(statement, column)) {
    case SQLITE_INTEGER:
        return json_set_int(object, name, sqlite3_column_int64(statement, column));
    case SQLITE_NULL:
        return json_set(object, name, NULL);
    default:
        return json_set_string(object, name, column_text(statement, column));
    }
}

int put_column_json(const struct store *store, json_object *object, const char *name, sqlite3_stmt *statement,
                    int column, memories_error **error)
{
    json_object *json;
    int failed = column_json(store, statement, column, &json, error);
    if (failed)
        return failed;
    return json_set(object, name, json) ? error_no_memory(error) : 0;
}

int statement_run(struct store *store, sqlite3_stmt *statement, const char *doing, memories_error **error)
{
    int code = sqlite3_step(statement);
    int failed = code == SQLITE_DONE ? 0 : database_error(store, doing, error);
    sqlite3_reset(statement);
    return failed;
}

json_object *statement_rows(struct store *store, sqlite3_stmt *statement, row_reader *read_row, const char *doing,
                            memories_error **error)
{
    AUTO_JSON json_object *list = json_object_new_array();
    int code;
    while ((code = sqlite3_step(statement)) == SQLITE_ROW) {
        json_object *entry = read_row(store, statement, error);
        if (!entry)
            return NULL;
        if (json_add(list, entry))
            return error_null(error);
    }
    if (code == SQLITE_DONE)
        return list ? STEAL(list) : error_null(error);
    database_error(store, doing, error);
    return NULL;
}

static int bind_values(sqlite3_stmt *statement, const struct sql_value *values, int count)
{
    int failed = 0;
    for (int i = 0; i < count; i++) {
        if (values[i].is_number)
            sqlite3_bind_int64(statement, i + 1, values[i].number);
        else if (values[i].json)
            failed |= bind_json(statement, i + 1, values[i].json);
        else
            bind_text(statement, i + 1, values[i].text);
    }
    return failed;
}

int database_run_with(struct store *store, const char *sql, const struct sql_value *values, int count,
                      const char *doing, memories_error **error)
{
    sqlite3_stmt *statement = database_prepare_kept(store, sql, error);
    if (!statement)
        return MEMORIES_FAILED;
    int failed =
        bind_values(statement, values, count) ? error_no_memory(error) : statement_run(store, statement, doing, error);
    sqlite3_clear_bindings(statement);
    return failed;
}

int database_find_with(struct store *store, sqlite3_stmt **row, const char *sql, const struct sql_value *values,
                       int count, const char *doing, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *statement = database_prepare(store, sql, error);
    if (!statement || bind_values(statement, values, count))
        return statement ? error_no_memory(error) : MEMORIES_FAILED;
    int code = sqlite3_step(statement);
    *row = code == SQLITE_ROW ? STEAL(statement) : NULL;
    return *row || code == SQLITE_DONE ? 0 : database_error(store, doing, error);
}
