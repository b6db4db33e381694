/* maintenance.c - the maintenance page of a deployment, see maintenance.h */
#include "operations/record/maintenance.h"

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/record/record.h"

json_object *maintenance_of(json_object *record)
{
    return json_get(record_config(record), MAINTENANCE_KEY);
}

int maintenance_keep(json_object *config, json_object *record)
{
    if (!json_object_is_type(config, json_type_object))
        return 0;

    AUTO_JSON json_object *page = json_ref(maintenance_of(record));
    json_object_object_del(config, MAINTENANCE_KEY);
    return json_set_optional_ref(config, MAINTENANCE_KEY, page);
}

json_object *maintenance_omitted(json_object *design)
{
    AUTO_JSON json_object *config = json_object_new_object();
    if (!config || json_set_all(config, record_config(design)))
        return NULL;

    json_object_object_del(config, MAINTENANCE_KEY);
    return STEAL(config);
}

/* A gateway tells the "since" of the page that it serves. */
static const char *page_served_by(json_object *entry)
{
    return json_get_string(entry, "maintenance");
}

bool maintenance_is_in_force(json_object *record, json_object *entries)
{
    const char *wanted = json_get_string(maintenance_of(record), "since");
    json_each(entries, entry)
        if (!text_is_same(page_served_by(entry), wanted))
            return false;
    return json_count(entries) || !wanted;
}

int maintenance_report(json_object *record, json_object *entries, json_object *status)
{
    json_object *page = maintenance_of(record);
    bool is_in_force = maintenance_is_in_force(record, entries);
    if (is_in_force && !page)
        return 0;

    json_object *report = json_set_new_object(status, "maintenance");
    return json_fill(report, JSON_TEXT("state", is_in_force ? "on" : "incomplete"),
                     JSON_TEXT("wanted", page ? "on" : "off"), JSON_TEXT("since", json_get_string(page, "since")),
                     JSON_TEXT("message", json_get_string(page, "message")));
}
