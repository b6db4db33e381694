/* unattended.c - tells a person how a deployment is looked after, see report.h */
#include "operations/status/report.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/path.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/care_keys.h"
#include "operations/context/care_lock.h"
#include "operations/record/care.h"
#include "operations/record/warnings.h"
#include "operations/session/events.h"
#include "operations/session/topology_request.h"
#include "operations/team/sharing.h"

#define WARNING "no agent runs to act on %s; start one with: memories agent --install"

/* "backup, notify": the keys that need an agent; "" if there are none. New string; NULL without memory. */
static char *keys_in_need(const struct session *session, json_object *record)
{
    static const struct {
        const char *member, *key;
    } needs[] = { { "healing", "healing" },
                  { "scaling", "scaling" },
                  { "backup", "backup" },
                  { "notify", "notify" },
                  { "alerts", "monitoring.alerts" } };
    json_object *topology = session->topology->description, *provider = session->provider->description;
    AUTO_JSON json_object *care = care_of(record, topology, provider);
    AUTO_JSON json_object *written = care_keys_of(record_config(record), topology, provider);
    if (!care || !written)
        return NULL;
    if (!json_get(written, "healing")) /* nobody has asked for the default */
        json_object_object_del(care, "healing");
    struct buffer keys = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(needs); i++)
        if (json_get(care, needs[i].member))
            buffer_printf(&keys, "%s`%s`", keys.length ? ", " : "", needs[i].key);
    return buffer_take(&keys);
}

static int report_absence(const struct session *session, json_object *status)
{
    if (!record_has_goal(session->record, "running"))
        return 0;
    AUTO_FREE char *keys = keys_in_need(session, session->record);
    if (keys && !*keys)
        return 0;
    AUTO_FREE char *warning = keys ? text_format(WARNING, keys) : NULL;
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
                           "this turns `%s` off, since the configuration lacks that key; an update with it turns it on",
                           keys[i]);
}

void unattended_say(struct session *session, json_object *before)
{
    say_turned_off(session, before);
    AUTO_FREE char *keys = keys_in_need(session, session->record);
    AUTO_FREE char *former = before ? keys_in_need(session, before) : NULL;
    AUTO_JSON json_object *other = sharing_other_claim(session);
    if (keys && *keys && !other && (!former || strcmp(keys, former) != 0) && !care_lock_is_held(session->context))
        session_printf(session, MEMORIES_EVENT_WARNING, "note", WARNING, keys);
}
