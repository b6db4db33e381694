/* memo.c - one text that was made from the store's content, see memo.h */
#include "core/store/memo.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "core/store/database.h"

/* A number that grows with each change. The pragma counts only those of other connections. -1: it is not known. */
static int64_t read_version(struct store *store)
{
    LOCK_SCOPE(&store->lock);
    AUTO_RESET sqlite3_stmt *statement = database_prepare_kept(store, "PRAGMA data_version", NULL);
    return statement && sqlite3_step(statement) == SQLITE_ROW
               ? sqlite3_column_int64(statement, 0) + sqlite3_total_changes(store->database)
               : -1;
}

const char *store_memo_get(struct store *store)
{
    int64_t version = read_version(store);
    if (version < 0 || version != store->memo_version)
        free(STEAL(store->memo));
    store->memo_version = version;
    return store->memo;
}

void store_memo_put(struct store *store, const char *text)
{
    free(store->memo);
    store->memo = strdup(text);
}
