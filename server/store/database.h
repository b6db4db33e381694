/*
 * database.h - one connection to SQLite, with its prepared statements
 *
 * One thread uses it at a time. After a failure further calls do nothing, so it is checked once, by database_problem.
 */
#ifndef SERVER_STORE_DATABASE_H
#define SERVER_STORE_DATABASE_H

#include <sqlite3.h>
#include <stddef.h>
#include <stdint.h>

#include "common/service/support/problem.h"

#define STATEMENT_SLOTS 127        /* more than the server has statements */
#define DATABASE_PATIENCE_MS 10000 /* for a lock of another process, such as one that takes a snapshot */

struct database {
    sqlite3 *sqlite;
    struct {
        const char *sql;
        sqlite3_stmt *statement;
    } prepared[STATEMENT_SLOTS];
    int failure; /* SQLite's code of the first one, or 0; SQLITE_FULL for each kind of lack of room */
    char reason[160];
};

/* The file has to exist. The connection has to be closed also after a failure. */
void database_open(struct database *database, const char *path, int flags);
void database_close(struct database *database);
#define AUTO_DATABASE __attribute__((cleanup(database_close)))

/* The statement, at its beginning, with one parameter bound for each letter of `types`: i int64_t, f double, t a text
 * or NULL, b a pointer or NULL and a size_t. These are borrowed. `sql` is a literal: it is prepared once, and found
 * again by its address. NULL after a failure. */
sqlite3_stmt *database_query(struct database *database, const char *sql, const char *types, ...);
/* Whether the statement, which may be NULL, has another row. */
bool database_step(struct database *database, sqlite3_stmt *statement);
/* Runs a statement, given as for database_query. Returns the first value of its first row, or 0. */
int64_t database_run(struct database *database, const char *sql, const char *types, ...);
/* Runs statements that are not worth keeping. */
void database_script(struct database *database, const char *sql);
/* A text of the present row, until the next step; NULL only for SQL's NULL, or after a failure. */
const char *database_text(struct database *database, sqlite3_stmt *statement, int column);

/* Resets all statements, so that none keeps a transaction open. */
void database_reset(struct database *database);
/* Ends the transaction, if there is one, and forgets the failure. */
void database_roll_back(struct database *database);

/* Records a failure, such as SQLITE_NOMEM, unless there is one already or `code` is SQLITE_OK. */
void database_fail(struct database *database, int code);
/* 0, or the failure as a client is told it. */
int database_problem(const struct database *database, struct problem *problem);

/* ---- gaps.c: keeps stale copies of rows out of the database file ----
 *
 * When SQLite rebuilds a page of a B-tree, the rows' former bytes stay in the gap between its cell pointers and its
 * cells. PRAGMA secure_delete does not clear that, so such a copy would outlast the deletion of its row. */

/* From now on, the pages that this connection writes to the database file have zeros in their gaps. Those in its cache
 * and in the log, which has checksums, stay as they are. Returns a code of SQLite. */
int gaps_clear_on_write(sqlite3 *sqlite);
/* How much of a page of the file could hold further rows of the size that it has. */
size_t gaps_vacant_bytes(const uint8_t *page, size_t page_bytes);

#endif
