/* change.c - changes a deployment to another configuration, see change.h */
#include "core/change/change.h"

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/change/care_change.h"
#include "core/change/redesign.h"
#include "core/preview/config_changes.h"
#include "core/realize/realize.h"
#include "core/realize/release.h"
#include "core/record/record.h"
#include "core/status/unattended.h"

/* With MEMORIES_NO_WAIT, nodes that the topology has to release first are left to memories_resume: this may take long.
 */
static int realize(struct session *session, uint32_t flags, memories_error **error)
{
    bool has_leaving = false;
    int failed = flags & MEMORIES_NO_WAIT ? session_has_leaving(session, &has_leaving, error) : 0;
    return failed || has_leaving ? failed : session_realize(session, !(flags & MEMORIES_NO_WAIT), error);
}

/* The recorded configuration without its secrets, and in "changed_keys" the names of what differs from `before`. New
 * reference; NULL after a warning. */
static json_object *describe(struct session *session, json_object *before)
{
    AUTO_JSON json_object *detail = session_shown_config(session, record_config(session->record));
    AUTO_JSON json_object *lines = detail ? config_changes(session, before, session->record, false, NULL) : NULL;
    json_object *keys = json_count(lines) ? json_set_new_array(detail, "changed_keys") : NULL;
    for (size_t i = 0; keys && i < json_count(lines); i++)
        json_add_string(keys, json_get_string(json_object_array_get_idx(lines, i), "input"));
    return STEAL(detail);
}

int change_carry_out(struct session *session, const struct update *update, uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *before =
        design_new(record_config(session->record), record_secrets(session->record), record_spec(session->record));
    if (!before)
        return error_no_memory(error);
    session->reason = update->reason;
    AUTO_BLUEPRINT struct blueprint care = { 0 };
    int failed = care_change_design(session, update, &care, error);
    if (!failed)
        failed = care.only_care ? care_change_record(session, update, &care, error)
                                : redesign_record(session, update, flags, error);
    if (failed)
        return failed;
    session_audit(session, reasons[update->reason].word,
                  update->detail ? json_ref(update->detail) : describe(session, before));
    unattended_say(session, before);
    return care.only_care ? session_settle(session, record_status(session->record), error)
                          : realize(session, flags, error);
}
