/* surroundings.c - what a backup says beside its data, see surroundings.h */
#include "operations/backup/surroundings.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/used.h"
#include "operations/data/inventory.h"
#include "operations/data/inventory_report.h"
#include "operations/data/written_files.h"
#include "operations/session/resources.h"

int surroundings_name_omitted(json_object *omitted, json_object *texts)
{
    json_each(omitted, item) {
        bool may_be_data = json_get(item, "excluded") || json_says(item, "name", WRITTEN_IN_CONTAINERS);
        if (json_get(item, "deployment_id") || !may_be_data)
            continue;

        AUTO_FREE char *text = inventory_describe(item);
        if (!text || json_set_string(texts, json_get_string(item, "name"), text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* Their names are those of pin_name in node/updater/entering.py. */
json_object *surroundings_select_pins(json_object *tools)
{
    AUTO_JSON json_object *pins = json_object_new_object();
    json_each_member(tools, name, digest)
        if (text_begins_with(name, "image ") && json_set(pins, name, json_ref(digest)))
            return NULL;
    return STEAL(pins);
}

static int put_data_directory(struct session *session, json_object *document, memories_error **error)
{
    if (!json_get(record_config(session->record), "workload") || json_get(record_spec(session->record), "services"))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *places = json_object_new_array();
    if (json_add_string(places, "%d"))
        return error_no_memory(error);

    AUTO_JSON json_object *paths = inventory_paths(session, json_find_having(resources, "node"), places);
    if (!paths || json_set_optional_ref(document, "data_directory", json_at(paths, 0)))
        return error_no_memory(error);
    return 0;
}

int surroundings_put(struct session *session, json_object *omitted, json_object *document, memories_error **error)
{
    static const char *const of_used[] = { "names", "ids", "accounts", NULL };
    json_object *used = uses_get(record_spec(session->record), "used");
    AUTO_JSON json_object *texts = json_object_new_object();
    AUTO_JSON json_object *pins = surroundings_select_pins(pending_get(session->record, PENDING_TOOLS));
    if (!texts || !pins || surroundings_name_omitted(omitted, texts))
        return error_no_memory(error);

    int failed = json_set_optional_ref(document, "omitted", json_first_entry(texts) ? texts : NULL) ||
                 json_set_optional_ref(document, "pins", json_first_entry(pins) ? pins : NULL) ||
                 (used && json_take_members(json_set_new_object(document, "used"), used, of_used));
    return failed ? error_no_memory(error) : put_data_directory(session, document, error);
}
