/* unattended.c - tells a person how a deployment is looked after, see report.h */
#include "operations/status/report.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/path.h"
#include "common/product/omission.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/care_keys.h"
#include "operations/context/care_lock.h"
#include "operations/record/care.h"
#include "operations/record/warnings.h"
#include "operations/session/events.h"
#include "operations/session/verdict.h"
#include "operations/team/sharing.h"

/* The warning for a record whose keys need an agent; "" if none does. New string; NULL without memory. */
static char *absence_warning(const struct session *session, json_object *record)
{
    struct omission omission;
    bool is_omitted = omission_of_program("memories-agent", &omission);
    enum agent_need least = is_omitted ? AGENT_ASSISTS : AGENT_AUTOMATES;
    AUTO_JSON json_object *keys =
        care_agent_keys(record, session->topology->description, session->provider->description, least);
    if (!keys)
        return NULL;
    if (!json_count(keys))
        return strdup("");

    struct buffer warning = { 0 };
    json_each_string(keys, key)
        buffer_printf(&warning, "%s`%s`", warning.length ? ", " : "no agent is running, but the agent is needed for ",
                      key);
    buffer_printf(&warning, "; %s", is_omitted ? omission.problem : "start the agent with: memories agent --install");
    return buffer_take(&warning);
}

static int report_absence(const struct session *session, json_object *status)
{
    if (!record_has_goal(session->record, "running"))
        return 0;
    AUTO_FREE char *warning = absence_warning(session, session->record);
    if (warning && !*warning)
        return 0;
    return verdict_warn(status, warning);
}

static int report_warnings(const struct session *session, json_object *other, json_object *status)
{
    AUTO_JSON json_object *warnings =
        other ? json_ref(json_get_array(other, "warnings")) : warnings_read(session->context->state_dir, session->id);
    return warnings && json_add_all(json_ensure_array(status, "warnings"), warnings);
}

static int report_backup(const struct session *session, json_object *status)
{
    if (!json_get(record_config(session->record), "backup"))
        return 0;
    AUTO_JSON json_object *entries = store_audit_last_backup(session->store, session->id, NULL);
    const char *at = json_get_string(json_at(entries, 0), "at");
    int failed = at && json_set_string(status, "last_backup", at);
    json_each(entries, entry) {
        /* A path may be another machine's, and the agent may have renamed the file since. */
        const char *file = json_get_string(json_get(entry, "detail"), "file");
        failed |= file && path_is_url(file) && json_set_string(status, "last_backup_url", file);
    }
    return failed;
}

int unattended_report(const struct session *session, json_object *status, memories_error **error)
{
    bool is_attended = care_lock_is_held(session->context);
    if (is_attended && care_lock_is_ours())
        return 0;
    AUTO_JSON json_object *other = sharing_other_claim(session);
    int failed = is_attended || other ? report_warnings(session, other, status) : report_absence(session, status);
    return failed || report_backup(session, status) ? error_no_memory(error) : 0;
}

/* A roll-back, or an update from an old checkout, takes these keys away in passing, and nothing fails for it. */
static void say_turned_off(struct session *session, json_object *before)
{
    static const char *const keys[] = { "backup", "notify" };
    AUTO_JSON json_object *former =
        care_keys_of(record_config(before), session->topology->description, session->provider->description);
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_get(former, keys[i]) && !json_get(record_config(session->record), keys[i]))
            session_printf(session, MEMORIES_EVENT_WARNING, "note",
                           "this update disables `%s`, because the configuration lacks that key; to enable the feature "
                           "again, add the key and repeat the update",
                           keys[i]);
}

void unattended_say(struct session *session, json_object *before)
{
    say_turned_off(session, before);

    AUTO_FREE char *warning = absence_warning(session, session->record);
    AUTO_FREE char *former = before ? absence_warning(session, before) : NULL;
    AUTO_JSON json_object *other = sharing_other_claim(session);
    bool is_new = warning && *warning && !text_equals(former, warning);
    if (is_new && !other && !care_lock_is_held(session->context))
        session_say(session, MEMORIES_EVENT_WARNING, "note", warning);
}
