/* summary.c - compares versions of a deployment's rows, see summary.h */
#include "operations/shared/summary.h"

#include <string.h>

#include "core/base/error.h"
#include "core/store/replica.h"

void summary_clear(struct summary *summary)
{
    store_close(summary->store);
    json_object_put(summary->record);
    json_object_put(summary->trail);
    json_object_put(summary->desired);
    *summary = (struct summary){ 0 };
}

static int find_desired(struct store *store, const char *id, struct summary *summary, memories_error **error)
{
    static const char *const members[] = { "config", "secrets", "spec", "goal", "status", "membership" };
    AUTO_JSON json_object *resources = store_resource_list(store, id, error);
    AUTO_JSON json_object *keys = NULL;
    if (!resources || (store_is_shared(store) && !(keys = store_file_list(store, id, "secrets/", error))))
        return MEMORIES_FAILED;
    json_object *desired = summary->desired = json_object_new_object();
    int failed = json_set(desired, "resources", STEAL(resources)) | json_set(desired, "keys", STEAL(keys));
    for (size_t i = 0; i < ARRAY_COUNT(members); i++) {
        json_object *value = json_get(summary->record, members[i]);
        bool is_empty = json_object_is_type(value, json_type_object) && !json_object_object_length(value);
        failed |= json_set(desired, members[i], is_empty ? NULL : json_ref(value));
    }
    return failed ? error_no_memory(error) : 0;
}

int summary_of_store(struct store *store, const char *id, struct summary *summary, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!(summary->trail = store_audit_list(store, id, STORE_ALL, error)))
        return MEMORIES_FAILED;
    if ((summary->record = store_deployment_find(store, id, &problem)))
        return find_desired(store, id, summary, error);
    return memories_error_code(problem) == MEMORIES_NOT_FOUND ? 0 : error_move(error, STEAL(problem));
}

int summary_of_payloads(struct replica *replica, const struct log_payload *payloads, size_t count,
                        struct summary *summary, memories_error **error)
{
    struct store *store = summary->store = store_open_replica(replica->log.id, &writer_ops, replica, error);
    int failed = store ? 0 : MEMORIES_FAILED;
    for (size_t i = 0; !failed && i < count; i++)
        failed = (i ? rows_apply : rows_load)(store, payloads[i].bytes, payloads[i].count, error);
    return FIRST_FAILURE(failed, rows_confirm(store, error), summary_of_store(store, replica->log.id, summary, error));
}

int summary_of_replica(struct replica *replica, struct summary *summary, memories_error **error)
{
    AUTO_BUFFER struct buffer image = { 0 };
    int failed = rows_save(replica->store, &image, error);
    return failed ? failed
                  : summary_of_payloads(replica, &(struct log_payload){ image.data, image.length }, 1, summary, error);
}

/* That a copy was put back is no work: a later copy may go over it. */
static json_object *last_event(const struct summary *summary)
{
    size_t count = json_count(summary->trail);
    while (count && json_says(json_at(summary->trail, count - 1), "event", SUMMARY_PUT_BACK))
        count--;
    return count ? json_at(summary->trail, count - 1) : NULL;
}

bool summary_includes(const struct summary *later, const struct summary *earlier)
{
    json_object *event = last_event(earlier);
    size_t count = json_count(later->trail);
    for (size_t i = count; event && i-- > 0;)
        if (json_equal(json_at(later->trail, i), event))
            return true;
    return !event;
}

/* A long trail has lost what came after its first event. */
bool summary_follows(const struct summary *later, const struct summary *earlier)
{
    return summary_includes(later, earlier) ||
           (json_count(later->trail) >= STORE_AUDIT_KEPT &&
            strcmp(json_get_string(last_event(earlier), "at"), json_get_string(json_at(later->trail, 1), "at")) <= 0);
}

bool summary_desires_same(const struct summary *one, const struct summary *other)
{
    return json_object_equal(one->desired, other->desired);
}

int64_t summary_fence(const struct summary *summary)
{
    return summary->record ? lease_fence_of(record_revision(summary->record)) : 0;
}

void summary_blame(const struct summary *summary, memories_error **error)
{
    json_object *event = last_event(summary);
    if (event)
        error_cause(error, "the deployment's last event in the shared state is \"%s\", recorded by %s at %s",
                    json_get_string(event, "event"), json_get_string(event, "actor"), json_get_string(event, "at"));
}
