/* volumes.c - on which nodes the services have their volumes, and how the services are made to release them */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/rules.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"
#include "sdk/kit/quote.h"

#define SERVICE_ID_LABEL "com.docker.swarm.service.id"
/* By then an engine has removed the containers of the tasks that it knows. */
#define REMOVAL_MS 3000
#define UNBOUND "service %s has a volume, but a new task may start on another node, where the volume is empty"
#define SPLIT                                                                                                        \
    "each node has different files in the volumes of service %s: a task does not see the files that tasks on other " \
    "nodes write"

/* ---- Where they are ---- */

static int32_t refuse_loose(struct memories_call *call, const char *deployment, const char *service, int count)
{
    return plugin_fail(call, MEMORIES_CONFLICT, service,
                       plugin_format(call,
                                     "find the service's current node with: memories services %s --json; then bind "
                                     "the service to that node in the configuration: placement: {node: NAME}",
                                     deployment),
                       "service %s may run on %d nodes, and each node has separate volumes for the service", service,
                       count);
}

static int add_places(json_object *places, json_object *service, json_object *nodes)
{
    int failed = 0;
    json_each(json_get_array(service, "volumes"), entry) {
        const char *volume = json_get_string(entry, "name");
        json_object *place = json_ensure_object(places, volume);
        failed |= place ? 0 : MEMORIES_NO_MEMORY;
        json_each_member(nodes, node, is_sure)
            failed |= json_set_bool(place, node, true);
    }
    return failed;
}

int32_t volumes_find(struct memories_call *call, const char *deployment, json_object *spec, json_object **places)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_each(json_get_array(spec, "services"), service) {
        if (!json_count(json_get_array(service, "volumes")))
            continue;
        AUTO_JSON json_object *nodes = placement_nodes(spec, service, NULL);
        if (!nodes)
            return plugin_no_memory(call);
        if (placement_is_loose(service, nodes))
            return refuse_loose(call, deployment, json_get_string(service, "name"), json_object_object_length(nodes));
        if (add_places(found, service, nodes))
            return plugin_no_memory(call);
    }
    if (!found)
        return plugin_no_memory(call);
    *places = STEAL(found);
    return MEMORIES_OK;
}

json_object *volumes_find_own(struct swarm *swarm)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_each_while(json_get_array(swarm->spec, "services"), service, found) {
        if (!json_count(json_get_array(service, "volumes")))
            continue;
        AUTO_JSON json_object *nodes = placement_nodes(swarm->spec, service, NULL);
        if (!nodes || (!placement_is_loose(service, nodes) && add_places(found, service, nodes)))
            return NULL;
    }
    /* With these services it is the server's. */
    if (found && service_of_spec(swarm, SERVER_API))
        json_object_object_del(found, SERVER_DATABASE);
    return STEAL(found);
}

int32_t volumes_check_placement(struct spec *spec)
{
    json_each_while(json_get_array(spec->document, "services"), service, !spec->failed) {
        if (!json_count(json_get_array(service, "volumes")))
            continue;

        AUTO_JSON json_object *nodes = placement_nodes(spec->document, service, NULL);
        if (!nodes)
            return plugin_no_memory(spec->call);

        const char *name = json_get_string(service, "name");
        if (!placement_is_loose(service, nodes))
            continue;

        if (later_rule_applies(spec->request, RULE_BIND_VOLUMES))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, "config.services",
                "bind the service with placement: {node: NAME}, or set mode: global, which keeps different files on "
                "each node",
                UNBOUND, name);
        spec_warn(spec, UNBOUND "; bind the service with placement: {node: NAME}", name);
        if (json_get_int(service, "replicas", 1) > 1)
            spec_warn(spec, SPLIT, name);
    }
    return MEMORIES_OK;
}

/* ---- Releasing them ---- */

static bool holds_volumes(const struct swarm *swarm, json_object *listed)
{
    return service_is_ours(swarm, listed) && service_has_volumes(service_listed_spec(listed));
}

extern const char script_recreate[];

static const char *recreate_command(struct swarm *swarm, bool saves)
{
    struct buffer line = plugin_buffer(swarm->call);
    buffer_add(&line, "exec python3 -I -c ");
    quote_shell(&line, script_recreate);
    buffer_add(&line, saves ? " save" : " create");
    json_each_while(swarm->services_listed, listed, saves) {
        if (!holds_volumes(swarm, listed))
            continue;
        buffer_add(&line, " ");
        quote_shell(&line, json_get_string(listed, "ID"));
    }
    return buffer_text(&line);
}

static json_object *list_holders(const struct swarm *swarm)
{
    AUTO_JSON json_object *names = json_object_new_object();
    json_each(swarm->services_listed, listed) {
        if (holds_volumes(swarm, listed) && json_set_bool(names, service_name(listed), true))
            return NULL;
    }
    return STEAL(names);
}

int32_t volumes_tell_way_back(struct swarm *swarm)
{
    int32_t code = swarm_ask(swarm);
    if (code || (swarm->manager && (code = form_read_lists(swarm))))
        return code;
    AUTO_JSON json_object *answer = json_object_new_object();
    if (!swarm->manager || swarm->waiting)
        return plugin_result(swarm->call, STEAL(answer));
    const char *save = recreate_command(swarm, true), *restore = recreate_command(swarm, false);
    int failed = !save || !restore || json_set_string(answer, "node", swarm->manager->name) ||
                 json_set_string(answer, "save", save) || json_set_string(answer, "restore", restore) ||
                 json_set_new(answer, "stopped", list_holders(swarm));
    return plugin_result(swarm->call, failed ? NULL : STEAL(answer));
}

/* All at once: the nodes end their tasks side by side. spared: one that goes on, or NULL. */
static int32_t end_services(struct swarm *swarm, json_object *spared)
{
    struct batch batch = { .swarm = swarm };
    json_each(swarm->services_listed, listed) {
        if (listed == spared || !holds_volumes(swarm, listed))
            continue;
        if (swarm->stopped && json_set_bool(swarm->stopped, service_name(listed), true))
            return plugin_no_memory(swarm->call);
        batch_ask(&batch, swarm->manager, "DELETE", swarm_format(swarm, "/services/%s", json_get_string(listed, "ID")));
    }
    if (batch.count)
        swarm_wait(swarm, "%zu service%s stop%s, so that nothing writes to the volumes", batch.count,
                   batch.count == 1 ? "" : "s", batch.count == 1 ? "s" : "");
    return batch_send(&batch);
}

/* The path that lists the containers of services that have one of the volumes, also when they have ended. */
static const char *containers_path(struct swarm *swarm, json_object *places)
{
    AUTO_JSON json_object *filters = json_build(JSON_NEW("volume", json_keys(places)));
    int failed = !filters || json_add_string(json_set_new_array(filters, "label"), SERVICE_ID_LABEL);
    const char *text = failed ? NULL : json_object_to_json_string_ext(filters, JSON_C_TO_STRING_PLAIN);
    struct buffer path = plugin_buffer(swarm->call);
    buffer_add(&path, "/containers/json?all=1&filters=");
    if (text)
        buffer_add_encoded(&path, text, strlen(text), "");
    return text ? buffer_text(&path) : NULL;
}

/* Whether a listed container is of a service that the swarm no longer has. */
static bool is_orphan(const struct swarm *swarm, json_object *container)
{
    const char *id = label_in(container, SERVICE_ID_LABEL);
    return id && !json_find(swarm->services_listed, "ID", id);
}

static bool has_running_orphan(const struct swarm *swarm, json_object *containers)
{
    json_each(containers, container)
        if (json_says(container, "State", "running") && is_orphan(swarm, container))
            return true;
    return false;
}

/* An engine that was off when the managers forgot a task keeps its container for ever. The next list tells whether the
 * removal has worked. */
static int32_t remove_ended_orphans(struct swarm *swarm, const struct swarm_node *node, json_object *containers)
{
    int32_t code = MEMORIES_OK;
    json_each_while(containers, container, !code) {
        const char *id = json_get_string(container, "Id");
        if (!id || json_says(container, "State", "running") || !is_orphan(swarm, container))
            continue;
        const struct memories_http_response **responses;
        code = swarm_ask_all(swarm, &node, 1, "DELETE", plugin_format(swarm->call, "/containers/%s", id), &responses);
    }
    return code;
}

/* Nodes that are about to leave are skipped: their volumes are in no backup, and their engines may be gone already.
 * So are those that do not answer: whoever needs their volumes has waited for them. */
static int32_t await_containers(struct swarm *swarm, json_object *places, bool orphans_only)
{
    const char *path = swarm_keep(swarm, containers_path(swarm, places));
    struct batch batch = { .swarm = swarm };
    for (const struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++)
        if (node->role && node->swarm_state)
            batch_ask(&batch, node, "GET", path);
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && !swarm->waiting && i < batch.count; i++) {
        AUTO_JSON json_object *left = swarm_document(batch.responses[i]);
        if (!json_object_is_type(left, json_type_array))
            swarm_wait(swarm, "listing the containers on %s: %s", batch.nodes[i]->name,
                       http_problem(swarm->call, batch.responses[i]));
        else if (orphans_only ? has_running_orphan(swarm, left) : json_count(left) > 0)
            swarm_wait(swarm, "waiting for the tasks on %s to stop", batch.nodes[i]->name);
        if (swarm_waits_for_ms(swarm) >= REMOVAL_MS)
            code = remove_ended_orphans(swarm, batch.nodes[i], left);
    }
    return code;
}

int32_t volumes_release(struct swarm *swarm)
{
    AUTO_JSON json_object *places = NULL;
    int32_t code = volumes_find(swarm->call, swarm->deployment, swarm->spec, &places);
    bool spares_notes = false;
    if (!code && json_get_bool(swarm->request, "for_backup", false)) {
        json_object *earlier = json_get_object(json_get(swarm->request, "progress"), "stopped");
        swarm->stopped = earlier ? json_ref(earlier) : json_object_new_object();
        struct container database = { 0 };
        code = swarm->stopped ? notes_find_database(swarm, &database) : plugin_no_memory(swarm->call);
        const struct swarm_node *home = swarm_find(swarm, server_database_node(swarm->spec));
        spares_notes = database.node || (copies_are_told(swarm) && !(home && home->swarm_state));
    }
    if (spares_notes)
        json_object_object_del(places, SERVER_DATABASE);
    if (code || !json_object_object_length(places))
        return code;
    code = end_services(swarm, spares_notes ? service_listed(swarm, SERVER_DATABASE) : NULL);
    return code || swarm->waiting ? code : await_containers(swarm, places, false);
}

int32_t volumes_await_removed(struct swarm *swarm)
{
    AUTO_JSON json_object *places = json_object_new_object();
    int failed = !places;
    json_each_while(json_get_array(swarm->spec, "services"), service, !failed)
        failed = add_places(places, service, NULL);
    return failed ? plugin_no_memory(swarm->call) : await_containers(swarm, places, true);
}
