/* gateways.c - the state of the nodes' gateways, see report.h */
#include "operations/status/report.h"

#include <string.h>

#include "common/base/arena.h"
#include "common/product/gateway.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/record/maintenance.h"
#include "operations/session/addresses.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"

#define ANSWER_MS 3000
#define ANSWER_BYTES_MAX 262144
/* Beside `drain_s`: how long a balancer may take to find that a new gateway serves. */
#define NOTICE_MS 30000

/* ---- What the resources say ---- */

static int take_resource(const struct session *session, json_object *entries, json_object *resource)
{
    json_object *outputs = resource_outputs(resource);
    bool is_node = session_type_is(session, resource, "is_node"), is_ready = resource_state(resource) == RESOURCE_READY;
    const char *node = json_get_string(is_node ? resource : resource_inputs(resource), "node");
    json_object *entry = node ? json_get(entries, node) : NULL;
    if (entry && is_node && is_ready)
        return json_set_string(entry, "address", json_get_string(outputs, "address"));
    if (!entry || !is_ready || !session_type_is(session, resource, "is_member"))
        return 0;
    const char *health = resource_is_unseen(resource) ? NULL : json_get_string(outputs, "health");
    return json_set_string(entry, "health", health ? health : "unknown") ||
           json_set_string(entry, "reason", json_get_string(outputs, "reason"));
}

static json_object *list_entries(const struct session *session, json_object *names, json_object *resources)
{
    AUTO_JSON json_object *list = json_object_new_array();
    int failed = !list;
    json_each_while(names, name, !failed)
        failed = json_add_object(list, JSON_REF("node", name), JSON_REF("address", NULL), JSON_REF("health", NULL),
                                 JSON_REF("reason", NULL), JSON_TEXT("gateway", "down"));
    AUTO_JSON json_object *by_node = failed ? NULL : json_index(list, "node");
    json_each_while(resources, resource, by_node && !failed)
        failed = take_resource(session, by_node, resource);
    return failed || !by_node ? NULL : STEAL(list);
}

/* ---- What the gateways say ---- */

/* With connect_to it goes through no proxy. NULL: no memory. */
static const struct memories_http_request *make_question(struct arena *arena, const char *address, int port)
{
    AUTO_FREE char *endpoint = balancer_endpoint("http", address, port);
    AUTO_FREE char *url = endpoint ? text_format("%s" GATEWAY_STATUS_PATH, endpoint) : NULL;
    struct memories_http_request *request = url ? arena_take(arena, 1, sizeof *request) : NULL;
    if (!request)
        return NULL;
    *request = (struct memories_http_request){ .size = sizeof *request,
                                               .method = "GET",
                                               .url = arena_copy(arena, url, strlen(url)),
                                               .connect_to = address,
                                               .timeout_ms = ANSWER_MS,
                                               .max_response_bytes = ANSWER_BYTES_MAX };
    return request->url ? request : NULL;
}

static int take_silence(json_object *entry, const struct memories_http_response *response)
{
    const char *port = response->status || response->sent         ? "open"
                       : response->error_code == MEMORIES_TIMEOUT ? "filtered"
                                                                  : "closed";
    return json_set_string(entry, "check_port", port) ||
           json_set_string(entry, "message",
                           response->status ? "another program is using the gateway's port" : response->error);
}

static int take_answer(json_object *entry, const struct memories_http_response *response)
{
    AUTO_JSON json_object *body =
        response->status == 200 && response->body ? json_parse(response->body, "", NULL) : NULL;
    const char *state = json_get_string(body, "state");
    if (!state)
        return take_silence(entry, response);
    return json_fill(entry, JSON_TEXT("gateway", state), JSON_INT("since_ms", json_get_int(body, "since_ms", 0)),
                     JSON_TEXT("message", json_get_string(body, "message")),
                     JSON_REF("certificates", json_get_array(body, "certificates")),
                     JSON_OPTIONAL_REF("lacks_http2", json_get(body, "lacks_http2")),
                     JSON_OPTIONAL_REF("maintenance", json_get(body, "maintenance")),
                     JSON_REF("routes", json_get_array(body, "routes")));
}

json_object *gateways_ask(struct session *session, json_object *names, json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *entries = list_entries(session, names, resources);
    AUTO_ARENA struct arena arena = { 0 };
    __attribute__((cleanup(http_responses_free))) struct http_responses responses = { 0 };
    const struct memories_http_request **questions = arena_take(&arena, json_count(entries) + 1, sizeof *questions);
    int port = (int)json_get_int(balancer_of(session->record), "check_port", 0);
    size_t count = 0;
    if (!entries || !questions)
        return error_null(error);
    json_each(entries, entry) {
        const char *address = json_get_string(entry, "address");
        if (address && !(questions[count++] = make_question(&arena, address, port)))
            return error_null(error);
    }
    if (count && http_send(session->environment.http, session->environment.router, questions, count, NULL,
                           session->environment.cancel, &responses, error))
        return NULL;
    for (size_t i = 0, next = 0; i < json_count(entries); i++) {
        json_object *entry = json_object_array_get_idx(entries, i);
        if (json_get(entry, "address") && take_answer(entry, &responses.items[next++]))
            return error_null(error);
    }
    return STEAL(entries);
}

/* A route without targets is that of a service which is to have no tasks, or whose lack of them the topology tells. */
char *gateway_fault(json_object *entry)
{
    const char *node = json_get_string(entry, "node"), *message = json_get_string(entry, "message");
    if (message && !json_says(entry, "gateway", "down"))
        return text_format("the gateway of %s reports: %s", node, message);
    json_each(json_get_array(entry, "routes"), route) {
        if (!json_get_int(route, "targets", 0) || json_get_int(route, "working", 0))
            continue;
        const char *site = json_get_string(route, "site");
        return site ? text_format("no backend of the site %s passes its health check at the gateway of %s", site, node)
                    : text_format("no backend for port %d passes its health check at the gateway of %s",
                                  (int)json_get_int(route, "port", 0), node);
    }
    return NULL;
}

/* That this machine gets no connection may be its own fault, unless no network lies between it and the nodes. */
bool gateway_is_down(const struct session *session, json_object *entry)
{
    return json_says(entry, "gateway", "down") &&
           (json_says(entry, "check_port", "open") || json_says(entry, "health", "unhealthy") ||
            json_get_bool(session->provider->description, "cheap_read", false));
}

/* ---- The status ---- */

static int add_port(const struct session *session, json_object *list, json_object *port, json_object *hosts)
{
    json_object *entry = json_add_new_object(list);
    int failed = json_take_members(entry, port, (const char *const[]){ "port", "to", "node_port", NULL });
    if (json_get_bool(port, "sites", false)) { /* they answer only by name, and port 80 redirects */
        json_object *urls =
            json_get_int(port, "port", 0) == 443 ? balancer_site_urls(session->record) : json_object_new_array();
        return json_set_new(entry, "endpoints", urls) || failed ||
               json_set_string(entry, "endpoint", json_string_at(urls, 0));
    }
    json_object *endpoints = json_set_new_array(entry, "endpoints");
    json_each_string_while(hosts, host, !failed) {
        AUTO_FREE char *endpoint =
            balancer_endpoint(json_get_string(port, "scheme"), host, balancer_entrance_port(session, port));
        failed = !endpoint || json_add_string(endpoints, endpoint);
    }
    return failed ||
           json_set_string(entry, "endpoint", balancer_is_provided(session) ? json_string_at(endpoints, 0) : NULL);
}

static int add_ports(const struct session *session, json_object *resources, json_object *report)
{
    json_object *ports = json_get_array(balancer_of(session->record), "ports");
    json_object *list = json_set_new_array(report, "ports");
    AUTO_JSON json_object *hosts = balancer_entrances(session, resources);
    int failed = !list || !hosts;
    json_each_while(ports, port, !failed)
        failed = add_port(session, list, port, hosts);
    return failed;
}

static bool takes_requests(const struct session *session, json_object *entry)
{
    bool is_told = balancer_is_provided(session) && !json_says(entry, "health", "unknown");
    return is_told ? json_says(entry, "health", "healthy") : json_says(entry, "gateway", "serving");
}

/* Why a gateway takes no requests, although others may. A new string; NULL if it does, or is about to. */
static char *find_lapse(const struct session *session, json_object *entry)
{
    const char *node = json_get_string(entry, "node"), *message = json_get_string(entry, "message");
    const char *reason = json_get_string(entry, "reason");
    if (json_says(entry, "gateway", "down"))
        return json_says(entry, "health", "healthy") && !gateway_is_down(session, entry)
                   ? NULL
                   : text_format("the gateway of %s is down%s%s", node, message ? ": " : "", message ? message : "");
    if (record_is_leased(session->record))
        return NULL;
    if (!json_says(entry, "gateway", "serving"))
        return text_format("the gateway of %s is %s; return it to service with: memories resume %s", node,
                           json_get_string(entry, "gateway"), session->id);
    bool is_due = json_get_int(entry, "since_ms", 0) > balancer_drain_s(session->record) * 1000 + NOTICE_MS;
    return is_due && json_says(entry, "health", "unhealthy")
               ? text_format("the load balancer sends no requests to %s%s%s", node, reason ? ": " : "",
                             reason ? reason : "")
               : NULL;
}

/* A new string; NULL if the balancer itself works, as far as its provider tells. */
static char *find_balancer_trouble(const struct session *session, json_object *resources)
{
    if (balancer_is_provided(session) && !balancer_address(session, resources))
        return text_format("the load balancer does not exist; create it with: memories start %s", session->id);
    json_each(resources, resource) {
        bool is_balancer = session_type_is(session, resource, "is_balancer");
        if (is_balancer && resource_state(resource) == RESOURCE_STOPPED)
            return text_format("the load balancer is stopped; start it with: memories start %s", session->id);
        if (resource_hang(resource))
            return text_format("%s%s; restart it with: memories heal %s",
                               is_balancer ? "the load balancer is unresponsive: " : "", resource_hang(resource),
                               session->id);
    }
    return NULL;
}

/* A new string; NULL if the address works, by way of each gateway. */
static char *find_trouble(const struct session *session, json_object *resources, json_object *entries)
{
    char *trouble = find_balancer_trouble(session, resources);
    bool is_served = false;
    json_each_while(entries, entry, !trouble) {
        trouble = gateway_fault(entry);
        trouble = trouble ? trouble : find_lapse(session, entry);
        is_served |= takes_requests(session, entry);
    }
    return trouble || is_served ? trouble : strdup("no member of the load balancer is healthy");
}

/* A shipped gateway is a program of its node, and is restarted with that. Others are the topology's business. */
static int blame_members(const struct session *session, json_object *entries, json_object *status)
{
    json_each(entries, entry) {
        const char *node = json_get_string(entry, "node");
        if (!gateway_is_down(session, entry) ||
            !shipment_has_gateway(shipment_of(json_find(record_nodes(session->record), "name", node))))
            continue;
        json_object *member = json_find(json_get_array(status, "members"), "name", node);
        if (member && json_get_bool(member, "healthy", true) &&
            (verdict_blame(member, "the node's gateway is down") ||
             (json_get_bool(member, "bootstrapped", false) && json_set_bool(member, "reached", true))))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* After another fault, that of a gateway is usually an effect, and stays out of the message. */
static int report_condition(const struct session *session, json_object *resources, json_object *entries,
                            json_object *status)
{
    AUTO_FREE char *trouble = find_trouble(session, resources, entries);
    const char *state = trouble ? CONDITION_DEGRADED : CONDITION_OK;
    if (json_says(status, "status", "running"))
        return verdict_report(status, PART_GATEWAY, state, trouble);
    return verdict_note(status, PART_GATEWAY, state, trouble);
}

int gateways_report(struct session *session, json_object *resources, json_object *status, memories_error **error)
{
    json_object *balancer = balancer_of(session->record);
    if (!balancer)
        return 0;
    json_object *members = gateways_ask(session, json_get(balancer, "nodes"), resources, error);
    if (!members)
        return MEMORIES_FAILED;
    const char *address = balancer_address(session, resources);
    json_object *report = json_set_new_object(status, "load_balancer");
    if (json_set(report, "members", members) || json_set_string(report, "address", address) ||
        json_set_bool(report, "internal", json_get_bool(balancer, "internal", false)) ||
        add_ports(session, resources, report) || maintenance_report(session->record, members, status))
        return error_no_memory(error);

    AUTO_JSON json_object *items = site_status_take_items(members);
    renewal_info_follow(session, items, clock_true_ms());
    if (!items || report_condition(session, resources, members, status) || blame_members(session, members, status) ||
        site_status_report(json_get(balancer, "sites"), items, clock_true_ms(), verdict_suspicion(session->record),
                           status))
        return error_no_memory(error);
    return 0;
}
