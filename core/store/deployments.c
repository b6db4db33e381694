/* deployments.c - the records of deployments */
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/database.h"
#include "core/store/replica.h"

/* The members of a record are the columns of the table. An encrypted document is in the column sealed_NAME (seal.h). */
enum content { TEXT_OR_NUMBER, DOCUMENT, SEALED };
static const struct column {
    const char *name;
    enum content content;
    bool brief;
} columns[] = {
    { "id", TEXT_OR_NUMBER, true },
    { "name", TEXT_OR_NUMBER, true },
    { "topology", TEXT_OR_NUMBER, true },
    { "provider", TEXT_OR_NUMBER, true },
    { "status", TEXT_OR_NUMBER, true },
    { "goal", TEXT_OR_NUMBER, true },
    { "created_at_ms", TEXT_OR_NUMBER, true },
    { "updated_at_ms", TEXT_OR_NUMBER, true },
    { "generation", TEXT_OR_NUMBER, false },
    { "config", SEALED, false },
    { "spec", SEALED, false },
    { "choices", DOCUMENT, false },
    { "resources", SEALED, false },
    { "result", DOCUMENT, false },
    { "notes", DOCUMENT, false },
    { "membership", DOCUMENT, true },
    { "scaled", DOCUMENT, false },
    { "recovered", DOCUMENT, false },
    { "secrets", SEALED, false },
};

static int bind_member(sqlite3_stmt *statement, int number, const struct column *column, json_object *value)
{
    if (column->content != TEXT_OR_NUMBER)
        return bind_json(statement, number, value);
    if (value && json_object_is_type(value, json_type_int))
        sqlite3_bind_int64(statement, number, json_object_get_int64(value));
    else
        bind_text(statement, number, value ? json_object_get_string(value) : NULL);
    return 0;
}

static char *insert_sql(void)
{
    AUTO_BUFFER struct buffer names = { 0 }, values = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(columns); i++) {
        buffer_printf(&names, "%s%s%s", i ? ", " : "", columns[i].content == SEALED ? "sealed_" : "", columns[i].name);
        buffer_printf(&values, columns[i].content == SEALED ? "%sseal(?%zu)" : "%s?%zu", i ? ", " : "", i + 1);
    }
    return names.failed || values.failed
               ? NULL
               : text_format("INSERT INTO deployments (%s) VALUES (%s)", names.data, values.data);
}

static int conflict(json_object *record, memories_error **error)
{
    const char *name = json_get_string(record, "name");
    if (!name)
        return error_set(error, MEMORIES_CONFLICT, "the id %s is already in use", json_get_string(record, "id"));
    error_set(error, MEMORIES_CONFLICT, "a deployment named %s already exists", name);
    error_hint(error, "choose another --name, or update the existing deployment: memories update %s FILE", name);
    return MEMORIES_CONFLICT;
}

/* Refuses a name that is the id of another deployment, and an id that is the name of another one: commands accept both.
 */
static int refuse_two_meanings(struct store *store, json_object *record, memories_error **error)
{
    const char *id = json_get_string(record, "id"), *name = json_get_string(record, "name");
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    int failed = DATABASE_FIND(store, &row, "look for deployments of this name", error,
                               "SELECT id = ?2 FROM deployments WHERE id = ?2 OR name = ?1 LIMIT 1", SQL_TEXT(id),
                               SQL_TEXT(name));
    if (!row)
        return failed;
    if (!sqlite3_column_int(row, 0))
        return error_set(error, MEMORIES_CONFLICT, "the id %s is the name of another deployment", id);
    return error_with_hint(error, MEMORIES_CONFLICT, "choose another --name",
                           "the name %s is the id of another deployment", name);
}

int deployment_insert(struct store *store, json_object *record, memories_error **error)
{
    int failed = refuse_two_meanings(store, record, error);
    if (failed)
        return failed;
    AUTO_FREE char *sql = insert_sql();
    AUTO_STATEMENT sqlite3_stmt *statement = sql ? database_prepare(store, sql, error) : NULL;
    if (!statement)
        return sql ? MEMORIES_FAILED : error_no_memory(error);
    for (size_t i = 0; i < ARRAY_COUNT(columns); i++)
        if (bind_member(statement, (int)i + 1, &columns[i], json_get(record, columns[i].name)))
            return error_no_memory(error);
    if (sqlite3_step(statement) == SQLITE_DONE)
        return 0;
    if ((sqlite3_extended_errcode(store->database) & 0xff) == SQLITE_CONSTRAINT)
        return conflict(record, error);
    return database_error(store, "record the deployment", error);
}

int store_deployment_adopt(struct store *store, json_object *record, json_object *resources, json_object *files,
                           memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW,
                       FIRST_FAILURE(deployment_insert(store, record, error),
                                     resources_insert(store, record_id(record), resources, error),
                                     files_change(store, record_id(record), STORE_WITHOUT_LEASE, files, error)),
                       error);
}

/* "SELECT id, name, …" with the wanted columns and the lease. */
static char *select_sql(bool brief, const char *rest)
{
    struct buffer sql = { 0 };
    buffer_add(&sql, "SELECT lease_owner, lease_expires_ms, lease_since_ms, lease_fence");
    for (size_t i = 0; i < ARRAY_COUNT(columns); i++)
        if (columns[i].brief || !brief)
            buffer_printf(&sql, columns[i].content == SEALED ? ", unseal(sealed_%s)" : ", %s", columns[i].name);
    buffer_printf(&sql, " FROM deployments %s", rest);
    return buffer_take(&sql);
}

static int put_field(const struct store *store, json_object *record, const struct column *column,
                     sqlite3_stmt *statement, int at, memories_error **error)
{
    if (column->content != TEXT_OR_NUMBER)
        return put_column_json(store, record, column->name, statement, at, error);
    return put_column(record, column->name, statement, at) ? error_no_memory(error) : 0;
}

/* In a brief list, a damaged record has the status "unknown", so that it does not hide the other deployments. */
static json_object *record_row(const struct store *store, sqlite3_stmt *statement, memories_error **error)
{
    int at = 4;
    bool brief = sqlite3_column_count(statement) < at + (int)ARRAY_COUNT(columns);
    const char *owner = column_text(statement, 0);
    bool leased = lease_is_alive(store, owner, sqlite3_column_int64(statement, 1));
    AUTO_JSON json_object *record = json_build(
        JSON_BOOL("leased", leased), JSON_INT("revision", lease_revision(sqlite3_column_int64(statement, 3))));
    if (!record || (leased && json_set(record, "holder", lease_holder(owner, sqlite3_column_int64(statement, 2)))) ||
        (!leased && owner && json_set_new(record, "last_work", lease_last_work(owner))))
        return error_null(error);

    for (size_t i = 0; i < ARRAY_COUNT(columns); i++) {
        if (brief && !columns[i].brief)
            continue;
        if (!put_field(store, record, &columns[i], statement, at++, brief ? NULL : error))
            continue;
        if (!brief)
            return NULL;
        if (columns[i].content == TEXT_OR_NUMBER || json_set_string(record, "status", "unknown"))
            return error_null(error);
    }
    return STEAL(record);
}

static void ambiguous(const char *id, json_object *candidates, memories_error **error)
{
    AUTO_FREE char *listed = json_join(candidates, "id", ", ", SIZE_MAX);
    error_set(error, MEMORIES_INVALID, "\"%s\" is a prefix of several deployment ids", id);
    error_hint(error, "specify more of the id: %s", listed ? listed : "");
}

static json_object *select_by(struct store *store, const char *rest, const char *id, memories_error **error)
{
    AUTO_FREE char *sql = select_sql(false, rest);
    AUTO_RESET sqlite3_stmt *statement = sql ? database_prepare_kept(store, sql, error) : NULL;
    if (!statement)
        return sql ? NULL : error_null(error);
    bind_text(statement, 1, id);
    return statement_rows(store, statement, record_row, "read the deployments", error);
}

/* The deployments that `id` may mean: one with exactly this id or name, or else all whose ids begin with it. */
static json_object *candidates(struct store *store, const char *id, memories_error **error)
{
    json_object *exact = select_by(store, "WHERE id = ?1 OR name = ?1 ORDER BY (id = ?1) DESC LIMIT 1", id, error);
    if (!exact || json_count(exact))
        return exact;
    json_object_put(exact);
    return select_by(store, "WHERE substr(id, 1, length(?1)) = ?1 ORDER BY created_at_ms, id LIMIT 9", id, error);
}

static json_object *none_found(const char *id, bool is_gone, memories_error **error)
{
    error_set(error, MEMORIES_NOT_FOUND, "there is no deployment \"%s\"%s", id, is_gone ? " any more" : "");
    error_hint(error, "`memories list` shows the existing deployments");
    return NULL;
}

json_object *store_deployment_find(struct store *store, const char *id, memories_error **error)
{
    if (argument_given(id, "id", error))
        return NULL;
    pthread_mutex_lock(&store->lock);
    AUTO_JSON json_object *found = candidates(store, id, error);
    pthread_mutex_unlock(&store->lock);
    if (!found)
        return NULL;
    json_object *first = json_count(found) ? json_object_array_get_idx(found, 0) : NULL;
    bool exact = first && (!strcmp(json_get_string(first, "id"), id) || json_says(first, "name", id));
    if (!first || !*id)
        return none_found(id, false, error);
    bool is_gone = false;
    if (!exact && store_audit_knows_deleted(store, id, &is_gone, error))
        return NULL;
    if (is_gone)
        return none_found(id, true, error);
    if (exact || json_count(found) == 1)
        return json_ref(first);
    ambiguous(id, found, error);
    return NULL;
}

json_object *store_deployment_list(struct store *store, bool brief, memories_error **error)
{
    AUTO_FREE char *sql = select_sql(brief, "ORDER BY created_at_ms, id");
    if (!sql)
        return error_null(error);
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *statement = database_prepare(store, sql, error);
    return statement ? statement_rows(store, statement, record_row, "read the deployments", error) : NULL;
}

static int update_column(struct store *store, const char *id, const struct column *column, json_object *value,
                         memories_error **error)
{
    AUTO_FREE char *sql = text_format(column->content == SEALED
                                          ? "UPDATE deployments SET sealed_%s = seal(?1), updated_at_ms = ?2 WHERE id = ?3"
                                          : "UPDATE deployments SET %s = ?1, updated_at_ms = ?2 WHERE id = ?3",
                                      column->name);
    AUTO_STATEMENT sqlite3_stmt *statement = sql ? database_prepare(store, sql, error) : NULL;
    if (!statement || bind_member(statement, 1, column, value))
        return sql && !statement ? MEMORIES_FAILED : error_no_memory(error);
    sqlite3_bind_int64(statement, 2, store_now_ms(store));
    bind_text(statement, 3, id);
    return statement_run(store, statement, "record the deployment", error);
}

static int update(struct store *store, const char *id, int64_t fence, json_object *changes, memories_error **error)
{
    int failed = lease_check(store, id, fence, error);
    json_each_member(changes, name, value) {
        const struct column *column = ARRAY_FIND(columns, ARRAY_COUNT(columns), name, name);
        if (!failed)
            failed = column ? update_column(store, id, column, value, error)
                            : error_set(error, MEMORIES_INTERNAL, "a deployment's record has no field %s", name);
    }
    return failed;
}

int store_deployment_update(struct store *store, const char *id, int64_t fence, json_object *changes,
                            memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW, update(store, id, fence, changes, error), error);
}

int store_deployment_update_both(struct store *store, const struct lease *first, json_object *first_changes,
                                 const struct lease *second, json_object *second_changes, memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW,
                       FIRST_FAILURE(update(store, first->deployment, first->fence, first_changes, error),
                                     update(store, second->deployment, second->fence, second_changes, error)),
                       error);
}

static int settle(struct store *store, const struct lease *lease, json_object *changes, memories_error **error)
{
    int failed = update(store, lease->deployment, lease->fence, changes, error);
    return failed ? failed : lease_give_back(store, lease, error);
}

int store_deployment_settle(struct store *store, struct lease *lease, json_object *changes, memories_error **error)
{
    int failed = TRANSACTION(store, COMMIT_NOW, settle(store, lease, changes, error), error);
    if (!failed)
        lease_end(store, lease);
    return failed;
}

int store_deployment_delete(struct store *store, const char *id, int64_t fence, memories_error **error)
{
    int failed = FENCED_TRANSACTION(store, COMMIT_NOW, id, fence,
                                    DATABASE_RUN(store, "remove the deployment's record", error,
                                                 "DELETE FROM deployments WHERE id = ?1", SQL_TEXT(id)),
                                    error);
    if (!failed)
        history_trim_deleted(store);
    return failed;
}
