/* find.c - finds deployments in this machine's store and in shared state, see find.h */
#include "operations/record/find.h"

#include <string.h>

#include "core/base/error.h"
#include "operations/shared/shared.h"

struct store *find_store(memories_context *context, const char *id)
{
    struct store *shared = shared_store(context, id);
    AUTO_JSON json_object *own = shared ? store_deployment_find(context->store, id, NULL) : NULL;
    return shared && !text_equals(record_id(own), id) ? shared : context->store;
}

struct store *find_store_of_deleted(memories_context *context, const char *id_or_name, memories_error **error)
{
    struct store *store = context_store(context, error);
    return store && !shared_read(context, id_or_name, &store, error) ? store : NULL;
}

static json_object *refuse_several(const char *word, const char *one, const char *other, memories_error **error)
{
    error_set(error, MEMORIES_INVALID, "\"%s\" is a prefix of several deployment ids", word);
    error_hint(error, "specify more of the id, such as %s or %s", one, other);
    return NULL;
}

/* A deployment that this machine has never had may be a team's. */
static void point_to_team(struct store *store, const char *id, memories_error *not_found)
{
    bool is_gone = false;
    if (store_audit_knows_deleted(store, id, &is_gone, NULL) || is_gone)
        return;
    free(STEAL(not_found->hint));
    error_hint(&not_found, "`memories list` shows this machine's deployments; for a team's deployments, set "
                           "MEMORIES_STATE");
}

json_object *find_record(memories_context *context, const char *id, memories_error **error)
{
    struct store *store = context_store(context, error);
    if (!store)
        return NULL;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *own = store_deployment_find(store, id, &problem);
    if (own && (text_equals(record_id(own), id) || text_equals(record_name(own), id)))
        return STEAL(own);
    int code = memories_error_code(problem);
    if (code == MEMORIES_NOT_FOUND && !shared_is_configured(context)) {
        point_to_team(store, id, problem);
        error_move(error, STEAL(problem));
        return NULL;
    }
    bool is_exact = false, is_gone = false;
    bool may_be_shared = id && *id && (own || code == MEMORIES_NOT_FOUND || code == MEMORIES_INVALID);
    AUTO_JSON json_object *ids = json_object_new_array();
    if (may_be_shared && shared_match(context, id, ids, &is_exact, error))
        return NULL;
    const char *shared = json_string_at(ids, 0);
    if (shared && !is_exact && store_audit_knows_deleted(store, id, &is_gone, error))
        return NULL;
    if (is_exact && !shared) {
        error_set(error, MEMORIES_NOT_FOUND, "there is no deployment \"%s\" any more", id);
        error_hint(error, "`memories list` shows the existing deployments");
        return NULL;
    }
    if (!shared || is_gone || (!is_exact && code == MEMORIES_INVALID)) {
        error_move(error, STEAL(problem));
        return STEAL(own);
    }
    if (!is_exact && (own || json_count(ids) > 1))
        return refuse_several(id, shared, own ? record_id(own) : json_string_at(ids, 1), error);
    return shared_read(context, shared, &store, error) ? NULL : store_deployment_find(store, shared, error);
}

static int by_age(const void *one, const void *other)
{
    json_object *a = *(json_object *const *)one, *b = *(json_object *const *)other;
    int64_t later_ms = json_get_int(a, "created_at_ms", 0) - json_get_int(b, "created_at_ms", 0);
    return later_ms < 0 ? -1 : later_ms > 0 ? 1 : strcmp(record_id(a), record_id(b));
}

json_object *find_all_records(memories_context *context, memories_error **error)
{
    struct store *store = context_store(context, error);
    AUTO_JSON json_object *records = store ? store_deployment_list(store, true, error) : NULL;
    size_t own_count = json_count(records);
    if (!records || shared_list(context, records, error))
        return NULL;
    if (json_count(records) > own_count)
        json_object_array_sort(records, by_age);
    return STEAL(records);
}
