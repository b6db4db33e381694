/* copy.c - copies a deployment from one store to another, see store.h */
#include "common/base/cleanup.h"
#include "core/store/database.h"
#include "core/store/replica.h"

#define DOING "copy the deployment"
#define RESOURCE "deployment, position, key, type, node, state, generation, token, outputs, depends_on, doubt"

/* ?1 is the deployment. Each store has its own key, and its own numbers for journal and audit trail. */
static const struct table {
    const char *name, *read, *write;
} tables[] = {
    { "deployments", "SELECT id, lease_fence FROM deployments WHERE id = ?1",
      "UPDATE deployments SET lease_fence = ?2 + 1 WHERE id = ?1" },
    { "resources", "SELECT " RESOURCE ", unseal(sealed_inputs) FROM resources WHERE deployment = ?1",
      "INSERT INTO resources (" RESOURCE ", sealed_inputs) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, seal(?))" },
    { "journal", "SELECT * FROM journal WHERE deployment = ?1 ORDER BY sequence",
      "INSERT INTO journal VALUES (NULL, ?2, ?, ?, ?, ?, ?, ?, ?, ?, ?)" },
    { "audit", "SELECT ?1", "DELETE FROM audit WHERE deployment = ?1" }, /* of an earlier stay */
    { "audit", "SELECT * FROM audit WHERE deployment = ?1 ORDER BY sequence",
      "INSERT INTO audit VALUES (NULL, ?2, ?, ?, ?, ?)" },
    { "releases", "SELECT deployment, number, origin, unseal(sealed_content) FROM releases WHERE deployment = ?1",
      "INSERT INTO releases VALUES (?, ?, ?, seal(?))" },
    { "lineages", "SELECT * FROM lineages WHERE deployment = ?1", "INSERT INTO lineages VALUES (?, ?)" },
    { "files",
      "SELECT deployment, name, unseal(sealed_content) FROM files"
      " WHERE deployment = ?1 AND name GLOB '" STORE_REGISTER "*'",
      "INSERT INTO files VALUES (?, ?, seal(?))" },
};

static int copy_table(struct store *from, struct store *to, const struct table *table, const char *id,
                      memories_error **error)
{
    bool exists;
    int code, failed = database_has_table(from, table->name, &exists, error);
    if (failed || !exists)
        return failed;
    AUTO_STATEMENT sqlite3_stmt *read = database_prepare(from, table->read, error);
    AUTO_STATEMENT sqlite3_stmt *write = database_prepare(to, table->write, error);
    if (!read || !write)
        return MEMORIES_FAILED;
    bind_text(read, 1, id);
    while ((code = sqlite3_step(read)) == SQLITE_ROW) {
        for (int i = 0; i < sqlite3_column_count(read); i++)
            if (sqlite3_bind_value(write, i + 1, sqlite3_column_value(read, i)) != SQLITE_OK)
                return database_error(to, DOING, error);
        if ((failed = statement_run(to, write, DOING, error)))
            return failed;
    }
    return code == SQLITE_DONE ? 0 : database_error(from, DOING, error);
}

static int copy(struct store *from, struct store *to, json_object *record, json_object *files, memories_error **error)
{
    int failed = FIRST_FAILURE(database_execute(to, CREATE_RELEASES CREATE_LINEAGES CREATE_FILES, DOING, error),
                               deployment_insert(to, record, error));
    pthread_mutex_lock(&from->lock);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(tables); i++)
        failed = copy_table(from, to, &tables[i], record_id(record), error);
    pthread_mutex_unlock(&from->lock);
    return failed ? failed : files_change(to, record_id(record), STORE_WITHOUT_LEASE, files, error);
}

int store_deployment_copy(struct store *from, struct store *to, json_object *record, json_object *files,
                          memories_error **error)
{
    return TRANSACTION(to, COMMIT_NOW, copy(from, to, record, files, error), error);
}
