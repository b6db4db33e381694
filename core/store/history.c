/* history.c - keeps the audit trail and the journal within their bounds, see database.h */
#include "core/store/database.h"

/* An audit trail is trimmed when it has this many entries too many, so that most entries cost one transaction. */
#define AUDIT_SLACK 50

/* The sequence number that a query gives; 0: it gives none. In all statements, ?1 is the deployment and ?2 a number. */
static int64_t find_sequence(struct store *store, const char *sql, const char *deployment, int64_t number)
{
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    DATABASE_FIND(store, &row, "read the history", NULL, sql, SQL_TEXT(deployment), SQL_INT(number));
    return row ? sqlite3_column_int64(row, 0) : 0;
}

/* Runs statements, which end with NULL, in one transaction. ?2 is `last`, the newest row that may go; 0: none may. */
static void remove_up_to(struct store *store, const char *const *statements, const char *deployment, int64_t last)
{
    if (!last || database_begin(store, NULL))
        return;
    int failed = 0;
    for (const char *const *sql = statements; *sql && !failed; sql++)
        failed = DATABASE_RUN(store, "remove old history", NULL, *sql, SQL_TEXT(deployment), SQL_INT(last));
    database_end(store, COMMIT_SOON, failed, NULL);
}

/* The newest row of a deployment that is not among its last ?2. */
#define BEYOND(table) "SELECT sequence FROM " table " WHERE deployment = ?1 ORDER BY sequence DESC LIMIT 1 OFFSET ?2"

/* ---- The audit trail ---- */

void history_trim_audit(struct store *store, const char *deployment)
{
    /* The first entry stays: it tells who has made the deployment. */
    static const char *const removal[] = {
        "DELETE FROM audit WHERE deployment = ?1 AND sequence <= ?2"
        " AND sequence > (SELECT min(sequence) FROM audit WHERE deployment = ?1)",
        NULL,
    };
    if (find_sequence(store, BEYOND("audit"), deployment, STORE_AUDIT_KEPT + AUDIT_SLACK))
        remove_up_to(store, removal, deployment, find_sequence(store, BEYOND("audit"), deployment, STORE_AUDIT_KEPT));
}

/* ---- The journal ---- */

/* The lines that may go. One stays for each key, from which store_generation_map takes its last generation. With
 * max(), SQLite takes the other columns from the row that has the maximum (sqlite.org/lang_select.html, 2.5). */
#define OLD_LINES                                                               \
    "FROM journal WHERE deployment = ?1 AND sequence <= ?2 AND sequence NOT IN" \
    " (SELECT sequence FROM (SELECT sequence, max(generation) FROM journal"     \
    "  WHERE deployment = ?1 AND operation = 'create' GROUP BY key))"
#define TOKENS_OF(lines) "(SELECT token FROM journal WHERE deployment = ?1 AND token IS NOT NULL AND " lines ")"

void history_trim_journal(struct store *store, const char *deployment)
{
    /* The doubts stay as they are. First, a request without an answer stays unless another one with its token has got
     * an answer. Then, an answer stays as long as such a request does. */
    static const char *const removal[] = {
        "DELETE " OLD_LINES " AND NOT (" JOURNAL_IS_ANSWERED ")"
        " AND (NOT (" JOURNAL_IS_UNANSWERED ") OR token IN " TOKENS_OF(JOURNAL_IS_ANSWERED) ")",
        "DELETE " OLD_LINES " AND " JOURNAL_IS_ANSWERED
        " AND (token IS NULL OR token NOT IN " TOKENS_OF(JOURNAL_IS_UNANSWERED) ")",
        NULL,
    };
    static const char last_cold[] = "SELECT max(sequence) FROM journal WHERE deployment = ?1"
                                    " AND coalesce(finished_at_ms, at_ms) < ?2";
    int64_t beyond = find_sequence(store, BEYOND("journal"), deployment, STORE_JOURNAL_KEPT);
    int64_t cold =
        beyond ? find_sequence(store, last_cold, deployment, store_now_ms(store) - STORE_JOURNAL_FRESH_MS) : 0;
    remove_up_to(store, removal, deployment, cold < beyond ? cold : beyond);
}

/* ---- Deleted deployments ---- */

#define IS_GONE "deployment NOT IN (SELECT id FROM deployments)"

void history_trim_deleted(struct store *store)
{
    static const char beyond[] = "SELECT max(sequence) AS last FROM audit WHERE " IS_GONE
                                 " GROUP BY deployment ORDER BY last DESC LIMIT 1 OFFSET ?2";
#define ENDED_BY_THEN \
    "deployment IN (SELECT deployment FROM audit WHERE " IS_GONE " GROUP BY deployment HAVING max(sequence) <= ?2)"
    /* By its entry "deleted", an old id or name is not taken for the beginning of another deployment's id. */
    static const char *const trails[] = { "DELETE FROM audit WHERE event <> 'deleted' AND " ENDED_BY_THEN, NULL };
    static const char *const names[] = { "DELETE FROM audit WHERE " ENDED_BY_THEN, NULL };
    remove_up_to(store, trails, NULL, find_sequence(store, beyond, NULL, STORE_DELETED_TRAILS_KEPT));
    remove_up_to(store, names, NULL, find_sequence(store, beyond, NULL, STORE_DELETED_NAMES_KEPT));
}
