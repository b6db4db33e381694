/* database.c - one connection to SQLite, see database.h */
#include "server/store/database.h"

#include <errno.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>

/* SQLite takes a quota, a limit on the size of files, and a disk without room for its shared memory for I/O errors. It
 * does not keep errno for a commit, so that is cleared before each call and read here. */
static bool is_lack_of_room(int code)
{
    return code == SQLITE_FULL || ((code == SQLITE_IOERR || code == SQLITE_CANTOPEN) &&
                                   (errno == ENOSPC || errno == EDQUOT || errno == EFBIG));
}

void database_fail(struct database *database, int code)
{
    code &= 0xff; /* without the extended part */
    if (database->failure || code == SQLITE_OK)
        return;
    database->failure = is_lack_of_room(code) ? SQLITE_FULL : code;
    bool is_explained = database->sqlite && sqlite3_errcode(database->sqlite) == database->failure;
    snprintf(database->reason, sizeof database->reason, "%s",
             is_explained ? sqlite3_errmsg(database->sqlite) : sqlite3_errstr(database->failure));
}

int database_problem(const struct database *database, struct problem *problem)
{
    switch (database->failure) {
    case SQLITE_OK:
        return 0;
    case SQLITE_NOMEM:
        return problem_no_memory(problem);
    case SQLITE_FULL:
        return problem_set(problem, 507, "disk_full",
                           "the server's disk is full, and nothing was changed; delete notes, or free some disk space");
    case SQLITE_BUSY:
        return problem_set(problem, 503, "store_busy", "another process has locked the store; try again later");
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
        return problem_set(problem, 500, "store_damaged", "the store is damaged: %s; restore a backup",
                           database->reason);
    default:
        return problem_set(problem, 500, "store_failed", "the store has failed: %s; check the server's disk",
                           database->reason);
    }
}

/* SQLite would count its memory, for which all threads take one lock at each allocation. */
static void configure_sqlite(void)
{
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

void database_open(struct database *database, const char *path, int flags)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, configure_sqlite);
    *database = (struct database){ 0 };
    errno = 0;
    database_fail(database, sqlite3_open_v2(path, &database->sqlite, flags | SQLITE_OPEN_NOMUTEX, NULL));
    if (database->failure)
        return;
    sqlite3_busy_timeout(database->sqlite, DATABASE_PATIENCE_MS);
    /* The file may have come from a backup, and the server writes to no other. */
    sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_DEFENSIVE, 1, NULL);
    sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, NULL);
    sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    if (flags & SQLITE_OPEN_READWRITE)
        database_fail(database, gaps_clear_on_write(database->sqlite));
}

void database_close(struct database *database)
{
    for (size_t slot = 0; slot < STATEMENT_SLOTS; slot++)
        sqlite3_finalize(database->prepared[slot].statement);
    sqlite3_close(database->sqlite);
    *database = (struct database){ 0 };
}

static sqlite3_stmt *prepare(struct database *database, const char *sql)
{
    for (size_t tried = 0; tried < STATEMENT_SLOTS; tried++) {
        auto slot = &database->prepared[((uintptr_t)sql + tried) % STATEMENT_SLOTS];
        if (slot->sql == sql) {
            sqlite3_reset(slot->statement);
            return slot->statement;
        }
        if (slot->sql)
            continue;
        errno = 0;
        database_fail(database,
                      sqlite3_prepare_v3(database->sqlite, sql, -1, SQLITE_PREPARE_PERSISTENT, &slot->statement, NULL));
        slot->sql = slot->statement ? sql : NULL;
        return slot->statement;
    }
    database_fail(database, SQLITE_INTERNAL);
    return NULL;
}

static int bind_next(sqlite3_stmt *statement, int index, char type, va_list *values)
{
    switch (type) {
    case 'i':
        return sqlite3_bind_int64(statement, index, va_arg(*values, int64_t));
    case 'f':
        return sqlite3_bind_double(statement, index, va_arg(*values, double));
    case 't':
        return sqlite3_bind_text(statement, index, va_arg(*values, const char *), -1, SQLITE_STATIC);
    case 'b': {
        const void *bytes = va_arg(*values, const void *);
        return sqlite3_bind_blob64(statement, index, bytes, va_arg(*values, size_t), SQLITE_STATIC);
    }
    default:
        return SQLITE_MISUSE;
    }
}

static sqlite3_stmt *query(struct database *database, const char *sql, const char *types, va_list *values)
{
    sqlite3_stmt *statement = database->failure ? NULL : prepare(database, sql);
    for (int i = 0; types[i] && !database->failure; i++)
        database_fail(database, bind_next(statement, i + 1, types[i], values));
    return database->failure ? NULL : statement;
}

sqlite3_stmt *database_query(struct database *database, const char *sql, const char *types, ...)
{
    va_list values;
    va_start(values, types);
    sqlite3_stmt *statement = query(database, sql, types, &values);
    va_end(values);
    return statement;
}

bool database_step(struct database *database, sqlite3_stmt *statement)
{
    if (database->failure)
        return false;
    errno = 0;
    int code = sqlite3_step(statement);
    if (code != SQLITE_ROW && code != SQLITE_DONE)
        database_fail(database, code);
    return code == SQLITE_ROW;
}

int64_t database_run(struct database *database, const char *sql, const char *types, ...)
{
    va_list values;
    va_start(values, types);
    sqlite3_stmt *statement = query(database, sql, types, &values);
    va_end(values);
    int64_t value = database_step(database, statement) ? sqlite3_column_int64(statement, 0) : 0;
    sqlite3_reset(statement);
    return value;
}

void database_script(struct database *database, const char *sql)
{
    errno = 0;
    if (!database->failure)
        database_fail(database, sqlite3_exec(database->sqlite, sql, NULL, NULL, NULL));
}

const char *database_text(struct database *database, sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);
    if (!text && sqlite3_errcode(database->sqlite) == SQLITE_NOMEM)
        database_fail(database, SQLITE_NOMEM);
    return text;
}

void database_reset(struct database *database)
{
    for (size_t slot = 0; slot < STATEMENT_SLOTS; slot++)
        if (sqlite3_stmt_busy(database->prepared[slot].statement))
            sqlite3_reset(database->prepared[slot].statement);
}

void database_roll_back(struct database *database)
{
    database_reset(database);
    database->failure = SQLITE_OK;
    if (!sqlite3_get_autocommit(database->sqlite))
        database_run(database, "ROLLBACK", "");
}
