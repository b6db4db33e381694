/* lineages.c - reads and changes what is on record of a deployment's data, see lineages.h */
#include "operations/session/lineages.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/record/lineage.h"
#include "operations/session/events.h"

bool lineages_are_suspended(const struct session *session)
{
    return pending_get(session->record, PENDING_RESTORING) && !pending_is_restoring(session->record, "read");
}

static int load(struct session *session, memories_error **error)
{
    json_replace(&session->command.lineages, store_lineages_find(session->store, session->id, error));
    return session->command.lineages ? 0 : MEMORIES_FAILED;
}

json_object *lineages_sets(const struct session *session)
{
    return json_get_object(session->command.lineages, "sets");
}

int lineages_tell(struct session *session, json_object *request, memories_error **error)
{
    static const char *const told[] = { "lineage", "revision", "lost", "best", "damaged", "given_up", NULL };
    int failed = session->record ? load(session, error) : 0;
    if (failed || lineages_are_suspended(session))
        return failed;
    json_each_member(lineages_sets(session), name, set) {
        if (json_take_members(json_set_new_object(json_ensure_object(request, "data"), name), set, told))
            return error_no_memory(error);
    }
    return 0;
}

int lineages_keep(struct session *session, json_object *changed, memories_error **error)
{
    if (json_equal(changed, session->command.lineages))
        return 0;
    int64_t revision = session->lease ? lease_revision(session->lease->fence) : record_revision(session->record);
    int failed =
        store_lineages_replace(session->store, session->id, revision, session->command.lineages, changed, error);
    if (!failed)
        json_replace(&session->command.lineages, json_ref(changed));
    return failed;
}

json_object *lineages_edit(struct session *session, memories_error **error)
{
    if (load(session, error))
        return NULL;
    json_object *copy = json_copy(session->command.lineages);
    return copy ? copy : error_null(error);
}

int lineages_forget(struct session *session, bool with_lost, json_object *origin, memories_error **error)
{
    AUTO_JSON json_object *changed = lineages_edit(session, error);
    if (!changed)
        return MEMORIES_FAILED;
    json_each_member(lineages_sets(session), name, set) {
        if (with_lost || !lineage_is_lost(set))
            json_object_object_del(json_get(changed, "sets"), name);
    }
    json_object_object_del(changed, "origin");
    if (origin && json_set(changed, "origin", json_ref(origin)))
        return error_no_memory(error);
    return lineages_keep(session, changed, error);
}

int lineages_count_losses(struct session *session, int64_t losses, memories_error **error)
{
    AUTO_JSON json_object *changed = lineages_edit(session, error);
    if (!changed || losses <= json_get_int(changed, "losses", 0))
        return changed ? 0 : MEMORIES_FAILED;
    session_say(session, MEMORIES_EVENT_WARNING, "restore",
                "this backup was created after data was lost, and does not contain the lost data; an earlier backup "
                "may contain it");
    return json_set_int(changed, "losses", losses) ? error_no_memory(error) : lineages_keep(session, changed, error);
}

int lineages_give_up(struct session *session, json_object *names, memories_error **error)
{
    if (!json_first_entry(names))
        return 0;
    AUTO_JSON json_object *changed = lineages_edit(session, error);
    if (!changed)
        return MEMORIES_FAILED;
    int failed = 0;
    json_each_member(names, name, unused) {
        int64_t losses = json_get_int(changed, "losses", 0) + lineage_losses(json_get(lineages_sets(session), name));
        failed |= json_set_int(changed, "losses", losses) |
                  json_set_bool(json_set_new_object(json_ensure_object(changed, "sets"), name), "given_up", true);
    }
    failed = failed ? error_no_memory(error) : lineages_keep(session, changed, error);
    if (!failed)
        session_audit(session, "data given up", json_keys(names));
    return failed;
}
