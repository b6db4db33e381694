/*
 * wind_down.c - ends the tasks that need long to stop, before all engines stop together
 *
 * An engine that stops gives each container 10 s, whatever its service says. Draining all nodes would also end what
 * these tasks need to finish, such as the route to their database. So the nodes are only paused, and the rest keeps
 * running.
 */
#include <string.h>

#include "common/base/json.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "plugins/topologies/swarmed/services/services.h"

static bool needs_long(json_object *service)
{
    return json_get_int(service, "stop_timeout_ms", 0) > ENGINE_GRACE_MS;
}

bool wind_down_is_needed(const struct swarm *swarm)
{
    json_each(json_get_array(swarm->spec, "services"), service)
        if (needs_long(service))
            return true;
    return false;
}

/* Docker would replace each task at once. The label makes the next converge activate the nodes. */
static int32_t pause_nodes(struct swarm *swarm)
{
    struct node_change *changes = plugin_allocate(swarm->call, swarm->count * sizeof *changes);
    size_t count = 0;
    if (!changes)
        return plugin_no_memory(swarm->call);

    array_each(swarm->nodes, swarm->count, node)
        if (node->listed && !strcmp(listed_availability(node->listed), "active"))
            changes[count++] = (struct node_change){ .listed = node->listed,
                                                     .availability = "pause",
                                                     .leaving = true,
                                                     .has_gateway = listed_has_gateway(node->listed) };
    if (count)
        swarm_wait(swarm, "waiting for the tasks to finish their work");
    return swarm_update_nodes(swarm, changes, count);
}

static int32_t stop_tasks(struct swarm *swarm)
{
    struct batch batch = { .swarm = swarm };
    json_each(json_get_array(swarm->spec, "services"), service) {
        struct container *containers = NULL;
        size_t count = 0;
        int32_t code =
            needs_long(service) ? containers_find(swarm, json_get_string(service, "name"), &containers, &count) : 0;
        if (code)
            return code;
        for (size_t i = 0; i < count; i++)
            container_add_stop(&batch, &containers[i], (uint32_t)service_stop_timeout_ms(service));
    }
    return batch_send(&batch);
}

int32_t wind_down(struct swarm *swarm)
{
    int32_t code = pause_nodes(swarm);
    if (code || swarm->waiting)
        return code;

    if (!tasks_note_ending(swarm))
        return stop_tasks(swarm);
    swarm_wait(swarm, "waiting for the old tasks to finish their work");
    return MEMORIES_OK;
}
