/* peer_watch.c - finds a firewall between the nodes, see port_watch.h */
#include "operations/converge/port_watch.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/listeners.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

/* Most clusters have formed by then, and need no login. */
#define PEERS_AFTER_MS 8000
/* The pause grows by this with each probe. */
#define PEERS_PAUSE_MS 500
/* So many nodes probe in one look, and so many of those that one does not reach are asked whether they listen. */
#define PEERS_ASKED_MAX 4

static const char *output_of(json_object *node, const char *name)
{
    return json_get_string(json_get(node, "outputs"), name);
}

/* A node that boots, is off or is being removed tells nothing of a firewall. */
static bool takes_part(struct session *session, json_object *request, json_object *peers, json_object *node)
{
    bool is_silent = false, is_removed = json_has_string(json_get(request, "leaving"), json_get_string(node, "name")) &&
                                         !json_get_bool(request, "resting", false);
    return !is_removed && json_says(node, "state", "ready") && output_of(node, "address") &&
           !ports_are_closed(session, output_of(node, "address"), json_get(peers, "signs_of_life"), &is_silent);
}

/* A port at which another node listens, and which `from` does not reach; or 0. *to: that node. */
static int find_blocked(struct session *session, json_object *request, json_object *peers, json_object *from,
                        json_object **to)
{
    json_object *nodes = json_get(request, "nodes");
    const char *name = json_get_string(from, "name");
    AUTO_JSON json_object *resources = session_recorded(session, NULL), *addresses = json_object_new_array();
    json_each(nodes, node) {
        const char *address = output_of(node, "private_address");
        if (address && node != from && json_add_string(addresses, address))
            return 0;
    }
    AUTO_JSON json_object *closed = reach_ask(session, resources, name, addresses, json_get(peers, "ports"));
    for (size_t i = 0, asked = 0; i < json_count(nodes) && asked < PEERS_ASKED_MAX; i++) {
        *to = json_at(nodes, i);
        const char *address = output_of(*to, "private_address");
        json_object *missed = address ? json_get(closed, address) : NULL;
        if (!missed || !takes_part(session, request, peers, *to))
            continue;
        asked++;
        AUTO_JSON json_object *listeners = listeners_ask(session, resources, json_get_string(*to, "name"));
        const struct port_finding finding = port_find_fault(missed, address, listeners, true);
        if (finding.fault == PORT_BLOCKED)
            return (int)json_get_int(finding.socket, "port", 0);
    }
    return 0;
}

/* Repeats a probe that finds a blocked port, since the topology's next answer may take long. Returns that port if the
 * finding has lasted, or 0. */
static int probe_from(struct peer_watch *watch, struct session *session, json_object *request, json_object *peers,
                      json_object *from, json_object **to)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, 2 * PORT_BLOCKED_MS);
    for (int port; (port = find_blocked(session, request, peers, from, to));) {
        const char *target = json_get_string(*to, "name");
        AUTO_FREE char *text =
            text_format("port %d of %s is blocked: %s listens on that port, but no connection from %s arrives", port,
                        target, target, json_get_string(from, "name"));
        int64_t lasted_ms = text ? port_watch_note(&watch->port, session, text, 0) : 0;
        if (lasted_ms >= PORT_BLOCKED_MS || wait_is_over(&wait))
            return lasted_ms >= port_timeout_ms(session, PORT_BLOCKED) ? port : 0;
        if (wait_pause(&wait, PEERS_PAUSE_MS, NULL))
            return 0;
    }
    *watch->port.finding = '\0';
    return 0;
}

int peer_watch_look(struct peer_watch *watch, struct session *session, json_object *request, json_object *peers,
                    memories_error **error)
{
    json_object *nodes = json_get_array(request, "nodes"), *from = NULL, *to = NULL;
    if (!peers || clock_monotonic_ms() - watch->began_ms < PEERS_AFTER_MS || clock_monotonic_ms() < watch->port.look_ms)
        return 0;
    int port = 0;
    for (size_t i = 0; i < json_count(nodes) && i < PEERS_ASKED_MAX; i++, watch->turn++) {
        from = json_at(nodes, watch->turn % json_count(nodes));
        if (!takes_part(session, request, peers, from))
            continue;
        watch->probes++;
        port = probe_from(watch, session, request, peers, from, &to);
        if (*watch->port.finding)
            break;
    }
    watch->port.look_ms = clock_monotonic_ms() + PORT_LOOK_EVERY_MS + watch->probes * PEERS_PAUSE_MS;
    if (!port)
        return 0;
    const char *source = output_of(from, "private_address");
    error_set(error, MEMORIES_FAILED, "%s", watch->port.finding);
    error_hint(error,
               "allow traffic between all nodes on that port, in their firewalls (such as on %s: ufw allow proto tcp "
               "from %s to any port %d) and in the hosting provider's firewall, and run the command again",
               json_get_string(to, "name"), source ? source : "ADDRESS", port);
    return MEMORIES_FAILED;
}
