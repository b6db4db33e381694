/*
 * converge.c - `converge`: from engines that run to a swarm that works
 *
 * Nothing is remembered between calls. Each step looks at what is there, does what is missing, and says what it waits
 * for; the steps after it have their turn when nothing is left to wait for.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

#define POLL_MS 100
#define POLL_MAX_MS 2000
/* The effect of a request that was just sent can be seen at once. */
#define POLL_SOON_MS 10

/* ---- The answer ---- */

static int add_names(struct swarm *swarm, json_object *result, const char *key, const char *role)
{
    json_object *names = json_set_new_array(result, key);
    int failed = names ? 0 : MEMORIES_NO_MEMORY;
    array_each(swarm->nodes, swarm->count, node)
        if (node->role && !strcmp(node->role, role))
            failed |= json_add_string(names, node->name);
    return failed;
}

/* Where clients reach the load balancer, or else the managers' engines. */
static int add_endpoints(struct swarm *swarm, json_object *result)
{
    json_object *endpoints = json_set_new_array(result, "endpoints");
    if (gateways_service(swarm))
        return balancer_add_endpoints(swarm->call, swarm->request, endpoints);
    int failed = endpoints ? 0 : MEMORIES_NO_MEMORY;
    array_each(swarm->nodes, swarm->count, node) {
        if (!node->connect || !swarm_wants_manager(node))
            continue;
        failed |= json_add_string(endpoints, plugin_format(swarm->call, "https://%s", node->connect));
    }
    return failed;
}

/* Each call asks every engine: a large swarm, and one that does not move, are asked less often. */
static int64_t poll_after_ms(const struct swarm *swarm)
{
    int64_t still_ms = swarm_waits_for_ms(swarm), more_ms = still_ms / 10;
    if (swarm->manager && !swarm->nodes_listed && still_ms < POLL_MS)
        return POLL_SOON_MS;
    return POLL_MS + (int64_t)swarm->count + (more_ms < POLL_MAX_MS ? more_ms : POLL_MAX_MS);
}

/* While the swarm lacks a node or a leader, the core finds out whether a firewall is between the nodes. */
static int add_peers(const struct swarm *swarm, json_object *document)
{
    bool is_whole = true;
    for (const struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++)
        is_whole &= !node->role || (node->listed && !swarm_node_is_gone(node));
    if (is_whole)
        return 0;
    json_object *peers = json_set_new_object(document, "peers");
    int64_t engine_port = json_get_int(json_get_object(swarm->spec, "swarm"), "engine_port", ENGINE_PORT);
    return json_add(json_set_new_array(peers, "ports"), json_object_new_int(SWARM_PORT)) ||
           json_add(json_set_new_array(peers, "signs_of_life"), json_object_new_int64(engine_port));
}

static int32_t answer(struct swarm *swarm)
{
    tasks_note_ending(swarm);

    AUTO_JSON json_object *document = json_object_new_object();
    int failed = swarm->out_of_memory ? MEMORIES_NO_MEMORY : 0;
    failed |= json_set_bool(document, "done", !swarm->waiting);
    if (swarm->waiting) {
        failed |= json_set_string(document, "message", swarm->waiting);
        failed |= json_set_int(document, "poll_after_ms", poll_after_ms(swarm)) | add_peers(swarm, document);
        failed |= json_set_optional_ref(document, "progress", swarm->progress);
        if (swarm->former_tasks) /* each task has the usual time */
            failed |= json_set_int(json_ensure_object(document, "progress"), "former_tasks", swarm->former_tasks);
        if (swarm->stopped)
            failed |= json_set(json_ensure_object(document, "progress"), "stopped", json_ref(swarm->stopped));
        return plugin_result(swarm->call, failed ? NULL : STEAL(document));
    }
    failed |= json_set_optional_ref(document, "stopped", swarm->stopped);
    if (swarm->fault)
        failed |= json_fill(document, JSON_BOOL("degraded", true), JSON_TEXT("degraded_reason", swarm->fault));
    json_object *result = json_set_new_object(document, "result");
    failed |= add_names(swarm, result, "manager_nodes", "manager");
    failed |= add_names(swarm, result, "worker_nodes", "worker");
    failed |= add_endpoints(swarm, result);
    json_object *services = services_report(swarm);
    json_each(services, service) /* containers come and go: they are no result */
        json_object_object_del(service, "tasks");
    failed |= services ? json_set(result, "services", services) : MEMORIES_NO_MEMORY;
    failed |= services_add_published(swarm, NULL, document);
    return plugin_result(swarm->call, failed ? NULL : STEAL(document));
}

/* ---- Services ---- */

static int32_t release_data(struct swarm *swarm)
{
    int32_t code = release_command_free_volumes(swarm);
    return code || swarm->waiting ? code : volumes_release(swarm);
}

/* Starts and updates the services, or removes those with volumes if a backup or a restore needs their data. */
static int32_t set_services(struct swarm *swarm)
{
    if (json_get_bool(swarm->request, "release_data", false))
        return release_data(swarm);

    /* Until the new image exists, the present version stays. */
    bool is_awaited;
    int32_t code = workload_image_is_awaited(swarm, &is_awaited);
    if (!code && is_awaited)
        services_await_present(swarm);
    if (code || is_awaited)
        return code;

    code = hung_tasks_end(swarm);
    if (code || swarm->waiting)
        return code;
    code = FIRST_FAILURE(server_secrets_settle(swarm), gateways_settle(swarm), services_apply(swarm),
                         !swarm->waiting ? pace_advance(swarm) : 0, !swarm->waiting ? api_pace(swarm) : 0);
    if (code || swarm->waiting)
        return code;
    code = services_await(swarm);
    if (!code && !swarm->waiting)
        code = services_apply_gateways(swarm);
    if (!code)
        code = old_images_tidy(swarm);
    if (!code && !swarm->waiting)
        code = services_leave_network(swarm);
    if (!code && !swarm->waiting)
        code = files_sweep(swarm);
    if (!code && !swarm->waiting)
        code = api_await(swarm);
    if (!code && !swarm->waiting)
        code = route_await(swarm);
    return code || swarm->waiting ? code : backup_sweep(swarm);
}

/* ---- Around a backup, which repairs nothing ---- */

static bool is_lost(const struct swarm_node *node)
{
    return text_equals(node->state, "lost") || text_equals(node->state, "broken");
}

static int32_t refuse_lost(struct swarm *swarm, const char *problem)
{
    const char *hint = swarm_format(swarm, "see how to repair the swarm with: memories status %s", swarm->deployment);
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL, hint, "%s", problem);
}

static int32_t check_quorum(struct swarm *swarm)
{
    struct managers managers = swarm_count_managers(swarm);
    size_t lost = 0;
    array_each(swarm->nodes, swarm->count, node)
        lost += swarm_wants_manager(node) && is_lost(node);

    if (managers.count - lost >= managers.needed)
        return MEMORIES_OK;
    return refuse_lost(swarm, swarm_format(swarm, "the swarm has no quorum, because it has lost %zu of %zu managers",
                                           lost, managers.count));
}

/* No wait brings lost nodes back. */
static int32_t check_lost_nodes(struct swarm *swarm)
{
    AUTO_JSON json_object *places = volumes_find_own(swarm);
    int32_t code = places ? check_quorum(swarm) : plugin_no_memory(swarm->call);
    if (code)
        return code;

    json_each_member(places, volume, nodes) {
        array_each(swarm->nodes, swarm->count, node)
            if (is_lost(node) && json_get(nodes, node->name))
                return refuse_lost(swarm,
                                   swarm_format(swarm, "%s, which stores volume %s, is lost", node->name, volume));
    }
    return MEMORIES_OK;
}

/* Only nodes with volumes are needed. That of memories-db is not: other tasks have copies of its notes. */
static int32_t await_holders(struct swarm *swarm)
{
    AUTO_JSON json_object *places = volumes_find_own(swarm);
    if (!places)
        return plugin_no_memory(swarm->call);
    bool is_needed = server_is_planned(swarm->spec) && !copies_are_told(swarm);
    json_each_member(places, volume, nodes) {
        array_each(swarm->nodes, swarm->count, node)
            is_needed |= !node->swarm_state && json_get(nodes, node->name);
    }
    return is_needed ? form_await_engines(swarm) : MEMORIES_OK;
}

static int32_t need_manager(struct swarm *swarm)
{
    if (swarm->manager)
        return MEMORIES_OK;
    if (swarm_is_absent(swarm))
        return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL,
                           plugin_format(swarm->call, "create the swarm with: memories resume %s", swarm->deployment),
                           "none of the Docker engines belongs to a swarm");
    swarm_wait(swarm, "waiting for a manager of the swarm");
    return MEMORIES_OK;
}

static int32_t stop_for_backup(struct swarm *swarm)
{
    if (!release_command_bars_backup(swarm))
        return release_data(swarm);
    if (!swarm_find_cluster(swarm))
        return MEMORIES_OK;

    swarm->stopped = json_object_new_object();
    return swarm->stopped ? MEMORIES_OK : plugin_no_memory(swarm->call);
}

static int32_t start_stopped(struct swarm *swarm)
{
    json_object *stopped = json_get_object(swarm->request, "stopped");
    if (!json_object_object_length(stopped))
        return MEMORIES_OK;
    int32_t code = FIRST_FAILURE(server_secrets_settle(swarm), gateways_settle(swarm), services_apply(swarm));
    json_each_member(stopped, name, value) {
        if (!code && !swarm->waiting)
            code = service_await(swarm, name);
    }
    return code;
}

/* ---- All of it ---- */

typedef int32_t converge_step(struct swarm *swarm);

static converge_step *const *choose_steps(json_object *request)
{
    static converge_step *const before_backup[] = {
        check_lost_nodes, swarm_ask, await_holders, need_manager, form_read_lists, stop_for_backup, NULL,
    };
    static converge_step *const after_backup[] = {
        swarm_ask, need_manager, form_read_lists, start_stopped, backup_sweep, NULL,
    };
    static converge_step *const all[] = {
        swarm_ask,
        release_command_follow,
        form_await_engines,
        form_swarm,
        form_join,
        form_read_lists,
        gateways_await_gossip,
        form_tidy,
        form_set_heartbeat,
        credentials_rotate_authority,
        workload_image_spread,
        set_services,
        NULL,
    };
    if (json_get_bool(request, "for_backup", false))
        return before_backup;
    return json_get_object(request, "stopped") ? after_backup : all;
}

int32_t swarmed_converge(struct memories_call *call, const char *request)
{
    AUTO_SWARM struct swarm swarm;
    int32_t code = swarm_begin(&swarm, call, request);
    if (!code && json_get_bool(swarm.request, "pin", false))
        return swarm_pin(call, swarm.request);
    if (!code && json_get_bool(swarm.request, "check", false))
        return swarm_check_update(&swarm);
    if (!code && json_get_bool(swarm.request, "way_back", false))
        return FIRST_FAILURE(check_lost_nodes(&swarm), volumes_tell_way_back(&swarm));
    for (converge_step *const *step = choose_steps(swarm.request); !code && !swarm.waiting && *step; step++)
        code = (*step)(&swarm);
    return code ? code : answer(&swarm);
}
