/* traffic.c - adds up the figures of the generations, see traffic.h */
#include "node/ingress/traffic.h"

static unsigned count_working(const struct backend *backend)
{
    unsigned count = 0;
    for (size_t i = 0; backend && i < backend->slot_count; i++)
        count += backend->slots[i].state == SLOT_WORKING;
    return count;
}

static void add_backend(struct traffic *traffic, const struct settings *settings, const struct backend *backend)
{
    const struct port_route *route = settings_find_route(settings, backend->port);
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
    for (size_t i = 0; i < settings->route_count; i++)
        traffic->routes[i] = (struct route_traffic){
            .port = settings->routes[i].public_port,
            .targets = (unsigned)course->wanted[i].count,
            .working =
                count ? count_working(figures_find(&generations[count - 1]->figures, settings->routes[i].port)) : 0,
        };
    for (size_t i = 0; i < count; i++) {
        const struct figures *figures = &generations[i]->figures;
        traffic->is_known &= generations[i]->has_figures;
        traffic->clients += figures->clients;
        for (size_t j = 0; j < figures->backend_count; j++)
            add_backend(traffic, settings, &figures->backends[j]);
    }
}
