/* status.c - `status`: what the swarm, its nodes and its services are like now */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"

/* A status that waits for the end of an election would look like one that hangs. */
#define STATUS_TIMEOUT_MS 5000

/* ---- nodes ---- */

static const char *role_now(const struct swarm_node *node)
{
    if (!strcmp(node->state, "stopped"))
        return "stopped";
    if (!node->swarm_state)
        return "unreachable";
    if (node->listed && listed_is_leader(node->listed))
        return "leader";
    return node->is_manager ? "manager" : "worker";
}

/* Why a node is not well; NULL when it is. */
static const char *node_problem(struct swarm *swarm, const struct swarm_node *node)
{
    if (node->problem)
        return node->problem;
    if (strcmp(node->swarm_state, "active"))
        return swarm_format(swarm, "the node's Docker engine reports the swarm state %s", node->swarm_state);
    if (!swarm->nodes_listed)
        return NULL; /* nobody knows more */
    if (!node->listed)
        return "the node is not in the swarm's node list";
    if (strcmp(listed_state(node->listed), "ready")) {
        const char *said = json_get_string(json_get_object(node->listed, "Status"), "Message");
        return swarm_format(swarm, "it is %s%s%s", listed_state(node->listed), said && *said ? ": " : "",
                            said ? said : "");
    }
    return NULL;
}

/* What a node means for the majority, and who knows that it is not well. */
static int add_standing(const struct swarm *swarm, json_object *entry, const struct swarm_node *node, bool is_well)
{
    int failed = swarm_wants_manager(node)
                     ? json_set_bool(entry, "voting", is_well && node->is_manager && swarm->nodes_listed)
                     : 0;
    if (is_well || strcmp(node->state, "ready"))
        return failed;
    if (node->swarm_state)
        return failed | json_set_bool(entry, "reached", true);
    bool is_seen = node->listed && !strcmp(listed_state(node->listed), "ready");
    return failed | (swarm->nodes_listed ? json_set_bool(entry, "seen_by_peers", is_seen) : 0);
}

static int add_member(struct swarm *swarm, json_object *list, const struct swarm_node *node)
{
    const char *problem = node_problem(swarm, node);
    json_object *entry = json_add_new_object(list);
    int failed = json_fill(entry, JSON_TEXT("name", node->name), JSON_TEXT("role", role_now(node)),
                           JSON_BOOL("healthy", !problem),
                           JSON_BOOL("bootstrapped", node->info && !problem)); /* its engine answers with its key */
    failed |=
        json_fill(entry, JSON_TEXT("address", node->connect ? swarm_format(swarm, "https://%s", node->connect) : NULL),
                  JSON_TEXT("message", problem),
                  JSON_TEXT("availability", node->listed ? listed_availability(node->listed) : NULL),
                  JSON_TEXT("node_id", node->node_id && *node->node_id ? node->node_id : NULL),
                  JSON_TEXT("version", json_get_string(node->info, "ServerVersion")));
    return failed | add_standing(swarm, entry, node, !problem);
}

struct count {
    size_t managers;
    size_t workers;
    size_t healthy;
    size_t stopped;
    const struct swarm_node *first_problem;
};

static struct count count_nodes(struct swarm *swarm)
{
    struct count count = { 0 };
    array_each(swarm->nodes, swarm->count, node) {
        bool is_manager = swarm_wants_manager(node), is_well = !node_problem(swarm, node);
        count.managers += is_manager;
        count.workers += !is_manager;
        count.healthy += is_well;
        count.stopped += !strcmp(node->state, "stopped");
        if (!is_well && !count.first_problem)
            count.first_problem = node;
    }
    return count;
}

/* ---- the whole ---- */

struct judgement {
    const char *status;
    const char *message;
};

static struct judgement without_manager(struct swarm *swarm)
{
    struct managers managers = swarm_count_managers(swarm);
    const char *id = swarm->deployment;
    const char *text;
    if (managers.answering >= managers.needed)
        return (struct judgement){ "degraded", "the managers are electing a leader; running tasks are not affected" };
    if (swarm_is_absent(swarm))
        text = plugin_format(swarm->call, "the swarm has not been created; create it with `memories resume %s`", id);
    else
        text =
            plugin_format(swarm->call,
                          "%zu of %zu managers respond and %zu are needed: nothing can be changed, and running tasks "
                          "are not monitored; start the managers with `memories start %s`, or, if a majority is "
                          "permanently lost, run `memories heal %s --force-new-cluster MANAGER`",
                          managers.answering, managers.count, managers.needed, id, id);
    return (struct judgement){ "unavailable", swarm_keep(swarm, text) };
}

static json_object *first_bad_service(json_object *services)
{
    json_each(services, service)
        if (json_get_int(service, "running", 0) < json_get_int(service, "replicas", 0))
            return service;
    return NULL;
}

static struct judgement judge(struct swarm *swarm, const struct count *count, json_object *services,
                              const struct api_state *server, json_object *hung)
{
    if (count->stopped == swarm->count)
        return (struct judgement){ "stopped", "all nodes are stopped" };
    if (!swarm->nodes_listed)
        return without_manager(swarm);
    const char *healthy = swarm_format(swarm, "%zu of %zu nodes are healthy", count->healthy, swarm->count);
    const struct swarm_node *node = count->first_problem;
    if (node)
        return (struct judgement){ "degraded",
                                   swarm_format(swarm, "%s; %s: %s", healthy, node->name, node_problem(swarm, node)) };
    if (!swarm->services_listed)
        return (struct judgement){ "degraded",
                                   swarm_format(swarm, "%s; the services can't be read: %s", healthy, swarm->problem) };
    if (json_count(hung))
        return (struct judgement){
            "degraded", swarm_format(swarm, "%s; %s is running but does not respond; restart it with: memories heal %s",
                                     healthy, json_string_at(hung, 0), swarm->deployment)
        };
    json_object *service = first_bad_service(services);
    if (!service && (server->late || server->alone))
        return (struct judgement){ "degraded",
                                   swarm_format(swarm, "%s; %s", healthy, api_state_warning(swarm, server)) };
    if (!service)
        return (struct judgement){ "running", healthy };
    const char *text = swarm_format(swarm, "%s; service %s is %s", healthy, json_get_string(service, "name"),
                                    json_get_string(service, "status"));
    if (!service_listed(swarm, json_get_string(service, "name")))
        text = swarm_format(swarm, "%s: the service does not exist in the swarm; create it with `memories resume %s`",
                            text, swarm->deployment);
    return (struct judgement){ "degraded", text };
}

/* The first that answers, so that people have something to open. */
static const char *first_address(json_object *services)
{
    json_each(services, service) {
        json_object *addresses = json_get_array(service, "addresses");
        if (json_count(addresses))
            return json_string_at(addresses, 0);
    }
    return NULL;
}

static const char *leader_of(const struct swarm *swarm)
{
    array_each(swarm->nodes, swarm->count, node)
        if (node->listed && listed_is_leader(node->listed))
            return node->name;
    return NULL;
}

/* For Docker's own client: the manager that answers best, or else any. A context would go before DOCKER_HOST. */
static int add_environment(struct swarm *swarm, json_object *document)
{
    const struct swarm_node *manager = swarm->manager;
    array_each_while(swarm->nodes, swarm->count, node, !manager)
        if (node->connect && swarm_wants_manager(node))
            manager = node;
    if (!manager)
        return 0;
    const char *host = swarm_format(swarm, "tcp://%%{%s}%s", manager->name, strrchr(manager->connect, ':'));
    json_object *environment = json_set_new_object(document, "environment");
    return json_set_string(environment, "DOCKER_HOST", host) | json_set_string(environment, "DOCKER_TLS_VERIFY", "1") |
           json_set_string(environment, "DOCKER_CERT_PATH", "secret:client/docker") |
           json_set(environment, "DOCKER_CONTEXT", NULL);
}

/* How `memories exec` enters a container from its node: workers accept no Docker clients from outside. */
static int add_exec(json_object *document)
{
    json_object *exec = json_set_new_object(document, "exec"), *command = json_set_new_array(exec, "command");
    return json_add_string(command, "docker") || json_add_string(command, "--host") ||
           json_add_string(command, ENGINE_SOCKET) || json_add_string(command, "exec") ||
           json_add_string(json_set_new_array(exec, "input"), "-i") ||
           json_add_string(json_set_new_array(exec, "terminal"), "-t");
}

/* Nodes install what their distribution offers when they are created, and get its updates. */
static int warn_of_versions(struct swarm *swarm, json_object *document)
{
    const struct swarm_node *first = NULL;
    array_each(swarm->nodes, swarm->count, node) {
        const char *version = json_get_string(node->info, "ServerVersion");
        if (!version)
            continue;
        first = first ? first : node;
        const char *other = json_get_string(first->info, "ServerVersion");
        if (!strcmp(version, other))
            continue;
        const char *text = plugin_format(
            swarm->call,
            "the Docker versions differ: %s runs Docker %s, and %s runs %s%s; upgrade the package docker.io on the "
            "outdated nodes, and run: memories restart %s",
            first->name, other, node->name, version,
            swarm_is_encrypted(swarm) ? ", so they may not agree on the keys of the encrypted network" : "",
            swarm->deployment);
        return json_add_string(json_set_new_array(document, "warnings"), swarm_keep(swarm, text));
    }
    return 0;
}

/* Of the first such node: the others have the same image, as a rule. */
static int warn_of_names(struct swarm *swarm, json_object *document)
{
    array_each(swarm->nodes, swarm->count, node) {
        const char *problem = swarm_name_problem(swarm, node);
        if (problem)
            return json_add_string(json_ensure_array(document, "warnings"), problem);
    }
    return 0;
}

/* The nodes come in the order of the spec, so the address is a manager's or else an old worker's: these stay longest,
 * and the gateway's certificate has them. */
static int add_server(struct swarm *swarm, json_object *document, const struct api_state *server)
{
    const struct swarm_node *node = server->ready ? server->ready : server->first;
    if (!server_is_planned(swarm->spec))
        return 0;
    if (server->missing && json_add_string(json_ensure_array(document, "warnings"), api_state_warning(swarm, server)))
        return MEMORIES_NO_MEMORY;
    const char *authority = node ? swarm_keep(swarm, http_authority(swarm->call, node->address, SERVER_PORT)) : NULL;
    json_object *balanced = balancer_port_to(swarm->spec, SERVER_PORT);
    if (balanced)
        authority = balancer_authority(swarm->call, swarm->request, balanced);
    return FIRST_FAILURE(server_answer_user(swarm->request, document),
                         server_add_environment(swarm->call, swarm->spec, authority, document));
}

/* The route and the release command take no requests. A service that precedes the command, such as a database, gets
 * none without the application, unless it publishes a port. */
static bool may_serve_clients(const struct swarm *swarm, json_object *listed)
{
    if (text_equals(service_name(listed), RELEASE_SERVICE))
        return false;

    json_object *service = service_of_spec(swarm, service_name(listed));
    if (service_is_route(service))
        return false;
    return !json_get(swarm->spec, "release") || !release_command_may_need(swarm, service) ||
           json_count(json_get(service, "ports"));
}

/* Jobs run only beside their service. */
static int add_unserved(const struct swarm *swarm, json_object *document)
{
    if (!json_get_bool(swarm->request, "for_migration", false) || !swarm->services_listed)
        return 0;

    json_each(swarm->services_listed, listed)
        if (may_serve_clients(swarm, listed))
            return 0;
    return json_set_bool(document, "unserved", true);
}

static int32_t answer(struct swarm *swarm, const struct api_state *server, json_object *hung)
{
    AUTO_JSON json_object *document = json_object_new_object();
    AUTO_JSON json_object *services = swarm->services_listed ? services_report(swarm) : json_object_new_array();
    int32_t code = services ? release_job_report(swarm, services) : plugin_no_memory(swarm->call);
    if (code)
        return code;

    struct count count = count_nodes(swarm);
    struct judgement judgement = judge(swarm, &count, services, server, hung);
    int failed = swarm->out_of_memory ? MEMORIES_NO_MEMORY : 0;
    failed |= services_count_endings(swarm, services);
    failed |=
        json_fill(document, JSON_TEXT("status", judgement.status), JSON_TEXT("message", judgement.message),
                  JSON_TEXT("leader", leader_of(swarm)), JSON_INT("manager_count", (int64_t)count.managers),
                  JSON_INT("worker_count", (int64_t)count.workers), JSON_TEXT("address", first_address(services)));
    json_object *members = json_set_new_array(document, "members");
    array_each(swarm->nodes, swarm->count, node)
        failed |= add_member(swarm, members, node);
    failed |= json_set(document, "services", json_ref(services));
    if (!swarm->services_listed && count.stopped < swarm->count)
        failed |= json_set_bool(document, "services_unknown", true);
    failed |= json_count(hung) ? json_set(document, "hung", json_ref(hung)) : 0;
    failed |= add_unserved(swarm, document);
    failed |= warn_of_versions(swarm, document);
    failed |= warn_of_names(swarm, document);
    failed |= add_environment(swarm, document);
    failed |= add_server(swarm, document, server);
    failed |= add_exec(document);
    failed |= services_add_published(swarm, server->is_reached ? SERVER_API : NULL, document);
    failed |= copies_report(swarm, server, document);
    code = failed ? MEMORIES_OK : volumes_report(swarm, document);
    if (!failed && !code)
        code = FIRST_FAILURE(volumes_report_excluded(swarm, document), volumes_report_moves(swarm, document));
    if (!failed && !code && !json_get_bool(swarm->request, "brief", false))
        code = route_report(swarm, document);
    return code ? code : plugin_result(swarm->call, failed || swarm->out_of_memory ? NULL : STEAL(document));
}

int32_t swarmed_status(struct memories_call *call, const char *request)
{
    AUTO_SWARM struct swarm swarm;
    int32_t code = swarm_open(&swarm, call, request);
    swarm.timeout_ms = STATUS_TIMEOUT_MS;
    if (!code && swarm.manager)
        code = swarm_read(&swarm);
    struct api_state server;
    if (!code)
        code = FIRST_FAILURE(api_state_read(&swarm, &server), copies_inspect(&swarm, &server));
    AUTO_JSON json_object *hung = json_object_new_array();
    if (!code && !json_get_bool(swarm.request, "brief", false))
        code = hung_tasks_name(&swarm, &server, hung);
    return code ? code : answer(&swarm, &server, hung);
}
