/* moves.c - reports an unbound service that has moved to another node, where Docker gives it an empty volume */
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/conditions.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

static bool task_had_container(json_object *task)
{
    return text_or_null(json_get_string(json_get(json_get(task, "Status"), "ContainerStatus"), "ContainerID"));
}

/* node: NULL for any. */
static bool has_task(const struct swarm *swarm, json_object *service, const struct swarm_node *node,
                     bool (*counts)(json_object *task))
{
    json_object *id = json_get(service_listed(swarm, json_get_string(service, "name")), "ID");
    json_each(swarm->tasks_listed, task) {
        if (!json_object_equal(json_get(task, "ServiceID"), id) || !counts(task))
            continue;
        if (!node || swarm_node_of(swarm, task) == node)
            return true;
    }
    return false;
}

static bool is_in_use(const struct swarm *swarm, const struct volume_place *place)
{
    json_each(json_get_array(swarm->spec, "services"), service)
        if (json_find(json_get_array(service, "volumes"), "name", place->volume) &&
            has_task(swarm, service, place->node, task_is_wanted))
            return true;
    return false;
}

static bool is_slot_wanted(const struct swarm *swarm, json_object *task)
{
    json_each(swarm->tasks_listed, other)
        if (task_is_wanted(other) && json_object_equal(json_get(other, "ServiceID"), json_get(task, "ServiceID")) &&
            json_object_equal(json_get(other, "Slot"), json_get(task, "Slot")))
            return true;
    return false;
}

/* Scaling down also leaves a volume behind. The history of tasks is short, so a single replica needs no proof. */
static bool has_moved_from(const struct swarm *swarm, json_object *service, const struct swarm_node *node)
{
    if (json_get_int(service, "replicas", 1) == 1)
        return true;

    json_object *id = json_get(service_listed(swarm, json_get_string(service, "name")), "ID");
    json_each(swarm->tasks_listed, task)
        if (json_object_equal(json_get(task, "ServiceID"), id) && swarm_node_of(swarm, task) == node &&
            task_had_container(task) && is_slot_wanted(swarm, task))
            return true;
    return false;
}

static int32_t report_if_unused(struct swarm *swarm, json_object *service, const struct volume_place *place,
                                json_object *document)
{
    if (is_in_use(swarm, place) || !has_moved_from(swarm, service, place->node))
        return MEMORIES_OK;

    const char *message =
        swarm_format(swarm,
                     "service %s has moved to another node, and runs without the data in its volume %s on %s; to use "
                     "that data again, bind the service with placement: {node: %s}",
                     json_get_string(service, "name"), place->volume, place->node->name, place->node->name);
    if (json_add_object(json_ensure_array(document, CONDITIONS_FIELD), JSON_TEXT("part", PART_DATA),
                        JSON_TEXT("state", CONDITION_WARNING), JSON_TEXT("message", message),
                        JSON_BOOL("needs_operator", true)))
        return plugin_no_memory(swarm->call);
    return MEMORIES_OK;
}

/* For a node that does not answer, the managers' history of tasks shows whether it has the volume. */
static int32_t report_volume(struct swarm *swarm, json_object *service, json_object *allowed, const char *name,
                             json_object *document)
{
    struct batch batch = { .swarm = swarm };
    array_each(swarm->nodes, swarm->count, node)
        if (node->swarm_state && json_get(allowed, node->name))
            batch_ask(&batch, node, "GET", swarm_format(swarm, "/volumes/%s", name));
    int32_t code = batch_send(&batch);

    bool is_local = false;
    for (size_t i = 0; !code && i < batch.count; i++) {
        AUTO_JSON json_object *volume = swarm_document(batch.responses[i]);
        if (!volume || volume_is_foreign(volume))
            continue;
        is_local = true;
        code = report_if_unused(swarm, service, &(struct volume_place){ batch.nodes[i], name }, document);
    }

    array_each_while(swarm->nodes, swarm->count, node, !code && is_local)
        if (!node->swarm_state && has_task(swarm, service, node, task_had_container))
            code = report_if_unused(swarm, service, &(struct volume_place){ node, name }, document);
    return code;
}

int32_t volumes_report_moves(struct swarm *swarm, json_object *document)
{
    if (!json_get_bool(swarm->request, "check_parts", false))
        return MEMORIES_OK;

    int32_t code = MEMORIES_OK;
    json_each_while(json_get_array(swarm->spec, "services"), service, !code) {
        json_object *volumes = json_get_array(service, "volumes");
        if (!json_count(volumes) || !has_task(swarm, service, NULL, task_runs))
            continue;

        AUTO_JSON json_object *allowed = placement_nodes(swarm->spec, service, NULL);
        if (!allowed)
            return plugin_no_memory(swarm->call);
        if (!placement_is_loose(service, allowed))
            continue;

        json_each_while(volumes, volume, !code)
            code = report_volume(swarm, service, allowed, json_get_string(volume, "name"), document);
    }
    return code;
}
