/*
 * releases.c - the configurations with which a deployment has worked
 *
 * They have their own table, which is created when it is first needed. Older versions ignore the table, so the version
 * of the store's format stays the same. They keep one such configuration in the table "working": it counts as the
 * latest release, and is moved here when the next one is kept. The rows are deleted together with the deployment.
 */
#include "core/base/error.h"
#include "core/store/database.h"

#define OWN_ROWS "SELECT deployment, number, origin, sealed_content FROM releases"
#define NO_ROWS "SELECT NULL AS deployment, NULL AS number, NULL AS origin, NULL AS sealed_content WHERE 0"
#define OLDER_ROWS                                                                                       \
    " UNION ALL SELECT deployment, 1 + (SELECT coalesce(max(number), 0) FROM own WHERE own.deployment =" \
    " working.deployment), NULL, sealed_content FROM working"

/* Prepares a statement in which the table "kept" has the rows of both tables. ?1 is the deployment. */
static sqlite3_stmt *prepare(struct store *store, const char *sql, const char *deployment, memories_error **error)
{
    bool has_own, has_older;
    if (database_has_table(store, "releases", &has_own, error) ||
        database_has_table(store, "working", &has_older, error))
        return NULL;
    AUTO_FREE char *whole = text_format("WITH own AS (%s), kept AS (SELECT * FROM own%s) %s",
                                        has_own ? OWN_ROWS : NO_ROWS, has_older ? OLDER_ROWS : "", sql);
    sqlite3_stmt *statement = whole ? database_prepare(store, whole, error) : error_null(error);
    if (statement)
        bind_text(statement, 1, deployment);
    return statement;
}

/* ---- Writing ---- */

static int run(struct store *store, const char *sql, const char *deployment, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *statement = prepare(store, sql, deployment, error);
    return statement ? statement_run(store, statement, "save the release", error) : MEMORIES_FAILED;
}

static int make_ready(struct store *store, const char *deployment, memories_error **error)
{
    if (sqlite3_exec(store->database, CREATE_RELEASES, NULL, NULL, NULL) != SQLITE_OK)
        return database_error(store, "save the release", error);
    bool has_older;
    int failed = database_has_table(store, "working", &has_older, error);
    if (failed || !has_older)
        return failed;
    failed = run(store, "INSERT OR IGNORE INTO releases SELECT * FROM kept WHERE deployment = ?1", deployment, error);
    return failed ? failed : run(store, "DELETE FROM working WHERE deployment = ?1", deployment, error);
}

static int insert(struct store *store, const char *deployment, json_object *release, memories_error **error)
{
    static const char *const members[] = { "config", "secrets", "spec", "choices", NULL };
    json_object *origin = json_get_object(release, "origin");
    AUTO_JSON json_object *content = json_object_new_object();
    if (!content || json_take_members(content, release, members))
        return error_no_memory(error);
    return DATABASE_RUN(store, "save the release", error,
                        "INSERT OR REPLACE INTO releases VALUES (?1, ?2, ?3, seal(?4))", SQL_TEXT(deployment),
                        SQL_INT(json_get_int(origin, "number", 1)), SQL_JSON(origin), SQL_JSON(content));
}

static int prune(struct store *store, const char *deployment, int64_t spared, memories_error **error)
{
    return DATABASE_RUN(store, "remove old releases", error,
                        "DELETE FROM releases WHERE deployment = ?1 AND number != ?2"
                        " AND number <= (SELECT max(number) FROM releases WHERE deployment = ?1) - ?3",
                        SQL_TEXT(deployment), SQL_INT(spared), SQL_INT(STORE_RELEASES_MAX));
}

static int keep(struct store *store, const char *deployment, int64_t fence, json_object *release, int64_t spared,
                memories_error **error)
{
    return FIRST_FAILURE(lease_check(store, deployment, fence, error), make_ready(store, deployment, error),
                         insert(store, deployment, release, error), prune(store, deployment, spared, error));
}

int store_release_keep(struct store *store, const char *deployment, int64_t fence, json_object *release, int64_t spared,
                       memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW, keep(store, deployment, fence, release, spared, error), error);
}

/* ---- Reading ---- */

/* Of a row that begins with number and origin. New reference. */
static json_object *origin_of(const struct store *store, sqlite3_stmt *row, memories_error **error)
{
    AUTO_JSON json_object *origin = NULL;
    if (column_json(store, row, 1, &origin, error))
        return NULL;
    if (!origin)
        origin = json_object_new_object();
    return put_column(origin, "number", row, 0) ? error_null(error) : STEAL(origin);
}

int store_release_find(struct store *store, const char *deployment, int64_t number, json_object **release,
                       memories_error **error)
{
    *release = NULL;
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *statement =
        prepare(store,
                "SELECT number, origin, unseal(sealed_content) FROM (SELECT * FROM kept WHERE deployment = ?1"
                " AND ?2 IN (0, number) ORDER BY number DESC LIMIT 1)",
                deployment, error);
    if (!statement)
        return MEMORIES_FAILED;
    sqlite3_bind_int64(statement, 2, number);
    int code = sqlite3_step(statement);
    if (code != SQLITE_ROW)
        return code == SQLITE_DONE ? 0 : database_error(store, "read the release", error);
    AUTO_JSON json_object *found = NULL, *origin = origin_of(store, statement, error);
    if (!origin || column_json(store, statement, 2, &found, error))
        return MEMORIES_FAILED;
    if (json_set(found, "origin", json_ref(origin)))
        return error_no_memory(error);
    *release = STEAL(found);
    return 0;
}

json_object *store_release_origins(struct store *store, const char *deployment, memories_error **error)
{
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *statement =
        prepare(store, "SELECT number, origin FROM kept WHERE deployment = ?1 ORDER BY number", deployment, error);
    return statement ? statement_rows(store, statement, origin_of, "read the releases", error) : NULL;
}
