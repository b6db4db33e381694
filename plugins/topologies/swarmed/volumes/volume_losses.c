/*
 * volume_losses.c - the volumes that another configuration leaves behind
 *
 * Each node has its own volumes, and Docker gives a task an empty one where there is none. So data are as good as lost
 * when no service is sure to run on their node with a volume of their name. Nodes that leave are release.c's matter.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

struct comparison {
    struct swarm *swarm;
    json_object *proven, *wanted; /* specs */
    json_object *nodes;           /* {name: position in swarm->nodes} of those that stay; owned */
    json_object *entries;         /* {name: the node's entry in the swarm's list}; owned */
    json_object *reaches;         /* for each wanted service, its placement_nodes; owned */
    json_object *found;           /* [{"node", "volume", …}]; owned */
};

static void comparison_close(struct comparison *comparison)
{
    json_object_put(comparison->nodes);
    json_object_put(comparison->entries);
    json_object_put(comparison->reaches);
    json_object_put(comparison->found);
}
#define AUTO_COMPARISON __attribute__((cleanup(comparison_close)))

static const char *name_of(json_object *thing)
{
    return json_get_string(thing, "name");
}

static bool mounts(json_object *service, const char *volume)
{
    return json_find(json_get_array(service, "volumes"), "name", volume);
}

static bool is_placed_alike(json_object *one, json_object *two)
{
    return service_is_global(one) == service_is_global(two) &&
           json_object_equal(json_get(one, "placement"), json_get(two, "placement"));
}

static bool is_database(json_object *service)
{
    return !strcmp(name_of(service), SERVER_DATABASE) && !strcmp(json_get_string(service, "image"), BUILTIN_IMAGE);
}

/* Whether a volume of a service of `proven` needs no closer look. */
static bool is_unaffected(json_object *proven, json_object *wanted, json_object *former, const char *volume)
{
    json_object *same = json_find(json_get_array(wanted, "services"), "name", name_of(former));
    if (same)
        return mounts(same, volume) && is_placed_alike(former, same);
    return is_database(former) && !server_is_planned(proven); /* that of earlier releases wrote nothing */
}

bool volumes_are_affected(json_object *proven, json_object *wanted)
{
    json_each(json_get_array(proven, "services"), service)
        json_each(json_get_array(service, "volumes"), volume)
            if (!is_unaffected(proven, wanted, service, name_of(volume)))
                return true;
    return false;
}

/* ---- Where the data are ---- */

/* {node: true} of those of `reach` on which the service has tasks. New reference. */
static json_object *find_tasks(const struct comparison *comparison, json_object *service, json_object *reach)
{
    const struct swarm *swarm = comparison->swarm;
    json_object *id = json_get(service_listed(swarm, name_of(service)), "ID");
    AUTO_JSON json_object *busy = json_object_new_object();
    AUTO_JSON json_object *found = json_object_new_object();
    int failed = 0;
    json_each_while(swarm->tasks_listed, task, id) {
        const char *node_id = json_get_string(task, "NodeID");
        if (node_id && task_is_wanted(task) && json_object_equal(json_get(task, "ServiceID"), id))
            failed |= json_set_bool(busy, node_id, true);
    }
    json_each_member(reach, node, unused) {
        const char *node_id = json_get_string(json_get(comparison->entries, node), "ID");
        failed |= node_id && json_get(busy, node_id) ? json_set_bool(found, node, true) : 0;
    }
    return failed ? NULL : STEAL(found);
}

/* ---- Who has them afterwards ---- */

/* A service that could run anywhere before is no worse off as long as it may stay where it is. */
static bool is_kept(const struct comparison *comparison, const char *loose, const char *volume, const char *node)
{
    json_object *services = json_get_array(comparison->wanted, "services");
    for (size_t i = 0; i < json_count(services); i++) {
        json_object *service = json_at(services, i), *reach = json_at(comparison->reaches, i);
        if (mounts(service, volume) && json_get_bool(reach, node, false) &&
            (!placement_is_loose(service, reach) || (loose && !strcmp(loose, name_of(service)))))
            return true;
    }
    return false;
}

static json_object *find_successor(const struct comparison *comparison, json_object *former, const char *volume)
{
    json_object *services = json_get_array(comparison->wanted, "services");
    json_object *same = json_find(services, "name", name_of(former));
    json_each_while(services, service, !mounts(same, volume))
        same = service;
    return mounts(same, volume) ? same : NULL;
}

static const char *advise(const struct comparison *comparison, json_object *successor, const char *node, bool is_sure)
{
    struct memories_call *call = comparison->swarm->call;
    const char *id = comparison->swarm->deployment;
    if (!successor)
        return "to keep using the data, list a volume with the same name in a service that runs on the node "
               "that stores the data";
    if (!is_sure)
        return plugin_format(call,
                             "start the service first, so that memories can determine which node it runs on: memories "
                             "start %s",
                             id);
    return plugin_format(call,
                         "to keep the data, bind the service to that node with placement: {node: %s}; to move the "
                         "data, bind the service to another node, and run memories backup, this update with "
                         "--allow-data-loss, and memories restore",
                         node);
}

static int add_loss(struct comparison *comparison, json_object *former, const char *volume, const char *node,
                    bool is_sure)
{
    struct memories_call *call = comparison->swarm->call;
    json_object *successor = find_successor(comparison, former, volume), *loss = json_add_new_object(comparison->found);
    bool stays = json_find(json_get_array(comparison->wanted, "services"), "name", name_of(former));
    const char *reason =
        successor ? plugin_format(
                        call,
                        "service %s is not bound to the node of its volume %s, and would get an empty volume if the "
                        "service started on another node",
                        name_of(successor), volume)
        : stays ? plugin_format(call, "service %s no longer has its volume %s", name_of(former), volume)
                : plugin_format(call, "service %s is removed, and no other service uses its volume %s", name_of(former),
                                volume);
    int failed = json_set_string(loss, "node", node) | json_set_string(loss, "service", name_of(former));
    failed |= json_set_string(loss, "volume", volume) | json_set_bool(loss, "moves", successor != NULL);
    failed |= json_set_string(loss, "reason", reason) | json_set_bool(loss, "intended", !successor && !stays);
    return failed | json_set_string(loss, "hint", advise(comparison, successor, node, is_sure));
}

static int compare_service(struct comparison *comparison, json_object *former)
{
    json_object *volumes = json_get_array(former, "volumes");
    if (!json_count(volumes))
        return 0;
    AUTO_JSON json_object *reach = placement_nodes(comparison->proven, former, comparison->entries);
    AUTO_JSON json_object *busy = reach ? find_tasks(comparison, former, reach) : NULL;
    if (!busy)
        return MEMORIES_NO_MEMORY;
    const char *loose = placement_is_loose(former, reach) ? name_of(former) : NULL;
    json_object *holders = loose && json_object_object_length(busy) ? busy : reach;
    int failed = 0;
    for (size_t i = 0; i < json_count(volumes); i++) {
        const char *volume = name_of(json_at(volumes, i));
        if (is_unaffected(comparison->proven, comparison->wanted, former, volume))
            continue;
        json_each_member(holders, node, unused) {
            bool is_sure = !loose || comparison->swarm->tasks_listed;
            if (json_get(comparison->nodes, node) && !is_kept(comparison, loose, volume, node))
                failed |= add_loss(comparison, former, volume, node, is_sure);
        }
    }
    return failed;
}

/* ---- All of it ---- */

static int open_comparison(struct comparison *comparison)
{
    const struct swarm *swarm = comparison->swarm;
    json_object *services = json_get_array(comparison->wanted, "services");
    AUTO_JSON json_object *staying = placement_nodes(comparison->wanted, NULL, NULL);
    comparison->nodes = json_object_new_object();
    comparison->entries = json_object_new_object();
    comparison->reaches = json_object_new_array();
    comparison->found = json_object_new_array();
    int failed = staying && comparison->found ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        failed |= json_get(staying, node->name) ? json_set_int(comparison->nodes, node->name, (int64_t)i) : 0;
        failed |= json_set(comparison->entries, node->name, json_ref(node->listed));
    }
    json_each_while(services, service, !failed) {
        json_object *reach = placement_nodes(comparison->wanted, service, comparison->entries);
        failed = reach ? json_add(comparison->reaches, reach) : MEMORIES_NO_MEMORY;
    }
    return failed;
}

static const struct swarm_node *node_of(const struct comparison *comparison, json_object *loss)
{
    return &comparison->swarm->nodes[json_get_int(comparison->nodes, json_get_string(loss, "node"), 0)];
}

/* Nothing is lost with a volume that was never created, nor with one that only mounts what is kept elsewhere, unless a
 * task starts without it. A node that does not answer may have any. */
static int32_t add_existing(const struct comparison *comparison, json_object *losses)
{
    struct swarm *swarm = comparison->swarm;
    size_t count = json_count(comparison->found), asked = 0;
    struct volume_place *places = plugin_allocate(swarm->call, (count + 1) * sizeof *places);
    if (!places)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++) {
        json_object *loss = json_at(comparison->found, i);
        if (node_of(comparison, loss)->info)
            places[asked++] = (struct volume_place){ node_of(comparison, loss), json_get_string(loss, "volume") };
    }
    AUTO_JSON json_object *told = NULL;
    int32_t code = asked ? volume_ask(swarm, places, asked, &told) : MEMORIES_OK;
    for (size_t i = 0, answer = 0; !code && i < count; i++) {
        json_object *loss = json_at(comparison->found, i);
        bool is_told = node_of(comparison, loss)->info;
        json_object *volume = is_told ? json_at(told, answer++) : NULL;
        if (is_told && (!volume || (volume_is_foreign(volume) && !json_get_bool(loss, "moves", false))))
            continue;
        json_object_object_del(loss, "moves");
        code = json_add(losses, json_ref(loss)) ? plugin_no_memory(swarm->call) : MEMORIES_OK;
    }
    return code;
}

/* Nothing is lost with a server that is known to have no notes. One that has some does not go by intent when the
 * configuration merely begins to name services of its own. */
static int32_t judge_notes(const struct comparison *comparison)
{
    struct swarm *swarm = comparison->swarm;
    for (size_t i = 0; server_is_planned(comparison->proven) && i < json_count(comparison->found); i++) {
        json_object *loss = json_at(comparison->found, i);
        int64_t notes;
        if (strcmp(json_get_string(loss, "service"), SERVER_DATABASE) != 0)
            continue;
        int32_t code = notes_count(swarm, &notes);
        if (!code && !notes)
            json_object_array_del_idx(comparison->found, i, 1);
        if (code || !notes)
            return code;
        const char *reason =
            notes < 0 ? "the server is removed, and its volume " SERVER_DATABASE " may contain notes"
                      : plugin_format(swarm->call,
                                      "the server is removed, and its volume " SERVER_DATABASE " has %lld note%s",
                                      (long long)notes, notes == 1 ? "" : "s");
        if (!reason || json_set_string(loss, "reason", reason) || json_set_bool(loss, "intended", false) ||
            json_set_string(loss, "hint",
                            "to keep the server beside your services, add to the configuration: server: {}"))
            return plugin_no_memory(swarm->call);
    }
    return MEMORIES_OK;
}

int32_t volumes_find_losses(struct swarm *swarm, json_object *proven, json_object *wanted, json_object *losses)
{
    AUTO_COMPARISON struct comparison comparison = { .swarm = swarm, .proven = proven, .wanted = wanted };
    int failed = open_comparison(&comparison);
    json_each_while(json_get_array(proven, "services"), service, !failed)
        failed = compare_service(&comparison, service);
    int32_t code = failed ? plugin_no_memory(swarm->call) : judge_notes(&comparison);
    return code ? code : add_existing(&comparison, losses);
}
