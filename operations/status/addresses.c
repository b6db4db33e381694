/* addresses.c - connects to the addresses that clients are given, see report.h */
#include "operations/status/report.h"

#include <stdio.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "core/validator/address.h"
#include "operations/session/addresses.h"
#include "operations/session/cancel.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"

/* Enough for a lost packet to be sent again. */
#define CONNECT_MS 2500
/* The ports share them, but each gets at least one. */
#define CONNECTIONS_MAX 128

/* ---- Whom the firewall lets in ---- */

static bool rule_has_port(json_object *rule, int port)
{
    json_object *ranges = json_get_array(rule, "ports");
    bool has_it = !json_count(ranges);
    json_each_string_while(ranges, range, !has_it) {
        int first, last, found = sscanf(range, "%d-%d", &first, &last);
        has_it = found > 0 && port >= first && port <= (found == 2 ? last : first);
    }
    return has_it && (json_says(rule, "protocol", "tcp") || json_says(rule, "protocol", "all"));
}

static bool rules_admit(json_object *rules, int port, const char *cidr)
{
    struct address_block client, source;
    if (address_parse(cidr, &client))
        return false;
    json_each(rules, rule) {
        json_object *sources = rule_has_port(rule, port) ? json_get_array(rule, "source_ranges") : NULL;
        for (size_t k = 0; k < json_count(sources); k++)
            if (!address_parse(json_string_at(sources, k), &source) && address_contains(&source, &client))
                return true;
    }
    return false;
}

static json_object *rules_of(const struct session *session)
{
    return json_get_array(json_get(json_get(record_spec(session->record), "network"), "firewall"), "rules");
}

/* Where memories goes through logins, this machine need not be an operator. */
static bool is_behind_login(const struct session *session, int port)
{
    json_object *names = json_get(json_get(record_spec(session->record), "operators"), "rules");
    json_each_string_while(names, name, session->tunnels)
        if (rule_has_port(json_find(rules_of(session), "name", name), port))
            return true;
    return false;
}

/* Elsewhere all that is known of this machine's address is that it is an operator's. */
static bool is_let_in(const struct session *session, int port)
{
    json_object *rules = rules_of(session);
    json_object *operators = session->tunnels ? NULL : json_get_array(record_choices(session->record), "operators");
    bool are_admitted = json_count(operators);
    json_each_string_while(operators, operator, are_admitted)
        are_admitted = rules_admit(rules, port, operator);
    return are_admitted || !rules || rules_admit(rules, port, "0.0.0.0/0");
}

/* ---- Where to connect ---- */

/* Before that its name may not exist, and resolvers would remember the failed look-up. */
static bool balancer_is_ready(const struct session *session, json_object *resources)
{
    json_each(resources, resource)
        if (session_type_is(session, resource, "is_balancer"))
            return resource_state(resource) == RESOURCE_READY;
    return false;
}

/* Whether the provider's way to a node is not that of clients, as behind a jump host. */
static bool is_indirect(json_object *resources)
{
    json_each(resources, resource)
        if (json_get_bool(resource_outputs(resource), "indirect", false))
            return true;
    return false;
}

/* Where nodes are reached through logins, only these checks take the way of visitors. A port gets "site", the name to
 * ask for. If this machine may have no such way, DNS has to lead to a site, and other ports are tried on the host. */
static int prepare_visit(json_object *port, const char *site, bool has_no_way)
{
    int number = (int)json_get_int(port, "port", 0);
    return json_set_format(port, "hint",
                           "open the port in the firewalls of the host (ufw allow %d/tcp) and of the "
                           "hosting provider",
                           number) ||
           json_set_string(port, "site", site) || json_set_bool(port, "indirect", has_no_way) ||
           (site && has_no_way && json_add_string(json_set_new_array(port, "hosts"), site));
}

/* Adds a site's port once more, for the gateways' addresses of the other family. */
static int add_second(const struct session *session, json_object *ports, json_object *port)
{
    json_object *second = json_copy(port);
    return json_add(ports, second) || json_set_bool(second, "second", true) ||
           balancer_add_second_addresses(session->record, json_set_new_array(second, "hosts"));
}

json_object *addresses_list(const struct session *session, json_object *resources, json_object *answer)
{
    json_object *balancer = balancer_of(session->record), *balanced = json_get_array(balancer, "ports");
    AUTO_JSON json_object *hosts = balancer ? balancer_entrances(session, resources) : NULL;
    bool is_provided = balancer && balancer_is_provided(session);
    const char *name = json_string_at(json_get(json_at(json_get(balancer, "sites"), 0), "names"), 0), *unchecked = NULL;
    if (json_get_bool(balancer, "internal", false)) /* in this machine's network it may be somebody else's */
        unchecked = "the load balancer is internal to its private network";
    else if (is_provided && !balancer_is_ready(session, resources))
        unchecked = "the load balancer is not ready";
    AUTO_JSON json_object *ports = json_object_new_array();
    for (size_t i = 0; i < json_count(balanced); i++) {
        int number = balancer_entrance_port(session, json_at(balanced, i));
        if (is_behind_login(session, number))
            continue;
        json_object *port = json_add_new_object(ports);
        const char *site = json_get(json_at(balanced, i), "sites") && !text_begins_with(name, "*") ? name : NULL;
        if (json_set_int(port, "port", number) || json_set_new(port, "hosts", json_ref(hosts)) ||
            json_set_string(port, "unchecked", unchecked) ||
            json_set_string(port, "hint", "check the load balancer's listener, its health check and the firewall") ||
            (session->tunnels && prepare_visit(port, site, is_indirect(resources))) ||
            (json_get(port, "site") && add_second(session, ports, port)))
            return NULL;
    }
    json_object *told = json_get_array(answer, "ports_to_check");
    for (size_t i = 0; i < json_count(told); i++)
        if (json_add(ports, json_ref(json_at(told, i))) ||
            (session->tunnels && json_set_bool(json_at(told, i), "indirect", is_indirect(resources))))
            return NULL;
    return STEAL(ports);
}

/* To how many hosts of a port it connects. */
static size_t sample_size(json_object *ports, json_object *port)
{
    size_t share = json_count(ports) < CONNECTIONS_MAX ? CONNECTIONS_MAX / json_count(ports) : 1;
    share = json_get(port, "site") ? SITE_PROBE_MAX / 4 : share;
    size_t hosts = json_get_string(port, "unchecked") ? 0 : json_count(json_get(port, "hosts"));
    return hosts < share ? hosts : share;
}

/* The sample is spread evenly, and is the same each time, so that an incident does not come and go. */
static const char *sampled_host(json_object *port, size_t index, size_t size)
{
    json_object *hosts = json_get(port, "hosts");
    const char *host = json_string_at(hosts, index ? index * json_count(hosts) / size : 0);
    return host ? host : "";
}

int addresses_begin(struct site_probe *probe, json_object *ports)
{
    json_each(ports, port)
        for (size_t k = 0, size = json_get(port, "site") ? sample_size(ports, port) : 0; k < size; k++)
            if (site_probe_add(probe, json_get_string(port, "site"), sampled_host(port, k, size),
                               (int)json_get_int(port, "port", 0), json_get(port, "second")))
                return MEMORIES_NO_MEMORY;
    site_probe_start(probe);
    return 0;
}

/* ---- The checks ---- */

/* Why a port that has failed is no sign of an outage; NULL: it is one. */
static const char *find_excuse(struct session *session, json_object *port,
                               const struct memories_http_response *response)
{
    const char *site = json_get_string(port, "site");
    int number = (int)json_get_int(port, "port", 0);
    if (response->error_code == MEMORIES_UNSUPPORTED && site)
        return "this machine has no route to that address";
    if (!is_let_in(session, number))
        return "the port accepts no connection from this machine, which the firewall may be blocking";
    if (!site)
        return NULL;
    if (json_get_bool(port, "indirect", false))
        return "the site works on its host, but does not respond to this machine; visitors use a different "
               "network route, and may not be affected";
    if (response->status || json_get(port, "second")) /* the name would lead to that server, or to the first address */
        return NULL;
    AUTO_SITE_PROBE struct site_probe probe = { .session = session };
    if (!site_probe_add(&probe, site, site, number, false))
        site_probe_start(&probe);
    return site_probe_await(&probe) && !probe.results->error_code
               ? "this IP address does not respond to this machine, but the site's domain responds at another "
                 "address, such as a CDN's"
               : NULL;
}

static char *describe_failure(json_object *port, const char *endpoint, const struct memories_http_response *response)
{
    const char *site = json_get_string(port, "site"), *hint = json_get_string(port, "hint");
    const char *reason = response->error ? response->error : "";
    if (site && response->status)
        return text_format("visitors of %s get HTTP %d from another server at %s", site, response->status, endpoint);
    if (site)
        return text_format("visitors can't reach %s at %s (%s), though it works on the host; %s", site, endpoint,
                           reason, hint);
    return text_format("%s accepts no connections (%s)%s%s", endpoint, reason, hint ? "; " : "", hint ? hint : "");
}

/* responses: those of the port's sample. */
static int add_check(struct session *session, json_object *checks, json_object *port,
                     const struct memories_http_response *responses, size_t size)
{
    size_t first = 0, failures = 0, unrecorded = 0, hosts = json_count(json_get(port, "hosts"));
    for (size_t i = 0; i < size; i++)
        if (json_get(port, "second") && responses[i].error_code == MEMORIES_NOT_FOUND)
            unrecorded++;
        else if (responses[i].error_code && !failures++)
            first = i;
    if (json_get(port, "second") && unrecorded == size)
        return 0;
    const char *unchecked =
        failures ? find_excuse(session, port, &responses[first]) : json_get_string(port, "unchecked");
    if (!failures && !unchecked && !json_get(port, "site") && json_get_bool(port, "indirect", false))
        unchecked = "the service works on its host, but this machine can't test the clients' access, because "
                    "this machine and the clients use different network routes";
    AUTO_FREE char *endpoint =
                       balancer_endpoint(NULL, sampled_host(port, first, size), (int)json_get_int(port, "port", 0)),
                   *message = NULL;
    if (!endpoint)
        return MEMORIES_NO_MEMORY;
    if (unchecked)
        message = text_format("%s was not checked: %s", endpoint, unchecked);
    else if (failures)
        message = describe_failure(port, endpoint, &responses[first]);
    else if (size < hosts)
        message =
            text_format("%s responds, but its port was not checked on %zu of %zu nodes", endpoint, hosts - size, hosts);
    const char *result = failures ? "failed" : "ok";
    json_object *check = json_add_new_object(checks);
    return (!message && (failures || size < hosts)) || json_set_string(check, "endpoint", endpoint) ||
           json_set_string(check, "result", unchecked ? "unchecked" : result) ||
           json_set_string(check, "message", message) || json_set_int(check, "hosts", (int64_t)hosts) ||
           json_set_int(check, "tried", (int64_t)(size - unrecorded)) ||
           json_set_int(check, "reached", (int64_t)(size - unrecorded - failures));
}

json_object *addresses_check(struct session *session, json_object *ports, struct site_probe *begun,
                             memories_error **error)
{
    AUTO_JSON json_object *endpoints = json_object_new_array(), *checks = json_object_new_array();
    __attribute__((cleanup(http_responses_free))) struct http_responses responses = { 0 };
    AUTO_SITE_PROBE struct site_probe own = { .session = session };
    struct site_probe *probe = begun ? begun : &own;
    if (!begun && addresses_begin(probe, ports))
        return error_null(error);
    json_each(ports, port) {
        for (size_t k = 0, size = json_get(port, "site") ? 0 : sample_size(ports, port); k < size; k++) {
            AUTO_FREE char *endpoint =
                balancer_endpoint(NULL, sampled_host(port, k, size), (int)json_get_int(port, "port", 0));
            if (!endpoint || json_add_string(endpoints, endpoint))
                return error_null(error);
        }
    }
    struct http_router *router = json_find_true(ports, "indirect") ? session->environment.router : NULL;
    if (json_count(endpoints) && http_connect(session->environment.http, router, endpoints, CONNECT_MS,
                                              session->environment.cancel, &responses, error))
        return NULL;
    const struct memories_http_response *connections = responses.items, *visits = site_probe_await(probe);
    if (probe->count && !visits)
        return atomic_load(session->environment.cancel) && session_cancelled(session, error) ? NULL : error_null(error);
    json_each(ports, port) {
        const struct memories_http_response **next = json_get(port, "site") ? &visits : &connections;
        size_t size = sample_size(ports, port);
        if (json_count(json_get(port, "hosts")) && add_check(session, checks, port, *next, size))
            return error_null(error);
        if (size)
            *next += size;
    }
    return checks ? STEAL(checks) : error_null(error);
}

/* The health of the member with a dead address is unknown. It is not false, for which the node would be restarted: the
 * fault may be in this machine's network. */
static int doubt_member(json_object *status, json_object *dead)
{
    json_object *member = json_find(json_get_array(status, "members"), "address", json_get_string(dead, "endpoint"));
    return json_get_bool(member, "healthy", false) &&
           (json_set(member, "healthy", NULL) ||
            json_set_string(member, "message", "health unknown: this machine can't connect"));
}

/* Without a login, only the visitors' way tells whether there is an outage. */
static int tell_if_served(json_object *checks, json_object *status)
{
    if (json_find(checks, "result", "failed") || json_find(checks, "result", "unchecked") || !json_count(checks))
        return 0;
    return verdict_warn(status,
                        "the site's ports respond to visitors, so the site may be working; the only fault may be "
                        "that this machine can't log in to the host");
}

int addresses_report(struct session *session, json_object *resources, struct site_probe *begun, json_object *status,
                     memories_error **error)
{
    AUTO_JSON json_object *ports = addresses_list(session, resources, status);
    json_object_object_del(status, "ports_to_check");
    bool runs = json_says(status, "status", "running");
    bool is_locked_out =
        session->tunnels && json_find_true(resources, "unseen") && json_get(balancer_of(session->record), "sites");
    if (!json_count(ports) || (!runs && !is_locked_out))
        return ports ? 0 : error_no_memory(error);
    AUTO_JSON json_object *checks = addresses_check(session, ports, begun, error);
    if (!checks)
        return MEMORIES_FAILED;
    if (!runs)
        return tell_if_served(checks, status) ? error_no_memory(error) : 0;
    json_object *dead = json_find(checks, "result", "failed");
    int failed = json_set(status, "address_checks", json_ref(checks));
    if (!failed && dead)
        failed = verdict_report(status, PART_SERVICE, CONDITION_DEGRADED, json_get_string(dead, "message"));
    if (!failed && dead)
        failed = doubt_member(status, dead);
    return failed ? error_no_memory(error) : 0;
}
