/* excluded.c - for the core's inventory: the volumes on the nodes that a backup does not include */
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

#define ANONYMOUS_NAME_LENGTH 64

/* Docker makes such a volume for each task whose image has a VOLUME. */
static bool is_anonymous(const char *volume)
{
    return strspn(volume, "0123456789abcdef") == ANONYMOUS_NAME_LENGTH;
}

static bool is_internal(const struct swarm *swarm, const char *volume)
{
    if (text_equals(volume, SERVER_DATABASE))
        return service_of_spec(swarm, SERVER_API);
    return text_equals(volume, GATEWAY_VOLUME) || text_begins_with(volume, VOLUME_CONTAINER);
}

/* The name of a service that has this volume and may run on this node, or NULL. */
static const char *find_user(const struct swarm *swarm, const struct volume_place *place)
{
    json_object *node = json_find(json_get_array(swarm->spec, "nodes"), "name", place->node->name);
    json_each_while(json_get_array(swarm->spec, "services"), service, node)
        if (json_find(json_get_array(service, "volumes"), "name", place->volume) && placement_may_allow(service, node))
            return json_get_string(service, "name");
    return NULL;
}

static int add_excluded(struct swarm *swarm, const struct volume_place *place, json_object *document)
{
    const char *node = place->node->name, *service = find_user(swarm, place);
    const char *message = "no configured service uses this volume on this node";
    if (service)
        message = swarm_format(swarm, "service %s is not bound to a node, so its volume can't be backed up", service);

    return json_add_object(json_ensure_array(document, "excluded_data"),
                           JSON_TEXT("name", swarm_format(swarm, "volume %s", place->volume)), JSON_TEXT("node", node),
                           JSON_TEXT("message", message));
}

static int add_node(struct swarm *swarm, const struct swarm_node *node, json_object *volumes, json_object *included,
                    json_object *document)
{
    bool has_anonymous = false;
    json_each(volumes, volume) {
        const char *name = json_get_string(volume, "Name");
        if (!name || volume_is_foreign(volume) || is_internal(swarm, name))
            continue;

        bool is_included = json_get(json_get(included, name), node->name);
        if (!is_included && is_anonymous(name))
            has_anonymous = true;
        else if (!is_included && add_excluded(swarm, &(struct volume_place){ node, name }, document))
            return MEMORIES_NO_MEMORY;
    }
    if (!has_anonymous)
        return 0;

    return json_add_object(
        json_ensure_array(document, "excluded_data"), JSON_TEXT("name", "anonymous volumes"),
        JSON_TEXT("node", node->name), JSON_BOOL("transient", true),
        JSON_TEXT("message", "files in a directory that the image declares as VOLUME are deleted with the task, unless "
                             "the service's `volumes` lists that directory"));
}

/* A service that is bound now may have left its data on such a node. */
static int add_silent_nodes(const struct swarm *swarm, json_object *document)
{
    array_each(swarm->nodes, swarm->count, node) {
        if (node->swarm_state)
            continue;
        if (json_add_object(json_ensure_array(document, "excluded_data"), JSON_TEXT("name", "unused volumes"),
                            JSON_TEXT("node", node->name), JSON_BOOL("unchecked", true),
                            JSON_TEXT("message", "the node does not respond")))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int32_t volumes_report_excluded(struct swarm *swarm, json_object *document)
{
    /* The agent's frequent checks have neither field. */
    if (!json_get_bool(swarm->request, "may_log_in", false) && !json_get_bool(swarm->request, "verify", false))
        return MEMORIES_OK;

    AUTO_JSON json_object *included = volumes_find_own(swarm);
    if (!included)
        return plugin_no_memory(swarm->call);

    bool saves_volumes = json_get_bool(swarm->request, "for_backup", false) && json_first_entry(included);
    if (saves_volumes && add_silent_nodes(swarm, document))
        return plugin_no_memory(swarm->call);

    struct batch batch = { .swarm = swarm };
    array_each(swarm->nodes, swarm->count, node)
        if (node->swarm_state)
            batch_ask(&batch, node, "GET", "/volumes");
    int32_t code = batch_send(&batch);

    for (size_t i = 0; !code && i < batch.count; i++) {
        AUTO_JSON json_object *list = swarm_document(batch.responses[i]);
        if (add_node(swarm, batch.nodes[i], json_get_array(list, "Volumes"), included, document))
            code = plugin_no_memory(swarm->call);
    }
    return code;
}
