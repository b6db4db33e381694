/* traffic.c - adds up the statistics of the generations, see phase.h */
#include "node/ingress/phase.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/ingress/log.h"

static unsigned count_working(const struct backend *backend)
{
    unsigned count = 0;
    for (size_t i = 0; backend && i < backend->slot_count; i++)
        count += backend->slots[i].state == SLOT_WORKING;
    return count;
}

static void add_backend(struct traffic *traffic, const struct settings *settings, struct generation *generation,
                        const struct backend *backend)
{
    const struct ingress_route *route = generation_find_route(generation, backend, settings);
    if (route)
        traffic->routes[route - settings->routes].held += backend->held;
    traffic->open += backend->held + backend->pausing + backend->relay.open;
    for (size_t i = 0; i < backend->slot_count; i++)
        traffic->open += backend->slots[i].open;
}

void traffic_sum_up(struct traffic *traffic, const struct desired_state *desired, struct generation *const *generations,
                    size_t count)
{
    const struct settings *settings = desired->settings;
    *traffic = (struct traffic){ .is_known = true, .route_count = settings->route_count };
    for (size_t i = 0; i < settings->route_count; i++) {
        const struct ingress_route *route = &settings->routes[i];
        struct route_traffic *sum = &traffic->routes[i];
        sum->port = route->public_port;
        sum->targets = (unsigned)desired->wanted[i].count;
        sum->working = count ? count_working(stats_find(&generations[count - 1]->stats, route->id)) : 0;
        if (route_is_site(route))
            snprintf(sum->site, sizeof sum->site, "%s%s", route->names[0], route->path);
    }
    for (size_t i = 0; i < count; i++) {
        const struct stats *stats = &generations[i]->stats;
        traffic->is_known &= generations[i]->has_stats;
        traffic->clients += stats->clients;
        for (size_t j = 0; j < stats->backend_count; j++)
            add_backend(traffic, settings, generations[i], &stats->backends[j]);
    }
}

static bool is_target_at(const struct slot *slot, unsigned port)
{
    const char *colon = strrchr(slot->server.address, ':');
    return !(slot->server.role & ROLE_FALLBACK) &&
           (port == ANY_PORT || (colon && strtoul(colon + 1, NULL, 10) == port));
}

static void add_targets(struct target_traffic *sum, const struct backend *backend, unsigned port)
{
    for (const struct slot *slot = backend->slots; slot < backend->slots + backend->slot_count; slot++) {
        if (!is_target_at(slot, port))
            continue;
        sum->working += slot->state == SLOT_WORKING;
        sum->failing += slot->state == SLOT_FAILING;
        sum->open[backend->mode == MODE_TCP ? MODE_TCP : MODE_HTTP] += slot->open;
    }
}

struct target_traffic traffic_at_targets(struct generation *const *generations, size_t count, unsigned port)
{
    struct target_traffic sum = { .is_known = true };
    for (size_t i = 0; i < count; i++) {
        sum.is_known &= generations[i]->has_stats;
        for (size_t j = 0; j < generations[i]->stats.backend_count; j++)
            add_targets(&sum, &generations[i]->stats.backends[j], port);
    }
    return sum;
}

static void close_streams(const struct generation *generation, const struct backend *backend, unsigned port)
{
    struct problem problem;
    for (const struct slot *slot = backend->slots; slot < backend->slots + backend->slot_count; slot++)
        if (is_target_at(slot, port) && backend_close_streams(generation->scratch.path, backend, slot, &problem))
            ingress_log("can't close the open connections to the backend server %s: %s", slot->server.address,
                        problem.message);
}

void traffic_close_streams(struct generation *const *generations, size_t count, unsigned port)
{
    for (size_t i = 0; i < count; i++)
        for (size_t j = 0; generations[i]->has_stats && j < generations[i]->stats.backend_count; j++)
            close_streams(generations[i], &generations[i]->stats.backends[j], port);
}
