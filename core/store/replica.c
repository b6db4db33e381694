/*
 * replica.c - the rows of a shared deployment, see replica.h
 *
 * One transaction of SQLite is always open. It has the pending changes, which a session object records, and each
 * transaction of the store is a savepoint in it.
 */
#define SQLITE_ENABLE_SESSION /* for the declarations in sqlite3.h */
#include "core/store/replica.h"

#include <limits.h>
#include <openssl/crypto.h>
#include <string.h>

#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/store/database.h"
#include "core/store/seal.h"

#define DOING "apply the changes from the shared state"

struct replica *store_replica(const struct store *store)
{
    return store->replica;
}

pthread_mutex_t *rows_lock(struct store *store)
{
    return &store->lock;
}

/* ---- The key of the sealed columns ---- */

static int read_key(struct store *store, memories_error **error)
{
    AUTO_RESET sqlite3_stmt *statement = database_prepare_kept(store, "SELECT key FROM sealing", error);
    if (statement && sqlite3_step(statement) == SQLITE_ROW && sqlite3_column_bytes(statement, 0) == SEAL_KEY_BYTES)
        seal_use_key(store, sqlite3_column_blob(statement, 0));
    return statement ? 0 : MEMORIES_FAILED;
}

int rows_make_key(struct store *store, memories_error **error)
{
    unsigned char key[SEAL_KEY_BYTES];
    AUTO_STATEMENT sqlite3_stmt *statement =
        database_prepare(store, "INSERT OR IGNORE INTO sealing VALUES (1, ?1)", error);
    if (!statement || random_fill(key, sizeof key, error))
        return MEMORIES_FAILED;
    sqlite3_bind_blob(statement, 1, key, sizeof key, SQLITE_STATIC);
    int failed = statement_run(store, statement, "create the store's key", error);
    OPENSSL_cleanse(key, sizeof key);
    return failed ? failed : read_key(store, error);
}

/* ---- Pending changes ---- */

void rows_close(struct store *store)
{
    if (store->recorder)
        sqlite3session_delete(STEAL(store->recorder));
}

/* Runs `sql`, which begins a transaction, and records the changes from there on. */
static int record_after(struct store *store, const char *sql, memories_error **error)
{
    rows_close(store);
    int failed = database_execute(store, sql, DOING, error);
    if (failed)
        return failed;
    if (!sqlite3session_create(store->database, "main", &store->recorder) &&
        !sqlite3session_attach(store->recorder, NULL))
        return read_key(store, error);
    rows_close(store);
    return error_no_memory(error);
}

int rows_open(struct store *store, memories_error **error)
{
    /* SQLite skips the changes of a missing table without an error, so all tables are there from the start. */
    static const char tables[] = CREATE_RELEASES CREATE_LINEAGES CREATE_FILES
        "CREATE TABLE sealing (number INTEGER PRIMARY KEY, key BLOB NOT NULL) STRICT; BEGIN";
    return record_after(store, tables, error);
}

int rows_confirm(struct store *store, memories_error **error)
{
    return record_after(store, "COMMIT; BEGIN", error);
}

int rows_discard(struct store *store, memories_error **error)
{
    return record_after(store, sqlite3_get_autocommit(store->database) ? "BEGIN" : "ROLLBACK; BEGIN", error);
}

/* Frees the bytes, which SQLite has allocated. */
static int move_to_buffer(struct buffer *buffer, void *bytes, size_t count, memories_error **error)
{
    char *room = count && bytes ? buffer_extend(buffer, count) : NULL;
    if (room)
        memcpy(room, bytes, count);
    sqlite3_free(bytes);
    return room || !count ? 0 : error_no_memory(error);
}

int rows_pending(struct store *store, struct buffer *changes, memories_error **error)
{
    void *patchset = NULL;
    int bytes = 0;
    /* Without memory, SQLite may have rolled back the whole transaction. */
    if (!store->recorder || sqlite3_get_autocommit(store->database) ||
        sqlite3session_patchset(store->recorder, &bytes, &patchset))
        return error_no_memory(error);
    return move_to_buffer(changes, patchset, (size_t)bytes, error);
}

/* ---- Applying changes ---- */

struct applying {
    struct store *store;
    bool is_redo;
    bool lacks_table;
};

static int has_table(void *user_data, const char *name)
{
    struct applying *applying = user_data;
    bool exists = false;
    database_has_table(applying->store, name, &exists, NULL);
    applying->lacks_table |= !exists;
    return exists && !(applying->is_redo && !strcmp(name, "audit"));
}

static int on_conflict(void *user_data, int conflict, sqlite3_changeset_iter *change)
{
    const struct applying *applying = user_data;
    const char *table;
    int columns, operation;
    if (conflict == SQLITE_CHANGESET_CONFLICT && applying->is_redo)
        return SQLITE_CHANGESET_REPLACE;
    if (conflict != SQLITE_CHANGESET_NOTFOUND || sqlite3changeset_op(change, &table, &columns, &operation, NULL))
        return SQLITE_CHANGESET_ABORT;
    /* A row may have gone with its deployment already. */
    return operation == SQLITE_DELETE || applying->is_redo ? SQLITE_CHANGESET_OMIT : SQLITE_CHANGESET_ABORT;
}

static int apply(struct applying applying, const void *changes, size_t bytes, memories_error **error)
{
    int code = bytes > INT_MAX ? SQLITE_TOOBIG
                               : sqlite3changeset_apply(applying.store->database, (int)bytes,
                                                        (void *)(uintptr_t)changes, has_table, on_conflict, &applying);
    if (!code && !applying.lacks_table)
        return 0;
    error_set(error, MEMORIES_FAILED,
              "an entry of the shared state's change log is inconsistent with the entries "
              "before it");
    error_where(error, "%s", applying.store->path);
    error_cause(error, "%s",
                code ? sqlite3_errstr(code)
                     : "the log entry changes a table that this version of memories does not know");
    return MEMORIES_FAILED;
}

int rows_apply(struct store *store, const void *changes, size_t bytes, memories_error **error)
{
    return apply((struct applying){ .store = store }, changes, bytes, error);
}

/* Others may have used the numbers of new entries of the audit trail. A patchset has its rows in any order, so they
 * get negative numbers first, and then move behind the others together. Old entries are left to the next trimming. */
int rows_redo_audit(struct store *store, const void *changes, size_t bytes, memories_error **error)
{
    static const char move[] = "INSERT INTO audit SELECT NULL, deployment, at_ms, actor, event, detail FROM audit"
                               " WHERE sequence < 0 ORDER BY sequence DESC; DELETE FROM audit WHERE sequence < 0";
    AUTO_STATEMENT sqlite3_stmt *insert =
        database_prepare(store, "INSERT INTO audit VALUES (-?, ?, ?, ?, ?, ?)", error);
    sqlite3_changeset_iter *change;
    if (!insert || sqlite3changeset_start(&change, (int)bytes, (void *)(uintptr_t)changes))
        return error_no_memory(error);
    int failed = 0;
    while (!failed && sqlite3changeset_next(change) == SQLITE_ROW) {
        const char *table;
        int columns, operation;
        sqlite3_value *value;
        sqlite3changeset_op(change, &table, &columns, &operation, NULL);
        if (operation != SQLITE_INSERT || strcmp(table, "audit") != 0)
            continue;
        for (int i = 0; i < columns && !sqlite3changeset_new(change, i, &value); i++)
            sqlite3_bind_value(insert, i + 1, value);
        failed = statement_run(store, insert, DOING, error);
    }
    if (sqlite3changeset_finalize(change) && !failed)
        failed = error_no_memory(error);
    return failed ? failed : database_execute(store, move, DOING, error);
}

int rows_redo(struct store *store, const void *changes, size_t bytes, memories_error **error)
{
    int failed = apply((struct applying){ .store = store, .is_redo = true }, changes, bytes, error);
    return failed ? failed : rows_redo_audit(store, changes, bytes, error);
}

int rows_raise_fence(struct store *store, int64_t fence, memories_error **error)
{
    return DATABASE_RUN(store, DOING, error, "UPDATE deployments SET lease_fence = max(lease_fence, ?1 + 1)",
                        SQL_INT(fence));
}

/* ---- All rows ---- */

/* Even with secure_delete, a page keeps remains of the rows that have moved to another one, and so of deleted secrets.
 * VACUUM rewrites all pages. It works on a copy, since it can't run in a transaction. */
int rows_save(struct store *store, struct buffer *image, memories_error **error)
{
    sqlite3 *copy = NULL;
    sqlite3_int64 bytes = 0;
    unsigned char *file =
        sqlite3_open(":memory:", &copy) ? NULL : sqlite3_serialize(store->database, "main", &bytes, 0);
    bool is_clean =
        file &&
        !sqlite3_deserialize(copy, "main", file, bytes, bytes,
                             SQLITE_DESERIALIZE_FREEONCLOSE | SQLITE_DESERIALIZE_RESIZEABLE) &&
        !sqlite3_exec(copy, "PRAGMA temp_store = MEMORY; PRAGMA journal_mode = OFF; VACUUM", NULL, NULL, NULL);
    file = is_clean ? sqlite3_serialize(copy, "main", &bytes, 0) : NULL;
    sqlite3_close(copy);
    return file ? move_to_buffer(image, file, (size_t)bytes, error) : error_no_memory(error);
}

int rows_load(struct store *store, const void *image, size_t bytes, memories_error **error)
{
    sqlite3 *source = NULL;
    sqlite3_exec(store->database, "ROLLBACK", NULL, NULL, NULL);
    int code = sqlite3_open(":memory:", &source);
    if (!code)
        code = sqlite3_deserialize(source, "main", (unsigned char *)(uintptr_t)image, (sqlite3_int64)bytes,
                                   (sqlite3_int64)bytes, SQLITE_DESERIALIZE_READONLY);
    /* A copy that fails leaves the rows as they were. */
    sqlite3_backup *copy = code ? NULL : sqlite3_backup_init(store->database, "main", source, "main");
    code = copy ? sqlite3_backup_step(copy, -1) : SQLITE_NOMEM;
    sqlite3_backup_finish(copy);
    sqlite3_close(source);
    int failed = rows_discard(store, error);
    if (failed || code == SQLITE_DONE)
        return failed;
    return error_set(error, MEMORIES_FAILED, "can't read a snapshot of %s: %s", store->path, sqlite3_errstr(code));
}

int rows_lease(struct store *store, struct rows_lease *lease, memories_error **error)
{
    AUTO_RESET sqlite3_stmt *statement =
        database_prepare_kept(store, "SELECT lease_fence, lease_expires_ms FROM deployments", error);
    int code = statement ? sqlite3_step(statement) : SQLITE_ERROR;
    *lease = (struct rows_lease){ 0 };
    if (code == SQLITE_ROW)
        *lease = (struct rows_lease){ true, sqlite3_column_int64(statement, 0), sqlite3_column_int64(statement, 1) };
    return code == SQLITE_ROW || code == SQLITE_DONE ? 0 : database_error(store, "read a lease", error);
}
