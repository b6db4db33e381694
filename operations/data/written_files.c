/* written_files.c - asks nodes for the files beside an application's code, see written_files.h */
#include "operations/data/written_files.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/receiver_query.h"
#include "operations/session/lineages.h"
#include "operations/session/resources.h"

#define ITEM_NAME "files outside the data directory"
#define STORED "written_at_stop"

static bool is_local(const struct session *session)
{
    return json_get_bool(session->provider->description, "local_data", false);
}

/* A container can write to its image. On a server, only root can write to the code's directory. */
static bool may_write(const struct session *session, json_object *node)
{
    if (shipment_has_containers(shipment_of(node)))
        return true;
    if (!json_get(shipment_of(node), "directory") || shipment_has_engine(shipment_of(node)))
        return false;

    json_each(json_get_array(json_get(node, "bootstrap"), "services"), service) {
        bool is_ours = text_begins_with(json_get_string(service, "name"), "memories-");
        if (!is_ours && text_equals(json_get_string_or(service, "user", "root"), "root"))
            return true;
    }
    return is_local(session);
}

static int add_node(json_object *found, struct session *session, json_object *resources, json_object *node)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *answer = receiver_query(session, resources, node, "written", NULL, &problem);
    const char *caches = json_get_string(answer, "caches");
    const char *name = shipment_has_containers(shipment_of(node)) ? WRITTEN_IN_CONTAINERS : "caches";
    if (caches && json_add_object(found, JSON_TEXT("name", name), JSON_TEXT("node", json_get_string(node, "name")),
                                  JSON_TEXT("message", caches), JSON_BOOL("transient", true)))
        return MEMORIES_NO_MEMORY;

    const char *message = json_get_string(answer, "message");
    if (!answer && memories_error_code(problem) == MEMORIES_FAILED)
        message = "the node can't list the files written outside the data directory; run `memories update` to "
                  "send the node the files that this check needs";
    else if (!answer)
        message = "the node could not be checked for files written outside the data directory";
    if (!message)
        return 0;

    return json_add_object(found, JSON_TEXT("name", ITEM_NAME), JSON_TEXT("node", json_get_string(node, "name")),
                           JSON_TEXT("message", message), JSON_BOOL("unchecked", !answer));
}

json_object *written_files_find(struct session *session, json_object *resources)
{
    if (record_has_goal(session->record, "stopped")) {
        AUTO_JSON json_object *lineages = store_lineages_find(session->store, session->id, NULL);
        if (json_get_array(lineages, STORED))
            return json_ref(json_get(lineages, STORED));
    }

    AUTO_JSON json_object *found = json_object_new_array();
    json_each(record_nodes(session->record), node)
        if (may_write(session, node) && add_node(found, session, resources, node))
            return NULL;
    return STEAL(found);
}

void written_files_remember(struct session *session)
{
    if (!is_local(session))
        return;

    bool is_needed = false;
    json_each(record_nodes(session->record), node)
        is_needed |= may_write(session, node);
    AUTO_JSON json_object *lineages = lineages_edit(session, NULL);
    if (!lineages || (!is_needed && !json_get(lineages, STORED)))
        return;

    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    if (!json_set_new(lineages, STORED, written_files_find(session, resources)))
        lineages_keep(session, lineages, NULL);
}

int written_files_check_volumes(struct session *session, json_object *successor, memories_error **error)
{
    json_object *node = json_at(record_nodes(session->record), 0);
    json_object *shipment = shipment_of(json_at(json_get_array(successor, "nodes"), 0));
    if (!shipment_has_engine(shipment) || !shipment_of(node))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *answer = receiver_query(session, resources, node, "volumes", shipment, NULL);
    const char *problem = json_get_string(answer, "message");
    return problem ? error_set(error, MEMORIES_INVALID, "%s", problem) : 0;
}
