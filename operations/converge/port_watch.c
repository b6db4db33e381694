/* port_watch.c - finds out why a port takes no connection, see port_watch.h */
#include "operations/converge/port_watch.h"

#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/listeners.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"

/* Enough for a lost packet to be sent again. */
#define CONNECT_MS 2500
/* From here on the kernel chooses ports, for programs that don't care which one they get. */
#define EPHEMERAL_PORT_FIRST 32768
/* A program that uses more of a CPU is taken to be still starting. */
#define IDLE_PERCENT 5

/* A rule that a cloud has just accepted may take so long to apply. */
#define CLOUD_FIREWALL_MS 90000

/* How long a finding has to last. A program may set itself up on loopback first, or open a port for metrics. */
static const int64_t timeouts_ms[] = {
    [PORT_BLOCKED] = PORT_BLOCKED_MS,
    [PORT_WRONG_ADDRESS] = 15000,
    [PORT_WRONG_PORT] = 18000,
    [PORT_WRONG_LOCAL_PORT] = 60000,
};

/* ---- What the sockets mean ---- */

static bool is_loopback(json_object *socket)
{
    return text_begins_with(json_get_string(socket, "address"), "127.") || json_says(socket, "address", "::1");
}

/* Behind NAT a node has another address than the one at which it is reached. A socket at "::" may be for IPv6 only,
 * and one at 0.0.0.0 on a node of IPv6 may have no gateway before it, which a refusal shows. */
static bool is_for_clients(json_object *socket, const char *address, bool is_silent)
{
    if (json_says(socket, "address", address))
        return true;
    if (json_says(socket, "address", "0.0.0.0"))
        return is_silent || !strchr(address, ':');
    if (strchr(json_get_string(socket, "address"), ':') && !strchr(address, ':'))
        return is_silent && json_says(socket, "address", "::");
    return !is_loopback(socket);
}

static bool is_stray(json_object *awaited, json_object *socket)
{
    const char *service = json_get_string(awaited, "service");
    bool is_own =
        service && (json_says(socket, "service", service) ||
                    (json_get_bool(awaited, "alone", false) && json_says(socket, "service", LISTENERS_UNNAMED)));
    return is_own && !json_has(json_get_array(awaited, "other_ports"), json_get(socket, "port")) &&
           json_get_int(socket, "port", 0) < EPHEMERAL_PORT_FIRST;
}

/* The node's port opens as soon as the container listens where that leads. So any socket there is a wrong one. */
static struct port_finding find_in_container(json_object *awaited, json_object *listeners)
{
    struct port_finding finding = { PORT_NO_FAULT, NULL };
    json_each(json_get(listeners, "in_containers"), socket) {
        bool is_own = json_says(socket, "service", json_get_string(awaited, "service"));
        if (is_own && (!finding.socket || !is_loopback(socket)))
            finding = (struct port_finding){ is_loopback(socket) ? PORT_WRONG_LOCAL_PORT : PORT_WRONG_PORT, socket };
    }
    return finding;
}

struct port_finding port_find_fault(json_object *awaited, const char *address, json_object *listeners, bool is_silent)
{
    json_object *sockets = json_get(listeners, "sockets"), *misplaced = NULL, *stray = NULL;
    json_each(sockets, socket) {
        if (!json_has(json_get_array(awaited, "ports"), json_get(socket, "port"))) {
            if (is_stray(awaited, socket) && (!stray || (is_loopback(stray) && !is_loopback(socket))))
                stray = socket;
        } else if (!json_get_string(socket, "service")) {
            continue;
        } else if (is_for_clients(socket, address, is_silent)) {
            /* A program that accepts nothing yet has a full queue, and is silent too. */
            return (struct port_finding){ json_get_int(socket, "queued", 0) ? PORT_NO_FAULT : PORT_BLOCKED, socket };
        } else if (!misplaced) {
            misplaced = socket;
        }
    }
    if (misplaced)
        return (struct port_finding){ PORT_WRONG_ADDRESS, misplaced };
    if (!stray)
        return find_in_container(awaited, listeners);
    bool is_local = !is_for_clients(stray, address, true);
    return (struct port_finding){ is_local ? PORT_WRONG_LOCAL_PORT : PORT_WRONG_PORT, stray };
}

/* ---- In words ---- */

static char *describe(const struct port_finding *finding, json_object *awaited)
{
    const char *service = json_get_string(finding->socket, "service"), *node = json_get_string(awaited, "node");
    if (!strcmp(service, LISTENERS_UNNAMED))
        service = json_get_string_or(awaited, "service", "a program");
    AUTO_FREE char *place = balancer_endpoint(NULL, json_get_string(finding->socket, "address"),
                                              (int)json_get_int(finding->socket, "port", 0));
    if (!place)
        return NULL;
    if (finding->fault == PORT_BLOCKED)
        return text_format("port %d of %s is blocked: %s listens on %s, but no connection from this machine arrives",
                           (int)json_get_int(finding->socket, "port", 0), node, service, place);
    if (json_get(finding->socket, "in_container"))
        return text_format("%s on %s listens on %s inside its container, where requests from outside can't reach it",
                           service, node, place);
    if (finding->fault == PORT_WRONG_ADDRESS)
        return text_format("%s on %s listens on %s only, where clients can't reach it", service, node, place);
    if (json_count(json_get(awaited, "ports")) > 1)
        return text_format("%s on %s listens on %s, but not on the port in its environment variable PORT", service,
                           node, place);
    return text_format("%s on %s listens on %s, but not on port %d", service, node, place,
                       json_object_get_int(json_at(json_get(awaited, "ports"), 0)));
}

static int give_up(const struct port_watch *watch, const struct session *session, const struct port_finding *finding,
                   memories_error **error)
{
    int port = (int)json_get_int(finding->socket, "port", 0);
    error_set(error, MEMORIES_FAILED, "%s", watch->finding);
    if (finding->fault == PORT_BLOCKED) {
        error_hint(error,
                   "open the port in the firewalls of the node (such as: ufw allow %d/tcp), the hosting provider and "
                   "your own network, and run the command again; if this machine has a new IP address, allow that "
                   "address with: memories update %s",
                   port, session->id);
        return MEMORIES_FAILED;
    }
    if (json_get(finding->socket, "in_container")) {
        error_hint(error, "make the service listen on 0.0.0.0, set the service's key `port` to the port that it "
                          "listens on, and run the command again; if the service opens the port later during startup, "
                          "set health.start_period_s");
        return MEMORIES_FAILED;
    }
    error_hint(
        error,
        "%s, and run the command again; if the service opens the port later during startup, set "
        "health.start_period_s",
        finding->fault == PORT_WRONG_ADDRESS
            ? json_says(finding->socket, "address", "0.0.0.0")
                  ? "the node has an IPv6 address: make the service listen on :: or on %a (the placeholder for "
                    "the node's address)"
                  : "make the service listen on 0.0.0.0 or on %a (the placeholder for the node's address), for "
                    "example with its option --host 0.0.0.0"
            : "make the service listen on 0.0.0.0, on port $PORT if that variable is set, or else on the port of its "
              "health check");
    return MEMORIES_FAILED;
}

/* ---- Looking ---- */

static const char *address_of(json_object *resources, const char *node)
{
    const char *address = NULL;
    json_each_while(resources, resource, !address)
        if (text_equals(resource_node(resource), node) && resource_state(resource) == RESOURCE_READY)
            address = json_get_string(resource_outputs(resource), "address");
    return address;
}

bool ports_are_closed(struct session *session, const char *address, json_object *ports, bool *is_silent)
{
    AUTO_JSON json_object *endpoints = json_object_new_array();
    __attribute__((cleanup(http_responses_free))) struct http_responses responses = { 0 };
    json_each(ports, port) {
        AUTO_FREE char *endpoint = balancer_endpoint(NULL, address, json_object_get_int(port));
        if (!endpoint || json_add_string(endpoints, endpoint))
            return false;
    }
    bool is_closed =
        json_count(ports) && !http_connect(session->environment.http, session->environment.router, endpoints,
                                           CONNECT_MS, session->environment.cancel, &responses, NULL);
    for (size_t i = 0; is_closed && i < json_count(ports); i++) {
        is_closed = responses.items[i].error_code;
        *is_silent |= responses.items[i].error_code == MEMORIES_TIMEOUT;
    }
    return is_closed;
}

int64_t port_watch_note(struct port_watch *watch, struct session *session, const char *text, int64_t cpu_ms)
{
    int64_t now_ms = clock_monotonic_ms();
    bool is_new = strncmp(watch->finding, text, sizeof watch->finding - 1);
    int64_t lasted_ms = now_ms - watch->since_ms;
    if (is_new || (cpu_ms - watch->cpu_ms) * 100 > lasted_ms * IDLE_PERCENT) {
        snprintf(watch->finding, sizeof watch->finding, "%s", text);
        watch->since_ms = now_ms;
        watch->cpu_ms = cpu_ms;
        watch->is_told &= !is_new;
        lasted_ms = 0;
    }
    /* A program may have begun to listen between the connection and the login: only a second look is certain. */
    if (!is_new && !watch->is_told) {
        session_say(session, MEMORIES_EVENT_WARNING, "connect", text);
        watch->is_told = true;
    }
    return lasted_ms;
}

int64_t port_timeout_ms(const struct session *session, enum port_fault fault)
{
    bool may_lag = fault == PORT_BLOCKED && json_get(session->provider->description, "consistent_after_s");
    return may_lag ? CLOUD_FIREWALL_MS : timeouts_ms[fault];
}

int port_watch_look(struct port_watch *watch, struct session *session, json_object *resources, json_object *awaited,
                    bool has_start_period, bool is_untried, memories_error **error)
{
    int64_t began_ms = clock_monotonic_ms();
    const char *node = json_get_string(awaited, "node"), *address = node ? address_of(resources, node) : NULL;
    if (!address || !watch->look_ms) {
        *watch = (struct port_watch){ .look_ms = began_ms + PORT_LOOK_EVERY_MS };
        return 0;
    }
    if (began_ms < watch->look_ms)
        return 0;
    /* A new node refuses connections until it is set up. Only a user's program can be at fault for that. */
    bool is_silent = false;
    bool asks = ports_are_closed(session, address, json_get_array(awaited, "ports"), &is_silent) &&
                (is_silent || json_get(awaited, "other_ports") || record_has_worked(session->record));
    AUTO_JSON json_object *listeners = asks ? listeners_ask(session, resources, node) : NULL;
    int64_t now_ms = clock_monotonic_ms();
    watch->look_ms = listeners ? began_ms + PORT_LOOK_EVERY_MS : now_ms + PORT_LOOK_EVERY_MS + 2 * (now_ms - began_ms);
    if (asks && !listeners) /* a busy node may miss one question */
        return 0;
    const struct port_finding finding = port_find_fault(awaited, address, listeners, is_silent);
    AUTO_FREE char *text = finding.fault ? describe(&finding, awaited) : NULL;
    if (!text) {
        *watch->finding = '\0';
        return 0;
    }
    bool is_port = finding.fault == PORT_WRONG_PORT || finding.fault == PORT_WRONG_LOCAL_PORT;
    const char *service = json_get_string(finding.socket, "service");
    int64_t cpu_ms = finding.fault == PORT_BLOCKED ? 0 : json_get_int(json_get(listeners, "cpu_ms"), service, 0);
    bool has_lasted = port_watch_note(watch, session, text, cpu_ms) >= port_timeout_ms(session, finding.fault);
    bool may_come = finding.fault != PORT_BLOCKED && (has_start_period || (is_port && !is_untried));
    return has_lasted && !may_come ? give_up(watch, session, &finding, error) : 0;
}

int port_refuse_taken(struct session *session, json_object *resources, json_object *awaited, json_object *program,
                      memories_error **error)
{
    const char *node = json_get_string(awaited, "node"), *address = address_of(resources, node);
    AUTO_JSON json_object *listeners = address ? listeners_ask(session, resources, node) : NULL;
    json_each(json_get(listeners, "sockets"), socket) {
        int port = (int)json_get_int(socket, "port", 0);
        if (json_get_string(socket, "service") || !json_has(json_get(awaited, "ports"), json_get(socket, "port")) ||
            !is_for_clients(socket, address, true))
            continue;
        error_set(error, MEMORIES_FAILED,
                  "%s on %s keeps exiting, and another program on that host is using its port %d",
                  json_get_string(program, "name"), node, port);
        error_hint(error,
                   "stop the other program (find it with `ss -ltnp sport = :%d` on the host), or choose "
                   "another port",
                   port);
        return MEMORIES_FAILED;
    }
    return 0;
}

/* 0 if no program has one of the ports, or the node itself has one. */
static int find_foreign_port(json_object *listeners, json_object *ports, const char *address)
{
    int foreign = 0;
    json_each(json_get(listeners, "sockets"), socket) {
        if (!json_has(ports, json_get(socket, "port")) || !is_for_clients(socket, address, true))
            continue;
        if (json_get_string(socket, "service"))
            return 0;
        foreign = (int)json_get_int(socket, "port", 0);
    }
    return foreign;
}

bool port_warn_of_foreign(struct session *session, json_object *resources)
{
    json_object *node = json_at(record_nodes(session->record), 0), *overlap = json_get(shipment_of(node), "overlap");
    const char *name = json_get_string(node, "name"), *address = overlap ? address_of(resources, name) : NULL;
    if (!address || !json_says(resource_outputs(json_find(resources, "node", name)), "isolation", "process"))
        return false;

    AUTO_JSON json_object *listeners = listeners_ask(session, resources, name);
    int port = find_foreign_port(listeners, json_get(overlap, "ports"), address);
    if (port)
        session_printf(session, MEMORIES_EVENT_WARNING, "connect",
                       "another program on this machine listens on port %d, and receives the requests for %s; find "
                       "it with `ss -ltnp sport = :%d`. Unless %s started that program, stop it, or set "
                       "update.overlap to false",
                       port, json_get_string(overlap, "service"), port, json_get_string(overlap, "service"));
    return port;
}
