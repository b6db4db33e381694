/* release_check.c - `release` with "check": whether the swarm can do without some nodes, and what is lost with them */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"

struct check {
    struct swarm *swarm;
    const bool *leaving; /* by position in swarm.nodes */
    json_object *losses; /* [{"node", "reason"}] */
};

static bool has_lists(const struct swarm *swarm)
{
    return swarm->manager && !swarm->problem;
}

static int64_t reserved(json_object *service, const char *key, int64_t unit)
{
    json_object *amount = json_get_object(json_get_object(service, "resources"), "reservations");
    return (int64_t)(json_get_double(amount, key) * (double)unit);
}

static int32_t check_reservations(const struct check *check, const char *key, const char *docker_key, int64_t unit,
                                  const char *what)
{
    struct swarm *swarm = check->swarm;
    int64_t there = 0, needed = 0, staying = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        json_object *resources = json_get_object(json_get_object(swarm->nodes[i].listed, "Description"), "Resources");
        staying += !check->leaving[i];
        there += check->leaving[i] ? 0 : json_get_int(resources, docker_key, 0);
    }
    json_each(json_get_array(swarm->spec, "services"), service)
        needed += reserved(service, key, unit) * json_get_int(service, "replicas", staying);
    if (needed <= there)
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, "config.services",
                       "keep more nodes, or lower the services' `reservations` or `replicas`",
                       "the remaining nodes have %lld %s, but the services reserve %lld", (long long)(there / unit),
                       what, (long long)(needed / unit));
}

/* The managers that stay must be able to decide without those that go. */
static int32_t check_majority(const struct check *check)
{
    struct swarm *swarm = check->swarm;
    size_t staying = 0, reachable = 0, leaving = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        if (!node->listed || strcmp(listed_role(node->listed), "manager"))
            continue;
        leaving += check->leaving[i];
        staying += !check->leaving[i];
        reachable += !check->leaving[i] && node->is_manager && !node->problem;
    }
    if (!leaving || reachable > staying / 2)
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, "config.swarm.manager_nodes",
                       "first recover the managers that are down; `memories status` lists them",
                       "of the %zu managers that would remain, only %zu are healthy, which is not a majority", staying,
                       reachable);
}

/* No manager gave its lists. During an election this passes; without a majority it does not. */
static int32_t check_managers(const struct check *check)
{
    struct swarm *swarm = check->swarm;
    struct managers managers = swarm_count_managers(swarm);
    const char *id = swarm->deployment;
    bool one_stays = false;
    for (size_t i = 0; i < swarm->count; i++)
        one_stays |= !check->leaving[i] && swarm_wants_manager(&swarm->nodes[i]);
    if (managers.answering >= managers.needed && !one_stays)
        return plugin_fail(swarm->call, MEMORIES_UNSUPPORTED, "config.swarm.manager_nodes",
                           "add managers first, or replace fewer managers at a time",
                           "the swarm would have no manager left");
    if (managers.answering >= managers.needed)
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL,
                       plugin_format(swarm->call,
                                     "start the managers with `memories start %s`, or, if a majority is permanently "
                                     "lost, run `memories heal %s --force-new-cluster MANAGER`",
                                     id, id),
                       "%zu of %zu managers respond and %zu are needed for a quorum: no node can be removed from "
                       "the swarm",
                       managers.answering, managers.count, managers.needed);
}

/* The name of a volume that the task has on its node, and nowhere else; NULL: it has none. */
static const char *own_volume(json_object *task)
{
    json_object *container = json_get_object(json_get_object(task, "Spec"), "ContainerSpec");
    json_each(container_data_mounts(container), mount) {
        const char *type = json_get_string(mount, "Type"), *name = json_get_string(mount, "Source");
        json_object *driver = json_get_object(json_get_object(mount, "VolumeOptions"), "DriverConfig");
        const char *driver_name = json_get_string(driver, "Name");
        if (type && !strcmp(type, "volume") && name && (!driver_name || !*driver_name || !strcmp(driver_name, "local")))
            return name;
    }
    return NULL;
}

static int32_t lose_volume(const struct check *check, const char *node, const char *volume)
{
    struct swarm *swarm = check->swarm;
    if (json_get_bool(swarm->request, "keep_data", false))
        return plugin_fail(swarm->call, MEMORIES_CONFLICT, node,
                           "to keep the data, keep the node; to accept the loss of the data, add --allow-data-loss",
                           "%s would be removed, together with the volume %s", node, volume);
    if (json_add_object(check->losses, JSON_TEXT("node", node),
                        JSON_TEXT("reason", plugin_format(swarm->call, "the volume %s is on this node only", volume))))
        return plugin_no_memory(swarm->call);
    return MEMORIES_OK;
}

/* While their node is down, no task shows where the notes are, and nobody can count them. */
static int32_t check_notes(const struct check *check, bool *named)
{
    struct swarm *swarm = check->swarm;
    const struct swarm_node *node =
        server_is_planned(swarm->spec) ? swarm_find(swarm, server_database_node(swarm->spec)) : NULL;
    int64_t notes;
    if (!node || !check->leaving[node - swarm->nodes])
        return MEMORIES_OK;
    int32_t code = notes_count(swarm, &notes);
    if (code || !notes)
        return code;
    named[node - swarm->nodes] = true;
    code = lose_volume(check, node->name, SERVER_DATABASE);
    const char *rescue =
        notes > 0 ? "save the notes with memories backup before the node is removed, and restore them afterwards"
                  : "the tasks of " SERVER_API
                    " still have copies: export the notes from those tasks now, and import the notes "
                    "afterwards";
    if (!code && json_set_string(json_at(check->losses, 0), "rescue", rescue))
        return plugin_no_memory(swarm->call);
    return code;
}

/* named: by position, the nodes of which a volume has been named. One of each is enough. */
static int32_t lose_first_volume(const struct check *check, bool *named, const struct swarm_node *node,
                                 const char *volume)
{
    if (!node || !check->leaving[node - check->swarm->nodes] || named[node - check->swarm->nodes])
        return MEMORIES_OK;
    named[node - check->swarm->nodes] = true;
    return lose_volume(check, node->name, volume);
}

/* Docker gives up the tasks of a node that is down, but their data are still there. */
static int32_t check_tasks(const struct check *check, bool *named)
{
    struct swarm *swarm = check->swarm;
    int32_t code = MEMORIES_OK;
    json_each_while(swarm->tasks_listed, task, !code) {
        const struct swarm_node *node = swarm_node_of(swarm, task);
        const char *volume = node && (task_is_wanted(task) || swarm_node_is_gone(node)) ? own_volume(task) : NULL;
        code = volume ? lose_first_volume(check, named, node, volume) : MEMORIES_OK;
    }
    return code;
}

/* Docker forgets such tasks in time. A service that can't move has its data on the node all the same. While no manager
 * lists the tasks, they may be on any node that the service can run on. */
static int32_t check_placement(const struct check *check, bool *named, json_object *service)
{
    struct swarm *swarm = check->swarm;
    const char *volume = json_get_string(json_at(json_get_array(service, "volumes"), 0), "name");
    if (!volume)
        return MEMORIES_OK;
    AUTO_JSON json_object *nodes = placement_nodes(swarm->spec, service, NULL);
    int32_t code = nodes ? MEMORIES_OK : plugin_no_memory(swarm->call);
    array_each_while(swarm->nodes, swarm->count, node, !code) {
        bool is_bound = !placement_is_loose(service, nodes) && json_get_bool(nodes, node->name, false);
        if (has_lists(swarm) ? is_bound && swarm_node_is_gone(node) : json_get(nodes, node->name) != NULL)
            code = lose_first_volume(check, named, node, volume);
    }
    return code;
}

/* Docker starts a task elsewhere with an empty volume. */
static int32_t check_volumes(const struct check *check)
{
    struct swarm *swarm = check->swarm;
    json_object *services = json_get_array(swarm->spec, "services");
    bool *named = plugin_host->allocate(swarm->call, swarm->count);
    if (!named)
        return plugin_no_memory(swarm->call);
    int32_t code = FIRST_FAILURE(has_lists(swarm) ? check_notes(check, named) : MEMORIES_OK, check_tasks(check, named));
    json_each_while(services, service, !code)
        code = check_placement(check, named, service);
    return code;
}

int32_t release_check(struct swarm *swarm, const bool *leaving, json_object **losses)
{
    const struct check check = { swarm, leaving, *losses = json_object_new_array() };
    if (!check.losses)
        return plugin_no_memory(swarm->call);
    int32_t code =
        FIRST_FAILURE(has_lists(swarm) ? check_majority(&check) : check_managers(&check), check_volumes(&check));
    if (code || !has_lists(swarm))
        return code;
    code = check_reservations(&check, "cpus", "NanoCPUs", 1000000000, "CPUs");
    return code ? code : check_reservations(&check, "memory_mb", "MemoryBytes", 1000000, "MB of memory");
}

int32_t release_check_without_managers(struct swarm *swarm, const bool *leaving, json_object **losses)
{
    const struct check check = { swarm, leaving, *losses = json_object_new_array() };
    int32_t code = check.losses ? check_volumes(&check) : plugin_no_memory(swarm->call);
    if (code || !server_is_planned(swarm->spec))
        return code;

    /* Nobody can count the notes. */
    json_object *loss = json_find(check.losses, "node", server_database_node(swarm->spec));
    const char *rescue = "if the node still runs, save the notes with memories backup, and restore them afterwards";
    return loss && json_set_string(loss, "rescue", rescue) ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}
