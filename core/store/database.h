/*
 * database.h - the SQLite file behind the store: opening, schema, transactions, statements
 *
 * Only for core/store. There is one connection, which one thread at a time uses under `lock`. SQLite itself keeps other
 * processes apart (WAL, BEGIN IMMEDIATE, busy timeout).
 */
#ifndef CORE_STORE_DATABASE_H
#define CORE_STORE_DATABASE_H

#include <json-c/json.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdint.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"
#include "core/store/replica.h"
#include "core/store/store.h"

struct store {
    sqlite3 *database;
    char *path;
    char *user;        /* see user_acting */
    char *actor;       /* user@host, for the audit trail */
    bool room_lent;    /* see room.c */
    struct seal *seal; /* see seal.h */
    char *memo;        /* see memo.h */
    int64_t memo_version;
    const char *const *harmless_keys; /* see store_open */
    pthread_mutex_t lock;
    /* Only a shared store has these (replica.h). */
    struct replica *replica;
    const struct replica_ops *ops;
    struct sqlite3_session *recorder;
};

/* Tables that the file gets when they are first needed, or never. A replica has them all. */
#define OF_DEPLOYMENT "REFERENCES deployments(id) ON DELETE CASCADE"
#define CREATE_RELEASES                                                                \
    "CREATE TABLE IF NOT EXISTS releases (deployment TEXT NOT NULL " OF_DEPLOYMENT "," \
    " number INTEGER NOT NULL, origin TEXT, sealed_content BLOB, PRIMARY KEY (deployment, number)) STRICT;"
#define CREATE_LINEAGES                                                                                           \
    "CREATE TABLE IF NOT EXISTS lineages (deployment TEXT PRIMARY KEY " OF_DEPLOYMENT ", content TEXT NOT NULL) " \
    "STRICT;"
#define CREATE_FILES                                                                \
    "CREATE TABLE IF NOT EXISTS files (deployment TEXT NOT NULL " OF_DEPLOYMENT "," \
    " name TEXT NOT NULL, sealed_content BLOB NOT NULL, PRIMARY KEY (deployment, name)) STRICT;"

int rows_open(struct store *store, memories_error **error);
void rows_close(struct store *store);

/* Turns SQLite's last error into an error object: "can't DOING: …". */
int database_error(struct store *store, const char *doing, memories_error **error);

/* Takes the lock and begins a transaction that writes. After success the caller has to call database_end. */
int database_begin(struct store *store, memories_error **error);
/* Commits if `failed` is 0, and gives the lock back. When it returns 0, the changes are on disk. Otherwise they are
 * rolled back, and it returns the first failure. */
int database_end(struct store *store, enum commit commit, int failed, memories_error **error);
/* Evaluates `work` between the two, and again whenever another writer of a shared store was first. */
#define TRANSACTION(store, commit, work, error)                                      \
    __extension__({                                                                  \
        int code_ = COMMIT_OVERTAKEN;                                                \
        while (code_ == COMMIT_OVERTAKEN && !(code_ = database_begin(store, error))) \
            code_ = database_end(store, commit, work, error);                        \
        code_;                                                                       \
    })

/* The same for work that only the holder of the deployment's lease may do. */
#define FENCED_TRANSACTION(store, commit, deployment, fence, work, error) \
    TRANSACTION(store, commit, lease_check(store, deployment, fence, error) ?: (work), error)

int database_execute(struct store *store, const char *sql, const char *doing, memories_error **error);

/* For the tables that are created when they are first needed. */
int database_has_table(struct store *store, const char *name, bool *exists, memories_error **error);

/* A prepared statement, to be freed by AUTO_STATEMENT; NULL with an error. */
sqlite3_stmt *database_prepare(struct store *store, const char *sql, memories_error **error);
DEFINE_CLEANUP(cleanup_statement, sqlite3_stmt, sqlite3_finalize)
#define AUTO_STATEMENT __attribute__((cleanup(cleanup_statement)))
/* For a frequent query, which takes longer to prepare than to run: the statement lasts as long as the store. The caller
 * resets it before it gives the lock back, as AUTO_RESET does. */
sqlite3_stmt *database_prepare_kept(struct store *store, const char *sql, memories_error **error);
DEFINE_CLEANUP(cleanup_kept, sqlite3_stmt, sqlite3_reset)
#define AUTO_RESET __attribute__((cleanup(cleanup_kept)))

/* Sets the parameters of a statement, which are numbered from 1. NULL stands for SQL's NULL. JSON is stored as text. */
void bind_text(sqlite3_stmt *statement, int number, const char *text);
int bind_json(sqlite3_stmt *statement, int number, json_object *json);
/* Read the columns of a row, which are numbered from 0. */
const char *column_text(sqlite3_stmt *statement, int column);
/* *json: a new reference, or NULL for SQL's NULL. A document that can't be parsed is an error, never absent. */
int column_json(const struct store *store, sqlite3_stmt *statement, int column, json_object **json,
                memories_error **error);
/* Adds the column's value to `object` as member `name`: text, number or null, as it is stored. The function ending in
 * _json reads JSON. */
int put_column(json_object *object, const char *name, sqlite3_stmt *statement, int column);
int put_column_json(const struct store *store, json_object *object, const char *name, sqlite3_stmt *statement,
                    int column, memories_error **error);

/* Runs a statement that returns no rows, and resets it so that it can be used again. */
int statement_run(struct store *store, sqlite3_stmt *statement, const char *doing, memories_error **error);

/* An array of what `read_row` makes of each row: a new reference, or NULL without memory. */
typedef json_object *row_reader(const struct store *store, sqlite3_stmt *row, memories_error **error);
json_object *statement_rows(struct store *store, sqlite3_stmt *statement, row_reader *read_row, const char *doing,
                            memories_error **error);

/* The value of a parameter, borrowed. A text or document that is NULL stands for SQL's NULL. */
struct sql_value {
    const char *text;
    json_object *json;
    bool is_number;
    int64_t number;
};
#define SQL_TEXT(value) ((struct sql_value){ .text = (value) })
#define SQL_JSON(value) ((struct sql_value){ .json = (value) })
#define SQL_INT(value) ((struct sql_value){ .is_number = true, .number = (value) })

#define SQL_VALUES(...) (struct sql_value[]){ __VA_ARGS__ }, ARRAY_COUNT(((struct sql_value[]){ __VA_ARGS__ }))

/* Runs `sql`, which returns no rows, with these values for ?1, ?2, … The statement is kept, but not the values. */
#define DATABASE_RUN(store, doing, error, sql, ...) database_run_with(store, sql, SQL_VALUES(__VA_ARGS__), doing, error)
int database_run_with(struct store *store, const char *sql, const struct sql_value *values, int count,
                      const char *doing, memories_error **error);
/* Runs a query up to its first row. *row, for AUTO_STATEMENT, stays NULL if there is none. */
#define DATABASE_FIND(store, row, doing, error, sql, ...) \
    database_find_with(store, row, sql, SQL_VALUES(__VA_ARGS__), doing, error)
int database_find_with(struct store *store, sqlite3_stmt **row, const char *sql, const struct sql_value *values,
                       int count, const char *doing, memories_error **error);

/* To be called within a transaction: 0 as long as `fence` belongs to the deployment's present lease. */
int lease_check(struct store *store, const char *deployment, int64_t fence, memories_error **error);
int lease_give_back(struct store *store, const struct lease *lease, memories_error **error);
/* After the transaction that has given it back, or has failed to. */
void lease_end(struct store *store, struct lease *lease);

/* To be called within a transaction: adds a record. */
int deployment_insert(struct store *store, json_object *record, memories_error **error);
/* To be called within a transaction: adds resources that exist and are not on record. */
int resources_insert(struct store *store, const char *deployment, json_object *resources, memories_error **error);
/* To be called within a transaction: store_file_change. */
int files_change(struct store *store, const char *deployment, int64_t fence, json_object *files,
                 memories_error **error);

/* Conditions for a line of the journal: a request to create something that has got an answer, and one that has not. */
#define JOURNAL_IS_ANSWERED "operation = 'create' AND state IN ('pending', 'done')"
#define JOURNAL_IS_UNANSWERED "operation = 'create' AND state = 'intent'"

/* Whether the owner of a lease may still be working: the lease has not ended, and the process is not known to be dead.
 */
int lease_is_alive(const struct store *store, const char *owner, int64_t expires_ms);
/* {"pid", "user", "host", "since"}; NULL without memory. */
json_object *lease_holder(const char *owner, int64_t since_ms);
/* {"is_before_boot", "program"} of a lease that has ended; NULL without memory. */
json_object *lease_last_work(const char *owner);

/* ---- room.c: keeps some disk space for the store, so that records can be written when the disk is full ----
 *
 * SQLite creates its -wal and -shm files when the store is opened, and removes them when it is closed. Two files of
 * ours take the same space. When the disk is full, they get SQLite's names by hard links. So nothing has to be
 * allocated, and no other program can take the space in between. */

/* To be called before the database at `path` is opened, by one process at a time. Creates the two files, or gives them
 * to SQLite if the disk is full. Returns whether SQLite has them. A failure shows later, when SQLite needs the space.
 */
bool room_prepare(const char *path);

/* For a store that stays open for months. SQLite's files then exist all the time, and ours can't take their place: so
 * the log gets as much space in advance. */
void room_reserve(const char *path);

/* To be called before a write, if SQLite does not have the files: removes them if the disk is full. */
void room_release(const char *path);

/* Removes the files, which may contain old pages of the store. They are created again when the store is next opened.
 * False: SQLite has them. */
bool room_forget(const char *path);

/* ---- clean.c: removes secrets from what earlier versions have written: clean_detail(), clean_error(), plain_secrets()
 * in SQL ----
 *
 * Earlier versions wrote whole configurations to the audit trail, which stays when a deployment is deleted. They did
 * not mark which texts are secrets. So texts that are known to be harmless stay, and all others are removed.
 *
 * For earlier versions `secret:x` was a text like any other. Programs that got this text go on using it: it becomes the
 * value of the secret x. */

int clean_prepare(struct store *store, memories_error **error);

/* ---- history.c: keeps the audit trail and the journal within their bounds (STORE_…_KEPT in store.h) ----
 *
 * Each function has a transaction of its own, and only if there is something to remove. If that fails, as it may on a
 * full disk, the work that came before still counts, and the next call removes what this one has left. */

/* After an entry was added. */
void history_trim_audit(struct store *store, const char *deployment);
/* After a lease was taken: then no work is under way that will come back to its lines. */
void history_trim_journal(struct store *store, const char *deployment);
/* After a deployment was deleted. */
void history_trim_deleted(struct store *store);

#endif
