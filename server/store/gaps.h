/*
 * gaps.h - keeps stale copies of rows out of the database file
 *
 * When SQLite rebuilds a page of a B-tree, the rows' former bytes stay in the gap between its cell pointers and its
 * cells. PRAGMA secure_delete does not clear that, so such a copy would outlast the deletion of its row.
 */
#ifndef SERVER_STORE_GAPS_H
#define SERVER_STORE_GAPS_H

#include <sqlite3.h>

/* From now on, the pages that this connection writes to the database file have zeros in their gaps. Those in its cache
 * and in the log, which has checksums, stay as they are. Returns a code of SQLite. */
int gaps_clear_on_write(sqlite3 *sqlite);

#endif
