/*
 * lineages.c - which data a deployment has, and how far they have come
 *
 * They have their own table, which is created when it is first needed. Older versions ignore the table, so the version
 * of the store's format stays the same. A row is deleted together with its deployment.
 */
#include "core/base/error.h"
#include "core/store/database.h"

static json_object *find(struct store *store, const char *deployment, memories_error **error)
{
    AUTO_JSON json_object *none = json_object_new_object();
    bool has_table;
    if (!none)
        return error_null(error);
    if (database_has_table(store, "lineages", &has_table, error))
        return NULL;
    if (!has_table)
        return STEAL(none);
    AUTO_RESET sqlite3_stmt *statement =
        database_prepare_kept(store, "SELECT content FROM lineages WHERE deployment = ?1", error);
    if (!statement)
        return NULL;
    bind_text(statement, 1, deployment);
    int code = sqlite3_step(statement);
    if (code == SQLITE_DONE)
        return STEAL(none);
    if (code != SQLITE_ROW) {
        database_error(store, "read the stored identifiers of the deployment's data", error);
        return NULL;
    }
    json_object *found;
    if (column_json(store, statement, 0, &found, error))
        return NULL;
    return found ? found : STEAL(none);
}

json_object *store_lineages_find(struct store *store, const char *deployment, memories_error **error)
{
    LOCK_SCOPE(&store->lock);
    return find(store, deployment, error);
}

static int replace(struct store *store, const char *deployment, int64_t revision, json_object *former,
                   json_object *lineages, memories_error **error)
{
    int failed = lease_check(store, deployment, lease_fence_of(revision), error);
    AUTO_JSON json_object *present = failed ? NULL : find(store, deployment, error);
    if (!present)
        return failed ? failed : MEMORIES_FAILED;
    if (!json_equal(present, former))
        return error_set(error, MEMORIES_CONFLICT,
                         "another process changed the stored identifiers of the data of %s at the same time",
                         deployment);
    if (sqlite3_exec(store->database, CREATE_LINEAGES, NULL, NULL, NULL) != SQLITE_OK)
        return database_error(store, "store the identifiers of the deployment's data", error);
    return DATABASE_RUN(store, "store the identifiers of the deployment's data", error,
                        "INSERT OR REPLACE INTO lineages VALUES (?1, ?2)", SQL_TEXT(deployment), SQL_JSON(lineages));
}

int store_lineages_replace(struct store *store, const char *deployment, int64_t revision, json_object *former,
                           json_object *lineages, memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW, replace(store, deployment, revision, former, lineages, error), error);
}
