/* reach.c - whether the deployment's ports are free and can be reached, see preflight.h */
#include "preflight.h"

#include <stdio.h>
#include <string.h>

#include "claim.h"
#include "firewall.h"
#include "sites.h"

/* Of a host's public ports, which may be a long range, so many are tried. */
#define PUBLIC_PORTS_MAX 8
#define TRY_TIMEOUT_MS 2500 /* it allows for one lost packet */

struct port {
    int number;
    const char *protocol;
    bool is_shared; /* by way of the router */
    char entry[32]; /* as in a node's reservations */
};

static struct port port_of(const struct preflight *preflight, json_object *choices, json_object *listener)
{
    int64_t planned = json_get_int(json_get(preflight->request, "spec"), "port_offset", 0);
    int64_t shift =
        json_get_bool(listener, "movable", false) ? json_get_int(choices, "port_offset", planned) - planned : 0;
    struct port port = { .number = (int)(json_get_int(listener, "port", 0) + shift),
                         .protocol = json_says(listener, "protocol", "udp") ? "udp" : "tcp",
                         .is_shared = sites_is_outer(json_get(preflight->request, "spec"), listener) };
    snprintf(port.entry, sizeof port.entry, ",port %d/%s,", port.number, port.protocol);
    return port;
}

/* ---- Ports that are taken ---- */

/* A service that is only stopped comes back at the next boot. Docker holds ports for its containers. */
static const char *remedy_for_taken(struct memories_call *call, const struct port *port, const char *unit)
{
    bool is_service = strstr(unit, ".service") && !text_equals(unit, "docker.service") && !strstr(unit, "memories_");
    const char *end = is_service ? plugin_format(call, "run on the host: systemctl disable --now %s", unit) : NULL;
    return plugin_format(call,
                         port->is_shared ? "websites need this port: choose another host, or %s"
                                         : "choose another port or host, or %s",
                         end ? end : "stop that program");
}

static void judge_port(const struct preflight *preflight, struct host *host, const struct port *port)
{
    struct memories_call *call = preflight->call;
    const struct linux_report *guest = host_reserver(host, port->entry);
    struct claim claim;
    if (guest && text_equals(guest->layout, preflight_predecessor(preflight->request)))
        return;
    if (guest && text_equals(guest->layout, ROUTER_LAYOUT)) {
        const char *neighbour = port->is_shared ? NULL : sites_neighbour(preflight, host);
        if (neighbour)
            preflight_add(preflight, host, FINDING_CLASH,
                          "share the port by setting network.domain, or choose another port or host",
                          "port %d/tcp serves the websites of the deployment %s", port->number, neighbour);
        guest = NULL;
    }
    if (guest && guest != preflight_own_node(preflight, host)) {
        preflight_add(
            preflight, host, FINDING_CLASH,
            port->is_shared
                ? "websites need this port: choose another host, or set network.domain in the deployment that "
                  "already uses the port, so that both deployments can share the port"
                : "choose another port or host, or back up and delete the deployment that uses the port; to "
                  "change the port of a Memories Server, set network.load_balancer.ports",
            "port %d/%s belongs to the %sdeployment %s", port->number, port->protocol,
            guest->state == LINUX_STOPPED ? "stopped " : "",
            claim_parse(guest->claim, &claim) ? claim.deployment : guest->layout);
        return;
    }
    /* The sockets of its containers, and those that the kernel has for them, are in none of a node's units. */
    if ((guest && guest->state != LINUX_STOPPED) || !host->listening || !strstr(host->listening, port->entry))
        return;
    const char *unit = host_fact(call, host, plugin_format(call, "port %s %d", port->protocol, port->number));
    const char *program = unit ? strchr(unit, ' ') : NULL;
    if (!program || (guest && *unit == '-'))
        return;
    const char *holder =
        *unit == '-' ? program : plugin_format(call, "%s (%.*s)", program, (int)(program - unit), unit);
    const char *name = plugin_format(call, "%.*s", (int)(program - unit), unit);
    /* A router that exists serves port 443 without port 80, so the deployment can still be updated. */
    bool is_bearable = port->is_shared && port->number == 80 && host_reserver(host, port->entry);
    if (holder && name)
        preflight_add(preflight, host, is_bearable ? FINDING_UNFIT : FINDING_CLASH, remedy_for_taken(call, port, name),
                      "port %d/%s is taken by%s", port->number, port->protocol, holder);
}

static void judge_web_servers(const struct preflight *preflight, struct host *host, const struct port *port)
{
    for (const char *cursor = host->login->result->output, *unit;
         (unit = facts_next(preflight->call, &cursor, "web_server"));)
        preflight_add(preflight, host, FINDING_UNFIT, remedy_for_taken(preflight->call, port, unit),
                      "the web server %s is enabled, and would take port 80 or 443 at the next boot", unit);
}

/* ---- Ports that are closed ---- */

static const char *remedy_for_closed(const struct preflight *preflight, const struct host *host, const char *port)
{
    if (host_fact(preflight->call, host, "ufw"))
        return plugin_format(preflight->call,
                             "run on the host: ufw allow %s/tcp; the hosting provider's firewall must allow "
                             "the port too",
                             port);
    return "open the port in the firewalls of the host and of the hosting provider, and check the address";
}

/* The first peer with a complaint stands for all. */
static void judge_ways_to(const struct preflight *preflight, struct host *host)
{
    struct memories_call *call = preflight->call;
    const char *name = plugin_format(call, "blocked %s", host->address);
    bool is_told = false;
    for (size_t i = 0; !is_told && i < preflight->hosts->count; i++) {
        const struct host *peer = &preflight->hosts->list[i];
        const char *cursor = peer->node && peer != host ? peer->login->result->output : "", *port;
        while ((port = facts_next(call, &cursor, name))) {
            if (host_reserver(host, plugin_format(call, ",port %s/tcp,", port)))
                continue;
            preflight_add(preflight, host, FINDING_UNFIT, remedy_for_closed(preflight, host, port),
                          strchr(host->address, ':') ? "%s can't reach [%s]:%s" : "%s can't reach %s:%s", peer->ssh,
                          host->address, port);
            is_told = true;
        }
    }
}

/* The other nodes know a host by its address, and shut any other out. */
static void judge_ways_from(const struct preflight *preflight, struct host *host)
{
    char target[46], source[46];
    for (const char *cursor = host->login->result->output, *fact;
         (fact = facts_next(preflight->call, &cursor, "source"));) {
        if (sscanf(fact, "%45s %45s", target, source) != 2 || text_equals(source, host->address))
            continue;
        for (size_t i = 0; i < preflight->hosts->count; i++) {
            struct host *peer = &preflight->hosts->list[i];
            if (peer == host || !peer->node || peer->is_unfit || !text_equals(peer->address, target))
                continue;
            preflight_add(preflight, host->is_new ? host : peer, FINDING_UNFIT,
                          "give all hosts an `address` in the same network",
                          "%s connects to %s from the source address %s, instead of from the host's own address %s",
                          host->ssh, target, source, host->address);
            return;
        }
    }
}

int32_t reach_judge(const struct preflight *preflight, json_object *choices)
{
    struct memories_call *call = preflight->call;
    AUTO_JSON json_object *listeners = rules_listeners(json_get(preflight->request, "spec"));
    if (!listeners)
        return plugin_no_memory(call);
    for (struct host *host = preflight->hosts->list, *end = host + preflight->hosts->count; host < end; host++) {
        if (!host->node || !host->guests)
            continue;
        for (size_t i = 0, web_ports = 0; i < json_count(listeners); i++) {
            const struct port port = port_of(preflight, choices, json_at(listeners, i));
            judge_port(preflight, host, &port);
            if ((port.number == 80 || port.number == 443) && text_equals(port.protocol, "tcp") && !web_ports++)
                judge_web_servers(preflight, host, &port);
        }
        /* Access addresses tell nodes apart. Hosts that ssh reaches at one, as behind NAT, default to their own. */
        const char *shared = host->twin ? NULL : host->access_address;
        for (struct host *other = preflight->hosts->list; shared && other < end; other++) {
            if (other == host || !other->node || !text_equals(other->access_address, shared))
                continue;
            host->access_address = host->has_default_access ? host->address : shared;
            other->access_address = other->has_default_access ? other->address : shared;
            if (other < host && text_equals(other->access_address, host->access_address))
                preflight_add(preflight, host, FINDING_CLASH,
                              "give each host a different `access_address`, or remove the key `access_address`",
                              "the host has the same access address, %s, as %s", shared, other->ssh);
        }
        if (!host->address || !host_fact(call, host, plugin_format(call, "address %s", host->address)))
            continue;
        judge_ways_to(preflight, host);
        judge_ways_from(preflight, host);
    }
    return MEMORIES_OK;
}

/* ---- From this machine ---- */

static void warn_of_closed(const struct preflight *preflight, struct host *host, const char *authority)
{
    const char *remedy =
        login_is_direct(preflight->call, preflight->provider, host->ssh)
            ? remedy_for_closed(preflight, host, strrchr(authority, ':') + 1)
            : "an unreachable port may be normal behind a jump host; if clients reach the host at another "
              "address, set that address as the host's `access_address`";
    preflight_add(preflight, host, FINDING_WARNING, remedy, "this machine can't reach %s", authority);
}

/* Nothing listens yet, so a refusal shows that packets get there. A reserved port is behind a node's firewall. Silence
 * is only a warning: a public port may be meant for others, and one that Docker publishes passes ufw. */
int32_t reach_try(const struct preflight *preflight, json_object *choices)
{
    struct memories_call *call = preflight->call;
    json_object *listeners = json_get_array(json_get(preflight->request, "spec"), "listeners");
    size_t count = 0, room = preflight->hosts->count * PUBLIC_PORTS_MAX + 1;
    struct memories_http_request *requests = plugin_allocate(call, room * sizeof *requests);
    const struct memories_http_response **responses = plugin_allocate(call, room * sizeof *responses);
    struct host **hosts = plugin_allocate(call, room * sizeof *hosts);
    if (!requests || !responses || !hosts)
        return plugin_no_memory(call);
    for (struct host *host = preflight->hosts->list; host < preflight->hosts->list + preflight->hosts->count; host++) {
        size_t end = host->node && host->guests && host->access_address ? count + PUBLIC_PORTS_MAX : count;
        for (size_t i = 0; count < end && i < json_count(listeners); i++) {
            const struct port port = port_of(preflight, choices, json_at(listeners, i));
            if (!text_equals(port.protocol, "tcp") || host_reserver(host, port.entry) ||
                !json_says(json_at(listeners, i), "access", "public"))
                continue;
            const char *authority = http_authority(call, host->access_address, port.number);
            requests[count] =
                http_node_request(authority ? plugin_format(call, "http://%s/", authority) : NULL, authority, NULL);
            requests[count].timeout_ms = TRY_TIMEOUT_MS;
            hosts[count++] = host;
        }
    }
    int32_t code = count ? http_send_all(call, requests, count, responses) : MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        if (responses[i]->error_code == MEMORIES_TIMEOUT && !responses[i]->sent)
            warn_of_closed(preflight, hosts[i], requests[i].connect_to);
    return code;
}
