/* change.c - changes a deployment to another configuration, see change.h */
#include "operations/change/change.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/change/adoption.h"
#include "operations/change/redesign.h"
#include "operations/preview/differences.h"
#include "operations/realize/realize.h"
#include "operations/realize/release.h"
#include "operations/realize/settle.h"
#include "operations/record/record.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/status/report.h"

/* The network and who is let in are the provider's business. */
static bool has_programs_of(json_object *spec, json_object *other)
{
    static const char *const ignored[] = { "network", "operators", "warnings", "former_defaults", NULL };
    json_each_member(other, key, value) {
        if (!text_is_listed(key, ignored) && !json_equal(value, json_get(spec, key)))
            return false;
    }
    return true;
}

static bool has_same_programs(json_object *former, json_object *record)
{
    json_object *before = record_spec(former), *after = record_spec(record);
    return has_programs_of(before, after) && has_programs_of(after, before) &&
           json_equal(record_secrets(former), record_secrets(record));
}

/* With MEMORIES_NO_WAIT, nodes that the topology has to release first are left to memories_resume: this may take long.
 */
static int realize(struct session *session, json_object *former, uint32_t flags, memories_error **error)
{
    bool has_leaving = false;
    int failed = flags & MEMORIES_NO_WAIT ? session_has_leaving(session, &has_leaving, error) : 0;
    if (failed || has_leaving)
        return failed;
    if (session->command.passes_unseen || (session->options.reason == FOR_UPDATE && record_is_at_rest(former) &&
                                           has_same_programs(former, session->record)))
        return session_realize_beside_nodes(session, former, !(flags & MEMORIES_NO_WAIT), error);
    return session_realize(session, !(flags & MEMORIES_NO_WAIT), error);
}

/* The recorded configuration without its secrets, and in "changed_keys" the names of what differs from `before`. New
 * reference; NULL after a warning. */
static json_object *describe(struct session *session, json_object *before)
{
    AUTO_JSON json_object *detail = session_shown_config(session, record_config(session->record));
    AUTO_JSON json_object *lines = detail ? config_changes(session, before, session->record, false, NULL) : NULL;
    json_object *keys = json_count(lines) ? json_set_new_array(detail, "changed_keys") : NULL;
    json_each_while(lines, line, keys)
        json_add_string(keys, json_get_string(line, "input"));
    return STEAL(detail);
}

/* The checks must see the adopted disks. */
static int record_with_disks(struct session *session, const struct update *update, uint32_t flags,
                             memories_error **error)
{
    AUTO_JSON json_object *adoption = update->adopted ? adoption_begin(session, update->adopted, error) : NULL;
    if (update->adopted && !adoption)
        return MEMORIES_FAILED;

    int failed = redesign_record(session, update, flags, error);
    if (adoption && failed)
        adoption_undo(session, adoption);
    else if (adoption)
        adoption_confirm(session, adoption);
    return failed;
}

int change_carry_out(struct session *session, const struct update *update, uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *before =
        design_new(record_config(session->record), record_secrets(session->record), record_spec(session->record));
    AUTO_JSON json_object *former = json_copy(session->record);
    if (!before || !former)
        return error_no_memory(error);
    session_set_reason(session, update->reason);
    AUTO_BLUEPRINT struct blueprint care = { 0 };
    int failed = FIRST_FAILURE(care_change_design(session, update, &care, error),
                               care.only_care ? care_change_record(session, update, &care, error)
                                              : record_with_disks(session, update, flags, error));
    if (failed) {
        protection_amend_hints(session, error);
        return failed;
    }

    session_audit(session, reasons[update->reason].word,
                  update->detail ? json_ref(update->detail) : describe(session, before));
    unattended_say(session, before);
    if (update->set_values)
        session_say_notes(session, update->set_values->notes);
    if (care.only_care)
        return settle_untouched(session, !(flags & MEMORIES_NO_WAIT), error);
    return realize(session, former, flags, error);
}
