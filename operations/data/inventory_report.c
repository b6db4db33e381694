/* inventory_report.c - reports the inventory, see inventory_report.h */
#include "operations/data/inventory_report.h"

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/context/care_lock.h"
#include "operations/data/coverage.h"
#include "operations/data/inventory.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

#define NODES_NAMED 3
#define ITEMS_NAMED 10

/* ---- One item ---- */

static void add_backup(struct buffer *text, json_object *backup)
{
    const char *location = json_get_string_or(backup, "location", "a pipe");
    if (json_says(backup, "kind", "archive"))
        buffer_printf(text, "the archive %s is configured; whether it has the latest changes was not checked",
                      location);
    else
        buffer_printf(text, "last backed up at %s to %s", json_get_string_or(backup, "at", "?"), location);

    const char *key = json_get_string_or(backup, "key", BACKUP_KEY_NONE);
    if (!text_equals(key, BACKUP_KEY_NONE))
        buffer_printf(text, " (key: %s)", key);
}

static void add_lack(struct buffer *text, json_object *item)
{
    json_object *unusable = json_at(json_get(item, "backups"), 0);
    const char *location = json_get_string_or(unusable, "location", "?");
    const char *reason = json_get_string_or(item, "excluded", json_get_string(item, "unchecked"));
    if (!reason)
        reason = json_get_string(item, "transient");

    if (reason)
        buffer_add(text, reason);
    else if (json_get(unusable, "missing"))
        buffer_printf(text, "the last backup is no longer at %s", location);
    else if (unusable)
        buffer_printf(text, "the last backup is not confirmed to be in %s", location);
    else
        buffer_add(text, "no backup is known");
}

char *inventory_describe(json_object *item)
{
    const char *used = json_get_string(item, "deployment_id");
    AUTO_FREE char *nodes = json_join(json_get(item, "nodes"), NULL, ", ", NODES_NAMED);
    struct buffer text = { 0 };
    buffer_add(&text, json_get_string_or(item, "title", json_get_string(item, "name")));
    if (used)
        buffer_printf(&text, " of %s, which this deployment uses", used);
    else if (nodes && *nodes)
        buffer_printf(&text, " (%s)", nodes);
    buffer_add(&text, ": ");

    json_object *best = coverage_best(json_get(item, "backups"));
    if (best)
        add_backup(&text, best);
    else
        add_lack(&text, item);
    return buffer_take(&text);
}

/* ---- In results ---- */

int inventory_put_uncovered(json_object *items, json_object *result)
{
    json_each(items, item) {
        if (coverage_best(json_get(item, "backups")))
            continue;

        AUTO_FREE char *text = inventory_describe(item);
        if (!text || json_add_string(json_ensure_array(result, "not_backed_up"), text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

static json_object *take_all(struct session *session, json_object *resources, json_object *status)
{
    AUTO_JSON json_object *items = inventory_own(session, resources, status);
    AUTO_JSON json_object *omitted = inventory_omitted(session, resources, status);
    return items && omitted && !json_add_all(items, omitted) ? STEAL(items) : NULL;
}

int inventory_report(struct session *session, json_object *resources, json_object *status, memories_error **error)
{
    /* The agent asks too often for this. It learns from each backup what that omits. */
    if (care_lock_is_ours())
        return 0;

    AUTO_JSON json_object *items = take_all(session, resources, status);
    json_object_object_del(status, INVENTORY_EXCLUDED);
    if (!items || json_set(status, "inventory", json_ref(items)) || inventory_put_uncovered(items, status))
        return error_no_memory(error);
    return 0;
}

/* ---- Before a loss ---- */

static bool is_affected(json_object *item, json_object *nodes)
{
    if (json_get(item, "deployment_id") || json_get(item, "unchecked"))
        return false;

    json_object *holders = json_get(item, "nodes");
    json_each_string(holders, holder)
        if (json_get(nodes, holder))
            return true;
    return !nodes || !json_count(holders);
}

/* Whether a user who has made backups may wrongly believe that they cover the item. */
static bool is_unexpected(json_object *item)
{
    json_object *backups = json_get(item, "backups");
    return json_get(item, "excluded") || (json_count(backups) && !coverage_best(backups));
}

static void warn(struct session *session, json_object *items, json_object *nodes)
{
    size_t count = 0;
    json_each(items, item) {
        if (!is_affected(item, nodes) || ++count > ITEMS_NAMED)
            continue;

        AUTO_FREE char *text = inventory_describe(item);
        if (text && is_unexpected(item))
            session_printf(session, MEMORIES_EVENT_WARNING, "inventory", "this affects %s", text);
        else if (text)
            session_printf(session, MEMORIES_EVENT_PHASE, "change", "this affects %s", text);
    }

    if (count > ITEMS_NAMED)
        session_printf(session, MEMORIES_EVENT_PHASE, "change",
                       "this change also affects %zu more sets of data, which are not listed here",
                       count - ITEMS_NAMED);
}

void inventory_warn_of_deletion(struct session *session, json_object *nodes)
{
    if (!record_has_worked(session->record))
        return;

    /* Other machines are not asked: they are often deleted because they don't answer. */
    bool may_ask = json_get_bool(session->provider->description, "local_data", false);
    AUTO_JSON json_object *resources = may_ask ? session_recorded(session, NULL) : NULL;
    AUTO_JSON json_object *items = take_all(session, resources, NULL);
    warn(session, items, nodes);
}

void inventory_warn_of_restore(struct session *session)
{
    AUTO_JSON json_object *items = inventory_own(session, NULL, NULL);
    warn(session, items, NULL);
}
