/* reach.c - whether the deployment's ports are free and can be reached, see preflight.h */
#include "preflight.h"

#include <stdio.h>
#include <string.h>

#include "claim.h"
#include "port_probe.h"
#include "rules.h"
#include "sites.h"

/* Of a host's public ports, which may be a long range, so many are tried. */
#define PUBLIC_PORTS_MAX 8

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

static void judge_port(const struct preflight *preflight, struct host *host, const struct port *port)
{
    struct memories_call *call = preflight->call;
    const struct linux_report *guest = host_reserver(host, port->entry);
    struct claim claim;
    if (guest && text_equals(guest->layout, ROUTER_LAYOUT)) {
        const char *neighbour = port->is_shared ? NULL : sites_neighbour(preflight, host);
        if (neighbour)
            preflight_add(preflight, host, FINDING_CLASH, "share it by network.domain, or choose another port or host",
                          "port %d/tcp serves the sites of the deployment %s", port->number, neighbour);
        guest = NULL;
    }
    if (guest && guest != preflight_own_node(preflight, host)) {
        preflight_add(preflight, host, FINDING_CLASH,
                      port->is_shared
                          ? "sites need it: give that deployment a network.domain instead, or choose another host"
                          : "choose another port or host, or back that deployment up and delete it; "
                            "network.load_balancer.ports moves the port of a Memories Server",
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
    if (holder)
        preflight_add(preflight, host, FINDING_CLASH,
                      port->is_shared ? "sites need it: end that program, or choose another host"
                                      : "choose another port or host, or end that program",
                      "port %d/%s is taken by%s", port->number, port->protocol, holder);
}

/* ---- Ports that are closed ---- */

static const char *remedy_for_closed(const struct preflight *preflight, const struct host *host, const char *port)
{
    if (host_fact(preflight->call, host, "ufw"))
        return plugin_format(preflight->call, "run there: ufw allow %s/tcp; a hoster's firewall has to let it pass too",
                             port);
    return "open it in the host's firewall and in the hoster's, and check the address";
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
                          "%s can't reach %s:%s", peer->ssh, host->address, port);
            is_told = true;
        }
    }
}

/* The other nodes know a host by its address, and shut any other out. */
static void judge_ways_from(const struct preflight *preflight, struct host *host)
{
    char target[16], source[16];
    for (const char *cursor = host->login->result->output, *fact;
         (fact = facts_next(preflight->call, &cursor, "source"));) {
        if (sscanf(fact, "%15s %15s", target, source) != 2 || text_equals(source, host->address))
            continue;
        for (size_t i = 0; i < preflight->hosts->count; i++) {
            struct host *peer = &preflight->hosts->list[i];
            if (peer == host || !peer->node || peer->is_unfit || !text_equals(peer->address, target))
                continue;
            preflight_add(preflight, host->is_new ? host : peer, FINDING_UNFIT,
                          "give all hosts an `address` in the same network",
                          "%s reaches %s from %s, not from its address %s", host->ssh, target, source, host->address);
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
    for (struct host *host = preflight->hosts->list; host < preflight->hosts->list + preflight->hosts->count; host++) {
        if (!host->node || !host->guests)
            continue;
        for (size_t i = 0; i < json_count(listeners); i++) {
            const struct port port = port_of(preflight, choices, json_at(listeners, i));
            judge_port(preflight, host, &port);
        }
        if (!host->address || !host_fact(call, host, plugin_format(call, "address %s", host->address)))
            continue;
        judge_ways_to(preflight, host);
        judge_ways_from(preflight, host);
    }
    return MEMORIES_OK;
}

/* ---- From this machine ---- */

/* Writes them unless `probes` is NULL, and counts them. A reserved port is behind a node's firewall. */
static size_t list_probes(const struct preflight *preflight, json_object *choices, struct port_probe *probes)
{
    json_object *listeners = json_get_array(json_get(preflight->request, "spec"), "listeners");
    size_t count = 0;
    for (struct host *host = preflight->hosts->list; host < preflight->hosts->list + preflight->hosts->count; host++) {
        size_t public_count = 0;
        for (size_t i = 0; host->node && host->guests && host->access_address && i < json_count(listeners); i++) {
            json_object *listener = json_at(listeners, i);
            const struct port port = port_of(preflight, choices, listener);
            bool is_needed = json_says(listener, "access", "operators");
            if (!text_equals(port.protocol, "tcp") || host_reserver(host, port.entry) ||
                !(is_needed || (json_says(listener, "access", "public") && public_count++ < PUBLIC_PORTS_MAX)))
                continue;
            if (probes)
                probes[count] = (struct port_probe){ .host = host, .port = port.number, .is_needed = is_needed };
            count++;
        }
    }
    return count;
}

/* A public port may be meant for others, and one that Docker publishes passes ufw. */
int32_t reach_try(const struct preflight *preflight, json_object *choices)
{
    struct memories_call *call = preflight->call;
    struct port_probe *probes = plugin_allocate(call, (list_probes(preflight, choices, NULL) + 1) * sizeof *probes);
    if (!probes)
        return plugin_no_memory(call);
    size_t count = list_probes(preflight, choices, probes);
    int32_t code = port_probe_all(call, probes, count);
    for (const struct port_probe *probe = probes; !code && probe < probes + count; probe++) {
        const char *port = probe->is_answered ? NULL : plugin_format(call, "%d", probe->port);
        if (!port)
            continue;
        const char *remedy = login_is_direct(call, preflight->provider, probe->host->ssh)
                                 ? remedy_for_closed(preflight, probe->host, port)
                                 : "a jump host carries only ssh: use a VPN, run memories in that network, or give an "
                                   "`access_address` at which the port is open";
        preflight_add(preflight, probe->host, probe->is_needed ? FINDING_CLASH : FINDING_WARNING, remedy,
                      "this machine can't reach %s:%s", probe->host->access_address, port);
    }
    return code;
}
