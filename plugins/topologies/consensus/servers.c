/* servers.c - the Memories Server beside each member, if the configuration asks for it */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "common/product/notes.h"
#include "common/product/room.h"
#include "plugins/common/server.h"
#include "plugins/topologies/consensus/consensus.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* Of a node that is too small for the quota, status warns when it has this much of what it can hold. */
#define SMALL_NODE_WARNING_PERCENT 80

struct capacity {
    int64_t notes_left, note_bytes;
    const char *node; /* that sets this limit; NULL: the quota does */
    const char *part; /* of the node: "disk" or "memory" */
};

/* The servers of the members that answer: the others are told of already. */
struct servers {
    size_t count;
    const char **names, **authorities;
    struct server_health *health;
    /* The least that any of them has room for, if one tells. */
    bool tells_room;
    struct capacity least;
};

static void lower_room(struct servers *servers, struct capacity capacity)
{
    if (servers->tells_room && servers->least.notes_left <= capacity.notes_left)
        return;
    servers->tells_room = true;
    servers->least = capacity;
}

static void read_room(const struct cluster *cluster, struct servers *servers, const char *node, const char *header)
{
    if (!header)
        return;
    char *rest;
    int64_t note_bytes = strtoll(header, &rest, 10), disk_notes = strtoll(rest, &rest, 10);
    int64_t memory_mib = strtoll(rest, NULL, 10);
    int64_t used_bytes = (int64_t)space_used_bytes(cluster), quota_bytes = (int64_t)cluster->quota_bytes;
    if (note_bytes <= 0 || disk_notes < 0 || used_bytes < 0)
        return;
    lower_room(servers, (struct capacity){ .notes_left = room_notes_left(quota_bytes, used_bytes, note_bytes) });
    lower_room(servers, (struct capacity){ disk_notes, note_bytes, node, "disk" });
    if (memory_mib <= 0 || memory_mib >= quota_bytes >> 20)
        return;
    int64_t memory_notes = room_notes_left((memory_mib << 20) * STORAGE_QUOTA_PER_MEMORY, used_bytes, note_bytes);
    lower_room(servers, (struct capacity){ memory_notes, note_bytes, node, "memory" });
}

static int32_t ask_servers(struct cluster *cluster, struct servers *servers)
{
    struct memories_call *call = cluster->call;
    int port = server_planned_port(json_get(cluster->request, "spec"));
    size_t room = cluster->count + 1;
    struct memories_http_request *requests = plugin_host->allocate(call, room * sizeof *requests);
    *servers = (struct servers){ .names = plugin_host->allocate(call, room * sizeof *servers->names),
                                 .authorities = plugin_host->allocate(call, room * sizeof *servers->authorities),
                                 .health = plugin_host->allocate(call, room * sizeof *servers->health) };
    const struct memories_http_response **responses = plugin_host->allocate(call, room * sizeof *responses);
    if (!requests || !servers->names || !servers->authorities || !servers->health || !responses)
        return plugin_no_memory(call);
    array_each(cluster->members, cluster->count, member) {
        if (!member->answered)
            continue;
        const char *authority = cluster_keep(cluster, http_authority(call, member->address, port));
        servers->names[servers->count] = member->name;
        servers->authorities[servers->count] = authority;
        requests[servers->count++] =
            http_node_request(plugin_format(call, "http://%s/healthz", authority), authority, NULL);
    }
    int32_t code = http_send_all(call, requests, servers->count, responses);
    for (size_t i = 0; !code && i < servers->count; i++) {
        servers->health[i] = server_judge(call, responses[i]);
        read_room(cluster, servers, servers->names[i], header_find(responses[i], "memories-room"));
    }
    return code;
}

static const char *describe(struct cluster *cluster, const char *node, const char *reason)
{
    return cluster_format(cluster, "the server on %s: %s", node, cluster_keep(cluster, reason));
}

/* Whether a person has ordered the keys that etcd has now: by a restore, also one that is undone, or by giving up
 * others. */
static bool is_replaced(const struct cluster *cluster)
{
    return json_get_bool(cluster->request, "restored", false) || data_are_given_up(cluster) ||
           (cluster_is_for(cluster, "restore") && !data_are_lost(cluster));
}

/* The next call sees whether it has worked. */
static int32_t order_reload(struct cluster *cluster, const char *lineage)
{
    struct memories_call *call = cluster->call;
    const struct memories_http_response *response;
    const char *key = cluster_format(cluster, SERVER_RELOAD_KEYS "%s", lineage);
    const char *body =
        plugin_format(call, "{\"key\":\"%s\"}", cluster_keep(cluster, plugin_base64(call, key, strlen(key), 0)));
    return cluster->spokesman ? cluster_post(cluster, cluster->spokesman, "/v3/kv/put", body, &response) : MEMORIES_OK;
}

static int32_t order_reloads(struct cluster *cluster, const struct servers *servers, const char **waiting)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !cluster->has_users && i < servers->count; i++) {
        const struct server_copy *copy = &servers->health[i].copy;
        if (!copy->is_detached || !copy->lineage)
            continue;
        code = order_reload(cluster, copy->lineage);
        *waiting = "waiting for the Memories Servers to load the current notes from etcd";
    }
    return code;
}

int32_t servers_await(struct cluster *cluster, struct server_findings *findings, const char **waiting)
{
    struct servers servers;
    if (!server_is_planned(json_get(cluster->request, "spec")))
        return MEMORIES_OK;
    int32_t code = ask_servers(cluster, &servers);
    if (!code && is_replaced(cluster))
        code = order_reloads(cluster, &servers, waiting);
    for (size_t i = 0; !code && !*waiting && i < servers.count; i++) {
        const char *name = servers.names[i], *reason = server_awaited(cluster->request, name, &servers.health[i]);
        if (reason)
            *waiting = cluster_format(cluster, "waiting for %s", describe(cluster, name, reason));
    }
    for (size_t i = 0; !code && !*waiting && i < servers.count; i++) {
        server_log_lack(cluster->call, cluster->request, servers.names[i], &servers.health[i]);
        findings->has_server |= servers.health[i].state != SERVER_STAND_IN;
        findings->has_stand_in |= servers.health[i].state == SERVER_STAND_IN;
    }
    return code;
}

static const char *describe_room(struct cluster *cluster, const struct servers *servers)
{
    struct memories_call *call = cluster->call;
    const struct capacity *least = &servers->least;
    const char *limit = least->node
                            ? plugin_format(call, "the %s of %s", least->part, least->node)
                            : plugin_format(call, "the storage quota of %" PRIu64 " MiB", cluster->quota_bytes >> 20);
    const char *number = least->notes_left ? plugin_format(call, "about %" PRId64, least->notes_left) : "no";
    return cluster_format(cluster, "%s more notes fit %s", cluster_keep(cluster, number), cluster_keep(cluster, limit));
}

int32_t servers_describe_room(struct cluster *cluster, const char **text)
{
    struct servers servers = { 0 };
    int32_t code = server_is_planned(json_get(cluster->request, "spec")) ? ask_servers(cluster, &servers) : MEMORIES_OK;
    *text = !code && servers.tells_room ? describe_room(cluster, &servers) : NULL;
    return code;
}

static int add_room(struct cluster *cluster, const struct servers *servers, json_object *document)
{
    json_object *room = json_get_object(document, "room");
    if (!room || !servers->tells_room)
        return 0;
    const struct capacity *least = &servers->least;
    const char *message = describe_room(cluster, servers);
    int failed = json_set_int(room, "notes_left", least->notes_left) | json_set_string(room, "message", message);
    if (!least->node)
        return failed;
    /* The plan has chosen the quota without seeing this node. The agent warns by this limit too. */
    int64_t used_bytes = (int64_t)space_used_bytes(cluster);
    int64_t limit_bytes = used_bytes + least->notes_left * least->note_bytes;
    failed |= json_set_int(room, "limit_bytes", limit_bytes);
    if (used_bytes < room_limit_bytes(limit_bytes, SMALL_NODE_WARNING_PERCENT))
        return failed;
    const char *warning =
        plugin_format(cluster->call,
                      "%s, but the storage quota still allows more notes to be added, so etcd may fail on that "
                      "node; enlarge the %s, or delete notes and run `memories defragment %s`",
                      message, least->part, cluster->deployment);
    return failed | json_add_string(json_ensure_array(document, "warnings"), cluster_keep(cluster, warning));
}

int32_t servers_report(struct cluster *cluster, json_object *document, const char **problem)
{
    struct servers servers;
    json_object *spec = json_get(cluster->request, "spec");
    const char *first = NULL, *ready = NULL;
    if (!server_is_planned(spec))
        return MEMORIES_OK;
    int32_t code = ask_servers(cluster, &servers);
    if (code)
        return code;
    int failed = add_room(cluster, &servers, document);
    for (size_t i = 0; i < servers.count; i++) {
        first = first ? first : servers.authorities[i];
        if (!ready && servers.health[i].state == SERVER_READY)
            ready = servers.authorities[i];
        bool had_problem = *problem != NULL;
        if (!*problem && (servers.health[i].state == SERVER_WAITING || servers.health[i].state == SERVER_STAND_IN))
            *problem = describe(cluster, servers.names[i], servers.health[i].reason);
        if (!*problem && servers.health[i].worker)
            *problem = describe(cluster, servers.names[i], servers.health[i].worker);
        if (*problem && !had_problem)
            cluster_wait_on(cluster, cluster_find_member(cluster, servers.names[i]));
        failed |= server_add_warning(cluster->call, cluster->request, servers.names[i], &servers.health[i], document);
    }
    json_object *balanced = balancer_port_to(spec, SERVER_PORT);
    const char *authority = ready ? ready : first;
    if (balanced)
        authority = balancer_authority(cluster->call, cluster->request, balanced);
    failed |= server_answer_user(cluster->request, document);
    failed |= server_add_environment(cluster->call, spec, authority, document);
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}
