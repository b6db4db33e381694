/* traffic.c - adds up the figures of the generations, see traffic.h */
#include "node/ingress/traffic.h"

#include <stdio.h>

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
    traffic->open += backend->held;
    for (size_t i = 0; i < backend->slot_count; i++) {
        traffic->open += backend->slots[i].open;
        if (!(backend->slots[i].server.role & ROLE_FALLBACK))
            traffic->open_at[backend->mode] += backend->slots[i].open;
    }
}

void traffic_sum_up(struct traffic *traffic, const struct course *course, struct generation *const *generations,
                    size_t count)
{
    const struct settings *settings = course->settings;
    *traffic = (struct traffic){ .is_known = true, .route_count = settings->route_count };
    for (size_t i = 0; i < settings->route_count; i++) {
        const struct ingress_route *route = &settings->routes[i];
        struct route_traffic *sum = &traffic->routes[i];
        sum->port = route->public_port;
        sum->targets = (unsigned)course->wanted[i].count;
        sum->working = count ? count_working(figures_find(&generations[count - 1]->figures, route->id)) : 0;
        if (route_is_site(route))
            snprintf(sum->site, sizeof sum->site, "%s%s", route->names[0], route->path);
    }
    for (size_t i = 0; i < count; i++) {
        const struct figures *figures = &generations[i]->figures;
        traffic->is_known &= generations[i]->has_figures;
        traffic->clients += figures->clients;
        for (size_t j = 0; j < figures->backend_count; j++)
            add_backend(traffic, settings, generations[i], &figures->backends[j]);
    }
}
