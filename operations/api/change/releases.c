/* releases.c - memories_releases, the roll-backs, and their plan */
#include "operations/change/releases.h"

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/api/outcome.h"
#include "operations/change/rollback.h"
#include "operations/change/way_back.h"
#include "operations/converge/admit.h"
#include "operations/packing/packing.h"
#include "operations/record/find.h"
#include "operations/session/recording.h"

char *memories_releases(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = find_record(context, id, error);
    AUTO_JSON json_object *list = record ? releases_list(find_store(context, record_id(record)), record, error) : NULL;
    return json_result(list, error);
}

static struct session *open_locked(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    AUTO_SESSION struct session *session =
        context_begin_change(context, flags, MEMORIES_ALLOW_DATA_LOSS | MEMORIES_FROM_CACHE, error)
            ? NULL
            : session_find(context, id, error);
    return !session || session_enter(session, error) || session_refuse_deleted(session, error) ? NULL : STEAL(session);
}

static memories_deployment *return_to(struct session *session, json_object *release, uint32_t flags,
                                      memories_error **error)
{
    AUTO_JSON json_object *before = json_copy(session->record);
    if (rollback_run(session, release, flags, error))
        return NULL;
    return outcome_since(session, before, "the configuration and files of this release are already deployed", error);
}

memories_deployment *memories_roll_back(memories_context *context, const char *id, uint32_t flags,
                                        memories_error **error)
{
    PACKING(context, PACK_TO_KEEP);
    AUTO_SESSION struct session *session = open_locked(context, id, flags, error);
    AUTO_JSON json_object *release = session ? way_back_last_good(session, error) : NULL;
    return release ? return_to(session, release, flags, error) : NULL;
}

memories_deployment *memories_roll_back_to(memories_context *context, const char *id, uint32_t number, uint32_t flags,
                                           memories_error **error)
{
    PACKING(context, PACK_TO_KEEP);
    AUTO_SESSION struct session *session = open_locked(context, id, flags, error);
    AUTO_JSON json_object *release = session ? way_back_to(session, number, error) : NULL;
    return release ? return_to(session, release, flags, error) : NULL;
}

char *memories_plan_roll_back(memories_context *context, const char *id, uint32_t number, memories_error **error)
{
    context_begin(context);
    PACKING(context, PACK_TO_LOOK);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    AUTO_JSON json_object *release = session ? way_back_to(session, number, error) : NULL;
    return release ? rollback_plan_text(session, release, error) : NULL;
}
