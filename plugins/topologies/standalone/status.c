/*
 * status.c - checks whether the workload answers: `converge` waits until it does, `status` reports it
 *
 * The node's gateway makes the health check, and tells what it has seen. Only where no gateway can is the check made
 * from this machine. Either result is judged in the same way.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/tcp.h"
#include "common/base/text.h"
#include "common/product/notes.h"
#include "plugins/common/server.h"
#include "plugins/topologies/standalone/standalone.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* A workload without a health check must have run for so long. */
#define STEADY_MS 1000
/* As the gateway judges. */
#define STATUS_BELOW 400
/* How long a program may answer the default check with errors. */
#define ERRORS_MS 30000
#define RECEIVER_START_MS 60000

struct probe {
    struct memories_call *call;
    json_object *request; /* owned */
    const char *name;
    const char *state;
    json_object *spec, *bootstrap, *outputs;
    const char *address; /* where people find the workload: a URL, "address:port", or an address */
    const char *problem; /* NULL: it works */
    int64_t elapsed_ms;
    int64_t start_period_s; /* -1: not configured */
    int64_t status_below;   /* the first HTTP status that fails the check */
    int64_t up_ms;          /* of the program that was started last; -1: unknown */
    bool is_asked;          /* there is a health check */
    bool has_answered;      /* it has, by HTTP, whatever it said */
    bool refuses_check;     /* it takes the request itself for wrong, which no waiting changes */
    bool is_server;         /* the workload is the Memories Server */
    struct server_health server;
    const char *authority; /* of the health check; or NULL */
    int port;              /* the same; or 0 */
    int unasked_port;      /* that of `address`, if there is no health check; or 0 */
};

static void probe_release(struct probe *probe)
{
    json_object_put(probe->request);
}
#define AUTO_PROBE __attribute__((cleanup(probe_release)))

static int32_t set_problem(struct probe *probe, const char *problem)
{
    probe->problem = problem;
    return problem ? MEMORIES_OK : plugin_no_memory(probe->call);
}

static bool is_refusal(int status)
{
    return status == 400 || status == 421;
}

/* A program that refuses the site's name does so with each visitor, at any path. */
bool health_passes(json_object *health, int status)
{
    return status >= 200 && status < json_get_int(health, "status_below", STATUS_BELOW) &&
           !(json_get(health, "host") && is_refusal(status));
}

static int32_t judge_http(struct probe *probe, json_object *health, const struct memories_http_response *response)
{
    struct memories_call *call = probe->call;
    const char *host = json_get_string(health, "host");
    probe->has_answered = response->status != 0;
    if (probe->is_server)
        probe->server = server_judge(call, response);
    if (probe->is_server && probe->server.state != SERVER_WAITING)
        return MEMORIES_OK;
    probe->refuses_check = !probe->is_server && is_refusal(response->status);
    if (!probe->is_server && health_passes(health, response->status))
        return MEMORIES_OK;
    const char *reason = probe->is_server ? probe->server.reason : http_problem(call, response);
    if (reason && probe->refuses_check)
        reason =
            plugin_format(call,
                          "%s; if the program refuses \"Host: %s\", set workload.health.host to a host name that the "
                          "program accepts",
                          reason, host ? host : probe->authority);
    const char *path = json_get_string(health, "path");
    return set_problem(probe, reason ? plugin_format(call, "%s%s: %s", probe->address, path, reason) : NULL);
}

/* reason: why the port does not answer, or NULL. */
static int32_t judge_tcp(struct probe *probe, const char *reason)
{
    return reason ? set_problem(probe, plugin_format(probe->call, "%s: %s", probe->authority, reason)) : MEMORIES_OK;
}

static int32_t name_checked_port(struct probe *probe, json_object *health, int port)
{
    probe->port = port;
    probe->authority = probe->address = http_authority(probe->call, json_get_string(probe->outputs, "address"), port);
    if (probe->authority && json_get_string(health, "path"))
        probe->address = plugin_format(probe->call, "http://%s", probe->authority);
    return probe->address ? MEMORIES_OK : plugin_no_memory(probe->call);
}

/* ---- The check by the node's gateway ---- */

/* Whether a gateway's answer is about the check of this spec. Its file may still be that of an earlier one. */
static bool is_planned_check(json_object *spec, json_object *seen)
{
    json_object *health = json_get(spec, "health");
    int planned = (int)json_get_int(health, "port", 0), port = (int)json_get_int(seen, "port", -1);
    bool is_slot = false;
    for (size_t i = 0; i < OVERLAP_SLOTS; i++)
        is_slot |= port == overlap_port(spec, planned, i);
    return (overlap_port(spec, planned, 0) ? is_slot : port == planned) &&
           json_equal(json_get(seen, "path"), json_get(health, "path"));
}

/* probe->authority stays NULL if the gateway is down, is of an earlier release, or does not lead to the checked port.
 */
static int32_t probe_by_gateway(struct probe *probe, json_object *spec, int gateway_port)
{
    struct memories_call *call = probe->call;
    json_object *health = json_get(spec, "health");
    const char *address = json_get_string(probe->outputs, "address"), *host = json_get_string(health, "host");
    const char *gateway = http_authority(call, address, gateway_port);
    if (!gateway || (!host && !(host = http_authority(call, address, (int)json_get_int(health, "port", 0)))))
        return plugin_no_memory(call);
    const char *const headers[] = { plugin_format(call, "Host: %s", host), NULL }; /* the gateway passes it on */
    if (!*headers)
        return plugin_no_memory(call);
    struct memories_http_request request =
        http_node_request(plugin_format(call, "http://%s" GATEWAY_HEALTH_PATH, gateway), gateway, NULL);
    request.headers = headers;
    request.timeout_ms += GATEWAY_HEALTH_TIMEOUT_MS;
    const struct memories_http_response *answer = NULL;
    int32_t code = http_send_all(call, &request, 1, &answer);
    AUTO_JSON json_object *seen =
        !code && answer->status == 200 && answer->body ? json_tokener_parse(answer->body) : NULL;
    if (!is_planned_check(spec, seen))
        return code;
    if ((code = name_checked_port(probe, health, balancer_bypass(spec, (int)json_get_int(seen, "port", 0)))))
        return code;
    const struct memories_http_response response = { .status = (int32_t)json_get_int(seen, "status", 0),
                                                     .body = answer->body, /* it has the workload's "error" */
                                                     .error = json_get_string(seen, "failure") };
    return json_get_string(health, "path") ? judge_http(probe, health, &response) : judge_tcp(probe, response.error);
}

/* ---- The check from this machine ---- */

/* *problem: NULL if a program reacts at the port, whatever its protocol is. */
static int32_t try_tcp(const struct probe *probe, int port, const struct memories_http_response **response)
{
    const char *authority = http_authority(probe->call, json_get_string(probe->outputs, "address"), port);
    const struct memories_http_request request =
        http_node_request(authority ? plugin_format(probe->call, "tcp://%s", authority) : NULL, authority, NULL);
    return http_send_all(probe->call, &request, 1, response);
}

static int32_t probe_tcp(struct probe *probe, int port)
{
    const struct memories_http_response *response;
    int32_t code = try_tcp(probe, port, &response);
    if (code)
        return code;
    return judge_tcp(probe, response->status ? NULL : http_problem(probe->call, response));
}

static int32_t probe_port(struct probe *probe, json_object *health, int port)
{
    struct memories_call *call = probe->call;
    const char *path = json_get_string(health, "path"), *host = json_get_string(health, "host");
    int32_t code = name_checked_port(probe, health, port);
    if (code)
        return code;
    if (!path)
        return probe_tcp(probe, port);
    struct memories_http_request request =
        http_node_request(plugin_format(call, "%s%s", probe->address, path), probe->authority, NULL);
    /* A connection that is kept would block a server that serves one at a time, and hide that it accepts no more. */
    const char *const headers[] = { "Connection: close", host ? plugin_format(call, "Host: %s", host) : NULL, NULL };
    if (host && !headers[1])
        return plugin_no_memory(call);
    request.headers = headers;
    const struct memories_http_response *response = NULL;
    return FIRST_FAILURE(http_send_all(call, &request, 1, &response), judge_http(probe, health, response));
}

/* Either of the two ports may serve. The first is asked again, in case they have just changed places. */
static int32_t probe_slots(struct probe *probe, json_object *spec, int port)
{
    const struct probe before = *probe;
    for (size_t i = 0; i <= OVERLAP_SLOTS; i++) {
        struct probe slot = before;
        int64_t began_ms = clock_monotonic_ms();
        int32_t code = probe_port(&slot, json_get(spec, "health"), overlap_port(spec, port, i % OVERLAP_SLOTS));
        bool is_there = slot.has_answered || clock_monotonic_ms() - began_ms >= NODE_TIMEOUT_MS;
        if (!i || !slot.problem || is_there)
            *probe = slot;
        if (code || !slot.problem || (i && is_there))
            return code;
    }
    return MEMORIES_OK;
}

/* ---- The verdict ---- */

/* There is no health check, but clients find the workload at its first port. */
static int32_t name_first_port(struct probe *probe)
{
    json_object *port = json_at(json_get_array(probe->bootstrap, "ports"), 0);
    if (!port || !probe->address)
        return MEMORIES_OK;
    probe->unasked_port = json_object_get_int(port);
    probe->address = http_authority(probe->call, probe->address, probe->unasked_port);
    return probe->address ? MEMORIES_OK : plugin_no_memory(probe->call);
}

static int32_t probe_workload(struct probe *probe)
{
    json_object *spec = probe->spec, *health = json_get_object(spec, "health");
    const char *address = json_get_string(probe->outputs, "address");
    int port = (int)json_get_int(health, "port", 0);
    probe->address = address;
    if (strcmp(probe->state, "ready"))
        return set_problem(probe, plugin_format(probe->call, "the node is %s", probe->state));
    if (!port)
        return name_first_port(probe);
    if (!address)
        return set_problem(probe, "the node has no address");
    int gateway_port = probe->is_server ? 0 : (int)json_get_int(json_get(spec, "load_balancer"), "check_port", 0);
    int32_t code = gateway_port ? probe_by_gateway(probe, spec, gateway_port) : MEMORIES_OK;
    if (code || probe->authority)
        return code;
    return overlap_port(spec, port, 0) ? probe_slots(probe, spec, port)
                                       : probe_port(probe, health, balancer_bypass(spec, port));
}

static int32_t probe_node(struct probe *probe, struct memories_call *call, const char *request)
{
    *probe = (struct probe){ .call = call };
    probe->request = plugin_parse(call, request, "request");
    if (!probe->request)
        return MEMORIES_INTERNAL;
    json_object *node = json_at(json_get_array(probe->request, "nodes"), 0);
    probe->name = json_get_string(node, "name");
    probe->state = json_get_string(node, "state");
    probe->outputs = json_get_object(node, "outputs");
    probe->spec = json_get_object(probe->request, "spec");
    probe->bootstrap = json_get_object(json_at(json_get_array(probe->spec, "nodes"), 0), "bootstrap");
    probe->elapsed_ms = json_get_int(probe->request, "elapsed_ms", 0);
    json_object *health = json_get_object(probe->spec, "health");
    probe->is_asked = json_get(health, "port");
    probe->is_server = server_is_planned(probe->spec);
    probe->start_period_s = json_get_int(health, "start_period_s", -1);
    probe->status_below = json_get_int(health, "status_below", STATUS_BELOW);
    probe->up_ms = json_get_int(node, "up_ms", -1);
    if (!probe->name || !probe->state)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the topology plugin lacks a node with the fields `name` and `state`");
    return probe_workload(probe);
}

/* The node is healthy, since no restart would help it, but the deployment is not. */
static bool has_stand_in(const struct probe *probe)
{
    return probe->is_server && probe->server.state == SERVER_STAND_IN;
}

/* Behind a balancer, clients are given its address instead. */
static int add_port_to_check(const struct probe *probe, json_object *document)
{
    if (!probe->unasked_port || json_get(probe->spec, "load_balancer"))
        return 0;
    json_object *entry = json_add_new_object(json_set_new_array(document, "ports_to_check"));
    return json_set_int(entry, "port", probe->unasked_port) ||
           json_add_string(json_set_new_array(entry, "hosts"), json_get_string(probe->outputs, "address")) ||
           (json_get_string(probe->outputs, "public_ip")
                ? json_set_string(entry, "hint",
                                  "check that the workload listens on that port, and that no firewall blocks the port")
                : json_set_string(entry, "unchecked",
                                  "the node has no public address, and the workload has no health check"));
}

/* A new version that has begun to work must not end. But a program that was given a start period may, and so may one
 * that needs another program of the node. */
static int add_watch(const struct probe *probe, int64_t period_s, json_object *document)
{
    json_object *shipment = json_get_object(probe->bootstrap, "shipment");
    size_t programs =
        json_count(json_get_array(shipment ? shipment : probe->bootstrap, "services")); /* not the receiver */
    programs -= json_get_bool(shipment, "has_gateway", false);
    int64_t watch_ms = json_get_int(probe->request, "watch_ms", 0);
    if (!watch_ms)
        return 0;
    return json_set_int(document, "watch_ms", watch_ms) |
           json_set_int(document, "may_end_ms", probe->start_period_s >= 0 || programs > 1 ? period_s * 1000 : 0);
}

/* The core sees whether the programs stay up. This tells it how long they have to, and how long they may take for it.
 * */
static int add_patience(const struct probe *probe, json_object *document)
{
    int64_t period_s = probe->start_period_s < 0 ? START_PERIOD_S : probe->start_period_s;
    int failed = json_set_int(document, "start_period_ms", period_s * 1000) | add_watch(probe, period_s, document);
    /* A database may listen before it reads its files, and end over them. The former data go when this is done. */
    bool may_yet_end = !probe->is_server && json_get_bool(probe->request, "restored", false);
    return probe->is_asked && !may_yet_end ? failed : failed | json_set_int(document, "steady_ms", STEADY_MS);
}

/* The node is known to be up only if it answers, or has just got its shipment. */
static int add_deadline(const struct probe *probe, json_object *document)
{
    if (probe->refuses_check && probe->start_period_s < 0)
        return json_set_int(document, "new_within_ms", START_PERIOD_S * 1000);
    int64_t patience_s = balancing_patience_s(probe->spec);
    bool is_up = json_get(json_get(probe->request, "shipped"), probe->name);
    return patience_s && is_up ? json_set_int(document, "new_within_ms", patience_s * 1000) : 0;
}

/* The user's service that has to listen at the port: the only one, or the one whose PORT says so. */
static int add_awaited_service(json_object *spec, json_object *bootstrap, json_object *awaited)
{
    json_object *shipment = json_get_object(bootstrap, "shipment");
    const char *chosen = json_get_string(json_get(spec, "overlap"), "service"), *last = NULL;
    size_t count = 0;
    json_each(json_get_array(shipment ? shipment : bootstrap, "services"), service) {
        const char *name = json_get_string(service, "name");
        const char *port = json_get_string(json_get(service, "environment"), "PORT");
        if (text_begins_with(name, "memories-"))
            continue;
        count++;
        last = name;
        if (!chosen && port && strtol(port, NULL, 10) == json_get_int(json_get(spec, "health"), "port", 0))
            chosen = name;
    }
    json_object *ports = json_set_new_array(awaited, "other_ports");
    return !ports || json_add_all(ports, json_get_array(bootstrap, "ports")) ||
           json_set_string(awaited, "service", count == 1 ? last : chosen) ||
           json_set_bool(awaited, "alone", count == 1 && !shipment);
}

/* The core finds out why a port takes no connection. */
static int add_awaited(const struct probe *probe, json_object *document)
{
    json_object *spec = probe->spec, *bootstrap = probe->bootstrap;
    int port = probe->problem ? probe->port : json_get(spec, "load_balancer") ? 0 : probe->unasked_port;
    if (!port || probe->has_answered || !bootstrap)
        return 0;
    json_object *awaited = json_set_new_object(document, "awaited"), *ports = json_set_new_array(awaited, "ports");
    int planned = (int)json_get_int(json_get(spec, "health"), "port", 0);
    int failed = json_set_string(awaited, "node", probe->name);
    for (size_t i = 0; overlap_port(spec, planned, 0) && i < OVERLAP_SLOTS; i++)
        failed |= json_add(ports, json_object_new_int(overlap_port(spec, planned, i)));
    if (!json_count(ports))
        failed |= json_add(ports, json_object_new_int(port));
    return failed || (!probe->is_server && add_awaited_service(spec, bootstrap, awaited));
}

static int32_t wait_on(const struct probe *probe)
{
    AUTO_JSON json_object *result = json_object_new_object();
    const char *message = plugin_format(probe->call, "waiting for %s: %s", probe->name, probe->problem);
    int failed = message ? 0 : MEMORIES_NO_MEMORY;
    failed |= json_fill(result, JSON_BOOL("done", false), JSON_TEXT("message", message),
                        JSON_INT("poll_after_ms", probe->elapsed_ms < 5000 ? 20 : 250));
    failed |= add_patience(probe, result) | add_deadline(probe, result) | add_awaited(probe, result);
    if (probe->start_period_s >= 0)
        failed |= json_set_int(result, "ready_within_ms", (probe->start_period_s + HEALTH_GRACE_S) * 1000);
    else if (probe->has_answered && probe->status_below != STATUS_BELOW)
        failed |= json_set_int(result, "ready_within_ms", ERRORS_MS);
    return plugin_result(probe->call, failed ? NULL : STEAL(result));
}

/* A server that begins a store starts again for that, so the answer may be cut off. The next call sees the result. */
static int32_t order_store(struct probe *probe)
{
    struct memories_call *call = probe->call;
    json_object *server = json_get(probe->spec, "memories_server");
    const char *token = json_get_string(json_get(server, "order_token"), "content");
    const char *const headers[] = { plugin_format(call, "Authorization: Bearer %s", token ? token : ""), NULL };
    struct memories_http_request request =
        http_node_request(plugin_format(call, "https://%s" SERVER_BEGIN_PATH, probe->authority), probe->authority, "");
    request.headers = headers;
    const struct memories_http_response *response = NULL;
    int32_t code = *headers ? http_send_all(call, &request, 1, &response) : plugin_no_memory(call);
    if (code || response->status == 202)
        return code ? code : set_problem(probe, "the server is initializing its store");
    return set_problem(
        probe, plugin_format(call, "requesting the server to initialize its store: %s", http_problem(call, response)));
}

/* Lost notes are for `status` to tell: all else works. */
static int32_t await_server(struct probe *probe)
{
    if (probe->server.copy.is_absent && server_may_begin(probe->request))
        return order_store(probe);
    if (!probe->problem || server_needs_person(&probe->server))
        probe->problem = server_awaited(probe->request, probe->name, &probe->server);
    return MEMORIES_OK;
}

/* Cores up to 1.1 report a refusal only in the message. */
static bool older_core_reports_refusal(const struct memories_http_response *response)
{
    return text_equals(response->error, strerrordesc_np(ECONNREFUSED));
}

static bool is_refused(const struct memories_http_response *response)
{
    return text_is_listed(TCP_REFUSED_HEADER, response->headers) || older_core_reports_refusal(response);
}

/* Shipped programs only seem to run until the receiver has given them their commands. A firewall may keep this machine
 * from its port, so only a refusal counts, and not for ever. */
static int32_t await_receiver(struct probe *probe)
{
    int port = (int)json_get_int(json_get(probe->bootstrap, "shipment"), "port", 0);
    if (!port || !json_get_string(probe->outputs, "address") || probe->elapsed_ms >= RECEIVER_START_MS)
        return MEMORIES_OK;

    const struct memories_http_response *response;
    int32_t code = try_tcp(probe, port, &response);
    if (!code && is_refused(response))
        probe->problem = "the node's upload service (memories-receiver) has not started";
    return code;
}

int32_t standalone_converge(struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *asked = json_tokener_parse(request);
    if (json_get_bool(asked, "check", false))
        return database_check_update(call, asked);
    AUTO_PROBE struct probe probe;
    int32_t code = probe_node(&probe, call, request);
    if (!code && probe.is_server)
        code = await_server(&probe);
    if (!code && !probe.problem && !probe.is_asked)
        code = await_receiver(&probe);
    if (code)
        return code;
    if (probe.problem)
        return wait_on(&probe);
    server_log_lack(call, probe.request, probe.name, &probe.server);
    AUTO_JSON json_object *document = json_object_new_object();
    int failed = json_set_bool(document, "done", true) | add_patience(&probe, document);
    if (probe.is_server)
        failed |= json_set_bool(document, has_stand_in(&probe) ? "degraded" : "has_server", true);
    if (has_stand_in(&probe))
        failed |= json_set_string(document, "degraded_reason", probe.server.reason);
    failed |= add_port_to_check(&probe, document) | add_awaited(&probe, document);
    json_object *result = json_set_new_object(document, "result");
    failed |= json_set_string(result, "instance_id", json_get_string(probe.outputs, "instance_id"));
    failed |= json_set_string(result, "public_ip", json_get_string(probe.outputs, "public_ip"));
    json_object *endpoints = json_set_new_array(result, "endpoints");
    failed |= balancer_add_endpoints(call, probe.request, endpoints);
    if (probe.address && !json_count(endpoints))
        failed |= json_add_string(endpoints, probe.address);
    return plugin_result(call, failed ? NULL : STEAL(document));
}

/* A running node whose workload does not answer is degraded, unless the workload may still be starting. */
static const char *judge(const struct probe *probe)
{
    if (!strcmp(probe->state, "stopped"))
        return "stopped";
    if (strcmp(probe->state, "ready"))
        return "unavailable";
    if (!probe->problem)
        return has_stand_in(probe) ? "degraded" : "running";
    return probe->up_ms >= 0 && probe->up_ms < probe->start_period_s * 1000 ? "starting" : "degraded";
}

static int32_t answer_status(struct memories_call *call, const char *request)
{
    AUTO_PROBE struct probe probe;
    int32_t code = probe_node(&probe, call, request);
    if (code)
        return code;
    bool awaits_worker = !probe.problem && probe.server.worker;
    if (awaits_worker)
        probe.problem = probe.server.worker;
    AUTO_JSON json_object *document = json_object_new_object();
    int failed = json_set_string(document, "status", judge(&probe));
    const char *what_runs = has_stand_in(&probe) ? probe.server.reason : "the workload runs";
    failed |= json_set_string(document, "message", probe.problem ? probe.problem : what_runs);
    if (has_stand_in(&probe) && !probe.problem)
        failed |= json_set_bool(document, "can_roll", true);
    failed |= add_port_to_check(&probe, document);
    json_object *member = json_add_new_object(json_set_new_array(document, "members"));
    failed |=
        json_fill(member, JSON_TEXT("name", probe.name), JSON_TEXT("role", "standalone"),
                  JSON_BOOL("healthy", !probe.problem), JSON_BOOL("bootstrapped", probe.is_asked && !probe.problem),
                  JSON_TEXT("address", probe.address), JSON_TEXT("message", probe.problem));
    failed |= probe.problem && probe.has_answered ? json_set_bool(member, "reached", true) : 0;
    failed |= awaits_worker || !strcmp(judge(&probe), "starting") ? json_set_bool(member, "starting", true) : 0;
    json_object *spec = probe.spec, *balanced = balancer_port_to(spec, SERVER_PORT);
    const char *authority = balanced ? balancer_authority(call, probe.request, balanced) : probe.authority;
    if (probe.is_server)
        failed |= server_add_warning(call, probe.request, probe.name, &probe.server, document) |
                  server_add_environment(call, spec, authority, document) |
                  server_add_copy(document, probe.name, &probe.server.copy, true);
    code = FIRST_FAILURE(database_report(call, probe.request, document), cache_report(call, probe.request, document));
    if (code)
        return code;
    return plugin_result(call, failed ? NULL : STEAL(document));
}

int32_t standalone_status(struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = json_tokener_parse(text);
    return json_get_bool(request, "held", false) ? cache_answer_held(call) : answer_status(call, text);
}
