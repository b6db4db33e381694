/* manifests.c - what the index has saved, see inside.h. The table comes with its first row, so that a start needs no
 * room on the disk. */
#include "server/store/inside.h"

#include "server/store/private.h"

int store_directory(const struct store *store)
{
    return store->files.directory;
}

static int run_save(struct transaction *transaction, const struct job *job)
{
    struct database *database = transaction->database;
    const struct manifest *manifests = *(const struct manifest **)job->context;
    database_script(database, "CREATE TABLE IF NOT EXISTS"
                              " manifest(space INTEGER PRIMARY KEY, generation INTEGER NOT NULL, bytes BLOB NOT NULL)");
    for (const struct manifest *one = manifests; one < manifests + job->count; one++) {
        if (one->bytes)
            database_run(database, "REPLACE INTO manifest VALUES(?, ?, ?)", "iib", one->space, one->generation,
                         one->bytes, one->length);
        else
            database_run(database, "UPDATE manifest SET generation = ? WHERE space = ?", "ii", one->generation,
                         one->space);
    }
    database_run(database, "COMMIT", ""); /* the writer commits only changes of notes */
    return 0;
}

int store_save_manifests(struct store *store, const struct manifest *manifests, size_t count, struct problem *problem)
{
    struct job job = {
        .run = run_save, .context = &manifests, .count = count, .stands_alone = true, .problem = problem
    };
    return count ? writer_submit(store, &job) : 0;
}

int reader_manifests(struct reader *reader, manifest_taker *take, void *context, struct problem *problem)
{
    struct database *database = &reader->database;
    sqlite3_stmt *rows = NULL;
    if (database_run(database, "SELECT 1 FROM sqlite_schema WHERE name = 'manifest'", ""))
        rows =
            database_query(database, "SELECT space, generation, bytes FROM manifest JOIN space ON number = space", "");
    while (rows && database_step(database, rows)) {
        struct manifest manifest = { .space = sqlite3_column_int64(rows, 0),
                                     .generation = sqlite3_column_int64(rows, 1),
                                     .bytes = sqlite3_column_blob(rows, 2) };
        manifest.length = (size_t)sqlite3_column_bytes(rows, 2);
        if (!take(&manifest, context))
            database_fail(database, SQLITE_NOMEM);
    }
    return database_problem(database, problem);
}
